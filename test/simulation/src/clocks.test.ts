/** Tests a running cluster in which the wall clocks of some or all nodes jump. */
import { SeededRandom } from '@tidelog/core';
import { expect, test } from 'vitest';
import { pickSettings, withoutOptionalFeatures } from './cluster/settings.ts';
import { SimCluster, type LogLine } from './cluster/sim-cluster.ts';

const weekMs = 7 * 86_400_000;

test('a wall clock jump is confirmed only after the clocks of all three nodes have jumped', async () => {
  const random = new SeededRandom(1);
  const picked = { ...pickSettings(random), ...withoutOptionalFeatures };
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
  // Move two clocks forward at a time: first on nodes 1 and 2, then on nodes 2 and 3. The nodes must not accept the new
  // time as correct until all three clocks agree.
  await jump([1, 2], weekMs);
  await jump([1], -weekMs);
  await jump([3], weekMs);
  expect(confirmed).toEqual(new Set());
  await jump([1], weekMs);
  expect(confirmed).toEqual(new Set([1, 2, 3]));
  expect(cluster.violation).toBeUndefined();
});
