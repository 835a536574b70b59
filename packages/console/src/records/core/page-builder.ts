/**
 * Merges the matches of several partitions into one page, and tracks the offsets that remain for later pages.
 *
 * Invariant: every match is either on the page or in the remaining range of its partition, never both. The page holds
 * each partition's records in offset order, and interleaves the partitions by timestamp.
 */
import type { Payload, RecordView } from '../../api/records.ts';
import type { OffsetRange } from './cursor.ts';

export type Direction = 'forward' | 'backward';

export interface PageLimits {
  readonly records: number;
  /** The limit on the text of all records. A page always holds at least one record. */
  readonly characters: number;
}

interface Entry {
  readonly view: RecordView;
  readonly characters: number;
  /** The sort key. It never decreases within a partition, even if the timestamps are out of order. */
  readonly rank: number;
}

interface PartitionScan {
  range: OffsetRange;
  /** The rank of the last match. */
  rank: number;
  /** The rank of the last scanned record, which estimates the rank of the next one. */
  frontier: number;
  /** True once a match did not fit on the page, so that no later match of the partition can be added. */
  isClosed: boolean;
}

export class PageBuilder {
  readonly #scans: ReadonlyMap<number, PartitionScan>;
  readonly #isForward: boolean;
  readonly #limits: PageLimits;
  readonly #entries: Entry[] = [];
  #isFull = false;

  constructor(ranges: ReadonlyMap<number, OffsetRange>, direction: Direction, limits: PageLimits) {
    const start = { rank: -Infinity, frontier: -Infinity, isClosed: false };
    this.#scans = new Map(Array.from(ranges, ([partition, range]) => [partition, { range, ...start }]));
    this.#isForward = direction === 'forward';
    this.#limits = limits;
  }

  get records(): RecordView[] {
    return this.#entries.map(({ view }) => view);
  }

  rangeOf(partition: number): OffsetRange {
    return this.#scans.get(partition)?.range ?? { from: 0, to: 0 };
  }

  /** Returns true if the partition's remaining range may contain records that belong on this page. */
  wants(partition: number): boolean {
    const scan = this.#scans.get(partition);
    if (scan === undefined || scan.isClosed || scan.range.from >= scan.range.to) return false;
    return !this.#isFull || scan.frontier < (this.#entries.at(-1)?.rank ?? Infinity);
  }

  /** Adds the matches among the partition's next records, in scan order. `last` is the last record scanned. */
  add(partition: number, matches: readonly RecordView[], last: Pick<RecordView, 'offset' | 'timestamp'>): void {
    const scan = this.#scans.get(partition);
    if (scan === undefined || scan.isClosed) return;
    this.advance(partition, this.#isForward ? last.offset + 1 : last.offset);
    for (const view of matches) {
      scan.rank = Math.max(scan.rank, this.#rankOf(view));
      this.#entries.push({ view, characters: charactersOf(view), rank: scan.rank });
    }
    scan.frontier = Math.max(scan.rank, this.#rankOf(last));
    if (matches.length > 0) this.#trim();
  }

  /** Records that the partition has been scanned up to the boundary `edge`. */
  advance(partition: number, edge: number): void {
    const scan = this.#scans.get(partition);
    if (scan !== undefined && !scan.isClosed) this.#moveEdge(scan, edge);
  }

  #rankOf({ timestamp }: Pick<RecordView, 'timestamp'>): number {
    return this.#isForward ? timestamp : -timestamp;
  }

  #moveEdge(scan: PartitionScan, edge: number): void {
    scan.range = this.#isForward ? { ...scan.range, from: edge } : { ...scan.range, to: edge };
  }

  /** Sorts the page, and returns the records that exceed its limits to their partitions' ranges. */
  #trim(): void {
    // The sort is stable, so it keeps the order of a partition's records that have the same rank.
    this.#entries.sort((a, b) => a.rank - b.rank);
    let characters = 0;
    const excess = this.#entries.findIndex((entry, index) => {
      characters += entry.characters;
      return index >= this.#limits.records || (index > 0 && characters > this.#limits.characters);
    });
    this.#isFull ||= excess >= 0 || this.#entries.length === this.#limits.records;
    if (excess < 0) return;
    for (const { view } of this.#entries.splice(excess).reverse()) {
      const scan = this.#scans.get(view.partition);
      if (scan === undefined) continue;
      this.#moveEdge(scan, this.#isForward ? view.offset : view.offset + 1);
      scan.isClosed = true;
    }
  }
}

function charactersOf({ key, value, headers }: RecordView): number {
  return headers.reduce((sum, [name, one]) => sum + name.length + lengthOf(one), lengthOf(key) + lengthOf(value));
}

function lengthOf(payload: Payload | null): number {
  if (payload === null) return 0;
  return ('text' in payload ? payload.text : payload.base64).length + (payload.decoded?.json.length ?? 0);
}
