import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

test('every kind of consumer reports a handler that keeps failing, until it succeeds', async () => {
  const cluster = new LinkedCluster(1, {
    'share.coordinator.state.topic.num.partitions': '1',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
  });
  const kafka = cluster.client('application');
  await cluster.run(async () => {
    let isDown = true;
    const handler = (): void => {
      if (isDown) throw new Error('query failed', { cause: new Error('ECONNREFUSED') });
    };
    await kafka.admin.createTopics({ orders: { partitions: 1 } });
    const topics = ['orders'];
    const single = kafka.consumer({ topics });
    const batched = kafka.consumer({ topics });
    const shared = kafka.shareConsumer({ group: 'billing', topics });
    const queue = kafka.queue('jobs');
    const readers = [single, batched, shared, queue.work(handler)];
    void single.run(handler, { attempts: 1000 });
    void batched.runBatches(handler, { attempts: 1000 });
    void shared.run(handler);
    const producer = kafka.producer();
    const problemsAfter = async (seconds: number) => {
      for (let i = 0; i < seconds; i++)
        await Promise.all([producer.send('orders', { value: 'x' }), queue.add(i), cluster.sleep(1000)]);
      return readers.map((reader) => reader.health().problems);
    };
    expect((await problemsAfter(5)).flat()).toEqual([]);
    const problem: unknown = expect.stringMatching(/The handler has failed \d+ times .*ECONNREFUSED/);
    expect(await problemsAfter(20)).toEqual(readers.map(() => [problem]));
    isDown = false;
    expect((await problemsAfter(15)).flat()).toEqual([]);
  });
});

test('a consumer reports a dead letter that it cannot write, and closes without it', async () => {
  const cluster = new LinkedCluster(2);
  const kafka = cluster.client('application', { brokers: ['n1:9092'] });
  await cluster.run(async () => {
    await cluster.sleep(5000);
    await kafka.admin.createTopics({ orders: { assignment: [[1, 2]] }, failed: { assignment: [[2, 1]] } });
    await kafka.producer().send('orders', { value: 'x' });
    cluster.sim.network.link('application', 'n2').cut();
    const consumer = kafka.consumer({ topics: ['orders'] });
    const running = consumer.run(() => Promise.reject(new Error('failed')), { deadLetter: 'failed' });
    await cluster.sleep(15_000);
    expect(consumer.health().problems).toEqual([
      expect.stringContaining('Sending to failed has been blocked'),
      'Waiting to write offset 0 of orders-0 to failed',
    ]);
    await Promise.all([consumer.close(), running]);
  }, 50_000);
});

test('a worker stays unhealthy between slow failures', async () => {
  const cluster = new LinkedCluster(1);
  const queue = cluster.client('application').queue('jobs');
  await cluster.run(async () => {
    for (let i = 0; i < 4; i++) await queue.add(i);
    const worker = queue.work(() => cluster.sleep(41_000), { timeoutMs: 40_000 });
    await cluster.sleep(85_000);
    for (let i = 0; i < 45; i++) {
      expect(worker.health().problems.join()).toContain('The handler has failed');
      await cluster.sleep(1000);
    }
  }, 200_000);
});

test('an idle worker becomes healthy again after one job has used up its attempts', async () => {
  const cluster = new LinkedCluster(1);
  const queue = cluster.client('application').queue('jobs');
  await cluster.run(async () => {
    await queue.add('poison');
    const worker = queue.work(() => cluster.sleep(5000).then(() => Promise.reject(new Error('invalid'))));
    await cluster.sleep(50_000);
    expect(worker.health().isHealthy).toBe(false);
    await cluster.sleep(100_000);
    expect(worker.health().problems).toEqual([]);
  }, 200_000);
});
