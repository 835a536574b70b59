import { Chunks, crc32c, must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { batchAt, batchesBetween, collect, uploadSegment } from '../testing/segments.ts';
import { objectSizeOf } from './segment-format.ts';
import { readFooter, readProducerSnapshot, readSegment } from './segment-reader.ts';

const corrupt = { name: 'BucketError', kind: 'corrupt' };

test('a segment object returns its batches, chunk index, aborted transactions and producer snapshot', async () => {
  const bucket = new MemoryBucket();
  const batches = batchesBetween(10, 17, 300_000);
  const aborted = [{ producerId: 5, firstOffset: 8, lastOffset: 30 }];
  const segment = await uploadSegment(bucket, [10, 20], batches, { aborted });
  expect(segment).toMatchObject({ baseOffset: 10, nextOffset: 20, maxTimestamp: 160 });
  expect(bucket.objects.get(segment.key)?.length).toBe(objectSizeOf(segment));
  const footer = await readFooter(bucket, segment);
  expect(footer.chunks.map((chunk) => chunk.nextOffset)).toEqual([13, 16, 17]);
  expect(footer.aborted).toEqual(aborted);
  expect(String(await readProducerSnapshot(bucket, segment))).toBe('producers');
  const read = Chunks.join(await collect(readSegment(bucket, segment, { from: 14 })));
  expect(read.toBuffer().equals(Chunks.join(batches.slice(3)).toBuffer())).toBe(true);
});

test('the upload announces the checksum of the whole object', async () => {
  const bucket = new MemoryBucket();
  const put = bucket.put.bind(bucket);
  let announced = 0;
  bucket.put = (key, body) => {
    if (!(body instanceof Chunks)) announced = body.crc32c;
    return put(key, body);
  };
  const { key } = await uploadSegment(bucket, [0, 5]);
  expect(announced).toBe(crc32c(must(bucket.objects.get(key))));
});

test('a change to any byte of the object is detected', async () => {
  const bucket = new MemoryBucket();
  const segment = await uploadSegment(bucket, [0, 2]);
  const bytes = must(bucket.objects.get(segment.key));
  for (let at = 0; at < bytes.length; at++) {
    bucket.objects.set(segment.key, Buffer.from(bytes).fill(bytes.readUInt8(at) ^ 1, at, at + 1));
    const reads = Promise.all([collect(readSegment(bucket, segment)), readProducerSnapshot(bucket, segment)]);
    await expect(reads).rejects.toMatchObject(corrupt);
  }
});

test.each([
  ['has an invalid CRC', [Chunks.of(Buffer.from(batchAt(5).toBuffer()).fill(9, 70))]],
  ['is incomplete', [batchAt(5).slice(0, 65)]],
  ['is outside the offsets', [batchAt(4)]],
  ['is outside the offsets', [batchAt(6), batchAt(6)]],
  ['is outside the offsets', [batchAt(8)]],
])('nothing is uploaded if a batch %s', async (problem, batches) => {
  const bucket = new MemoryBucket();
  await expect(uploadSegment(bucket, [5, 8], batches)).rejects.toThrow(problem);
  expect(bucket.objects.size).toBe(0);
});

test('nothing is uploaded if the batches change between the two passes', async () => {
  const bucket = new MemoryBucket();
  let timestamp = 0;
  async function* batches(): AsyncGenerator<Chunks> {
    yield batchAt(0, { timestamp: ++timestamp });
  }
  await expect(uploadSegment(bucket, [0, 1], [], { batches })).rejects.toThrow('changed during the upload');
  expect(bucket.objects.size).toBe(0);
});
