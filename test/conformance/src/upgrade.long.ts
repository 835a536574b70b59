/**
 * Performs a rolling upgrade under load from an earlier commit to the working tree, and adds a bucket on the way. No
 * acknowledged record may be lost, and groups must resume from their offsets. Tiered storage, share groups and
 * transactions must then work on the records that the old version wrote.
 */
import { mkdtempDisposableSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Kafka } from '@tidelog/client';
import { tidelogSource } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { Checkout } from './support/checkout.ts';
import { startCluster } from './support/start-cluster.ts';
import { numbersBy, numbersIn, SteadyWriter } from './support/steady-writer.ts';

/** The commit that the upgrade starts from. Until the first release, move it whenever a disk or wire format changes. */
const from = '26e7e813';
const partitions = 6;
const testMs = 3_600_000;
const firstSegment = '00000000000000000000.log';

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
  using bucket = mkdtempDisposableSync(join(tmpdir(), 'tidelog-bucket-'));
  const settings = { 'min.insync.replicas': 2, 'admin.listeners': '', 'log.retention.check.interval.ms': 1000 };
  await using cluster = await startCluster({ brokers: 3, settings, runtime: tidelogSource(checkout.path) });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: { partitions, config: { 'segment.ms': 2000 } } });
  const load = new SteadyWriter({ kafka, topic: 'orders', partitions });
  await expect.poll(() => load.count, { timeout: testMs }).toBeGreaterThan(5000);
  const seen = await consume(kafka, 2000);
  const enableTiering = (): Promise<unknown> =>
    kafka.admin.alterConfig({ topic: 'orders' }, { 'remote.storage.enable': 'true', 'local.retention.ms': '1000' });
  const localFiles = (): string[] =>
    cluster.nodes.flatMap(({ dataDirectory }) =>
      Array.from({ length: partitions }, (_, partition) =>
        readdirSync(join(dataDirectory, `orders-${partition}`)),
      ).flat(),
    );

  for (const node of cluster.nodes) {
    // Tiering must stay off while any node has no bucket.
    await expect(enableTiering()).rejects.toMatchObject({ code: 'INVALID_CONFIG' });
    expect(await node.signal('SIGTERM')).toBe(0);
    node.runtime = tidelogSource();
    node.configure({ 'remote.storage.url': pathToFileURL(bucket.path).href });
    node.spawn();
    await node.ready();
    const before = load.count;
    await expect.poll(() => load.count, { timeout: testMs }).toBeGreaterThan(before + 2000);
  }
  await expect.poll(() => enableTiering().then(() => true), { timeout: 60_000, interval: 500 }).toBe(true);
  await expect.poll(localFiles, { timeout: 300_000, interval: 500 }).not.toContain(firstSegment);

  // The first records that the old version wrote are now only in the bucket.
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
