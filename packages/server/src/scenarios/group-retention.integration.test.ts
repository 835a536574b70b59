import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

const inTime = { timeout: 60_000 };

test('retention keeps unconsumed records for listed groups, across a failover and up to a limit', async () => {
  const warnings: string[] = [];
  await using cluster = await createCluster({
    brokers: 3,
    settings: { 'log.retention.check.interval.ms': 100 },
    onLog: ({ level, message }) => void (level === 'warn' && warnings.push(message)),
  });
  await using kafka = new Kafka(cluster.bootstrap);
  const { admin } = kafka;
  const config = { 'retention.bytes': 1, 'internal.segment.bytes': 200 };
  const assignment = [[1, 2, 3]];
  await admin.createTopics({
    free: { assignment, config },
    held: { assignment, config: { ...config, 'retention.waits.for.groups': 'billing,audit' } },
  });
  const producer = kafka.producer();
  const write = async (): Promise<void> => {
    for (let n = 0; n < 10; n++) {
      await Promise.all(['free', 'held'].map((topic) => producer.send(topic, { value: 'x'.repeat(100) })));
    }
  };
  const startOf = async (topic: string): Promise<number> =>
    (await admin.listOffsets({ [topic]: 'earliest' }))[topic]?.[0] ?? -1;
  await write();
  await expect.poll(() => startOf('free'), inTime).toBeGreaterThan(7);
  expect(await startOf('held')).toBe(0);

  // The audit group has not committed any offsets yet.
  await admin.alterConsumerGroupOffsets('billing', { held: { 0: 9 } });
  await write();
  await expect.poll(() => startOf('free'), inTime).toBeGreaterThan(17);
  expect(await startOf('held')).toBe(0);
  await admin.alterConsumerGroupOffsets('audit', { held: { 0: 5 } });
  await expect.poll(() => startOf('held'), inTime).toBe(5);

  await cluster.stop(1);
  await write();
  await expect.poll(() => startOf('free'), inTime).toBeGreaterThan(27);
  expect(await startOf('held')).toBe(5);

  await admin.alterConfig({ topic: 'held' }, { 'retention.waits.max.bytes': 1000 });
  await expect.poll(() => startOf('held'), inTime).toBeGreaterThan(15);
  // The broker logs the warning after it has deleted the files.
  await expect
    .poll(() => warnings, inTime)
    .toContain('deleted records that a group has not consumed: retention.waits.max.bytes was exceeded');
});
