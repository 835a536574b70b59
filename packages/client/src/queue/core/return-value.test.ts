import { expect, test } from 'vitest';
import { decodeReturnValue, encodeReturnValue } from './return-value.ts';

test.for([undefined, { id: 2n ** 63n, total: 1e19 }])('the return value %o is read as it was returned', (value) => {
  expect(decodeReturnValue(encodeReturnValue(value).returnValue ?? 'not stored')).toStrictEqual(value);
});

test('a return value that JSON cannot represent is reported instead of stored', () => {
  const error = expect.stringContaining('Invalid seen: JSON cannot represent') as string;
  expect(encodeReturnValue({ seen: new Set([1]) })).toEqual({ error });
});
