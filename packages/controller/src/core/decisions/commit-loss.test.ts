import { must, zeroUuid } from '@tidelog/base';
import { LeaderRecoveryState, localLossKey, type PartitionChangeRecord } from '@tidelog/metadata';
import { errorName, type CommitLoss, type RequestOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { decideCommitLoss } from './commit-loss.ts';

type Change = Partial<PartitionChangeRecord>;
const directoryId = 'EEEEEEEEEEEEEEEEEEEEEQ';
const objects = [{ key: 'object', from: 0, to: 5 }];

/** Broker 1 leads, and broker 2 commits a loss. */
function setUp(change: Change = {}, minIsr = 2) {
  const cluster = new CoreHarness();
  cluster.bringUp([1, 2, 3, 4]);
  const configs = { 'min.insync.replicas': String(minIsr) };
  const topicId = must(
    cluster.createTopic('t', {
      assignments: [
        [1, 2, 3],
        [1, 2, 3],
      ],
      configs,
    }).topicId,
  );
  cluster.apply([{ type: 'partitionChange', topicId, partitionId: 0, ...change }]);
  const commit = ({ brokerId = 2, ...fields }: Partial<RequestOf<typeof CommitLoss>> = {}): string => {
    const brokerEpoch = cluster.state.image.cluster.brokerEpoch(brokerId);
    const { leaderEpoch } = cluster.partition('t');
    const request = { brokerId, brokerEpoch, topicId, partitionIndex: 0, leaderEpoch, directoryId, objects, ...fields };
    return errorName(cluster.decide((context) => decideCommitLoss(context, request)).errorCode);
  };
  return { cluster, commit, accepted: () => cluster.state.image.acceptedLosses.get(topicId)?.objects };
}

test.each<[string, Change, number]>([
  ['there is no leader', { leader: -1, isr: [], eligibleLeaderReplicas: [1], lastKnownElr: [3] }, 1],
  ['it is the only in-sync replica', { leader: 2, isr: [2] }, 1],
  ['the leader cannot commit records', { isr: [1] }, 2],
])('a replica with a loss wins an unclean election if %s', (_, change, minIsr) => {
  const { cluster, commit } = setUp(change, minIsr);
  const before = cluster.partition('t');
  expect(commit()).toBe('NONE');
  expect(cluster.partition('t')).toMatchObject({
    leader: 2,
    leaderEpoch: before.leaderEpoch + 1,
    leaderRecoveryState: LeaderRecoveryState.RECOVERING,
    isr: [2],
    elr: [],
    lastKnownElr: [],
    directories: before.directories.with(1, directoryId),
  });
});

test.each<[string, Change, number]>([
  ['its follower is in sync', { leader: 2, isr: [2, 3] }, 2],
  ['the leader has an in-sync follower', { isr: [1, 3] }, 2],
  ['the leader can commit records alone', { isr: [1] }, 1],
])("a replica's loss is rejected if %s", (_, change, minIsr) => {
  const { commit, accepted } = setUp(change, minIsr);
  expect([commit(), accepted()]).toEqual(['INELIGIBLE_REPLICA', undefined]);
});

test.each([
  [{ brokerEpoch: 999 }, 'STALE_BROKER_EPOCH'],
  [{ brokerId: 4 }, 'NOT_LEADER_OR_FOLLOWER'],
  [{ partitionIndex: 9 }, 'NOT_LEADER_OR_FOLLOWER'],
  [{ leaderEpoch: 0 }, 'FENCED_LEADER_EPOCH'],
  [{ brokerId: 3 }, 'INELIGIBLE_REPLICA'],
])('while broker 3 is fenced, a request with %j fails with %s', (fields, expected) => {
  const { cluster, commit, accepted } = setUp({ leader: 2, isr: [2] });
  cluster.expireSessions(3);
  expect([commit(fields), accepted()]).toEqual([expected, undefined]);
});

test("lost objects replace only the partition's earlier objects, and cause no election", () => {
  const { cluster, commit, accepted } = setUp();
  const skip = (partitionIndex: number, ...keys: string[]) =>
    commit({ partitionIndex, directoryId: zeroUuid, objects: keys.map((key) => ({ key, from: 0, to: 5 })) });
  skip(1, 'other');
  skip(0, 'earlier', localLossKey);
  skip(0, 'later');
  skip(0);
  expect(accepted()?.map(({ partition, key }) => `${partition} ${key}`)).toEqual(['1 other', '0 local', '0 later']);
  expect(cluster.partition('t')).toMatchObject({ leader: 1, leaderEpoch: 0 });
});
