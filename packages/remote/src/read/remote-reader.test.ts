import { BucketError, Deadlines, must, sleep, runSteps } from '@tidelog/base';
import type { ReadOptions } from '@tidelog/log';
import { TestWorld } from '@tidelog/log/testing';
import { batchesOf, RecordCursor } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import type { RemoteSegment } from '../format/segment-format.ts';
import { Manifests } from '../manifests.ts';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { batchAt, batchesBetween, nextStamp, testPartition, uploadSegment } from '../testing/segments.ts';
import { readerIdleMs } from './chunk-cache.ts';
import { Miss, type ReadContext } from './pending-loads.ts';
import { RemoteReader } from './remote-reader.ts';

const mebibyte = 1024 * 1024;
/** One batch of this size fills a chunk. */
const chunkValueBytes = 1_000_000;

class Fixture {
  readonly world = new TestWorld();
  readonly bucket = new MemoryBucket();
  readonly manifests = new Manifests(this.bucket);
  readonly failures: BucketError[] = [];
  readonly reader: RemoteReader;
  segments: readonly RemoteSegment[] = [];
  maxBytesPerSecond = Infinity;
  skipsCorrupt = false;
  #manifest = '';

  constructor(cacheBytes = 64 * mebibyte) {
    const { world, bucket } = this;
    const options = { world, bucket, cacheBytes, deadlines: new Deadlines(world), manifests: this.manifests };
    this.reader = new RemoteReader({ ...options, maxBytesPerSecond: () => this.maxBytesPerSecond });
  }

  async commit(...uploads: Promise<RemoteSegment>[]): Promise<this> {
    this.segments = await Promise.all(uploads);
    const change = { partition: testPartition, append: this.segments, epochs: [], nextStamp };
    this.#manifest = (await new Manifests(this.bucket, { pageEntries: 3 }).write(change)).key;
    this.bucket.requests.length = 0;
    return this;
  }

  /** Uploads objects of `count` offsets each. */
  commitEven(objects: number, count: number, valueBytes?: number): Promise<this> {
    const ranges = Array.from({ length: objects }, (_, index) => [index * count, (index + 1) * count] as const);
    return this.commit(
      ...ranges.map((range) => uploadSegment(this.bucket, range, batchesBetween(...range, valueBytes))),
    );
  }

  context(wake = (): void => undefined): ReadContext {
    return {
      log: {
        manifest: this.#manifest,
        skips: () => this.skipsCorrupt,
        onFailure: (error) => this.failures.push(error),
      },
      waiter: { wake },
    };
  }

  /** Repeats a call whenever its waiter is woken, and only then. */
  async waitFor<T>(attempt: (context: ReadContext) => T | Miss): Promise<T> {
    for (;;) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const found = attempt(this.context(resolve));
      if (!(found instanceof Miss)) return found;
      if (found.fault !== undefined) throw found.fault;
      await promise;
    }
  }

  tryRead(offset: number, options: Partial<ReadOptions> = {}, context = this.context()) {
    return this.reader.read({ offset, maxBytes: mebibyte, minOneBatch: true, upTo: Infinity, ...options }, context);
  }

  /** Returns the offsets of the batches that one read returns. */
  async read(offset: number, options: Partial<ReadOptions> = {}): Promise<number[] | undefined> {
    const found = await this.waitFor((context) => this.tryRead(offset, options, context));
    return found && [...batchesOf(found.records)].map(({ header }) => header.baseOffset);
  }

  /** Returns the sizes of the downloads of records, in chunks. */
  get downloads(): number[] {
    const lengths = this.bucket.requests.map(({ range }) => Math.round((range?.length ?? 0) / chunkValueBytes));
    return lengths.filter((length) => length > 0);
  }
}

test('a read returns whole batches within its limits (KAFKA-19462)', async () => {
  const fixture = await new Fixture().commitEven(1, 10);
  const size = batchAt(0).byteLength;
  expect(await fixture.read(3, { maxBytes: 3 * size - 1 })).toEqual([3, 4]);
  expect(await fixture.read(3, { upTo: 6 })).toEqual([3, 4, 5]);
  expect(await fixture.read(3, { maxBytes: 1 })).toEqual([3]);
  expect(await fixture.read(3, { maxBytes: 1, minOneBatch: false })).toEqual([]);
});

test('a read continues in the next object if compaction removed the end of one (KAFKA-15388)', async () => {
  const fixture = new Fixture();
  const { bucket } = fixture;
  const uploads = [[0, 1], [], [25]].map((offsets, index) => {
    return uploadSegment(
      bucket,
      [index * 10, index * 10 + 10],
      offsets.map((offset) => batchAt(offset)),
    );
  });
  await fixture.commit(...uploads);
  expect(await fixture.read(2)).toEqual([25]);
  expect(await fixture.read(2, { upTo: 25 })).toBeUndefined();
  expect(await fixture.read(26)).toBeUndefined();
});

test('the aborted transactions come from the footer of the object that is read (KAFKA-16780)', async () => {
  const fixture = new Fixture();
  const aborted = [
    { producerId: 1, firstOffset: 0, lastOffset: 2 },
    { producerId: 2, firstOffset: 1, lastOffset: 15 },
    { producerId: 3, firstOffset: 6, lastOffset: 8 },
  ];
  await fixture.commit(
    uploadSegment(fixture.bucket, [0, 10], undefined, { aborted }),
    uploadSegment(fixture.bucket, [10, 20]),
  );
  fixture.bucket.objects.delete(must(fixture.segments[1]).key);
  const found = await fixture.waitFor((context) => fixture.tryRead(3, { upTo: 6 }, context));
  expect(found?.abortedTransactions()).toEqual([{ producerId: 2, firstOffset: 1 }]);
});

test('a sequential reader is prefetched across objects, and each byte is downloaded once', async () => {
  const fixture = await new Fixture().commitEven(2, 9, chunkValueBytes);
  await fixture.read(0);
  for (let offset = 1; offset < 18; offset++) {
    await fixture.world.settle();
    expect(fixture.tryRead(offset)).not.toBeInstanceOf(Miss);
  }
  expect(fixture.downloads).toEqual([1, 4, 4, 4, 4, 1]);
});

test('more readers than the cache can hold all finish within its budget (KAFKA-19763)', async () => {
  const fixture = await new Fixture(3 * mebibyte).commitEven(8, 2, chunkValueBytes);
  let peak = 0;
  fixture.bucket.intercept = () => void (peak = Math.max(peak, fixture.reader.cachedBytes));
  const readers = fixture.segments.map(async ({ baseOffset, nextOffset: upTo }) => [
    await fixture.read(baseOffset, { upTo }),
    await fixture.read(baseOffset + 1, { upTo }),
  ]);
  expect((await Promise.all(readers)).flat(2)).toEqual(Array.from({ length: 16 }, (_, offset) => offset));
  expect(peak).toBeLessThanOrEqual(3 * mebibyte);
  expect(fixture.downloads).toHaveLength(16);
});

test('readers that have left release their memory and their place in the queue', async () => {
  const fixture = await new Fixture(mebibyte).commitEven(1, 4, chunkValueBytes);
  await fixture.read(0, { upTo: 1 });
  for (const offset of [1, 2]) fixture.tryRead(offset);
  await fixture.world.settle();
  await fixture.world.advance(readerIdleMs - 1000);
  const read = fixture.read(3);
  await fixture.world.advance(1000);
  expect(await read).toEqual([3]);
  expect(fixture.downloads).toHaveLength(3);
});

test('a reader continues in its segment after the manifest has been evicted', async () => {
  const fixture = await new Fixture().commitEven(2, 2, chunkValueBytes);
  await fixture.read(0);
  await fixture.world.settle();
  vi.spyOn(fixture.manifests, 'peek').mockReturnValue(undefined);
  expect(fixture.tryRead(1)).not.toBeInstanceOf(Miss);
});

test('a batch that is larger than the cache is served', async () => {
  const fixture = await new Fixture(mebibyte).commitEven(1, 2, 2 * chunkValueBytes);
  expect([await fixture.read(0), await fixture.read(1)]).toEqual([[0], [1]]);
});

test('a corrupt chunk fails only its own offsets, until the object is repaired', async () => {
  const fixture = await new Fixture().commitEven(1, 4, chunkValueBytes);
  const bytes = must(fixture.bucket.objects.get(must(fixture.segments[0]).key));
  const flip = (): number => bytes.writeUInt8(bytes.readUInt8(2_500_000) ^ 1, 2_500_000);
  flip();
  expect([await fixture.read(0), await fixture.read(1), await fixture.read(3)]).toEqual([[0], [1], [3]]);
  await expect(fixture.read(2)).rejects.toMatchObject({ kind: 'corrupt' });
  flip();
  await fixture.world.advance(5000);
  expect(await fixture.read(2)).toEqual([2]);
});

test('after an accepted loss, reads skip exactly the missing objects and the corrupt chunks', async () => {
  const fixture = await new Fixture().commitEven(3, 3, chunkValueBytes);
  fixture.skipsCorrupt = true;
  must(fixture.bucket.objects.get(must(fixture.segments[0]).key)).fill('corrupt', 1_500_000, 1_500_010);
  fixture.bucket.objects.delete(must(fixture.segments[1]).key);
  expect([await fixture.read(0), await fixture.read(1), await fixture.read(3)]).toEqual([[0], [2], [6]]);
  const search = { from: 3, upTo: 9, maxPayloadBytes: 2 * mebibyte };
  expect(
    await fixture.waitFor((context) => runSteps(fixture.reader.findByTimestamp(0, search, context))),
  ).toMatchObject({
    offset: 6,
  });
});

test('after an accepted loss, a reader gets past many lost objects in a slow store', async () => {
  const fixture = await new Fixture().commitEven(12, 1);
  fixture.skipsCorrupt = true;
  for (const { key } of fixture.segments.slice(0, -1)) fixture.bucket.objects.delete(key);
  fixture.bucket.intercept = () => sleep(fixture.world, 2000);
  const read = fixture.read(0);
  for (let step = 0; step < 100; step++) await fixture.world.advance(1000);
  expect(await Promise.race([read, Promise.resolve('waiting')])).toEqual([11]);
});

test.each([false, true])(
  'during an outage a reader waits and retries once per second (skipping: %s)',
  async (skips) => {
    const fixture = await new Fixture().commitEven(1, 2);
    fixture.skipsCorrupt = skips;
    fixture.bucket.intercept = ({ key }) => Promise.reject(new BucketError('unavailable', key, 'down'));
    const reads = Promise.all([fixture.read(0), fixture.read(1)]);
    await fixture.world.settle();
    for (let step = 0; step < 4; step++) await fixture.world.advance(500);
    expect(fixture.failures).toHaveLength(3);
    fixture.bucket.intercept = undefined;
    await fixture.world.advance(1000);
    expect(await reads).toEqual([[0, 1], [1]]);
  },
);

test('a download that hangs releases the fetches that have waited for it', async () => {
  const fixture = await new Fixture().commitEven(1, 2);
  fixture.bucket.intercept = () => new Promise(() => undefined);
  let waiting = 0;
  for (let fetches = 0; fetches < 100; fetches++) {
    waiting++;
    const context = fixture.context(() => void waiting--);
    fixture.tryRead(0, {}, context);
    await fixture.world.advance(500);
  }
  expect(waiting).toBeLessThan(25);
});

test('the quota spaces out downloads, and a raised quota applies to those that wait', async () => {
  const fixture = await new Fixture().commitEven(3, 1, chunkValueBytes);
  fixture.maxBytesPerSecond = chunkValueBytes / 10;
  const reads = Promise.all([0, 1, 2].map((offset) => fixture.read(offset)));
  await fixture.world.settle();
  await fixture.world.advance(9000);
  expect(fixture.downloads).toHaveLength(1);
  await fixture.world.advance(2000);
  expect(fixture.downloads).toHaveLength(2);
  fixture.maxBytesPerSecond = Infinity;
  await fixture.world.advance(1000);
  expect(await reads).toEqual([[0], [1], [2]]);
});

test('timestamp lookups agree with a scan for every start offset, also if timestamps are out of order', async () => {
  const fixture = new Fixture();
  const timestamps = [5, 90, 7, 30, 80, 20, 80, 10, 70, 15, 60, 40, 3, 50, 2, 1];
  const batches = timestamps.map((timestamp, offset) => batchAt(offset, { timestamp }));
  const starts = [0, 2, 4, 6, 8, 10, 12, 14];
  await fixture.commit(...starts.map((at) => uploadSegment(fixture.bucket, [at, at + 2], batches.slice(at, at + 2))));
  for (let from = 0; from < timestamps.length; from++) {
    const search = { from, upTo: 16, maxPayloadBytes: mebibyte };
    const scan = (least: number) => {
      const offset = timestamps.findIndex((timestamp, at) => at >= from && timestamp >= least);
      return offset < 0 ? undefined : { offset, timestamp: timestamps[offset], leaderEpoch: 2 };
    };
    for (const least of [0, 25, 75, 91]) {
      expect(
        await fixture.waitFor((context) => runSteps(fixture.reader.findByTimestamp(least, search, context))),
      ).toEqual(scan(least));
      const max = await fixture.waitFor((context) => runSteps(fixture.reader.findMaxTimestamp(least, search, context)));
      expect(max).toEqual(scan(Math.max(least, ...timestamps.slice(from))));
    }
  }
});

test('the search for the largest timestamp in a partly deleted segment decodes only one batch', async () => {
  const fixture = new Fixture();
  const batches = [9, 1, 2, 3].map((timestamp, offset) => batchAt(offset, { timestamp }));
  await fixture.commit(uploadSegment(fixture.bucket, [0, 4], batches));
  using next = vi.spyOn(RecordCursor.prototype, 'next');
  const search = { from: 1, upTo: 4, maxPayloadBytes: mebibyte };
  expect(
    await fixture.waitFor((context) => runSteps(fixture.reader.findMaxTimestamp(0, search, context))),
  ).toMatchObject({
    offset: 3,
  });
  expect(new Set(next.mock.contexts).size).toBe(1);
});
