import { AddPartitionsToTxn, EndTxn, Produce } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { RequestEvent } from '../cluster/request-event.ts';
import type { Message } from '../consumer/message.ts';
import { Kafka } from '../kafka.ts';
import { shareCluster } from '../testing/shared-cluster.ts';
import type { Transaction } from './transaction.ts';

const shared = shareCluster({ brokers: 1 });

test('below transaction.version 2, the producer registers partitions and offsets explicitly', async () => {
  const { admin } = shared.kafka;
  await admin.updateFeatures({ 'transaction.version': 1 }, { downgrade: 'safe' });
  await expect.poll(async () => (await admin.describeFeatures())['transaction.version']?.level).toBe(1);
  await admin.createTopics({ orders: { partitions: 2 }, bills: { partitions: 3 } });
  const orders = Array.from({ length: 40 }, (_, i) => ({ partition: i % 2, value: String(i).padStart(2, '0') }));
  await shared.kafka.producer().send('orders', orders);

  const versions = new Map<string, number | undefined>();
  const onCompleted = ({ api, version }: RequestEvent): void => void versions.set(api.name, version);
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, requestListener: { onCompleted } });
  const producer = kafka.producer({ transactionalId: 'billing' });
  const onPurpose = producer.transaction(async (transaction) => {
    await transaction.send('bills', { value: 'aborted' });
    throw new Error('deliberate abort');
  });
  await expect(onPurpose).rejects.toThrow('deliberate abort');
  let attempts = 0;
  const bill = async (): Promise<void> => {
    await using consumer = kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true });
    const copy = async (batch: Iterable<Message>, transaction: Transaction): Promise<void> => {
      for (const { value } of batch) await transaction.send('bills', { key: value, value });
      if (++attempts === 2) throw new Error('crash');
    };
    await consumer.transform(producer, copy, { maxMessages: 8 });
  };
  await expect(bill()).rejects.toThrow('crash');
  await bill();

  const seen: string[] = [];
  for await (const { value } of shared.kafka.consumer({ topics: ['bills'], stopAtEnd: true })) seen.push(String(value));
  expect(seen.sort()).toEqual(orders.map(({ value }) => value));
  expect([versions.get(AddPartitionsToTxn.name), versions.get(EndTxn.name), versions.get(Produce.name)]).toEqual([
    3, 4, 11,
  ]);

  const young = kafka.producer({ transactionalId: 'billing' });
  await young.transaction((transaction) => transaction.send('bills', { value: 'young' }));
  const late = producer.transaction((transaction) => transaction.send('bills', { value: 'late' }));
  await expect(late).rejects.toMatchObject({ code: 'PRODUCER_FENCED', fatal: true });
});

test('a transaction that fails before its first write does not block the next one', async () => {
  const producer = shared.kafka.producer({ transactionalId: 'young', maxRequestBytes: 1000 });
  const tooLarge = producer.transaction((transaction) => transaction.send('bills', { value: 'x'.repeat(2000) }));
  await expect(tooLarge).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' });
  await producer.transaction((transaction) => transaction.send('bills', { value: 'small' }));
});
