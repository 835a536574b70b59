/**
 * Upgrades a cluster from the last commit without tiered storage, broker by broker and under load, and then enables
 * tiering on a topic that the old version created. TIDELOG_UPGRADE_FROM selects another commit or a checkout.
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

const from = process.env['TIDELOG_UPGRADE_FROM'] ?? 'd5aa9d3';
const partitions = 3;
const timeout = 3_600_000;
const firstSegment = '00000000000000000000.log';

test(`a cluster from ${from} upgrades under load and tiers an existing topic`, { timeout }, async () => {
  using old = new Checkout(from);
  using bucket = mkdtempDisposableSync(join(tmpdir(), 'tidelog-bucket-'));
  const settings = { 'min.insync.replicas': 2, 'admin.listeners': '', 'log.retention.check.interval.ms': 1000 };
  await using cluster = await startCluster({ brokers: 3, settings, runtime: tidelogSource(old.path) });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: { partitions, config: { 'segment.ms': 2000 } } });
  const load = new SteadyWriter({ kafka, topic: 'orders', partitions });
  const progress = async (): Promise<void> => {
    const before = load.count;
    await expect.poll(() => load.count, { timeout }).toBeGreaterThan(before + 5000);
  };
  const enableTiering = (): Promise<unknown> =>
    kafka.admin.alterConfig({ topic: 'orders' }, { 'remote.storage.enable': 'true', 'local.retention.ms': '1000' });

  for (const node of cluster.nodes) {
    await progress();
    // Tiering must stay off while any node has the old version.
    await expect(enableTiering()).rejects.toMatchObject({ code: 'INVALID_CONFIG' });
    expect(await node.signal('SIGTERM')).toBe(0);
    node.runtime = tidelogSource();
    node.configure({ 'remote.storage.url': pathToFileURL(bucket.path).href });
    node.spawn();
    await node.ready();
  }
  await expect.poll(() => enableTiering().then(() => true), { timeout: 60_000, interval: 500 }).toBe(true);
  const localFiles = (): string[] =>
    cluster.nodes.flatMap(({ dataDirectory }) =>
      Array.from({ length: partitions }, (_, partition) =>
        readdirSync(join(dataDirectory, `orders-${partition}`)),
      ).flat(),
    );
  await expect.poll(localFiles, { timeout: 300_000, interval: 500 }).not.toContain(firstSegment);
  await progress();

  // The records that the old version wrote are now only in the bucket.
  const count = await load.stop();
  expect(await numbersIn(kafka, 'orders', partitions)).toEqual(numbersBy(partitions, count));
});
