import { Chunks } from '@tidelog/base';
import { expect, test } from 'vitest';
import { gapBatches, sparseBatch } from '../testing/skipping-batches.ts';
import { hasEmptyBatch } from './offset-gaps.ts';

test.for([0, 1])('finds %d empty batches wherever the buffers are split', (count) => {
  const bytes = Buffer.concat([sparseBatch({ 0: 'a' }), sparseBatch({ 5: 'b' }), ...gapBatches(count)]);
  for (let at = 0; at <= bytes.length; at++)
    expect(hasEmptyBatch(Chunks.of(bytes.subarray(0, at), bytes.subarray(at)))).toBe(count > 0);
});
