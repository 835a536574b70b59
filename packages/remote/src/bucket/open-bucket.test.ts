import { BucketError, Chunks, silentLogger, sleep } from '@tidelog/base';
import { expect, test, vi } from 'vitest';
import { TestWorld } from '@tidelog/log/testing';
import { listClaims } from '../backup/claims.ts';
import { readBackup } from '../backup/stored-backup.ts';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { checkBucket, openBucket, probeBucket } from './open-bucket.ts';

const requestTimeoutMs = 5000;
const body = Chunks.of(Buffer.from('content'));

async function openSilent() {
  const store = new MemoryBucket();
  store.intercept = () => new Promise(() => undefined);
  const world = Object.assign(new TestWorld(), { bucket: store });
  return { world, store, bucket: await openBucket(world, { url: 's3://replaced' }) };
}

test.each(['backups', 'gs://backups', 'file:relative', 's3://key:secret@backups/prod', 's3://fast--use1-az4--x-s3'])(
  '%s is rejected',
  async (url) => {
    await expect(openBucket(new TestWorld(), { url })).rejects.toThrow(
      /^remote.storage.url is invalid: expected [^@]*$/,
    );
  },
);

/** Advances the clock until the call ends, and returns its result or error and its duration in whole seconds. */
async function timed(world: TestWorld, call: Promise<unknown>) {
  const start = world.clock.monotonic();
  const outcomes: unknown[] = [];
  void call.catch((error: unknown) => error).then((outcome) => outcomes.push(outcome));
  while (outcomes.length === 0) await world.advance(50);
  return { outcome: outcomes[0], seconds: Math.floor((world.clock.monotonic() - start) / 1000) };
}

test('a call to a silent store times out after three attempts, and the next success clears the failure', async () => {
  const { world, store, bucket } = await openSilent();
  const since = world.clock.wall() + requestTimeoutMs;
  expect(await timed(world, bucket.get('key'))).toMatchObject({ outcome: { kind: 'timeout' }, seconds: 5 + 10 + 20 });
  expect(bucket.failure).toMatchObject({ kind: 'timeout', since });
  store.intercept = undefined;
  await bucket.put('key', body);
  expect(bucket.failure).toBeUndefined();
});

test('one hung request delays a call only by the request timeout', async () => {
  const { world, store, bucket } = await openSilent();
  const call = bucket.delete('key');
  store.intercept = undefined;
  expect(await timed(world, call)).toEqual({ outcome: undefined, seconds: 5 });
});

test('a slow download does not time out while it makes progress', async () => {
  const { world, store, bucket } = await openSilent();
  store.get = async (_, options) => {
    for (let part = 0; part < 10; part++) await sleep(world, 4000).then(options?.onProgress);
    return body.toBuffer();
  };
  expect(await timed(world, bucket.get('key'))).toEqual({ outcome: body.toBuffer(), seconds: 40 });
});

test.each([
  ['unavailable', 5],
  ['denied', 2],
  ['notFound', 1],
] as const)('a call that fails as %s has %i attempts', async (kind, attempts) => {
  const { world, store, bucket } = await openSilent();
  store.intercept = ({ key }) => Promise.reject(new BucketError(kind, key, 'injected'));
  expect(await timed(world, bucket.get('key'))).toMatchObject({ outcome: { kind } });
  expect(store.requests).toHaveLength(attempts);
});

test('a canceled call is neither retried nor counted as a failure of the store', async () => {
  const { store, bucket } = await openSilent();
  const controller = new AbortController();
  const call = bucket.get('key', { signal: controller.signal });
  controller.abort();
  await expect(call).rejects.toThrow('the request was canceled');
  expect([store.requests.length, bucket.failure]).toEqual([1, undefined]);
});

test('the copy quota delays only the uploads that are marked as throttled', async () => {
  const world = Object.assign(new TestWorld(), { bucket: new MemoryBucket() });
  const bucket = await openBucket(world, { url: 's3://replaced', copyBytesPerSecond: () => 100 });
  const large = Chunks.of(Buffer.alloc(4050));
  const throttled = bucket.put('tail', large, { isThrottled: true });
  await bucket.put('manifest', large);
  expect(await timed(world, throttled)).toEqual({ outcome: undefined, seconds: 40 });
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

test.each(['statAsync', 'syncDirectory', 'listAsync'] as const)(
  'a file: bucket whose volume hangs in %s does not prevent a start',
  async (method) => {
    const world = new TestWorld();
    world.disk.makeDirectory('/mnt/nfs/.uploads');
    vi.spyOn(world.disk, method).mockImplementation(() => new Promise<never>(() => undefined));
    const started = vi.fn();
    void openBucket(world, { url: 'file:///mnt/nfs' })
      .then((bucket) => checkBucket(bucket, world, silentLogger))
      .then(started);
    for (let second = 0; second <= 11; second++) await world.advance(1000);
    expect(started).toHaveBeenCalled();
  },
);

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

test.each(['/mnt', '/mnt/bucket'])('an uploaded object survives a power failure, although %s is new', async (path) => {
  const world = new TestWorld(1, { syncsPerDirectory: true });
  world.disk.makeDirectory(path);
  const bucket = await openBucket(world, { url: 'file:///mnt/bucket' });
  await bucket.put('topics/id/0/key', body);
  world.disk.crash(world.random);
  expect(String(await bucket.get('topics/id/0/key'))).toBe('content');
});

test.each([
  ['put', 'write', 0],
  ['get', 'read', 0],
  ['list', 'list', 0],
  ['delete', 'delete', 1],
])('a probe fails if %s is denied, and the prefix still counts as empty', async (denied, verb, leftovers) => {
  const store = new MemoryBucket();
  store.intercept = ({ operation, key }) => {
    if (operation === denied) throw new BucketError('denied', key, 'no access');
  };
  await expect(probeBucket(store, new TestWorld())).rejects.toThrow(`cannot ${verb} a test object: no access`);
  store.intercept = undefined;
  expect(store.objects.size).toBe(leftovers);
  expect(await readBackup(store)).toBeUndefined();
  expect(await listClaims(store)).toEqual([]);
});
