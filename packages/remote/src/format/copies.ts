/** Stores an object twice if its loss would make the records of other objects unreadable. */
import { BucketError, type Bucket, type Chunks } from '@tidelog/core';
import { copyKey } from './keys.ts';

export async function putWithCopy(bucket: Bucket, key: string, body: Chunks): Promise<void> {
  await Promise.all([bucket.put(key, body), bucket.put(copyKey(key), body)]);
}

/** Decodes whichever of an object and its copy is intact. If neither is, rejects with the error of the object. */
export async function readEitherCopy<T>(
  bucket: Bucket,
  key: string,
  decode: (bytes: Buffer) => T,
  { prefersCopy = false } = {},
): Promise<T> {
  const read = (one: string): Promise<T | BucketError> => bucket.get(one).then(decode).catch(objectFault);
  const first = await read(prefersCopy ? copyKey(key) : key);
  if (!(first instanceof BucketError)) return first;
  const second = await read(prefersCopy ? key : copyKey(key));
  if (second instanceof BucketError) throw prefersCopy ? second : first;
  return second;
}

/** Returns the error if it concerns only one object, and throws it otherwise. */
export function objectFault(error: unknown): BucketError {
  if (error instanceof BucketError && error.isObjectFault) return error;
  throw error;
}
