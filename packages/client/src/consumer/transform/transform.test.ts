import { once } from 'node:events';
import { until } from '@tidelog/net/testing';
import { ConsumerGroupHeartbeat, EndTxn, ErrorCode, InitProducerId, OffsetFetch, Produce } from '@tidelog/protocol';
import { TxnOffsetCommit } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ScriptedBroker, settle } from '../../testing/scripted-broker.ts';
import type { MessageBatch } from '../message-batch.ts';
import type { Message } from '../message.ts';

const committed = ['Produce invoices-0 ab', 'TxnOffsetCommit orders-0@2', 'EndTxn commit'];

async function start() {
  const broker = await ScriptedBroker.start();
  broker.append('orders-0', 'ab');
  const consumer = broker.kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true });
  const producer = broker.kafka.producer({ transactionalId: 'invoicer' });
  /** Writes each batch as one record, and closes the consumer at the end. */
  const transform = async (afterSend: (batch: MessageBatch<Message>) => unknown = () => undefined): Promise<void> => {
    const ended = consumer.transform(
      producer,
      async (batch, transaction) => {
        const value = batch.messages.map((message) => String(message.value)).join('');
        await transaction.send('invoices', { value, partition: 0 });
        await afterSend(batch);
      },
      { maxWaitMs: 0 },
    );
    try {
      await ended;
    } finally {
      await consumer.close();
    }
  };
  return { broker, consumer, transform };
}

/** Returns a function that calls `action` only the first time. */
function firstTime<Input>(action: (input: Input) => unknown): (input: Input) => unknown {
  const pending = [action];
  return (input) => pending.pop()?.(input);
}

test("the offsets are committed only in the output's transaction, and name the member", async () => {
  const { broker, consumer, transform } = await start();
  void broker.delayNext(TxnOffsetCommit);
  await transform();
  expect(broker.writes).toEqual(committed);
  const member = { memberId: consumer.groupMetadata?.memberId, generationIdOrMemberEpoch: 1 };
  expect(broker.requestsOf(TxnOffsetCommit)).toMatchObject([member]);
});

test('the position is read only after an earlier producer is fenced, and waits for its transaction', async () => {
  const { broker, transform } = await start();
  void broker.delayNext(InitProducerId, async () => {
    await settle();
    broker.commits.set('orders-0', { committedOffset: 1 });
  });
  await transform();
  expect(broker.writes[0]).toBe('Produce invoices-0 b');
  expect(broker.requestsOf(OffsetFetch)).toMatchObject([{ requireStable: true }]);
});

test('a handler error aborts the transaction, and no offset is committed', async () => {
  const { broker, transform } = await start();
  await expect(transform(() => Promise.reject(new Error('no price')))).rejects.toThrow('no price');
  expect(broker.writes).toEqual(['Produce invoices-0 ab', 'EndTxn abort']);
});

test.each([
  { name: 'output', api: Produce, error: ErrorCode.TRANSACTION_ABORTABLE },
  { name: 'offset', api: TxnOffsetCommit, error: ErrorCode.STALE_MEMBER_EPOCH },
])('a batch is repeated in a new transaction if its $name is rejected', async ({ api, error }) => {
  const { broker, transform } = await start();
  broker.failNext(api, error);
  await transform();
  expect(broker.writes.slice(-4)).toEqual(['EndTxn abort', ...committed]);
});

test('a batch whose unconfirmed commit has failed is repeated', async () => {
  const { broker, transform } = await start();
  broker.failNext(EndTxn, ErrorCode.REQUEST_TIMED_OUT);
  await transform();
  expect(broker.writes.slice(-3)).toEqual(committed);
  expect(broker.writes.slice(2, 4)).toEqual(['EndTxn commit: REQUEST_TIMED_OUT', 'EndTxn abort']);
});

test('a batch whose unconfirmed commit has succeeded is not repeated', async () => {
  const { broker, transform } = await start();
  broker.failNext(EndTxn, ErrorCode.REQUEST_TIMED_OUT, ErrorCode.INVALID_TXN_STATE);
  void broker.delayNext(EndTxn, () => broker.commits.set('orders-0', { committedOffset: 2 }));
  await transform();
  expect(broker.writes.filter((write) => write.startsWith('Produce'))).toHaveLength(1);
});

test('a transaction aborts if its partition was lost, even if the member has it again', async () => {
  const { broker, consumer, transform } = await start();
  await transform(
    firstTime(async ({ signal }) => {
      broker.failNext(ConsumerGroupHeartbeat, ErrorCode.FENCED_MEMBER_EPOCH);
      await once(signal, 'abort');
      await until(() => consumer.groupMetadata?.epoch === 2);
    }),
  );
  expect(broker.writes.slice(0, 2)).toEqual(['Produce invoices-0 ab', 'EndTxn abort']);
  expect(broker.writes.slice(-3)).toEqual(committed);
});

test('a batch is not repeated if its partition is lost and regained during the commit', async () => {
  const { broker, consumer, transform } = await start();
  void broker.delayNext(EndTxn, () => {
    broker.failNext(ConsumerGroupHeartbeat, ErrorCode.FENCED_MEMBER_EPOCH);
    return until(() => consumer.groupMetadata?.epoch === 2 && consumer.lag()[0]?.processed === 0);
  });
  await transform();
  expect(broker.writes).toEqual(committed);
});

test('the position of a seek is committed before its batch, in a transaction of its own', async () => {
  const { broker, consumer, transform } = await start();
  await transform(firstTime(() => consumer.seek('orders', 0, 1)));
  expect(broker.writes.slice(committed.length)).toEqual(
    [
      ['TxnOffsetCommit orders-0@1', 'EndTxn commit'],
      ['Produce invoices-0 b', 'TxnOffsetCommit orders-0@2', 'EndTxn commit'],
    ].flat(),
  );
});

test('partitions that share a transaction each commit their own offset in it', async () => {
  const { broker, consumer, transform } = await start();
  broker.append('orders-1', 'c');
  broker.assign([0, 1]);
  await transform(() => until(() => consumer.lag().every(({ lag }) => lag !== undefined)));
  expect(broker.writes.slice(2).sort()).toEqual([
    'EndTxn commit',
    'TxnOffsetCommit orders-0@2',
    'TxnOffsetCommit orders-1@1',
  ]);
});
