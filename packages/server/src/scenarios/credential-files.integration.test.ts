import { chmodSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

test('only the owner can access the metadata log, also after its permissions were widened', async () => {
  await using cluster = await createCluster({ storage: 'disk' });
  const paths = (): string[] =>
    readdirSync(cluster.directory, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.includes('__cluster_metadata-0'))
      .map((name) => join(cluster.directory, name));
  const accessible = (): string[] =>
    paths().filter((path) => ((statSync(path, { throwIfNoEntry: false })?.mode ?? 0) & 0o077) !== 0);
  expect(paths().some((path) => path.endsWith('.log'))).toBe(true);
  expect(accessible()).toEqual([]);
  await cluster.stop(1);
  for (const path of paths()) chmodSync(path, 0o755);
  await cluster.restart(1);
  expect(accessible()).toEqual([]);
});

test('other users cannot access new data directories and files', async () => {
  await using cluster = await createCluster({ storage: 'disk', topics: { orders: {} } });
  const names = readdirSync(cluster.directory, { recursive: true, encoding: 'utf8' });
  const modeOf = (name: string): number =>
    statSync(join(cluster.directory, name), { throwIfNoEntry: false })?.mode ?? 0;
  expect(names.some((name) => name.includes('orders-0'))).toBe(true);
  // SQLite creates the lock file, which is empty.
  expect(names.filter((name) => !name.includes('.lock') && (modeOf(name) & 0o007) !== 0)).toEqual([]);
});
