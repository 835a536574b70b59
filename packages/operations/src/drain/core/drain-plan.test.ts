import { expect, test } from 'vitest';
import type { PartitionState } from '../../reassignment/core/reassignment-plan.ts';
import { planDrain, type DrainState } from './drain-plan.ts';

function partition(at: number, replicas: number[], rest: Partial<PartitionState> = {}): PartitionState {
  const usual = { leaderId: replicas[0] ?? -1, inSyncReplicas: replicas, adding: [], leaving: [] };
  return { topic: 't', partition: at, replicas, ...usual, ...rest };
}

const brokers = (racks: Readonly<Record<number, string | null>>): DrainState['brokers'] =>
  Object.entries(racks).map(([id, rack]) => ({ id: Number(id), rack, isCordoned: false }));

const four = brokers({ 1: null, 2: null, 3: null, 4: null });

function plan(partitions: PartitionState[], state: Partial<DrainState> = {}) {
  const { leaderTransfers, moves, inProgress, unplaceable } = planDrain({
    partitions,
    brokers: four,
    drained: new Set([3]),
    redirect: false,
    ...state,
  });
  const shown = (list: readonly PartitionState[]) => list.map((one) => `${one.partition}: ${one.replicas.join(' ')}`);
  return {
    leaderTransfers: shown(leaderTransfers),
    moves: shown(moves),
    inProgress: shown(inProgress),
    unplaceable: shown(unplaceable),
  };
}

test('the plan transfers leadership to an in-sync replica and moves replicas to unused brokers', () => {
  expect(plan([partition(0, [3, 1, 2], { inSyncReplicas: [3, 2] }), partition(1, [1, 2, 4])])).toEqual({
    leaderTransfers: ['0: 2 3 1'],
    moves: ['0: 1 2 4'],
    inProgress: [],
    unplaceable: [],
  });
});

test('the plan keeps a reassignment in progress, and moves a sole replica without a leader transfer', () => {
  const going = partition(0, [1, 2, 4], { adding: [4], leaving: [3] });
  expect(plan([going, partition(1, [3])])).toMatchObject({
    inProgress: ['0: 1 2 4'],
    leaderTransfers: [],
    moves: ['1: 1'],
  });
});

test('the plan can choose a new target for a reassignment whose target broker is down', () => {
  const going = partition(0, [1, 2, 4], { adding: [4], leaving: [3] });
  const without4 = brokers({ 1: null, 2: null, 3: null, 5: null });
  expect(plan([going], { brokers: without4 })).toMatchObject({ inProgress: ['0: 1 2 4'], moves: [] });
  expect(plan([going], { brokers: without4, redirect: true })).toMatchObject({ inProgress: [], moves: ['0: 1 2 5'] });
});

test('the plan keeps replicas in different racks when possible', () => {
  const racks = brokers({ 1: 'a', 2: 'b', 3: 'c', 4: 'a', 5: 'c', 6: 'b' });
  const busy = [partition(1, [5]), partition(2, [5])];
  expect(plan([partition(0, [1, 2, 3]), ...busy], { brokers: racks }).moves).toEqual(['0: 1 2 5']);
  const noOther = brokers({ 1: 'a', 2: 'b', 3: 'c', 4: 'a' });
  expect(plan([partition(0, [1, 2, 3])], { brokers: noOther }).moves).toEqual(['0: 1 2 4']);
});

test('the plan gives an empty broker its share of replicas and leaderships', () => {
  const all = Array.from({ length: 9 }, (_, at) => partition(at, [(at % 3) + 1, ((at + 1) % 3) + 1]));
  const { moves } = plan(all);
  expect(moves).toHaveLength(6);
  expect(moves.every((move) => move.includes('4'))).toBe(true);
  expect(moves.filter((move) => /: 4/.test(move)).length).toBeGreaterThanOrEqual(2);
});

test('the plan places no replicas on a cordoned broker', () => {
  const after = four.map((broker) => ({ ...broker, isCordoned: broker.id === 4 }));
  expect(plan([partition(0, [1, 3])], { brokers: after }).moves).toEqual(['0: 1 2']);
  expect(plan([partition(0, [1, 2, 3])], { brokers: after }).unplaceable).toEqual(['0: 1 2 3']);
});

test('the plan reports a partition as unplaceable if too few brokers remain for its replicas', () => {
  expect(plan([partition(0, [1, 2, 3, 4]), partition(1, [3, 4])])).toMatchObject({
    unplaceable: ['0: 1 2 3 4'],
    moves: ['1: 4 1'],
  });
});
