/** The evenness of plans. The controller's `balancer.test.ts` covers the causes, the racks and the disk limits. */
import { must, runSteps, SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { planMoves } from './plan-moves.ts';
import type { PlanBroker, PlanPartition } from './plan.ts';

const mebibyte = 2 ** 20;
const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

function brokersOf(count: number, racks = 0): PlanBroker[] {
  return range(count).map((id) => ({ id, rack: racks > 0 ? `rack ${id % racks}` : null, state: 'available' }));
}

/** Returns partitions with these sizes, by topic, whose replicas are on the brokers 0, 1 and 2. */
function onThreeBrokers(topics: readonly (readonly number[])[]): PlanPartition[] {
  return topics.flatMap((sizes, topic) =>
    sizes.map((bytes, partition) => {
      const replicas = range(3).map((at) => (partition + at) % 3);
      return { topic: `t${topic}`, partition, bytes, replicas, isr: replicas, leader: must(replicas[0]) };
    }),
  );
}

function rebalance(brokers: readonly PlanBroker[], partitions: readonly PlanPartition[]) {
  const { moves } = runSteps(planMoves({ brokers, partitions, rebalance: 'requested' }));
  const targets = new Map(moves.map(({ partition, replicas }) => [partition, replicas]));
  const after = partitions.map((one) => ({ ...one, replicas: targets.get(one) ?? one.replicas }));
  const copiedBytes = sum(moves.map(({ partition, newReplicas }) => partition.bytes * newReplicas.size));
  return { moves, after, copiedBytes };
}

/** Expects every value within 15% of the average, or within `slack`. */
function expectEven(values: readonly number[], slack: number): void {
  const average = sum(values) / values.length;
  const tolerance = Math.max(slack, 0.15 * average);
  expect(
    values.filter((value) => Math.abs(value - average) > tolerance),
    values.join(),
  ).toEqual([]);
}

const randomTopics = (seed: number): number[][] => {
  const random = new SeededRandom(seed);
  return range(20).map(() => {
    const bytes = mebibyte * 2 ** random.below(10);
    return range(1 + random.below(24)).map(() => Math.round(bytes * (0.7 + 0.6 * random.next())));
  });
};

test.each([
  ['equal partitions', 3, range(15).map(() => range(12).map(() => mebibyte))],
  ['empty partitions', 0, range(15).map(() => range(12).map(() => 0))],
  ['a few large partitions', 3, [120, 90, 60, 30, 10, 5, 1, 0].map((size) => [size * mebibyte, size * mebibyte])],
  ['one skewed topic', 0, [range(90).map((at) => at * at * mebibyte)]],
  ['random sizes with racks', 3, randomTopics(1)],
  ['random sizes without racks', 0, randomTopics(2)],
])('three brokers grow to nine evenly, with few copies: %s', (_, racks, topics) => {
  const brokers = brokersOf(9, racks);
  const { after, copiedBytes } = rebalance(brokers, onThreeBrokers(topics));
  const on = (id: number): PlanPartition[] => after.filter(({ replicas }) => replicas.includes(id));
  const leaders = (partitions: readonly PlanPartition[]): number[] =>
    brokers.map(({ id }) => partitions.filter(({ replicas }) => replicas[0] === id).length);
  expectEven(
    brokers.map(({ id }) => on(id).length),
    1,
  );
  expectEven(
    brokers.map(({ id }) => sum(on(id).map(({ bytes }) => bytes))),
    0,
  );
  expectEven(leaders(after), 1);
  for (const partitions of Map.groupBy(after, ({ topic }) => topic).values()) expectEven(leaders(partitions), 1);
  // Ideally, two of the three replicas of each partition move.
  expect(copiedBytes).toBeLessThanOrEqual(1.05 * 2 * sum(topics.flat()));
});

test.each([0, 3])("a stopped broker's leaders spread over the other brokers (%i racks)", (racks) => {
  const brokers = brokersOf(9, racks);
  const { after } = rebalance(brokers, onThreeBrokers(range(15).map(() => range(12).map(() => 0))));
  for (const { id } of brokers) {
    const successors = after.filter(({ replicas }) => replicas[0] === id).map(({ replicas }) => replicas[1]);
    const inherited = Array.from(Map.groupBy(successors, (successor) => successor).values(), ({ length }) => length);
    expect(Math.max(...inherited)).toBeLessThanOrEqual(successors.length / 3);
  }
});

test('a second rebalance changes nothing', () => {
  const brokers = brokersOf(6, 3);
  const { after } = rebalance(brokers, onThreeBrokers(range(10).map(() => range(12).map(() => mebibyte))));
  expect(rebalance(brokers, after).moves).toEqual([]);
});

test('a broker with the large partitions and one with the empty ones exchange some of each', () => {
  const partitions = range(48).map((partition): PlanPartition => {
    const leader = partition < 8 ? 0 : 1;
    return {
      topic: `t${partition}`,
      partition: 0,
      bytes: leader === 0 ? 100 * mebibyte : 0,
      replicas: [leader],
      isr: [leader],
      leader,
    };
  });
  const { after } = rebalance(brokersOf(2), partitions);
  const first = after.filter(({ replicas }) => replicas[0] === 0);
  expect([first.length, first.filter(({ bytes }) => bytes > 0).length]).toEqual([24, 4]);
});

test('no broker gets more than the maximum number of replicas', () => {
  const brokers = brokersOf(4).with(0, { id: 0, rack: null, state: 'draining' });
  const partitions = onThreeBrokers([[0, 0, 0]]);
  const { moves, waits } = runSteps(planMoves({ brokers, partitions, maxReplicasPerBroker: 2 }));
  expect(moves).toHaveLength(2);
  expect(waits).toMatchObject([{ cause: 'drain', obstacle: 'replica-limit', brokerId: 3 }]);
});
