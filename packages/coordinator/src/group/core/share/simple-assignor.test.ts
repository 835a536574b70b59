import { expect, test } from 'vitest';
import type { Assignment } from '../modern/assignment.ts';
import { assignSimple, type AssignableTopic } from './simple-assignor.ts';

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

function topic(topicId: string, partitions: number, subscribers: readonly string[]): AssignableTopic {
  return { topicId, partitions: new Set(range(partitions)), subscribers };
}

function namesOf(assignment: Assignment | undefined): string[] {
  return [...(assignment ?? [])]
    .flatMap(([topicId, partitions]) => Array.from(partitions, (one) => `${topicId}${one}`))
    .sort();
}

test('as a group grows and shrinks, every partition has a member and the sizes differ by at most one', () => {
  const sizes = [...range(12), ...range(11).reverse()].map((index) => index + 1);
  for (const partitions of [1, 2, 3, 5, 8]) {
    let targets: ReadonlyMap<string, Assignment> = new Map();
    for (const size of sizes) {
      const members = range(size).map((index) => `m${index}`);
      targets = assignSimple([topic('t', partitions, members)], targets);
      const assigned = members.map((memberId) => namesOf(targets.get(memberId)));
      const counts = assigned.map(({ length }) => length);
      const label = `${size} members, ${partitions} partitions`;
      expect(new Set(assigned.flat()).size, label).toBe(partitions);
      expect(Math.min(...counts), label).toBeGreaterThanOrEqual(Math.max(1, Math.max(...counts) - 1));
    }
  }
});

test('a new member takes partitions from the others, which keep the rest', () => {
  const before = assignSimple([topic('t', 6, ['a', 'b'])], new Map());
  const after = assignSimple([topic('t', 6, ['a', 'b', 'c'])], before);
  for (const memberId of ['a', 'b']) {
    expect(namesOf(after.get(memberId))).toHaveLength(2);
    expect(namesOf(before.get(memberId))).toEqual(expect.arrayContaining(namesOf(after.get(memberId))));
  }
});

test('a member gets only the topics that it subscribes to', () => {
  const targets = assignSimple([topic('t', 1, ['a', 'b']), topic('u', 2, ['b'])], new Map());
  expect([namesOf(targets.get('a')), namesOf(targets.get('b'))]).toEqual([['t0'], ['t0', 'u0', 'u1']]);
});
