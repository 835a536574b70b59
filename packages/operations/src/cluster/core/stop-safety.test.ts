import { expect, test } from 'vitest';
import { checkRemoval, checkStop, type ReplicaSet } from './stop-safety.ts';

const quorum: ReplicaSet = { name: 'the metadata quorum', members: [1, 2, 3], inSync: [1, 2, 3], required: 2 };

test.each([
  ['all replicas are in sync', [1, 2, 3], [1, 2, 3], 2, 0, 0],
  ['another replica is out of sync', [1, 2, 3], [1, 2], 2, 1, 0],
  ['its own replica is out of sync', [1, 2, 3], [2, 3], 2, 0, 0],
  ['one in-sync replica suffices', [1, 2, 3], [1, 2], 1, 0, 0],
  ['it has the last in-sync replica', [1, 2, 3], [1], 2, 1, 0],
  ['it has the only replica', [1], [1], 2, 0, 1],
  ['writes need all replicas', [1, 2], [1, 2], 2, 0, 1],
])('stopping node 1 while %s', (_, members, inSync, required, obstacles, warnings) => {
  const check = checkStop({ quorum, brokers: [], partitions: [{ name: 'orders-0', members, inSync, required }] }, 1);
  expect([check.obstacles.length, check.warnings.length]).toEqual([obstacles, warnings]);
});

test('a node that does not exist does not pass as safe to stop', () => {
  const cluster = { quorum, brokers: [3, 4], partitions: [] };
  expect(checkStop(cluster, 4).obstacles).toEqual([]);
  expect(() => checkStop(cluster, 0)).toThrow('node 0 does not exist: the nodes are 1, 2, 3, 4');
});

test('an out-of-sync replica prevents the removal of its broker', () => {
  const partitions = [{ name: 'orders-0', members: [1, 4], inSync: [1], required: 1 }];
  const cluster = { quorum, brokers: [1, 4], partitions };
  expect(checkRemoval(cluster, [4, 5]).obstacles).toEqual([
    'broker 4 holds 1 replica: run "tidelog brokers drain 4 5"',
  ]);
  expect(checkRemoval(cluster, [5]).obstacles).toEqual([]);
});
