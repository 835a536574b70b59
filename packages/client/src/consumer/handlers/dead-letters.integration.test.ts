import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka } from '../../kafka.ts';

test.each(['run', 'runBatches'] as const)(
  '%s does not commit a message whose dead letter was not written',
  async (method) => {
    await using cluster = await createCluster({ topics: { orders: { records: [{ value: 'a' }] }, failed: {} } });
    await using kafka = new Kafka(cluster.bootstrap);
    cluster.intercept({ api: 'Produce', topic: 'failed', error: 'TOPIC_AUTHORIZATION_FAILED' });
    const consumer = kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true });
    const run = consumer[method](() => Promise.reject(new Error('no price')), { deadLetter: 'failed' });
    await expect(run).rejects.toThrow('TOPIC_AUTHORIZATION_FAILED');
    await consumer.close();
    expect(await kafka.admin.committedOffsets('billing')).not.toEqual({ orders: { 0: 1 } });
  },
);

async function deadLetterOne(kafka: Kafka): Promise<void> {
  await using consumer = kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true });
  await consumer.run(() => Promise.reject(new Error('no price')), { deadLetter: 'failed' });
}

const orders = { records: [{ value: 'a' }] };

test.for([
  [{}, 1],
  [{ 'log.retention.hours': 168 }, 0],
] as const)(
  'with the broker settings %o, a new dead-letter topic has %i records after a year',
  async ([settings, left]) => {
    await using cluster = await createCluster({ topics: { orders }, settings });
    await using kafka = new Kafka(cluster.bootstrap);
    await deadLetterOne(kafka);
    await cluster.clock.advance({ days: 365 });
    expect(await cluster.records('failed')).toHaveLength(left);
  },
);

test('a dead letter is written although the client cannot create its topic', async () => {
  await using cluster = await createCluster({ topics: { orders } });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, clientId: 'billing' });
  cluster.intercept({ api: 'CreateTopics', clientId: 'billing', error: 'TOPIC_AUTHORIZATION_FAILED' });
  await deadLetterOne(kafka);
  expect(await cluster.records('failed')).toHaveLength(1);
});
