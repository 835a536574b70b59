/** Tests `add` with `replace`. The state machine's own tests cover each outcome of a replaced run. */
import { must, silentLogger } from '@tidelog/base';
import { AddJobs, ErrorCode, type RequestOf } from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka, routeTo, type KafkaOptions, type RequestEvent } from '../index.ts';

const replace = { id: 'a', replace: true };
const connect = ({ bootstrap }: TestCluster, options?: Partial<KafkaOptions>): Kafka =>
  new Kafka({ brokers: bootstrap, logger: silentLogger, ...options });

test.concurrent('the latest job runs once after the active one, even after a restart', async () => {
  await using cluster = await createCluster();
  await using kafka = connect(cluster);
  const queue = kafka.queue<string>('jobs');
  const started = Promise.withResolvers<void>();
  const gate = Promise.withResolvers<void>();
  const events: string[] = [];
  const handler = async ({ value }: { value: string }): Promise<void> => {
    events.push(`start ${value}`);
    started.resolve();
    await gate.promise;
    events.push(`end ${value}`);
  };
  queue.work(handler, { concurrency: 5, lockMs: 3_600_000 });
  await queue.add('first', replace);
  await started.promise;
  const jobs = ['second', 'third'].map((value) => ({ value, id: 'a' }));
  expect(await queue.addBulk(jobs, { replace: true })).toMatchObject([{ isDuplicate: false }, { isDuplicate: false }]);
  await cluster.restart(1);
  expect(await queue.describe()).toMatchObject({ active: 1, waiting: 0 });
  gate.resolve();
  await cluster.waitForGroup('jobs');
  expect(events).toEqual(['start first', 'end first', 'start third', 'end third']);
});

test.concurrent.for(['before', 'after'] as const)(
  'a call whose connection closes %s its request does not undo the next call',
  async (disconnect) => {
    await using cluster = await createCluster();
    await using kafka = connect(cluster);
    const queue = kafka.queue('jobs');
    await queue.setUp();
    const { requests } = cluster.intercept({ api: 'AddJobs', times: 1, disconnect });
    const first = queue.add('first', replace);
    const canceled = queue.add('canceled', { ...replace, timeoutMs: 0 }).catch((error: unknown) => error);
    await Promise.all([first, canceled, queue.add('second', replace)]);
    expect([requests.length, await queue.get('a')]).toMatchObject([1, { value: 'second' }]);
  },
);

test.concurrent("a retry does not undo another client's replacement, even if its receipt is gone", async () => {
  await using cluster = await createCluster({ settings: { 'max.state.bytes': 'job_queues:4000' } });
  const sent: RequestEvent[] = [];
  await using kafka = connect(cluster, { requestListener: { onSent: (event) => void sent.push(event) } });
  await using other = connect(cluster);
  await other.queue('jobs').setUp();
  cluster.intercept({ api: 'AddJobs', times: 1, disconnect: 'after' });
  await kafka.queue('jobs').add('first', replace);
  const retry = must(sent.findLast(({ api }) => api === AddJobs)).request as RequestOf<typeof AddJobs>;
  expect(retry.retryAgeMs).toBeGreaterThanOrEqual(0);
  const retryLate = async (): Promise<number> =>
    (await kafka.cluster.requestOnce(routeTo.broker(1), AddJobs, { ...retry, retryAgeMs: 3_600_000 })).errorCode;
  await other.queue('jobs').add('second', replace);
  expect(await retryLate()).toBe(ErrorCode.NONE);
  // The budget is used up, so the leader keeps only 256 receipts.
  for (let count = 0; count < 256; count++) await other.queue('jobs').add('duplicate', { id: 'a' });
  expect(await retryLate()).toBe(ErrorCode.UNKNOWN_PRODUCER_ID);
  expect(await other.queue('jobs').get('a')).toMatchObject({ value: 'second' });
});

test.concurrent('calls that wait to replace a job share the request of the latest one that still waits', async () => {
  await using cluster = await createCluster();
  await using kafka = connect(cluster);
  const queue = kafka.queue<number>('jobs');
  await queue.setUp();
  let requests = 0;
  const requestListener = { onSent: ({ api }: RequestEvent) => void (requests += Number(api === AddJobs)) };
  await using other = connect(cluster, { requestListener });
  const add = (value: number, signal?: AbortSignal) => other.queue<number>('jobs').add(value, { ...replace, signal });
  const canceled = new AbortController();
  const calls = Array.from({ length: 100 }, (_, value) => add(value));
  const last = add(100, canceled.signal);
  canceled.abort(new Error('canceled'));
  await expect(last).rejects.toThrow('canceled');
  expect(await Promise.all(calls)).toEqual(calls.map(() => ({ id: 'a', isDuplicate: false })));
  expect([requests, (await queue.get('a'))?.value]).toEqual([2, 99]);

  const failing = other.queue<string>('jobs');
  const [, , tooLarge] = await Promise.allSettled([add(0), add(1), failing.add('x'.repeat(2 ** 25), replace)]);
  expect([tooLarge.status, (await queue.get('a'))?.value]).toEqual(['rejected', 1]);

  const bulk = [
    { id: 'a', value: 3 },
    { id: 'b', value: 3 },
  ];
  await Promise.all([add(1), add(2), other.queue('jobs').addBulk(bulk, { replace: true }), add(4)]);
  expect([(await queue.get('a'))?.value, (await queue.get('b'))?.value]).toEqual([4, 3]);
});

test('a replacement needs an ID', async () => {
  await using kafka = new Kafka('localhost:1');
  await expect(kafka.queue('jobs').add(1, { replace: true })).rejects.toThrow('needs an id');
});
