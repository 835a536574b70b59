import { statfsSync } from 'node:fs';
import { Kafka } from '@tidelog/client';
import { createLoopWorld } from '@tidelog/base/testing';
import { createCluster, freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';

const inTime = { timeout: 30_000 };

test('a nearly full broker loses leadership, and if all brokers are full only produce requests fail', async () => {
  const [port = 0] = await freePorts(1);
  // All brokers are configured with this HTTP port. The first broker that is ready binds it.
  const http = `http://127.0.0.1:${port}`;
  const settings = { 'broker.heartbeat.interval.ms': 100, 'http.listeners': http };
  await using cluster = await createCluster({ brokers: 3, settings, storage: 'disk' });
  // Free space is below this threshold but above half of it, so followers still replicate from their leaders.
  const { bavail, bsize } = statfsSync(cluster.directory);
  const moreThanIsFree = Math.round(bavail * bsize * 1.4);
  await using kafka = new Kafka({ brokers: cluster.bootstrap, world: createLoopWorld() });
  const { admin } = kafka;
  await admin.createTopics({ events: { partitions: 3, replicationFactor: 3 } });
  const leaders = async (): Promise<number[]> => {
    const { events } = await admin.describeTopics(['events']);
    return events?.partitions.map(({ leaderId }) => leaderId) ?? [];
  };
  const setFull = (broker: number | null, isFull: boolean): Promise<void> =>
    admin.alterConfig({ broker }, { 'log.min.free.space': isFull ? moreThanIsFree : null });
  await expect.poll(leaders, inTime).toContain(2);

  await setFull(2, true);
  await expect.poll(leaders, inTime).not.toContain(2);
  await kafka.producer().send('events', { partition: 0, value: 'written' });

  await setFull(null, true);
  const hasty = kafka.producer({ deliveryTimeoutMs: 1000 });
  let outcome = 'accepted';
  while (outcome === 'accepted') {
    outcome = await hasty.send('events', { partition: 0, value: 'written' }).then(() => 'accepted', String);
  }
  expect(outcome).toMatch(/nearly full \(log.min.free.space\)/);
  const readiness = async (): Promise<string> => (await fetch(`${http}/readyz`)).text();
  await expect.poll(readiness, inTime).toMatch(/"status":"ready".*is nearly full/);
  const consumer = kafka.consumer({ group: 'readers', topics: ['events'] });
  for await (const record of consumer) {
    expect(String(record.value)).toBe('written');
    break;
  }
  await consumer.close();
  await expect.poll(() => admin.committedOffsets('readers'), inTime).toHaveProperty('events');

  await setFull(2, false);
  await setFull(null, false);
  await kafka.producer().send('events', { partition: 0, value: 'written' });
  const inSync = async (): Promise<number[]> => {
    const { events } = await admin.describeTopics(['events']);
    return events?.partitions.map(({ inSyncReplicas }) => inSyncReplicas.length) ?? [];
  };
  await expect.poll(inSync, inTime).toEqual([3, 3, 3]);
});
