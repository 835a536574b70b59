/** Runs the features that the guides also promise on Apache Kafka, and that client-history-kafka.long.ts omits. */
import { double, Kafka, string, topic } from '@tidelog/client';
import { beforeAll, describe, expect, test } from 'vitest';
import { startKafka } from '../support/kafka-cluster.ts';
import { Operator } from '../support/operator.ts';
import { requireTools } from '../support/requirements.ts';

describe('on Apache Kafka', requireTools('kafka'), () => {
  let bootstrap: string;

  beforeAll(async () => {
    const cluster = await startKafka(1, {
      'group.initial.rebalance.delay.ms': 0,
      'offsets.topic.num.partitions': 1,
      'transaction.state.log.num.partitions': 1,
      'share.coordinator.state.topic.num.partitions': 1,
    });
    bootstrap = cluster.bootstrap;
    return () => cluster[Symbol.asyncDispose]();
  });

  test('a transform restores its state, and a table reads that state', async () => {
    await using kafka = new Kafka(bootstrap);
    const visits = topic('visits', { key: string, value: string });
    const counts = topic('counts', { key: string, value: double });
    await kafka.admin.createTopics({ visits: { partitions: 1 } });
    for (const page of ['home', 'cart', 'home']) {
      await using worker = new Kafka(bootstrap);
      await worker.producer().send(visits, { key: page, value: '' });
      await worker.consumer({ group: 'counter', topics: [visits], stopAtEnd: true }).transform(
        worker.producer({ transactionalId: 'counter' }),
        (batch, _, state) => {
          for (const { key } of batch) state.set(key, (state.get(key) ?? 0) + 1);
        },
        { state: counts },
      );
    }
    await using table = await kafka.table(counts);
    expect(Object.fromEntries(table)).toEqual({ home: 2, cart: 1 });
  });

  test('with storeFinishedRanges, order by key repeats no finished record after a clean close', async () => {
    await using kafka = new Kafka(bootstrap);
    await kafka.admin.createTopics({ payments: { partitions: 1 } });
    // The stuck records fill the commit's metadata.
    const records = Array.from({ length: 30_000 }, (_, i) => ({ key: i % 2 === 0 ? 'stuck' : `${i % 99}`, value: '' }));
    await kafka.producer().send('payments', records);
    const offsets: number[] = [];
    const first = kafka.consumer({ group: 'payer', topics: ['payments'], storeFinishedRanges: true });
    const running = first.run(
      ({ key, offset }) => (String(key) === 'stuck' ? Promise.reject(new Error('declined')) : offsets.push(offset)),
      { orderBy: 'key', attempts: Infinity },
    );
    await expect.poll(() => first.health().problems.join(), { timeout: 60_000 }).toContain('read-ahead limit');
    await Promise.all([first.close(), running]);
    const second = kafka.consumer({ group: 'payer', topics: ['payments'], stopAtEnd: true });
    await second.run(({ offset }) => offsets.push(offset), { orderBy: 'key' });
    expect([offsets.length, new Set(offsets).size]).toEqual([30_000, 30_000]);
  });

  test.each([
    { orderBy: 'key', protocol: 'consumer', repeated: [0, 1, 2] },
    { orderBy: 'key', protocol: 'classic', repeated: [0, 1, 2] },
    { orderBy: 'none', protocol: 'consumer', repeated: [0] },
  ] as const)('by default, $orderBy and $protocol leave $repeated', async ({ orderBy, protocol, repeated }) => {
    await using kafka = new Kafka(bootstrap);
    const name = `${orderBy}-${protocol}`;
    await kafka.admin.createTopics({ [name]: { partitions: 1 } });
    await kafka.producer().send(
      name,
      ['stuck', 'alice', 'alice'].map((key) => ({ key, value: '' })),
    );
    const options = { group: name, topics: [name], protocol };
    const first = kafka.consumer(options);
    let finished = 0;
    const running = first.run(({ offset }) => (offset === 0 ? Promise.reject(new Error('declined')) : finished++), {
      orderBy,
      attempts: Infinity,
    });
    await expect.poll(() => finished, { timeout: 60_000 }).toBe(2);
    await Promise.all([first.close(), running]);
    const messages = await Array.fromAsync(kafka.consumer({ ...options, stopAtEnd: true }));
    expect(messages.map(({ offset }) => offset)).toEqual(repeated);
  });

  test('a share consumer receives a released record again', async () => {
    await using kafka = new Kafka(bootstrap);
    await kafka.admin.createTopics({ images: { partitions: 1 } });
    await kafka.admin.alterConfig({ group: 'resizer' }, { 'share.auto.offset.reset': 'earliest' });
    await kafka.producer().send('images', { value: 'logo' });
    await using consumer = kafka.shareConsumer({ group: 'resizer', topics: ['images'] });
    const deliveryCounts: number[] = [];
    for await (const message of consumer) {
      deliveryCounts.push(message.deliveryCount);
      if (deliveryCounts.length === 2) break;
      await message.release();
    }
    expect(deliveryCounts).toEqual([1, 2]);
  });

  test('the command-line tool manages a topic and a consumer group', async () => {
    using operator = new Operator(bootstrap);
    await operator.run('tidelog topics create orders --partitions 3');
    await operator.produceNumbers('orders', 10);
    await operator.expectNumbers('orders', 10);
    await operator.run('tidelog consume orders --group billing --exit');
    expect(await operator.run('tidelog topics describe orders')).toContain('REPLICAS');
    expect(await operator.run('tidelog groups describe billing')).toContain('orders');
  });
});
