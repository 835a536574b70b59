import { Chunks, sleep, type ObjectBody, type ObjectSource } from '@tidelog/base';
import { TestWorld } from '@tidelog/log/testing';
import { expect, test } from 'vitest';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { readBody } from './object-body.ts';
import { ReliableBucket } from './reliable-bucket.ts';

const content = Chunks.of(Buffer.alloc(1024 * 1024));
const segment: ObjectSource = {
  size: content.byteLength,
  crc32c: 0,
  async *read() {
    yield await Promise.resolve(content);
  },
};

/** Returns the duration of the calls in seconds, or Infinity if they take more than an hour. */
async function secondsOf(world: TestWorld, calls: readonly Promise<unknown>[]): Promise<number> {
  const results: unknown[] = [];
  void Promise.allSettled(calls).then((result) => results.push(result));
  for (let seconds = 1; seconds <= 3600; seconds++) {
    await world.advance(1000);
    if (results.length > 0) return seconds;
  }
  return Infinity;
}

/** The uploads share the link equally, and a buffer hides their progress. */
function createUplink(bytesPerSecond: number) {
  const world = new TestWorld();
  const link = { bytesPerSecond, uploads: 0 };
  const put = async (_key: string, body: ObjectBody, { signal }: { signal?: AbortSignal } = {}): Promise<void> => {
    let left = (await readBody(body)).length;
    link.uploads++;
    while (left > 0) {
      await sleep(world, 1000);
      if (signal?.aborted === true) break;
      left -= link.bytesPerSecond / link.uploads;
    }
    link.uploads--;
  };
  const bucket = new ReliableBucket(Object.assign(new MemoryBucket(), { put }), world);
  const upload = (body: ObjectBody): Promise<void> => bucket.put('key', body).catch(() => upload(body));
  return { world, link, upload, uploadTen: () => Array.from({ length: 10 }, () => upload(segment)) };
}

test.each([10_000, 100_000])('concurrent segments use most of a link of %i bytes per second', async (rate) => {
  const { world, uploadTen } = createUplink(rate);
  expect(await secondsOf(world, uploadTen())).toBeLessThan((1.5 * 10 * segment.size) / rate);
});

test('a large checkpoint gets through a slow link, and the next one needs a single attempt', async () => {
  const { world, upload } = createUplink(10_000);
  expect(await secondsOf(world, [upload(content)])).toBeLessThan(400);
  await secondsOf(world, [upload(content.slice(0, 100))]);
  expect(await secondsOf(world, [upload(content)])).toBeLessThan(110);
});

test('segments are uploaded concurrently again once the link is fast', async () => {
  const { world, link, upload, uploadTen } = createUplink(100_000);
  await secondsOf(world, uploadTen());
  link.bytesPerSecond = Infinity;
  await secondsOf(world, [upload(segment)]);
  expect(await secondsOf(world, uploadTen())).toBeLessThan(4);
});

test('a download does not time out while an older one takes the whole link', async () => {
  const world = new TestWorld();
  const store = new MemoryBucket();
  let link = Promise.resolve(Buffer.alloc(0));
  store.get = (_key, options) =>
    (link = link.then(async (bytes) => {
      for (let part = 0; part < 60; part++) await sleep(world, 1000).then(options?.onProgress);
      return bytes;
    }));
  const bucket = new ReliableBucket(store, world);
  const downloads = ['a', 'b', 'c'].map((key) => bucket.get(key));
  await secondsOf(world, downloads);
  await expect(Promise.all(downloads)).resolves.toHaveLength(3);
});

test('a listing that skips delete markers for ten minutes completes', async () => {
  const world = new TestWorld();
  const store = new MemoryBucket();
  store.intercept = ({ key }) => (key === 'tails/' ? sleep(world, 600_000) : undefined);
  const listing = new ReliableBucket(store, world).list('tails/');
  await secondsOf(world, [listing]);
  await expect(listing).resolves.toEqual({ objects: [], hasMore: false });
});

test('a listing fails within a minute if the store responds to nothing', async () => {
  const world = new TestWorld();
  const store = new MemoryBucket();
  store.intercept = () => new Promise(() => undefined);
  expect(await secondsOf(world, [new ReliableBucket(store, world).list('tails/')])).toBeLessThan(60);
});
