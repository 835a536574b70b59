import { Kafka, UnrecoverableError } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { printed } from '../testing/orders-cluster.ts';

let cluster: TestCluster;
let kafka: Kafka;
beforeAll(async () => {
  cluster = await createCluster({ topics: { orders: { records: ['a', 'b', 'c'].map((value) => ({ value })) } } });
  kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
});
afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

const run = (line: string): Promise<string> => printed(...line.split(' '), '--bootstrap-server', cluster.bootstrap);
const json = async (line: string): Promise<unknown> => JSON.parse(await run(`${line} --json`));

test('queues lists the counts and the dead jobs of a queue, and redrives them', async () => {
  const queue = kafka.queue<string>('emails');
  const { id } = await queue.add('first');
  await queue.add('second');
  await queue.add('later', { delayMs: 3_600_000 });
  const worker = queue.work(({ value }) => Promise.reject(new UnrecoverableError(`cannot send ${value}`)));
  await cluster.waitForGroup('emails');
  await worker.close();
  expect(await json('queues list')).toMatchObject([
    { name: 'emails', status: { waiting: 0, delayed: 1, dead: 2, workers: 0 } },
  ]);
  expect(await run('queues jobs emails --state dead')).toMatch(new RegExp(`${id} .* 1 +"first" +.*cannot send first`));
  await expect(run('queues redrive emails --id typo')).rejects.toThrow('has no dead job with ID typo');
  expect(await json(`queues redrive emails --id ${id}`)).toEqual({ redriven: 1 });
  expect(await json('queues jobs emails --state dead')).toMatchObject({ jobs: [{ value: '"second"' }] });
  await expect(run('queues pause orders')).rejects.toThrow('Cannot find queue orders');
});

test('queues changes the jobs, limits and schedules of a queue, and deletes it', async () => {
  await kafka.queue<string>('reports').addBulk(['a', 'b', 'c'].map((value) => ({ value, id: value })));
  await run('queues pause reports');
  await run('queues cancel reports a');
  await run('queues reschedule reports b --at 2100-01-01T00:00:00Z');
  await run('queues limit reports --rate 5/1000');
  await run('queues schedule reports daily --every-ms 86400000');
  expect(await json('queues purge reports --state waiting')).toEqual({ purged: 1 });
  expect(await run('queues get reports b')).toMatch(/delayed +2100-01-01/);
  expect(await run('queues describe reports')).toMatch(/\(paused\).*5 per 1 second.*Schedules: 1/s);
  expect(await run('queues schedules reports')).toMatch(/daily +every/);
  expect(await json('queues schedules reports --after daily')).toEqual({ schedules: [], next: null });
  await run('queues unschedule reports daily');
  await run('queues resume reports');
  expect(await json('queues describe reports')).toMatchObject({ status: { isPaused: false, schedules: 0 } });
  await run('queues delete reports');
  await expect.poll(() => kafka.listQueues(), { timeout: 30_000 }).not.toContain('reports');
});

test('queues retain keeps completed jobs, which are listed with their duration and return value', async () => {
  const queue = kafka.queue('thumbnails');
  await queue.add(1, { id: 'a' });
  await run('queues retain thumbnails --state completed --count 5');
  await using _ = queue.work(() => 'a.png');
  await cluster.waitForGroup('thumbnails');
  expect(await run('queues jobs thumbnails --state completed')).toMatch(/a +completed .* \d+ ms .*"a.png"/);
  expect(await run('queues describe thumbnails')).toMatch(/COMPLETED\/MIN.*Kept completed jobs: 1 \(count limit: 5/s);
});

test('queues add adds a job once per ID, or replaces it', async () => {
  const queue = kafka.queue('invoices');
  await queue.setUp();
  const add = 'queues add invoices --id a --value [1] --name send --priority 1 --delay-ms 3600000';
  expect(await run(add)).toBe('Added job a.');
  expect(await json(add)).toEqual({ id: 'a', isDuplicate: true });
  expect(await queue.get('a')).toMatchObject({ value: [1], name: 'send', priority: 1, state: 'delayed' });
  expect(await run('queues add invoices --id a --value [2] --replace')).toBe('Added job a.');
  expect(await queue.get('a')).toMatchObject({ value: [2], state: 'waiting' });
});

test('queues list shows counts that cannot be read as unknown', async () => {
  await kafka.queue('videos').add(1);
  using _ = cluster.intercept({ api: 'DescribeQueue', error: 'TOPIC_AUTHORIZATION_FAILED' });
  expect(await run('queues list videos')).toMatch(/videos( +unknown){8}/);
});

test('jobs are found by their data beyond the first page, and redriven by their error', async () => {
  const queue = kafka.queue<{ n: number }>('letters');
  await queue.addBulk(Array.from({ length: 600 }, (_, n) => ({ value: { n }, id: `job-${n}` })));
  expect(await run('queues jobs letters --filter value.n=599')).toMatch(/^[^\n]*\n\s*job-599 [^\n]*$/);
  await queue.purge();
  await queue.addBulk([1, 2, 3].map((n) => ({ value: { n }, id: `job-${n}` })));
  const fail = ({ id }: { id: string }) =>
    Promise.reject(new UnrecoverableError(id === 'job-2' ? '\nbounced' : 'timeout'));
  const worker = queue.work(fail, { onFailed: () => undefined });
  await expect.poll(async () => (await queue.describe())?.dead, { timeout: 60_000 }).toBe(3);
  await worker.close();
  expect(await run('queues jobs letters --state dead')).toContain('bounced');
  expect(await run('queues redrive letters --contains timeout --dry-run')).toContain('Would move 2 dead jobs');
  expect(await run('queues redrive letters --all --dry-run')).toContain('Would move 3 dead jobs');
  expect(await run('queues redrive letters --max 2 --dry-run')).toContain('Would move 2 dead jobs');
  expect(await run('queues redrive letters --contains nothing')).toContain('Moved 0 dead jobs');
  expect(await run('queues redrive letters --contains timeout')).toContain('Moved 2 dead jobs');
  expect((await Array.fromAsync(queue.dead())).map(({ id }) => id)).toEqual(['job-2']);
});

test.each(['--all', '--contains bounced'])('a redrive with %s prints its counts when it fails', async (selection) => {
  const queue = kafka.queue<number>(`partial${selection.split(' ')[0]}`);
  await queue.addBulk(Array.from({ length: 1001 }, (_, value) => ({ value })));
  const fail = () => Promise.reject(new UnrecoverableError('bounced'));
  const worker = queue.work(fail, { concurrency: 100, onFailed: () => undefined });
  await expect.poll(async () => (await queue.describe())?.dead, { timeout: 60_000 }).toBe(1001);
  await worker.close();
  using error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  using _ = cluster.intercept({ api: 'AlterQueue', error: 'TOPIC_AUTHORIZATION_FAILED' });
  await expect(run(`queues redrive ${queue.name} ${selection}`)).rejects.toThrow();
  expect(error).toHaveBeenCalledWith('Moved 0 of 1001 dead jobs: 1 remaining, 1000 unconfirmed.');
});

test('Ctrl-C stops a redrive after the request in flight, and reports the exact counts', async () => {
  const queue = kafka.queue<number>('interrupted');
  await queue.addBulk(Array.from({ length: 1001 }, (_, value) => ({ value })));
  const fail = () => Promise.reject(new UnrecoverableError('bounced'));
  const worker = queue.work(fail, { concurrency: 100, onFailed: () => undefined });
  await expect.poll(async () => (await queue.describe())?.dead, { timeout: 60_000 }).toBe(1001);
  await worker.close();
  const interrupt = (event: string | symbol, listener: () => void): void => {
    if (event === 'SIGINT') queueMicrotask(listener);
  };
  process.on('newListener', interrupt);
  const redriving = run('queues redrive interrupted --all').finally(() => process.off('newListener', interrupt));
  await expect(redriving).rejects.toThrow('interrupted. Moved 1000 of 1001 dead jobs: 1 remaining');
  expect(await queue.describe()).toMatchObject({ dead: 1, waiting: 1000 });
});

test('a search lists at most --max jobs, and its next page has the remaining matches', async () => {
  const values = ['red', 'blue', 'red', 'blue', 'red'];
  await kafka.queue<string>('paint').addBulk(values.map((value, n) => ({ value, id: `job-${n}` })));
  const command = 'queues jobs paint --contains red --max 2 --json';
  const first = JSON.parse(await run(command)) as { next: string };
  expect(first).toMatchObject({ jobs: [{ id: 'job-0' }, { id: 'job-2' }] });
  const second: unknown = JSON.parse(await run(`${command} --after ${first.next}`));
  expect(second).toMatchObject({ jobs: [{ id: 'job-4' }], next: null });
});
