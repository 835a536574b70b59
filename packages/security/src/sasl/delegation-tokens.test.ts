import { expect, test } from 'vitest';
import { TokenSecret } from './delegation-tokens.ts';

test("only a token's whole HMAC, derived from the cluster's secret key, identifies it", () => {
  const token = { tokenId: 'second' };
  const find = (hmac: Buffer) => new TokenSecret('key').find([{ tokenId: 'first' }, token], hmac);
  const hmac = new TokenSecret('key').hmacOf(token);
  expect(find(hmac)).toBe(token);
  expect(find(hmac.subarray(0, -1))).toBeUndefined();
  expect(find(new TokenSecret('another key').hmacOf(token))).toBeUndefined();
});
