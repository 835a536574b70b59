/** A client that outlives its credentials, its IDs and its topics. */
import { createNodeWorld, silentLogger, type Millis } from '@tidelog/base';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka, string, topic, type Producer } from './index.ts';

const patiently = { timeout: 60_000 };

/** Returns a client whose wall clock advances with the cluster's. */
function agingClient(servers: TestCluster) {
  const real = createNodeWorld();
  let leadMs: Millis = 0;
  const clock = { monotonic: () => real.clock.monotonic(), wall: () => real.clock.wall() + leadMs };
  const hourly: (() => void)[] = [];
  const timers: typeof real.timers = {
    endOfTurn: (callback) => real.timers.endOfTurn(callback),
    after(delayMs, callback) {
      if (delayMs === 3_600_000) hourly.push(callback);
      return real.timers.after(delayMs, callback);
    },
  };
  const kafka = new Kafka({ brokers: servers.bootstrap, logger: silentLogger, world: { ...real, clock, timers } });
  const idle = async (days: number): Promise<void> => {
    await servers.clock.advance({ days });
    leadMs += days * 86_400_000;
  };
  return Object.assign(kafka, { idle, fireHourlyTimers: () => hourly.splice(0).forEach((callback) => callback()) });
}

const write = (producer: Producer, value: string) => producer.transaction((one) => one.send('orders', { value }));

async function valuesOf(kafka: Kafka): Promise<string[]> {
  const messages = await Array.fromAsync(kafka.consumer({ topics: ['orders'], stopAtEnd: true }));
  return messages.map(({ value }) => String(value));
}

test('producers continue after their IDs have expired, but a fenced one stays fenced', async () => {
  await using servers = await createCluster({ topics: { orders: { partitions: 1, config: { 'retention.ms': -1 } } } });
  await using kafka = agingClient(servers);
  const fenced = kafka.producer({ transactionalId: 'x' });
  const current = kafka.producer({ transactionalId: 'x' });
  const idempotent = kafka.producer();
  await write(fenced, 'a');
  await write(current, 'b');
  await idempotent.send('orders', { value: 'c' });
  for (const days of [1, 30]) {
    await kafka.idle(days);
    await expect(write(fenced, 'never')).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
  }
  await write(current, 'd');
  await idempotent.send('orders', { value: 'e' });
  await expect.poll(() => valuesOf(kafka), patiently).toEqual(['a', 'b', 'c', 'd', 'e']);
});

test('an idle producer keeps its transactional ID, so its idle predecessor cannot take it back', async () => {
  await using servers = await createCluster({ topics: { orders: { partitions: 1 } } });
  await using kafka = agingClient(servers);
  const replaced = kafka.producer({ transactionalId: 'x' });
  const current = kafka.producer({ transactionalId: 'x' });
  // An unused producer must not claim the ID.
  kafka.producer({ transactionalId: 'x' });
  await write(replaced, 'a');
  await write(current, 'b');
  await kafka.idle(5);
  kafka.fireHourlyTimers();
  await expect.poll(() => kafka.admin.listTransactions(), patiently).toMatchObject([{ state: 'Empty' }]);
  await kafka.idle(5);
  await expect(write(replaced, 'never')).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
  kafka.fireHourlyTimers();
  await current.transaction(async (one) => {
    await one.send('orders', { value: 'c' });
    kafka.fireHourlyTimers();
  });
});

test('a producer forgets deleted topics, and loses no record if one of them still exists', async () => {
  const names = ['orders', ...Array.from({ length: 31 }, (_, n) => `temporary-${n}`)];
  await using servers = await createCluster({
    topics: Object.fromEntries(names.map((name) => [name, { partitions: 1 }])),
  });
  await using kafka = new Kafka(servers.bootstrap);
  const producer = kafka.producer();
  await Promise.all(names.map((name) => producer.send(name, { value: 'before' })));
  for (const name of names) kafka.cluster.metadata.image.removeTopic(name);
  await kafka.cluster.metadata.refresh([]);
  await producer.send('orders', { value: 'after' });
  expect(await valuesOf(kafka)).toEqual(['before', 'after']);
  const described = await kafka.admin.describeProducers({ orders: [0] });
  expect(JSON.stringify(described).match(/producerId/g)).toHaveLength(2);
});

test('a client evicts the coordinators and topic errors that it no longer uses', async () => {
  await using servers = await createCluster();
  await using kafka = new Kafka({ brokers: servers.bootstrap, metadataMaxAgeMs: 200 });
  const { cluster } = kafka;
  await kafka.admin.committedOffsets('once');
  const cached = await cluster.findCoordinator('once');
  cluster.metadata.invalidate('deleted');
  await expect.poll(() => cluster.metadata.isStale('deleted'), patiently).toBe(false);
  await cluster.metadata.refresh(['missing']);
  // A pattern subscription fetches all topics this often.
  const errorOfTopic = () => cluster.metadata.refreshAll().then(() => cluster.metadata.image.errorOf('missing'));
  await expect.poll(errorOfTopic, patiently).toBeUndefined();
  await expect.poll(() => cluster.findCoordinator('once'), patiently).not.toBe(cached);
});

test('a running client reports and retries failed authentications, and a new client fails at once', async () => {
  const users = 'username="admin" password="hush" user_admin="hush"';
  const module = 'org.apache.kafka.common.security.plain.PlainLoginModule';
  await using servers = await createCluster({
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config': `${module} required ${users};`,
    },
  });
  const brokers = servers.bootstrap;
  await using operator = new Kafka({ brokers, sasl: { mechanism: 'PLAIN', username: 'admin', password: 'hush' } });
  const setPassword = (password: string) =>
    operator.admin.alterUserScramCredentials({ app: { password, mechanism: 'SCRAM-SHA-256' } });
  await setPassword('secret');
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) };
  const options = {
    brokers,
    logger,
    sasl: { mechanism: 'SCRAM-SHA-256', username: 'app', password: 'secret' },
  } as const;
  await using kafka = new Kafka(options);
  await expect.poll(() => kafka.admin.listTopics(), patiently).toBeDefined();
  const prices = topic('prices', { key: string, value: string });
  const table = await kafka.table(prices, { create: true });

  await setPassword('other');
  await servers.restart(1);
  // This consumer has not fetched its metadata yet.
  const consumer = kafka.consumer({ group: 'billing', topics: [prices] });
  const received: unknown[] = [];
  const running = consumer.run(({ value }) => void received.push(value));
  const reason = expect.stringMatching(/^SASL authentication with .* failed/);
  for (const one of [table, consumer]) await expect.poll(() => one.health().problems, patiently).toContainEqual(reason);
  expect(warnings).toContainEqual(reason);
  await using starting = new Kafka(options);
  await expect(starting.admin.listTopics()).rejects.toMatchObject({ code: 'SASL_AUTHENTICATION_FAILED' });

  await setPassword('secret');
  await table.set('pizza', '12');
  await expect.poll(() => received, patiently).toEqual(['12']);
  await Promise.all([consumer.close(), running]);
  await expect.poll(() => table.health().problems, patiently).toEqual([]);
});
