import { expect, test } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { decideReplaceLostReplicas } from './replace-lost-replicas.ts';

const afterMs = 60_000;

class Cluster extends CoreHarness {
  constructor(racks: Readonly<Record<number, string | null>>) {
    super({ settings: { 'replace.lost.replicas.after.ms': afterMs } });
    for (const [id, rack] of Object.entries(racks)) this.bringUp([Number(id)], { rack });
  }

  /** Advances time and returns the reassignments that the controller starts, formatted as `t-0: 1 2 4 3`. */
  later(ms: number): string[] {
    this.now += ms;
    const { records, begun } = decideReplaceLostReplicas(this.context);
    this.apply(records);
    return begun.map(({ topic, partitionId }) => {
      return `${topic}-${partitionId}: ${this.partition(topic, partitionId).replicas.join(' ')}`;
    });
  }
}

const without = (count: number): Record<number, null> =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [i + 1, null]));

function lost3(racks: Readonly<Record<number, string | null>> = without(4)): Cluster {
  const cluster = new Cluster(racks);
  cluster.createTopic('t', { assignments: [[1, 2, 3]] });
  cluster.expireSessions(3);
  return cluster;
}

test('a replica on an offline broker is reassigned only after replace.lost.replicas.after.ms', () => {
  const cluster = lost3();
  expect(cluster.later(0)).toEqual([]);
  expect(cluster.later(afterMs - 1)).toEqual([]);
  expect(cluster.later(1)).toEqual(['t-0: 1 2 4 3']);
  expect(cluster.partition('t')).toMatchObject({ addingReplicas: [4], removingReplicas: [3], isr: [1, 2], leader: 1 });
  expect(cluster.later(afterMs)).toEqual([]);
});

test('an unfinished replacement is canceled when the offline broker returns', () => {
  const cluster = lost3();
  cluster.later(0);
  cluster.later(afterMs);
  cluster.register(3);
  cluster.heartbeat(3);
  cluster.later(1000);
  expect(cluster.partition('t')).toMatchObject({ replicas: [1, 2, 3], addingReplicas: [], removingReplicas: [] });
  cluster.expireSessions(3);
  expect(cluster.later(1000), 'the offline timer restarts').toEqual([]);
});

test('no replacement starts while several brokers of a small cluster are offline', () => {
  const cluster = lost3(without(6));
  cluster.later(0);
  cluster.createTopic('u', { assignments: [[1, 2, 4]] });
  cluster.expireSessions(3, 4);
  expect(cluster.later(afterMs)).toEqual([]);
  cluster.register(4);
  cluster.heartbeat(4);
  expect(cluster.later(1000)).toHaveLength(1);
});

test('replacements start in a large cluster if at most 10% of the brokers are offline', () => {
  const cluster = lost3(without(20));
  cluster.createTopic('u', { assignments: [[1, 3, 4]] });
  cluster.expireSessions(3, 4);
  cluster.later(0);
  expect(cluster.later(afterMs)).toHaveLength(2);
});

test('an offline broker without replicas does not count toward the offline limit', () => {
  const cluster = new Cluster(without(6));
  cluster.createTopic('t', { assignments: [[1, 2, 4]] });
  cluster.expireSessions(3, 4);
  cluster.later(0);
  expect(cluster.later(afterMs)).toHaveLength(1);
});

test('a replacement does not reduce the number of racks of a partition', () => {
  const cluster = lost3({ 1: 'a', 2: 'b', 3: 'c', 4: 'a', 5: 'b' });
  cluster.later(0);
  expect(cluster.later(afterMs)).toEqual([]);
  cluster.bringUp([6], { rack: 'c' });
  expect(cluster.later(1000)).toEqual(['t-0: 1 2 6 3']);
});

test('concurrent reassignments are limited to the number of active brokers', () => {
  const busy = new Cluster(without(4));
  busy.createTopic('many', { assignments: Array.from({ length: 9 }, () => [1, 2, 3]) });
  busy.expireSessions(3);
  busy.later(0);
  expect(busy.later(afterMs)).toHaveLength(3);
  expect(busy.later(1000)).toEqual([]);
});

test('no replacement starts without a spare broker or without a partition leader', () => {
  const three = lost3(without(3));
  three.later(0);
  expect(three.later(afterMs)).toEqual([]);
  const single = new Cluster(without(4));
  single.createTopic('t', { assignments: [[3]] });
  single.expireSessions(3);
  single.later(0);
  expect(single.later(afterMs)).toEqual([]);
});
