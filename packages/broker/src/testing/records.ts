/** Helpers to build record batches and to decode fetched records in tests. */
import { Chunks } from '@tidelog/base';
import { buildBatch, recordsOf, batchesOf, type BatchInput } from '@tidelog/protocol';

export function batchOf(values: readonly string[], options: Partial<BatchInput> = {}): Chunks {
  const records = values.map((value) => ({ key: null, value: Buffer.from(value), timestamp: 1_700_000_000_000 }));
  return Chunks.of(buildBatch({ baseOffset: 0, partitionLeaderEpoch: -1, records, ...options }));
}

/** Returns the records of all complete batches as `offset:value` strings. */
export function valuesIn(records: Chunks | null): string[] {
  const values: string[] = [];
  for (const batch of batchesOf(records ?? Chunks.empty)) {
    for (const { offset, value } of recordsOf(batch.bytes)) values.push(`${offset}:${value?.toString() ?? ''}`);
  }
  return values;
}
