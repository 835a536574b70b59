import { dirname } from 'node:path';
import { BucketError, must, schemaRegistryTopic } from '@tidelog/base';
import { MemoryBucket } from '@tidelog/remote';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { BackedUpCluster, clock } from '../testing/backed-up-cluster.ts';
import { register, send } from '../testing/registry-requests.ts';
import type { RestoreOptions } from './restore-cluster.ts';

test.each([1, 900_000_000])('no restore reuses a schema ID, if the IDs start at %d', async (firstId) => {
  const bucket = new MemoryBucket();
  const url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const settings = { 'schema.registry.listeners': url };
  const issued = [firstId];
  const issue = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++) issued.push(await register(url, `s${issued.length}`));
  };
  await using original = await BackedUpCluster.start(bucket, 1, settings);
  await send(url, 'PUT /mode', { body: '{"mode":"IMPORT"}' });
  await register(url, 'first', { id: firstId, version: 1 });
  await send(url, 'PUT /mode', { body: '{"mode":"READWRITE"}' });
  await original.backedUp();
  const at = clock.wall();
  await issue(3);
  await original.backedUp();
  original.kill();

  const restores: Partial<RestoreOptions>[] = [{ promotes: false }, { promotes: false }, {}, { at }, { at }];
  for (const options of restores) {
    await using restored = await BackedUpCluster.create(bucket, 1, settings);
    await restored.restore(options);
    await restored.start();
    expect((await send(url, `GET /schemas/ids/${firstId}`)).body.schema).toContain('first');
    await issue(options.promotes === false ? 30 : 2);
    if (options.promotes !== false) await restored.backedUp();
  }
  expect(new Set(issued).size).toBe(issued.length);
});

/** Starts a node whose backup has the schema `kept`. */
async function withKeptSchema(): Promise<{ cluster: BackedUpCluster; url: string }> {
  const url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const cluster = await BackedUpCluster.start(new MemoryBucket(), 1, { 'schema.registry.listeners': url });
  await register(url, 'kept');
  await cluster.backedUp();
  return { cluster, url };
}

async function expectSkipped(url: string, lostId: number): Promise<void> {
  expect(await register(url, 'next')).toBeGreaterThan(lostId + 10_000);
  expect((await send(url, 'GET /subjects')).body).toEqual(['kept-value', 'next-value']);
}

test('a restore that skips a corrupt tail does not reuse its IDs', async () => {
  const { cluster: started, url } = await withKeptSchema();
  await using cluster = started;
  const lostId = await register(url, 'vanished');
  await cluster.backedUp();
  cluster.kill();
  for (const bytes of cluster.bucket.objects.values())
    if (bytes.includes('vanished')) bytes.write('x', bytes.indexOf('vanished'));
  cluster.loseDisk(1);
  await cluster.restore({ skipsCorrupt: true });
  await cluster.start();
  await expectSkipped(url, lostId);
});

test.each(['its only replica is downloaded from the backup', 'the quorum is recovered from a volume snapshot'])(
  'the registry does not reuse lost IDs after %s',
  async (event) => {
    const { cluster: started, url } = await withKeptSchema();
    await using cluster = started;
    const { path } = must(cluster.node().broker?.broker.replicas.get(schemaRegistryTopic, 0)?.log);
    const disk = cluster.disk(1);
    const filesIn = (directory: string): string[] =>
      disk.list(directory).flatMap((name) => {
        const child = `${directory}/${name}`;
        return disk.stat(child)?.isDirectory === true ? filesIn(child) : child;
      });
    cluster.bucket.intercept = ({ operation, key }) => {
      if (operation === 'put') throw new BucketError('denied', key, 'no access');
    };
    await cluster.stop(1);
    const snapshot = filesIn(dirname(path)).map((file) => [file, Buffer.from(disk.readFile(file))] as const);
    await cluster.start();
    const lostId = await register(url, 'vanished');
    await cluster.stop(1);
    if (event.includes('snapshot')) {
      for (const file of filesIn(dirname(path))) disk.remove(file);
      for (const [file, bytes] of snapshot) disk.replaceFile(file, bytes);
      await cluster.recoverQuorum();
    } else {
      for (const file of filesIn(path)) disk.remove(file);
      disk.removeDirectory(path);
    }
    cluster.bucket.intercept = undefined;
    await cluster.start();
    await expectSkipped(url, lostId);
  },
);
