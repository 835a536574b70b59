import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { Kafka } from '@tidelog/client';
import { SettingsError } from '@tidelog/config';
import { pause } from '@tidelog/base/testing';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { connectionLimits, interBrokerConnectionLimits, listenerConnectionLimits } from './connection-limits.ts';
import { nodeConfigOf } from './node-config.ts';

const settings = {
  'process.roles': 'broker',
  'node.id': '1',
  listeners: 'CLIENTS://one:9092,BROKERS://one:9093',
  'listener.security.protocol.map': 'CLIENTS:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'BROKERS',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.voters': '9@nine:9093',
  'max.connections': '100',
  'listener.name.clients.max.connections': '80',
  'listener.name.brokers.max.connection.creation.rate': '5',
  'max.connections.per.ip.overrides': '10.0.0.7:50, ::1:5',
};

test('a listener can have its own connection limits in addition to the broker-wide limits', () => {
  const config = nodeConfigOf(new Map(Object.entries(settings)));
  expect(connectionLimits(config.settings.current)).toMatchObject({
    maxConnections: 100,
    maxConnectionCreationRate: 2 ** 31 - 1,
  });
  expect([...connectionLimits(config.settings.current).maxConnectionsPerIpOverrides]).toEqual([
    ['10.0.0.7', 50],
    ['::1', 5],
  ]);
  expect(listenerConnectionLimits(config.settings, 'CLIENTS')).toMatchObject({
    maxConnections: 80,
    maxConnectionsPerIp: Infinity,
  });
  expect(listenerConnectionLimits(config.settings, 'BROKERS')).toMatchObject({
    maxConnections: Infinity,
    maxConnectionCreationRate: 5,
  });
});

test.each([
  [{}, { maxConnections: 100, maxConnectionsPerIp: 20 }],
  [{ 'listener.name.brokers.max.connections': '700' }, { maxConnections: 700, maxConnectionsPerIp: 20 }],
  [{ 'listener.name.brokers.max.connections.per.ip': '70' }, { maxConnections: 100, maxConnectionsPerIp: 70 }],
])('the inter-broker listener has the broker-wide limits unless it overrides them: %o', (texts, expected) => {
  const config = nodeConfigOf(new Map(Object.entries({ ...settings, 'max.connections.per.ip': '20', ...texts })));
  expect(interBrokerConnectionLimits(config.settings, 'BROKERS')).toMatchObject(expected);
});

test.each(['localhost:5', '10.0.0.7', '10.0.0.7:many'])('an invalid per-IP override prevents startup: %s', (text) => {
  const start = () => nodeConfigOf(new Map(Object.entries({ ...settings, 'max.connections.per.ip.overrides': text })));
  expect(start).toThrow(SettingsError);
});

test('connection limits can be changed dynamically', async () => {
  await using cluster = await createCluster({ brokers: 1 });
  await using kafka = new Kafka(cluster.bootstrap);
  const [host = '', port] = cluster.bootstrap.split(':');
  const sockets: Socket[] = [];
  const isClosed = async (): Promise<boolean> => {
    const socket = connect({ host, port: Number(port) });
    sockets.push(socket.on('error', () => undefined));
    // A rejected connection is closed immediately; an accepted one stays open and waits for a request.
    return Promise.race([once(socket, 'close').then(() => true), pause(100).then(() => false)]);
  };
  expect(await isClosed()).toBe(false);
  await kafka.admin.alterConfig({ broker: null }, { 'max.connections.per.ip': 1 });
  await expect.poll(isClosed).toBe(true);
  await kafka.admin.alterConfig({ broker: null }, { 'max.connections.per.ip': null });
  await expect.poll(isClosed).toBe(false);
  for (const key of ['max.connections', 'max.connections.per.ip']) {
    const ofListener = `listener.name.plaintext.${key}`;
    await kafka.admin.alterConfig({ broker: 1 }, { [ofListener]: 1 });
    await expect.poll(isClosed).toBe(true);
    await kafka.admin.alterConfig({ broker: 1 }, { [ofListener]: null });
    await expect.poll(isClosed).toBe(false);
  }
  for (const socket of sockets) socket.destroy();
});

test('IPv6 addresses in per-IP overrides are normalized', () => {
  const overrides = '0:0:0:0:0:0:0:1:5,2001:DB8::0A:6,::ffff:10.0.0.7:7,FE80:0::1%eth0:8';
  const config = nodeConfigOf(new Map(Object.entries({ ...settings, 'max.connections.per.ip.overrides': overrides })));
  const addresses = [...connectionLimits(config.settings.current).maxConnectionsPerIpOverrides.keys()];
  expect(addresses).toEqual(['::1', '2001:db8::a', '10.0.0.7', 'fe80::1%eth0']);
});
