import { must } from '@tidelog/base';
import {
  AddOffsetsToTxn,
  AddPartitionsToTxn,
  EndTxn,
  ErrorCode,
  InitProducerId,
  Produce,
  readBatchHeader,
  TxnOffsetCommit,
} from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ScriptedBroker } from '../testing/scripted-broker.ts';

const { COORDINATOR_NOT_AVAILABLE, INVALID_TXN_STATE, PRODUCER_FENCED, REQUEST_TIMED_OUT } = ErrorCode;
const offset = { topic: 'orders', partition: 0, offset: 1 };

async function start({ transactionVersion = 2 } = {}) {
  const broker = await ScriptedBroker.start({ transactionVersion });
  const producer = broker.kafka.producer({ transactionalId: 'invoicer' });
  const commit = (value: string) => producer.transaction((one) => one.send('invoices', { value, partition: 0 }));
  const abort = (value: string) =>
    producer.transaction(async (transaction) => {
      await transaction.send('invoices', { value, partition: 0 });
      throw new Error('no price');
    });
  return { broker, producer, commit, abort };
}

function batchHeaders(broker: ScriptedBroker) {
  const batches = broker.requestsOf(Produce).map(({ topicData }) => topicData[0]?.partitionData[0]?.records);
  return batches.map((batch) => must(readBatchHeader(must(batch))));
}

test.each([
  { transactionVersion: 2, when: 'every transaction', isNew: [true, true] },
  { transactionVersion: 1, when: 'an abort', isNew: [false, true] },
])('with transaction.version $transactionVersion, the epoch changes after $when', async ({ isNew, ...options }) => {
  const { broker, commit, abort } = await start(options);
  await commit('a');
  await expect(abort('b')).rejects.toThrow('no price');
  await commit('c');
  const [a, b, c] = batchHeaders(broker).map(({ producerEpoch }) => producerEpoch);
  expect([b !== a, c !== b]).toEqual(isNew);
  expect(broker.requestsOf(EndTxn).map(({ producerEpoch }) => producerEpoch)).toEqual([a, b, c]);
  expect(batchHeaders(broker).every(({ isTransactional }) => isTransactional)).toBe(true);
});

test.each([
  { commit: 'is rejected', errors: [PRODUCER_FENCED], code: 'PRODUCER_FENCED' },
  { commit: 'comes too late', errors: [INVALID_TXN_STATE], code: 'TRANSACTION_ABORTABLE' },
  { commit: 'times out', errors: [REQUEST_TIMED_OUT], code: 'COMMIT_UNKNOWN' },
  { commit: 'is rejected in a retry', errors: [COORDINATOR_NOT_AVAILABLE, PRODUCER_FENCED], code: 'COMMIT_UNKNOWN' },
])('a commit that $commit fails with $code', async ({ errors, code }) => {
  const { broker, commit } = await start();
  broker.failNext(EndTxn, ...errors);
  await expect(commit('a')).rejects.toMatchObject({ code });
});

test.each([
  { outcome: 'is open', errors: [], ends: ['EndTxn abort'] },
  { outcome: 'has committed', errors: [INVALID_TXN_STATE], ends: ['EndTxn abort: INVALID_TXN_STATE', 'EndTxn commit'] },
])('an unconfirmed transaction that $outcome is ended before the next one writes', async ({ errors, ends }) => {
  const { broker, commit } = await start();
  broker.failNext(EndTxn, REQUEST_TIMED_OUT, ...errors);
  await expect(commit('a')).rejects.toMatchObject({ code: 'COMMIT_UNKNOWN' });
  await commit('b');
  expect(broker.writes.slice(2)).toEqual([...ends, 'Produce invoices-0 b', 'EndTxn commit']);
});

test.each(['commit', 'abort'] as const)('a producer whose %s is fenced does not reclaim its ID', async (end) => {
  const { broker, ...transactions } = await start();
  broker.failNext(EndTxn, PRODUCER_FENCED);
  await expect(transactions[end]('a')).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
  await expect(transactions.commit('b')).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
  expect(broker.writes).toEqual(['Produce invoices-0 a', `EndTxn ${end}: PRODUCER_FENCED`]);
  expect(broker.requestsOf(InitProducerId)).toHaveLength(1);
});

test('a producer whose ID has expired names its former epoch, so that the coordinator can fence it', async () => {
  const { broker, commit } = await start();
  broker.failNext(EndTxn, REQUEST_TIMED_OUT, ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  await expect(commit('a')).rejects.toMatchObject({ code: 'COMMIT_UNKNOWN' });
  await commit('b');
  expect(broker.requestsOf(InitProducerId)).toMatchObject([{ producerEpoch: -1 }, { producerId: 1, producerEpoch: 1 }]);
});

test('offsets are committed with the identity of the group member', async () => {
  const { broker, producer } = await start();
  await producer.transaction((one) => one.commitOffsets('billing', [offset], { memberId: 'm', epoch: 7 }));
  expect(broker.writes).toEqual(['TxnOffsetCommit orders-0@1', 'EndTxn commit']);
  expect(broker.requestsOf(TxnOffsetCommit)).toMatchObject([{ memberId: 'm', generationIdOrMemberEpoch: 7 }]);
});

test('a transaction aborts if the topic of its offsets was recreated', async () => {
  const { broker, producer } = await start();
  void broker.delayNext(TxnOffsetCommit, () => broker.recreate('orders'));
  const aborted = producer.transaction((transaction) => transaction.commitOffsets('billing', [offset]));
  await expect(aborted).rejects.toMatchObject({ code: 'UNKNOWN_TOPIC_ID' });
  expect(broker.writes.at(-1)).toBe('EndTxn abort');
});

test('with transaction.version 1, each transaction registers a partition or group before it writes there', async () => {
  const { broker, producer, commit } = await start({ transactionVersion: 1 });
  void broker.delayNext(AddPartitionsToTxn);
  void broker.delayNext(AddOffsetsToTxn);
  await commit('a');
  await commit('b');
  await producer.transaction((transaction) => transaction.commitOffsets('billing', [offset]));
  expect(broker.writes).toEqual(
    [
      ['AddPartitionsToTxn', 'Produce invoices-0 a', 'EndTxn commit'],
      ['AddPartitionsToTxn', 'Produce invoices-0 b', 'EndTxn commit'],
      ['AddOffsetsToTxn', 'TxnOffsetCommit orders-0@1', 'EndTxn commit'],
    ].flat(),
  );
});

test('with transaction.version 1, nothing is written to a partition that was not registered', async () => {
  const { broker, commit } = await start({ transactionVersion: 1 });
  broker.failNext(AddPartitionsToTxn, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  await expect(commit('a')).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' });
  expect(broker.writes).toEqual(['AddPartitionsToTxn: TOPIC_AUTHORIZATION_FAILED', 'EndTxn abort']);
});

test('with transaction.version 1, no offset is written for a group that was not registered', async () => {
  const { broker, producer } = await start({ transactionVersion: 1 });
  broker.failNext(AddOffsetsToTxn, ErrorCode.GROUP_AUTHORIZATION_FAILED);
  const ended = producer.transaction((transaction) => transaction.commitOffsets('billing', [offset]));
  await expect(ended).rejects.toMatchObject({ code: 'GROUP_AUTHORIZATION_FAILED' });
  expect(broker.requestsOf(TxnOffsetCommit)).toEqual([]);
});
