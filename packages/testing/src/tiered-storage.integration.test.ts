/** Tests that clients read records that are only in the bucket. */
import { Kafka, type OffsetSpec } from '@tidelog/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createCluster, type TestCluster } from './index.ts';

const config = { 'local.retention.ms': 1, 'retention.ms': -1 };
let cluster: TestCluster;
let kafka: Kafka;

beforeAll(async () => {
  cluster = await createCluster({ tieredStorage: true });
  kafka = new Kafka(cluster.bootstrap);
});

afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

async function offsetOf(topic: string, spec: OffsetSpec): Promise<number | undefined> {
  return (await kafka.admin.listOffsets({ [topic]: spec }))[topic]?.[0];
}

async function untilRemote(topic: string, endOffset: number): Promise<void> {
  await expect.poll(() => offsetOf(topic, 'earliest-local')).toBe(endOffset);
}

async function consume(topic: string, isolation: 'read_committed' | 'read_uncommitted'): Promise<string[]> {
  const values: string[] = [];
  for await (const { value } of kafka.consumer({ topics: [topic], stopAtEnd: true, isolation })) {
    values.push(String(value));
  }
  return values;
}

test('a read_committed consumer skips an aborted transaction in the bucket, also after a restart', async () => {
  await cluster.createTopics({ payments: { config } });
  const producer = kafka.producer({ transactionalId: 'payer' });
  await producer.transaction((transaction) => transaction.send('payments', { value: 'first' }));
  const aborted = producer.transaction(async (transaction) => {
    await transaction.send('payments', { value: 'aborted' });
    throw new Error('abort');
  });
  await expect(aborted).rejects.toThrow('abort');
  await producer.transaction((transaction) => transaction.send('payments', { value: 'last' }));
  await untilRemote('payments', 6);
  await cluster.restart(1);
  expect(await consume('payments', 'read_committed')).toEqual(['first', 'last']);
  expect(await consume('payments', 'read_uncommitted')).toEqual(['first', 'aborted', 'last']);
  expect((await cluster.records('payments')).map(({ value }) => value)).toEqual(['first', 'last']);
});

test('the admin client looks up offsets in the bucket, and ignores deleted records', async () => {
  const records = [9000, 1000, 5000, 2000].map((timestamp) => ({ value: '', timestamp }));
  await cluster.createTopics({ events: { config, records } });
  await untilRemote('events', 4);
  const specs = ['earliest', 'max-timestamp', new Date(3000), 'latest-tiered', 'earliest-pending-upload'] as const;
  const lookUp = () => Promise.all(specs.map((spec) => offsetOf('events', spec)));
  expect(await lookUp()).toEqual([0, 0, 0, 3, 4]);
  await kafka.admin.deleteRecords({ events: { 0: 1 } });
  expect(await lookUp()).toEqual([1, 2, 2, 3, 4]);
});

test('a share group finds its start by time in the bucket, and gets a released record again', async () => {
  const records = [{ value: 'old', timestamp: 1000 }, { value: 'a' }, { value: 'b' }];
  await cluster.createTopics({ jobs: { config, records } });
  await untilRemote('jobs', 3);
  await kafka.admin.alterConfig({ group: 'workers' }, { 'share.auto.offset.reset': 'by_duration:P1D' });
  await using consumer = kafka.shareConsumer({ group: 'workers', topics: ['jobs'] });
  const values: string[] = [];
  for await (const message of consumer) {
    if (values.push(String(message.value)) === 1) await message.release();
    if (values.length === 3) break;
  }
  expect(values.toSorted()).toEqual(['a', 'a', 'b']);
});

test('a node does not start if its bucket is missing', async () => {
  const settings = { 'remote.storage.url': 'file:///not/mounted/bucket' };
  await expect(createCluster({ settings })).rejects.toThrow(/cannot use remote.storage.url .* does not exist/);
});

test('a share group starts by duration in the bucket, and copies a dead letter from there', async () => {
  await cluster.createTopics({
    orders: { config },
    'dlq.orders': { config: { 'errors.deadletterqueue.group.enable': true } },
  });
  await kafka.admin.alterConfig(
    { group: 'orders' },
    {
      'share.auto.offset.reset': 'by_duration:PT1H',
      'errors.deadletterqueue.topic.name': 'dlq.orders',
      'errors.deadletterqueue.copy.record.enable': true,
    },
  );
  await cluster.produce('orders', [{ value: 'old', timestamp: Date.now() - 7_200_000 }, { value: 'recent' }]);
  await untilRemote('orders', 2);
  for await (const job of kafka.shareConsumer({ group: 'orders', topics: ['orders'], acknowledgement: 'explicit' })) {
    await job.reject();
    break;
  }
  expect((await cluster.waitForRecords('dlq.orders')).map(({ value }) => String(value))).toEqual(['recent']);
});
