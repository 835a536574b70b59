/** Tests calls that overlap with a fault, a reset or a close, as they do after a test has timed out. */
import { existsSync } from 'node:fs';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { expect, test } from 'vitest';
import { createCluster } from './index.ts';

const topics = { t: { records: [{ value: 'initial' }] } };
const failureOf = (call: Promise<unknown>): Promise<string> => call.then(() => 'resolved', String);

test('a cluster that is closed during a reset stays down', async () => {
  const cluster = await createCluster({ storage: 'disk' });
  const reset = failureOf(cluster.reset());
  await Promise.resolve();
  void cluster.close();
  await cluster.close();
  expect(existsSync(cluster.directory)).toBe(false);
  expect(await reset).toContain('it is closed');
  expect(cluster.isRunning(1)).toBe(false);
});

test('overlapping resets succeed and end the pending calls', async () => {
  await using cluster = await createCluster({ topics });
  const pending = [cluster.waitForRecords('t', { count: 2 }), cluster.restart(1)].map(failureOf);
  await Promise.all([cluster.reset(), cluster.reset()]);
  await cluster.produce('t', [{ value: 'next test' }]);
  for (const failure of await Promise.all(pending)) expect(failure).toContain('the cluster was reset');
  expect(await cluster.records('t')).toHaveLength(2);
});

test('a wait continues if its broker is killed while it reads the log', async () => {
  await using cluster = await createCluster({ topics });
  // After a restart, the records are no longer cached.
  await cluster.restart(1);
  await cluster.records('t');
  const wait = cluster.waitForRecords('t', { count: 2 });
  cluster.kill(1);
  await yieldToEventLoop();
  await cluster.restart(1);
  await cluster.produce('t', [{ value: 'later' }]);
  expect(await wait).toHaveLength(2);
});

test('a transactional producer that outlives a reset fails one transaction and recovers', async () => {
  await using cluster = await createCluster({ topics });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger, retryBackoffMs: 1 });
  const producer = kafka.producer({ transactionalId: 'id' });
  const write = (value: string) => producer.transaction((transaction) => void transaction.send('t', { value }));
  await write('before');
  await cluster.reset();
  await expect(write('rejected')).rejects.toMatchObject({ code: 'INVALID_PRODUCER_ID_MAPPING' });
  await write('after');
  expect(await cluster.waitForRecords('t', { count: 2 })).toMatchObject([{ value: 'initial' }, { value: 'after' }]);
});

test('a broker that was down during an advance applies retention when it restarts', async () => {
  await using cluster = await createCluster({ topics });
  cluster.kill(1);
  await cluster.clock.advance({ days: 8 });
  await cluster.restart(1);
  expect(await cluster.records('t')).toEqual([]);
});

test('committed offsets survive a restart after a long outage, and expire in the next advance', async () => {
  await using cluster = await createCluster({ topics, settings: { 'offsets.retention.minutes': 10_080 } });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  const committed = async (): Promise<number | undefined> =>
    (await kafka.admin.listConsumerGroupOffsets(['g']))['g']?.['t']?.[0]?.offset;
  await kafka.admin.alterConsumerGroupOffsets('g', { t: { 0: 1 } });
  await cluster.stop(1);
  await cluster.clock.advance({ days: 8 });
  await cluster.restart(1);
  expect(await committed()).toBe(1);
  await cluster.clock.advance({ milliseconds: 0 });
  expect(await committed()).toBeUndefined();
});

test('a broker that was paused during an advance aborts timed-out transactions in the next one', async () => {
  await using cluster = await createCluster({ topics });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger, retryBackoffMs: 1 });
  const outcome = kafka.producer({ transactionalId: 'id' }).transaction(async (transaction) => {
    await transaction.send('t', { value: 'timed out' });
    cluster.pause(1);
    await cluster.clock.advance({ hours: 1 });
    cluster.resume(1);
    await cluster.clock.advance({ milliseconds: 0 });
  });
  await expect(outcome).rejects.toMatchObject({ name: 'KafkaError' });
});
