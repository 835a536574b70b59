/** Tests that a cluster without optional settings loses and skips no record, and that it stays bounded meanwhile. */
import { rmSync } from 'node:fs';
import { must, silentLogger, sumOf } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { expect, test } from 'vitest';
import { createCluster, type TestCluster } from './index.ts';

const dayMs = 86_400_000;
const slow = { timeout: 600_000 };
/** Removes the values that the kit sets. */
const unconfigured: object = { 'default.replication.factor': undefined, 'min.insync.replicas': undefined };

function clientOf({ bootstrap }: TestCluster): Kafka {
  return new Kafka({ brokers: bootstrap, logger: silentLogger });
}

function valuesOf(prefix: string, length = 100): string[] {
  return Array.from({ length }, (_, index) => `${prefix} ${index}`);
}

async function send(kafka: Kafka, topic: string, values: readonly string[], timestamp?: number): Promise<void> {
  await using producer = kafka.producer();
  await producer.send(
    topic,
    values.map((value) => ({ value, timestamp })),
  );
}

async function partitionOf({ admin }: Kafka, topic: string) {
  const topics = await admin.describeTopics([topic]);
  return must(topics[topic]?.partitions[0]);
}

test("every record survives a lost disk, a handler's outage and fifteen idle days", slow, async () => {
  await using cluster = await createCluster({ brokers: 3, storage: 'disk', settings: { ...unconfigured } });
  await using kafka = clientOf(cluster);
  const early = valuesOf('early');
  const late = valuesOf('late');
  await send(kafka, 'orders', early);
  await kafka.admin.alterConfig({ topic: 'orders' }, { 'retention.ms': 30 * dayMs });
  await kafka.admin.alterShareGroupOffsets('mailer', { orders: { 0: 0 } });
  const billed: string[] = [];
  const bill = async (from: 'earliest' | 'latest'): Promise<void> => {
    await using consumer = kafka.consumer({ group: 'billing', topics: ['orders'], from, stopAtEnd: true });
    await consumer.run(({ value }) => void billed.push(String(value)));
  };
  await bill('earliest');

  const { leaderId: leader } = await partitionOf(kafka, 'orders');
  cluster.kill(leader);
  rmSync(`${cluster.directory}/node-${leader}`, { recursive: true, maxRetries: 10 });
  await send(kafka, 'orders', late);
  await cluster.restart(leader);
  await expect.poll(async () => (await partitionOf(kafka, 'orders')).inSyncReplicas).toHaveLength(3);

  const deliveries = new Map<string, number>();
  const mailed = new Set<string>();
  const mailer = kafka.shareConsumer({ group: 'mailer', topics: ['orders'] });
  const mailing = mailer.run(({ value }) => {
    const count = (deliveries.get(String(value)) ?? 0) + 1;
    deliveries.set(String(value), count);
    if (count <= 7) throw new Error('the database is down');
    mailed.add(String(value));
  });
  // Each of the 1,600 deliveries waits for a synced acknowledgement, which takes minutes on a busy machine.
  const mailedLater = (): Promise<number> => cluster.clock.advance({ minutes: 1 }).then(() => mailed.size);
  await expect.poll(mailedLater, { timeout: 400_000 }).toBe(200);
  await mailer.close();
  await mailing;

  await cluster.clock.advance({ days: 15 });
  await bill('latest');
  expect(billed).toEqual([...early, ...late]);
  expect(mailed).toEqual(new Set(billed));
});

test('records expire a week after their arrival, also after a restart, a move and a failover', slow, async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = clientOf(cluster);
  const timestamps = { imported: Date.now() - 10 * dayMs, seconds: Math.floor(Date.now() / 1000), current: Date.now() };
  const names = Object.keys(timestamps);
  const counts = (): Promise<number[]> => Promise.all(names.map(async (name) => (await cluster.records(name)).length));
  const moveTo = async (replicas: number[]): Promise<void> => {
    await kafka.admin.alterPartitionReassignments(Object.fromEntries(names.map((name) => [name, { 0: replicas }])));
    for (const name of names)
      await expect.poll(async () => (await partitionOf(kafka, name)).replicas).toEqual(replicas);
  };
  for (const [name, timestamp] of Object.entries(timestamps)) {
    await kafka.admin.createTopics({ [name]: { assignment: [[1]], config: { 'min.insync.replicas': 1 } } });
    await send(kafka, name, valuesOf(name), timestamp);
  }
  await cluster.restart(1);
  await cluster.clock.advance({ days: 6 });
  await moveTo([2, 3]);
  await cluster.restart(3);
  await cluster.restart(2);
  await cluster.clock.advance({ hours: 23 });
  expect(await counts()).toEqual([100, 100, 100]);
  await cluster.clock.advance({ hours: 2 });
  expect(await counts()).toEqual([0, 0, 0]);
});

test('a year of abandoned groups and poison records takes bounded memory and disk space', slow, async () => {
  const maxGroups = 60;
  const settings = {
    'max.state.bytes': `groups:${maxGroups * 1600}`,
    // The kit's clock does not advance these intervals.
    'share.coordinator.state.topic.prune.interval.ms': 50,
    'share.coordinator.snapshot.update.records.per.snapshot': 5,
  };
  await using cluster = await createCluster({ settings, topics: { orders: {} } });
  await using kafka = clientOf(cluster);
  const { admin } = kafka;
  await admin.alterShareGroupOffsets('mailer', { orders: { 0: 0 } });
  const seen = new Set<string>();
  await using mailer = kafka.shareConsumer({ group: 'mailer', topics: ['orders'] });
  const mailing = mailer.run(({ value }) => {
    seen.add(String(value));
    if (String(value).startsWith('poison')) throw new Error('cannot parse the record');
  });
  const diskBytes: number[] = [];
  for (let week = 0; week < 52; week++) {
    const values = [...valuesOf(`poison ${week}`, 5), ...valuesOf(`order ${week}`, 20)];
    await cluster.produce(
      'orders',
      values.map((value) => ({ value })),
    );
    await expect.poll(() => values.every((value) => seen.has(value))).toBe(true);
    await Promise.all(
      valuesOf(`job ${week}`, 10).map((group) => admin.alterConsumerGroupOffsets(group, { orders: { 0: 1 } })),
    );
    await cluster.clock.advance({ days: 7, hours: 1 });
    const directories = Object.values(await admin.describeLogDirs()).flat();
    diskBytes.push(
      sumOf(
        directories.flatMap(({ replicas }) => replicas),
        ({ bytes }) => bytes,
      ),
    );
  }
  const groupIds = async (): Promise<string[]> => (await admin.listGroups()).map(({ groupId }) => groupId);
  await expect.poll(async () => (await groupIds()).length).toBeLessThanOrEqual(maxGroups + 1);
  expect(await groupIds()).toEqual(expect.arrayContaining([47, 51].flatMap((week) => valuesOf(`job ${week}`, 10))));
  // Retention has deleted all records, so the share group tracks none.
  await expect
    .poll(() => admin.listShareGroupOffsets(['mailer']))
    .toMatchObject({ mailer: { orders: { 0: { startOffset: 52 * 25 } } } });
  expect(Math.max(...diskBytes.slice(26))).toBeLessThan(1.5 * Math.max(...diskBytes.slice(0, 26)));
  await mailer.close();
  await mailing;
});
