import { expect, test } from 'vitest';
import { TransferSize } from './transfer-size.ts';

test.each([
  ['a fast transfer raises the size', 1_000_000, 100, 10_000_000],
  ['a small transfer keeps the size', 10, 500, 1_000_000],
  ['a slow transfer lowers the size', 1_000_000, 4000, 250_000],
  ['a timeout resets the size', 0, 30_000, 65_536],
])('%s', (_, bytes, elapsedMs, expected) => {
  const size = new TransferSize(1000);
  size.record(50_000, 50);
  size.record(bytes, elapsedMs);
  expect(size.bytes).toBe(expected);
});
