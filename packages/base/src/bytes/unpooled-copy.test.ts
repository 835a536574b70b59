import { expect, test } from 'vitest';
import { unpooledCopy } from './unpooled-copy.ts';

test('the copy of a pooled buffer holds no memory beyond its own bytes', () => {
  const pooled = Buffer.from('assignment');
  const copy = unpooledCopy(pooled);
  pooled.fill(0);
  expect(copy.toString()).toBe('assignment');
  expect(copy.buffer.byteLength).toBe(copy.length);
});
