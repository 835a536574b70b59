/** Whole nodes whose wall clocks jump, some of them or all. */
import { SeededRandom } from '@tidelog/core';
import { expect, test } from 'vitest';
import { pickSettings, withoutAdditions } from './cluster/settings.ts';
import { SimCluster, type LogLine } from './cluster/sim-cluster.ts';

const weekMs = 7 * 86_400_000;

test('two of three nodes whose clocks jump do not confirm each other; with the third all believe it', async () => {
  const random = new SeededRandom(1);
  const picked = { ...pickSettings(random), ...withoutAdditions };
  const overrides = { ...picked.overrides, 'log.retention.check.interval.ms': '1000' };
  const confirmed = new Set<number>();
  const onLine = ({ node, message }: LogLine): void => {
    if (message.startsWith('the wall clock was confirmed')) confirmed.add(node);
  };
  const cluster = new SimCluster({ random, settings: { ...picked, brokers: 3, overrides }, onLine });
  const jump = async (ids: readonly number[], byMs: number): Promise<void> => {
    for (const { id, wall } of cluster.nodes) if (ids.includes(id)) wall.offsetMs += byMs;
    await cluster.runUntil(() => false, 5000);
  };
  for (const node of cluster.nodes) node.start();
  await cluster.runUntil(() => false, 10_000);
  // The active controller is in one of these pairs at least.
  await jump([1, 2], weekMs);
  await jump([1], -weekMs);
  await jump([3], weekMs);
  expect(confirmed).toEqual(new Set());
  await jump([1], weekMs);
  expect(confirmed).toEqual(new Set([1, 2, 3]));
  expect(cluster.violation).toBeUndefined();
});
