/**
 * What a broker rejects as too large, in two halves: the limit it holds a batch to is the topic's, which nobody told.
 */
import { Chunks } from '@tidelog/core';
import { recordsOf } from '@tidelog/protocol';
import { Batch } from './batch.ts';

export function splitBatch(batch: Batch): Batch[] {
  const half = Math.ceil(batch.count / 2);
  const parts = [new Batch(batch.createdAt, batch.codec), new Batch(batch.createdAt, batch.codec)] as const;
  const receipts = new Map(batch.receipts.map(({ index, receipt }) => [index, receipt]));
  let index = 0;
  for (const { key, value, headers, timestamp } of recordsOf(Chunks.of(batch.toBytes(false)))) {
    const part = parts[index < half ? 0 : 1];
    const pairs = headers.map((header) => [header.key, header.value] as const);
    part.append({ key, value, headers: pairs, timestamp }, Infinity, receipts.get(index));
    index++;
  }
  batch.handOver(parts);
  for (const part of parts) part.close();
  return [...parts];
}
