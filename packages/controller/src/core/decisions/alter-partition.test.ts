import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { decideAlterPartitionReassignments } from './alter-partition-reassignments.ts';
import { decideAlterPartition, type AlterPartitionResponse } from './alter-partition.ts';

interface Proposal {
  readonly from?: number;
  readonly brokerEpoch?: number;
  readonly topicId?: string;
  readonly partition?: number;
  readonly leaderEpoch?: number;
  readonly partitionEpoch?: number;
  readonly isr?: readonly number[];
  readonly memberEpoch?: number;
  readonly recoveryState?: number;
  readonly isRepeated?: boolean;
}

function cluster(): CoreHarness {
  const harness = new CoreHarness();
  harness.bringUp([1, 2, 3]);
  harness.register(4);
  harness.createTopic('t', { assignments: [[1, 2, 3]] });
  // This makes broker 2 the leader, with leader epoch 1 and partition epoch 1.
  harness.expireSessions(1);
  harness.heartbeat(1);
  return harness;
}

function alter(harness: CoreHarness, proposal: Proposal): AlterPartitionResponse {
  const { cluster, topics } = harness.state.image;
  const from = proposal.from ?? 2;
  const partition = harness.partition('t');
  const data = {
    partitionIndex: proposal.partition ?? 0,
    leaderEpoch: proposal.leaderEpoch ?? partition.leaderEpoch,
    newIsr: [],
    newIsrWithEpochs: (proposal.isr ?? [2, 3]).map((brokerId) => ({
      brokerId,
      brokerEpoch: proposal.memberEpoch ?? cluster.brokerEpoch(brokerId),
    })),
    leaderRecoveryState: proposal.recoveryState ?? 0,
    partitionEpoch: proposal.partitionEpoch ?? partition.partitionEpoch,
  };
  const topicId = proposal.topicId ?? topics.get('t')?.id ?? '';
  const brokerEpoch = proposal.brokerEpoch ?? cluster.brokerEpoch(from);
  const request = {
    brokerId: from,
    brokerEpoch,
    topics: [{ topicId, partitions: proposal.isRepeated ? [data, data] : [data] }],
  };
  return harness.decide((context) => decideAlterPartition(context, request));
}

describe('AlterPartition', () => {
  it('changes the ISR and returns the new partition state', () => {
    const harness = cluster();
    const result = alter(harness, { isr: [2, 3, 1] }).topics[0]?.partitions[0];
    expect(result).toMatchObject({ errorCode: 0, isr: [2, 3, 1], leaderId: 2, leaderEpoch: 1, partitionEpoch: 2 });
    expect(harness.partition('t').isr).toEqual([2, 3, 1]);
  });

  it('writes no record if the ISR is unchanged', () => {
    const harness = cluster();
    const before = harness.nextOffset;
    expect(alter(harness, { isr: [3, 2] }).topics[0]?.partitions[0]).toMatchObject({ errorCode: 0, partitionEpoch: 1 });
    expect(harness.nextOffset).toBe(before);
  });

  const rejections: [string, Proposal, ErrorCode][] = [
    ['an unknown topic', { topicId: 'KAFKAKAFKAKAFKAKAFKAKA' }, ErrorCode.UNKNOWN_TOPIC_ID],
    ['an unknown partition', { partition: 7 }, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ['a newer leader epoch', { leaderEpoch: 2 }, ErrorCode.NOT_CONTROLLER],
    ['a newer partition epoch', { partitionEpoch: 2 }, ErrorCode.NOT_CONTROLLER],
    ['an older leader epoch', { leaderEpoch: 0 }, ErrorCode.FENCED_LEADER_EPOCH],
    ['a stale leader epoch from a former leader', { leaderEpoch: 0, from: 1 }, ErrorCode.FENCED_LEADER_EPOCH],
    ['a sender that is not the leader', { from: 3 }, ErrorCode.INVALID_REQUEST],
    ['an older partition epoch', { partitionEpoch: 0 }, ErrorCode.INVALID_UPDATE_VERSION],
    ['a duplicate ISR member', { isr: [2, 2] }, ErrorCode.INVALID_REQUEST],
    ['an ISR member that is not a replica', { isr: [2, 5] }, ErrorCode.INVALID_REQUEST],
    ['an ISR without the leader', { isr: [3] }, ErrorCode.INVALID_REQUEST],
    ['an unknown recovery state', { recoveryState: 2 }, ErrorCode.INVALID_REQUEST],
    ['a change from RECOVERED to RECOVERING', { isr: [2], recoveryState: 1 }, ErrorCode.INVALID_REQUEST],
    ['RECOVERING with more than one ISR member', { isr: [2, 3], recoveryState: 1 }, ErrorCode.INVALID_REQUEST],
    ['an ISR member with a stale broker epoch', { isr: [2, 3], memberEpoch: 999 }, ErrorCode.INELIGIBLE_REPLICA],
  ];
  it.each(rejections)('rejects %s', (_case, proposal, errorCode) => {
    const harness = cluster();
    const before = harness.nextOffset;
    const { errorCode: whole, topics } = alter(harness, proposal);
    expect([whole, topics[0]?.partitions[0]?.errorCode]).toEqual([0, errorCode]);
    expect(harness.nextOffset).toBe(before);
  });

  it('rejects an ISR that includes a fenced broker', () => {
    const harness = cluster();
    harness.expireSessions(1);
    expect(alter(harness, { isr: [2, 3, 1] }).topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.INELIGIBLE_REPLICA);
  });

  it('rejects an ISR that includes a replica in a failed log directory', () => {
    const harness = cluster();
    const offlineLogDirs = [...(harness.state.image.cluster.broker(3)?.logDirs ?? [])];
    harness.heartbeat(3, { offlineLogDirs });
    expect(harness.partition('t').isr).toEqual([2]);
    expect(alter(harness, { isr: [2, 3] }).topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.INELIGIBLE_REPLICA);
  });

  it('applies only one proposal for a partition epoch, even within a request', () => {
    const results = alter(cluster(), { isr: [2], isRepeated: true }).topics[0]?.partitions;
    expect(results?.map(({ errorCode }) => errorCode)).toEqual([ErrorCode.NONE, ErrorCode.INVALID_REQUEST]);
  });

  it('expands the ISR of a recovering leader only when it reports its recovery', () => {
    const harness = cluster();
    const topicId = harness.state.image.topics.get('t')?.id ?? '';
    harness.apply([{ type: 'partitionChange', topicId, partitionId: 0, isr: [2], leaderRecoveryState: 1 }]);
    const proposals = [{ isr: [2, 3], recoveryState: 1 }, { isr: [2], recoveryState: 1 }, { isr: [2, 3] }];
    expect(proposals.map((proposal) => alter(harness, proposal).topics[0]?.partitions[0])).toMatchObject([
      { errorCode: ErrorCode.INVALID_REQUEST },
      { isr: [2], leaderRecoveryState: 1 },
      { isr: [2, 3], leaderRecoveryState: 0 },
    ]);
  });

  it.each([2, 9])('rejects the whole request if the epoch of broker %i is stale', (from) => {
    expect(alter(cluster(), { from, brokerEpoch: 999 })).toMatchObject({
      errorCode: ErrorCode.STALE_BROKER_EPOCH,
      topics: [],
    });
  });

  it('returns NEW_LEADER_ELECTED if the new ISR completes a reassignment that removes the leader', () => {
    const harness = cluster();
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [3, 1] }] }];
    const request = { timeoutMs: 1, allowReplicationFactorChange: true, topics };
    harness.decide((context) => decideAlterPartitionReassignments(context, request));
    expect(harness.partition('t')).toMatchObject({ replicas: [3, 1, 2], removingReplicas: [2], leader: 2 });
    const { errorCode } = alter(harness, { isr: [2, 3, 1] }).topics[0]?.partitions[0] ?? {};
    expect(errorCode).toBe(ErrorCode.NEW_LEADER_ELECTED);
    expect(harness.partition('t')).toMatchObject({ replicas: [3, 1], isr: [3, 1], leader: 3, leaderEpoch: 2 });
  });
});
