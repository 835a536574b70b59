/** Builds segment objects for tests. */
import { Chunks, metadataTopicId, SeededRandom, type Bucket } from '@tidelog/base';
import { buildBatch } from '@tidelog/protocol';
import { segmentKey, type RemotePartition } from '../format/keys.ts';
import type { RemoteSegment } from '../format/segment-format.ts';
import { writeSegment, type SegmentUpload } from '../format/segment-writer.ts';
import { Stamps, type Stamp } from '../format/stamp.ts';

export const testPartition: RemotePartition = { topicId: metadataTopicId, partition: 3 };

const stamps = new Stamps(new SeededRandom(1));

export function nextStamp(): Stamp {
  return stamps.next({ generation: 1, offset: 7 });
}

/** Returns a batch with one record. Its timestamp defaults to ten times its offset. */
export function batchAt(offset: number, { valueBytes = 10, timestamp = offset * 10 } = {}): Chunks {
  const records = [{ key: null, value: Buffer.alloc(valueBytes, offset), timestamp }];
  return Chunks.of(buildBatch({ baseOffset: offset, partitionLeaderEpoch: 2, records }));
}

/** Returns one batch for each offset in [from, to). */
export function batchesBetween(from: number, to: number, valueBytes = 10): Chunks[] {
  return Array.from({ length: to - from }, (_, index) => batchAt(from + index, { valueBytes }));
}

export function uploadSegment(
  bucket: Bucket,
  [baseOffset, nextOffset]: readonly [number, number],
  batches: readonly Chunks[] = batchesBetween(baseOffset, nextOffset),
  overrides: Partial<SegmentUpload> = {},
): Promise<RemoteSegment> {
  return writeSegment(bucket, {
    key: segmentKey(testPartition, baseOffset, nextStamp()),
    baseOffset,
    nextOffset,
    appendedAt: 1000,
    aborted: [],
    producerSnapshot: Buffer.from('producers'),
    async *batches() {
      for (let at = 0; at < batches.length; at += 2) yield Chunks.join(batches.slice(at, at + 2));
    },
    ...overrides,
  });
}

export async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}
