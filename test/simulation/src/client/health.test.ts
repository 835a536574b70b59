/** Tests `kafka.health()` with blocked writes, and with honest load that must not be reported. */
import { string, topic, type Kafka, type Queue } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

/** `orders` has one record. `bills` has two replicas, and rejects writes unless both are in sync. */
async function start() {
  const cluster = new LinkedCluster(3);
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_: object, message = '') => void warnings.push(message) };
  const kafka = cluster.client('application', { logger });
  await cluster.run(async () => {
    await cluster.sleep(5000);
    const bills = { assignment: [[1, 3]], config: { 'min.insync.replicas': 2 } };
    await kafka.admin.createTopics({ orders: { assignment: [[1, 2]] }, bills, wide: { partitions: 12 } });
    await cluster.client('operator').admin.createTopics({ unseen: { partitions: 1 } });
    await kafka.producer().send('orders', { value: 'order' });
    await kafka.queue('jobs').setUp();
  });
  const links = ['n1', 'n2', 'n3'].map((host) => cluster.sim.network.link('application', host));
  /** Returns the problems of every second. */
  const watch = async (seconds: number): Promise<string[]> => {
    const seen: string[] = [];
    for (let second = 0; second < seconds; second++) {
      await cluster.sleep(1000);
      seen.push(kafka.health().problems.join('; '));
    }
    return seen;
  };
  const cut = (): void => links.forEach((link) => link.cut());
  const heal = (): void => links.forEach((link) => link.heal());
  return { cluster, kafka, warnings, watch, cut, heal };
}

const numbers = Array.from({ length: 200 }, (_, index) => index);
const retry = (call: () => Promise<unknown>): Promise<unknown> => call().catch(() => retry(call));

test('a send that a partition rejects is reported without a gap, while other partitions progress', async () => {
  const { cluster, kafka, warnings, watch } = await start();
  await cluster.run(async () => {
    cluster.sim.nodes[2]?.kill();
    await cluster.sleep(30_000);
    const producer = kafka.producer({ deliveryTimeoutMs: 30_000 });
    const sent = retry(() => producer.send('bills', { value: 'x' }));
    for (let second = 0; second < 50; second++)
      void cluster.sleep(1000 * second).then(() => producer.send('orders', { value: 'x' }));
    expect((await watch(9)).join('')).toBe('');
    await watch(3);
    expect(warnings).toEqual([expect.stringMatching(/^Sending to bills has been blocked.*NOT_ENOUGH_REPLICAS/)]);
    for (const problems of await watch(40)) expect(problems).toMatch(/^Sending to bills.*NOT_ENOUGH_REPLICAS/);
    cluster.sim.nodes[2]?.start();
    await sent;
    expect(kafka.health()).toEqual({ isHealthy: true, problems: [] });
  });
});

type Call = (kafka: Kafka, cut: () => void) => Promise<unknown>;
const calls: Record<string, Call> = {
  'Sending to orders has been blocked': async (kafka, cut) => {
    const producer = kafka.producer();
    await producer.send('orders', { value: 'x' }).then(cut);
    await producer.send('orders', { value: 'x' });
  },
  "no broker has returned the topic's metadata": (kafka, cut) => {
    cut();
    return kafka.producer().send('unseen', { value: 'x' });
  },
  'Adding jobs to queue jobs has been blocked': (kafka, cut) => (cut(), kafka.queue('jobs').add(1)),
  'Adding jobs to queue jobs has failed': (kafka, cut) => {
    cut();
    return retry(() => kafka.queue('jobs').add(1, { timeoutMs: 2000 }));
  },
  'Scheduling jobs in queue jobs has been blocked': (kafka, cut) => {
    cut();
    return kafka.queue('jobs').schedule('tick', 1, { everyMs: 60_000 });
  },
  'Changing queue jobs has been blocked': (kafka, cut) => (cut(), kafka.queue('jobs').cancel('a')),
  'The begin of a transaction of shop': (kafka, cut) => {
    cut();
    return kafka.producer({ transactionalId: 'shop' }).transaction(() => undefined);
  },
  'The commit of a transaction of shop': (kafka, cut) =>
    kafka.producer({ transactionalId: 'shop' }).transaction((one) => one.send('orders', { value: 'x' }).then(cut)),
  'Consumer of group billing: The offset commit': async (kafka, cut) => {
    await using consumer = kafka.consumer({ group: 'billing', topics: ['orders'], partitions: [0], commit: 'manual' });
    for await (const message of consumer) {
      cut();
      return await consumer.commit(message);
    }
  },
};

test.each(Object.entries(calls))('an outage is reported until it ends: %s', async (problem, call) => {
  const { cluster, kafka, watch, cut, heal } = await start();
  await cluster.run(async () => {
    const done = call(kafka, cut);
    expect((await watch(25)).at(-1)).toContain(problem);
    heal();
    await done;
    expect(kafka.health().problems).toEqual([]);
  });
});

test('sends that keep failing at once are reported until a minute after the last', async () => {
  const { cluster, kafka, watch } = await start();
  await cluster.run(async () => {
    const producer = kafka.producer();
    for (const expected of [
      '',
      '',
      expect.stringMatching(/^Sending to orders has failed 3 times.*INVALID_TIMESTAMP/),
    ]) {
      await expect(producer.send('orders', { value: 'x', timestamp: 2 ** 50 })).rejects.toThrow('INVALID_TIMESTAMP');
      expect((await watch(6)).at(-1)).toEqual(expected);
    }
    expect((await watch(55)).at(-1)).toBe('');
  });
});

test('invalid cron expressions are not reported', async () => {
  const { cluster, kafka, watch } = await start();
  await cluster.run(async () => {
    for (let count = 0; count < 2; count++) {
      await expect(kafka.queue('jobs').schedule('tick', 1, { cron: '99 * * * *' })).rejects.toThrow('INVALID_REQUEST');
      expect((await watch(11)).join('')).toBe('');
    }
  });
});

test('a serializer that hangs is reported', async () => {
  const { cluster, kafka, watch } = await start();
  await cluster.run(async () => {
    const value = { ...string, serialize: () => cluster.sleep(15_000).then(() => Buffer.from('x')) };
    void kafka.producer().send(topic('orders', { value }), { value: 'x' });
    expect((await watch(12)).at(-1)).toContain('a serializer is pending');
    expect((await watch(5)).at(-1)).toBe('');
  });
});

test('a part that an error has stopped is reported until it is closed', async () => {
  const { cluster, kafka } = await start();
  await cluster.run(async () => {
    const producer = kafka.producer({ transactionalId: 'shop' });
    const fence = () => kafka.producer({ transactionalId: 'shop' }).transaction(() => undefined);
    const worker = kafka.queue('orders').work(() => undefined);
    await kafka.admin.alterConsumerGroupOffsets('taken', { orders: 'earliest' });
    const consumer = kafka.shareConsumer({ group: 'taken', topics: ['orders'] });
    const fenced = producer.transaction((one) => one.send('orders', { value: 'x' }).then(fence));
    await Promise.allSettled([fenced, worker.closed, consumer.run(() => undefined)]);
    expect(kafka.health().problems).toEqual([
      expect.stringMatching(/^A producer has stopped.*PRODUCER_FENCED/),
      expect.stringMatching(/^Share consumer of group taken: The consumer has stopped/),
      expect.stringMatching(/^Worker of queue orders: The worker has stopped/),
    ]);
    await Promise.all([producer.close(), worker.close(), consumer.close()]);
    expect(kafka.health().problems).toEqual([]);
  });
});

test('slow handlers, slow transaction callbacks and lingering records are not reported', async () => {
  const { cluster, kafka, warnings, watch } = await start();
  await cluster.run(async () => {
    const slow = () => cluster.sleep(25_000);
    const producer = kafka.producer({ transactionalId: 'shop' });
    await kafka.queue('jobs').add(1);
    kafka.queue('jobs').work(() => producer.transaction(slow));
    void kafka.consumer({ group: 'billing', topics: ['orders'] }).run(() => producer.transaction(slow));
    void kafka.producer({ lingerMs: 30_000 }).send('bills', { value: 'x' });
    expect([(await watch(60)).join(''), warnings]).toEqual(['', []]);
  });
});

test.each<[string, (kafka: Kafka, value: Buffer) => Promise<unknown>]>([
  ['one record', (kafka, value) => kafka.producer().send('orders', { value: Buffer.concat(Array(60).fill(value)) })],
  [
    'many partitions',
    (kafka, value) =>
      kafka.producer().send(
        'wide',
        numbers.map((n) => ({ key: `${n}`, value })),
      ),
  ],
  ['jobs', (kafka, value) => kafka.queue('jobs').addBulk(numbers.slice(0, 60).map(() => ({ value: String(value) })))],
])('a slow link is not reported: %s', async (_, write) => {
  const { cluster, kafka, watch } = await start();
  for (const host of ['n1', 'n2', 'n3']) cluster.shape('application', host, { rttMs: 300, mbitPerSecond: 0.128 });
  await cluster.run(async () => {
    const startedAt = cluster.now;
    const tookMs = write(kafka, Buffer.alloc(10_000, 'x')).then(() => cluster.now - startedAt);
    expect((await watch(60)).join('')).toBe('');
    expect(await tookMs).toBeGreaterThan(25_000);
  });
});

test.each([
  { when: 'it was canceled', isCanceled: true, transactionTimeoutMs: 60_000, waiterLeaves: false },
  { when: 'a waiting call times out', isCanceled: false, transactionTimeoutMs: 5000, waiterLeaves: false },
  { when: 'the waiting calls have signals', isCanceled: false, transactionTimeoutMs: 5000, waiterLeaves: true },
])('a hung callback is reported once it blocks a call: $when', async (row) => {
  const { isCanceled, transactionTimeoutMs, waiterLeaves } = row;
  const { cluster, kafka, warnings, watch } = await start();
  await cluster.run(async () => {
    const producer = kafka.producer({ transactionalId: 'billing', transactionTimeoutMs });
    const query = Promise.withResolvers<void>();
    const ofHung = new AbortController();
    const ofWaiter = new AbortController();
    const hung = Promise.allSettled([producer.transaction(() => query.promise, { signal: ofHung.signal })]);
    await cluster.sleep(5000);
    if (isCanceled) ofHung.abort();
    expect((await watch(30)).join('')).toBe('');
    const waiter = Promise.allSettled([producer.transaction(() => undefined, { signal: ofWaiter.signal })]);
    await cluster.sleep(1000);
    if (waiterLeaves) ofWaiter.abort();
    expect((await watch(12)).at(-1)).toMatch(/^The next transaction of billing has been blocked.*callback/);
    expect(warnings).toEqual([expect.stringMatching(/^The next transaction of billing/)]);
    query.resolve();
    await Promise.all([hung, waiter]);
    expect(await watch(1)).toEqual(['']);
  });
});

const slowFetch = { maxFetchWaitMs: 15_000, minFetchBytes: 1_000_000 };
const slowHeartbeat = { protocol: 'classic', heartbeatIntervalMs: 15_000, sessionTimeoutMs: 60_000 } as const;
const subscription = { group: 'billing', topics: ['orders'] };

test.each<[string, (kafka: Kafka) => Promise<{ run(handler: () => void): Promise<void> }>]>([
  ['fetch wait', (kafka) => Promise.resolve(kafka.consumer({ ...subscription, ...slowFetch }))],
  ['heartbeat interval', (kafka) => Promise.resolve(kafka.consumer({ ...subscription, ...slowHeartbeat }))],
  [
    'heartbeat interval that the coordinator sets',
    async (kafka) => {
      await kafka.admin.alterConfig({ group: 'billing' }, { 'consumer.heartbeat.interval.ms': 15_000 });
      return kafka.consumer(subscription);
    },
  ],
  [
    'heartbeat interval of a share group',
    async (kafka) => {
      await kafka.admin.alterConfig({ group: 'billing' }, { 'share.heartbeat.interval.ms': 15_000 });
      return kafka.shareConsumer(subscription);
    },
  ],
])('a long %s is not reported, but an outage is', async (_, create) => {
  const { cluster, kafka, watch, cut } = await start();
  await cluster.run(async () => {
    void (await create(kafka)).run(() => undefined);
    expect((await watch(50)).join('')).toBe('');
    cut();
    expect((await watch(27)).at(-1)).toContain('No response from the coordinator');
  });
});

test("a health check evaluates the client's problems once, however many parts the client has", async () => {
  const { cluster, kafka } = await start();
  await cluster.run(async () => {
    await kafka
      .queue('jobs')
      .work(() => undefined)
      .ready();
    await kafka.table(topic('prices', { key: string }), { create: true });
    void kafka.consumer(subscription).run(() => undefined);
    void kafka.shareConsumer({ ...subscription, group: 'mailer' }).run(() => undefined);
    let evaluations = 0;
    kafka.cluster.problems.set('counted', () => `evaluation ${++evaluations}`);
    expect([kafka.health().problems, evaluations]).toEqual([['evaluation 1'], 1]);
  });
});

test.each<[string, (queue: Queue, signal: AbortSignal) => Promise<unknown>]>([
  ['add', (queue, signal) => queue.add(1, { signal })],
  ['shared adds', (queue, signal) => Promise.all([queue.add(1, { signal }), queue.add(2, { signal })])],
  ['replace', (queue, signal) => queue.add(1, { id: 'a', replace: true, signal })],
  ['cancel', (queue, signal) => queue.cancel('a', { signal })],
])('a canceled call neither counts as a failure nor clears a problem: %s', async (_, call) => {
  const { cluster, kafka, watch, cut, heal } = await start();
  const queue = kafka.queue('jobs');
  const cancelAfter = async (ms: number): Promise<void> => {
    const controller = new AbortController();
    const rejected = expect(call(queue, controller.signal)).rejects.toBe('canceled');
    if (ms > 0) await cluster.sleep(ms);
    controller.abort('canceled');
    await rejected;
  };
  await cluster.run(async () => {
    for (let count = 0; count < 3; count++) {
      await cancelAfter(0);
      expect((await watch(11)).join('')).toBe('');
    }
    cut();
    for (let count = 0; count < 3; count++) await cancelAfter(4000);
    for (const problems of await watch(5)) expect(problems).toMatch(/^[^;]* queue jobs has been blocked[^;]*$/);
    heal();
    await call(queue, new AbortController().signal);
    expect(kafka.health().problems).toEqual([]);
    cut();
    await cancelAfter(11_000);
    expect((await watch(62)).at(-1)).toBe('');
  });
});
