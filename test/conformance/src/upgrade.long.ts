/**
 * Performs a rolling upgrade under load, by default from the last commit without transactions to the working tree. No
 * acknowledged record may be lost, groups must resume from their offsets, and transactions and share groups must
 * work afterwards.
 *
 * TIDELOG_UPGRADE_FROM selects another commit, or the directory of an installed checkout.
 */
import { spawnSync } from 'node:child_process';
import { Kafka } from '@tidelog/client';
import { tidelogSource } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { Checkout } from './support/checkout.ts';
import { startCluster } from './support/start-cluster.ts';
import { numbersBy, numbersIn, SteadyWriter } from './support/steady-writer.ts';

const from = process.env['TIDELOG_UPGRADE_FROM'] ?? '6ff44ad';
const partitions = 6;
const testMs = 3_600_000;

/**
 * Returns true if the checked-out version supports the `admin.listeners` setting. Versions without the web console
 * reject the setting. Versions with the console need it, to keep the console from opening its default port.
 */
function supportsAdminListeners(checkout: string): boolean {
  return spawnSync('git', ['-C', checkout, 'grep', '-qF', 'admin.listeners', '--', 'packages']).status === 0;
}

/** Resumes consuming as a group member, and returns up to `wanted` records. */
async function consume(kafka: Kafka, wanted = Infinity): Promise<string[]> {
  const values: string[] = [];
  await using consumer = kafka.consumer({ group: 'audit', topics: ['orders'], stopAtEnd: true });
  for await (const { partition, value } of consumer) {
    // The record on which the loop breaks is not committed, so it is delivered again.
    if (values.length === wanted) break;
    values.push(`${partition}:${String(value)}`);
  }
  return values;
}

async function shareVersionOf(kafka: Kafka): Promise<number> {
  return (await kafka.admin.describeFeatures())['share.version']?.level ?? 0;
}

/** Consumes and accepts records as a member of a share group, until it has seen `wanted` distinct ones. */
async function consumeShared(kafka: Kafka, wanted: number): Promise<Set<string>> {
  await kafka.admin.alterConfig({ group: 'workers' }, { 'share.auto.offset.reset': 'earliest' });
  const values = new Set<string>();
  await using consumer = kafka.shareConsumer({ group: 'workers', topics: ['orders'] });
  for await (const message of consumer) {
    values.add(`${message.partition}:${String(message.value)}`);
    void message.accept();
    if (values.size === wanted) break;
  }
  return values;
}

test(`a rolling upgrade from ${from} under load loses no records`, { timeout: testMs }, async () => {
  using checkout = new Checkout(from);
  const old = checkout.path;
  const settings = { 'min.insync.replicas': 2, 'admin.listeners': supportsAdminListeners(old) ? '' : undefined };
  await using cluster = await startCluster({ brokers: 3, settings, runtime: tidelogSource(old) });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: { partitions } });
  const load = new SteadyWriter({ kafka, topic: 'orders', partitions });
  await expect.poll(() => load.count, { timeout: testMs }).toBeGreaterThan(5000);
  const seen = await consume(kafka, 2000);
  const hadShareGroups = (await shareVersionOf(kafka)) > 0;
  const enableShareGroups = (): Promise<void> => kafka.admin.updateFeatures({ 'share.version': 2 });

  for (const node of cluster.nodes) {
    if (!hadShareGroups) await expect(enableShareGroups()).rejects.toMatchObject({ code: 'INVALID_UPDATE_VERSION' });
    expect(await node.signal('SIGTERM')).toBe(0);
    node.runtime = tidelogSource();
    node.configure({ 'admin.listeners': '' });
    node.spawn();
    await node.ready();
    const before = load.count;
    await expect.poll(() => load.count, { timeout: testMs }).toBeGreaterThan(before + 2000);
  }
  if (!hadShareGroups) await expect(consumeShared(kafka, 1)).rejects.toMatchObject({ code: 'UNSUPPORTED_VERSION' });
  await enableShareGroups();
  const count = await load.stop();
  expect(await numbersIn(kafka, 'orders', partitions)).toEqual(numbersBy(partitions, count));
  // The group resumes after its committed offsets, without duplicates or gaps.
  const all = seen.concat(await consume(kafka));
  expect(all).toHaveLength(count);
  expect(new Set(all).size).toBe(count);
  expect(await consumeShared(kafka, count)).toEqual(new Set(all));

  const producer = kafka.producer({ transactionalId: 'copier' });
  await kafka.admin.createTopics({ copies: { partitions } });
  const copier = kafka.consumer({ group: 'copier', topics: ['orders'], stopAtEnd: true });
  await copier.transform(producer, (batch, transaction) => {
    for (const { partition, value } of batch) void transaction.send('copies', { partition, value });
  });
  expect(await numbersIn(kafka, 'copies', partitions)).toEqual(numbersBy(partitions, count));
});
