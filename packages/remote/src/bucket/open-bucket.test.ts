import { Chunks, silentLogger } from '@tidelog/core';
import { expect, test, vi } from 'vitest';
import { TestWorld } from '../../../log/src/testing/test-world.ts';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { requestTimeoutMs } from './deadline-bucket.ts';
import { checkBucket, openBucket } from './open-bucket.ts';

const body = Chunks.of(Buffer.from('content'));

async function openSilent() {
  const store = new MemoryBucket();
  store.intercept = () => new Promise(() => undefined);
  const world = Object.assign(new TestWorld(), { bucket: store });
  return { world, store, bucket: await openBucket(world, { url: 's3://replaced' }) };
}

test.each(['backups', 'gs://backups', 'file:relative', 's3://key:secret@backups/prod'])(
  '%s is rejected',
  async (url) => {
    await expect(openBucket(new TestWorld(), { url })).rejects.toThrow(
      /^remote.storage.url is invalid: expected [^@]*$/,
    );
  },
);

test('a request to a silent store times out, and the next success clears the failure', async () => {
  const { world, store, bucket } = await openSilent();
  const outcome = bucket.get('key').catch((error: unknown) => error);
  await world.advance(requestTimeoutMs);
  expect(await outcome).toMatchObject({ kind: 'timeout' });
  expect(bucket.failure).toMatchObject({ kind: 'timeout', since: world.clock.wall() });
  store.intercept = undefined;
  await bucket.put('key', body);
  expect(bucket.failure).toBeUndefined();
});

test('the time that a quota delays a streamed body does not count toward the deadline', async () => {
  const { world, store, bucket } = await openSilent();
  store.intercept = undefined;
  async function* read(): AsyncGenerator<Chunks> {
    await new Promise<void>((resolve) => world.timers.after(10 * requestTimeoutMs, resolve));
    yield body;
  }
  const put = bucket.put('key', { size: body.byteLength, crc32c: 0, read });
  for (let step = 0; step < 12; step++) await world.advance(requestTimeoutMs);
  await expect(put).resolves.toBeUndefined();
});

test('a silent store does not prevent a start, and closing ends its requests', async () => {
  const { world, bucket } = await openSilent();
  const warn = vi.fn();
  const checked = checkBucket(bucket, world, { ...silentLogger, warn });
  await world.advance(5000);
  await checked;
  expect(warn).toHaveBeenCalledOnce();
  const put = bucket.put('key', body);
  bucket.close();
  await expect(put).rejects.toMatchObject({ kind: 'unavailable' });
});

test('a file: bucket is created only if its parent exists, and is not recreated when it disappears', async () => {
  const world = new TestWorld();
  const settings = { url: 'file:///mnt/nfs/tidelog' };
  const unmounted = await openBucket(world, settings);
  await expect(checkBucket(unmounted, world, silentLogger)).rejects.toThrow('/mnt/nfs/tidelog does not exist');
  world.disk.makeDirectory('/mnt/nfs');
  const bucket = await openBucket(world, settings);
  await bucket.put('a/key', body);
  world.disk.removeDirectory('/mnt/nfs/tidelog');
  await expect(bucket.get('a/key')).rejects.toMatchObject({ kind: 'noBucket' });
  await expect(bucket.put('a/key', body)).rejects.toMatchObject({ kind: 'noBucket' });
});

test('an object in a file: bucket survives a power failure once its upload has completed', async () => {
  const world = new TestWorld(1, { syncsPerDirectory: true });
  const bucket = await openBucket(world, { url: 'file:///bucket' });
  await bucket.put('topics/id/0/key', body);
  world.disk.crash(world.random);
  expect(String(await bucket.get('topics/id/0/key'))).toBe('content');
});
