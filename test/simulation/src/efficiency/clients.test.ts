/** Tests that clients use the capacity of distant and slow links, and send each byte once. */
import type { Kafka, KafkaOptions } from '@tidelog/client';
import { must, silentLogger } from '@tidelog/base';
import { describe, expect, test } from 'vitest';
import { LinkedCluster, type LinkShape } from './linked-cluster.ts';

const distant = { rttMs: 60, mbitPerSecond: 100 };
const slow = { rttMs: 300, mbitPerSecond: 0.128 };
const proxied = { ...slow, windowBytes: 4_000_000 };
const overrides = {
  'group.initial.rebalance.delay.ms': '0',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
};

const recordsOf = (count: number, bytes: number) =>
  Array.from({ length: count }, (_, index) => ({ key: `${index}`, value: Buffer.alloc(bytes) }));

/** Starts a broker with the topic `t`, a client beside it, and a client at the other end of the link. */
async function start(shape: LinkShape, partitions = 1, options: Partial<KafkaOptions> = {}) {
  const cluster = new LinkedCluster(1, overrides);
  const near = cluster.client('near');
  const far = cluster.client('far', options);
  const { forth, back } = cluster.shape('far', 'n1', shape);
  await cluster.run(() => near.admin.createTopics({ t: { partitions } }));
  /** Runs a program that transfers `bytes` of payload. */
  const measure = async (bytes: number, program: () => Promise<unknown>) => {
    const startedAt = cluster.now;
    const before = forth.sentBytes + back.sentBytes;
    await cluster.run(program);
    const ms = cluster.now - startedAt;
    const sentPerByte = (forth.sentBytes + back.sentBytes - before) / bytes;
    return { ms, sentPerByte, linkShare: bytes / ms / (125 * shape.mbitPerSecond) };
  };
  return { cluster, near, far, forth, back, measure };
}

describe('a transfer that takes longer than the request timeout', () => {
  test('is uploaded once, and so is the request behind it', async () => {
    const { cluster, far, measure } = await start(slow);
    const producer = far.producer();
    await cluster.run(() => producer.send('t', { value: 'first' }));
    const { sentPerByte } = await measure(1_400_000, () => producer.send('t', recordsOf(2, 700_000)));
    expect(sentPerByte).toBeLessThan(1.05);
  });

  test('is uploaded by the second attempt if a proxy hides its progress', async () => {
    const { far, measure } = await start(proxied);
    const { sentPerByte } = await measure(550_000, () => far.producer().send('t', recordsOf(1, 550_000)));
    expect(sentPerByte).toBeLessThan(2.05);
  });

  test('is downloaded once, by a consumer that stays healthy', async () => {
    const { cluster, near, far, measure } = await start(slow);
    await cluster.run(() => near.producer().send('t', recordsOf(1, 700_000)));
    const consumer = far.consumer({ topics: ['t'], stopAtEnd: true });
    const health = cluster.sleep(35_000).then(() => consumer.health());
    const { sentPerByte } = await measure(700_000, () => consumer.run(() => undefined));
    expect((await health).problems).toEqual([]);
    expect(sentPerByte).toBeCloseTo(1, 1);
  });

  test('still ends after the delivery timeout', async () => {
    const { far, measure } = await start(slow, 1, { requestTimeoutMs: 3000 });
    const send = () => far.producer({ deliveryTimeoutMs: 5000 }).send('t', recordsOf(1, 700_000));
    const { ms } = await measure(0, () => expect(send()).rejects.toMatchObject({ code: 'TIMED_OUT' }));
    expect(ms).toBeLessThan(10_000);
  });

  test('times out one request timeout after the link fails', async () => {
    const failed = Promise.withResolvers<unknown>();
    const { cluster, far, forth, measure } = await start(slow, 1, {
      requestListener: { onCompleted: ({ error }) => void (error !== undefined && failed.resolve(error)) },
    });
    await cluster.run(() => Promise.race([far.producer().send('t', recordsOf(1, 700_000)), cluster.sleep(10_000)]));
    forth.cut();
    const { ms } = await measure(0, () => failed.promise);
    expect(ms / 1000).toBeCloseTo(30, 0);
  });
});

type Send = (records: ReturnType<typeof recordsOf>) => Promise<unknown>;

const senders: Record<string, (kafka: Kafka) => Send> = {
  'single records': (kafka) => {
    const producer = kafka.producer();
    return (records) => Promise.all(records.map((record) => producer.send('t', record)));
  },
  'an array': (kafka) => {
    const producer = kafka.producer();
    return (records) => producer.send('t', records);
  },
  'atomic groups, as @tidelog/kafkajs sends them': (kafka) => {
    const producer = kafka.producer();
    const atomicOf = (index: number) => (index % 4 === 0 ? 'first' : 'next');
    return (records) => Promise.all(records.map((one, at) => producer.send('t', { ...one, atomic: atomicOf(at) })));
  },
  'a transaction': (kafka) => {
    const producer = kafka.producer({ transactionalId: 'id' });
    return (records) => producer.transaction((open) => Promise.all(records.map((record) => open.send('t', record))));
  },
  'queue jobs': (kafka) => (records) =>
    kafka.queue('jobs').addBulk(records.map(({ value }) => ({ value: 'x'.repeat(value.length) }))),
};

test.for(Object.entries(senders))('a backlog of %s fills a distant link', async ([, senderOf]) => {
  const { cluster, far, measure } = await start(distant);
  const send = senderOf(far);
  await cluster.run(() => send(recordsOf(1, 10)));
  const { linkShare, sentPerByte } = await measure(10_000_000, () => send(recordsOf(1000, 10_000)));
  expect(linkShare).toBeGreaterThan(0.75);
  expect(sentPerByte).toBeLessThan(1.05);
});

test.for([1, 12])('a producer fills a slow link behind a proxy, with %i partitions', async (partitions) => {
  const { far, measure } = await start(proxied, partitions);
  const { linkShare } = await measure(1_500_000, () => far.producer().send('t', recordsOf(300, 5000)));
  expect(linkShare).toBeGreaterThan(0.9);
});

describe('a producer that limits only its retries, as that of @tidelog/kafkajs does', () => {
  const options = { deliveryTimeoutMs: Infinity, retryTimeoutMs: 39_000 };

  test.for([
    { partitions: 24, count: 400, bytes: 5000 },
    { partitions: 1, count: 3, bytes: 700_000 },
  ])('delivers $count records over a slow link that breaks once', async ({ partitions, count, bytes }) => {
    const { cluster, far } = await start(slow, partitions);
    void cluster.sleep(50_000).then(() => cluster.sim.network.resetSome(must(cluster.sim.nodes[0]?.owner), 1));
    expect(await cluster.run(() => far.producer(options).send('t', recordsOf(count, bytes)))).toHaveLength(count);
  });

  test.for(['silent', 'down'])('times out if the broker is %s', async (state) => {
    const { cluster, far, forth, measure } = await start(slow);
    const producer = far.producer(options);
    await cluster.run(() => producer.send('t', { value: 'first' }));
    if (state === 'silent') forth.cut();
    else cluster.sim.nodes[0]?.kill();
    const send = () => producer.send('t', recordsOf(100, 5000));
    const { ms } = await measure(0, () => expect(send()).rejects.toMatchObject({ code: 'TIMED_OUT' }));
    expect(ms / 1000).toBeCloseTo(40, -1);
  });

  test('delivers a backlog of 100 partitions over a slow link that breaks repeatedly', async () => {
    const { cluster, far } = await start(slow, 100);
    const reset = () => cluster.sim.network.resetSome(must(cluster.sim.nodes[0]?.owner), 1);
    for (const ms of [20_000, 65_000, 110_000]) void cluster.sleep(ms).then(reset);
    expect(await cluster.run(() => far.producer(options).send('t', recordsOf(400, 5000)))).toHaveLength(400);
  });

  test.for(['silent', 'down'])('fails only the 100 partitions of the one broker that is %s', async (state) => {
    const cluster = new LinkedCluster(3);
    const far = cluster.client('far');
    const producer = far.producer(options);
    const { forth } = cluster.shape('far', 'n3', distant);
    cluster.shape('far', 'n1', slow);
    await cluster.run(async () => {
      await cluster.sleep(5000);
      const assignment = Array.from({ length: 100 }, () => [3]);
      await far.admin.createTopics({ lost: { assignment }, t: { assignment: [[1], [2]] } });
      await producer.send('lost', recordsOf(500, 1));
      if (state === 'silent') forth.cut();
      else cluster.sim.nodes[2]?.kill();
      const startedAt = cluster.now;
      const healthy = producer.send('t', recordsOf(320, 5000));
      const sends = recordsOf(1000, 5000).map((record) => producer.send('lost', record));
      await Promise.all(sends.map((send) => expect(send).rejects.toMatchObject({ code: 'TIMED_OUT' })));
      expect((cluster.now - startedAt) / 1000).toBeCloseTo(40, -1);
      expect(await healthy).toHaveLength(320);
    });
  });

  /** Starts a leader behind a slow link that returns NOT_ENOUGH_REPLICAS for the topic `bad`. */
  async function startRejecting(partitions: number) {
    const cluster = new LinkedCluster(3);
    const { admin } = cluster.client('near');
    const producer = cluster.client('far').producer(options);
    cluster.shape('far', 'n1', slow);
    await cluster.run(async () => {
      await cluster.sleep(5000);
      const assignment = Array.from({ length: partitions }, () => [1, 3]);
      await admin.createTopics({ bad: { assignment, config: { 'min.insync.replicas': 2 } }, t: { assignment: [[1]] } });
      await producer.send('bad', { value: 'first' });
      cluster.sim.nodes[2]?.kill();
      await cluster.sleep(15_000);
    });
    return { cluster, producer, startedAt: cluster.now };
  }

  test('times out if a slow leader returns errors for 40 partitions', async () => {
    const { cluster, producer, startedAt } = await startRejecting(40);
    const sends = recordsOf(500, 5000).map((record) => producer.send('bad', record).catch(() => cluster.now));
    const seconds = (await cluster.run(() => Promise.all(sends))).map((at) => (Number(at) - startedAt) / 1000);
    expect(Math.min(...seconds)).toBeCloseTo(40, -1);
    // The requests in flight take another 20 seconds.
    expect(Math.max(...seconds)).toBeLessThan(65);
  });

  test('times out for a failing partition while the backlog of another continues', async () => {
    const { cluster, producer, startedAt } = await startRejecting(1);
    const healthy = producer.send('t', recordsOf(300, 5000));
    await cluster.run(() => expect(producer.send('bad', { value: 'x' })).rejects.toMatchObject({ code: 'TIMED_OUT' }));
    expect(cluster.now - startedAt).toBeLessThan(65_000);
    expect(await cluster.run(() => healthy)).toHaveLength(300);
  });

  test('retries a window that one error has failed, even if its upload exceeded the limit', async () => {
    const { cluster, producer } = await startRejecting(1);
    void cluster.sleep(20_000).then(() => cluster.sim.nodes[2]?.start());
    expect(await cluster.run(() => producer.send('bad', recordsOf(6, 200_000)))).toHaveLength(6);
  });

  test('times out for a batch that always breaks the connection, although others succeed', async () => {
    const cluster = new LinkedCluster(1, { 'socket.request.max.bytes': '100000' });
    const kafka = cluster.client('far');
    const producer = kafka.producer(options);
    await cluster.run(async () => {
      await kafka.admin.createTopics({ bad: { partitions: 1 }, t: { partitions: 1 } });
      const errors: unknown[] = [];
      producer.send('bad', recordsOf(1, 200_000)).catch((error: unknown) => errors.push(error));
      for (const end = cluster.now + 50_000; cluster.now < end; await cluster.sleep(2000))
        await producer.send('t', { value: 'x' });
      expect(errors).toMatchObject([{ code: 'TIMED_OUT' }]);
    });
  });
});

test('a producer adapts its batches to a small max.message.bytes, and keeps their order', async () => {
  const { cluster, near, far, measure } = await start(distant);
  await cluster.run(() => near.admin.createTopics({ small: { config: { 'max.message.bytes': 20_000 } } }));
  const { sentPerByte } = await measure(3_000_000, async () => {
    const sent = await far.producer().send('small', recordsOf(1000, 3000));
    expect(sent.map(({ offset }) => offset)).toEqual([...sent.keys()]);
  });
  expect(sentPerByte).toBeLessThan(1.1);
});

test('a producer without idempotence keeps the order of batches that exceed max.message.bytes', async () => {
  const { cluster, near, far } = await start(distant);
  const producer = far.producer({ acks: 1 });
  await cluster.run(async () => {
    await near.admin.createTopics({ small: { config: { 'max.message.bytes': 50_000 } } });
    await producer.send('small', { value: 'first' });
    const sent = await producer.send('small', recordsOf(150, 1000));
    expect(sent.map(({ offset }) => offset - 1)).toEqual([...sent.keys()]);
  });
});

test('a record that is sent late in an outage does not expire with older records', async () => {
  const { cluster, far, forth } = await start(distant);
  const producer = far.producer({ deliveryTimeoutMs: 8000, maxInFlight: 1 });
  await cluster.run(async () => {
    await producer.send('t', { value: 'first' });
    forth.cut();
    void cluster.sleep(9000).then(() => forth.heal());
    const sends = [0, 100, 7900].map((ms) => cluster.sleep(ms).then(() => producer.send('t', { value: 'x' })));
    expect((await Promise.allSettled(sends)).slice(1)).toMatchObject([{ status: 'rejected' }, { status: 'fulfilled' }]);
  });
});

test('a producer with a backlog detects a second outage as fast as the first', async () => {
  let failed = Promise.withResolvers<unknown>();
  const { cluster, far, forth, measure } = await start({ ...distant, mbitPerSecond: 10 }, 2, {
    requestTimeoutMs: 2000,
    requestListener: { onCompleted: ({ error }) => void (error !== undefined && failed.resolve(error)) },
  });
  const sending = far.producer().send('t', recordsOf(1000, 10_000));
  for (const healthyMs of [1000, 4000]) {
    await cluster.run(() => Promise.race([sending, cluster.sleep(healthyMs)]));
    const { promise } = (failed = Promise.withResolvers());
    forth.cut();
    expect((await measure(0, () => promise)).ms).toBeLessThan(2500);
    forth.heal();
  }
});

test('a pipelined add stores no job after a rejected request', async () => {
  const { cluster, far } = await start(distant);
  const queue = far.queue('jobs');
  const values = Array.from({ length: 2000 }, (_, index) => 'x'.repeat(index === 700 ? 2_000_000 : 1));
  await cluster.run(async () => {
    await queue.setUp();
    await expect(queue.addBulk(values.map((value) => ({ value })))).rejects.toMatchObject({
      code: 'MESSAGE_TOO_LARGE',
    });
    await cluster.sleep(1000);
    expect(await queue.describe()).toMatchObject({ waiting: 500 });
  });
});

test('a pipelined add reports only real duplicates after its connection breaks', async () => {
  const { cluster, far } = await start({ ...distant, mbitPerSecond: 2 });
  const queue = far.queue<number>('jobs');
  await cluster.run(async () => {
    await queue.add(3200, { id: '3200' });
    const adding = queue.addBulk(Array.from({ length: 4000 }, (_, value) => ({ value, id: `${value}` })));
    await cluster.sleep(250);
    cluster.sim.network.resetSome(must(cluster.sim.nodes[0]?.owner), 1);
    expect((await adding).filter(({ isDuplicate }) => isDuplicate)).toEqual([{ id: '3200', isDuplicate: true }]);
    expect(await queue.describe()).toMatchObject({ waiting: 4000 });
  });
});

test.for([
  { ...slow, records: 200 },
  { rttMs: 60, mbitPerSecond: 2, records: 2000 },
])('a consumer fills a link of $mbitPerSecond Mbit/s, and delivers steadily', async ({ records, ...shape }) => {
  const { cluster, near, far, measure } = await start(shape, 12);
  await cluster.run(() => near.producer({ batchBytes: 50_000 }).send('t', recordsOf(records, 5000)));
  const times = [cluster.now];
  const consumer = far.consumer({ topics: ['t'], stopAtEnd: true });
  const { linkShare } = await measure(records * 5000, () => consumer.run(() => void times.push(cluster.now)));
  expect(times).toHaveLength(1 + records);
  expect(linkShare).toBeGreaterThan(0.8);
  expect(Math.max(...times.map((time, index) => time - (times[index - 1] ?? time)))).toBeLessThan(10_000);
});

test('a consumer whose fetches keep failing logs a warning', async () => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) };
  const { cluster, near, far, back } = await start(distant, 1, { logger, requestTimeoutMs: 3000 });
  await cluster.run(() => near.producer().send('t', recordsOf(1, 5000)));
  back.drop(({ bytes }) => bytes > 4000);
  await cluster.run(() => Promise.race([far.consumer({ topics: ['t'] }).run(() => undefined), cluster.sleep(30_000)]));
  expect(warnings).toEqual([expect.stringContaining('fetches have failed for')]);
});

test('a consumer whose packets are dropped logs a warning after one request timeout', async () => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) };
  const { cluster, far, forth } = await start(distant, 1, { logger });
  void cluster.sleep(2000).then(() => forth.cut());
  await cluster.run(() => Promise.race([far.consumer({ topics: ['t'] }).run(() => undefined), cluster.sleep(34_000)]));
  expect(warnings).toContain('fetches have failed for 30 s');
});

describe('round trips of a new client', () => {
  const rttMs = 300;
  const firstRecord = (kafka: Kafka, group: string): Promise<unknown> =>
    new Promise((resolve) => void kafka.consumer({ group, topics: ['t'] }).run(resolve));

  test.for([
    { to: 'its first send', roundTrips: 6, run: (kafka: Kafka) => kafka.producer().send('t', { value: 'x' }) },
    { to: "its group's first record", roundTrips: 13, run: (kafka: Kafka) => firstRecord(kafka, 'far') },
  ])('$roundTrips to $to', async ({ roundTrips, run }) => {
    const { cluster, near, far, measure } = await start({ ...distant, rttMs });
    await cluster.run(() => Promise.all([near.producer().send('t', { value: 'x' }), firstRecord(near, 'near')]));
    const { ms } = await measure(0, () => run(far));
    expect(Math.round(ms / rttMs)).toBe(roundTrips);
  });
});
