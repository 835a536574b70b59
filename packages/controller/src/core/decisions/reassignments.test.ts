import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { decideAlterPartitionReassignments } from './alter-partition-reassignments.ts';
import { decideAlterPartition } from './alter-partition.ts';
import { decideListPartitionReassignments } from './list-partition-reassignments.ts';

function cluster(): CoreHarness {
  const harness = new CoreHarness();
  harness.bringUp([1, 2, 3, 4]);
  harness.createTopic('t', { assignments: [[1, 2, 3]] });
  return harness;
}

function reassign(
  harness: CoreHarness,
  replicas: number[] | null,
  options: { resize?: boolean; topic?: string } = {},
): number {
  const topics = [{ name: options.topic ?? 't', partitions: [{ partitionIndex: 0, replicas }] }];
  const request = { timeoutMs: 1, allowReplicationFactorChange: options.resize ?? true, topics };
  const { responses } = harness.decide((context) => decideAlterPartitionReassignments(context, request));
  return responses[0]?.partitions[0]?.errorCode ?? -1;
}

function listed(harness: CoreHarness): unknown {
  return harness.decide((context) => decideListPartitionReassignments(context, { timeoutMs: 1, topics: null })).topics;
}

describe('AlterPartitionReassignments', () => {
  it('starts a reassignment with the union of the old and new replicas', () => {
    const harness = cluster();
    expect(reassign(harness, [1, 2, 4])).toBe(ErrorCode.NONE);
    const move = { replicas: [1, 2, 4, 3], addingReplicas: [4], removingReplicas: [3] };
    expect(harness.partition('t')).toMatchObject({ ...move, isr: [1, 2, 3], leader: 1, leaderEpoch: 0 });
    expect(listed(harness)).toEqual([{ name: 't', partitions: [{ partitionIndex: 0, ...move }] }]);
  });

  it('changes the target of a reassignment in progress', () => {
    const harness = cluster();
    reassign(harness, [1, 2, 4]);
    expect(reassign(harness, [2, 3, 4])).toBe(ErrorCode.NONE);
    const move = { replicas: [2, 3, 4, 1], addingReplicas: [4], removingReplicas: [1] };
    expect(harness.partition('t')).toMatchObject(move);
  });

  it('keeps the replication factor if a reassignment is redirected twice and then canceled', () => {
    const harness = cluster();
    harness.createTopic('u', { assignments: [[1]] });
    for (const id of [2, 3, 4]) expect(reassign(harness, [id], { topic: 'u', resize: false })).toBe(ErrorCode.NONE);
    expect(harness.partition('u')).toMatchObject({ replicas: [4, 1], addingReplicas: [4], removingReplicas: [1] });
    reassign(harness, null, { topic: 'u' });
    expect(harness.partition('u').replicas).toEqual([1]);
  });

  it.each([
    { name: 'in sync', isr: [1, 3], elr: [], isKept: true },
    { name: 'an eligible leader', isr: [1], elr: [3], isKept: true },
    { name: 'out of sync', isr: [1], elr: [], isKept: false },
  ])('a redirection keeps a superseded target that is $name: $isKept', ({ isr, elr, isKept }) => {
    const harness = cluster();
    const { topicId = '' } = harness.createTopic('u', {
      assignments: [[1, 2]],
      configs: { 'min.insync.replicas': '2' },
    });
    reassign(harness, [3, 4], { topic: 'u' });
    harness.apply([{ type: 'partitionChange', topicId, partitionId: 0, isr, eligibleLeaderReplicas: elr }]);
    reassign(harness, [2, 4], { topic: 'u' });
    expect(harness.partition('u').replicas.includes(3)).toBe(isKept);
  });

  it('cancels a reassignment and restores the original replicas', () => {
    const harness = cluster();
    reassign(harness, [1, 2, 4]);
    expect(reassign(harness, null)).toBe(ErrorCode.NONE);
    const before = { addingReplicas: [], removingReplicas: [], isr: [1, 2, 3] };
    expect(harness.partition('t')).toMatchObject(before);
    expect(harness.partition('t').replicas.toSorted((a, b) => a - b)).toEqual([1, 2, 3]);
    expect(listed(harness)).toEqual([]);
  });

  it('rejects a cancellation if only an offline adding replica has all committed records', () => {
    const harness = cluster();
    const { topicId = '' } = harness.createTopic('u', { assignments: [[1]] });
    reassign(harness, [2, 3], { topic: 'u' });
    const { leaderEpoch, partitionEpoch } = harness.partition('u');
    const isr = { newIsr: [1, 2], newIsrWithEpochs: [], leaderRecoveryState: 0 };
    const topics = [{ topicId, partitions: [{ partitionIndex: 0, leaderEpoch, partitionEpoch, ...isr }] }];
    const brokerEpoch = harness.state.image.cluster.brokerEpoch(1);
    harness.decide((context) => decideAlterPartition(context, { brokerId: 1, brokerEpoch, topics }));
    harness.expireSessions(1);
    harness.expireSessions(2);
    expect(harness.partition('u')).toMatchObject({ leader: -1, isr: [], elr: [2] });
    expect(reassign(harness, null, { topic: 'u' })).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    reassign(harness, [4], { topic: 'u' });
    expect(harness.partition('u')).toMatchObject({ replicas: [4, 2, 3, 1], elr: [2] });
    harness.heartbeat(2);
    expect(harness.partition('u').leader).toBe(2);
  });

  it('completes immediately if only the replica order changes', () => {
    const harness = cluster();
    expect(reassign(harness, [3, 2, 1])).toBe(ErrorCode.NONE);
    expect(harness.partition('t')).toMatchObject({ replicas: [3, 2, 1], leader: 1, leaderEpoch: 0 });
    expect(listed(harness)).toEqual([]);
  });

  it('completes immediately if replicas are only removed', () => {
    const harness = cluster();
    expect(reassign(harness, [2, 3])).toBe(ErrorCode.NONE);
    expect(harness.partition('t')).toMatchObject({ replicas: [2, 3], isr: [2, 3], leader: 2, leaderEpoch: 1 });
  });

  it.each([
    { name: 'an original replica is in sync', isr: [2, 3], isUnclean: false, fenced: [], isCanceled: true },
    { name: 'an original replica is eligible', isr: [], elr: [2], isUnclean: false, fenced: [], isCanceled: true },
    { name: 'only a new replica is in sync', isr: [3], isUnclean: false, fenced: [], isCanceled: false },
    { name: 'a new replica has led last', isr: [], lastKnownElr: [3], isUnclean: false, fenced: [], isCanceled: false },
    { name: 'an unclean election is possible', isr: [3], isUnclean: true, fenced: [1], isCanceled: true },
    { name: 'an unclean election has no candidate', isr: [3], isUnclean: true, fenced: [1, 2], isCanceled: false },
  ])('cancels if $name: $isCanceled', ({ isr, elr = [], lastKnownElr = [], isUnclean, fenced, isCanceled }) => {
    const harness = cluster();
    const configs = { 'unclean.leader.election.enable': String(isUnclean) };
    const { topicId = '' } = harness.createTopic('u', { assignments: [[1, 2]], configs });
    reassign(harness, [1, 2, 3, 4], { topic: 'u' });
    const change = { leader: isr[0] ?? -1, isr, eligibleLeaderReplicas: elr, lastKnownElr };
    harness.apply([{ type: 'partitionChange', topicId, partitionId: 0, ...change }]);
    harness.expireSessions(...fenced);
    reassign(harness, null, { topic: 'u' });
    expect(harness.partition('u').replicas).toEqual(isCanceled ? [1, 2] : [1, 2, 3, 4]);
  });

  it('marks the partition as manual, and writes nothing for a repeated request', () => {
    const harness = cluster();
    reassign(harness, [1, 2, 4]);
    const { nextOffset } = harness;
    reassign(harness, [1, 2, 4]);
    expect([harness.partition('t').isManual, harness.nextOffset]).toEqual([true, nextOffset]);
  });

  it('rejects a duplicate and an unknown partition', () => {
    const partitions = [0, 0, 9].map((partitionIndex) => ({ partitionIndex, replicas: [1] }));
    const request = { timeoutMs: 1, allowReplicationFactorChange: true, topics: [{ name: 't', partitions }] };
    const { responses } = cluster().decide((context) => decideAlterPartitionReassignments(context, request));
    expect(responses[0]?.partitions.map(({ errorCode }) => errorCode)).toEqual([
      ErrorCode.NONE,
      ErrorCode.INVALID_REQUEST,
      ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    ]);
  });

  const rejections: [string, number[] | null, { resize?: boolean; topic?: string }, ErrorCode][] = [
    ['an unknown topic', [1], { topic: 'u' }, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ['an empty replica list', [], {}, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['a duplicate replica', [1, 1], {}, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['an unknown broker', [1, 9], {}, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['a disallowed replication factor change', [1, 2], { resize: false }, ErrorCode.INVALID_REPLICATION_FACTOR],
    ['a cancellation without a reassignment', null, {}, ErrorCode.NO_REASSIGNMENT_IN_PROGRESS],
  ];
  it.each(rejections)('rejects %s', (_case, replicas, options, errorCode) => {
    const harness = cluster();
    const before = harness.nextOffset;
    expect(reassign(harness, replicas, options)).toBe(errorCode);
    expect(harness.nextOffset).toBe(before);
  });
});
