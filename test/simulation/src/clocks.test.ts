/** Tests a running cluster in which the wall clocks of some or all nodes jump. */
import { SeededRandom } from '@tidelog/core';
import { ErrorCode, FindCoordinator, OffsetCommit, OffsetFetch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { pickSettings, withoutOptionalFeatures } from './cluster/settings.ts';
import { SimCluster, type LogLine } from './cluster/sim-cluster.ts';
import { Admin } from './workload/admin.ts';
import { SimClient } from './workload/sim-client.ts';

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

test('an offset that was committed while the wall clock was set back survives the correction', async () => {
  const random = new SeededRandom(1);
  const picked = { ...pickSettings(random), ...withoutOptionalFeatures };
  const overrides = { ...picked.overrides, 'offsets.retention.check.interval.ms': '1000' };
  const settings = { ...picked, brokers: 1, replicationFactor: 1, minInsyncReplicas: 1, overrides };
  const cluster = new SimCluster({ random, settings, onLine: () => undefined });
  const { scheduler, network } = cluster;
  const client = new SimClient({ scheduler, network, random, id: 1, brokers: 1, topics: ['t'] });
  /** Runs the client's task, and lets the cluster run for five seconds. */
  const run = async <T>(task: () => Promise<T>): Promise<T | undefined> => {
    let result: T | undefined;
    client.spawn(async () => void (result = await task()));
    await cluster.runUntil(() => false, 5000);
    return result;
  };
  for (const node of cluster.nodes) node.start();
  await cluster.runUntil(() => false, 10_000);
  await run(() => new Admin(client, { settings, topics: ['t'] }).create('t', 1));
  await run(() => client.call(FindCoordinator, { keyType: 0, coordinatorKeys: ['g'] }));

  for (const { wall } of cluster.nodes) wall.offsetMs -= 4 * weekMs;
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 5, committedMetadata: '' }] }];
  const commit = { groupId: 'g', memberId: '', generationIdOrMemberEpoch: -1, topics };
  const committed = await run(() => client.send({ nodeId: 1, channel: 'any', maxVersion: 9 }, OffsetCommit, commit));
  expect(committed?.topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NONE);
  for (const { wall } of cluster.nodes) wall.offsetMs += 4 * weekMs;
  await cluster.runUntil(() => false, 5000);

  const fetched = await run(() => client.call(OffsetFetch, { groups: [{ groupId: 'g', topics: null }] }));
  expect(fetched?.groups?.[0]?.topics[0]?.partitions[0]?.committedOffset).toBe(5);
  expect(cluster.violation).toBeUndefined();
});

// One of the three runs has the wrong clock on the active controller.
test.each([1, 2, 3])('node %i has current timestamps although its clock stopped during a downtime', async (stale) => {
  const random = new SeededRandom(1);
  const settings = { ...pickSettings(random), ...withoutOptionalFeatures, brokers: 3 };
  const cluster = new SimCluster({ random, settings, onLine: () => undefined });
  for (const node of cluster.nodes) node.start();
  await cluster.runUntil(() => false, 10_000);
  for (const node of cluster.nodes) node.kill();
  for (const { id, wall } of cluster.nodes) if (id !== stale) wall.offsetMs += weekMs;
  for (const node of cluster.nodes) node.start();
  await cluster.runUntil(() => cluster.nodes.every(({ node }) => node?.broker?.broker.state === 'running'), 20_000);
  // The check takes one round trip.
  await cluster.runUntil(() => false, 200);
  const aging = cluster.nodes.find(({ id }) => id === stale)?.node?.store.aging;
  expect((aging?.timestampOf(0) ?? 0) / weekMs).toBeCloseTo(1);
  expect(cluster.violation).toBeUndefined();
});
