/**
 * Under load, switches a cluster between this build and the last one without write buffers, each time after a kill or a
 * power cut of all nodes. Each build must replay the journal of the other, also for partitions that were just created.
 */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { silentLogger } from '@tidelog/base';
import { ProcessCluster, repositoryRoot, tidelogSource } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { cutPower, LoopVolume } from '../chaos/matrix/loop-volume.ts';
import { Checkout } from '../support/checkout.ts';
import { requireThat } from '../support/requirements.ts';
import { numbersBy, numbersIn, SteadyWriter } from '../support/steady-writer.ts';

const from = process.env['TIDELOG_UPGRADE_FROM'] ?? '6179bb4c';
const partitions = 6;
const newPartitions = 100;
const timeout = 1_800_000;
const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
const options = { ...requireThat(isRoot, 'A power cut needs root on Linux'), timeout };

test(`an upgrade from ${from} and its rollback lose no records after a crash`, options, async () => {
  using checkout = new Checkout(from);
  using directory = mkdtempDisposableSync(join(tmpdir(), 'tidelog-cuts-'));
  using disks = new DisposableStack();
  const settings = { ...replicationSettings(3), 'log.flush.before.ack': true };
  await using cluster = await ProcessCluster.prepare({ brokers: 3, settings });
  const { nodes } = cluster;
  const volumes = nodes.map((node) => {
    const volume = disks.use(LoopVolume.create(join(directory.path, `disk-${node.nodeId}`)));
    node.configure({ 'log.dirs': volume.path });
    return volume;
  });
  const start = async (build: string): Promise<void> => {
    for (const node of nodes) {
      node.runtime = tidelogSource(build);
      node.spawn();
    }
    await Promise.all(nodes.map((node) => node.ready()));
  };
  const crashes = {
    kill: () => Promise.all(nodes.map((node) => node.signal('SIGKILL'))),
    'power cut': () => cutPower(nodes, volumes),
  };

  await start(checkout.path);
  await using kafka = new Kafka({ brokers: cluster.bootstrap, timeoutMs: timeout, logger: silentLogger });
  await kafka.admin.createTopics({ orders: { partitions } });
  const load = new SteadyWriter({ kafka, topic: 'orders', partitions, atOnce: 12, deliveryTimeoutMs: timeout });
  const newTopics: string[] = [];
  for (const crash of Object.values(crashes)) {
    for (const nextBuild of [repositoryRoot, checkout.path]) {
      const before = load.count;
      await expect.poll(() => load.count, { timeout }).toBeGreaterThan(before + 600);
      const topic = `new-${newTopics.length}`;
      newTopics.push(topic);
      await kafka.admin.createTopics({ [topic]: { partitions: newPartitions } });
      const firstRecords = Array.from({ length: newPartitions }, (_, n) => ({ partition: n, value: String(n) }));
      await kafka.producer().send(topic, firstRecords);
      await crash();
      await start(nextBuild);
    }
  }

  const count = await load.stop();
  expect(await numbersIn(kafka, 'orders', partitions)).toEqual(numbersBy(partitions, count));
  for (const topic of newTopics)
    expect(await numbersIn(kafka, topic, newPartitions), topic).toEqual(numbersBy(newPartitions, newPartitions));
  const output = nodes.flatMap((node) => node.output().split('\n'));
  expect(output.filter((line) => /may have lost|corrupt|skipped the journal/.test(line))).toEqual([]);
});
