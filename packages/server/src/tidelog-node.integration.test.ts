import { combinedNodeSettings, toProperties } from '@tidelog/config';
import { createNodeWorld, MemoryDisk, SeededRandom, silentLogger, type Logger, type World } from '@tidelog/base';
import { defaultLogConfig } from '@tidelog/log';
import { Connection } from '@tidelog/net';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { MetricsRegistry } from './metrics/metrics-registry.ts';
import { readIdentity } from './storage/storage.ts';
import { TidelogNode } from './tidelog-node.ts';

const world = (): World => ({ ...createNodeWorld(), random: new SeededRandom(1), disk: new MemoryDisk() });

function start(
  on: World,
  settings: Readonly<Record<string, string>>,
  signal = new AbortController().signal,
  logger: Logger = silentLogger,
): Promise<TidelogNode> {
  const texts = {
    'process.roles': 'controller',
    'node.id': '1',
    listeners: 'CONTROLLER://127.0.0.1:0',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': '1@127.0.0.1:9093',
    'log.dirs': '/data',
    'http.listeners': '',
    ...settings,
  };
  return TidelogNode.start({
    world: on,
    texts: new Map(Object.entries(texts)),
    logger: { ...logger, open: () => Promise.resolve() },
    metrics: new MetricsRegistry(),
    format: true,
    signal,
    onFatal: (error) => expect.fail(error.message),
  });
}

test('with storage.format.on.start=false, startup fails and an empty directory stays unformatted', async () => {
  const on = world();
  await expect(start(on, { 'storage.format.on.start': 'false' })).rejects.toThrow('/data is not formatted');
  expect(readIdentity(on.disk, '/data')).toBeUndefined();
});

test('new storage is formatted with storage.cluster.id', async () => {
  const on = world();
  const node = await start(on, { 'storage.cluster.id': '4L6g3nShT-eMCtK--X86sw' });
  await node.stop();
  expect(readIdentity(on.disk, '/data')?.clusterId).toBe('4L6g3nShT-eMCtK--X86sw');
});

// Kafka 4's sample server.properties configures its single controller this way.
const alone = {
  'controller.quorum.voters': '',
  'controller.quorum.bootstrap.servers': 'localhost:0',
  listeners: 'CONTROLLER://127.0.0.1:0',
};

test('a controller whose only bootstrap server is itself creates a new cluster', async () => {
  const on = world();
  const node = await start(on, alone);
  await expect.poll(() => node.raft.state().leaderId).toBe(1);
  await node.stop();
});

test('a controller with a configured cluster ID and an empty disk does not bootstrap a new quorum', async () => {
  const on = world();
  const node = await start(on, { ...alone, 'storage.cluster.id': '4L6g3nShT-eMCtK--X86sw' });
  await node.stop();
  expect(on.disk.stat('/data/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint')).toBeUndefined();
});

test('a node in a multi-node quorum does not generate a cluster ID', async () => {
  const on = world();
  const quorum = { 'controller.quorum.voters': '1@127.0.0.1:9093,2@127.0.0.1:9095' };
  await expect(start(on, quorum)).rejects.toThrow('set it on all nodes as storage.cluster.id');
  expect(readIdentity(on.disk, '/data')).toBeUndefined();
});

test('a controller listener enforces its listener-specific connection limit', async () => {
  const [port = 0] = await freePorts(1);
  const settings = { listeners: `CONTROLLER://127.0.0.1:${port}`, 'listener.name.controller.max.connections': '0' };
  const on = world();
  const node = await start(on, settings);
  const connection = new Connection({ world: on, logger: silentLogger, host: '127.0.0.1', port, clientId: 'test' });
  const outcome = await connection.versions().then(
    () => 'served',
    () => 'rejected',
  );
  connection.close();
  await node.stop();
  expect(outcome).toBe('rejected');
});

test('a dedicated metadata.log.dir receives no partitions, even if it has the fewest logs', async () => {
  const node = await start(world(), { 'metadata.log.dir': '/meta' });
  const topic = { topic: 't', topicId: '4L6g3nShT-eMCtK--X86sw', config: defaultLogConfig };
  const paths = [0, 1, 2].map((partition) => node.store.create({ ...topic, partition }).path);
  await node.stop();
  expect(paths).toEqual(['/data/t-0', '/data/t-1', '/data/t-2']);
});

test('a broker that stops before it has registered does not claim the clean shutdown of its predecessor', async () => {
  const [port = 0, controllerPort = 0, brokerPort = 0, otherPort = 0] = await freePorts(4);
  const address = { nodeId: 1, host: '127.0.0.1', port, controllerPort };
  const combined = {
    ...combinedNodeSettings(address, [address], '/data'),
    'storage.cluster.id': '4L6g3nShT-eMCtK--X86sw',
  };
  const brokerOnly = {
    ...combinedNodeSettings({ ...address, nodeId: 2, port: brokerPort }, [address], '/data'),
    'storage.cluster.id': combined['storage.cluster.id'],
    'process.roles': 'broker',
    listeners: `PLAINTEXT://127.0.0.1:${brokerPort}`,
  };
  const settings = Object.fromEntries(toProperties(brokerOnly));
  const controller = await start(world(), Object.fromEntries(toProperties(combined)));
  const predecessor = await start({ ...world(), random: new SeededRandom(2) }, settings);
  // The predecessor's session blocks the registration, as it does for a few seconds after a power failure.
  const on = { ...world(), random: new SeededRandom(3) };
  const successor = { ...settings, listeners: `PLAINTEXT://127.0.0.1:${otherPort}` };
  const abort = new AbortController();
  const warn: Logger['warn'] = ({ error }) => {
    if (error === 'DUPLICATE_BROKER_REGISTRATION') abort.abort(new Error('stopped by the test'));
  };
  await expect(start(on, successor, abort.signal, { ...silentLogger, warn })).rejects.toThrow('stopped by the test');
  await predecessor.stop();
  await controller.stop();
  expect(JSON.parse(on.disk.readFile('/data/.kafka_cleanshutdown').toString())).toMatchObject({ brokerEpoch: -1 });
});
