/** Tests bursts of queue calls that exceed the client's window and the leader's receipts. */
import { SeededRandom } from '@tidelog/base';
import { bytes, type Queue, type RequestEvent } from '@tidelog/client';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const replaceAll = (queue: Queue, count: number) =>
  Promise.all(range(count).map((index) => queue.add(index, { id: `${index}`, replace: true })));

function start(overrides: Record<string, string> = {}) {
  const cluster = new LinkedCluster(1, {
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    ...overrides,
  });
  const requests = { inFlight: 0, most: 0 };
  const isCounted = ({ api }: RequestEvent): boolean => /^(AddJobs|AlterQueue|ListJobs)$/.test(api.name);
  const requestListener = {
    onQueued(event: RequestEvent) {
      if (isCounted(event)) requests.most = Math.max(requests.most, ++requests.inFlight);
    },
    onCompleted: (event: RequestEvent) => void (requests.inFlight -= Number(isCounted(event))),
  };
  const kafka = cluster.client('application', { requestListener });
  return { cluster, kafka, queue: kafka.queue('jobs'), requests, link: cluster.sim.network.link('application', 'n1') };
}

test('a burst on a new queue succeeds although the leader keeps only 256 receipts', async () => {
  const { cluster, queue, requests } = start({ 'max.state.bytes': 'job_queues:4000' });
  await cluster.run(async () => {
    await Promise.all(
      range(1000).map((index) => (index % 2 === 0 ? queue.pause() : queue.setLimits({ concurrency: index }))),
    );
    expect(requests.most).toBe(200);
  });
});

test('bursts of bulks and of lookups are limited too, and the jobs keep their order', async () => {
  const { cluster, queue, requests } = start();
  await cluster.run(async () => {
    await queue.setUp();
    const added = await Promise.all(
      range(500).map((value) => (value % 2 === 0 ? queue.add(value) : queue.addBulk([{ value }, { value }]))),
    );
    const jobs = await Promise.all(added.flat().map(({ id }) => queue.get(id)));
    expect(requests.most).toBe(200);
    const first = await queue.list({ state: 'waiting', limit: 375 });
    const second = await queue.list({ state: 'waiting', limit: 375, after: first.next });
    expect([...first.jobs, ...second.jobs].map(({ id }) => id)).toEqual(jobs.map((job) => job?.id));
  });
});

test('the calls for one ID take effect in call order behind a burst', async () => {
  const { cluster, queue } = start();
  const random = new SeededRandom(1);
  await cluster.run(async () => {
    const burst = replaceAll(queue, 500);
    const model = new Map<string, number>();
    const expected: unknown[] = [];
    const calls = range(300).map((value) => {
      const id = `job-${random.below(30)}`;
      const exists = model.has(id);
      const method = random.below(3);
      if (method === 0) {
        model.delete(id);
        expected.push(exists ? 'waiting' : undefined);
        return queue.cancel(id);
      }
      const replace = method === 1;
      if (replace || !exists) model.set(id, value);
      expected.push({ id, isDuplicate: exists && !replace });
      return queue.add(value, { id, replace });
    });
    expect(await Promise.all(calls)).toEqual(expected);
    await burst;
    const ids = range(30).map((index) => `job-${index}`);
    const values = await Promise.all(ids.map(async (id) => (await queue.get(id))?.value));
    expect(values).toEqual(ids.map((id) => model.get(id)));
  });
});

test('a waiting call keeps its timeout, its signal and the value that it was given', async () => {
  const { cluster, kafka, queue, link } = start();
  await cluster.run(async () => {
    await queue.setUp();
    link.cut();
    const burst = replaceAll(queue, 300);
    const controller = new AbortController();
    const leaving = [{ timeoutMs: 1000 }, { signal: controller.signal }].flatMap((options) => [
      queue.cancel('0', options),
      queue.add(0, { id: 'withdrawn', replace: true, ...options }),
    ]);
    const value = Buffer.from('"given"');
    const kept = Promise.all([queue.cancel('kept'), kafka.queue('jobs', { value: bytes }).add(value, { id: 'kept' })]);
    value.fill(0);
    controller.abort('canceled');
    const timedOut = { reason: { code: 'TIMED_OUT' } };
    const canceled = { reason: 'canceled' };
    expect(await Promise.allSettled(leaving)).toMatchObject([timedOut, timedOut, canceled, canceled]);
    link.heal();
    await Promise.all([burst, kept]);
    const jobs = await Promise.all(['0', 'withdrawn', 'kept'].map((id) => queue.get(id)));
    expect(jobs.map((job) => job?.value)).toEqual([0, undefined, 'given']);
  });
});

test('calls that wait for a transaction do not block the calls for other jobs', async () => {
  const { cluster, kafka, queue } = start();
  await cluster.run(async () => {
    await queue.setUp();
    const jobs = range(250).map((value) => ({ key: `${value}`, value: '0' }));
    const { replaced } = await kafka.producer({ transactionalId: 'shop' }).transaction(async (transaction) => {
      await transaction.send('jobs', jobs);
      const calls = { replaced: replaceAll(queue, jobs.length) };
      await queue.add(0, { id: 'other', replace: true, timeoutMs: 5000 });
      return calls;
    });
    expect(await replaced).toHaveLength(jobs.length);
  });
});

test('waiting calls do not overtake those that retry after a restart', async () => {
  const { cluster, queue } = start();
  cluster.shape('application', 'n1', { rttMs: 20, mbitPerSecond: 1000 });
  await cluster.run(async () => {
    await queue.setUp();
    const ended: number[] = [];
    const calls = range(1000).map((index) => queue.cancel(`${index}`).then(() => ended.push(index)));
    await calls[250];
    cluster.sim.nodes[0]?.kill();
    await cluster.sleep(5000);
    cluster.sim.nodes[0]?.start();
    await Promise.all(calls);
    expect(Math.max(...ended.map((index, position) => position - index))).toBeLessThan(200);
  });
});

test('close sends the waiting calls while they progress, and rejects them when they stall', async () => {
  const { cluster, kafka, queue, link } = start();
  cluster.shape('application', 'n1', { rttMs: 300, mbitPerSecond: 1000 });
  await cluster.run(async () => {
    await queue.setUp();
    const calls = range(100).flatMap(() => [
      queue.add(0, { id: 'a', timeoutMs: 1e6 }),
      queue.cancel('a', { timeoutMs: 1e6 }),
    ]);
    const outcomes = Promise.allSettled(calls);
    const closed = kafka.close();
    // This takes 30 seconds, which is longer than close waits without progress.
    await calls[99];
    link.cut();
    const rest = (await outcomes).slice(101);
    expect(rest).toMatchObject(rest.map(() => ({ reason: { code: 'CLOSED' } })));
    await closed;
  });
});

const burstCalls: Record<string, (queue: Queue, id: string) => Promise<unknown>> = {
  addBulk: (queue) => queue.addBulk([{ value: 0 }, { value: 1 }]),
  replace: (queue, id) => queue.add(0, { id, replace: true }),
  cancel: (queue, id) => queue.cancel(id),
};

test.each(Object.entries(burstCalls))(
  'a burst of %s calls survives a restart just after it has overwritten receipts',
  async (_, call) => {
    const { cluster, queue } = start();
    cluster.shape('application', 'n1', { rttMs: 2, mbitPerSecond: 1000 });
    await cluster.run(async () => {
      await queue.setUp();
      const calls = range(17_500).map((index) => call(queue, `${index}`));
      const outcomes = Promise.allSettled(calls);
      await calls[17_000];
      cluster.sim.nodes[0]?.kill();
      await cluster.sleep(1000);
      cluster.sim.nodes[0]?.start();
      expect((await outcomes).filter(({ status }) => status === 'rejected').length).toBe(0);
    });
  },
);

test.each([1, 2])('%i adds of one request fail if the leader has forgotten it, and do not run again', async (count) => {
  const { cluster, queue } = start();
  const other = cluster.client('other').queue('jobs');
  await cluster.run(async () => {
    await queue.add('first');
    const responses = cluster.sim.network.link('n1', 'application');
    responses.cut();
    const outcomes = Promise.allSettled(range(count).map((id) => queue.add(0, { id: `${id}`, timeoutMs: 200_000 })));
    await cluster.sleep(1000);
    for (const id of range(count)) expect(await other.cancel(`${id}`)).toBe('waiting');
    await Promise.all(range(16_384).map(() => other.addBulk([{ value: 0 }, { value: 1 }])));
    await cluster.sleep(45_000);
    responses.heal();
    const reason = { code: 'TIMED_OUT', message: expect.stringContaining('no longer remembers') };
    expect(await outcomes).toMatchObject(range(count).map(() => ({ reason })));
    expect(await other.get('0')).toBeUndefined();
  });
});

test('adds that are awaited one by one survive a restart while another client overwrites receipts', async () => {
  const { cluster, kafka, link } = start();
  const other = cluster.client('other').queue('jobs');
  await cluster.run(async () => {
    await other.setUp();
    await Promise.all(range(16_384).map(() => other.addBulk([{ value: 0 }, { value: 1 }])));
    await kafka.queue('jobs').add('confirmed');
    link.cut();
    const added = kafka.queue('jobs').add('retried');
    await cluster.sleep(10);
    cluster.sim.nodes[0]?.kill();
    link.heal();
    await cluster.sleep(1000);
    cluster.sim.nodes[0]?.start();
    await added;
    expect(await other.describe()).toMatchObject({ waiting: 2 * 16_384 + 2 });
  });
});
