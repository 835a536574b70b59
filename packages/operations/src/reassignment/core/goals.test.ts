import { expect, test } from 'vitest';
import { rebalanceGoal, replicationFactorGoal } from './goals.ts';
import type { ClusterState, PartitionState } from './reassignment-plan.ts';

const round = { isFirstRound: true };
const brokersOf = (count: number, racks = '') =>
  Array.from({ length: count }, (_, i) => ({ id: i + 1, rack: racks[i] ?? null, isCordoned: false }));

function partition(at: number, replicas: number[], rest: Partial<PartitionState> = {}): PartitionState {
  return {
    topic: 't',
    partition: at,
    replicas,
    leaderId: replicas[0] ?? -1,
    inSyncReplicas: replicas,
    adding: [],
    leaving: [],
    ...rest,
  };
}

const striped = (length: number, brokers: number, topic = 't'): PartitionState[] =>
  Array.from({ length }, (_, at) =>
    partition(
      at,
      [0, 1, 2].map((i) => ((at + i) % brokers) + 1),
      { topic },
    ),
  );
const rebalance = (state: ClusterState) => rebalanceGoal(state).plan(state, round).moves;
const copies = (moves: readonly PartitionState[]): number[] => moves.flatMap(({ adding }) => adding);
const resize = (state: ClusterState, factor: number) =>
  replicationFactorGoal(state, new Set(['t']), factor)
    .plan(state, round)
    .moves.map(({ replicas }) => replicas);

test('a seventh broker gets 25 of 180 replicas, and nothing moves in a balanced cluster', () => {
  const partitions = striped(60, 6);
  expect(copies(rebalance({ partitions, brokers: brokersOf(7) }))).toEqual(Array.from({ length: 25 }, () => 7));
  expect(rebalance({ partitions, brokers: brokersOf(6) })).toEqual([]);
});

test('a rebalance that is interrupted after every partition copies no more replicas', () => {
  const state = { partitions: striped(60, 3), brokers: brokersOf(5) };
  const done: PartitionState[] = [];
  for (let [move] = rebalance(state); move !== undefined; [move] = rebalance(state)) {
    done.push(move);
    state.partitions[move.partition] = { ...move, adding: [], leaving: [] };
  }
  expect(copies(done)).toHaveLength(72);
});

test('a new broker gets its share of every topic', () => {
  const moves = rebalance({
    partitions: [...striped(48, 3, '__consumer_offsets'), ...striped(12, 3)],
    brokers: brokersOf(4),
  });
  expect(copies(moves.filter(({ topic }) => topic === 't'))).toHaveLength(9);
});

test('a rebalance skips a cordoned broker, and does not start while a broker with replicas is down', () => {
  const brokers = brokersOf(4).map((broker) => ({ ...broker, isCordoned: broker.id === 4 }));
  expect(rebalance({ partitions: striped(6, 3), brokers })).toEqual([]);
  expect(() => rebalance({ partitions: striped(6, 5), brokers })).toThrow('broker 5 has replicas but is down');
});

test('a goal waits for a reassignment in progress, and does not undo a later change', () => {
  const stateOf = (one: PartitionState) => ({ partitions: [one], brokers: brokersOf(3) });
  const { plan } = replicationFactorGoal(stateOf(partition(0, [1])), new Set(['t']), 2);
  expect(plan(stateOf(partition(0, [1, 2], { adding: [2] })), round).inProgress).toHaveLength(1);
  expect(plan(stateOf(partition(0, [1, 2])), round)).toMatchObject({ moves: [], inProgress: [] });
  expect(plan(stateOf(partition(0, [1, 3])), round).moves).toEqual([]);
});

test('a higher replication factor adds replicas in unused racks, on the least loaded brokers', () => {
  const partitions = [partition(0, [1]), partition(0, [3], { topic: 'other' })];
  expect(resize({ partitions, brokers: brokersOf(4, 'aabb') }, 2)).toEqual([[1, 4]]);
  expect(() => resize({ partitions, brokers: brokersOf(4) }, 5)).toThrow('cannot place the 5 replicas of t-0');
});

test('a lower replication factor keeps the leader and only in-sync replicas, in different racks if possible', () => {
  const shrink = (rest: Partial<PartitionState>) =>
    resize({ partitions: [partition(0, [1, 2, 3], rest)], brokers: brokersOf(3, 'aab') }, 2);
  expect(shrink({ leaderId: 2 })).toEqual([[2, 3]]);
  expect(shrink({ inSyncReplicas: [1, 2] })).toEqual([[1, 2]]);
  expect(() => shrink({ inSyncReplicas: [1] })).toThrow('cannot reduce t-0 to 2 replicas while it has 1 in-sync');
  expect(
    resize({ partitions: [partition(0, [1, 3, 2], { inSyncReplicas: [1, 2] })], brokers: brokersOf(2) }, 2),
  ).toEqual([[1, 2]]);
});
