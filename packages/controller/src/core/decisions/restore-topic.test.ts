import { must, offsetsTopic } from '@tidelog/base';
import { initialRemotePointer, LeaderRecoveryState } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { decideRestoreTopic } from './restore-topic.ts';

const remote = { ...initialRemotePointer, manifest: 'm', endOffset: 40 };

function restoreAs(name: string) {
  const cluster = new CoreHarness();
  cluster.bringUp([1, 2, 3]);
  cluster.createTopic('orders', { numPartitions: 2, replicationFactor: 2 });
  const decision = decideRestoreTopic(cluster.context, {
    name,
    origin: must(cluster.state.image.topics.get('orders')),
    configs: new Map(Object.entries({ 'retention.ms': '-1', 'leader.replication.throttled.replicas': '*' })),
    leaderEpoch: 50,
    backupRecords: (topicId) => [{ type: 'remotePointer', topicId, partitionId: 1, ...remote }],
  });
  cluster.apply(decision.records);
  return { cluster, ...decision };
}

test('a restored partition recovers in a later leader epoch, without its followers in the ISR', () => {
  const { cluster } = restoreAs('copy');
  const partition = cluster.partition('copy', 1);
  expect(partition).toMatchObject({
    leaderEpoch: 50,
    isr: [partition.leader],
    leaderRecoveryState: LeaderRecoveryState.RECOVERING,
    remote,
  });
  expect(partition.replicas).toHaveLength(2);
  expect([...cluster.state.image.configs.topic('copy')]).toEqual([['retention.ms', '-1']]);
});

test.each([
  ['orders', ErrorCode.TOPIC_ALREADY_EXISTS],
  [offsetsTopic, ErrorCode.INVALID_TOPIC_EXCEPTION],
])('a backup is not attached to the existing or internal topic %s', (name, errorCode) => {
  expect(restoreAs(name)).toMatchObject({ records: [], response: { errorCode } });
});
