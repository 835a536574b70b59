/** Tests the rules that one package sets and another obeys, and that only the node's wiring connects. */
import { createNodeWorld, MemoryDisk, must, silentLogger, testCa, testNode, testRenewedNode } from '@tidelog/base';
import { ConfigResourceType } from '@tidelog/config';
import { Connection } from '@tidelog/net';
import { ErrorCode, IncrementalAlterConfigs, Metadata } from '@tidelog/protocol';
import { freePorts } from '@tidelog/testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { TidelogNode } from '../tidelog-node.ts';

const host = '127.0.0.1';

function connect(port: number, onLost = (): void => undefined): Connection {
  const connection = new Connection({
    world: createNodeWorld(),
    logger: silentLogger,
    host,
    port,
    clientId: 'test',
    onLost,
  });
  onTestFinished(() => connection.close());
  return connection;
}

/** Starts a node that is a controller unless `settings` change its roles. */
async function start(port: number, settings: Record<string, string> = {}, clusterId?: string) {
  const texts = {
    'process.roles': 'controller',
    'node.id': '1',
    listeners: `CONTROLLER://${host}:${port}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': `${host}:${port}`,
    'log.dirs': '/data',
    'http.listeners': '',
    ...settings,
  };
  const disk = new MemoryDisk();
  const onFatal = vi.fn<(error: Error) => void>();
  const node = await TidelogNode.start({
    world: { ...createNodeWorld(), disk },
    texts: new Map(Object.entries(texts)),
    logger: { ...silentLogger, level: 'info', open: () => Promise.resolve() },
    metrics: new MetricsRegistry(),
    format: true,
    clusterId,
    onFatal,
  });
  onTestFinished(() => node.stop());
  await expect.poll(() => node.raft.state().leaderId).toBe(1);
  return { node, disk, onFatal };
}

async function setOnNode1(connection: Connection, settings: Record<string, string>) {
  const configs = Object.entries(settings).map(([name, value]) => ({ name, value, configOperation: 0 }));
  const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: '1', configs }];
  return must((await connection.send(IncrementalAlterConfigs, { resources, validateOnly: false })).responses[0]);
}

test('a controller is ready only while the quorum can rely on its vote', async () => {
  const [port = 0, httpPort] = await freePorts(2);
  const url = `http://${host}:${httpPort}`;
  const { raft } = (await start(port, { 'http.listeners': url })).node;
  const readiness = async (): Promise<number> => (await fetch(`${url}/readyz`)).status;
  await expect.poll(readiness).toBe(200);
  const actual = raft.state();
  const voters = [1, 2, 3].map((id) => ({ ...must(actual.voters[0]), id }));
  using state = vi.spyOn(raft, 'state');
  const statuses: number[] = [];
  for (const change of [{}, { isFreshVoter: true }, { isLeaderConfirmed: false }, { leaderId: -1 }]) {
    state.mockReturnValue({ ...actual, voters, ...change });
    statuses.push(await readiness());
  }
  expect(statuses).toEqual([200, 503, 503, 503]);
});

test('a controller rejects a certificate that does not match its key', async () => {
  const [port = 0, securePort] = await freePorts(2);
  await start(port, {
    listeners: `CONTROLLER://${host}:${port},SECURE://${host}:${securePort}`,
    'controller.listener.names': 'CONTROLLER,SECURE',
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,SECURE:SSL',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': testNode.key,
    'ssl.keystore.certificate.chain': testNode.cert,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': testCa,
  });
  const connection = connect(port);
  const prefix = 'listener.name.secure.ssl.keystore';
  const set = ({ cert }: typeof testNode) =>
    setOnNode1(connection, { [`${prefix}.key`]: testRenewedNode.key, [`${prefix}.certificate.chain`]: cert });
  await expect.poll(() => set(testRenewedNode)).toMatchObject({ errorCode: ErrorCode.NONE });
  expect(await set(testNode)).toMatchObject({
    errorCode: ErrorCode.INVALID_CONFIG,
    errorMessage: expect.stringContaining('does not match the private key'),
  });
});

test.for([true, false])('a node outlives its metadata disk only with self.healing.enable: %s', async (isEnabled) => {
  const [port = 0, observerPort] = await freePorts(2);
  const { clusterId } = (await start(port)).node;
  const settings = { 'node.id': '2', listeners: `CONTROLLER://${host}:${observerPort}` };
  const { node, disk, onFatal } = await start(
    port,
    { ...settings, 'self.healing.enable': String(isEnabled) },
    clusterId,
  );
  disk.fault = (operation, path) => (operation === 'write' && path.endsWith('.log') ? 'EIO' : undefined);
  const connection = connect(port);
  await expect
    .poll(() => setOnNode1(connection, { 'max.connections': '100' }))
    .toMatchObject({ errorCode: ErrorCode.NONE });
  await expect.poll(() => onFatal.mock.calls.length > 0 || node.raft.state().diskFault !== undefined).toBe(true);
  expect(onFatal).toHaveBeenCalledTimes(isEnabled ? 0 : 1);
  disk.fault = undefined;
});

test('the listener of a withdrawn broker disconnects a client that requests metadata', async () => {
  const [port = 0, clientPort = 0] = await freePorts(2);
  const listeners = `CONTROLLER://${host}:${port},PLAINTEXT://${host}:${clientPort}`;
  const { node } = await start(port, { 'process.roles': 'broker,controller', listeners });
  using _ = vi.spyOn(must(node.broker).broker, 'isWithdrawn', 'get').mockReturnValue(true);
  const onLost = vi.fn<() => void>();
  await connect(clientPort, onLost).send(Metadata, { topics: [] });
  await expect.poll(() => onLost).toHaveBeenCalled();
});
