/** Tests jobs whose workers crash or shut down, in virtual time. */
import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { expect, test } from 'vitest';
import { start } from './queue-programs.ts';

const hang = (onStarted: (value: undefined) => void): Promise<never> => new Promise(() => onStarted(undefined));

test('a job that crashes its worker five times is dead and can be redriven, and its neighbors complete', async () => {
  const { run } = await start(1);
  await run((kafka) => kafka.queue('jobs').addBulk(Array.from({ length: 20 }, (_, value) => ({ value }))));
  const options = { concurrency: 20, lockMs: 3000 };
  for (let crash = 0; crash < 5; crash++) {
    await run(async (kafka, application) => {
      await new Promise((resolve) => {
        kafka.queue('jobs').work(({ value }) => (value === 7 ? hang(resolve) : application.sleep(200)), options);
      });
    });
  }
  await run(async (kafka, application) => {
    const queue = kafka.queue('jobs');
    queue.work(() => undefined, options);
    await application.sleep(30_000);
    expect(await queue.describe()).toMatchObject({ waiting: 0, active: 0, delayed: 0, dead: 1 });
    const error: unknown = expect.stringContaining('interrupted 5 times');
    expect(await Array.fromAsync(queue.dead())).toMatchObject([{ value: 7, attempt: 1, error }]);
    await queue.redrive();
    await application.sleep(1000);
    expect(await queue.describe()).toMatchObject({ waiting: 0, active: 0, delayed: 0, dead: 0 });
  });
});

test('a default shutdown releases a long job within 25 s, without an interruption or a warning', async () => {
  const { run } = await start(1);
  await run(async ({ admin, cluster }, application) => {
    const brokers = (await admin.describeCluster()).brokers.map(({ host, port }) => `${host}:${port}`);
    const warnings: string[] = [];
    const logger = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) };
    const kafka = new Kafka({ brokers, logger, world: cluster.world });
    await kafka.queue('jobs').add('long', { id: 'long' });
    await new Promise((resolve) => kafka.queue('jobs').work(() => hang(resolve)));
    const startedAt = application.now;
    await kafka.close();
    expect(application.now - startedAt).toBeLessThan(25_000);
    expect(warnings).toEqual([]);
  });
  expect(await run((kafka) => kafka.queue('jobs').get('long'))).toMatchObject({ state: 'waiting', interruptions: 0 });
});

test('a default shutdown ends within 25 s even if the handler of a consumer hangs', async () => {
  const { run } = await start(1);
  await run(async (kafka, application) => {
    await kafka.admin.createTopics({ orders: { partitions: 1 } });
    await kafka.producer().send('orders', { value: 'a' });
    const consumer = kafka.consumer({ group: 'billing', topics: ['orders'], from: 'earliest' });
    await new Promise((resolve) => void consumer.run(() => hang(resolve)));
    const startedAt = application.now;
    await consumer.close();
    expect(application.now - startedAt).toBeLessThan(25_000);
  });
});
