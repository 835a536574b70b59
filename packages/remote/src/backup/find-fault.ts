/** Distinguishes an object that the store cannot return from an outage, for the audits. */
import type { Bucket, BucketError } from '@tidelog/core';
import { bucketError, readFault } from '../format/copies.ts';
import { copyKey, parseKey } from '../format/keys.ts';

/**
 * Runs `read`, and returns its error if an object is missing, corrupt, denied or unavailable. An object is unavailable
 * if `read` fails on it twice, although the store returns the checkpoint after each attempt.
 *
 * @throws {BucketError} If a listing fails, two different objects fail, or the store does not return the checkpoint.
 */
export async function findFault(
  bucket: Bucket,
  checkpointKey: string,
  read: () => Promise<unknown>,
): Promise<BucketError | undefined> {
  let failedKey: string | undefined;
  for (;;) {
    const error = await read().then(() => undefined, bucketError);
    if (error === undefined) return undefined;
    if (!error.isTransient || parseKey(error.key) === undefined) return readFault(error);
    await bucket.get(copyKey(checkpointKey), { range: { position: 0, length: 1 } }).catch(readFault);
    if (error.key === failedKey) return error;
    if (failedKey !== undefined) throw error;
    failedKey = error.key;
  }
}
