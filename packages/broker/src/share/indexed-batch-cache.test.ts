import { Chunks, createNodeWorld, must, Scheduler, type Uuid } from '@tidelog/base';
import { batchesOf, buildBatch, recordsOf, verifyCrc, writeBatchHeader, type Codec } from '@tidelog/protocol';
import { hash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { IndexedBatchCache, type IndexingContext } from './indexed-batch-cache.ts';
import type { ShareBatch } from './share-log.ts';

const owner = { topicId: 'topic-id' as Uuid, partition: 0 };
const mebibyte = 1024 * 1024;
const scheduler = Scheduler.of(createNodeWorld());
const context: IndexingContext = { inSteps: (steps) => scheduler.run(steps), onClose: () => undefined };

/** The records of a compacted batch, at the offsets 10, 13, 16 and so on. */
const records = Array.from({ length: 200 }, (_, n) => {
  return { offset: 10 + 3 * n, key: null, value: hash('sha512', String(n), 'buffer'), timestamp: 1000 + n };
});

function parse(...pieces: Buffer[]): ShareBatch {
  const { header, bytes } = must([...batchesOf(Chunks.from(pieces))][0]);
  return { header, bytes, firstOffset: header.baseOffset, lastOffset: header.lastOffset, isVisible: true };
}

function zeros(codec: Codec, size: number): ShareBatch {
  return parse(buildBatch({ codec, records: [{ key: null, value: Buffer.alloc(size), timestamp: 0 }] }));
}

/** Returns the number of steps that the cache takes to get the batch. */
async function countSteps(cache: IndexedBatchCache, batch: ShareBatch): Promise<number> {
  let count = 0;
  await cache.get(owner, batch, {
    ...context,
    inSteps: (steps) =>
      scheduler.run({
        next() {
          count++;
          return steps.next();
        },
      }),
  });
  return count;
}

describe.for(['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const)('with the codec %s', (codec) => {
  const build = (): Buffer => buildBatch({ baseOffset: 10, codec, records });

  test('every range of a compacted batch keeps its offsets, timestamps and values', async () => {
    const stored = build();
    const batch = parse(stored.subarray(0, 70), stored.subarray(70));
    const indexed = must(await new IndexedBatchCache().get(owner, batch, context));
    // The log reuses its buffer.
    stored.fill(0);
    for (let first = 10; first <= batch.lastOffset; first++) {
      const last = first + (first % 7);
      const { header, bytes } = parse(must(indexed.trim(first, last)).toBuffer());
      const read = Array.from(recordsOf(bytes), ({ offset, key, value, timestamp }) => ({
        offset,
        key,
        value,
        timestamp,
      }));
      expect(read).toEqual(records.filter(({ offset }) => offset >= first && offset <= last));
      expect(verifyCrc(bytes, 0, header)).toBe(true);
    }
  });

  test('a corrupt batch does not get a valid checksum', async () => {
    const stored = build();
    stored.write('corrupt', stored.length - 30);
    expect(await new IndexedBatchCache().get(owner, parse(stored), context)).toBeUndefined();
  });

  test('a malformed batch with a valid checksum stays whole', async () => {
    const stored = build();
    const { header } = parse(stored);
    const truncated = Buffer.from(stored.subarray(0, -30));
    writeBatchHeader(truncated, header);
    writeBatchHeader(stored, Object.assign({}, header, { recordCount: 2 ** 31 - 1 }));
    for (const bytes of [truncated, stored]) {
      expect(await new IndexedBatchCache().get(owner, parse(bytes), context)).toBeUndefined();
    }
  });

  test('a large batch is loaded in many steps, and only once', async () => {
    const cache = new IndexedBatchCache();
    const batch = zeros(codec, 8 * mebibyte);
    expect(await countSteps(cache, batch)).toBeGreaterThan(8);
    expect(await countSteps(cache, batch)).toBe(1);
    expect(await cache.get(owner, batch, context)).toBeDefined();
  });
});

test('a size limit ends a range before the first record that does not fit, but always admits one', async () => {
  const indexed = must(
    await new IndexedBatchCache().get(owner, parse(buildBatch({ baseOffset: 10, records })), context),
  );
  expect([1, 200, mebibyte].map((maxBytes) => indexed.lastOffsetWithin(200, maxBytes))).toEqual([204, 207, 607]);
});

test('records that compaction has removed are not served from the cache', async () => {
  const cache = new IndexedBatchCache();
  await cache.get(owner, parse(buildBatch({ baseOffset: 10, records })), context);
  const indexed = await cache.get(
    owner,
    parse(buildBatch({ baseOffset: 10, records: records.toSpliced(1, 1) })),
    context,
  );
  expect(Array.from(recordsOf(must(indexed?.trim(10, 16))), ({ offset }) => offset)).toEqual([10, 16]);
});

test('a decompression bomb stays whole, and is not decompressed again', async () => {
  const cache = new IndexedBatchCache();
  const bomb = zeros('gzip', 17 * mebibyte);
  expect(await cache.get(owner, bomb, context)).toBeUndefined();
  expect(await countSteps(cache, bomb)).toBe(1);
});

test('a full cache evicts the least recently used batch', async () => {
  const cache = new IndexedBatchCache();
  const batch = zeros('zstd', 15 * mebibyte);
  for (let partition = 0; partition < 5; partition++) await cache.get({ ...owner, partition }, batch, context);
  expect(await countSteps(cache, batch)).toBeGreaterThan(1);
});
