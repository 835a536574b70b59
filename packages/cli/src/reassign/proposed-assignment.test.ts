import { expect, test } from 'vitest';
import type { PartitionEntry } from '../support/partitions-file.ts';
import { proposedAssignment } from './proposed-assignment.ts';

const topic = 'orders';
const brokers = (...racks: readonly (string | null)[]) => racks.map((rack, i) => ({ id: i + 1, rack }));
const partitions = (count: number, ...replicas: readonly number[]): PartitionEntry[] =>
  Array.from({ length: count }, (_, partition) => ({ topic, partition, replicas }));

function counts(
  assignment: readonly PartitionEntry[],
  pick: (replicas: readonly number[]) => readonly number[],
): number[] {
  const all = assignment.flatMap(({ replicas }) => pick(replicas));
  return [...Map.groupBy(all, (id) => id).values()].map((ids) => ids.length);
}

test('leaders and replicas are spread evenly over the brokers', () => {
  const proposed = proposedAssignment(partitions(12, 1, 2), brokers(null, null, null, null));
  expect(counts(proposed, ([leader = 0]) => [leader])).toEqual([3, 3, 3, 3]);
  expect(counts(proposed, (replicas) => replicas)).toEqual([6, 6, 6, 6]);
});

test('replicas of a partition do not share a rack while another rack is unused', () => {
  const racks = brokers('a', 'a', 'b', 'b');
  const rackOf = (id: number): string | null | undefined => racks.find((broker) => broker.id === id)?.rack;
  for (const { replicas } of proposedAssignment(partitions(8, 1, 2), racks)) {
    expect(new Set(replicas.map(rackOf)).size).toBe(2);
  }
});

test('an assignment that is already balanced is unchanged', () => {
  const current = [
    { topic, partition: 0, replicas: [2, 3] },
    { topic, partition: 1, replicas: [3, 1] },
    { topic, partition: 2, replicas: [1, 2] },
  ];
  expect(proposedAssignment(current, brokers(null, null, null))).toEqual(current);
});

test('a replication factor above the number of brokers is rejected', () => {
  expect(() => proposedAssignment(partitions(1, 1, 2, 3), brokers(null, null))).toThrow(
    'cannot place the 3 replicas of orders-0 on 2 brokers',
  );
});

test('replicas leave the brokers that are not listed', () => {
  const proposed = proposedAssignment(partitions(3, 7, 8), brokers(null, null, null));
  expect(proposed.flatMap(({ replicas }) => replicas).toSorted((a, b) => a - b)).toEqual([1, 1, 2, 2, 3, 3]);
});
