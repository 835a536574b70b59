/**
 * Follows docs/operate/troubleshooting-storage.md#lost-segment in a cluster without a backup whose follower lacks the
 * lost records.
 */
import { must } from '@tidelog/base';
import { MemoryBucket } from '@tidelog/remote';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { BackedUpCluster, eventually, numbers } from '../testing/backed-up-cluster.ts';

const offsetsTopic = '__consumer_offsets';
const topics = ['orders', 'jobs', offsetsTopic];
let cluster: BackedUpCluster;

const replicaOf = (topic: string) => must(cluster.node().broker?.broker.replicas.get(topic, 0));
const hasLogged = (text: string): boolean => cluster.lines.some(({ message }) => message.includes(text));

async function acceptLoss(topic: string): Promise<void> {
  await cluster.acceptLoss(topic);
  await eventually(() => cluster.partition(topic)?.isr).toHaveLength(2);
}

beforeAll(async () => {
  const settings = { 'min.insync.replicas': 1, 'remote.storage.url': undefined, 'log.cleaner.enable': false };
  cluster = await BackedUpCluster.create(new MemoryBucket(), 2, settings);
  cluster.voters = [1];
  await cluster.start();
  const { admin } = cluster.kafka;
  const queue = cluster.kafka.queue<string>('jobs');
  await admin.createTopics({ orders: { assignment: [[1, 2]] } });
  await queue.add('first');
  await admin.alterConsumerGroupOffsets('first', { orders: { 0: 0 } });
  for (const topic of topics) await admin.alterConfig({ topic }, { 'internal.segment.bytes': 300 });
  await cluster.stop(2);
  await cluster.produce('orders', numbers(0, 14));
  for (const value of numbers(0, 14)) {
    await queue.add(value);
    await admin.alterConsumerGroupOffsets(`group${value}`, { orders: { 0: 1 } });
  }
  const paths = topics.map((topic) => must(replicaOf(topic).log?.segments().at(-3)).path);
  await cluster.stop(1);
  for (const path of paths) cluster.disk(1).remove(path);
  await cluster.start();
});

afterAll(() => cluster[Symbol.asyncDispose]());

test('DeleteRecords lets consumers and the follower continue after the lost offsets', async () => {
  await cluster.kafka.admin.deleteRecords({ orders: { 0: 8 } });
  await eventually(() => cluster.partition('orders')?.isr).toHaveLength(2);
  expect(await cluster.consume('orders')).toEqual(numbers(8, 14));
});

test('a queue loads after the loss is accepted', async () => {
  await eventually(() => hasLogged('reloading a job queue: KAFKA_STORAGE_ERROR')).toBe(true);
  await acceptLoss('jobs');
  expect((await cluster.kafka.queue('jobs').describe())?.waiting).toBeGreaterThan(0);
});

test('the group coordinator loads after the loss is accepted', async () => {
  await eventually(() => hasLogged('failed to load a coordinator shard')).toBe(true);
  await acceptLoss(offsetsTopic);
  expect(await cluster.kafka.admin.committedOffsets('group13')).toEqual({ orders: { 0: 1 } });
  await eventually(() => replicaOf(offsetsTopic).hasLostSegment).toBe(false);
});
