import { expect, test } from 'vitest';
import { checkRackStop, checkRemoval, checkStop, nodesInRack, type ReplicaSet } from './stop-safety.ts';

const quorum: ReplicaSet = { name: 'the metadata quorum', members: [1, 2, 3], inSync: [1, 2, 3], required: 2 };
const racks = new Map([
  [4, 'a'],
  [5, 'a'],
  [6, 'b'],
]);

test.each([
  ['all replicas are in sync', [1, 2, 3], [1, 2, 3], 2, 0, 0],
  ['another replica is out of sync', [1, 2, 3], [1, 2], 2, 1, 0],
  ['its own replica is out of sync', [1, 2, 3], [2, 3], 2, 0, 0],
  ['one in-sync replica suffices', [1, 2, 3], [1, 2], 1, 0, 0],
  ['it has the last in-sync replica', [1, 2, 3], [1], 2, 1, 0],
  ['it has the only replica', [1], [1], 2, 0, 1],
  ['writes need all replicas', [1, 2], [1, 2], 2, 0, 1],
])('stopping node 1 while %s', (_, members, inSync, required, obstacles, warnings) => {
  const check = checkStop(
    { quorum, racks, brokers: [], partitions: [{ name: 'orders-0', members, inSync, required }] },
    [1],
  );
  expect([check.obstacles.length, check.warnings.length]).toEqual([obstacles, warnings]);
});

test('a node that does not exist does not pass as safe to stop', () => {
  const cluster = { quorum, racks, brokers: [3, 4], partitions: [] };
  expect(checkStop(cluster, [4]).obstacles).toEqual([]);
  expect(() => checkStop(cluster, [4, 0])).toThrow('node 0 does not exist: the nodes are 1, 2, 3, 4');
});

test('an out-of-sync replica prevents the removal of its broker', () => {
  const partitions = [{ name: 'orders-0', members: [1, 4], inSync: [1], required: 1 }];
  const cluster = { quorum, racks, brokers: [1, 4], partitions };
  expect(checkRemoval(cluster, [4, 5]).obstacles).toEqual([
    'broker 4 holds 1 replica: run "tidelog balancer drain 4 5"',
  ]);
  expect(checkRemoval(cluster, [5]).obstacles).toEqual([]);
});

test.each([
  [[1, 4], [4, 5, 6], undefined],
  [[1, 2], [4, 5, 6], 'the metadata quorum needs 2 replicas in sync, but only 1 would remain'],
  [[4, 5], [4, 5, 6], 'orders-0 needs 2 replicas in sync, but only 1 would remain'],
  [[4, 5], [4, 6], 'only 1 would remain'],
  [[1, 4], [4, 6], 'wait for node 5'],
])('stopping nodes %j while the ISR is %j', (ids, inSync, obstacle) => {
  const partitions = [{ name: 'orders-0', members: [4, 5, 6], inSync, required: 2 }];
  const { obstacles } = checkStop({ quorum, racks, brokers: [4, 5, 6], partitions }, ids);
  expect(obstacles).toEqual(obstacle === undefined ? [] : [expect.stringContaining(obstacle)]);
});

test('a rack may contain a controller whose rack is unknown', () => {
  const cluster = { quorum, racks, brokers: [4, 5, 6], partitions: [] };
  expect(nodesInRack(cluster, 'a')).toEqual([4, 5]);
  expect(() => nodesInRack(cluster, 'c')).toThrow('rack c does not exist: the racks are a, b');
  expect(checkRackStop(cluster, [4, 5])).toEqual({ obstacles: [], warnings: [expect.stringContaining('1, 2, 3')] });
  const degraded = { ...cluster, quorum: { ...quorum, inSync: [1, 2] } };
  expect(checkRackStop(degraded, [4, 5]).obstacles).toEqual([expect.stringContaining('wait for node 3')]);
  expect(checkRackStop(degraded, [3, 4, 5])).toEqual({ obstacles: [], warnings: [expect.stringContaining('1, 2.')] });
});

test('stopping all replicas is unsafe, even for a partition without a spare replica', () => {
  const partitions = [{ name: 'orders-0', members: [4, 5], inSync: [4, 5], required: 2 }];
  expect(checkStop({ quorum, racks, brokers: [4, 5], partitions }, [4, 5]).obstacles).toHaveLength(1);
});

test('a voter cannot be removed', () => {
  expect(checkRemoval({ quorum, racks, brokers: [], partitions: [] }, [1]).obstacles).toHaveLength(1);
});

test('a rack is not assumed to contain a controller that is in another one', () => {
  const placed = new Map([...racks, [1, 'b'], [2, 'b']]);
  const cluster = { quorum: { ...quorum, inSync: [1, 2] }, racks: placed, brokers: [4, 5], partitions: [] };
  expect(checkRackStop(cluster, [4, 5])).toEqual({ obstacles: [], warnings: [] });
});
