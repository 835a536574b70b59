import { connect } from 'node:net';
import { must, silentLogger } from '@tidelog/base';
import { FetchJobs, maxJobsPerRequest } from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import {
  json,
  Kafka,
  KafkaError,
  RetryLater,
  routeTo,
  UnrecoverableError,
  type Job,
  type Queue,
  type QueueDescription,
  type RequestEvent,
  type StoredJob,
} from '../index.ts';
import { eventually } from '../testing/share-groups.ts';

let servers: TestCluster;
beforeAll(async () => void (servers = await createCluster()));
afterAll(() => servers.close());

const dayMs = 86_400_000;
const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const client = (): Kafka => new Kafka({ brokers: servers.bootstrap, logger: silentLogger });
const forever = (): Promise<never> => new Promise(() => undefined);

async function untilCounts(queue: Pick<Queue, 'describe'>, counts: Partial<QueueDescription>): Promise<void> {
  await eventually(async () =>
    expect(await queue.describe()).toMatchObject({ waiting: 0, active: 0, delayed: 0, dead: 0, ...counts }),
  );
}

async function deadOf<Value>(queue: Queue<Value>): Promise<StoredJob<Value>[]> {
  const jobs: StoredJob<Value>[] = [];
  for await (const job of queue.dead()) jobs.push(job);
  return jobs;
}

/** Adds the jobs and lets a worker move them to the dead letters. */
async function bury(queue: Queue<number>, values: number[]): Promise<string[]> {
  const ids = await queue.addBulk(values.map((value) => ({ value, attempts: 1 })));
  await using _ = queue.work(({ value }) => Promise.reject(new Error(`no ${value}`)), { concurrency: values.length });
  await untilCounts(queue, { dead: values.length });
  return ids.map(({ id }) => id);
}

test.concurrent('runs the jobs that were added before the first worker, and reports each completion', async () => {
  await using kafka = client();
  const queue = kafka.queue('basic', { value: json<{ n: number }>() });
  expect(await queue.describe()).toBeUndefined();
  expect(await kafka.listQueues()).not.toContain('basic');
  const ids = [
    await queue.add({ n: 0 }, { headers: { tenant: 'a' } }),
    ...(await queue.addBulk([{ value: { n: 1 } }, { value: { n: 2 } }])),
  ];
  expect(await kafka.listQueues()).toContain('basic');
  await untilCounts(queue, { waiting: 3 });
  const completed: Job<{ n: number }>[] = [];
  queue.work(() => undefined, { onCompleted: (job) => completed.push(job) });
  await eventually(() => expect(completed).toMatchObject(ids.map(({ id }, n) => ({ id, value: { n }, attempt: 1 }))));
  expect([new Set(ids.map(({ id }) => id)).size, completed[0]?.headers.get('tenant')]).toEqual([3, 'a']);
  await untilCounts(queue, {});
});

test.concurrent('workers on one partition take only as many jobs as they can start', async () => {
  await using kafka = client();
  const queue = kafka.queue<number>('fair');
  await queue.addBulk([1, 2, 3, 4, 5, 6].map((value) => ({ value })));
  const gate = Promise.withResolvers<void>();
  const started = [0, 0];
  for (const index of [0, 1]) {
    const handler = (): Promise<void> => {
      started[index] = must(started[index]) + 1;
      return gate.promise;
    };
    queue.work(handler, { concurrency: 2 + index });
  }
  await eventually(() => expect(started).toEqual([2, 3]));
  gate.resolve();
  await untilCounts(queue, {});
  expect(must(started[0]) + must(started[1])).toBe(6);
});

test.concurrent('retries a job under the same ID until it is dead, and RetryLater uses no attempt', async () => {
  await using kafka = client();
  const delays: string[] = [];
  const backoff = (attempt: number, error: unknown): number => delays.push(`${attempt} ${String(error)}`);
  const queue = kafka.queue<string>('retries', { attempts: 3, backoff });
  const { id } = await queue.add('job', { headers: { tenant: 'a' } });
  const runs: string[] = [];
  const failures: boolean[] = [];
  const handler = (job: Job<string>): never => {
    throw runs.push(`${job.id} ${job.attempt}`) === 2
      ? new RetryLater({ delayMs: 1 })
      : new Error(`run ${runs.length}`);
  };
  queue.work(handler, { onFailed: (_error, _job, { isDead }) => failures.push(isDead) });
  await untilCounts(queue, { dead: 1 });
  expect(runs).toEqual([1, 2, 2, 3].map((attempt) => `${id} ${attempt}`));
  expect(delays).toEqual(['1 Error: run 1', '2 Error: run 3']);
  await eventually(() => expect(failures).toEqual([false, false, true]));
  const [dead] = await deadOf(queue);
  expect(dead).toMatchObject({ id, value: 'job', error: 'run 4', attempt: 3 });
  expect(dead?.headers.get('tenant')).toBe('a');
});

test.concurrent("a job's own attempts take precedence over those of its queue", async () => {
  await using kafka = client();
  const queue = kafka.queue<string>('own-attempts', { attempts: 2, backoff: () => 0 });
  await queue.add('fewer', { attempts: 1 });
  await queue.add('more', { attempts: 3 });
  queue.work(() => Promise.reject(new Error('failed')));
  await untilCounts(queue, { dead: 2 });
  const attempts = (await deadOf(queue)).map(({ value, attempt }) => [value, attempt]);
  expect(Object.fromEntries(attempts)).toEqual({ fewer: 1, more: 3 });
});

test.concurrent('a job keeps the attempts and backoff of the queue that added it', async () => {
  await using kafka = client();
  const name = 'stored-options';
  await kafka.queue(name, { attempts: 1 }).add(1, { id: 'once' });
  const slow = kafka.queue(name, { backoff: { baseMs: dayMs, maxMs: dayMs } });
  await slow.add(1, { id: 'slow' });
  await slow.add(1, { id: 'fast', backoff: { baseMs: 0 } });
  await kafka.queue(name, { backoff: () => 0 }).add(1, { id: 'function' });
  const errors: unknown[] = [];
  const onError = (error: unknown): void => void errors.push(error);
  kafka
    .queue(name, { attempts: 2, backoff: { baseMs: 0 } })
    .work(() => Promise.reject(new Error('failed')), { onError });
  await untilCounts(slow, { dead: 3, delayed: 1 });
  expect(await Promise.all(['once', 'slow', 'fast', 'function'].map((id) => slow.get(id)))).toMatchObject([
    { attempt: 1 },
    { state: 'delayed' },
    { attempt: 2 },
    { attempt: 2 },
  ]);
  expect(errors.join()).toContain('Job function was added with a backoff function');
});

test.concurrent('a job is dead at once if it is unrecoverable or cannot be deserialized', async () => {
  await using kafka = client();
  const queue = kafka.queue<string>('foreign');
  await queue.setUp();
  await kafka.producer().send(
    'foreign',
    ['"hopeless"', '{', ''].map((value, index) => ({ key: String(index), value })),
  );
  const onFailed = (): never => {
    throw new Error('a listener must not affect the job');
  };
  queue.work(() => Promise.reject(new UnrecoverableError('no such address')), { onFailed });
  await untilCounts(queue, { dead: 3 });
  const invalid = { value: undefined, attempt: 1, error: expect.stringContaining('Cannot deserialize') as string };
  expect((await deadOf(queue)).toReversed()).toMatchObject([
    { id: '0', value: 'hopeless', error: 'no such address', attempt: 1 },
    { id: '1', bytes: Buffer.from('{'), ...invalid },
    { id: '2', bytes: Buffer.alloc(0), ...invalid },
  ]);
});

test.concurrent('a job that exceeds timeoutMs fails and frees its slot, even if its handler never ends', async () => {
  await using kafka = client();
  const queue = kafka.queue<number>('timeout', { attempts: 1 });
  await queue.addBulk([{ value: 1 }, { value: 2 }]);
  const signals: AbortSignal[] = [];
  queue.work(({ signal }) => signals.push(signal) && forever(), { timeoutMs: 5 });
  await untilCounts(queue, { dead: 2 });
  expect(signals.map(({ reason }) => reason as unknown)).toMatchObject([{ code: 'TIMED_OUT' }, { code: 'TIMED_OUT' }]);
});

test.concurrent('a redriven job is no longer dead, and runs again with its ID and its attempts reset', async () => {
  await using kafka = client();
  const queue = kafka.queue<number>('redrive');
  const ids = await bury(queue, [0, 1, 2, 3]);
  const second = { ids: ids.slice(1, 2) };
  expect([await queue.redrive(second), await queue.redrive(second)]).toEqual([1, 0]);
  expect(await queue.redrive({ max: 2 })).toBe(2);
  expect(await queue.describe()).toMatchObject({ waiting: 3, active: 0, delayed: 0, dead: 1 });
  expect(await deadOf(queue)).toMatchObject([{ value: 3, error: 'no 3' }]);
  const runs: Job<number>[] = [];
  queue.work((job) => runs.push(job));
  await untilCounts(queue, { dead: 1 });
  expect(runs.sort((a, b) => a.value - b.value)).toMatchObject(
    [0, 1, 2].map((value) => ({ id: ids[value], value, attempt: 1 })),
  );
});

test.concurrent('concurrent redrives from several clients count each job once', async () => {
  await using one = client();
  await using other = client();
  const queue = one.queue<number>('race');
  await bury(queue, [0, 1, 2, 3, 4]);
  const counts = await Promise.all([one, other, one].map((kafka) => kafka.queue('race').redrive()));
  expect(counts.reduce((sum, count) => sum + count)).toBe(5);
  await untilCounts(queue, { waiting: 5 });
});

test.concurrent('jobs that are added in a transaction run only if it commits', async () => {
  await using kafka = client();
  const queue = kafka.queue<string>('atomic');
  const producer = kafka.producer({ transactionalId: 'atomic' });
  const aborted = producer.transaction(async (transaction) => {
    await queue.add('aborted', { transaction });
    throw new Error('abort');
  });
  await expect(aborted).rejects.toThrow('abort');
  await producer.transaction((transaction) => queue.addBulk([{ value: 'now' }], { transaction }));
  await untilCounts(queue, { waiting: 1 });
  await producer.transaction((transaction) => queue.add('later', { transaction, delayMs: 1 }));
  const seen: string[] = [];
  queue.work(({ value }) => seen.push(value));
  await eventually(() => expect(seen.toSorted()).toEqual(['later', 'now']));
  await untilCounts(queue, {});
});

test.concurrent('a job that is added in a transaction keeps its options', async () => {
  await using kafka = client();
  const queue = kafka.queue('atomic-options');
  const options = { name: 'reminder', priority: 1, delayMs: dayMs, headers: { tenant: 'a' } };
  const producer = kafka.producer({ transactionalId: queue.name });
  const { id } = await producer.transaction((transaction) => queue.add('job', { ...options, transaction }));
  await eventually(async () => expect(await queue.get(id)).toBeDefined());
  const job = must(await queue.get(id));
  expect(job).toMatchObject({ name: 'reminder', priority: 1, state: 'delayed', dueAt: job.createdAt + dayMs });
  expect(job.headers.get('tenant')).toBe('a');
});

test.concurrent('close waits for running jobs, then releases the rest without using an attempt', async () => {
  await using kafka = client();
  const queue = kafka.queue<string>('closing', { attempts: 1 });
  await queue.addBulk(['finishes', 'hangs', 'waits'].map((value) => ({ value })));
  const gate = Promise.withResolvers<void>();
  const finished = Promise.withResolvers<unknown>();
  const jobs: Job<string>[] = [];
  const handler = (job: Job<string>) => (jobs.push(job) === 1 ? gate.promise : forever());
  const patient = queue.work(handler, { closeTimeoutMs: Infinity, onCompleted: finished.resolve });
  await eventually(() => expect(jobs).toHaveLength(1));
  const impatient = queue.work(handler, { closeTimeoutMs: 0 });
  await eventually(() => expect(jobs).toHaveLength(2));
  const closing = patient.close();
  await impatient[Symbol.asyncDispose]();
  gate.resolve();
  await Promise.all([closing, finished.promise, patient.closed]);
  expect(jobs.map(({ signal }) => signal.reason as unknown)).toMatchObject([undefined, { code: 'CLOSED' }]);
  const rest: string[] = [];
  queue.work(({ value, attempt }) => rest.push(`${value} ${attempt}`));
  await untilCounts(queue, {});
  expect(rest.toSorted()).toEqual(['hangs 1', 'waits 1']);
});

test.concurrent.for(['worker', 'client'])('a handler may stop its %s, and its job is still completed', async (name) => {
  await using kafka = client();
  await using observer = client();
  const queue = kafka.queue(`close-${name}`);
  await queue.add('stop');
  const handler = async (): Promise<void> => {
    await Promise.resolve();
    if (name === 'worker') worker.stop();
    else kafka.stop();
    await observer.admin.listTopics();
  };
  const worker = queue.work(handler, { timeoutMs: 3_600_000, closeTimeoutMs: Infinity });
  await worker.closed;
  await untilCounts(observer.queue(queue.name), {});
});

test.concurrent('an ID adds nothing while its job is unfinished, and is free afterward', async () => {
  await using kafka = client();
  const queue = kafka.queue<string>('ids');
  const added = await queue.addBulk(['a', 'b', 'a'].map((value) => ({ value, id: value, name: 'letter' })));
  expect(added.map(({ isDuplicate }) => isDuplicate)).toEqual([false, false, true]);
  const seen: unknown[] = [];
  const worker = queue.work(async ({ id, name }) => seen.push([name, await queue.add('again', { id })]));
  await untilCounts(queue, {});
  await worker.close();
  expect(seen).toEqual(['a', 'b'].map((id) => ['letter', { id, isDuplicate: true }]));
  expect(await queue.add('new', { id: 'a' })).toEqual({ id: 'a', isDuplicate: false });
});

test.concurrent('addBulk gives each job its own options, and adds nothing if one is invalid', async () => {
  await using kafka = client();
  const queue = kafka.queue<number>('bulk');
  for (const job of [{ value: 1, priority: 9 }, { id: 'no value' }, 1, undefined])
    await expect(queue.addBulk([{ value: 0 }, job as never])).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  expect(await queue.describe()).toBeUndefined();
  const added = await queue.addBulk([
    { value: 1, name: 'n', priority: 1 },
    { value: 2, id: 'a', delayMs: dayMs },
  ]);
  expect(await Promise.all(added.map(({ id }) => queue.get(id)))).toMatchObject([
    { value: 1, name: 'n', priority: 1, state: 'waiting' },
    { value: 2, name: '', priority: 3, state: 'delayed', id: 'a' },
  ]);
});

test.concurrent("BullMQ's forms of add and addBulk are rejected with a hint", async () => {
  await using kafka = client();
  const queue = kafka.queue('from-bullmq');
  for (const data of [{ to: 'ada' }, 'ada', ['ada']]) {
    await expect(queue.add('welcome', data as never)).rejects.toThrow('add(value, { name');
    await expect(queue.addBulk([{ name: 'welcome', data } as never])).rejects.toThrow('addBulk([{ name, value');
  }
});

test.concurrent("BullMQ's add gets the hint even if the data has no unknown option", async () => {
  await using kafka = client();
  const queue = kafka.queue('from-bullmq');
  // @ts-expect-error JavaScript callers can pass a third argument.
  await expect(queue.add('cleanup', {}, { delay: 60_000 })).rejects.toThrow('add(value, { name');
  await expect(queue.add('welcome', { id: 42 } as never)).rejects.toThrow('add(value, { name');
});

test.concurrent('finished fails without waiting for a worker if the queue keeps no results', async () => {
  await using kafka = client();
  const queue = kafka.queue('no-results');
  const { id } = await queue.add(0);
  await expect(queue.finished(id)).rejects.toThrow("setRetention('completed'");
});

test.concurrent('finished does not download an unfinished job', async () => {
  await using kafka = client();
  let downloads = 0;
  const queue = kafka.queue('polled', { value: { serialize: () => Buffer.of(1), deserialize: () => ++downloads } });
  await queue.setRetention('completed', {});
  const { id } = await queue.add(0);
  await expect(queue.finished(id, { timeoutMs: 100 })).rejects.toMatchObject({ code: 'TIMED_OUT' });
  expect(await queue.get(id)).toMatchObject({ value: 1 });
});

test.concurrent('finished waits for a transaction and the last attempt, and rejects if the job is gone', async () => {
  await using kafka = client();
  const queue = kafka.queue<string>('results', { backoff: { baseMs: 0 } });
  await queue.setRetention('completed', {});
  queue.work(
    ({ value, attempt, attempts }) => value === 'fails' && Promise.reject(new Error(`${attempt}/${attempts}`)),
  );
  const { result } = await kafka.producer({ transactionalId: 'results' }).transaction(async (transaction) => {
    const { id } = await queue.add('fails', { transaction, attempts: 2 });
    await expect(queue.finished(id, { timeoutMs: 20 })).rejects.toMatchObject({ code: 'TIMED_OUT' });
    return { result: queue.finished(id) };
  });
  expect(await result).toMatchObject({ state: 'dead', error: '2/2' });
  expect(await queue.finished((await queue.add('fails')).id)).toMatchObject({ error: '5/5' });
  await queue.setRetention('dead', { count: 0 });
  await expect(queue.finished((await queue.add('fails')).id)).rejects.toThrow('setRetention');
  const { id } = await queue.add('later', { delayMs: dayMs });
  await Promise.all([expect(queue.finished(id)).rejects.toMatchObject({ code: 'CLOSED' }), kafka.close()]);
});

test.concurrent('the leader rejects progress that its lock does not reserve memory for', async () => {
  await using kafka = client();
  await kafka.queue('progress').setUp();
  const worker = { queue: 'progress', workerId: 'w', lockMs: 0, maxJobs: 0, nextToken: 0, held: [], outcomes: [] };
  const request = { ...worker, progress: [{ token: 0, json: 'é'.repeat(129) }] };
  const { errorMessage } = await kafka.cluster.request(routeTo.leader('progress', 0), FetchJobs, request);
  expect(errorMessage).toContain('the size of a progress value');
});

test.concurrent('an add that takes several requests reports which jobs are duplicates', async () => {
  await using kafka = client();
  const queue = kafka.queue<number>('many-ids');
  const existing = [1, maxJobsPerRequest + 2];
  await queue.addBulk(existing.map((value) => ({ value, id: String(value) })));
  const added = await queue.addBulk(range(maxJobsPerRequest + 3).map((value) => ({ value, id: String(value) })));
  expect(added.filter(({ isDuplicate }) => isDuplicate).map(({ id }) => Number(id))).toEqual(existing);
});

test.concurrent('gets, lists, reschedules, cancels and purges jobs', async () => {
  await using kafka = client();
  const queue = kafka.queue<number>('managed');
  for (const days of [3, 1, 2]) await queue.add(days, { id: `in ${days}`, delayMs: days * dayMs });
  const first = await queue.list({ state: 'delayed', limit: 2 });
  const second = await queue.list({ state: 'delayed', limit: 2, after: first.next });
  expect([first, second]).toMatchObject([
    { jobs: [{ value: 1 }, { value: 2 }] },
    { jobs: [{ value: 3 }], next: undefined },
  ]);
  expect(first.jobs[0]?.dueAt).toBe(must(first.jobs[0]).createdAt + dayMs);
  expect([await queue.reschedule('in 3'), await queue.cancel('in 1'), await queue.cancel('in 1')]).toEqual([
    true,
    'delayed',
    undefined,
  ]);
  expect([await queue.get('in 1'), await queue.get('in 3')]).toMatchObject([undefined, { state: 'waiting' }]);
  await queue.addBulk(range(1200).map((value) => ({ value })));
  expect(await queue.purge({ states: ['waiting'] })).toBe(1201);
  await untilCounts(queue, { delayed: 1 });
  await queue.delete();
  await eventually(async () => expect(await queue.describe()).toBeUndefined());
});

test.concurrent('canceling an active job aborts its signal, and spares a new job with its ID', async () => {
  await using kafka = client();
  const queue = kafka.queue<string>('canceled');
  await queue.add('old', { id: 'job' });
  const aborted = Promise.withResolvers<AbortSignal>();
  let formerState: unknown;
  const handler = async ({ signal }: Job): Promise<void> => {
    formerState = await queue.cancel('job');
    await queue.add('new', { id: 'job', delayMs: dayMs });
    aborted.resolve(signal);
  };
  const worker = queue.work(handler);
  const signal = await aborted.promise;
  await worker.close();
  expect(formerState).toBe('active');
  expect([signal.reason, await queue.get('job')]).toMatchObject([{ code: 'INVALID_RECORD_STATE' }, { value: 'new' }]);
});

test.concurrent('a resumed queue starts jobs by priority, within the concurrency limit of all workers', async () => {
  await using kafka = client();
  const queue = kafka.queue<number>('limited');
  await queue.pause();
  await queue.setLimits({ concurrency: 1 });
  const runs: unknown[] = [];
  const handler = async ({ value }: Job) => runs.push([value, (await queue.describe())?.active]);
  for (const _ of range(2)) await queue.work(handler, { concurrency: 5 }).ready();
  for (const priority of [5, 3, 1]) await queue.add(priority, { priority });
  await queue.resume();
  await untilCounts(queue, {});
  expect(runs).toEqual([1, 3, 5].map((priority) => [priority, 1]));
});

test.concurrent('setting or removing one limit keeps the other', async () => {
  await using kafka = client();
  const queue = kafka.queue('two-limits');
  const rate = { max: 5, perMs: 1000 };
  await queue.setLimits({ rate });
  await queue.setLimits({ concurrency: 2 });
  expect((await queue.describe())?.limits).toEqual({ concurrency: 2, rate });
  await queue.setLimits({ rate: null });
  expect((await queue.describe())?.limits).toEqual({ concurrency: 2 });
});

test.concurrent('idle workers share a burst', async () => {
  await using stack = new AsyncDisposableStack();
  const queues = range(4).map(() => stack.use(client()).queue('burst'));
  const gate = Promise.withResolvers<void>();
  const started = new Set<Queue>();
  for (const queue of queues) await queue.work(() => (started.add(queue), gate.promise)).ready();
  await queues[0]?.addBulk(range(4).map((value) => ({ value })));
  await eventually(() => expect(started.size).toBe(4));
  gate.resolve();
});

test.concurrent('the queues of a client share their connections', async () => {
  let sockets = 0;
  const openStream = ({ host, port }: { host: string; port: number }, onOpen: () => void) => (
    sockets++,
    connect(port, host, onOpen)
  );
  await using kafka = new Kafka({ brokers: servers.bootstrap, openStream });
  const queues = range(20).map((index) => kafka.queue(`tenant-${index}`));
  await Promise.all(queues.map((queue) => queue.work(() => undefined).ready()));
  await Promise.all(queues.map((queue) => queue.add('job').then(() => untilCounts(queue, {}))));
  expect(sockets).toBeLessThanOrEqual(6);
});

test.concurrent('a job that inherits the headers of another inherits none of its state', async () => {
  await using kafka = client();
  const queue = kafka.queue<string>('inherited', { backoff: () => 0 });
  await queue.add('parent', { name: 'invoice', attempts: 2, headers: { tenant: 'a' } });
  const runs: string[] = [];
  queue.work(async ({ value, name, attempt, headers }) => {
    if (value === 'parent' && attempt === 2) return await queue.add('child', { headers });
    if (value === 'child') runs.push(`${name}${attempt} ${JSON.stringify(headers)}`);
    throw new Error('failed');
  });
  await untilCounts(queue, { dead: 1 });
  expect(runs).toEqual([1, 2, 3, 4, 5].map((attempt) => `${attempt} {"tenant":"a"}`));
});

test.concurrent('a job of the maximum size is retried, and is dead with its value and stack trace', async () => {
  await using kafka = client();
  const queue = kafka.queue<string>('large', { attempts: 2, backoff: () => 0 });
  await expect(queue.add('x'.repeat(1_049_000))).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' });
  await queue.add('x'.repeat(1_048_400));
  queue.work(function renderGreeting({ value }) {
    throw new Error(value);
  });
  await untilCounts(queue, { dead: 1 });
  const { value, attempt, stack } = must((await deadOf(queue))[0]);
  expect([value?.length, attempt, stack]).toEqual([1_048_400, 2, expect.stringContaining('renderGreeting')]);
});

test.concurrent('a worker recreates its deleted queue', async () => {
  await using kafka = client();
  const queue = kafka.queue('deleted');
  const ran = Promise.withResolvers<Job>();
  await queue.work(ran.resolve).ready();
  await queue.delete();
  await eventually(async () => expect(await queue.describe()).toMatchObject({ workers: 1 }));
  await queue.add('job');
  expect(await ran.promise).toMatchObject({ value: 'job' });
});

test.concurrent('an ordinary topic is neither used nor deleted as a queue', async () => {
  await using kafka = client();
  await kafka.admin.createTopics({ taken: {} });
  await expect(kafka.queue('taken').work(forever).closed).rejects.toThrow('not created with job.queue.enable');
  await kafka.queue('taken').delete();
  expect(await kafka.admin.listTopics()).toContain('taken');
});

test.concurrent('rejects the records and topic changes that could corrupt a queue', async () => {
  await using kafka = client();
  await kafka.queue('guarded').add('job', { id: 'taken' });
  const invalid = { code: 'INVALID_RECORD' };
  const binary = { key: Buffer.from([0xff]) };
  for (const record of [binary, { key: '\0q' }, { key: 'taken' }, { key: 'tombstone', value: null }, { key: null }])
    await expect(kafka.producer().send('guarded', { value: '1', ...record })).rejects.toMatchObject(invalid);
  await expect(kafka.producer({ idempotent: false }).send('guarded', { key: 'a', value: '1' })).rejects.toMatchObject(
    invalid,
  );
  for (const config of [{ 'cleanup.policy': 'compact,delete' }, { 'job.queue.enable': false }])
    await expect(kafka.admin.alterConfig({ topic: 'guarded' }, config)).rejects.toThrow('INVALID_CONFIG');
  await expect(kafka.admin.createPartitions({ guarded: 2 })).rejects.toThrow('INVALID_PARTITIONS');
  await expect(kafka.admin.deleteRecords({ guarded: { 0: 1 } })).rejects.toThrow('POLICY_VIOLATION');
});

test.concurrent('a standard share consumer completes, retries, rejects and releases jobs', async () => {
  await using kafka = client();
  const queue = kafka.queue<string>('standard');
  await queue.add('later', { delayMs: dayMs });
  await queue.addBulk(['accept', 'release', 'reject'].map((value) => ({ value, id: value })));
  const options = { group: 'standard', topics: ['standard'], acknowledgement: 'explicit' } as const;
  const first = kafka.shareConsumer(options);
  for await (const _ of first) break;
  await first.close();
  const seen: string[] = [];
  void kafka.shareConsumer(options).run(async (message) => {
    seen.push(`${String(message.key)} ${message.deliveryCount}`);
    await message.renew();
    await message[String(message.key) as 'accept']();
  });
  await untilCounts(queue, { delayed: 1, dead: 2 });
  expect(seen.sort()).toEqual(['accept 2', 'reject 2', 'release 2', 'release 3', 'release 4', 'release 5']);
});

test.concurrent('segment.bytes does not limit the size of a job', async () => {
  await using kafka = client();
  const sizes = { 'segment.bytes': 1_048_576, 'max.message.bytes': 2_000_000 };
  const config = { 'job.queue.enable': true, 'cleanup.policy': 'compact', ...sizes };
  await kafka.admin.createTopics({ oversized: { partitions: 1, config } });
  await expect(kafka.queue('oversized').add('x'.repeat(1_500_000))).resolves.toBeDefined();
});

test.concurrent('a small max.message.bytes limits only the size of each job', async () => {
  await using kafka = client();
  const config = { 'job.queue.enable': true, 'cleanup.policy': 'compact', 'max.message.bytes': 500 };
  await kafka.admin.createTopics({ small: { partitions: 1, config } });
  const queue = kafka.queue<number>('small');
  await expect(kafka.queue('small').add('x'.repeat(500))).rejects.toThrow('MESSAGE_TOO_LARGE');
  await bury(queue, range(50));
  expect(await queue.purge({ states: ['dead'] })).toBe(50);
});

test.concurrent('accepts many jobs with many headers, and fractional durations', async () => {
  await using kafka = client();
  const queue = kafka.queue('headers');
  await queue.addBulk(
    range(500).map((value) => ({ value, headers: Object.fromEntries(range(50).map((index) => [index, ''])) })),
  );
  await queue.setLimits({ rate: { max: 1, perMs: 1000 / 3 } });
  await queue.schedule('s', 1, { everyMs: dayMs + 0.5 });
  expect(await queue.describe()).toMatchObject({ waiting: 500, limits: { rate: { perMs: 334 } } });
});

test.concurrent('adds an array as one job and undefined as null, and rejects a function', async () => {
  await using kafka = client();
  const queue = kafka.queue('odd');
  await expect(queue.addBulk([{ value: 'first' }, { value: forever }])).rejects.toThrow(
    'Invalid value: JSON cannot represent [Function',
  );
  const pair = ['a', 'b'];
  await queue.add(undefined);
  await queue.add(pair);
  const values: unknown[] = [];
  queue.work(({ value }) => values.push(value));
  await eventually(() => expect(values).toEqual([null, pair]));
});

test('a worker is unhealthy while it is denied, and then continues', async () => {
  await using kafka = client();
  const queue = kafka.queue('blocked');
  const worker = queue.work(() => undefined);
  await worker.ready();
  using denial = servers.intercept({ api: 'FetchJobs', error: 'TOPIC_AUTHORIZATION_FAILED' });
  await queue.add('job');
  await eventually(() => expect(worker.health().problems.join()).toContain('TOPIC_AUTHORIZATION_FAILED'));
  denial.remove();
  await untilCounts(queue, {});
  expect(worker.health().problems).toEqual([]);
});

test('lost responses cause no false duplicate, no second run and no interruption', async () => {
  await using kafka = client();
  const queue = kafka.queue<string>('lossy');
  await queue.pause();
  await queue.add('old', { id: 'old' });
  const runs: unknown[] = [];
  await queue.work(async ({ id }) => runs.push([id, (await queue.get(id))?.interruptions])).ready();
  using add = servers.intercept({ api: 'AddJobs', times: 1, disconnect: 'after' });
  const added = await queue.addBulk(['old', 'new'].map((value) => ({ value, id: value })));
  expect([add.requests.length, ...added.map(({ isDuplicate }) => isDuplicate)]).toEqual([1, true, false]);
  using _fetch = servers.intercept({ api: 'FetchJobs', times: 2, disconnect: 'after' });
  await queue.resume();
  await untilCounts(queue, {});
  expect(runs).toEqual(['old', 'new'].map((id) => [id, 0]));
});

test('a worker stays unhealthy while only its acquisitions fail', async () => {
  await using kafka = client();
  const queue = kafka.queue('unreadable');
  await queue.add('job');
  const send = kafka.cluster.requestOnce.bind(kafka.cluster);
  const health: boolean[] = [];
  const spy = vi.spyOn(kafka.cluster, 'requestOnce').mockImplementation((...args) => {
    const [, api, request] = args;
    if (api.name !== 'FetchJobs' || (request as { maxJobs: number }).maxJobs === 0) return send(...args);
    if (health.push(worker.health().isHealthy) === 3) spy.mockRestore();
    return Promise.reject(new KafkaError('UNKNOWN_SERVER_ERROR', 'the job is unreadable'));
  });
  const worker = queue.work(() => undefined);
  await untilCounts(queue, {});
  expect([health, worker.health().isHealthy]).toEqual([[true, false, false], true]);
});

test('a worker releases the jobs of a lost response, and then requests a small one', async () => {
  const limits: unknown[] = [];
  const onSent = ({ api, request }: RequestEvent): void => {
    const { maxJobs, maxBytes } = request as { maxJobs: number; maxBytes: number };
    if (api.name === 'FetchJobs') limits.push(`${maxJobs}:${maxBytes}`);
  };
  await using kafka = new Kafka({ brokers: servers.bootstrap, logger: silentLogger, requestListener: { onSent } });
  const queue = kafka.queue('slow-link');
  await queue.pause();
  await queue.addBulk(range(20).map((value) => ({ value })));
  await queue.work(() => undefined, { concurrency: 16 }).ready();
  await queue.describe();
  using loss = servers.intercept({ api: 'FetchJobs', times: 1, disconnect: 'after' });
  await queue.resume();
  await untilCounts(queue, {});
  expect([loss.requests.length, limits.join()]).toEqual([1, expect.stringMatching(/16:\d+,0:65536,16:65536,/)]);
});

test('a worker does not report a completion whose job was changed after its lock had expired', async () => {
  await using kafka = new Kafka({ brokers: servers.bootstrap, logger: silentLogger, retryBackoffMaxMs: 100 });
  const queue = kafka.queue('unconfirmed');
  const { id } = await queue.add('job');
  const outage = Promise.withResolvers<Disposable>();
  const report = Promise.withResolvers<unknown>();
  const handler = () => outage.resolve(servers.intercept({ api: 'FetchJobs', disconnect: 'before' }));
  queue.work(handler, { lockMs: 1000, onCompleted: report.resolve, onError: report.resolve });
  {
    using _ = await outage.promise;
    await queue.pause();
    await eventually(async () => expect(await queue.describe()).toMatchObject({ waiting: 1 }));
    await queue.reschedule(id);
  }
  expect(await report.promise).toMatchObject({ code: 'INVALID_RECORD_STATE' });
});

test('a worker reports each CPU-bound job before it starts the next', async () => {
  await using kafka = client();
  const queue = kafka.queue<number>('cpu-bound');
  await queue.addBulk(range(2).map((value) => ({ value })));
  const events: string[] = [];
  const handler = ({ value }: Job<number>): void => {
    events.push(`start ${value}`);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60);
  };
  queue.work(handler, { concurrency: 2, onCompleted: ({ value }) => events.push(`end ${value}`) });
  await eventually(() => expect(events).toEqual(['start 0', 'end 0', 'start 1', 'end 1']));
});

test('a retry of a removal spares what was added after its first attempt', async () => {
  await using kafka = client();
  await using other = client();
  const queue = kafka.queue('retried');
  const same = other.queue('retried');
  let skipped = 0;
  /** Withholds the response to one request of the call until `meanwhile` has run, and then loses it. */
  const retried = async <Result>(api: string, call: () => Promise<Result>, meanwhile: () => Promise<unknown>) => {
    const send = kafka.cluster.requestOnce.bind(kafka.cluster);
    const spy = vi.spyOn(kafka.cluster, 'requestOnce').mockImplementation(async (...args) => {
      const response = await send(...args);
      if (args[1].name !== api || skipped-- > 0) return response;
      spy.mockRestore();
      await meanwhile();
      throw new KafkaError('REQUEST_TIMED_OUT', 'the response was lost');
    });
    return await call();
  };
  const add = (id: string, delayMs = dayMs) => same.add(id, { id, delayMs });
  const ids = async () => (await same.list({ state: 'delayed' })).jobs.map(({ id }) => id);

  for (const lost of [0, 1]) {
    await same.addBulk(range(600).map((value) => ({ value, delayMs: 2 * dayMs })));
    skipped = lost;
    expect(
      await retried(
        'AlterQueue',
        () => queue.purge(),
        () => add('a'),
      ),
    ).toBe(600 + lost);
    expect(await ids()).toEqual(['a']);
  }
  expect(
    await retried(
      'AlterQueue',
      () => queue.cancel('a'),
      () => add('a'),
    ),
  ).toBe('delayed');
  expect(await ids()).toEqual(['a']);
  const schedule = () => same.schedule('s', 's', { everyMs: dayMs });
  await schedule();
  await retried('AlterQueue', () => queue.unschedule('s'), schedule);
  await retried(
    'AlterQueue',
    () => queue.resume(),
    () => same.pause(),
  );
  expect(await same.describe()).toMatchObject({ isPaused: true, schedules: 1 });
  skipped = 1;
  await retried(
    'AlterQueue',
    () => queue.purge(),
    () => same.delete().then(() => add('b')),
  );
  expect(await ids()).toEqual(['b']);
  await retried(
    'DeleteTopics',
    () => queue.delete(),
    () => add('c'),
  );
  expect(await ids()).toEqual(['c']);
});

test('a missing permission stops a new worker with the command that grants it', async () => {
  await using kafka = client();
  using _ = servers.intercept({ api: 'CreateTopics', error: 'TOPIC_AUTHORIZATION_FAILED' });
  const errors: unknown[] = [];
  const worker = kafka.queue('denied').work(() => undefined, { onError: (error) => errors.push(error) });
  await expect(worker.ready()).rejects.toThrow(/tidelog security acls create .* --topic denied/);
  await expect(worker.closed).rejects.toBe(errors[0]);
  expect(worker.health().isHealthy).toBe(false);
});

test('a timeout or a signal ends an add while no broker is reachable', async () => {
  await using kafka = new Kafka({ brokers: '127.0.0.1:1', logger: silentLogger, timeoutMs: 3_600_000 });
  const queue = kafka.queue('unreachable');
  await expect(queue.add('job', { timeoutMs: 20 })).rejects.toMatchObject({ code: 'TIMED_OUT' });
  await expect(queue.add('job', { signal: AbortSignal.timeout(20) })).rejects.toMatchObject({ name: 'TimeoutError' });
});

test('a worker closes while no broker is reachable', async () => {
  await using kafka = new Kafka({ brokers: '127.0.0.1:1', logger: silentLogger });
  const worker = kafka.queue('unreachable').work(() => undefined);
  await worker.close();
  await expect(worker.ready()).rejects.toMatchObject({ code: 'CLOSED' });
});

test('rejects invalid names, options and delays', async () => {
  await using kafka = client();
  const invalid = expect.objectContaining({ code: 'INVALID_ARGUMENT' }) as Error;
  for (const name of ['', 'a:b', 'a'.repeat(250)]) expect(() => kafka.queue(name)).toThrow(invalid);
  for (const options of [{ attempts: 0 }, { backoff: 5 }, { backoff: { baseMs: NaN } }, { backoff: { delay: 1 } }]) {
    expect(() => kafka.queue('a', options as never)).toThrow(invalid);
  }
  const queue = kafka.queue('a');
  for (const concurrency of [0, 1.5, Infinity]) expect(() => queue.work(forever, { concurrency })).toThrow(invalid);
  await expect(queue.add('job', { id: 'a\ud83d' })).rejects.toThrow(invalid);
  const delays = [-1, NaN, Infinity, '5'].map((delayMs) => ({ delayMs }));
  for (const options of [...delays, { at: new Date(NaN) }, { at: 1, delayMs: 1 }, { delay: 1 }]) {
    await expect(queue.add('job', options as never)).rejects.toThrow(invalid);
    expect(() => new RetryLater(options as never)).toThrow(invalid);
  }
});
