import { BucketError } from '@tidelog/core';
import { expect, test } from 'vitest';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { findFault } from './find-fault.ts';

const first = 'tails/1/000001-0000000000000001-0000000001-00000000';
const second = 'tails/1/000001-0000000000000001-0000000002-00000000';

/** Each attempt times out on the next key, and succeeds after the last one. */
function findAfterFailures(keys: string[], bucket = new MemoryBucket()): Promise<BucketError | undefined> {
  return findFault(bucket, 'checkpoint', () => {
    const key = keys.shift();
    return key === undefined ? Promise.resolve() : Promise.reject(new BucketError('timeout', key, 'no response'));
  });
}

test('an object is unavailable only after its second failure', async () => {
  expect(await findAfterFailures([first])).toBeUndefined();
  expect((await findAfterFailures([first, first]))?.key).toBe(first);
});

test('single failures of two objects count as an outage', async () => {
  await expect(findAfterFailures([first, second])).rejects.toThrow(second);
});

test('failures count as an outage if the checkpoint is unavailable too', async () => {
  const bucket = new MemoryBucket();
  bucket.intercept = ({ key }) => Promise.reject(new BucketError('unavailable', key, 'internal error'));
  await expect(findAfterFailures([first, first], bucket)).rejects.toThrow('internal error');
});
