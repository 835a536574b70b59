import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, expect, test, vi } from 'vitest';
import { clusterId, RecoveryCluster } from '../testing/recovery-cluster.ts';

afterEach(() => {
  process.exitCode = undefined;
});

async function printed(cluster: RecoveryCluster, ...args: readonly string[]): Promise<string> {
  const lines: string[] = [];
  using _log = vi.spyOn(console, 'log').mockImplementation((line: string) => void lines.push(line));
  using _progress = vi.spyOn(process.stderr, 'write').mockImplementation((line) => lines.push(String(line)) > 0);
  await cluster.run(...args);
  return lines.join('\n');
}

test('a dynamic quorum is restored from a file: bucket, and verify fails once an object is missing', async () => {
  await using cluster = await RecoveryCluster.create('dynamic');
  const bucket = join(cluster.directory, 'bucket');
  const url = pathToFileURL(bucket).href;
  cluster.voters = [1];
  cluster.settings = {
    'remote.storage.url': url,
    'remote.tail.interval.ms': 20,
    'remote.upload.check.interval.ms': 20,
  };
  const config = cluster.configFile(1);
  await expect(printed(cluster, 'remote', 'verify', '--url', url)).rejects.toThrow(`${bucket} does not exist`);
  await expect(printed(cluster, 'restore', '-c', config)).rejects.toThrow(`${url} has no backup`);
  await printed(cluster, 'storage', 'format', '-c', config, '-t', clusterId, '--standalone');
  await cluster.start(1);
  await using before = cluster.client(1);
  await before.admin.createTopics({ orders: { config: { 'internal.segment.bytes': 100 } } });
  for (const value of ['a', 'b']) await before.producer().send('orders', { value });
  const verified = (): Promise<string> => printed(cluster, 'remote', 'verify', '--url', url, '--checksums');
  await expect.poll(verified).toMatch(/orders +1 +2 +1 .*The backup is intact/s);
  cluster.loseDisks(1);

  const output = await printed(cluster, 'restore', '-c', config);
  expect(output).toContain("Loading this node's partitions: 1 of 1");
  expect(output).toContain(`Restored cluster ${clusterId}`);
  const repeated = await printed(cluster, 'restore', '-c', config, '--json');
  expect(JSON.parse(repeated)).toEqual({ kind: 'alreadyRestored', generation: 2 });
  expect(await printed(cluster, 'restore', '-c', config, '--from-generation', '1')).toContain('--from-generation 2');
  await cluster.start(1);
  await using after = cluster.client(1);
  const values: string[] = [];
  for await (const { value } of after.consumer({ topics: ['orders'], stopAtEnd: true })) values.push(String(value));
  expect(values).toEqual(['a', 'b']);

  const segments = readdirSync(bucket, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.segment'),
  );
  for (const name of segments) rmSync(join(bucket, name));
  expect(await verified()).toContain('the object is missing (offsets 0 to 0 of orders-0)');
  expect(process.exitCode).toBe(1);
});
