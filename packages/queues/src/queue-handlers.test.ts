import { Chunks, zeroUuid } from '@tidelog/base';
import type { ShareBroker } from '@tidelog/broker/testing';
import {
  buildBatch,
  DescribeQueue,
  ErrorCode,
  errorName,
  JobOutcome,
  jobStates,
  ListJobs,
  ListQueues,
  ListSchedules,
  recordCursor,
} from '@tidelog/protocol';
import { allowAll } from '@tidelog/security';
import { expect, test } from 'vitest';
import type { QueueCore } from './core/queue-core.ts';
import { ReceiptValue } from './core/queue-records.ts';
import { queue, QueueBroker } from './testing/queue-broker.ts';
import { Scenario } from './testing/scenario.ts';

/** Yields the state of a new leader after a crash behind each record of the log. */
async function* statesAfterCrashes(broker: ShareBroker): AsyncGenerator<QueueCore> {
  const { core } = new Scenario();
  for (const record of await broker.records(queue)) {
    const cursor = recordCursor(Chunks.of(buildBatch({ baseOffset: record.offset, records: [record] })));
    cursor.next();
    core.replay(cursor, record.timestamp);
    yield core;
  }
}

test("a crash never keeps a request's receipt without all its changes", async () => {
  const { broker, add, alter } = await QueueBroker.start();
  await add(1, ['a', 'b']);
  await alter('CANCEL', { requestId: 2, ids: ['a', 'b'] });
  let jobsAtAddReceipt: number | undefined;
  let jobsAtCancelReceipt: number | undefined;
  for await (const core of statesAfterCrashes(broker)) {
    if (core.addReceipts.find(1) !== undefined) jobsAtAddReceipt ??= core.status(0).waiting;
    if (core.alterReceipts.find(2) !== undefined) jobsAtCancelReceipt ??= core.status(0).waiting;
  }
  expect([jobsAtAddReceipt, jobsAtCancelReceipt]).toEqual([2, 0]);
});

test('a retry gets the response of its first attempt, and changes nothing', async () => {
  const { broker, add, alter } = await QueueBroker.start();
  const cancel = () => alter('CANCEL', { requestId: 2, ids: ['a'] });
  await add(1, ['a', 'a']);
  await cancel();
  const { length } = await broker.records(queue);
  expect([await add(1, ['a', 'a']), await cancel()]).toMatchObject([{ duplicates: [1] }, { count: 1 }]);
  expect(await broker.records(queue)).toHaveLength(length);
});

test('a pipelined request does not overtake its predecessor', async () => {
  const { add } = await QueueBroker.start();
  expect(await add(2, ['b'], { previousRequestId: 1 })).toMatchObject({ errorCode: ErrorCode.OPERATION_NOT_ATTEMPTED });
  await add(1, ['a']);
  expect(await add(2, ['b'], { previousRequestId: 1 })).toMatchObject({ duplicates: [] });
  expect(await add(3, ['b'])).toMatchObject({ duplicates: [0] });
});

test('a new leader does not add a job again that has finished since the first attempt', async () => {
  const leader = await QueueBroker.start();
  await leader.add(1, ['a']);
  await leader.fetch();
  await leader.fetch({ held: [0], outcomes: [{ token: 0, outcome: JobOutcome.COMPLETE }] });
  await leader.failOver();
  expect(await leader.add(1, ['a'], { isRetry: true })).toMatchObject({ errorCode: ErrorCode.NONE, duplicates: [] });
  expect(await leader.status()).toMatchObject({ waiting: 0, active: 0 });
});

test('in a shared request, each job has its own outcome, which a retry does not change', async () => {
  const { add, fetch } = await QueueBroker.start();
  const ids = ['a', '', 'withdrawn', 'a', 'b'];
  const outcomes = { duplicates: [3], rejected: [{ jobIndex: 1, errorCode: ErrorCode.INVALID_RECORD }] };
  expect(await add(1, ids, { isShared: true, withdrawn: [2] })).toMatchObject(outcomes);
  expect(await add(1, ids, { isShared: true })).toMatchObject(outcomes);
  expect(await fetch()).toMatchObject({ ids: ['a', 'b'] });
});

test('any other request with an invalid job adds none', async () => {
  const { add, status } = await QueueBroker.start();
  expect(await add(1, ['a', ''])).toMatchObject({ errorCode: ErrorCode.INVALID_RECORD });
  expect(await status()).toMatchObject({ waiting: 0 });
});

test('a retry is rejected if the receipt of its first attempt may have been overwritten', async () => {
  const { broker, queues, add, alter, status } = await QueueBroker.start();
  const { core } = queues.get(queue) as { core: QueueCore };
  const forgotten = ReceiptValue.encode({ requestId: 9, duplicates: [], forgottenUpTo: broker.time.clock.wall() }, 0);
  for (const receipts of [core.addReceipts, core.alterReceipts])
    receipts.replay(0, forgotten.toBuffer(), { offset: 0, timestamp: 0 });
  const unknown = { errorCode: ErrorCode.UNKNOWN_PRODUCER_ID };
  expect(await add(1, ['a'], { replace: true, retryAgeMs: 0 })).toMatchObject(unknown);
  await add(2, ['b'], { replace: true });
  expect(await alter('CANCEL', { requestId: 3, ids: ['b'], retryAgeMs: 0 })).toMatchObject(unknown);
  expect(await status()).toMatchObject({ waiting: 1 });
});

test('a purge removes only the jobs in its state that were there when it began', async () => {
  const { add, alter, fetch } = await QueueBroker.start();
  await add(1, ['active', 'old']);
  await fetch({ maxJobs: 1 });
  const { logEnd } = await alter('PURGE', { requestId: 2 });
  await add(3, ['new']);
  const purge = { state: jobStates.indexOf('waiting'), logEnd };
  const ofOtherQueue = logEnd && { ...logEnd, topicId: zeroUuid };
  expect(await alter('PURGE', { ...purge, requestId: 4, logEnd: ofOtherQueue })).toMatchObject({ count: 0 });
  expect(await alter('PURGE', { ...purge, requestId: 5 })).toMatchObject({ count: 1 });
  expect(await fetch({ held: [0] })).toMatchObject({ ids: ['new'], lost: [] });
});

test('no response reveals a change that is not committed', async () => {
  const leader = await QueueBroker.start();
  await leader.add(1, ['a']);
  await leader.stopReplication();
  const responses = Promise.all([
    leader.add(2, ['b']),
    leader.add(2, ['b']),
    leader.fetch(),
    leader.alter('CANCEL', { requestId: 3, ids: ['a'] }),
    leader.request(ListJobs, { queue }),
    leader.request(ListSchedules, { queue }),
    leader.request(DescribeQueue, { queue }),
  ]);
  const errors = (await leader.broker.time.runUntil(responses, 5000)).map(({ errorCode }) => errorName(errorCode));
  expect(new Set(errors)).toEqual(new Set(['REQUEST_TIMED_OUT']));
});

test('each request needs its permission', async () => {
  let denied = '';
  const { add, alter, fetch, request } = await QueueBroker.start({
    ...allowAll,
    allowsAll: false,
    authorize: (_, operation, { type }) => `${operation} ${type}` !== denied,
  });
  const needs: [permission: string, send: () => Promise<{ errorCode: number }>][] = [
    ['WRITE TOPIC', () => add(1, ['a'])],
    ['READ TOPIC', () => fetch()],
    ['READ GROUP', () => fetch()],
    ['READ TOPIC', () => request(ListJobs, { queue })],
    ['DESCRIBE TOPIC', () => request(ListSchedules, { queue })],
    ['DESCRIBE TOPIC', () => request(DescribeQueue, { queue })],
    ['WRITE TOPIC', () => alter('CANCEL')],
    ['DELETE TOPIC', () => alter('PURGE')],
    ['ALTER TOPIC', () => alter('PAUSE')],
    ['ALTER TOPIC', () => alter('RESUME')],
    ['ALTER TOPIC', () => alter('SET_LIMITS')],
    ['ALTER_CONFIGS TOPIC', () => alter('SET_RETENTION')],
    ['CLUSTER_ACTION CLUSTER', () => alter('SCHEDULE', { owner: { principal: 'User:admin', remoteAddress: '' } })],
  ];
  for (const [permission, send] of needs) {
    denied = permission;
    expect(errorName((await send()).errorCode), String(send)).toMatch(/_AUTHORIZATION_FAILED$/);
  }
  expect(await request(ListQueues, {})).toMatchObject({ queues: [queue] });
  denied = 'DESCRIBE TOPIC';
  expect(await request(ListQueues, {})).toMatchObject({ queues: [] });
});
