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
