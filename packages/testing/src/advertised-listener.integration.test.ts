import { networkInterfaces } from 'node:os';
import { Kafka } from '@tidelog/client';
import { expect, test } from 'vitest';
import { fixedPorts } from './fixed-ports.ts';
import { freePorts } from './free-ports.ts';
import { readArguments, runWithCluster, type RunOptions } from './run-with-cluster.ts';
import { createCluster } from './test-cluster.ts';

test('a fixed port survives a reset, and a second cluster cannot take it', async () => {
  const [port = 0] = await freePorts(1);
  await using cluster = await createCluster({ port, topics: { orders: {} } });
  await expect(createCluster({ port })).rejects.toThrow(String(port));
  await cluster.reset();
  await using kafka = new Kafka(`127.0.0.1:${port}`);
  expect(await kafka.admin.listTopics()).toEqual(['orders']);
});

const hasIpv6 = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === '::1'));
/** On a machine without IPv6, the test covers the fallback to IPv4 instead. */
const loopbackHosts = hasIpv6 ? ['127.0.0.1', '[::1]'] : ['127.0.0.1'];

test.for([undefined, 'localhost'])(
  'a fixed port accepts both addresses of localhost after a restart, with the advertised host %s',
  async (advertisedHost) => {
    const [port = 0] = await freePorts(1);
    await using cluster = await createCluster({ port, advertisedHost, topics: { orders: {} } });
    await cluster.restart(1);
    for (const host of loopbackHosts) {
      await using kafka = new Kafka(`${host}:${port}`);
      expect(await kafka.admin.listTopics()).toEqual(['orders']);
    }
  },
);

test('clients of the advertised listener get the advertised addresses, authenticate and are intercepted', async () => {
  const sasl = { mechanism: 'PLAIN', username: 'app', password: 'secret' } as const;
  const settings = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config':
      'PlainLoginModule required username="app" password="secret" user_app="secret";',
  };
  await using cluster = await createCluster({
    brokers: 2,
    advertisedHost: 'localhost',
    settings,
    sasl,
    topics: { orders: {} },
  });
  await using kafka = new Kafka({ brokers: cluster.advertisedBootstrap, sasl });
  expect((await kafka.admin.describeCluster()).brokers.map(({ host }) => host)).toEqual(['localhost', 'localhost']);
  await kafka.producer().send('orders', { value: 'a' });
  expect(await cluster.waitForRecords('orders')).toMatchObject([{ value: 'a' }]);
  cluster.intercept({ api: 'Produce', error: 'INVALID_RECORD' });
  await expect(kafka.producer().send('orders', { value: 'b' })).rejects.toThrow('INVALID_RECORD');
});

test('the nodes and the kit work although they cannot resolve the advertised host', async () => {
  await using cluster = await createCluster({
    brokers: 3,
    advertisedHost: 'host.invalid',
    topics: { orders: { records: [{ value: 'a' }] } },
  });
  expect(await cluster.records('orders')).toHaveLength(1);
});

test('a command receives the advertised address', async () => {
  const [port] = await freePorts(1);
  const program = `process.exit(process.env.KAFKA_ADVERTISED_BOOTSTRAP_SERVERS === 'host.invalid:${port}' ? 7 : 1)`;
  const options = readArguments([
    '--port',
    `${port}`,
    '--advertised-host',
    'host.invalid',
    process.execPath,
    '-e',
    program,
  ]);
  expect(await runWithCluster(options as RunOptions)).toBe(7);
});

test('brokers get consecutive ports, and invalid addresses are rejected', () => {
  expect(fixedPorts({ brokers: 3, port: 9092 })).toEqual([9092, 9093, 9094]);
  expect(() => fixedPorts({ brokers: 2, port: 65_535 })).toThrow('expected an integer from 1 to 65534');
  expect(() => fixedPorts({ advertisedHost: 'kafka:9092' })).toThrow('invalid advertised host "kafka:9092"');
});
