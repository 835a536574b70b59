import { array, assert as holds, constantFrom, integer, nat, property, tuple, uniqueArray } from 'fast-check';
import { describe, expect, test } from 'vitest';
import { assignmentOf, emptyAssignment, pairsOf, sizeOf, without, type Assignment } from '../assignment.ts';
import type { Assignor, MemberSubscription } from './assignor.ts';
import { range } from './range.ts';
import { roundRobin } from './round-robin.ts';
import { cooperativeSticky, sticky } from './sticky.ts';

const seed = 20261218;

function member(
  memberId: string,
  topics: readonly string[],
  owned: Assignment = emptyAssignment,
  generationId = 1,
): MemberSubscription {
  return { memberId, instanceId: null, topics, owned, generationId, rackId: null };
}

function shown(assignments: ReadonlyMap<string, Assignment>): Record<string, string> {
  return Object.fromEntries(
    Array.from(assignments, ([id, share]) => [
      id,
      Array.from(share, ([topic, list]) => `${topic}:${list.join(',')}`).join(' '),
    ]),
  );
}

const members = array(uniqueArray(constantFrom('a', 'b', 'c'), { minLength: 1 }), { minLength: 1, maxLength: 6 }).map(
  (topics) => topics.map((each, i) => member(`m${i}`, each)),
);
const counts = tuple(nat(9), nat(9), nat(9)).map(([a, b, c]) => new Map(Object.entries({ a, b, c })));

describe.each<Assignor>([range, roundRobin, sticky, cooperativeSticky])('$name', (assignor) => {
  test('assigns each partition of a subscribed topic to exactly one of its subscribers', async () => {
    await holds(
      property(members, counts, (subscribers, partitions) => {
        const assignments = assignor.assign(subscribers, partitions);
        const given = [...assignments].flatMap(([, share]) =>
          [...pairsOf(share)].map(([topic, partition]) => `${topic}${partition}`),
        );
        const wanted = new Set(subscribers.flatMap(({ topics }) => topics));
        const all = [...wanted].flatMap((topic) =>
          Array.from({ length: partitions.get(topic) ?? 0 }, (_, i) => `${topic}${i}`),
        );
        expect(given.sort()).toEqual(all.sort());
        for (const { memberId, topics } of subscribers) {
          expect(topics).toEqual(expect.arrayContaining([...(assignments.get(memberId)?.keys() ?? [])]));
        }
      }),
      { seed, numRuns: 200 },
    );
  });
});

test('range assigns the extra partitions of each topic to the first members', () => {
  const partitions = new Map([
    ['a', 3],
    ['b', 3],
  ]);
  const subscribers = [member('m2', ['a', 'b']), member('m1', ['a', 'b'])];
  expect(shown(range.assign(subscribers, partitions))).toEqual({ m1: 'a:0,1 b:0,1', m2: 'a:2 b:2' });
});

test('roundrobin continues its rotation across topics and skips unsubscribed members', () => {
  const partitions = new Map([
    ['a', 3],
    ['b', 2],
  ]);
  expect(shown(roundRobin.assign([member('m1', ['a', 'b']), member('m2', ['a', 'b'])], partitions))).toEqual({
    m1: 'a:0,2 b:1',
    m2: 'a:1 b:0',
  });
  expect(shown(roundRobin.assign([member('m1', ['a']), member('m2', ['b'])], partitions))).toEqual({
    m1: 'a:0,1,2',
    m2: 'b:0,1',
  });
});

test('sticky moves the minimum number of partitions in a single rebalance', () => {
  const had = (...partitions: number[]): Assignment => assignmentOf(partitions.map((partition) => ['a', partition]));
  const subscribers = [member('m1', ['a'], had(0, 2, 4)), member('m2', ['a'], had(1, 3, 5)), member('m3', ['a'])];
  const assignments = sticky.assign(subscribers, new Map([['a', 6]]));
  expect(shown(assignments)).toEqual({ m1: 'a:0,2', m2: 'a:1,3', m3: 'a:4,5' });
});

describe('cooperative-sticky', () => {
  const partitions = new Map([['a', 6]]);

  test('assigns revoked partitions to a new member in the second rebalance', () => {
    const m1 = assignmentOf([0, 1, 2].map((i) => ['a', i]));
    const m2 = assignmentOf([3, 4, 5].map((i) => ['a', i]));
    const first = cooperativeSticky.assign(
      [member('m1', ['a'], m1), member('m2', ['a'], m2), member('m3', ['a'])],
      partitions,
    );
    expect(shown(first)).toEqual({ m1: 'a:0,1', m2: 'a:3,4', m3: '' });
    const claims = [...first].map(([id, share]) => member(id, ['a'], share, 2));
    expect(shown(cooperativeSticky.assign(claims, partitions))).toEqual({ m1: 'a:0,1', m2: 'a:3,4', m3: 'a:2,5' });
  });

  test('resolves conflicting ownership claims in favor of the later generation', () => {
    const both = assignmentOf([['a', 0]]);
    const one = new Map([['a', 1]]);
    expect(shown(cooperativeSticky.assign([member('m1', ['a'], both, 4), member('m2', ['a'], both, 5)], one))).toEqual({
      m1: '',
      m2: 'a:0',
    });
  });

  test('converges to a balanced assignment in two rebalances with minimal movement', async () => {
    await holds(
      property(integer({ min: 1, max: 6 }), integer({ min: 1, max: 6 }), nat(30), (before, after, count) => {
        const topic = new Map([['a', count]]);
        const names = (n: number): string[] => Array.from({ length: n }, (_, i) => `m${i}`);
        let assignments = cooperativeSticky.assign(
          names(before).map((id) => member(id, ['a'])),
          topic,
        );
        const start = assignments;
        for (const generation of [2, 3]) {
          const claims = names(after).map((id) =>
            member(id, ['a'], assignments.get(id) ?? emptyAssignment, generation),
          );
          assignments = cooperativeSticky.assign(claims, topic);
        }
        const sizes = [...assignments.values()].map(sizeOf);
        expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
        expect(sizes.reduce((a, b) => a + b, 0)).toBe(count);
        // A remaining member loses only the partitions above its new quota.
        for (const id of names(Math.min(before, after))) {
          const old = start.get(id) ?? emptyAssignment;
          const lost = sizeOf(without(old, assignments.get(id) ?? emptyAssignment));
          expect(lost).toBeLessThanOrEqual(Math.max(0, sizeOf(old) - Math.floor(count / after)));
        }
      }),
      { seed, numRuns: 200 },
    );
  });
});
