/** Distinguishes an object that the store cannot return from an outage, for the audits. */
import type { Bucket, BucketError } from '@tidelog/core';
import { bucketError, readFault } from '../format/copies.ts';
import { copyKey, parseKey } from '../format/keys.ts';

/**
 * Runs `read`, and returns its error if an object is missing, corrupt, denied or unavailable. An object is unavailable
 * if `read` fails twice, although the store returns the checkpoint after each attempt.
 *
 * @throws {BucketError} If a listing fails, or the store does not return the checkpoint either.
 */
export async function findFault(
  bucket: Bucket,
  checkpointKey: string,
  read: () => Promise<unknown>,
): Promise<BucketError | undefined> {
  for (let attempt = 1; ; attempt++) {
    const error = await read().then(() => undefined, bucketError);
    if (error === undefined) return undefined;
    if (!error.isTransient || parseKey(error.key) === undefined) return readFault(error);
    await bucket.get(copyKey(checkpointKey), { range: { position: 0, length: 1 } }).catch(readFault);
    if (attempt === 2) return error;
  }
}
