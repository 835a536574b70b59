/**
 * Adds and runs jobs for the `queues` benchmark, with @tidelog/client or BullMQ.
 * Usage: queue-client.ts tidelog BOOTSTRAP, or queue-client.ts bullmq PORT
 */
import { randomUUID } from 'node:crypto';
import { Kafka } from '@tidelog/client';
import { Queue as BullQueue, Worker as BullWorker } from 'bullmq';
import { Redis } from 'ioredis';
import { serveJobs } from '../support/serve-jobs.ts';

export type QueueTask = { readonly queue: string } & (
  | { readonly kind: 'addBulk'; readonly jobs: number; readonly delayMs?: number }
  /** Adds each job with a call of its own, as the requests of a web server do. Returns the seconds. */
  | { readonly kind: 'addSingly'; readonly jobs: number; readonly concurrency: number }
  /** Returns the seconds from the first job to the last. */
  | { readonly kind: 'work'; readonly jobs: number; readonly concurrency: number }
  /** Returns the milliseconds from creating a client to the start of a new queue's first job. */
  | { readonly kind: 'first' }
  /** Returns how many milliseconds late each delayed job started. */
  | { readonly kind: 'delay'; readonly jobs: number }
);

interface Payload {
  readonly text?: string;
  readonly dueAt?: number;
}

interface QueueUnderTest extends AsyncDisposable {
  add(payload: Payload, delayMs?: number): Promise<unknown>;
  addBulk(payloads: readonly Payload[], delayMs?: number): Promise<unknown>;
  work(handler: (payload: Payload) => Promise<void>, concurrency: number): void;
}

const [kind, address = ''] = process.argv.slice(2);
/** Its JSON is 100 bytes long. */
const payload: Payload = { text: 'x'.repeat(89) };
const jobsPerAdd = 5000;

function tidelogQueue(name: string): QueueUnderTest {
  const kafka = new Kafka(address);
  const queue = kafka.queue<Payload>(name);
  let close = (): Promise<void> => Promise.resolve();
  return {
    add: (value, delayMs) => queue.add(value, { delayMs, id: randomUUID() }),
    addBulk: (payloads, delayMs) => queue.addBulk(payloads.map((value) => ({ value, delayMs, id: randomUUID() }))),
    work(handler, concurrency) {
      const worker = queue.work(({ value }) => handler(value), { concurrency, closeTimeoutMs: 10 });
      close = () => worker.close();
    },
    [Symbol.asyncDispose]: () => close().then(() => kafka.close()),
  };
}

function bullQueue(name: string): QueueUnderTest {
  const connection = new Redis({ host: '127.0.0.1', port: Number(address), maxRetriesPerRequest: null });
  const queue = new BullQueue<Payload>(name, { connection, defaultJobOptions: { removeOnComplete: true } });
  let worker: BullWorker<Payload> | undefined;
  return {
    add: (data, delay = 0) => queue.add('job', data, { delay, jobId: randomUUID() }),
    addBulk: (payloads, delay = 0) =>
      queue.addBulk(payloads.map((data) => ({ name: 'job', data, opts: { delay, jobId: randomUUID() } }))),
    work(handler, concurrency) {
      worker = new BullWorker<Payload>(name, ({ data }) => handler(data), { connection, concurrency });
    },
    [Symbol.asyncDispose]: () => Promise.all([worker?.close(), queue.close()]).then(() => connection.disconnect()),
  };
}

async function addMany(queue: QueueUnderTest, count: number, delayMs?: number): Promise<void> {
  for (let left = count; left > 0; left -= jobsPerAdd) {
    await queue.addBulk(
      Array.from({ length: Math.min(left, jobsPerAdd) }, () => payload),
      delayMs,
    );
  }
}

/** Resolves when `count` jobs have started, with the time at which the first one did. */
function runJobs(
  queue: QueueUnderTest,
  count: number,
  concurrency: number,
  onJob?: (job: Payload) => void,
): Promise<number> {
  const { promise, resolve } = Promise.withResolvers<number>();
  let firstAt = 0;
  let started = 0;
  queue.work((job) => {
    if (started++ === 0) firstAt = performance.now();
    onJob?.(job);
    if (started === count) resolve(firstAt);
    return Promise.resolve();
  }, concurrency);
  return promise;
}

serveJobs(async (task: QueueTask): Promise<number | number[]> => {
  const createdAt = performance.now();
  await using queue = kind === 'bullmq' ? bullQueue(task.queue) : tidelogQueue(task.queue);
  switch (task.kind) {
    case 'addBulk':
      await addMany(queue, task.jobs, task.delayMs);
      return task.jobs;
    case 'addSingly': {
      // The first call connects and creates the queue.
      await queue.add(payload);
      const startedAt = performance.now();
      let left = task.jobs - 1;
      const addOneByOne = async (): Promise<void> => {
        while (left-- > 0) await queue.add(payload);
      };
      await Promise.all(Array.from({ length: task.concurrency }, addOneByOne));
      return (performance.now() - startedAt) / 1000;
    }
    case 'work': {
      const firstAt = await runJobs(queue, task.jobs, task.concurrency);
      return (performance.now() - firstAt) / 1000;
    }
    case 'first': {
      const [firstAt] = await Promise.all([runJobs(queue, 1, 1), queue.add(payload)]);
      return firstAt - createdAt;
    }
    default: {
      const lateMs: number[] = [];
      const done = runJobs(queue, task.jobs, 10, ({ dueAt = 0 }) => lateMs.push(Date.now() - dueAt));
      // The first job is due after the worker has started.
      for (let delayMs = 1500; delayMs < 1500 + 10 * task.jobs; delayMs += 10) {
        await queue.add({ dueAt: Date.now() + delayMs }, delayMs);
      }
      await done;
      return lateMs;
    }
  }
});
