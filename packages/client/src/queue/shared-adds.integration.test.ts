/** Tests that concurrent calls of `queue.add` share requests, and that each call keeps its own outcome. */
import { must, silentLogger } from '@tidelog/base';
import { AddJobs, type RequestOf } from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { bytes, Kafka, routeTo, type AddedJob, type KafkaError, type Queue, type RequestEvent } from '../index.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster();
const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const tooManyHeaders = { headers: range(200).map((index) => [`${index}`, ''] as const) };

/** Creates a client that records its AddJobs requests. */
function connect({ bootstrap }: TestCluster = shared.servers) {
  const sent: RequestOf<typeof AddJobs>[] = [];
  const onSent = ({ api, request }: RequestEvent): void => {
    if (api === AddJobs) sent.push(request as RequestOf<typeof AddJobs>);
  };
  const options = { logger: silentLogger, retryBackoffMs: 10, retryBackoffMaxMs: 50, requestListener: { onSent } };
  const kafka = new Kafka({ brokers: bootstrap, ...options });
  return { kafka, sent, [Symbol.asyncDispose]: () => kafka.close() };
}

const outcomeOf = (adding: Promise<AddedJob>): Promise<string> =>
  adding.then(
    ({ isDuplicate }) => (isDuplicate ? 'duplicate' : 'added'),
    (error: KafkaError) => error.code,
  );

async function valuesOf<Value>(queue: Queue<Value>): Promise<unknown[]> {
  const { jobs } = await queue.list({ state: 'waiting', limit: 500 });
  return jobs.map(({ value }) => value);
}

test('concurrent calls share a request, also with their own signals and timeouts', async () => {
  await using client = connect();
  const add = (value: number) =>
    client.kafka.queue('many').add(value, { signal: new AbortController().signal, timeoutMs: 60_000 + value });
  await add(0);
  client.sent.length = 0;
  await Promise.all(range(600).map(add));
  expect(client.sent).toHaveLength(2);
  expect(await client.kafka.queue('many').describe()).toMatchObject({ waiting: 601 });
});

test('jobs keep their call order across shared, rejected, large, bulk and replacing calls', async () => {
  await using client = connect();
  const queue = client.kafka.queue<string>('order');
  await queue.add('0');
  await Promise.allSettled([
    queue.add('1'),
    queue.add('rejected', tooManyHeaders),
    queue.add('2'),
    queue.addBulk([{ value: '3' }, { value: '4' }]),
    queue.add('5'),
    queue.add('6'.repeat(100_000)),
    queue.add('7'),
    queue.add('8', { id: 'replacing', replace: true }),
    queue.add('9'),
  ]);
  expect((await valuesOf(queue)).map((value) => String(value)[0]).join('')).toBe('0123456789');
});

test.for(['once', 'retried'])('each call gets its own result and error, if the request is %s', async (name) => {
  await using client = connect();
  const queue = client.kafka.queue<string>(name);
  await queue.add('old', { id: 'old' });
  await client.kafka.admin.alterConfig({ topic: name }, { 'max.message.bytes': 5000 });
  await expect.poll(() => outcomeOf(queue.add('x'.repeat(6000), { id: 'old' }))).toBe('MESSAGE_TOO_LARGE');
  client.sent.length = 0;
  if (name === 'retried') shared.servers.intercept({ api: 'AddJobs', times: 1, disconnect: 'after' });
  const calls = [
    queue.add('generated'),
    queue.add('x'.repeat(6000)),
    queue.add('again', { id: 'old' }),
    queue.add('new', { id: 'new' }),
    queue.add('invalid', tooManyHeaders),
    queue.add('again', { id: 'new' }),
  ];
  const outcomes = await Promise.all(calls.map(outcomeOf));
  expect(outcomes).toEqual(['added', 'MESSAGE_TOO_LARGE', 'duplicate', 'added', 'INVALID_RECORD', 'duplicate']);
  expect(await valuesOf(queue)).toEqual(['old', 'generated', 'new']);
  // The last call waits for the earlier one with its ID, and the others share a request.
  expect(new Set(client.sent.map(({ requestId }) => requestId)).size).toBe(2);
});

test('a late attempt adds neither a finished job nor one that was rejected', async () => {
  await using client = connect();
  const { kafka, sent } = client;
  const queue = kafka.queue<string>('late');
  await queue.setUp();
  await kafka.admin.alterConfig({ topic: 'late' }, { 'max.message.bytes': 5000 });
  const addLarge = () => outcomeOf(queue.add('x'.repeat(6000), { id: 'large', delayMs: 600_000 }));
  await expect.poll(addLarge).toBe('MESSAGE_TOO_LARGE');
  await queue.cancel('large');
  const [{ id }] = await Promise.all([queue.add('finished'), addLarge()]);
  const request = must(sent.at(-1));
  await queue.cancel(id);
  await kafka.admin.alterConfig({ topic: 'late' }, { 'max.message.bytes': 50_000 });
  await expect.poll(addLarge).toBe('added');
  await queue.cancel('large');
  expect(await kafka.cluster.request(routeTo.broker(1), AddJobs, request)).toMatchObject({
    rejected: [{ jobIndex: 1 }],
  });
  expect(await queue.describe()).toMatchObject({ waiting: 0, delayed: 0 });
});

test('a call that times out or is canceled leaves the retries, and the others continue', async () => {
  await using client = connect();
  const queue = client.kafka.queue<string>('leaving');
  await queue.setUp();
  using outage = shared.servers.intercept({ api: 'AddJobs', error: 'NOT_ENOUGH_REPLICAS' });
  const controller = new AbortController();
  const timedOut = outcomeOf(queue.add('timed out', { timeoutMs: 50 }));
  const canceled = queue.add('canceled', { signal: controller.signal });
  const patient = queue.add('patient');
  expect(await timedOut).toBe('TIMED_OUT');
  controller.abort(new Error('canceled by the caller'));
  await expect(canceled).rejects.toThrow('canceled by the caller');
  // An attempt that was already sent may take effect, so the outage outlasts it.
  const { length } = client.sent;
  await expect.poll(() => client.sent.length).toBeGreaterThan(length);
  outage.remove();
  await patient;
  expect(await valuesOf(queue)).toEqual(['patient']);
});

test('a call that is canceled before its request is sent adds no job', async () => {
  await using client = connect();
  const queue = client.kafka.queue<string>('unsent');
  const controller = new AbortController();
  const calls = [queue.add('canceled', { signal: controller.signal }), queue.add('kept')];
  controller.abort();
  expect(await Promise.allSettled(calls)).toMatchObject([{ reason: { name: 'AbortError' } }, { status: 'fulfilled' }]);
  expect(await valuesOf(queue)).toEqual(['kept']);
});

test('a job whose ID an open transaction holds does not delay the others in its request', async () => {
  await using client = connect();
  const queue = client.kafka.queue<string>('reserved');
  const { blocked } = await client.kafka.producer({ transactionalId: 'open' }).transaction(async (transaction) => {
    const { id } = await queue.add('transactional', { transaction });
    const adding = outcomeOf(queue.add('again', { id }));
    await queue.add('free');
    return { blocked: adding };
  });
  expect(await blocked).toBe('duplicate');
});

test('a queue that fills up rejects only the new jobs that do not fit, and stores nothing for them', async () => {
  await using cluster = await createCluster({ settings: { 'max.state.bytes': 'job_queues:200000' } });
  await using client = connect(cluster);
  const queue = client.kafka.queue('full');
  const addAll = (from: number, count: number) =>
    Promise.all(range(count).map((index) => outcomeOf(queue.add(index, { id: `${from + index}` }))));
  const outcomes = await addAll(0, 3000);
  const added = outcomes.filter((outcome) => outcome === 'added').length;
  expect(new Set(outcomes)).toEqual(new Set(['added', 'POLICY_VIOLATION']));
  expect(await queue.describe()).toMatchObject({ waiting: added });
  const mixed = [`${outcomes.indexOf('added')}`, 'new job'].map((id) => outcomeOf(queue.add(0, { id })));
  expect(await Promise.all(mixed)).toEqual(['duplicate', 'POLICY_VIOLATION']);
  const logEnd = () => client.kafka.admin.listOffsets({ full: 'latest' });
  const before = await logEnd();
  await addAll(3000, 10);
  expect(await logEnd()).toEqual(before);
});

test('a caller can reuse its buffers as soon as add has returned', async () => {
  await using client = connect();
  const queue = client.kafka.queue('buffers', { value: bytes });
  const buffer = Buffer.alloc(1);
  await Promise.all(['a', 'b'].map((text) => queue.add(buffer.fill(text), { headers: { copy: buffer } })));
  const { jobs } = await queue.list({ state: 'waiting' });
  expect(jobs.map(({ value, headers }) => `${String(value)}${String(headers.get('copy'))}`)).toEqual(['aa', 'bb']);
});
