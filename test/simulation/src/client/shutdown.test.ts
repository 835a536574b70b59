import type { Kafka, Producer } from '@tidelog/client';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

/** Broker 1 has `orders` with one record. The last broker has `bills`. */
async function start(brokers = 1) {
  const cluster = new LinkedCluster(brokers, {
    'share.coordinator.state.topic.num.partitions': '1',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
  });
  const kafka = cluster.client('application');
  const observer = cluster.client('observer');
  const producer = kafka.producer();
  await cluster.run(async () => {
    await cluster.sleep(5000);
    const on = (broker: number) => ({ assignment: [[broker]], config: { 'min.insync.replicas': 1 } });
    await kafka.admin.createTopics({ orders: on(1), failed: on(1), bills: on(brokers) });
    for (const topic of ['orders', 'bills']) await producer.send(topic, { value: 'first' });
  });
  const secondsOf = async (work: Promise<unknown>): Promise<number> => {
    const startedAt = cluster.now;
    await work;
    return Math.round((cluster.now - startedAt) / 1000);
  };
  return { cluster, kafka, observer, producer, secondsOf, link: cluster.sim.network.link('application', 'n1') };
}

const outcomeOf = (work: Promise<unknown>): Promise<unknown> => work.catch((error: unknown) => error);

test('all parts of a client share one limit during an outage, and their calls reject', async () => {
  const { cluster, kafka, producer, secondsOf, link } = await start();
  await cluster.run(async () => {
    const running = kafka.consumer({ group: 'billing', topics: ['orders'] }).run(() => undefined);
    await cluster.sleep(10_000);
    link.cut();
    const sends = ['bills', 'unknown'].map((topic) => producer.send(topic, { value: 'x' }));
    const outcomes = Promise.all([...sends, kafka.queue('jobs').add(1)].map(outcomeOf));
    expect(await secondsOf(Promise.all([kafka.close(), running, outcomes]))).toBeLessThan(25);
    expect(await outcomes).toMatchObject([
      { code: 'CLOSED', message: expect.stringContaining('outcome is unknown') },
      { code: 'CLOSED', message: 'The producer is closed' },
      { code: 'CLOSED' },
    ]);
  });
});

test('close() reports the enqueued records that it abandons', async () => {
  const { cluster, producer, secondsOf, link } = await start();
  await cluster.run(async () => {
    link.cut();
    producer.enqueue('bills', { value: 'x' });
    expect(await secondsOf(expect(producer.close()).rejects.toThrow('1 record was not delivered'))).toBe(20);
  });
});

test('an explicit closeTimeoutMs outlasts an outage', async () => {
  const { cluster, kafka, link } = await start();
  await cluster.run(async () => {
    link.cut();
    const sent = kafka.producer({ closeTimeoutMs: 90_000 }).send('bills', { value: 'x' });
    await Promise.all([kafka.close(), cluster.sleep(40_000).then(() => link.heal())]);
    expect(await sent).toMatchObject({ offset: 1 });
  });
});

test.each([1, 60])('a flush of %i records continues on a slow link', async (count) => {
  const { cluster, kafka, producer, secondsOf } = await start();
  cluster.shape('application', 'n1', { rttMs: 100, mbitPerSecond: 0.128 });
  await cluster.run(async () => {
    for (let i = 0; i < count; i++) producer.enqueue('bills', { value: Buffer.alloc(600_000 / count) });
    expect(await secondsOf(kafka.close())).toBeGreaterThan(30);
  });
});

test('the time that a handler takes does not count against its last record', async () => {
  const { cluster, kafka, observer, producer, link } = await start();
  await cluster.run(async () => {
    await kafka.consumer({ topics: ['orders'], closeTimeoutMs: 60_000 }).run(async () => {
      kafka.stop();
      await cluster.sleep(30_000);
      link.cut();
      producer.enqueue('bills', { value: 'x' });
    });
    await Promise.all([kafka.close(), cluster.sleep(10_000).then(() => link.heal())]);
    expect(await observer.admin.listOffsets({ bills: 'latest' })).toEqual({ bills: { 0: 2 } });
  });
});

test.each([
  { closed: 'client', close: (kafka: Kafka) => kafka.close() },
  { closed: 'producer', close: (_: Kafka, producer: Producer) => producer.close() },
])(
  'a message stays unprocessed if closing the $closed abandons its send to an offline partition',
  async ({ close }) => {
    const { cluster, kafka, observer, producer, secondsOf } = await start(3);
    await cluster.run(async () => {
      const consumer = kafka.consumer({ group: 'billing', topics: ['orders'] });
      const failures: unknown[] = [];
      const sending = Promise.withResolvers<void>();
      const bill = async (): Promise<void> => {
        cluster.sim.nodes[2]?.kill();
        sending.resolve();
        throw new Error('cannot bill', { cause: await outcomeOf(producer.send('bills', { value: 'x' })) });
      };
      const onFailed = (error: unknown): void => void failures.push(error);
      const running = outcomeOf(consumer.run(bill, { deadLetter: 'failed', onFailed }));
      await sending.promise;
      expect(await secondsOf(Promise.all([close(kafka, producer), running]))).toBeLessThan(30);
      await consumer.close();
      expect(await observer.admin.committedOffsets('billing')).toEqual({ orders: { 0: 0 } });
      expect(await observer.admin.listOffsets({ failed: 'latest' })).toEqual({ failed: { 0: 0 } });
      expect(failures).toEqual([]);
    });
  },
);

test('a closed producer uses up neither the attempts of a job nor the deliveries of a shared record', async () => {
  const { cluster, kafka, producer } = await start();
  await cluster.run(async () => {
    await producer.close();
    const bill = () => producer.send('bills', { value: 'x' });
    const queue = kafka.queue('jobs', { attempts: 1 });
    await queue.add(1);
    const worker = queue.work(bill);
    await cluster.sleep(3000);
    await worker.close();
    expect(await new Promise((resolve) => queue.work(resolve))).toMatchObject({ attempt: 1 });

    const options = { group: 'billing', topics: ['orders'] };
    await kafka.admin.alterConfig({ group: 'billing' }, { 'share.auto.offset.reset': 'earliest' });
    await expect(kafka.shareConsumer(options).run(bill)).rejects.toMatchObject({ code: 'CLOSED' });
    const next = await kafka.shareConsumer(options)[Symbol.asyncIterator]().next();
    expect(next.value).toMatchObject({ offset: 0, deliveryCount: 1 });
  });
});

test('a worker and a share consumer share the limit with their handlers during an outage', async () => {
  const { cluster, kafka, secondsOf, link } = await start();
  await cluster.run(async () => {
    await kafka.admin.alterConfig({ group: 'billing' }, { 'share.auto.offset.reset': 'earliest' });
    const queue = kafka.queue('jobs');
    await queue.add(1);
    const worker = queue.work(() => cluster.sleep(60_000));
    const consumer = kafka.shareConsumer({ group: 'billing', topics: ['orders'] });
    await consumer[Symbol.asyncIterator]().next();
    await cluster.sleep(1000);
    link.cut();
    expect(await Promise.all([worker.close(), consumer.close()].map(secondsOf))).toEqual([22, 22]);
  });
});

test('a shared record that is still being processed after the default limit keeps its delivery count', async () => {
  const { cluster, kafka, observer } = await start();
  await cluster.run(async () => {
    await kafka.admin.alterConfig({ group: 'billing' }, { 'share.auto.offset.reset': 'earliest' });
    const options = { group: 'billing', topics: ['orders'] };
    let signal: AbortSignal | undefined;
    await kafka.shareConsumer(options).run(async (message) => {
      signal = message.signal;
      kafka.stop();
      await cluster.sleep(60_000);
    });
    expect(signal).toMatchObject({ reason: { code: 'CLOSED' } });
    const next = await observer.shareConsumer(options)[Symbol.asyncIterator]().next();
    expect(next.value).toMatchObject({ offset: 0, deliveryCount: 1 });
  });
});
