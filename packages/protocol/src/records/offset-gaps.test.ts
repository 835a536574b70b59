import { Chunks, must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { gapBatches, sparseBatch } from '../testing/skipping-batches.ts';
import { attributeBits, readBatchHeader, type BatchHeader } from './batch-header.ts';
import { codecId } from './compression/codec.ts';
import { buildGapBatch, hasEmptyBatch, maxOffsetsPerBatch } from './offset-gaps.ts';
import { validateClientHeader } from './validate-header.ts';

test.for([0, 1])('finds %d empty batches wherever the buffers are split', (count) => {
  const bytes = Buffer.concat([sparseBatch({ 0: 'a' }), sparseBatch({ 5: 'b' }), ...gapBatches(count)]);
  for (let at = 0; at <= bytes.length; at++)
    expect(hasEmptyBatch(Chunks.of(bytes.subarray(0, at), bytes.subarray(at)))).toBe(count > 0);
});

const gap = (offsetCount: number): Buffer =>
  buildGapBatch({ offsetCount, timestamp: 0, producerId: 0, producerEpoch: 0, baseSequence: 0 });

test.each<[string, boolean, Buffer, Partial<BatchHeader>]>([
  ['a sparse batch', true, sparseBatch({ 5: 'a' }), {}],
  ['the longest gap', true, gap(maxOffsetsPerBatch), {}],
  ['a longer gap', false, gap(maxOffsetsPerBatch + 1), {}],
  ['a gap without offsets', false, gap(0), {}],
  ['a gap with a negative record count', false, gap(1), { recordCount: -1 }],
  ['a transactional gap', false, gap(1), { attributes: attributeBits.transactional }],
  ['a compressed gap', false, gap(1), { attributes: codecId('gzip') }],
  ['a gap with a maximum timestamp', false, gap(1), { maxTimestamp: 0 }],
  ['an empty batch that looks compacted', false, gap(1), { baseTimestamp: -1 }],
])('message.offset.gaps.enable admits %s: %s', (_, isValid, batch, fields) => {
  const header = Object.assign(must(readBatchHeader(Chunks.of(batch))), fields);
  expect(validateClientHeader(header, { allowsOffsetGaps: true }) === undefined).toBe(isValid);
  expect(validateClientHeader(header)).toBeDefined();
});
