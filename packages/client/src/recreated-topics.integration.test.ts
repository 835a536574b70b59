/** Tests running producers and consumers whose topic is created late, deleted or recreated. */
import { silentLogger } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { Kafka } from './kafka.ts';
import { shareCluster } from './testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 1 });
const patiently = { timeout: 60_000 };

/** Returns a client with its own metadata cache, which the shared client's admin calls do not update. */
function separateClient(): Kafka {
  return new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, world: createLoopWorld() });
}

/** Deletes a topic and waits until the broker has applied the deletion. */
async function deleteTopic(name: string): Promise<void> {
  const { admin, cluster } = shared.kafka;
  await admin.deleteTopics([name]);
  const lookUp = () => cluster.metadata.refresh([name]).then(() => cluster.metadata.topic(name));
  await expect.poll(lookUp, patiently).toBeUndefined();
}

test('a classic group reads a topic that is created after it joined, and again after it is recreated', async () => {
  const { servers } = shared;
  await using client = separateClient();
  const consumer = client.consumer({ group: 'late', topics: ['late'], protocol: 'classic' });
  const seen: string[] = [];
  const running = consumer.run(({ value }) => void seen.push(String(value)));
  await expect.poll(() => consumer.groupMetadata, patiently).toBeDefined();
  await servers.createTopics({ late: { records: [{ value: 'old' }] } });
  await expect.poll(() => seen, patiently).toEqual(['old']);
  await deleteTopic('late');
  await expect.poll(() => consumer.assignment.size, patiently).toBe(0);
  await servers.createTopics({ late: { records: [{ value: 'new' }] } });
  await expect.poll(() => seen, patiently).toEqual(['old', 'new']);
  await consumer.close();
  await running;
});

test('a record for a partition that the recreated topic lacks fails without waiting for its timeout', async () => {
  const { admin } = shared.kafka;
  await using client = separateClient();
  const producer = client.producer();
  await admin.createTopics({ shrunk: { partitions: 3 } });
  await producer.send('shrunk', { partition: 2, value: 'old' });
  await deleteTopic('shrunk');
  await admin.createTopics({ shrunk: { partitions: 1 } });
  const sent = producer.send('shrunk', { partition: 2, value: 'orphaned' });
  await expect(sent).rejects.toMatchObject({ code: 'UNKNOWN_TOPIC_OR_PARTITION', retriable: true });
  await admin.createPartitions({ shrunk: 3 });
  const { metadata } = client.cluster;
  await expect
    .poll(() => metadata.refresh().then(() => metadata.topic('shrunk')?.partitions.length), patiently)
    .toBe(3);
  expect(await producer.send('shrunk', { partition: 2, value: 'new' })).toMatchObject({ offset: 0 });
});

test('a producer auto-creates a topic again after it was deleted', async () => {
  await using client = separateClient();
  const producer = client.producer();
  await producer.send('auto', { value: 'old' });
  await deleteTopic('auto');
  expect(await producer.send('auto', { value: 'new' })).toMatchObject({ offset: 0 });
});

test('a producer with allowAutoTopicCreation: false leaves a deleted topic deleted', async () => {
  const { admin } = shared.kafka;
  await using client = separateClient();
  await admin.createTopics({ deleted: {} });
  await client.cluster.topicMetadata('deleted');
  await deleteTopic('deleted');
  const producer = client.producer({ allowAutoTopicCreation: false, deliveryTimeoutMs: 500 });
  await expect(producer.send('deleted', { value: 'late' })).rejects.toMatchObject({ code: 'TIMED_OUT' });
  await expect(shared.servers.records('deleted')).rejects.toThrow('deleted');
});
