/**
 * Replays a queue's `redriven` topic. Any principal with Write on that topic chooses its contents, and the console
 * reads it for every queue. The time for a record and the memory for all records are therefore bounded.
 */
import type { Uuid } from '@tidelog/core';
import { OffsetRanges, type OffsetRange } from './offset-ranges.ts';

/** A record of the `redriven` topic. The topic ID keeps it from applying to a recreated dead-letter topic. */
export interface RedrivenOffsets {
  /** Identifies the transaction, so that a redrive can find out whether its unconfirmed commit has succeeded. */
  readonly commitId: Uuid;
  readonly topicId: Uuid;
  readonly partition: number;
  readonly ranges: readonly OffsetRange[];
}

/** A redrive writes at most 1,000 ranges in a record, and a range takes at most 36 bytes. */
const maxRecordBytes = 64 * 1024;
const minRangesToMerge = 10_000;

/** Returns undefined for a record that no redrive has written. */
export function parseRedriven(value: Buffer | null): RedrivenOffsets | undefined {
  if (value === null || value.length > maxRecordBytes) return undefined;
  let parsed: Partial<Record<keyof RedrivenOffsets, unknown>>;
  try {
    parsed = Object(JSON.parse(value.toString())) as typeof parsed;
  } catch {
    return undefined;
  }
  const { commitId, topicId, partition, ranges } = parsed;
  const hasIds = typeof commitId === 'string' && typeof topicId === 'string' && Number.isSafeInteger(partition);
  return hasIds && Array.isArray(ranges) && ranges.every(isRange) ? (parsed as RedrivenOffsets) : undefined;
}

function isRange(range: unknown): boolean {
  return Array.isArray(range) && range.length === 2 && range.every((offset) => Number.isSafeInteger(offset));
}

/** The offsets of a dead-letter partition that have not been redriven. Repeated removals take no memory. */
export class RemainingOffsets {
  #remaining: OffsetRanges;
  #removed: OffsetRange[] = [];

  constructor(extent: OffsetRange) {
    this.#remaining = new OffsetRanges([extent]);
  }

  remove(ranges: readonly OffsetRange[]): void {
    this.#removed.push(...ranges);
    if (this.#removed.length > Math.max(minRangesToMerge, this.#remaining.ranges.length)) this.toRanges();
  }

  toRanges(): OffsetRanges {
    this.#remaining = this.#remaining.without(new OffsetRanges(this.#removed));
    this.#removed = [];
    return this.#remaining;
  }
}
