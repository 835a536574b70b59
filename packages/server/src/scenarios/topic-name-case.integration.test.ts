/** Tests topics whose names differ only in case. */
import { MemoryBucket } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { BackedUpCluster } from '../testing/backed-up-cluster.ts';

/** Creates a node that finds its lock file under both spellings, as on a file system that ignores case. */
async function createLaptop(bucket: MemoryBucket): Promise<BackedUpCluster> {
  const cluster = await BackedUpCluster.create(bucket);
  const disk = cluster.disk(1);
  const stat = disk.stat.bind(disk);
  disk.stat = (path) => stat(path.endsWith('/.LOCK') ? path.slice(0, -'/.LOCK'.length) : path);
  return cluster;
}

test('a node whose file system ignores case rejects the second spelling', async () => {
  await using laptop = await createLaptop(new MemoryBucket());
  await laptop.start();
  await laptop.kafka.admin.createTopics({ orders: {} });
  await expect(laptop.kafka.admin.createTopics({ Orders: {} })).rejects.toThrow('the file system ignores case');
});

test('a backup with both spellings is restored only to a case-sensitive file system', async () => {
  const bucket = new MemoryBucket();
  {
    await using lost = await BackedUpCluster.start(bucket);
    await lost.kafka.admin.createTopics({ orders: {}, Orders: {} });
    await lost.produce('Orders', ['a']);
    await lost.backedUp();
  }
  await using laptop = await createLaptop(bucket);
  await expect(laptop.restore()).rejects.toThrow('use a case-sensitive file system');
  await using server = await BackedUpCluster.create(bucket);
  expect(await server.restore()).toMatchObject({ kind: 'restored', generation: 2 });
});
