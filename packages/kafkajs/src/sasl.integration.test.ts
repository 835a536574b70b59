import { Kafka as Client } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Kafka, type Mechanism } from './index.ts';

const polling = { timeout: 30_000, interval: 10 };
const module = 'org.apache.kafka.common.security.plain.PlainLoginModule';
let servers: TestCluster;

beforeAll(async () => {
  servers = await createCluster({
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config': `${module} required username="a" password="b" user_a="b";`,
      'connection.failed.authentication.delay.ms': 0,
    },
  });
});

afterAll(() => servers.close());

test('clients that have authenticated outlive rejected authentications, and a new one fails at once', async () => {
  let password = 'b';
  const request = { encode: () => Buffer.from(`size\0a\0${password}`) };
  const sasl: Mechanism = {
    mechanism: 'plain',
    authenticationProvider: ({ saslAuthenticate }) => ({ authenticate: () => saslAuthenticate<void>({ request }) }),
  };
  const retry = { retries: 3, initialRetryTime: 50 };
  const kafka = new Kafka({ brokers: servers.bootstrapBrokers, logLevel: 0, retry, sasl });
  const admin = kafka.admin();
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: 'g', retry });
  const restarts: boolean[] = [];
  const values: string[] = [];
  consumer.on(consumer.events.CRASH, ({ payload }) => restarts.push(payload.restart));
  await Promise.all([admin.connect(), producer.connect()]);
  await admin.createTopics({ topics: [{ topic: 't' }] });
  await consumer.subscribe({ topic: 't', fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => void values.push(String(message.value)) });

  password = 'wrong';
  await servers.restart(1);
  const calls = () => [admin.listTopics(), producer.send({ topic: 't', messages: [{ value: password }] })];
  const duringOutage = Promise.allSettled(calls());
  await expect.poll(() => restarts.slice(0, 2), polling).toEqual([true, true]);
  await expect(kafka.admin().connect()).rejects.toMatchObject({ name: 'KafkaJSSASLAuthenticationError' });

  password = 'b';
  await duringOutage;
  await expect.poll(() => Promise.all(calls()), polling).toBeDefined();
  await expect.poll(() => values, polling).toContain('b');
  await Promise.all([admin, producer, consumer].map((one) => one.disconnect()));
});

test('the underlying client reports a credential provider that does not respond', async () => {
  async function* authenticate() {
    yield await new Promise<Buffer>(() => undefined);
  }
  const sasl = { mechanism: 'PLAIN', authenticate };
  await using kafka = new Client({ brokers: servers.bootstrap, sasl, connectTimeoutMs: 200 });
  kafka.admin.listTopics().catch(() => undefined);
  await expect.poll(() => kafka.health().problems, polling).toEqual([expect.stringContaining('provider timed out')]);
});
