import { EndTxn, ErrorCode, Produce, TxnOffsetCommit } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ScriptedBroker, settle } from '../testing/scripted-broker.ts';
import type { Transaction } from './transaction.ts';

async function start() {
  const broker = await ScriptedBroker.start();
  return { broker, producer: broker.kafka.producer({ transactionalId: 'invoicer' }) };
}

/** Writes a record and an offset, and awaits neither. */
function invoice(transaction: Transaction): void {
  void transaction.send('invoices', { value: 'a', partition: 0 });
  void transaction.commitOffsets('billing', [{ topic: 'orders', partition: 0, offset: 1 }]);
}

const writeApis = [
  { name: 'record', api: Produce },
  { name: 'offset', api: TxnOffsetCommit },
];

test.each(writeApis)('a transaction commits only after its $name is acknowledged', async ({ api }) => {
  const { broker, producer } = await start();
  void broker.delayNext(api);
  await producer.transaction(invoice);
  expect(broker.writes.slice(1)).toEqual([expect.stringMatching(`^${api.name} `), 'EndTxn commit']);
});

test.each(writeApis)('a transaction aborts if its $name is rejected', async ({ api }) => {
  const { broker, producer } = await start();
  broker.failNext(api, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  await expect(producer.transaction(invoice)).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' });
  expect(broker.writes.slice(2)).toEqual(['EndTxn abort']);
});

test.each(writeApis)('if the callback throws, the abort follows the $name that is in flight', async ({ api }) => {
  const { broker, producer } = await start();
  void broker.delayNext(api);
  const aborted = producer.transaction((transaction) => {
    invoice(transaction);
    throw new Error('no price');
  });
  await expect(aborted).rejects.toThrow('no price');
  expect(broker.writes.slice(2)).toEqual(['EndTxn abort']);
});

test('a transaction without records or offsets is not ended', async () => {
  const { broker, producer } = await start();
  await producer.transaction((transaction) => transaction.commitOffsets('billing', []));
  await expect(producer.transaction(() => Promise.reject(new Error('no price')))).rejects.toThrow('no price');
  expect(broker.writes).toEqual([]);
});

test('concurrent transactions run one at a time, in call order', async () => {
  const { broker, producer } = await start();
  void broker.delayNext(EndTxn);
  const send = (value: string) => producer.transaction((one) => one.send('invoices', { value, partition: 0 }));
  await Promise.all([send('a'), send('b')]);
  expect(broker.writes).toEqual(['Produce invoices-0 a', 'EndTxn commit', 'Produce invoices-0 b', 'EndTxn commit']);
});

test('a late record joins neither the commit in flight nor the next transaction', async () => {
  const { broker, producer } = await start();
  const late = { value: 'late', partition: 0 };
  const sends: Promise<unknown>[] = [];
  void broker.delayNext(EndTxn, () => sends.push(producer.send('invoices', late).catch((error: unknown) => error)));
  const { ended } = await producer.transaction((transaction) => {
    void transaction.send('invoices', { value: 'a', partition: 0 });
    return { ended: transaction };
  });
  await producer.transaction(() => void sends.push(ended.send('invoices', late).catch((error: unknown) => error)));
  expect(await Promise.all(sends)).toMatchObject([{ code: 'INVALID_ARGUMENT' }, { code: 'INVALID_ARGUMENT' }]);
  expect(broker.writes).toEqual(['Produce invoices-0 a', 'EndTxn commit']);
});

test('a canceled transaction aborts, and the next one waits for its callback', async () => {
  const { broker, producer } = await start();
  const controller = new AbortController();
  const work = async (transaction: Transaction): Promise<void> => {
    await transaction.send('invoices', { value: 'a', partition: 0 });
    controller.abort(new Error('canceled'));
    await broker.untilWritten('EndTxn abort');
    await settle();
    broker.writes.push('the callback returns');
  };
  await expect(producer.transaction(work, { signal: controller.signal })).rejects.toThrow('canceled');
  await producer.transaction((transaction) => transaction.send('invoices', { value: 'b', partition: 0 }));
  expect(broker.writes.slice(1, -1)).toEqual(['EndTxn abort', 'the callback returns', 'Produce invoices-0 b']);
});

test('closing the producer aborts a transaction whose callback is running', async () => {
  const { broker, producer } = await start();
  const closed = producer.transaction(async (transaction) => {
    await transaction.send('invoices', { value: 'a', partition: 0 });
    await producer.close();
  });
  await expect(closed).rejects.toMatchObject({ code: 'CLOSED' });
  expect(broker.writes).toEqual(['Produce invoices-0 a', 'EndTxn abort']);
});
