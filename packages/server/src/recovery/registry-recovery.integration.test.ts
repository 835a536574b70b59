/** Follows "Corrupt schema registry" in docs/troubleshooting.md, for an only replica without a backup. */
import { must } from '@tidelog/core';
import { schemaRegistryTopic } from '@tidelog/metadata';
import { MemoryBucket } from '@tidelog/remote';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { BackedUpCluster, eventually } from '../testing/backed-up-cluster.ts';
import { register, send } from '../testing/registry-requests.ts';

// A corrupt replica keeps leading, and a truncated one goes offline.
test.each([
  { fault: 'corrupt', lost: 'middle' },
  { fault: 'truncated', lost: 'last' },
])('the repair of a $fault log keeps the other schemas and reuses no ID', async ({ fault, lost }) => {
  const url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const withoutRegistry = { 'remote.storage.url': undefined };
  const withRegistry = { ...withoutRegistry, 'schema.registry.listeners': url };
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 1, withRegistry);
  await cluster.start();
  const names = ['first', 'middle', 'last'];
  for (const name of names) await register(url, name);
  const replica = () => cluster.node().broker?.broker.replicas.get(schemaRegistryTopic, 0);
  const { path } = must(replica()?.log);
  await cluster.stop(1);
  const disk = cluster.disk(1);
  const segment = `${path}/00000000000000000000.log`;
  const bytes = Buffer.from(disk.readFile(segment));
  const at = bytes.indexOf(lost);
  disk.replaceFile(segment, fault === 'corrupt' ? bytes.fill(0, at, at + 1) : bytes.subarray(0, at));
  await cluster.start();
  await eventually(() => cluster.lines.some((line) => JSON.stringify(line).includes('is corrupt'))).toBe(true);
  await cluster.stop(1);

  disk.rename(path, `${path}.corrupt-stray`);
  cluster.settings = withoutRegistry;
  await cluster.start();
  await eventually(() => replica()?.role === 'leader' && replica()?.log !== undefined).toBe(true);
  await cluster.stop(1);
  await cluster.adopt(`${path}.corrupt-stray`, schemaRegistryTopic);
  cluster.settings = withRegistry;
  await cluster.start();

  const kept = names.filter((name) => name !== lost);
  expect((await send(url, 'GET /subjects')).body).toEqual(kept.map((name) => `${name}-value`).sort());
  expect(await register(url, 'next')).toBeGreaterThan(10_000);
  const id = names.indexOf(lost) + 1;
  await send(url, `PUT /mode/${lost}-value`, { body: '{"mode":"IMPORT"}' });
  expect(await register(url, lost, { id, version: 1 })).toBe(id);
});
