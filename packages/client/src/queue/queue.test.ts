import { AddJobs, AlterQueue, ErrorCode, maxJobsPerRequest, recordsOf, type ResponseInputOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { Metadata, ScriptedBroker, settle } from '../testing/scripted-broker.ts';

/** The leader gives the first AddJobs requests these responses, and accepts all jobs of the others. */
async function start(...responses: Partial<ResponseInputOf<typeof AddJobs>>[]) {
  const broker = await ScriptedBroker.start({
    handlers: (scripted) => [
      scripted.serve(AddJobs, 0, ({ records }, errorCode) => {
        scripted.writes.push(`AddJobs ${Array.from(recordsOf(records), ({ value }) => String(value)).join(' ')}`);
        return { errorCode, duplicates: [], ...responses.shift() };
      }),
      scripted.serve(AlterQueue, 0, (_, errorCode) => {
        scripted.writes.push('AlterQueue');
        return { errorCode };
      }),
    ],
  });
  return { broker, queue: broker.kafka.queue<number>('jobs') };
}

type Queue = Awaited<ReturnType<typeof start>>['queue'];

test.each<[string, typeof AddJobs | typeof AlterQueue, (queue: Queue) => Promise<unknown>, object]>([
  ['a job', AddJobs, (queue) => queue.add(1, { id: 'a' }), { isRetry: true }],
  ['shared jobs', AddJobs, (queue) => Promise.all([queue.add(1, { id: 'a' }), queue.add(2)]), { isRetry: true }],
  ['a replacement', AddJobs, (queue) => queue.add(1, { id: 'a', replace: true }), { retryAgeMs: positive() }],
  ['a cancellation', AlterQueue, (queue) => queue.cancel('a'), { retryAgeMs: positive() }],
])('the leader can recognize the retry of %s', async (_, api, send, marks) => {
  const { broker, queue } = await start();
  broker.failNext(api, ErrorCode.REQUEST_TIMED_OUT);
  await send(queue);
  await send(queue);
  const [first, retry, next] = broker.requestsOf(api);
  expect(retry).toMatchObject({ requestId: first?.requestId, ...marks });
  expect(first).not.toMatchObject(marks);
  expect(next?.requestId).not.toBe(first?.requestId);
});

function positive(): unknown {
  return expect.toSatisfy((value: number) => value > 0);
}

test('each caller of a shared request gets its own outcome, and only a rejected job is sent again', async () => {
  const rejected = [
    { jobIndex: 2, errorCode: ErrorCode.MESSAGE_TOO_LARGE },
    { jobIndex: 3, errorCode: ErrorCode.CONCURRENT_TRANSACTIONS },
  ];
  const { broker, queue } = await start({ duplicates: [1], rejected });
  expect(await Promise.allSettled([0, 1, 2, 3].map((value) => queue.add(value, { id: `${value}` })))).toMatchObject([
    { value: { id: '0', isDuplicate: false } },
    { value: { id: '1', isDuplicate: true } },
    { reason: { code: 'MESSAGE_TOO_LARGE' } },
    { value: { id: '3', isDuplicate: false } },
  ]);
  expect(broker.writes).toEqual(['AddJobs 0 1 2 3', 'AddJobs 3']);
});

test('the retry of a shared request withdraws the job of a caller that has stopped waiting', async () => {
  const { broker, queue } = await start({ errorCode: ErrorCode.REQUEST_TIMED_OUT });
  const controller = new AbortController();
  void broker.delayNext(AddJobs, () => controller.abort());
  const results = await Promise.allSettled([queue.add(1), queue.add(2, { signal: controller.signal })]);
  expect(results).toMatchObject([{ status: 'fulfilled' }, { status: 'rejected' }]);
  expect(broker.requestsOf(AddJobs)).toMatchObject([{ withdrawn: [] }, { withdrawn: [1] }]);
});

test('a bulk does not overtake a single job that waits for others', async () => {
  const { broker, queue } = await start();
  await Promise.all([queue.add(1), queue.addBulk([{ value: 2 }, { value: 3 }])]);
  expect(broker.writes).toEqual(['AddJobs 1', 'AddJobs 2 3']);
});

test('the requests of a large bulk name their predecessors, and a failure of the first fails the call', async () => {
  const { broker, queue } = await start({ errorCode: ErrorCode.POLICY_VIOLATION });
  const jobs = Array.from({ length: maxJobsPerRequest + 1 }, (_, value) => ({ value }));
  await expect(queue.addBulk(jobs)).rejects.toMatchObject({ code: 'POLICY_VIOLATION' });
  await settle();
  const [first, second] = broker.requestsOf(AddJobs);
  expect(second?.previousRequestId).toBe(first?.requestId);
});

test('the retry of a replacement cannot undo a later one, and only the latest that waits is sent', async () => {
  const { broker, queue } = await start({ errorCode: ErrorCode.REQUEST_TIMED_OUT });
  await Promise.all([1, 2, 3].map((value) => queue.add(value, { id: 'a', replace: true })));
  expect(broker.writes).toEqual(['AddJobs 1', 'AddJobs 1', 'AddJobs 3']);
});

test('a waiting replacement is sent if the one that has superseded it fails', async () => {
  const { broker, queue } = await start({}, { errorCode: ErrorCode.MESSAGE_TOO_LARGE });
  const results = await Promise.allSettled([1, 2, 3].map((value) => queue.add(value, { id: 'a', replace: true })));
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled', 'rejected']);
  expect(broker.writes).toEqual(['AddJobs 1', 'AddJobs 3', 'AddJobs 2']);
});

test.each<[string, typeof AddJobs | typeof AlterQueue, (queue: Queue) => Promise<unknown>]>([
  ['a replacement', AddJobs, (queue) => queue.add(1, { id: 'a', replace: true })],
  ['a cancellation', AlterQueue, (queue) => queue.cancel('a')],
])('%s is a retry only if an attempt may have taken effect, and fails once that is unknown', async (_, api, send) => {
  const { broker, queue } = await start();
  broker.failNext(Metadata, ErrorCode.LEADER_NOT_AVAILABLE);
  broker.failNext(api, ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.REQUEST_TIMED_OUT, ErrorCode.UNKNOWN_PRODUCER_ID);
  await expect(send(queue)).rejects.toMatchObject({ code: 'TIMED_OUT', cause: { code: 'UNKNOWN_PRODUCER_ID' } });
  expect(broker.requestsOf(api)).toMatchObject([{ retryAgeMs: -1 }, { retryAgeMs: -1 }, { retryAgeMs: positive() }]);
});

test('a retry names only a request that had succeeded before its first attempt', async () => {
  const { broker, queue } = await start();
  broker.failNext(AlterQueue, ErrorCode.REQUEST_TIMED_OUT);
  await Promise.all([queue.cancel('retried'), queue.cancel('later')]);
  expect(broker.requestsOf(AlterQueue).at(-1)).toMatchObject({ ids: ['retried'], confirmedRequestId: 0 });
});
