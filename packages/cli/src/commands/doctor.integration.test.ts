import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { join } from 'node:path';
import { must } from '@tidelog/base';
import { pause } from '@tidelog/base/testing';
import { Kafka, routeTo } from '@tidelog/client';
import type { DiskReport } from '@tidelog/operations';
import { DescribeCluster, DescribeNode, Metadata, Produce, RequestHeader } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { probeAddress } from '../doctor/probe-address.ts';
import { adminToken, BreakableCluster } from '../testing/breakable-cluster.ts';
import { FormattedNodes, runCommand } from '../testing/formatted-nodes.ts';

afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

async function portOf(server: Server): Promise<number> {
  await new Promise<void>((listening) => void server.listen(0, '127.0.0.1', listening));
  return (server.address() as AddressInfo).port;
}

/** Starts a proxy that decides on each request. Its connections are numbered from 1. */
async function proxyTo(broker: string, decide: (apiKey: number, connection: number) => 'pass' | 'drop' | 'close') {
  let connections = 0;
  const proxy = createServer((socket) => {
    const connection = ++connections;
    const upstream = connect(Number(broker.split(':').at(-1)), '127.0.0.1');
    for (const stream of [socket, upstream]) stream.on('error', () => stream.destroy());
    upstream.pipe(socket);
    socket.on('close', () => upstream.destroy());
    socket.on('data', (request: Buffer) => {
      const action = decide(request.readInt16BE(4), connection);
      if (action === 'pass') upstream.write(request);
      if (action === 'close') socket.end();
    });
  });
  onTestFinished(() => void proxy.close());
  return { host: '127.0.0.1', port: await portOf(proxy) };
}

async function findings(addresses: string, ...more: readonly string[]): Promise<string> {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  log.mockClear();
  await runCommand('doctor', '--timeout', '30000', '--bootstrap-server', addresses, ...more);
  return log.mock.calls.map(([line]) => String(line)).join('\n');
}

test('doctor identifies healthy brokers, controller ports, HTTP servers and dead addresses', async () => {
  await using nodes = await FormattedNodes.create(1, {
    'offsets.topic.replication.factor': '1',
    'transaction.state.log.replication.factor': '1',
  });
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  expect(await findings(nodes.brokerAddress(1))).toMatch(
    /No (other )?problems found in cluster \S+: 1 broker, 0 partitions/,
  );
  expect(process.exitCode).toBe(undefined);
  expect(await findings(nodes.controllerAddress(1))).toContain('is a controller listener, not a client listener');
  expect(process.exitCode).toBe(1);

  const web = createHttpServer((_, response) => void response.end('hello'));
  const mute = createServer();
  const found = await findings(`127.0.0.1:${await portOf(web)},127.0.0.1:1`);
  expect(found).toContain('serves HTTP, not the Kafka protocol');
  expect(found).toContain('Connection refused at 127.0.0.1:1.');
  const ofMute = await findings(`127.0.0.1:${await portOf(mute)}`, '--timeout', '2000');
  expect(ofMute).toContain('accepts connections but does not respond');
  web.close();
  mute.close();
});

test.each([
  { api: DescribeCluster, expected: { probe: { kind: 'timeout', isConnected: true } } },
  { api: DescribeNode, expected: { probe: { kind: 'ok' }, clusterId: expect.any(String), brokers: expect.any(Array) } },
])('a broker that is too slow for $api.name is not starting', async ({ api, expected }) => {
  await using cluster = await createCluster();
  const address = await proxyTo(cluster.bootstrap, (apiKey) => (apiKey === api.key ? 'drop' : 'pass'));
  const probe = () => probeAddress(address, { bootstrapServer: '', timeout: '1500' });
  await expect.poll(probe, { timeout: 60_000 }).toEqual(expected);
});

test.each([
  { name: 'one connection at once', isClosed: (connection: number) => connection === 2 },
  {
    name: 'a connection after ApiVersions, and all later ones at once',
    isClosed: (connection: number) => connection > 2,
  },
])('a proxy that closes $name is not a starting broker', async ({ isClosed }) => {
  await using cluster = await createCluster();
  // The first connection only tests TCP, and the second has the query.
  const address = await proxyTo(cluster.bootstrap, (apiKey, connection) =>
    isClosed(connection) || apiKey === DescribeCluster.key ? 'close' : 'pass',
  );
  const { probe } = await probeAddress(address, { bootstrapServer: '', timeout: '30000' });
  expect(probe.kind).toBe('failed');
});

test('a listener that closes the connections in their TLS handshake is neither starting nor plaintext', async () => {
  const full = createServer((socket) => socket.on('error', () => undefined).once('data', () => socket.end()));
  onTestFinished(() => void full.close());
  const address = { host: '127.0.0.1', port: await portOf(full) };
  const { probe } = await probeAddress(address, { bootstrapServer: '', timeout: '30000', tls: {} });
  expect(probe).toEqual({ kind: 'failed', message: expect.stringContaining('closed the connection immediately') });
});

test('doctor names each client that uses an API version that Kafka 4 has removed', async () => {
  await using cluster = await createCluster();
  for (const clientId of ['billing', 'audit']) {
    const header = RequestHeader.encode(
      { requestApiKey: Produce.key, requestApiVersion: 2, correlationId: 1, clientId },
      1,
    );
    const length = Buffer.alloc(4);
    length.writeInt32BE(header.byteLength);
    const socket = connect(must(cluster.brokers[0]).port, '127.0.0.1').resume();
    socket.write(Buffer.concat([length, header.toBuffer()]));
    await once(socket, 'close');
  }
  const found = (): Promise<string> => findings(cluster.bootstrap, '--json');
  await expect.poll(found).toMatch(/clientId=audit, reason=Produce v2 is not supported.*Upgrade the client/);
  expect(await found()).toContain('clientId=billing');
});

test('doctor reports an advertised address that does not resolve', async () => {
  await using nodes = await FormattedNodes.create(1);
  nodes.configure(1, { 'advertised.listeners': 'PLAINTEXT://nowhere.invalid:9092' });
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  const found = await findings(nodes.brokerAddress(1));
  expect(found).toContain('Broker 1 is running but advertises nowhere.invalid:9092, which cannot be resolved');
  expect(found).toContain('correct advertised.listeners of broker 1');
});

test('doctor reports missing and invalid SASL credentials, and accepts valid ones', async () => {
  const jaas = (password: string): string =>
    `org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="${password}";`;
  await using nodes = await FormattedNodes.create(1, {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
    'sasl.mechanism.controller.protocol': 'SCRAM-SHA-512',
    'sasl.jaas.config': jaas('hush'),
    'offsets.topic.replication.factor': '1',
    'transaction.state.log.replication.factor': '1',
  });
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  const found = await findings(nodes.brokerAddress(1));
  expect(found).toContain('requires SASL authentication (SCRAM-SHA-512)');
  const file = join(nodes.directory, 'client.properties');
  const as = async (password: string): Promise<string> => {
    const lines = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=SCRAM-SHA-512'];
    writeFileSync(file, [...lines, `sasl.jaas.config=${jaas(password)}`].join('\n'));
    return await findings(nodes.brokerAddress(1), '--command-config', file);
  };
  expect(await as('hush')).toMatch(/No (other )?problems found/);
  expect(await as('wrong')).toContain('rejected the credentials');

  // A broker that waits for the quorum can accept the credentials before it closes the connection.
  const gated: number[] = [DescribeCluster.key, Metadata.key];
  const waiting = await proxyTo(nodes.brokerAddress(1), (apiKey) => (gated.includes(apiKey) ? 'close' : 'pass'));
  const sasl = { mechanism: 'SCRAM-SHA-512', username: 'admin', password: 'hush' } as const;
  const { probe } = await probeAddress(waiting, { bootstrapServer: '', timeout: '30000', sasl });
  expect(probe.kind).toBe('starting');
});

test('doctor reports the state as unknown if the user may not read the health reports', async () => {
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
  const settings = { 'authorizer.class.name': authorizer, 'allow.everyone.if.no.acl.found': true };
  await using cluster = await createCluster({ settings });
  await using kafka = new Kafka(cluster.bootstrap);
  const acl = { resourceType: 'CLUSTER', resourceName: 'kafka-cluster', principal: 'User:ANONYMOUS' } as const;
  await kafka.admin.createAcls([{ ...acl, operation: 'CLUSTER_ACTION', permission: 'ALLOW' }]);
  await expect.poll(() => findings(cluster.bootstrap)).toMatch(/Unknown: .*not authorized[^]*DescribeConfigs/);
  expect(process.exitCode).toBe(2);
});

test('doctor reports a missing quorum for a broker that waits for it at startup', async () => {
  await using cluster = await createCluster({ brokers: 2 });
  cluster.kill(1);
  cluster.kill(2);
  cluster.restart(1).catch(() => undefined);
  await expect
    .poll(() => findings(cluster.bootstrapBrokers[0] ?? ''), { timeout: 60_000 })
    .toMatch(/has not received the cluster metadata[^]*Start the controllers/);
});

test('a node that is at its CPU limit while it starts is not busy', async () => {
  await using cluster = await BreakableCluster.start({ nodes: 2 });
  const { process: node, faults, httpPort } = cluster.node(1);
  for (const id of [1, 2]) cluster.node(id).process.kill();
  faults.isAtCpuLimit = true;
  node.start().catch(() => undefined);
  const readiness = async (): Promise<string> => (await fetch(`http://127.0.0.1:${httpPort}/readyz`)).text();
  await expect.poll(readiness, { timeout: 60_000 }).toContain('had to wait for a CPU');
  // This covers `health.stall.ms` several times.
  await pause(1500);
  expect(await readiness()).not.toContain('of its CPU limit');
});

test('the peers of a node receive its current CPU use, and its start does not count as sustained', async () => {
  const stallMs = 5000;
  await using cluster = await BreakableCluster.start({ nodes: 2, settings: () => ({ 'health.stall.ms': stallMs }) });
  const { process: node, faults, httpPort } = cluster.node(1);
  for (const id of [1, 2]) cluster.node(id).process.kill();
  faults.isAtCpuLimit = true;
  const started = node.start();
  const readiness = async (): Promise<string> => (await fetch(`http://127.0.0.1:${httpPort}/readyz`)).text();
  await expect.poll(readiness, { timeout: 60_000 }).toContain('had to wait for a CPU');
  await pause(stallMs);
  const peerStarted = cluster.node(2).process.start();
  await started;

  const readCpu = async (): Promise<DiskReport['cpu']> => {
    const request = { includeDiskReport: true };
    const { diskReport } = await cluster.kafka.cluster.request(routeTo.broker(1), DescribeNode, request);
    return (JSON.parse(String(diskReport)) as DiskReport).cpu;
  };
  const atLimit = await readCpu();
  expect(atLimit?.recent.share).toBeGreaterThan(0.85);
  expect(atLimit?.sustained).toBeUndefined();
  // This resets the node's counter, so that the very next reading shows no use.
  faults.isAtCpuLimit = false;
  expect((await readCpu())?.recent.share).toBe(0);
  await peerStarted;
});

test('doctor, backup status and the console show the backup checkpoint and the size per tier', async () => {
  const settings = { 'remote.storage.url': 's3://backups/test', 'remote.upload.check.interval.ms': 20 };
  await using cluster = await BreakableCluster.start({ settings: () => settings });
  const { port, adminPort } = cluster.node(1);
  await cluster.kafka.admin.createTopics({ orders: { config: { 'segment.ms': 1 } } });
  await cluster.kafka.producer().send('orders', { value: 'x'.repeat(3000) });
  await cluster.kafka.admin.createTopics({
    local: { config: { 'remote.storage.enable': false } },
    paused: { config: { 'remote.log.copy.disable': true } },
  });
  const total = /cluster +ok +\d+\.\d s +0 B +3\.0 KiB +3\.0 KiB\s+Topics that are not backed up: local, paused/;
  const poll = (read: () => Promise<unknown>) => expect.poll(read, { timeout: 90_000 });
  await poll(() => findings(`127.0.0.1:${port}`)).toMatch(total);
  await poll(async () => {
    const log = vi.spyOn(console, 'log').mockClear();
    await runCommand('backup', 'status', '--bootstrap-server', `127.0.0.1:${port}`);
    return log.mock.calls.join('\n');
  }).toMatch(total);

  const headers = { authorization: `Bearer ${adminToken}` };
  const get = (path: string) => async (): Promise<unknown> =>
    await (await fetch(`http://127.0.0.1:${adminPort}/api/${path}`, { headers })).json();
  await poll(get('cluster')).toMatchObject({ remoteStorage: { bucket: 'ok', remoteBytes: 3070 } });
  await poll(get('topics/orders')).toMatchObject({ partitionList: [{ remoteBytes: 3070, remoteEndOffset: 1 }] });

  // This topic seals no segment, so its record is only in a tail.
  await cluster.kafka.admin.createTopics({ events: {} });
  await cluster.kafka.producer().send('events', { value: 'x'.repeat(3000) });
  await poll(get('cluster')).toMatchObject({ remoteStorage: { remoteBytes: 6140 } });
  await poll(get('cluster')).toHaveProperty('remoteStorage.restorableFrom');
});
