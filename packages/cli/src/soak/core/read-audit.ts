/** Compares the records that a consumer reads from one partition with the outcomes of their sends. */
import type { SendLedger } from './send-ledger.ts';

export const violationKinds = ['lost', 'duplicated', 'reordered', 'aborted', 'corrupt'] as const;
export type ViolationKind = (typeof violationKinds)[number];

/** `checked` counts the acknowledged records that were read. The other values count violations. */
export type AuditCounts = Record<ViolationKind | 'checked', number>;

export interface Violation {
  readonly kind: ViolationKind;
  readonly count: number;
  readonly detail: string;
}

export interface ReadRecord {
  /** Undefined if the value is not that of a numbered record. */
  readonly number: number | undefined;
  readonly offset: number;
}

export interface AuditOptions {
  /** Retention cannot delete this many of the latest records. By default, it deletes none. */
  readonly retainedRecords?: number;
  readonly onViolation?: (violation: Violation) => void;
}

/** Bounds the memory. A record that arrives after more than this many were missing counts as a duplicate. */
const maxMissing = 10_000;

export function sumOf(audits: readonly ReadAudit[]): AuditCounts {
  const sum = { checked: 0, lost: 0, duplicated: 0, reordered: 0, aborted: 0, corrupt: 0 };
  for (const { counts } of audits) for (const key of ['checked', ...violationKinds] as const) sum[key] += counts[key];
  return sum;
}

export class ReadAudit {
  readonly #ledger: SendLedger;
  readonly #options: AuditOptions;
  readonly #counts = sumOf([]);
  /** The records that were read before their producer learned their outcome, and those that follow them. */
  readonly #waiting: ReadRecord[] = [];
  /** The acknowledged records that were skipped. They count as lost unless they arrive later. */
  readonly #missing = new Set<number>();
  #nextNumber = 0;
  #nextOffset = 0;

  constructor(ledger: SendLedger, options: AuditOptions = {}) {
    this.#ledger = ledger;
    this.#options = options;
  }

  get counts(): Readonly<AuditCounts> {
    return this.#counts;
  }

  /** True if the consumer has read the latest acknowledged record. */
  get isCaughtUp(): boolean {
    return Math.max(this.#nextNumber - 1, this.#waiting.at(-1)?.number ?? -1) >= this.#ledger.lastAcknowledged;
  }

  /** True if retention may delete the next records. The caller must then call `onLogStart` before each batch. */
  get isBeyondRetention(): boolean {
    return this.#nextNumber < this.#firstRetained;
  }

  /**
   * Skips the records that retention may have deleted, which stay unchecked. `firstNumber` is that of the batch's
   * first record. A gap after a record that is still in the log is a loss, however old it is.
   */
  onLogStart(logStartOffset: number, firstNumber: number): void {
    if (logStartOffset <= this.#nextOffset) return;
    this.#nextNumber = Math.max(this.#nextNumber, Math.min(firstNumber, this.#firstRetained));
  }

  onRead(record: ReadRecord): void {
    const isSent = record.number !== undefined && record.number < this.#ledger.sent;
    this.#waiting.push(isSent ? record : { ...record, number: undefined });
    this.#checkSettled();
  }

  /** Reports the unread records as lost. The consumer must have read past all records below `end`. */
  onEnd(end: number): void {
    this.#checkSettled();
    this.#skipTo(end);
  }

  get #firstRetained(): number {
    return this.#ledger.sent - (this.#options.retainedRecords ?? Infinity);
  }

  #checkSettled(): void {
    const unsettled = this.#waiting.findIndex(({ number = -1 }) => number >= this.#ledger.settled);
    for (const record of this.#waiting.splice(0, unsettled < 0 ? Infinity : unsettled)) this.#check(record);
  }

  #check({ number, offset }: ReadRecord): void {
    const isOffsetRepeated = offset < this.#nextOffset;
    const isNew = number !== undefined && (number >= this.#nextNumber || this.#missing.has(number));
    // A consumer group delivers records again after a rebalance or a lost commit.
    if (isOffsetRepeated && !isNew) return;
    this.#nextOffset = offset + 1;
    if (number === undefined) return this.#report('corrupt', 1, `offset ${offset} has a record that was not sent`);
    const state = this.#ledger.stateOf(number);
    const record = `record ${number} at offset ${offset}`;
    if (state === 'aborted') this.#report('aborted', 1, `${record} belongs to an aborted transaction`);

    if (number >= this.#nextNumber) {
      if (isOffsetRepeated) this.#report('lost', 1, `${record} has replaced a record that was read earlier`);
      this.#skipTo(number);
      this.#nextNumber = number + 1;
      if (state === 'acknowledged') this.#counts.checked++;
    } else if (this.#missing.delete(number)) {
      this.#counts.lost--;
      this.#counts.checked++;
      this.#report('reordered', 1, `${record} was missing, and has arrived after later records`);
    } else if (state === 'acknowledged') {
      this.#report('duplicated', 1, `${record} was read at an earlier offset too`);
    }
  }

  #skipTo(end: number): void {
    let count = 0;
    let first: number | undefined;
    for (let number = Math.max(this.#nextNumber, this.#ledger.oldest); number < end; number++) {
      if (this.#ledger.stateOf(number) !== 'acknowledged') continue;
      count++;
      first ??= number;
      if (this.#missing.size < maxMissing) this.#missing.add(number);
    }
    this.#nextNumber = Math.max(this.#nextNumber, end);
    if (count > 0) this.#report('lost', count, `the acknowledged records from ${first} to ${end - 1} are missing`);
  }

  #report(kind: ViolationKind, count: number, detail: string): void {
    this.#counts[kind] += count;
    this.#options.onViolation?.({ kind, count, detail });
  }
}
