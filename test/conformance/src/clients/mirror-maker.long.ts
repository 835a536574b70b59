/** Checks that Kafka's MirrorMaker 2 works as a client, with Tidelog as its source and its target. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { toolPath } from '@tidelog/harness';
import { expect, onTestFailed, test } from 'vitest';
import { BackgroundProcess } from '../support/background-process.ts';
import { requireTools } from '../support/requirements.ts';
import { startCluster } from '../support/start-cluster.ts';
import { pollOptions } from '../support/timeouts.ts';

const settings = `
clusters = a, b
a->b.enabled = true
emit.heartbeats.enabled = false
sync.group.offsets.enabled = true
sync.group.offsets.interval.seconds = 1
emit.checkpoints.interval.seconds = 1
offset.lag.max = 0
replication.factor = 1
checkpoints.topic.replication.factor = 1
heartbeats.topic.replication.factor = 1
offset-syncs.topic.replication.factor = 1
config.storage.replication.factor = 1
offset.storage.replication.factor = 1
status.storage.replication.factor = 1
plugin.discovery = service_load
b.plugin.discovery = service_load
`;

test('MirrorMaker 2 copies records, topic settings and group offsets', requireTools('kafka-mirror-maker'), async () => {
  await using a = await startCluster({ brokers: 1 });
  await using b = await startCluster({ brokers: 1 });
  await using source = new Kafka(a.bootstrap);
  await using target = new Kafka(b.bootstrap);
  const values = ['pizza', 'pasta', 'salad'];
  await source.admin.createTopics({ orders: { partitions: 1, config: { 'retention.ms': -1 } } });
  await source.producer().send(
    'orders',
    values.map((value) => ({ value })),
  );
  await source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 3 } });

  const file = join(a.node(1).directory, 'mirror-maker.properties');
  writeFileSync(file, `a.bootstrap.servers = ${a.bootstrap}\nb.bootstrap.servers = ${b.bootstrap}${settings}`);
  const flags = ['-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', toolPath('kafka-mirror-maker')];
  const args = [...flags, 'org.apache.kafka.connect.mirror.MirrorMaker', file];
  using mirrorMaker = new BackgroundProcess({ program: 'java', args });
  onTestFailed(() => console.log(mirrorMaker.output));

  await expect
    .poll(() => target.admin.listConsumerGroupOffsets(['billing']), { ...pollOptions, interval: 1000 })
    .toMatchObject({ billing: { 'a.orders': { 0: { offset: 3 } } } });
  const consumer = target.consumer({ topics: ['a.orders'], stopAtEnd: true });
  expect(await Array.fromAsync(consumer, ({ value }) => String(value))).toEqual(values);
  expect(await target.admin.describeConfig({ topic: 'a.orders' })).toMatchObject({ 'retention.ms': { value: '-1' } });
});
