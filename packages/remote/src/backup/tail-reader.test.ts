import { BucketError, Chunks, crc32c, must } from '@tidelog/base';
import { initialRemotePointer } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import type { CheckpointEntry } from '../format/checkpoint.ts';
import { tailKey } from '../format/keys.ts';
import { encodeTail } from '../format/tail.ts';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { batchesBetween, testPartition } from '../testing/segments.ts';
import { entryAt, withTail } from './core/entries.ts';
import { entriesWithLostTails, readTails } from './tail-reader.ts';

const keyOf = (counter: number, writer = '00000000'): string =>
  tailKey(1, { generation: 1, offset: 0, counter, writer });

/** Stores a tail that has two offsets of the test partition, after the same ones of another partition. */
async function storeTail(bucket: MemoryBucket, key: string, baseOffset: number, valueBytes = 10): Promise<void> {
  const partOf = (partition: number, size: number) => {
    const batches = Chunks.join(batchesBetween(baseOffset, baseOffset + 2, size));
    return {
      ...testPartition,
      partition,
      baseOffset,
      nextOffset: baseOffset + 2,
      batches,
      crc: crc32c(batches.toBuffer()),
    };
  };
  await bucket.put(key, encodeTail(key, [partOf(0, 1), partOf(testPartition.partition, valueBytes)]));
}

/** Returns an entry with the offsets 0 to 7, in one run of the tails 1 to 3 and another of tail 5. */
async function backedUp() {
  const bucket = new MemoryBucket();
  let entry = entryAt(testPartition, initialRemotePointer);
  for (const counter of [1, 2, 3, 5]) {
    const key = keyOf(counter);
    await storeTail(bucket, key, entry.endOffset);
    entry = withTail(entry, {
      key,
      nextOffset: entry.endOffset + 2,
      segmentOffset: 0,
      lastEpoch: 0,
      epochs: [],
      mayExtendRun: counter < 5,
    });
  }
  return { bucket, entry };
}

/** Describes the entry's pieces, and checks that each readable one has the batches of its offsets. */
async function read(bucket: MemoryBucket, entry: CheckpointEntry, ...others: CheckpointEntry[]): Promise<string> {
  const groups = await Array.fromAsync(readTails(bucket, [entry, ...others]));
  const pieces = groups
    .flatMap((group) => group.get(entry) ?? [])
    .map(({ from, to, content }) => {
      if (content instanceof BucketError) return `${from}-${to} ${content.kind}`;
      expect(content.toBuffer().equals(Chunks.join(batchesBetween(from, to)).toBuffer())).toBe(true);
      return `${from}-${to}`;
    });
  return pieces.join(', ');
}

test.for([
  [0, '0-2, 2-4, 4-6, 6-8'],
  [3, '3-4, 4-6, 6-8'],
  [4, '4-6, 6-8'],
  [8, ''],
] as const)('each record from the start offset %i on is read once', async ([startOffset, pieces]) => {
  const { bucket, entry } = await backedUp();
  expect(await read(bucket, { ...entry, startOffset })).toBe(pieces);
});

test.for([keyOf(0), keyOf(4), keyOf(2, 'ffffffff')])(
  "the records of %s, which only another partition's run includes, are ignored",
  async (key) => {
    const { bucket, entry } = await backedUp();
    await storeTail(bucket, key, 6, 99);
    const other = { ...entry, partition: 0, runs: [{ ...must(entry.runs[0]), firstKey: key, lastKey: key }] };
    expect(await read(bucket, entry, other)).toBe('0-2, 2-4, 4-6, 6-8');
    expect(await entriesWithLostTails(bucket, [entry, other])).toEqual([]);
  },
);

test.for([
  [1, '0-2 notFound, 2-4, 4-6, 6-8', keyOf(1)],
  [2, '0-2, 2-4 notFound, 4-6, 6-8', 'tails/'],
  [3, '0-2, 2-4, 4-6 notFound, 6-8', keyOf(3)],
  [5, '0-2, 2-4, 4-6, 6-8 notFound', keyOf(5)],
] as const)('the offsets of the missing tail %i are reported as lost', async ([counter, pieces, key]) => {
  const { bucket, entry } = await backedUp();
  bucket.objects.delete(keyOf(counter));
  expect(await read(bucket, entry)).toBe(pieces);
  expect(await entriesWithLostTails(bucket, [entry])).toEqual([entry]);
  const groups = await Array.fromAsync(readTails(bucket, [entry]));
  const contents = groups.flatMap((group) => group.get(entry) ?? []).map(({ content }) => content);
  expect(contents.filter((content) => content instanceof BucketError)).toMatchObject([{ key }]);
});

test.for<readonly [string, (own: Buffer, other: Buffer) => Buffer]>([
  ['is empty', () => Buffer.alloc(0)],
  ['is truncated', (own) => own.subarray(0, -1)],
  ['has a changed record', (own) => own.fill(1, own.length - 1)],
  ['has the content of another', (_, other) => other],
])('a tail that %s yields no record', async ([, damage]) => {
  const { bucket, entry } = await backedUp();
  const content = damage(await bucket.get(keyOf(2)), await bucket.get(keyOf(3)));
  bucket.objects.set(keyOf(2), content);
  expect(await read(bucket, entry)).toBe('0-2, 2-4 corrupt, 4-6, 6-8');
  expect(await entriesWithLostTails(bucket, [entry])).toEqual(content.length === 0 ? [entry] : []);
});

test('a failure of the bucket is not a loss', async () => {
  const { bucket, entry } = await backedUp();
  bucket.intercept = ({ key }) => {
    if (key === keyOf(2)) throw new BucketError('denied', key, 'failed');
  };
  await expect(read(bucket, entry)).rejects.toMatchObject({ kind: 'denied' });
});
