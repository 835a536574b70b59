import { Kafka } from '@tidelog/client';
import { defaultCleanerConfig, defaultLogConfig } from '@tidelog/log';
import { defaultNetworkLimits } from '@tidelog/net';
import { defaultRaftConfig } from '@tidelog/raft';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { nodeConfigOf } from './node-config.ts';
import { logStoreConfig, networkLimits, raftConfig } from './settings.ts';

const limitsBy = (key: string, value: number) => networkLimits(nodeConfigOf(new Map([[key, String(value)]])));

test('a node without settings has the defaults of net, raft and log', () => {
  const config = nodeConfigOf(new Map());
  const { logDefaults, cleaner } = logStoreConfig(config);
  expect(networkLimits(config)).toEqual(defaultNetworkLimits);
  expect(raftConfig(config)).toEqual(defaultRaftConfig);
  expect(logDefaults).toEqual({ ...defaultLogConfig, agesFromArrival: true });
  expect(cleaner).toEqual(defaultCleanerConfig);
});

test('connections.max.idle.ms=-1 and queued.max.request.bytes=0 disable their limits', async () => {
  expect(limitsBy('connections.max.idle.ms', -1).connectionsMaxIdleMs).toBe(Infinity);
  expect(limitsBy('queued.max.request.bytes', 0).queuedMaxRequestBytes).toBe(Infinity);
  const settings = { 'connections.max.idle.ms': -1, 'queued.max.request.bytes': 0 };
  await using cluster = await createCluster({ settings });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ events: { partitions: 1, replicationFactor: 1 } });
});

test('socket.listen.backlog.size sets the backlog of the listeners', () => {
  expect(limitsBy('socket.listen.backlog.size', 7).socketListenBacklogSize).toBe(7);
});

test('one unauthenticated address cannot take all connections or descriptors of a small node', () => {
  expect(limitsBy('max.connections', 4096).maxPendingAuthenticationsPerIp).toBe(2048);
  expect(networkLimits(nodeConfigOf(new Map()), 4096).maxPendingAuthenticationsPerIp).toBe(1024);
});

test('the memory limit for partial frames fits a request of socket.request.max.bytes', () => {
  expect(limitsBy('socket.request.max.bytes', 2 ** 30).partialFramesMaxBytes).toBeGreaterThan(2 ** 30 + 4);
  expect(limitsBy('socket.request.max.bytes', 1000).partialFramesMaxBytes).toBe(256 * 2 ** 20);
});

test.each([
  [2 ** 36, 256, 256, 128],
  [2 ** 30, 64, 125, 32],
  [2 ** 27, 32, 112.5, 16],
])('the buffer budgets are derived from memory.limit.bytes=%d', (limit, responses, partialFrames, dedupe) => {
  const config = nodeConfigOf(new Map([['memory.limit.bytes', String(limit)]]));
  const { unreadResponsesMaxBytes, queuedMaxRequestBytes, partialFramesMaxBytes } = networkLimits(config);
  const { cleaner, memoryScale } = logStoreConfig(config);
  const budgets = [unreadResponsesMaxBytes, queuedMaxRequestBytes, partialFramesMaxBytes, cleaner?.dedupeBufferBytes];
  expect(budgets).toEqual([responses, responses, partialFrames, dedupe].map((mebibytes) => mebibytes * 2 ** 20));
  expect(memoryScale).toBe(responses / 256);
});

test.each([
  [{ 'memory.limit.bytes': `${2 ** 31}` }, 32_768],
  [{ 'memory.limit.bytes': `${2 ** 31}`, 'ssl.keystore.location': 'node.pem' }, 8192],
  [{ 'memory.limit.bytes': '1000' }, 8192],
  [{ 'memory.limit.bytes': `${2 ** 60}` }, 2 ** 31 - 1],
  [{ 'memory.limit.bytes': '1000', 'max.connections': '50000' }, 50_000],
])('the default of max.connections follows the memory: %o', (texts, expected) => {
  expect(networkLimits(nodeConfigOf(new Map(Object.entries(texts)))).maxConnections).toBe(expected);
});

test('a configured budget is not scaled', () => {
  const texts = new Map(Object.entries({ 'memory.limit.bytes': '1000', 'log.cleaner.dedupe.buffer.size': '99999999' }));
  expect(logStoreConfig(nodeConfigOf(texts)).cleaner?.dedupeBufferBytes).toBe(99_999_999);
});
