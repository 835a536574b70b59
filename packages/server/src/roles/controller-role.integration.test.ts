import { Controller } from '@tidelog/controller';
import { createNodeWorld, MemoryDisk, must, silentLogger } from '@tidelog/base';
import { Connection } from '@tidelog/net';
import {
  DescribeCluster,
  DescribeConfigs,
  errorName,
  IncrementalAlterConfigs,
  UnregisterController,
  UpdateFeatures,
} from '@tidelog/protocol';
import { freePorts } from '@tidelog/testing';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { TidelogNode } from '../tidelog-node.ts';
import { backupViewOf } from './backup.ts';

const host = '127.0.0.1';
let ports: number[];
/** Controller 1 is the only voter, and controller 2 is an observer. */
let nodes: TidelogNode[];
let connections: Connection[];
let active: Controller;

const connect = (id: number): Connection =>
  new Connection({ world: createNodeWorld(), logger: silentLogger, host, port: must(ports[id - 1]), clientId: 'test' });

function start(id: number): Promise<TidelogNode> {
  const texts = {
    'process.roles': 'controller',
    'node.id': String(id),
    listeners: `CONTROLLER://${host}:${ports[id - 1]}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': `${host}:${ports[0]}`,
    'log.dirs': '/data',
    'http.listeners': '',
  };
  return TidelogNode.start({
    world: { ...createNodeWorld(), disk: new MemoryDisk() },
    texts: new Map(Object.entries(texts)),
    logger: { ...silentLogger, level: 'info', open: () => Promise.resolve() },
    metrics: new MetricsRegistry(),
    format: true,
    clusterId: nodes[0]?.clusterId,
    onFatal: (error) => expect.fail(error.message),
  });
}

beforeAll(async () => {
  ports = await freePorts(2);
  nodes = [];
  const started = vi.spyOn(Controller.prototype, 'start');
  for (const id of [1, 2]) nodes.push(await start(id));
  active = started.mock.contexts[0] as Controller;
  started.mockRestore();
  connections = [connect(1), connect(2)];
});

afterAll(async () => {
  for (const connection of connections) connection.close();
  for (const node of nodes.toReversed()) await node.stop();
});

const controller = (id: number): Connection => must(connections[id - 1]);
const broker = 4;
const brokerLogger = 8;

async function registered(): Promise<number[]> {
  const request = { endpointType: 2, includeClusterAuthorizedOperations: false };
  return (await controller(1).send(DescribeCluster, request)).brokers.map(({ brokerId }) => brokerId);
}

async function set(
  via: number,
  [resourceType, resourceName]: [number, string],
  name: string,
  value: string,
): Promise<string> {
  const resources = [{ resourceType, resourceName, configs: [{ name, value, configOperation: 0 }] }];
  const { responses } = await controller(via).send(IncrementalAlterConfigs, { resources, validateOnly: false });
  return errorName(must(responses[0]).errorCode);
}

async function valueAt2(resourceType: number, key: string): Promise<string | null | undefined> {
  const resources = [{ resourceType, resourceName: '2', configurationKeys: [key] }];
  const { results } = await controller(2).send(DescribeConfigs, {
    resources,
    includeSynonyms: false,
    includeDocumentation: false,
  });
  return results[0]?.configs[0]?.value;
}

async function acceptsConnections(): Promise<boolean> {
  const connection = connect(2);
  return connection
    .versions()
    .then(
      () => true,
      () => false,
    )
    .finally(() => connection.close());
}

test('a controller describes and changes its log level', async () => {
  expect(await set(2, [brokerLogger, '2'], 'root', 'DEBUG')).toBe('NONE');
  expect(await valueAt2(brokerLogger, 'root')).toBe('DEBUG');
});

test('a controller applies its own connection limit, but not the cluster-wide one', async () => {
  await expect.poll(registered).toEqual([1, 2]);
  expect(await set(1, [broker, ''], 'max.connections', '1')).toBe('NONE');
  await expect.poll(() => valueAt2(broker, 'max.connections')).toBe('1');
  expect(await acceptsConnections()).toBe(true);
  expect(await set(1, [broker, '2'], 'max.connections', '0')).toBe('NONE');
  await expect.poll(() => valueAt2(broker, 'max.connections')).toBe('0');
  expect(await acceptsConnections()).toBe(false);
});

test('UnregisterController removes a stopped controller, from metadata.version 4.4-IV2 on', async () => {
  const unregister = async (controllerId: number): Promise<string> =>
    errorName((await controller(1).send(UnregisterController, { controllerId })).errorCode);
  await expect.poll(registered).toEqual([1, 2]);
  await nodes.pop()?.stop();
  expect([await unregister(1), await unregister(2), await unregister(2)]).toEqual([
    'INVALID_REQUEST',
    'NONE',
    'CONTROLLER_ID_NOT_REGISTERED',
  ]);
  expect(await registered()).toEqual([1]);
  const featureUpdates = [{ feature: 'metadata.version', maxVersionLevel: 32, upgradeType: 2 }];
  await controller(1).send(UpdateFeatures, { featureUpdates });
  expect(await unregister(2)).toBe('UNSUPPORTED_VERSION');
});

test('a write of the backup is dropped if the controller epoch changes while it is queued', async () => {
  const backup = backupViewOf(active);
  await expect.poll(() => active.isActive).toBe(true);
  const epoch = must(active.activeEpoch);
  expect(await backup.commit(epoch, () => [])).toBe(true);

  const queue = { isBusy: true };
  const earlierWrite = active.writeInSteps(
    function* () {
      while (queue.isBusy) yield;
      return { records: [], response: true };
    },
    () => false,
    { onClose: () => () => undefined },
  );
  const queued = backup.commit(epoch, () => []);
  const activeEpoch = vi.spyOn(active, 'activeEpoch', 'get').mockReturnValue(epoch + 1);
  onTestFinished(() => activeEpoch.mockRestore());
  queue.isBusy = false;
  expect(await Promise.all([earlierWrite, queued])).toEqual([true, false]);
});
