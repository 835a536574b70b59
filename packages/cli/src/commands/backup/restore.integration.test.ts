import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { copyKey } from '@tidelog/remote';
import { afterEach, expect, test, vi } from 'vitest';
import { clusterId, RecoveryCluster } from '../../testing/recovery-cluster.ts';

afterEach(() => {
  process.exitCode = undefined;
});

async function printed(cluster: RecoveryCluster, ...args: readonly string[]): Promise<string> {
  const lines: string[] = [];
  using _log = vi.spyOn(console, 'log').mockImplementation((line: string) => void lines.push(line));
  using _progress = vi.spyOn(process.stderr, 'write').mockImplementation((line) => lines.push(String(line)) > 0);
  using _notices = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  await cluster.run(...args);
  return lines.join('\n');
}

function useBucket(cluster: RecoveryCluster) {
  const bucket = join(cluster.directory, 'bucket');
  const url = pathToFileURL(bucket).href;
  cluster.voters = [1];
  cluster.settings = {
    'remote.storage.url': url,
    'offsets.topic.replication.factor': 1,
    'offsets.topic.num.partitions': 2,
    'remote.tail.interval.ms': 20,
    'remote.upload.check.interval.ms': 20,
  };
  return { bucket, url, config: cluster.configFile(1) };
}

async function valuesOf(cluster: RecoveryCluster, topic: string): Promise<string[]> {
  await using kafka = cluster.client(1);
  return await Array.fromAsync(kafka.consumer({ topics: [topic], stopAtEnd: true }), ({ value }) => String(value));
}

test('a dynamic quorum is restored from a file: bucket, and verify fails once an object is missing', async () => {
  await using cluster = await RecoveryCluster.create('dynamic');
  const { bucket, url, config } = useBucket(cluster);
  await expect(printed(cluster, 'backup', 'verify', '--url', url)).rejects.toThrow(`${bucket} does not exist`);
  await expect(printed(cluster, 'backup', 'restore', '-c', config)).rejects.toThrow(`${url} has no backup`);
  await printed(cluster, 'storage', 'format', '-c', config, '-t', clusterId, '--standalone');
  await cluster.start(1);
  await using before = cluster.client(1);
  await before.admin.createTopics({ orders: { config: { 'internal.segment.bytes': 100 } } });
  for (const value of ['a', 'b']) await before.producer().send('orders', { value });
  const verified = (): Promise<string> => printed(cluster, 'backup', 'verify', '--url', url);
  await expect.poll(verified).toMatch(/orders +1 +2 +1 .*The backup is intact/s);
  await cluster.loseDisks(1);

  const output = await printed(cluster, 'backup', 'restore', '-c', config);
  expect(output).toContain('run "tidelog backup promote"');
  expect(output).toContain(`Restored cluster ${clusterId}`);
  const repeated = await printed(cluster, 'backup', 'restore', '-c', config, '--json');
  expect(JSON.parse(repeated)).toMatchObject({ kind: 'alreadyRestored' });
  await cluster.start(1);
  expect(await valuesOf(cluster, 'orders')).toEqual(['a', 'b']);
  expect(await printed(cluster, 'backup', 'promote', '--bootstrap-server', cluster.brokerAddress(1))).toContain(
    'as generation 2',
  );
  await expect.poll(verified).toContain('generation 2');
  await cluster.loseDisks(1);
  expect(await printed(cluster, 'backup', 'restore', '-c', config, '--from-generation', '1')).toContain(
    '--from-generation 2',
  );

  const segments = readdirSync(bucket, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.segment'),
  );
  for (const name of segments) rmSync(join(bucket, name));
  expect(await verified()).toContain('the object is missing (offsets 0 to 0 of orders-0)');
  expect(process.exitCode).toBe(1);
});

test('a deleted topic is listed, and is restored with its group offsets as of its deletion or earlier', async () => {
  await using cluster = await RecoveryCluster.create('dynamic');
  const { bucket, config } = useBucket(cluster);
  await printed(cluster, 'storage', 'format', '-c', config, '-t', clusterId, '--standalone');
  await cluster.start(1);
  await using kafka = cluster.client(1);
  await kafka.admin.createTopics({ orders: {} });
  const verified = (): Promise<string> => printed(cluster, 'backup', 'verify', '-c', config);
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 0 } });
  await kafka.producer().send('orders', { value: 'a' });
  await expect.poll(verified).toMatch(/__consumer_offsets +2 +[1-9].*orders +1 +1 /s);
  const [, earlier = ''] = /Backup checkpoint: (\S+),/.exec(await verified()) ?? [];
  await kafka.producer().send('orders', { value: 'b' });
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: { offset: 2, metadata: 'note' } } });
  await expect.poll(verified).toMatch(/__consumer_offsets +2 +2 .*orders +1 +2 /s);
  const restore = (...args: string[]) =>
    printed(cluster, 'backup', 'restore-topic', 'orders', '--bootstrap-server', cluster.brokerAddress(1), ...args);
  await expect(restore()).rejects.toMatchObject({ code: 'TOPIC_ALREADY_EXISTS' });
  await kafka.admin.deleteTopics(['orders']);
  await expect.poll(() => printed(cluster, 'backup', 'history', '-c', config)).toMatch(/DELETED TOPIC.*orders/s);

  await expect(restore('--at', '1h')).rejects.toThrow('tidelog backup history');
  const output = await restore();
  expect(output).toMatch(/Restored topic orders.*billing +0 +2/s);
  expect(await kafka.admin.committedOffsets('billing')).toEqual({});
  await restore(...output.slice(output.indexOf('--as')).split(' '));
  const result: unknown = JSON.parse(await restore('--at', earlier, '--as', 'orders-old', '--apply-offsets', '--json'));
  expect(await kafka.admin.committedOffsets('billing')).toEqual({ orders: { 0: 2 }, 'orders-old': { 0: 0 } });
  expect(await kafka.admin.listConsumerGroupOffsets(['billing'])).toHaveProperty('billing.orders.0.metadata', 'note');
  expect(result).toMatchObject({ name: 'orders-old', partitions: [{ partition: 0, startOffset: 0, endOffset: 1 }] });
  expect([await valuesOf(cluster, 'orders'), await valuesOf(cluster, 'orders-old')]).toEqual([['a', 'b'], ['a']]);

  const [, last = ''] = /checkpoint of (\S+):/.exec(output) ?? [];
  const name = readdirSync(join(bucket, 'checkpoints')).find((one) => one.includes(`-${Date.parse(last)}-`));
  const key = `checkpoints/${name}`;
  for (const corrupt of [key, copyKey(key)]) writeFileSync(join(bucket, corrupt), '');
  using stdout = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  using stderr = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  await cluster.run(
    'backup',
    'restore-topic',
    'orders',
    '--bootstrap-server',
    cluster.brokerAddress(1),
    '--as',
    'older',
  );
  expect(stderr.mock.calls.join()).toContain(`Warning: skipped an unreadable checkpoint: ${key}`);
  expect(stdout.mock.calls.join()).toContain('Restored topic older');
});
