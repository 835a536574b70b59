import { SeededRandom } from '@tidelog/base';
import { describe, expect, it } from 'vitest';
import { Placement, PlacementError, type UsableBroker } from './placement.ts';

function brokers(racks: Readonly<Record<string, readonly number[]>>, fenced: readonly number[] = []): UsableBroker[] {
  return Object.entries(racks).flatMap(([rack, ids]) => ids.map((id) => ({ id, rack, fenced: fenced.includes(id) })));
}

function place(usable: readonly UsableBroker[], count: number, replicationFactor: number): (readonly number[])[] {
  const placement = new Placement(usable, new SeededRandom(42));
  return Array.from({ length: count }, () => placement.place(replicationFactor));
}

/** Each letter is the host of one broker without a rack. A capital letter stands for a fenced broker. */
function onHosts(hosts: string): UsableBroker[] {
  return Array.from(hosts, (host, id) => {
    return { id, rack: null, inferredRack: host.toLowerCase(), fenced: host !== host.toLowerCase() };
  });
}

describe('placement', () => {
  it.each([
    ['aabbcc', 3, ['abc']],
    ['aaabc', 3, ['abc']],
    ['aAbbcc', 3, ['abc']],
    ['abcD', 3, ['abc']],
    ['aabbccDD', 3, ['abc']],
    ['aabbCC', 3, ['aab', 'abb']],
    ['aabbCCDD', 3, ['aab', 'abb']],
    ['aaaBB', 2, ['aa']],
    ['aaaBBCC', 3, ['aaa']],
    ['aABB', 2, ['Ba']],
  ])(
    'spreads over the hosts %s, but prefers unfenced brokers for %i replicas: %j',
    (hosts, replicationFactor, expected) => {
      const placed = place(onHosts(hosts), 50, replicationFactor).map((ids) => ids.map((id) => hosts.charAt(id)));
      expect(new Set(placed.map((letters) => letters.toSorted().join('')))).toEqual(new Set(expected));
    },
  );

  it('puts the replicas of a partition on different racks while there are enough', () => {
    const usable = brokers({ a: [1, 2, 3], b: [4, 5, 6], c: [7, 8, 9] });
    const rackOf = new Map(usable.map(({ id, rack }) => [id, rack]));
    for (const replicas of place(usable, 200, 3)) expect(new Set(replicas.map((id) => rackOf.get(id))).size).toBe(3);
  });

  it('never puts two replicas of a partition on one broker', () => {
    for (const replicas of place(brokers({ a: [1, 2], b: [3], c: [4, 5] }), 200, 4)) {
      expect(new Set(replicas).size).toBe(4);
    }
  });

  it('spreads leaders and replicas evenly', () => {
    const leaders = new Map<number, number>();
    const all = new Map<number, number>();
    for (const replicas of place(brokers({ a: [1, 2, 3, 4, 5, 6] }), 600, 3)) {
      const [leader] = replicas;
      leaders.set(leader ?? -1, (leaders.get(leader ?? -1) ?? 0) + 1);
      for (const id of replicas) all.set(id, (all.get(id) ?? 0) + 1);
    }
    for (const count of leaders.values()) expect(Math.abs(count - 100)).toBeLessThanOrEqual(20);
    for (const count of all.values()) expect(Math.abs(count - 300)).toBeLessThanOrEqual(30);
  });

  it('varies which brokers are paired as replicas', () => {
    const pairs = new Set(place(brokers({ a: [1, 2, 3, 4, 5] }), 100, 2).map((replicas) => replicas.join('-')));
    expect(pairs.size).toBeGreaterThan(10);
  });

  it('chooses only unfenced brokers as leaders', () => {
    for (const [leader] of place(brokers({ a: [1, 2], b: [3, 4] }, [1, 3, 4]), 50, 3)) expect(leader).toBe(2);
  });

  it.each([
    ['more replicas than brokers', brokers({ a: [1, 2] }), 3],
    ['a cluster with only fenced brokers', brokers({ a: [1, 2] }, [1, 2]), 1],
    ['a cluster without brokers', [], 1],
    ['a replication factor of zero', brokers({ a: [1] }), 0],
  ])('rejects %s', (_case, usable, replicationFactor) => {
    expect(() => place(usable, 1, replicationFactor)).toThrow(PlacementError);
  });
});
