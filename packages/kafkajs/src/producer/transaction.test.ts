import { ErrorCode } from '@tidelog/client';
import { EndTxn, Metadata, Produce, ScriptedBroker } from '@tidelog/client/testing/scripted-broker';
import { expect, test } from 'vitest';
import { scriptedProducer } from '../testing/scripted-clients.ts';

const record = (topic: string) => ({ topic, messages: [{ value: 'a', partition: 0 }] });
const offsets = {
  consumerGroupId: 'billing',
  topics: [{ topic: 'orders', partitions: [{ partition: 1, offset: '5', metadata: 'note' }] }],
};

async function begin() {
  const broker = await ScriptedBroker.start();
  const producer = await scriptedProducer(broker);
  return { broker, producer, transaction: await producer.transaction() };
}

test.each(['commit', 'abort'] as const)('%s resolves when the coordinator has ended the transaction', async (end) => {
  const { broker, transaction } = await begin();
  await transaction.send(record('bills'));
  await transaction.sendOffsets(offsets);
  await transaction[end]();
  expect(broker.writes).toEqual(['Produce bills-0 a', 'TxnOffsetCommit orders-1@5', `EndTxn ${end}`]);
  expect(broker.commits.get('orders-1')?.metadata).toBe(end === 'commit' ? 'note' : undefined);
});

test.each(['send', 'sendBatch', 'sendOffsets'] as const)(
  '%s rejects after the end, whatever its argument',
  async (name) => {
    const { transaction } = await begin();
    await transaction.abort();
    await expect(transaction[name](undefined as never)).rejects.toMatchObject({ name: 'KafkaJSNonRetriableError' });
  },
);

test('a commit includes a send that still waits for its metadata', async () => {
  const { broker, transaction } = await begin();
  void broker.delayNext(Metadata);
  await Promise.all([transaction.send(record('bills')), transaction.commit()]);
  expect(broker.writes).toEqual(['Produce bills-0 a', 'EndTxn commit']);
});

test.each([Metadata, Produce])('a commit aborts if the $name request of a pending send fails', async (api) => {
  const { broker, transaction } = await begin();
  await transaction.send(record('bills'));
  broker.failNext(api, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  const results = await Promise.allSettled([transaction.send(record('denied')), transaction.commit()]);
  expect(results).toMatchObject([{ status: 'rejected' }, { status: 'rejected' }]);
  expect(broker.writes.at(-1)).toBe('EndTxn abort');
});

test('as in kafkajs, a transaction can commit a dead letter in place of an invalid message', async () => {
  const { broker, transaction } = await begin();
  const invalid = { topic: 'bills', messages: [{ value: {} as string }] };
  await expect(transaction.send(invalid)).rejects.toThrow('Invalid value');
  await transaction.send(record('dead'));
  await transaction.sendOffsets(offsets);
  await transaction.commit();
  expect(broker.writes).toEqual(['Produce dead-0 a', 'TxnOffsetCommit orders-1@5', 'EndTxn commit']);
});

test('a commit aborts if the broker has rejected an earlier send', async () => {
  const { broker, transaction } = await begin();
  await transaction.send(record('bills'));
  broker.failNext(Produce, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  await expect(transaction.send(record('denied'))).rejects.toThrow('TOPIC_AUTHORIZATION_FAILED');
  await expect(transaction.commit()).rejects.toThrow('TOPIC_AUTHORIZATION_FAILED');
  expect(broker.writes.at(-1)).toBe('EndTxn abort');
});

test('a commit rejects if the producer was fenced', async () => {
  const { broker, transaction } = await begin();
  await transaction.send(record('bills'));
  broker.failNext(EndTxn, ErrorCode.PRODUCER_FENCED);
  await expect(transaction.commit()).rejects.toMatchObject({ type: 'INVALID_PRODUCER_EPOCH' });
});

test('a transaction accepts nothing once its commit has begun', async () => {
  const { broker, transaction } = await begin();
  await transaction.send(record('bills'));
  const committed = transaction.commit();
  const late = [transaction.send(record('bills')), transaction.sendOffsets(offsets), transaction.abort()];
  expect(await Promise.allSettled(late)).toMatchObject(late.map(() => ({ status: 'rejected' })));
  await committed;
  expect(broker.writes).toEqual(['Produce bills-0 a', 'EndTxn commit']);
});

test('a commit rejects after disconnect has aborted the transaction', async () => {
  const { broker, producer, transaction } = await begin();
  await transaction.send(record('bills'));
  await producer.disconnect();
  await expect(transaction.commit()).rejects.toThrow(Error);
  expect(broker.writes).toEqual(['Produce bills-0 a', 'EndTxn abort']);
});
