/**
 * Judges the records of one partition, which `verify` reads from both sides in step. Each side applies retention and
 * compaction at its own pace, so a record that only one side has is not always a difference.
 */
import { must, type Millis } from '@tidelog/base';
import type { Record } from '@tidelog/protocol';
import type { MirroredPartition } from './mirrored-partition.ts';
import { hasCleanupPolicy, type Settings } from './topic-settings.ts';

export class RecordComparison {
  readonly #partition: MirroredPartition;
  readonly #isCompacted: boolean;
  readonly #targetCompacts: boolean;
  readonly #targetDeletes: boolean;
  /** The target's limits, which can be higher than the source's. */
  readonly #retentionMs: Millis;
  readonly #retentionBytes: number;
  /** By key, the records that only one side has. Compaction explains them if a later record has the same key. */
  readonly #unexplained = new Map<string, string>();
  #failure: string | undefined;
  #hasExpired = false;
  /** The first deleted record that only retention.bytes can explain. That depends on the size of the remaining ones. */
  #deletedBySize: string | undefined;
  /** The first record that one side lacks, if the source is not compacted now. Either side may have been earlier. */
  #possiblyCompacted: string | undefined;

  constructor(partition: MirroredPartition, source: Settings, target: Settings) {
    this.#partition = partition;
    this.#isCompacted = hasCleanupPolicy(source, 'compact');
    this.#targetCompacts = hasCleanupPolicy(target, 'compact');
    this.#targetDeletes = hasCleanupPolicy(target, 'delete');
    this.#retentionMs = Number(target['retention.ms']?.value);
    this.#retentionBytes = Number(target['retention.bytes']?.value);
  }

  /** True after a difference that no later record can explain. */
  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  /** True if the result depends on the records that follow. */
  get needsLaterRecords(): boolean {
    return !this.hasFailed && (this.#unexplained.size > 0 || this.#deletedBySize !== undefined);
  }

  /** True if the target has rightly deleted records that the source still has. */
  get hasExpired(): boolean {
    return this.#hasExpired;
  }

  /** The most serious difference, once all records were read. */
  get difference(): string | undefined {
    return this.#divergence ?? this.#possiblyCompacted;
  }

  /** True if there is a difference that even a past compaction cannot explain. */
  get hasDiverged(): boolean {
    return this.#divergence !== undefined;
  }

  get #divergence(): string | undefined {
    return this.#failure ?? this.#deletedBySize ?? this.#unexplained.values().next().value;
  }

  onPair(original: Record, copy: Record): void {
    this.onLaterRecord(original);
    if (isSameRecord(original, copy)) return;
    this.#failure = `the record at source offset ${original.offset} differs from that at target offset ${copy.offset}`;
  }

  onOnlyOnSource(original: Record, targetStart: number, now: Millis): void {
    this.onLaterRecord(original);
    // A pruned map translates old offsets to its first number, which is below the target's log start offset.
    const targetOffset = this.#partition.translate(original.offset);
    const isDeleted = this.#targetDeletes && targetOffset < targetStart;
    if (!isDeleted) this.#onMissing(original);
    else if (this.#predatesRollback(targetOffset) || this.#isTooOld(original, now)) this.#hasExpired = true;
    else if (this.#retentionBytes >= 0) this.#deletedBySize ??= describeMissing(original);
    else this.#onMissing(original);
  }

  onOnlyOnTarget(copy: Record, sourceStart: number): void {
    this.onLaterRecord(copy);
    // The start offset proves the deletion, whichever cleanup policy the source has now.
    if (copy.offset < this.#partition.translate(sourceStart)) return;
    const difference = `the record at target offset ${copy.offset} is not on the source`;
    if (!this.#isCompacted) this.#possiblyCompacted ??= difference;
    // Compaction removes the records without a key that a topic had before it was compacted.
    if (copy.key !== null) this.#expectLaterRecord(copy, difference);
  }

  /** Takes a record of either side, which explains why earlier records with its key are gone. */
  onLaterRecord(record: Record): void {
    if (this.#unexplained.size > 0) this.#unexplained.delete(keyOf(record));
  }

  /** Takes the size of the target's log, once it was read. Retention never leaves less than retention.bytes. */
  onTargetSize(bytes: number): void {
    if (this.#deletedBySize === undefined) return;
    // A reader does not receive the gap batches, and compaction can shrink the log afterward.
    const minBytes = this.#isCompacted ? Math.min(1, this.#retentionBytes) : this.#retentionBytes / 2;
    if (bytes < minBytes) return;
    this.#deletedBySize = undefined;
    this.#hasExpired = true;
  }

  #onMissing(original: Record): void {
    const difference = describeMissing(original);
    if (!this.#isCompacted) this.#possiblyCompacted ??= difference;
    if (this.#isCompacted || original.key !== null) this.#expectLaterRecord(original, difference);
    // Compaction removes the records without a key, but only the target's current policy makes that likely.
    else if (!this.#targetCompacts) this.#failure = difference;
  }

  #expectLaterRecord(record: Record, difference: string): void {
    // Compaction removes a tombstone without a later record.
    const isTombstone = record.value === null;
    if (!isTombstone) this.#unexplained.set(keyOf(record), difference);
  }

  /** The target of a rollback may have deleted its own records after the migration had copied them. */
  #predatesRollback(targetOffset: number): boolean {
    const { generation, start } = this.#partition.checkpoint;
    return generation % 2 === 1 && targetOffset < start;
  }

  #isTooOld({ timestamp }: Record, now: Millis): boolean {
    return this.#retentionMs >= 0 && timestamp + this.#retentionMs < now;
  }
}

function describeMissing({ offset }: Record): string {
  return `the record at source offset ${offset} is missing on the target`;
}

function keyOf({ key }: Record): string {
  return key?.toString('latin1') ?? '';
}

function isSameRecord(a: Record, b: Record): boolean {
  return a.timestamp === b.timestamp && isSameEntry(a, b) && areSameHeaders(a.headers, b.headers);
}

function areSameHeaders(a: Record['headers'], b: Record['headers']): boolean {
  return a.length === b.length && a.every((header, index) => isSameEntry(header, must(b[index])));
}

function isSameEntry(a: Pick<Record, 'key' | 'value'>, b: Pick<Record, 'key' | 'value'>): boolean {
  return areSameBytes(a.key, b.key) && areSameBytes(a.value, b.value);
}

function areSameBytes(a: Buffer | null, b: Buffer | null): boolean {
  return a === null || b === null ? a === b : a.equals(b);
}
