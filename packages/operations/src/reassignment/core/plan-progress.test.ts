import { expect, test } from 'vitest';
import type { ReassignmentPlan, PartitionState } from './reassignment-plan.ts';
import { PlanProgress } from './plan-progress.ts';

const orders = (partition: number): PartitionState => {
  return { topic: 'orders', partition, replicas: [1, 2], leaderId: 1, inSyncReplicas: [1], adding: [2], leaving: [3] };
};
const nothing: ReassignmentPlan = { leaderTransfers: [], moves: [], inProgress: [], unplaceable: [] };

test('PlanProgress counts moved partitions and explains a stall after 10 seconds without progress', () => {
  const progress = new PlanProgress();
  let missing = 50;
  const around = { disks: new Map(), serving: new Set([1, 2]), sizeOf: () => 100, missingOn: () => missing };
  const first = { ...nothing, moves: [orders(0)], inProgress: [orders(1)] };
  expect(progress.observe(first, around, 0)).toEqual({
    moved: 0,
    left: 2,
    inProgress: 1,
    bytes: 150,
    stalledMs: 0,
    reasons: [],
  });
  const second = { ...nothing, inProgress: [orders(0)] };
  expect(progress.observe(second, around, 20_000)).toMatchObject({ moved: 1, left: 1, stalledMs: 0 });
  missing = 40;
  expect(progress.observe(second, around, 25_000)).toMatchObject({ bytes: 40, stalledMs: 0 });
  expect(progress.observe(second, around, 34_999).reasons).toEqual([]);
  expect(progress.observe(second, around, 35_000).reasons).toEqual([
    'orders-0: no data replicated from broker 1 to broker 2 for 10 s: check the logs of these brokers, ' +
      'or raise the throttle',
  ]);
  expect(progress.observe({ ...nothing, unplaceable: [orders(0)] }, around, 50_000).reasons).toEqual([]);
  expect(progress.observe({ ...nothing, unplaceable: [orders(0)] }, around, 60_000).reasons[0]).toContain(
    'add a broker',
  );
  expect(progress.observe(nothing, around, 61_000)).toMatchObject({ moved: 2, left: 0, reasons: [] });
});

test.each<[string, Partial<PartitionState>, (id: number, second: number) => number]>([
  ['the leader', {}, () => 0],
  [
    'a new replica that is already in sync',
    { adding: [2, 4], inSyncReplicas: [1, 4] },
    (id, at) => (id === 4 ? at : 0),
  ],
  ['a stuck replica whose broker responds only sometimes', {}, (_, at) => (at % 2 === 0 ? 50 : 0)],
])('a changing log size of %s is not progress', (_, state, sizeOn) => {
  const progress = new PlanProgress();
  const plan = { ...nothing, moves: [orders(1)], inProgress: [{ ...orders(0), ...state }] };
  const statuses = Array.from({ length: 11 }, (_, second) => {
    const size = 100 + second;
    const missingOn = (_: PartitionState, id: number): number => size - sizeOn(id, second);
    const cluster = { disks: new Map(), serving: new Set([1, 4]), sizeOf: () => size, missingOn };
    return progress.observe(plan, cluster, second * 1000);
  });
  expect(statuses.at(-1)?.reasons).toEqual([expect.stringContaining('broker 2, which is down')]);
});
