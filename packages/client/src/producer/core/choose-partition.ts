/** Maps a record key to a partition. String keys are encoded as UTF-8 into a shared buffer to avoid allocation. */
import type { Bytes } from './batch.ts';
import { partitionOfKey } from './murmur2.ts';

const scratch = Buffer.alloc(1024);

export function choosePartition(key: Exclude<Bytes, null>, partitionCount: number): number {
  if (typeof key !== 'string') return partitionOfKey(key, partitionCount);
  // A UTF-16 code unit takes at most three bytes in UTF-8.
  if (key.length * 3 > scratch.length) return partitionOfKey(Buffer.from(key), partitionCount);
  return partitionOfKey(scratch.subarray(0, scratch.write(key)), partitionCount);
}
