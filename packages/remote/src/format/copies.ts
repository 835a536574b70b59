/** Stores an object twice if its loss would make the records of other objects unreadable. */
import { BucketError, type Bucket, type Chunks } from '@tidelog/core';
import { copyKey } from './keys.ts';

export async function putWithCopy(bucket: Bucket, key: string, body: Chunks): Promise<void> {
  await Promise.all([bucket.put(key, body), bucket.put(copyKey(key), body)]);
}

/** Decodes an object, or its copy if the object is missing or corrupt. If both are, rejects with the first error. */
export async function readEitherCopy<T>(bucket: Bucket, key: string, decode: (bytes: Buffer) => T): Promise<T> {
  const original = await bucket.get(key).then(decode).catch(objectFault);
  if (!(original instanceof BucketError)) return original;
  const copy = await bucket.get(copyKey(key)).then(decode).catch(objectFault);
  if (copy instanceof BucketError) throw original;
  return copy;
}

/** Returns the error if it concerns only one object, and throws it otherwise. */
export function objectFault(error: unknown): BucketError {
  if (error instanceof BucketError && error.isObjectFault) return error;
  throw error;
}
