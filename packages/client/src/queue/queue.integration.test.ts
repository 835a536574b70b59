import { must, silentLogger } from '@tidelog/core';
import { expect, test, vi } from 'vitest';
import { Consumer } from '../consumer/consumer.ts';
import {
  json,
  Kafka,
  queueNames,
  RetryLater,
  UnrecoverableError,
  type DeadJob,
  type Job,
  type Queue,
  type QueueCounts,
  type RequestEvent,
} from '../index.ts';
import { eventually, isApacheKafka, quickShareGroups, skippingClient } from '../testing/share-groups.ts';
import { shareCluster } from '../testing/shared-cluster.ts';
import { setUpQueue } from './queue-setup.ts';

const shared = shareCluster({ settings: quickShareGroups });

const client = (): Kafka => new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger });
const forever = (): Promise<never> => new Promise(() => undefined);

async function untilCounts(queue: Pick<Queue, 'counts'>, counts: Partial<QueueCounts>): Promise<void> {
  await eventually(async () => expect(await queue.counts()).toEqual({ pending: 0, delayed: 0, dead: 0, ...counts }));
}

async function deadOf<Value>(queue: Queue<Value>): Promise<DeadJob<Value>[]> {
  const jobs: DeadJob<Value>[] = [];
  for await (const job of queue.dead()) jobs.push(job);
  return jobs;
}

/** Adds the jobs and lets a worker move them to the dead letters. */
async function bury(queue: Queue<number>, values: number[]): Promise<string[]> {
  const ids = await queue.add(values, { attempts: 1 });
  await using _ = queue.work(({ value }) => Promise.reject(new Error(`no ${value}`)), { concurrency: values.length });
  await untilCounts(queue, { dead: values.length });
  return ids;
}

test.concurrent('runs the jobs that were added before the first worker, and reports each completion', async () => {
  await using kafka = client();
  const queue = kafka.queue('basic', { value: json<{ n: number }>() });
  expect(await queue.counts()).toEqual({ pending: 0, delayed: 0, dead: 0 });
  expect(queueNames(await kafka.admin.listTopics())).not.toContain('basic');
  const ids = [await queue.add({ n: 0 }, { headers: { tenant: 'a' } }), ...(await queue.add([{ n: 1 }, { n: 2 }]))];
  expect(queueNames(await kafka.admin.listTopics())).toContain('basic');
  await untilCounts(queue, { pending: 3 });
  const completed: Job<{ n: number }>[] = [];
  queue.work(() => undefined, { onCompleted: (job) => completed.push(job) });
  await eventually(() => expect(completed).toMatchObject(ids.map((id, n) => ({ id, value: { n }, attempt: 1 }))));
  expect([new Set(ids).size, completed[0]?.headers.get('tenant')]).toEqual([3, 'a']);
  await untilCounts(queue, {});
});

test.concurrent('workers on one partition take only as many jobs as they can start', async () => {
  await using kafka = client();
  const queue = kafka.queue<number>('fair');
  await queue.add([1, 2, 3, 4, 5, 6]);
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
  const id = await queue.add('job', { headers: { tenant: 'a' } });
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
  expect(failures).toEqual([false, false, true]);
  const [dead] = await deadOf(queue);
  expect(dead).toMatchObject({ id, value: 'job', error: 'run 4', attempts: 3 });
  expect(dead?.headers.get('tenant')).toBe('a');
});

test.concurrent('a job is dead at once if it is unrecoverable or cannot be deserialized', async () => {
  await using kafka = client();
  const queue = kafka.queue<string>('foreign');
  await queue.setUp();
  await kafka.producer().send('foreign', [{ value: '"hopeless"' }, { value: '{' }, { value: null }]);
  const onFailed = (): never => {
    throw new Error('a listener must not affect the job');
  };
  queue.work(() => Promise.reject(new UnrecoverableError('no such address')), { onFailed });
  await untilCounts(queue, { dead: 3 });
  const invalid = { value: undefined, attempts: 1, error: expect.stringContaining('Cannot deserialize') as string };
  expect(await deadOf(queue)).toMatchObject([
    { id: 'foreign-0-0', value: 'hopeless', error: 'no such address', attempts: 1 },
    { id: 'foreign-0-1', bytes: Buffer.from('{'), ...invalid },
    { id: 'foreign-0-2', bytes: null, ...invalid },
  ]);
});

test.concurrent('a job that exceeds timeoutMs fails and frees its slot, even if its handler never ends', async () => {
  await using kafka = client();
  const queue = kafka.queue<number>('timeout', { attempts: 1 });
  await queue.add([1, 2]);
  const signals: AbortSignal[] = [];
  queue.work(({ signal }) => signals.push(signal) && forever(), { timeoutMs: 5 });
  await untilCounts(queue, { dead: 2 });
  expect(signals.map(({ reason }) => reason as unknown)).toMatchObject([{ code: 'TIMED_OUT' }, { code: 'TIMED_OUT' }]);
});

test.concurrent('a redriven job is no longer dead, and runs again with its ID and its attempts reset', async () => {
  await using kafka = client();
  const queue = kafka.queue<number>('redrive');
  const ids = await bury(queue, [0, 1, 2, 3]);
  const jobs = (await deadOf(queue)).slice(1, 2);
  expect([await queue.redrive({ jobs }), await queue.redrive({ jobs })]).toEqual([1, 0]);
  expect(await queue.redrive({ max: 2 })).toBe(2);
  // Apache Kafka's start offset stays before the finished jobs, so the two commit markers cannot be excluded.
  const pending: unknown = isApacheKafka(shared) ? expect.toBeOneOf([3, 5]) : 3;
  expect(await queue.counts()).toEqual({ pending, delayed: 0, dead: 1 });
  expect(await deadOf(queue)).toMatchObject([{ value: 3, error: 'no 3' }]);
  const runs: Job<number>[] = [];
  queue.work((job) => runs.push(job));
  await untilCounts(queue, { dead: 1 });
  expect(runs).toMatchObject([1, 0, 2].map((value) => ({ id: ids[value], value, attempt: 1 })));
});

test.concurrent('concurrent redrives from several clients copy each job once', async () => {
  await using one = client();
  await using other = client();
  const queue = one.queue<number>('race');
  await bury(queue, [0, 1, 2, 3, 4]);
  const counts = await Promise.all([one, other, one].map((kafka) => kafka.queue('race').redrive()));
  expect(counts.reduce((sum, count) => sum + count)).toBe(5);
  const copies: string[] = [];
  for await (const { value } of one.consumer({ topics: ['race'], stopAtEnd: true })) copies.push(String(value));
  expect(copies.slice(5).sort()).toEqual(['0', '1', '2', '3', '4']);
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
  await producer.transaction((transaction) => queue.add(['now'], { transaction }));
  await untilCounts(queue, { pending: 1 });
  await producer.transaction((transaction) => queue.add('later', { transaction, delayMs: 1 }));
  const seen: string[] = [];
  queue.work(({ value }) => seen.push(value));
  await eventually(() => expect(seen.toSorted()).toEqual(['later', 'now']));
  await untilCounts(queue, {});
});

test.concurrent('close waits for running jobs, then releases the rest without using an attempt', async () => {
  await using kafka = client();
  const queue = kafka.queue<string>('closing', { attempts: 1 });
  await queue.add(['finishes', 'hangs', 'waits']);
  const gate = Promise.withResolvers<void>();
  const finished = Promise.withResolvers<unknown>();
  const jobs: Job<string>[] = [];
  const handler = (job: Job<string>) => (jobs.push(job) === 1 ? gate.promise : forever());
  const worker = queue.work(handler, { concurrency: 2, onCompleted: finished.resolve });
  await eventually(() => expect(jobs).toHaveLength(2));
  const closing = worker.close({ graceMs: Infinity });
  gate.resolve();
  await finished.promise;
  expect(jobs[1]?.signal.aborted).toBe(false);
  await Promise.all([closing, worker.close({ graceMs: 0 }), worker.closed]);
  expect(jobs.map(({ signal }) => signal.reason as unknown)).toMatchObject([undefined, { code: 'CLOSED' }]);
  const rest: string[] = [];
  queue.work(({ value, attempt }) => rest.push(`${value} ${attempt}`));
  await untilCounts(queue, {});
  expect(rest.toSorted()).toEqual(['hangs 1', 'waits 1']);
});

test.concurrent.for(['worker', 'client'])('a handler may stop its %s, and its job is still completed', async (name) => {
  await using kafka = client();
  const queue = kafka.queue(`close-${name}`);
  await queue.add('stop');
  const handler = async (): Promise<void> => {
    await Promise.resolve();
    if (name === 'worker') worker.stop({ graceMs: Infinity });
    else kafka.stop();
    await shared.kafka.admin.listTopics();
  };
  const worker = queue.work(handler, { timeoutMs: 3_600_000 });
  await worker.closed;
  await untilCounts(shared.kafka.queue(queue.name), {});
});

test.concurrent('renews the lock of a running job, also while closing', async () => {
  let renewals = 0;
  const onCompleted = ({ request }: RequestEvent): void => {
    if ((request as { isRenewAck?: boolean } | undefined)?.isRenewAck === true) renewals++;
  };
  await using kafka = skippingClient({ brokers: shared.servers.bootstrap, requestListener: { onCompleted } });
  const queue = kafka.queue('renewal');
  await kafka.admin.alterConfig({ group: 'renewal' }, { 'share.record.lock.duration.ms': 60_000 });
  await queue.add('long');
  const started = Promise.withResolvers<Job>();
  const gate = Promise.withResolvers<void>();
  const worker = queue.work((job) => (started.resolve(job), gate.promise));
  const { signal } = await started.promise;
  const closing = worker.close({ graceMs: Infinity });
  for (const count of [1, 2, 3]) {
    kafka.skip(21_000);
    await eventually(() => expect(renewals).toBeGreaterThanOrEqual(count));
  }
  gate.resolve();
  await closing;
  expect(signal.aborted).toBe(false);
  await untilCounts(queue, {});
});

test.concurrent('if the broker cannot delay, a worker holds early jobs and appends them on close', async () => {
  await using kafka = client();
  const config = isApacheKafka(shared) ? {} : { 'share.deliver.at.timestamp': false };
  await kafka.admin.createTopics({ 'held.delayed': { config } });
  const queue = kafka.queue<string>('held');
  const runs: [string, boolean][] = [];
  let at = Infinity;
  const worker = queue.work(({ value }) => runs.push([value, Date.now() >= at]));
  await worker.ready();
  await queue.add('next month', { delayMs: 30 * 86_400_000 });
  at = Date.now() + 200;
  await queue.add('soon', { delayMs: 200 });
  await eventually(() => expect(runs).toEqual([['soon', true]]));
  await worker.close();
  await untilCounts(queue, { delayed: 1 });
  const ends = await kafka.admin.listOffsets({ 'held.delayed': 'latest' });
  expect(ends['held.delayed']?.[0]).toBeGreaterThanOrEqual(3);
});

test.concurrent('a delayed job does not run early if its topic loses share.deliver.at.timestamp', async ({ skip }) => {
  skip(isApacheKafka(shared));
  await using kafka = client();
  const queue = kafka.queue<string>('reconfigured');
  const runs: string[] = [];
  const worker = queue.work(({ value }) => runs.push(value));
  await worker.ready();
  await kafka.admin.alterConfig({ topic: 'reconfigured.delayed' }, { 'share.deliver.at.timestamp': false });
  await queue.add('next month', { delayMs: 30 * 86_400_000 });
  await queue.add('soon', { delayMs: 20 });
  await eventually(() => expect(runs).toContain('soon'));
  await worker.close();
  expect(runs).toEqual(['soon']);
  await untilCounts(queue, { delayed: 1 });
});

test.concurrent('a delayed job that was delivered before its topic was set up does not run early', async ({ skip }) => {
  skip(isApacheKafka(shared));
  await using kafka = client();
  const group = 'redelivered.delayed';
  const queue = kafka.queue<string>('redelivered');
  await kafka.admin.createTopics({ [group]: { config: { 'share.deliver.at.timestamp': false } } });
  await queue.add('next month', { delayMs: 30 * 86_400_000 });
  const consumer = kafka.shareConsumer({ group, topics: [group] });
  for await (const _ of consumer) break;
  await consumer.close();
  await kafka.admin.alterConfig({ topic: group }, { 'share.deliver.at.timestamp': true });
  const worker = queue.work(() => undefined);
  await eventually(async () => {
    expect((await kafka.admin.listShareGroupOffsets([group]))[group]?.[group]?.[0]?.startOffset).toBeGreaterThan(0);
  });
  await worker.close();
  expect(await kafka.admin.listOffsets({ redelivered: 'latest' })).toEqual({ redelivered: { 0: 0 } });
});

test.concurrent('a set-up that enables delays on an existing topic does not rely on them yet', async ({ skip }) => {
  skip(isApacheKafka(shared));
  await using kafka = client();
  await kafka.admin.createTopics({ 'existing.delayed': {} });
  const spec = { cluster: kafka.cluster, admin: kafka.admin, name: 'existing', partitions: 1, replicationFactor: 1 };
  expect(await setUpQueue(spec, {})).toEqual({ brokerDelays: false });
  await eventually(async () => expect(await setUpQueue(spec, {})).toEqual({ brokerDelays: true }));
});

test.concurrent('the broker dead-letters a job that is interrupted too often', async ({ skip }) => {
  // Apache Kafka 4.4.0 leaves the job pending if a closed session ends its last delivery.
  skip(isApacheKafka(shared));
  await using kafka = client();
  await kafka.admin.alterConfig({ group: 'killer' }, { 'share.delivery.count.limit': 2 });
  const queue = kafka.queue<string>('killer');
  const id = await queue.add('poison');
  for (let run = 0; run < 2; run++) {
    const worker = queue.work(() => (worker.stop({ graceMs: 0 }), forever()));
    await worker.closed;
  }
  await untilCounts(queue, { dead: 1 });
  const error = expect.stringContaining('delivery count 2') as string;
  expect(await deadOf(queue)).toMatchObject([{ id, value: 'poison', error }]);
});

test.concurrent('add and a failing job recreate a deleted topic that they have written to before', async () => {
  await using kafka = client();
  const queue = kafka.queue<number>('deleted', { attempts: 1 });
  await queue.add(0, { delayMs: 30 * 86_400_000 });
  await kafka.admin.deleteTopics(['deleted.delayed']);
  await eventually(async () => expect(await kafka.admin.listTopics()).not.toContain('deleted.delayed'));
  await queue.add(0, { delayMs: 30 * 86_400_000 });
  queue.work(() => Promise.reject(new Error('no')));
  await queue.add(1);
  await untilCounts(queue, { delayed: 1, dead: 1 });
  await kafka.admin.deleteTopics(['dlq.deleted']);
  await eventually(async () => expect(await kafka.admin.listTopics()).not.toContain('dlq.deleted'));
  await queue.add(2);
  await eventually(async () => expect(await deadOf(queue)).toMatchObject([{ value: 2 }]));
});

test.concurrent('a job whose retry is too large is dead with its own error', async () => {
  await using kafka = client();
  await kafka.admin.createTopics({ 'large.delayed': { config: { 'max.message.bytes': 1000 } } });
  const queue = kafka.queue<string>('large');
  const id = await queue.add('x'.repeat(1000));
  const outcomes: boolean[] = [];
  queue.work(() => Promise.reject(new Error('no')), { onFailed: (_error, _job, { isDead }) => outcomes.push(isDead) });
  await eventually(() => expect(outcomes).toEqual([true]));
  await untilCounts(queue, { dead: 1 });
  const error = expect.stringMatching(/^no \(not retried: .*MESSAGE_TOO_LARGE/) as string;
  expect(await deadOf(queue)).toMatchObject([{ id, attempts: 1, error }]);
});

test.concurrent('a worker explains that a consumer group has the name of its queue', async () => {
  await using kafka = client();
  const queue = kafka.queue('taken');
  await queue.add('job');
  await kafka.admin.alterConsumerGroupOffsets('taken', { taken: 'earliest' });
  await expect(queue.work(forever).closed).rejects.toThrow('A group of another type has this ID');
});

test.concurrent('adds the holes of an array as null, and rejects a value that JSON cannot represent', async () => {
  await using kafka = client();
  const queue = kafka.queue('odd');
  await expect(queue.add(['first', forever])).rejects.toThrow('Cannot serialize a value of type function as JSON');
  await queue.add(Object.assign([], { 1: 'second' }));
  const values: unknown[] = [];
  queue.work(({ value }) => values.push(value));
  await eventually(() => expect(values).toEqual([null, 'second']));
});

test('a worker is unhealthy while it cannot write a dead letter, and then continues', async ({ skip }) => {
  skip(isApacheKafka(shared));
  await using kafka = client();
  const queue = kafka.queue('blocked', { attempts: 1 });
  await queue.add('job');
  using denial = shared.servers.intercept({
    api: 'Produce',
    topic: 'dlq.blocked',
    error: 'TOPIC_AUTHORIZATION_FAILED',
  });
  const worker = queue.work(() => Promise.reject(new Error('no')));
  await eventually(() => expect(worker.health().problems.join()).toMatch(/dlq\.blocked.*TOPIC_AUTHORIZATION_FAILED/));
  denial.remove();
  await untilCounts(queue, { dead: 1 });
  expect(worker.health().problems).toEqual([]);
});

test('delayed jobs and retries wait for the clock of the broker', async ({ skip }) => {
  skip(isApacheKafka(shared));
  await using kafka = client();
  const queue = kafka.queue<string>('later', { backoff: { baseMs: 3_600_000 } });
  await queue.add('tomorrow', { delayMs: 86_400_000 });
  await queue.add('flaky');
  const runs: string[] = [];
  queue.work(({ value, attempt }) => {
    if (runs.push(`${value} ${attempt}`) === 1) throw new Error('flaky');
  });
  await untilCounts(queue, { delayed: 2 });
  await shared.servers.clock.advance({ hours: 2 });
  await eventually(() => expect(runs).toEqual(['flaky 1', 'flaky 2']));
  await untilCounts(queue, { delayed: 1 });
  await shared.servers.clock.advance({ days: 1 });
  await eventually(() => expect(runs).toEqual(['flaky 1', 'flaky 2', 'tomorrow 1']));
});

test('a redrive whose commit is not confirmed finds out how many jobs it has copied', async ({ skip }) => {
  skip(isApacheKafka(shared));
  await using kafka = client();
  const queue = kafka.queue<number>('unconfirmed');
  await bury(queue, [0, 1, 2]);
  using _lost = shared.servers.intercept({ api: 'EndTxn', times: 1, disconnect: 'after' });
  using fenced = shared.servers.intercept({ api: 'EndTxn', times: 1, error: 'PRODUCER_FENCED' });
  expect(await queue.redrive({ max: 2 })).toBe(2);
  expect(fenced.requests).toHaveLength(1);
  expect(await queue.counts()).toEqual({ pending: 2, delayed: 0, dead: 1 });
});

test('a missing permission stops the worker with the commands that grant it', async ({ skip }) => {
  skip(isApacheKafka(shared));
  await using kafka = client();
  using _ = shared.servers.intercept({ api: 'CreateTopics', error: 'TOPIC_AUTHORIZATION_FAILED' });
  const errors: unknown[] = [];
  const worker = kafka.queue('denied').work(() => undefined, { onError: (error) => errors.push(error) });
  await expect(worker.ready()).rejects.toThrow(/tidelog acls create .* --topic dlq\.denied/);
  await expect(worker.closed).rejects.toBe(errors[0]);
  expect(worker.health().isHealthy).toBe(false);
});

test('counts advises the Describe permission if the group is denied', async ({ skip }) => {
  skip(isApacheKafka(shared));
  await using kafka = client();
  using _ = shared.servers.intercept({ api: 'DescribeShareGroupOffsets', error: 'GROUP_AUTHORIZATION_FAILED' });
  await expect(kafka.queue('hidden').counts()).rejects.toThrow('Describe to inspect it');
});

test('a worker closes while no broker is reachable', async () => {
  await using kafka = new Kafka({ brokers: '127.0.0.1:1', logger: silentLogger });
  const worker = kafka.queue('unreachable').work(() => undefined);
  await worker.close();
  await expect(worker.ready()).rejects.toMatchObject({ code: 'CLOSED' });
});

test('rejects invalid names, options and delays', async () => {
  const { kafka } = shared;
  const invalid = expect.objectContaining({ code: 'INVALID_ARGUMENT' }) as Error;
  for (const name of ['', 'a:b', 'a.delayed', 'dlq.a', 'a'.repeat(245)])
    expect(() => kafka.queue(name)).toThrow(invalid);
  for (const options of [{ attempts: 0 }, { backoff: 5 }, { backoff: { baseMs: NaN } }, { backoff: { delay: 1 } }]) {
    expect(() => kafka.queue('a', options as never)).toThrow(invalid);
  }
  const queue = kafka.queue('a');
  for (const concurrency of [0, 1.5, Infinity]) expect(() => queue.work(forever, { concurrency })).toThrow(invalid);
  const delays = [-1, NaN, Infinity, '5'].map((delayMs) => ({ delayMs }));
  for (const options of [...delays, { at: new Date(NaN) }, { at: 1, delayMs: 1 }, { delay: 1 }]) {
    await expect(queue.add('job', options as never)).rejects.toThrow(invalid);
    expect(() => new RetryLater(options as never)).toThrow(invalid);
  }
});

test('counting the jobs reads only a few partitions at a time', async () => {
  await using kafka = client();
  await kafka.admin.createTopics({ wide: { partitions: 6 } });
  await kafka.producer().send(
    'wide',
    Array.from({ length: 6 }, (_, partition) => ({ partition, value: '1' })),
  );
  using opened = vi.spyOn(Consumer.prototype, 'batches');
  using closed = vi.spyOn(Consumer.prototype, 'close');
  expect(await kafka.queue('wide').counts()).toMatchObject({ pending: 6 });
  const [firstClose = 0] = closed.mock.invocationCallOrder;
  expect(opened.mock.invocationCallOrder.filter((order) => order < firstClose)).toHaveLength(4);
});
