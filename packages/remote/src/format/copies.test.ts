import { BucketError } from '@tidelog/base';
import { expect, test } from 'vitest';
import { readEitherCopy } from './copies.ts';

test.for([
  ['intact', 'notFound', 'intact'],
  ['corrupt', 'intact', 'intact'],
  ['corrupt', 'notFound', 'corrupt'],
  ['notFound', 'denied', 'denied'],
  ['denied', 'notFound', 'denied'],
  ['notFound', 'unavailable', 'unavailable'],
  ['denied', 'unavailable', 'unavailable'],
] as const)('an object that is %s, with a copy that is %s, counts as %s', async ([original, copy, expected]) => {
  const get = (key: string): Promise<Buffer> => {
    const state = key === 'key' ? original : copy;
    return state === 'intact' ? Promise.resolve(Buffer.from(state)) : Promise.reject(new BucketError(state, key, ''));
  };
  for (const prefersCopy of [false, true]) {
    const read = readEitherCopy({ get }, 'key', String, { prefersCopy });
    expect(await read.catch((error: unknown) => (error as BucketError).kind)).toBe(expected);
  }
});
