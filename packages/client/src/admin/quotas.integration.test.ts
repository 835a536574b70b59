import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka } from '../kafka.ts';

/** Returns the elapsed time of an operation in seconds. */
async function secondsOf(run: () => Promise<unknown>): Promise<number> {
  const before = performance.now();
  await run();
  return (performance.now() - before) / 1000;
}

test('clients that exceed their quotas are throttled but lose no records or requests', async () => {
  // Use few quota windows. The broker averages rates over all windows, so with the default number, the test's short
  // bursts would stay below the quota.
  const settings = { 'controller.quota.window.num': 1, 'quota.window.num': 2 };
  await using cluster = await createCluster({ brokers: 1, settings });
  const clients = ['writer', 'reader', 'maker'].map((clientId) => new Kafka({ brokers: cluster.bootstrap, clientId }));
  const [writer, reader, maker] = clients as [Kafka, Kafka, Kafka];
  const { admin } = writer;
  await admin.createTopics({ events: { partitions: 1 } });
  await admin.alterClientQuotas({ clientId: 'writer' }, { producer_byte_rate: 100_000 });
  await admin.alterClientQuotas({ clientId: 'reader' }, { consumer_byte_rate: 100_000, request_percentage: 1000 });
  await admin.alterClientQuotas({ user: null, clientId: 'maker' }, { controller_mutation_rate: 10 });
  await expect.poll(() => admin.describeClientQuotas()).toHaveLength(3);

  const value = 'x'.repeat(20_000);
  const send = async (): Promise<void> => {
    for (let n = 0; n < 8; n++) await writer.producer().send('events', { value });
  };
  expect(await secondsOf(send)).toBeGreaterThan(0.3);
  let read = 0;
  const consume = async (): Promise<void> => {
    for await (const _ of reader.consumer({ topics: ['events'] })) if (++read === 8) return;
  };
  expect(await secondsOf(consume)).toBeGreaterThan(0.3);

  const make = async (): Promise<void> => {
    await maker.admin.createTopics({ many: { partitions: 15 } });
    await maker.admin.createTopics({ more: { partitions: 1 } });
  };
  expect(await secondsOf(make)).toBeGreaterThan(0.45);
  await Promise.all(clients.map((client) => client.close()));
});

test('a controller mutation quota retries only the throttled topics of a request', async () => {
  await using cluster = await createCluster({ brokers: 1, settings: { 'controller.quota.window.num': 1 } });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, clientId: 'maker' });
  const { admin } = kafka;
  await admin.alterClientQuotas({ clientId: 'maker' }, { controller_mutation_rate: 20 });
  await expect.poll(() => admin.describeClientQuotas()).toHaveLength(1);
  await admin.createTopics({ one: { partitions: 21 }, two: { partitions: 21 } });
  await admin.createPartitions({ one: 42, two: 42 });
  await admin.deleteTopics(['one', 'two']);
  expect(await admin.listTopics()).toEqual([]);
});
