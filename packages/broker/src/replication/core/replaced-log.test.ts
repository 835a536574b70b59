import {
  imageToRecords,
  LeaderRecoveryState,
  newPartition,
  noIntentions,
  type MetadataRecord,
} from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { TestController } from '../../testing/test-controller.ts';
import { isReplacedLog } from './replaced-log.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const change = { type: 'partitionChange', topicId, partitionId: 0 } as const;
/** Starts epoch 6, and restores the ISR. */
const uncleanElection: MetadataRecord[] = [
  { ...change, leader: 2, isr: [2], leaderRecoveryState: LeaderRecoveryState.RECOVERING },
  { ...change, isr: [1, 2], leaderRecoveryState: LeaderRecoveryState.RECOVERED },
];

function lossIn(partition: number): MetadataRecord {
  return { type: 'acceptedLoss', topicId, objects: [{ partition, key: 'segment', from: 0, to: 9 }] };
}

test.each<[string, MetadataRecord[], number, boolean]>([
  ['nothing else has happened', [], 5, true],
  ['there was a clean election', [{ ...change, leader: 2 }], 5, true],
  ['there was an unclean election before the broker left', uncleanElection, 6, true],
  ['another partition has an accepted loss', [lossIn(1)], 5, true],
  ['only another broker is lost', [{ type: 'balancer', ...noIntentions, lostBrokers: [4] }], 5, false],
  ['a replica is out of sync', [{ ...change, isr: [1] }], 5, false],
  ['there was an unclean election after the broker left', uncleanElection, 5, false],
  ['a clean election followed that unclean one', [...uncleanElection, { ...change, leader: 1 }], 5, false],
  ['there was an unclean election, and the epoch of the log is unknown', uncleanElection, -1, false],
  ['the partition has an accepted loss', [lossIn(0)], 5, false],
  ['the topic is unknown', [{ type: 'removeTopic', topicId }], 5, false],
])('a lost broker deletes only a log that the replicas cover: %s', (_, records, latestEpoch, isReplaced) => {
  const controller = new TestController();
  controller.commit(
    { type: 'topic', name: 't', topicId },
    newPartition({ topicId, partitionId: 0, replicas: [1, 2], leaderEpoch: 5 }),
    { type: 'balancer', ...noIntentions, lostBrokers: [3] },
    ...records,
  );
  const fromSnapshot = new TestController();
  fromSnapshot.commit(...imageToRecords(controller.image));
  for (const { image } of [controller, fromSnapshot]) {
    expect(isReplacedLog(image, 3, { topicId, partition: 0, latestEpoch })).toBe(isReplaced);
  }
});
