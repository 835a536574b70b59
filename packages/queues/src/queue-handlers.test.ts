import { Chunks } from '@tidelog/base';
import { Broker } from '@tidelog/broker';
import { ShareBroker, until } from '@tidelog/broker/testing';
import {
  AddJobs,
  AlterQueue,
  buildBatch,
  ErrorCode,
  QueueAction,
  recordCursor,
  type RequestInputOf,
} from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { addQueues } from './add-queues.ts';
import type { QueueCore } from './core/queue-core.ts';
import type { QueueManager } from './queue-manager.ts';
import { jobOf, Scenario } from './testing/scenario.ts';

const queue = 'jobs';

async function start() {
  let queues: QueueManager | undefined;
  const broker = await ShareBroker.start(undefined, (options) => {
    const created = new Broker(options);
    queues = addQueues(created, options);
    return created;
  });
  onTestFinished(() => broker.stop());
  await broker.createTopic(queue, { configs: { 'job.queue.enable': true, 'cleanup.policy': 'compact' } });
  await until(() => queues?.stats().length === 1, 'the queue to load');
  const add = (requestId: number, ids: string[], fields: Partial<RequestInputOf<typeof AddJobs>> = {}) => {
    const records = Chunks.of(buildBatch({ records: ids.map(jobOf) }));
    return broker.standalone.request(AddJobs, { queue, requestId, records, ...fields });
  };
  const cancel = (requestId: number, ids: string[]) =>
    broker.standalone.request(AlterQueue, { queue, requestId, ids, action: QueueAction.CANCEL });
  return { broker, add, cancel };
}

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
  const { broker, add, cancel } = await start();
  await add(1, ['a', 'b']);
  await cancel(2, ['a', 'b']);
  let jobsAtAddReceipt: number | undefined;
  let jobsAtCancelReceipt: number | undefined;
  for await (const core of statesAfterCrashes(broker)) {
    if (core.addReceipts.find(1) !== undefined) jobsAtAddReceipt ??= core.status(0).waiting;
    if (core.alterReceipts.find(2) !== undefined) jobsAtCancelReceipt ??= core.status(0).waiting;
  }
  expect([jobsAtAddReceipt, jobsAtCancelReceipt]).toEqual([2, 0]);
});

test('a retry gets the response of its first attempt, and changes nothing', async () => {
  const { broker, add, cancel } = await start();
  await add(1, ['a', 'a']);
  await cancel(2, ['a']);
  const { length } = await broker.records(queue);
  expect([await add(1, ['a', 'a']), await cancel(2, ['a'])]).toMatchObject([{ duplicates: [1] }, { count: 1 }]);
  expect(await broker.records(queue)).toHaveLength(length);
});

test('a pipelined request does not overtake its predecessor', async () => {
  const { add } = await start();
  expect(await add(2, ['b'], { previousRequestId: 1 })).toMatchObject({ errorCode: ErrorCode.OPERATION_NOT_ATTEMPTED });
  await add(1, ['a']);
  expect(await add(2, ['b'], { previousRequestId: 1 })).toMatchObject({ duplicates: [] });
  expect(await add(3, ['b'])).toMatchObject({ duplicates: [0] });
});
