/**
 * Finds the tails that the garbage collector may delete.
 *
 * Each busy partition adds an entry per interval until its next segment is uploaded, so thousands of partitions have
 * millions of entries. Whether an entry is needed depends only on itself and on the latest entry of each leader. If the
 * entries exceed a limit, a first read therefore finds the leaders, and a second one checks the entries in batches.
 */
import { BucketError, type Bucket } from '@tidelog/core';
import type { MetadataImage } from '@tidelog/metadata';
import { tailsPrefix } from '../format/keys.ts';
import { isSettled, neededTails, type StoredImage } from './core/garbage.ts';
import { TailIndex, type StampedObject } from './core/tail-index.ts';
import { listStamped, readTailHeaders } from './stamped-objects.ts';

export interface UnneededTailsOptions {
  readonly stored: StoredImage;
  /** The current metadata. */
  readonly latest: MetadataImage;
  /** Called for each tail whose header is missing or corrupt. Such a tail is kept. */
  readonly onFault: (error: BucketError) => void;
  /** The number of entries in a batch. */
  readonly maxEntries?: number;
}

/** Returns the keys of the tails. Rejects with a BucketError if the bucket is unavailable. */
export async function findUnneededTails(bucket: Bucket, options: UnneededTailsOptions): Promise<string[]> {
  const { stored, latest, onFault, maxEntries = 20_000 } = options;
  const index = new TailIndex(stored.image, { ...stored.stamp, counter: Infinity });
  const read = async (tails: readonly StampedObject[], onFull: () => void): Promise<StampedObject[]> => {
    const readable: StampedObject[] = [];
    for await (const { tail, header } of readTailHeaders(bucket, tails)) {
      if (header instanceof BucketError) {
        onFault(header);
        continue;
      }
      index.add(tail, header);
      readable.push(tail);
      if (index.entryCount < maxEntries) continue;
      onFull();
      index.clearEntries();
    }
    return readable;
  };
  const needed = new Set<string>();
  const checkBatch = (): void => neededTails(index, stored, latest).forEach((key) => needed.add(key));
  const settled = (await listStamped(bucket, tailsPrefix())).filter(({ stamp }) => isSettled(stamp, stored));
  let hasOverflowed = false;
  let readable = await read(settled, () => (hasOverflowed = true));
  if (hasOverflowed) {
    index.clearEntries();
    readable = await read(readable, checkBatch);
  }
  checkBatch();
  return readable.map(({ key }) => key).filter((key) => !needed.has(key));
}
