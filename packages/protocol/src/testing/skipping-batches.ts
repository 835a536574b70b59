/** Builds the batches with which a test skips offsets, as the mirror does. */
import { buildBatch, type BatchInput } from '../records/batch-builder.ts';
import { buildGapBatch, maxOffsetsPerBatch } from '../records/offset-gaps.ts';

const fixedTime = 1_700_000_000_000;

/** `values` has the records by offset delta. A record's key is the part of its value before any `=`. */
export function sparseBatch(
  values: Readonly<Record<number, string>>,
  { timestamp = fixedTime, ...input }: Partial<BatchInput> & { readonly timestamp?: number } = {},
): Buffer {
  const records = Object.entries(values).map(([delta, value]) => ({
    offset: (input.baseOffset ?? 0) + Number(delta),
    key: Buffer.from(value.replace(/=.*/s, '')),
    value: Buffer.from(value),
    timestamp,
  }));
  return buildBatch({ records, ...input });
}

/** Returns as many gap batches as it takes to skip `count` offsets. */
export function gapBatches(count: number): Buffer[] {
  const batches: Buffer[] = [];
  for (let left = count; left > 0; left -= maxOffsetsPerBatch)
    batches.push(buildGapBatch({ offsetCount: Math.min(left, maxOffsetsPerBatch), timestamp: fixedTime }));
  return batches;
}
