/** Starts nodes with the settings of common deployments. */
import { networkInterfaces } from 'node:os';
import { Kafka } from '@tidelog/client';
import { collectProperties } from '@tidelog/config';
import { createNodeWorld, MemoryDisk, silentLogger } from '@tidelog/base';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { TidelogNode } from '../tidelog-node.ts';

const pollOptions = { timeout: 60_000 };
const hasIpv6 = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === '::1'));
/** On a machine without IPv6, the tests cover the fallback to IPv4 instead. */
const loopback = hasIpv6 ? '[::1]' : '127.0.0.1';

async function start(environment: Readonly<Record<string, string>>): Promise<AsyncDisposable> {
  const node = await TidelogNode.start({
    world: { ...createNodeWorld(), disk: new MemoryDisk() },
    texts: collectProperties({ file: 'log.dirs=/data\nhttp.listeners=\nadmin.listeners=', environment }),
    logger: { ...silentLogger, open: () => Promise.resolve() },
    metrics: new MetricsRegistry(),
    format: true,
    onFatal: (error) => expect.fail(error.message),
  });
  return { [Symbol.asyncDispose]: () => node.stop() };
}

const statusOf = (url: string): Promise<number | string> => fetch(url).then(({ status }) => status, String);

test('listeners on 0.0.0.0 accept IPv6 and IPv4 connections', async () => {
  const [port, controller, http] = await freePorts(3);
  await using _node = await start({
    KAFKA_LISTENERS: `PLAINTEXT://0.0.0.0:${port},CONTROLLER://0.0.0.0:${controller}`,
    KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://${loopback}:${port}`,
    KAFKA_PROCESS_ROLES: 'broker,controller',
    KAFKA_NODE_ID: '1',
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CONTROLLER_QUORUM_VOTERS: `1@${loopback}:${controller}`,
    KAFKA_HTTP_LISTENERS: `http://0.0.0.0:${http}`,
  });
  for (const [index, host] of [loopback, '127.0.0.1'].entries()) {
    await using kafka = new Kafka(`${host}:${port}`);
    await kafka.admin.createTopics({ [`topic-${index}`]: {} });
    await expect.poll(() => statusOf(`http://${host}:${http}/healthz`), pollOptions).toBe(200);
  }
});

test('the console connects to a broker that listens only on an IPv6 address', async () => {
  const [port, controller, admin] = await freePorts(3);
  await using _node = await start({
    KAFKA_LISTENERS: `PLAINTEXT://${loopback}:${port},CONTROLLER://${loopback}:${controller}`,
    KAFKA_ADMIN_LISTENERS: `http://${loopback}:${admin}`,
  });
  await expect.poll(() => statusOf(`http://${loopback}:${admin}/api/topics`), pollOptions).toBe(200);
});

test("a node that is configured with Bitnami's variables requires SASL and knows their users", async () => {
  const [port, controller] = await freePorts(2);
  await using _node = await start({
    KAFKA_CFG_NODE_ID: '0',
    KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
    KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: `0@127.0.0.1:${controller}`,
    KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CFG_LISTENERS: `CLIENT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controller}`,
    KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:SASL_PLAINTEXT,CLIENT:SASL_PLAINTEXT',
    KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'CLIENT',
    KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'PLAIN',
    KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL: 'PLAIN',
    KAFKA_CLIENT_USERS: 'alice,bob',
    KAFKA_CLIENT_PASSWORDS: 'first,s=c\\ond#',
    KAFKA_INTER_BROKER_USER: 'broker',
    KAFKA_INTER_BROKER_PASSWORD: 'with, comma',
    KAFKA_CONTROLLER_USER: 'controller',
    KAFKA_CONTROLLER_PASSWORD: 'quorum',
  });
  const listTopics = async (mechanism: 'PLAIN' | 'SCRAM-SHA-512', username: string, password: string) => {
    await using kafka = new Kafka({ brokers: [`127.0.0.1:${port}`], sasl: { mechanism, username, password } });
    return await kafka.admin.listTopics();
  };
  expect(await listTopics('PLAIN', 'alice', 'first')).toEqual([]);
  expect(await listTopics('SCRAM-SHA-512', 'bob', 's=c\\ond#')).toEqual([]);
  const denied = { code: 'SASL_AUTHENTICATION_FAILED' };
  await expect(listTopics('PLAIN', 'alice', 'wrong')).rejects.toMatchObject(denied);
  await expect(listTopics('PLAIN', 'controller', 'quorum')).rejects.toMatchObject(denied);
});

test("consumer groups and transactions work on Bitnami's single-node service", async () => {
  const [port, controller] = await freePorts(2);
  await using _node = await start({
    KAFKA_CFG_NODE_ID: '0',
    KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
    KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CFG_LISTENERS: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://:${controller}`,
    KAFKA_CFG_GROUP_INITIAL_REBALANCE_DELAY_MS: '0',
  });
  await using kafka = new Kafka(`127.0.0.1:${port}`);
  await kafka
    .producer({ transactionalId: 'shop' })
    .transaction((transaction) => transaction.send('orders', { value: 'a' }));
  const values: string[] = [];
  for await (const { value } of kafka.consumer({ group: 'billing', topics: ['orders'], from: 'earliest' })) {
    values.push(String(value));
    break;
  }
  expect(values).toEqual(['a']);
});
