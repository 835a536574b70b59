/** Lists metadata images and tails, and reads the headers of tails. */
import { BucketError, type Bucket } from '@tidelog/core';
import { listAll } from '../bucket/list-all.ts';
import { loadAhead } from '../bucket/load-ahead.ts';
import { parseKey } from '../format/keys.ts';
import { compareStamps } from '../format/stamp.ts';
import { readTailHeader, type TailHeader } from '../format/tail.ts';
import type { StampedObject } from './core/tail-index.ts';

export interface ListedStamp extends StampedObject {
  readonly size: number;
}

export interface LoadedTail<Tail extends StampedObject> {
  readonly tail: Tail;
  /** An error if this object is missing or corrupt. */
  readonly header: TailHeader | BucketError;
}

const concurrentHeaders = 16;

/** Returns the objects under `prefix` in the order of their stamps. Objects that Tidelog did not write are ignored. */
export async function listStamped(bucket: Bucket, prefix: string): Promise<ListedStamp[]> {
  const objects: ListedStamp[] = [];
  for await (const { key, size } of listAll(bucket, prefix)) {
    const parsed = parseKey(key);
    if (parsed !== undefined && parsed.kind !== 'generation') objects.push({ key, size, stamp: parsed.stamp });
  }
  return objects.sort((a, b) => compareStamps(a.stamp, b.stamp));
}

export function readTailHeaders<Tail extends StampedObject>(
  bucket: Bucket,
  tails: readonly Tail[],
): AsyncGenerator<LoadedTail<Tail>> {
  return loadAhead(tails, concurrentHeaders, async (tail) => {
    return { tail, header: await readTailHeader(bucket, tail.key).catch(objectFault) };
  });
}

/** Returns the error if it concerns only one object, and throws it otherwise. */
export function objectFault(error: unknown): BucketError {
  if (error instanceof BucketError && error.isObjectFault) return error;
  throw error;
}
