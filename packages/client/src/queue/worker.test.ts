import { once } from 'node:events';
import { Chunks } from '@tidelog/base';
import { until } from '@tidelog/net/testing';
import { AwaitJobs, buildBatch, ErrorCode, FetchJobs, JobOutcome } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { KafkaError } from '../kafka-error.ts';
import { ScriptedBroker, settle } from '../testing/scripted-broker.ts';
import { RetryLater, UnrecoverableError } from './core/job-errors.ts';
import type { JobHandler, WorkerOptions } from './options.ts';

/** Starts a worker on a queue with a job for each JSON value. The leader reports the tokens in `lost` as lost. */
async function start(values: string[], handler: JobHandler<unknown>, options: WorkerOptions = {}) {
  const lost: number[] = [];
  const waiting = values.map((value) => ({ key: Buffer.from(value), value: Buffer.from(value), timestamp: 0 }));
  const broker = await ScriptedBroker.start({
    handlers: (scripted) => [
      scripted.serve(FetchJobs, 0, ({ maxJobs, nextToken, held }, errorCode) => {
        const records = errorCode === ErrorCode.NONE ? waiting.splice(0, maxJobs) : [];
        return {
          errorCode,
          lost: held.filter((token) => lost.includes(token)),
          jobs: records.map((_, offset) => ({ token: nextToken + offset, offset, attempt: 1 })),
          records: records.length === 0 ? null : Chunks.of(buildBatch({ records })),
          hasJobs: waiting.length > 0,
        };
      }),
      scripted.serve(AwaitJobs, 0, () => settle().then(() => ({ queues: [] }))),
    ],
  });
  const worker = broker.kafka.queue('jobs').work(handler, options);
  const outcomes = () => broker.requestsOf(FetchJobs).flatMap((request) => request.outcomes);
  return { broker, worker, lost, outcomes };
}

const failWith = (reason: Error) => () => Promise.reject(reason);

test.each<[string, keyof typeof JobOutcome, JobHandler<unknown>]>([
  ['resolves', 'COMPLETE', settle],
  ['rejects', 'RETRY', failWith(new Error('no price'))],
  ['never returns', 'RETRY', () => new Promise(() => undefined)],
  ['cannot succeed', 'DEAD', failWith(new UnrecoverableError())],
  ['asks for a delay', 'POSTPONE', failWith(new RetryLater({ delayMs: 1 }))],
  ['uses a closed producer', 'POSTPONE', failWith(new KafkaError('CLOSED', 'The producer is closed'))],
])('a handler that %s has the outcome %s', async (_, outcome, handler) => {
  const { outcomes } = await start(['1'], handler, { timeoutMs: 20 });
  await until(() => outcomes().length > 0);
  expect(outcomes()).toMatchObject([{ token: 0, outcome: JobOutcome[outcome] }]);
});

test('an invalid job is dead without a run, and each other job runs with its own value', async () => {
  const handled: unknown[] = [];
  const { outcomes } = await start(['1', '{', '3'], ({ id, value }) => handled.push([id, value]), { concurrency: 3 });
  await until(() => outcomes().length === 3);
  expect(handled).toEqual([
    ['1', 1],
    ['3', 3],
  ]);
  expect(outcomes().filter(({ outcome }) => outcome === JobOutcome.DEAD)).toMatchObject([{ token: 1 }]);
});

test('an outcome is repeated until it is confirmed, and a token is never offered twice', async () => {
  let requestsAtCompletion = 0;
  const { broker, outcomes } = await start(['1'], () => broker.failNext(FetchJobs, ErrorCode.NOT_ENOUGH_REPLICAS), {
    onCompleted: () => void (requestsAtCompletion = broker.requestsOf(FetchJobs).length),
  });
  await until(() => requestsAtCompletion > 0);
  const [rejected, repeated] = broker.requestsOf(FetchJobs).slice(requestsAtCompletion - 2);
  expect([rejected, repeated]).toMatchObject([
    { held: [0], nextToken: 1, maxJobs: 1 },
    { held: [0], nextToken: 2 },
  ]);
  expect(outcomes()).toMatchObject([{ token: 0 }, { token: 0 }]);
});

test('each request lists the running jobs, and a job whose lock is lost is aborted and has no outcome', async () => {
  const handler: JobHandler<unknown> = async ({ value, signal }) => {
    if (value === 2) lost.push(0);
    else await once(signal, 'abort').then(() => worker.stop());
  };
  const { worker, lost, outcomes } = await start(['1', '2'], handler, { concurrency: 2 });
  await worker.closed;
  expect(outcomes()).toMatchObject([{ token: 1 }]);
});

test('onCompleted is not called for an outcome that the leader has rejected', async () => {
  const completed: string[] = [];
  const { worker, lost, outcomes } = await start(['1', '2'], () => lost.push(0), {
    onCompleted: ({ id }) => void completed.push(id),
  });
  await until(() => outcomes().length === 2);
  await worker.close();
  expect(completed).toEqual(['2']);
});

test('closing reports the job that finishes in time, and releases the other without an outcome', async () => {
  const handler: JobHandler<unknown> = async ({ value, signal }) => {
    if (value === 1) return await settle();
    worker.stop();
    await once(signal, 'abort');
  };
  const { broker, worker, outcomes } = await start(['1', '2', '3'], handler, { concurrency: 2, closeTimeoutMs: 20 });
  await worker.closed;
  expect(outcomes()).toMatchObject([{ token: 0, outcome: JobOutcome.COMPLETE }]);
  expect(broker.requestsOf(FetchJobs).at(-1)).toMatchObject({ held: [], lockMs: 0, nextToken: 2 });
});
