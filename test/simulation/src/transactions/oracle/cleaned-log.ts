/**
 * Checks what read_committed consumers receive from a partition that compaction or retention is cleaning. The reference
 * is the list of records that producers wrote, with their acknowledged offsets. Scans are collected during the run and
 * checked at its end, when the outcome of every transaction is known:
 *
 *  - A scan returns only committed records, at their acknowledged offsets.
 *  - A committed record is missing only if a later one has its key, or if it is a tombstone that has expired.
 *  - A key does not have a value again after its tombstone has been removed.
 */
import type { Millis } from '@tidelog/base';
import type { Exempt } from '../../oracle/exemptions.ts';
import { Violation } from '../../violation.ts';

export interface KeyedRecord {
  readonly offset: number;
  readonly key: string;
  /** Null for a tombstone. */
  readonly value: string | null;
}

export interface WrittenRecord extends KeyedRecord {
  readonly transaction: string;
  readonly sentAt: Millis;
}

/** The records that one replica returned for the offsets from `from` up to, but not including, `to`. */
export interface Scan {
  readonly node: number;
  readonly from: number;
  readonly to: number;
  readonly records: readonly KeyedRecord[];
  readonly endedAt: Millis;
}

export interface CleanedLogOptions {
  readonly topic: string;
  readonly isCompacted: boolean;
  readonly exempt?: Exempt;
  /** Returns true if delete.retention.ms cannot have passed within the interval. */
  readonly isTooEarly: (interval: { readonly since: Millis; readonly until: Millis }) => boolean;
}

export class CleanedLog {
  readonly topic: string;
  /** The offset after the last acknowledged record. */
  endOffset = 0;
  readonly #options: CleanedLogOptions;
  readonly #written: WrittenRecord[] = [];
  readonly #scans: Scan[] = [];

  constructor(options: CleanedLogOptions) {
    this.topic = options.topic;
    this.#options = options;
  }

  onAcknowledged(record: WrittenRecord): void {
    this.#written.push(record);
    this.endOffset = Math.max(this.endOffset, record.offset + 1);
  }

  onScan(scan: Scan): void {
    this.#scans.push(scan);
  }

  check(isCommitted: (transaction: string) => boolean): void {
    const committed = this.#written.filter(({ transaction }) => isCommitted(transaction));
    committed.sort((a, b) => a.offset - b.offset);
    const byOffset = new Map(committed.map((record) => [record.offset, record]));
    // Without compaction, no record supersedes another one.
    const required = this.#options.isCompacted ? [...new Map(committed.map((r) => [r.key, r])).values()] : committed;
    const resurrectedOn = new Map<number, ReadonlySet<string>>();
    for (const scan of this.#scans) {
      for (const { offset, key, value } of scan.records) {
        const expected = byOffset.get(offset);
        if (expected?.key === key && expected.value === value) continue;
        this.#fail('aborted transaction read', scan, `returned ${key}=${value} at ${offset}, which is not committed`);
      }
      // Report a deleted key only if two consecutive scans return it. A single scan can legitimately see a value
      // without its tombstone, because compaction can remove both between two of the scan's fetches.
      const resurrected = this.#checkMissing(scan, required);
      const key = [...resurrected].find((each) => resurrectedOn.get(scan.node)?.has(each) === true);
      if (key !== undefined) this.#fail('deleted key reappeared', scan, `returned ${key} without its tombstone`);
      if (resurrected.size > 0) this.#options.exempt?.('compaction during a scan');
      resurrectedOn.set(scan.node, resurrected);
    }
  }

  /** Checks the required records that the scan lacks. Returns the keys that have a value but lack their tombstone. */
  #checkMissing(scan: Scan, required: readonly WrittenRecord[]): Set<string> {
    const offsets = new Set(scan.records.map(({ offset }) => offset));
    const values = new Map(scan.records.map(({ key, value }) => [key, value]));
    const resurrected = new Set<string>();
    for (const { offset, key, value, sentAt } of required) {
      if (offset < scan.from || offset >= scan.to || offsets.has(offset)) continue;
      if (value !== null) this.#fail('committed record lost', scan, `skipped ${key}=${value} at ${offset}`);
      if (this.#options.isTooEarly({ since: sentAt, until: scan.endedAt })) {
        this.#fail('tombstone removed early', scan, `skipped the tombstone of ${key} at ${offset}`);
      }
      if (typeof values.get(key) === 'string') resurrected.add(key);
    }
    return resurrected;
  }

  #fail(invariant: string, { node, endedAt }: Scan, message: string): never {
    throw new Violation(invariant, `${this.topic}-0, scan at ${Math.round(endedAt)} ms: node ${node} ${message}`);
  }
}
