/** Stores an object twice if its loss would make the records of other objects unreadable. */
import { BucketError, type Bucket, type Chunks } from '@tidelog/base';
import { copyKey } from './keys.ts';

export async function putWithCopy(bucket: Bucket, key: string, body: Chunks): Promise<void> {
  await Promise.all([bucket.put(key, body), bucket.put(copyKey(key), body)]);
}

/**
 * Decodes whichever of an object and its copy is readable. If neither is, rejects with the error of the object. A
 * denied or unavailable copy takes precedence over a lost object, because the content may still exist.
 */
export async function readEitherCopy<T>(
  bucket: Pick<Bucket, 'get'>,
  key: string,
  decode: (bytes: Buffer) => T,
  { prefersCopy = false } = {},
): Promise<T> {
  const read = (one: string): Promise<T | BucketError> => bucket.get(one).then(decode).catch(bucketError);
  const first = await read(prefersCopy ? copyKey(key) : key);
  if (!(first instanceof BucketError)) return first;
  const second = await read(prefersCopy ? key : copyKey(key));
  if (!(second instanceof BucketError)) return second;
  const [original, copy] = prefersCopy ? [second, first] : [first, second];
  throw copy.isTransient || (original.isObjectFault && !copy.isObjectFault) ? copy : original;
}

/** Returns false if the object or its copy is missing or archived. Reading one byte costs less than a listing. */
export async function hasBothCopies(bucket: Bucket, key: string): Promise<boolean> {
  const reads = [key, copyKey(key)].map((one) => bucket.get(one, { range: { position: 0, length: 1 } }));
  return !((await Promise.all(reads).catch(bucketError)) instanceof BucketError);
}

/** Returns any failure of the store, and throws other errors. */
export function bucketError(error: unknown): BucketError {
  if (error instanceof BucketError) return error;
  throw error;
}

/** Like `objectFault`, but also returns a denial. A store can deny a single object, such as an archived one. */
export function readFault(error: unknown): BucketError {
  return error instanceof BucketError && error.kind === 'denied' ? error : objectFault(error);
}

/** Returns the error if it concerns only one object, and throws it otherwise. */
export function objectFault(error: unknown): BucketError {
  if (error instanceof BucketError && error.isObjectFault) return error;
  throw error;
}
