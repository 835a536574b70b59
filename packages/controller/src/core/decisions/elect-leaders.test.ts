import { DirectoryId } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { decideBalancePreferredLeaders } from '../periodic-decisions.ts';
import { decideAlterPartition } from './alter-partition.ts';
import { decideElectLeaders, type ElectLeadersResponse } from './elect-leaders.ts';

/** Creates t-0, led by broker 2 although its preferred leader 1 is in the ISR, and t-1, led by its preferred leader. */
function imbalanced(): CoreHarness {
  const harness = new CoreHarness();
  harness.bringUp([1, 2, 3]);
  harness.createTopic('t', {
    assignments: [
      [1, 2],
      [3, 2],
    ],
  });
  harness.expireSessions(1);
  harness.heartbeat(1);
  const { topics, cluster } = harness.state.image;
  const proposal = {
    partitionIndex: 0,
    leaderEpoch: 1,
    newIsr: [2, 1],
    newIsrWithEpochs: [],
    leaderRecoveryState: 0,
    partitionEpoch: 1,
  };
  const topicId = topics.get('t')?.id ?? '';
  const request = { brokerId: 2, brokerEpoch: cluster.brokerEpoch(2), topics: [{ topicId, partitions: [proposal] }] };
  harness.decide((context) => decideAlterPartition(context, request));
  return harness;
}

function elect(harness: CoreHarness, electionType: number, partitions?: number[], topic = 't'): ElectLeadersResponse {
  const topicPartitions = partitions === undefined ? null : [{ topic, partitions }];
  return harness.decide((context) => decideElectLeaders(context, { electionType, topicPartitions, timeoutMs: 1 }));
}

const codes = ({ replicaElectionResults }: ElectLeadersResponse): unknown =>
  replicaElectionResults.flatMap(({ partitionResult }) => partitionResult.map((r) => [r.partitionId, r.errorCode]));

describe('ElectLeaders', () => {
  it('elects the preferred leader', () => {
    const harness = imbalanced();
    expect(codes(elect(harness, 0, [0]))).toEqual([[0, ErrorCode.NONE]]);
    expect(harness.partition('t')).toMatchObject({ leader: 1, leaderEpoch: 2, isr: [2, 1] });
  });

  it('reports only the partitions that needed an election if the request covers all partitions', () => {
    expect(codes(elect(imbalanced(), 0))).toEqual([[0, ErrorCode.NONE]]);
  });

  it('returns an error for an unnecessary election, an unknown partition or an unknown election type', () => {
    const harness = imbalanced();
    expect(codes(elect(harness, 0, [1]))).toEqual([[1, ErrorCode.ELECTION_NOT_NEEDED]]);
    expect(codes(elect(harness, 1, [0]))).toEqual([[0, ErrorCode.ELECTION_NOT_NEEDED]]);
    expect(codes(elect(harness, 0, [5]))).toEqual([[5, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]]);
    expect(codes(elect(harness, 0, [0], 'u'))).toEqual([[0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]]);
    expect(elect(harness, 9).errorCode).toBe(ErrorCode.INVALID_REQUEST);
  });

  it('returns PREFERRED_LEADER_NOT_AVAILABLE if the preferred leader is fenced', () => {
    const harness = imbalanced();
    harness.expireSessions(1);
    expect(codes(elect(harness, 0, [0]))).toEqual([[0, ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE]]);
  });

  it('elects an out-of-sync replica in an unclean election', () => {
    const harness = imbalanced();
    harness.expireSessions(1);
    harness.expireSessions(2);
    expect(harness.partition('t').leader).toBe(-1);
    expect(codes(elect(harness, 1, [0]))).toEqual([[0, ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE]]);
    harness.heartbeat(1);
    expect(harness.partition('t').leader).toBe(-1);
    expect(codes(elect(harness, 1, [0]))).toEqual([[0, ErrorCode.NONE]]);
    expect(harness.partition('t')).toMatchObject({ leader: 1, isr: [1], leaderRecoveryState: 1 });
  });

  it('elects once if a request repeats a partition', () => {
    expect(codes(elect(imbalanced(), 0, [0, 0]))).toEqual([[0, ErrorCode.NONE]]);
  });

  it('elects an empty replica only in an unclean election, and never an offline one', () => {
    const harness = imbalanced();
    const { topicId = '' } = harness.createTopic('u', {
      assignments: [
        [1, 2, 3],
        [2, 1, 3],
      ],
    });
    harness.expireSessions(1);
    const directories = [DirectoryId.EMPTY, DirectoryId.LOST, DirectoryId.EMPTY];
    harness.apply(
      [0, 1].map((partitionId) => ({
        type: 'partitionChange',
        topicId,
        partitionId,
        leader: -1,
        isr: [],
        directories,
      })),
    );
    expect(codes(elect(harness, 0))).toContainEqual([1, ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE]);
    elect(harness, 1);
    expect([0, 1].map((index) => harness.partition('u', index).leader)).toEqual([3, 2]);
  });

  it('restores preferred leaders through automatic leader balancing', () => {
    const harness = imbalanced();
    harness.apply(decideBalancePreferredLeaders(harness.context).records);
    expect(harness.partition('t').leader).toBe(1);
    expect(decideBalancePreferredLeaders(harness.context)).toEqual({ records: [], unfinished: false });
  });
});
