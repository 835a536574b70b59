import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { nodeConfigOf } from './node-config.ts';
import { networkLimits } from './settings.ts';

const limitsBy = (key: string, value: number) => networkLimits(nodeConfigOf(new Map([[key, String(value)]])));

test('connections.max.idle.ms=-1 and queued.max.request.bytes=0 disable their limits', async () => {
  expect(limitsBy('connections.max.idle.ms', -1).connectionsMaxIdleMs).toBe(Infinity);
  expect(limitsBy('queued.max.request.bytes', 0).queuedMaxRequestBytes).toBe(Infinity);
  const settings = { 'connections.max.idle.ms': -1, 'queued.max.request.bytes': 0 };
  await using cluster = await createCluster({ settings });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ events: { partitions: 1, replicationFactor: 1 } });
});

test('the memory limit for partial frames fits a request of socket.request.max.bytes', () => {
  expect(limitsBy('socket.request.max.bytes', 2 ** 30).partialFramesMaxBytes).toBeGreaterThan(2 ** 30 + 4);
  expect(limitsBy('socket.request.max.bytes', 1000).partialFramesMaxBytes).toBe(256 * 2 ** 20);
});
