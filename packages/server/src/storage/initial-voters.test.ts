import { createNodeWorld, MemoryDisk, SeededRandom, type World } from '@tidelog/base';
import { atEachStep, TestWorld } from '@tidelog/log/testing';
import { inspectMetadataLog } from '@tidelog/raft';
import { expect, test } from 'vitest';
import { nodeConfigOf, type NodeConfig } from '../config/node-config.ts';
import { formatNode, isOnlyController, isSoleStaticVoter, type InitialVoters } from './initial-voters.ts';
import { readIdentity } from './storage.ts';

const checkpoint = '/meta/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint';
const directoryId = 'AAAAAAAAAAAAAAAAAAAB1A';

function world(): World {
  return { ...createNodeWorld(), random: new SeededRandom(1), disk: new MemoryDisk() };
}

function config(settings: Readonly<Record<string, string>> = {}): NodeConfig {
  const texts = {
    'process.roles': 'controller',
    'node.id': '1',
    listeners: 'CONTROLLER://one:9093',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': 'one:9093',
    'log.dirs': '/data',
    'metadata.log.dir': '/meta',
    ...settings,
  };
  return nodeConfigOf(new Map(Object.entries(texts)));
}

const initial = (...ids: number[]): InitialVoters => ({
  kind: 'initialControllers',
  voters: ids.map((nodeId) => ({ nodeId, host: 'one', port: 9093, directoryId })),
});

test('a standalone controller is formatted as the initial voter of its quorum', async () => {
  const on = world();
  await formatNode({ world: on, config: config(), clusterId: 'cluster', initialVoters: { kind: 'standalone' } });
  expect(on.disk.stat(checkpoint)).toBeDefined();
  expect(readIdentity(on.disk, '/data')).toMatchObject({ clusterId: 'cluster', nodeId: 1 });
});

test('the formatted directories survive a power cut', async () => {
  const on = { ...world(), disk: new MemoryDisk({ syncsPerDirectory: true }) };
  await formatNode({ world: on, config: config(), clusterId: 'cluster', initialVoters: initial(1) });
  on.disk.crash(on.random);
  for (const path of [checkpoint, '/meta/meta.properties', '/data/meta.properties']) {
    expect(on.disk.stat(path), path).toBeDefined();
  }
});

test("an initial controller's metadata directory gets the directory ID from the voter list", async () => {
  const on = world();
  await formatNode({ world: on, config: config(), clusterId: 'cluster', initialVoters: initial(1) });
  expect(on.disk.stat(checkpoint)).toBeDefined();
  expect(readIdentity(on.disk, '/meta')?.directoryId).toBe(directoryId);
  expect(readIdentity(on.disk, '/data')?.directoryId).not.toBe(directoryId);
});

test('a controller that joins an existing quorum gets no bootstrap snapshot', async () => {
  const on = world();
  await formatNode({ world: on, config: config(), clusterId: 'cluster', initialVoters: { kind: 'none' } });
  expect(on.disk.stat(checkpoint)).toBeUndefined();
});

test('formatting again does not change the directory ID or the voters', async () => {
  const on = world();
  await formatNode({ world: on, config: config(), clusterId: 'cluster', initialVoters: { kind: 'none' } });
  const before = readIdentity(on.disk, '/meta');
  await formatNode({ world: on, config: config(), clusterId: 'cluster', initialVoters: initial(1) });
  expect(readIdentity(on.disk, '/meta')).toEqual(before);
  expect(on.disk.stat(checkpoint)).toBeUndefined();
});

test.each([
  ['a static quorum', { 'controller.quorum.voters': '1@one:9093' }, 'controller.quorum.voters defines a static quorum'],
  ['a broker', { 'process.roles': 'broker', listeners: 'PLAINTEXT://one:9092' }, 'only a controller'],
  ['a node that is not in the list', { 'node.id': '2' }, 'must include this node (node.id 2)'],
])('initial controllers are rejected for %s, and nothing is formatted', async (_what, settings, message) => {
  const on = world();
  const formatting = formatNode({
    world: on,
    config: config(settings),
    clusterId: 'cluster',
    initialVoters: initial(1),
  });
  await expect(formatting).rejects.toThrow(message);
  expect(on.disk.stat('/meta/meta.properties')).toBeUndefined();
});

test('a controller is a voter even if a power failure has interrupted its first formatting', () =>
  atEachStep(async (step) => {
    const on = new TestWorld();
    const format = () =>
      formatNode({ world: on, config: config(), clusterId: 'cluster', initialVoters: { kind: 'standalone' } });
    const isInterrupted = await on.interrupt(step, format);
    on.disk.crash(on.random);
    await format();
    expect(inspectMetadataLog(on, '/meta/__cluster_metadata-0').voters).toMatchObject([
      { id: 1, directoryId: readIdentity(on.disk, '/meta')?.directoryId },
    ]);
    return isInterrupted;
  }));

test.each([
  ['bootstrap.servers', 'localhost:9093', true],
  ['bootstrap.servers', 'localhost:9093,localhost:9094', false],
  ['bootstrap.servers', 'two:9093', false],
  ['voters', '1@one:9093', true],
  ['voters', '1@one:9093,2@two:9093', false],
])('a controller with the %s %s may start a new cluster by itself: %s', (key, value, mayStart) => {
  const node = config({ [`controller.quorum.${key}`]: value });
  expect(isOnlyController(node) || isSoleStaticVoter(node)).toBe(mayStart);
});
