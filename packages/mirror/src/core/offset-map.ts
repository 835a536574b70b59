/**
 * Maps source offsets to record numbers and back. The mirror numbers the records of a partition consecutively, so the
 * map needs one run for each gap in the source's offsets, such as a transaction marker.
 *
 * A page of runs stays in the form that the journal stores, which takes about five bytes per run: a list of number and
 * offset pairs, each relative to the previous pair. For example, `0,100,5,6` maps 0 to 100 and 5 to 106.
 */
import { must } from '@tidelog/base';

/** The first of several records whose offsets are consecutive. */
interface Run {
  readonly number: number;
  readonly offset: number;
}

interface PageChange {
  readonly index: number;
  /** Undefined if the page was removed. */
  readonly text: string | undefined;
}

const runsPerPage = 128;
const afterLastRun: Run = { number: Infinity, offset: Infinity };

export class OffsetMap {
  readonly #pages: string[];
  /** The journal's index of the first page, which is the count of pruned pages. */
  #firstPage: number;
  /** The journal's indexes of the unsaved pages. */
  readonly #changed = new Set<number>();
  /** Caches the last page that was decoded. */
  #decoded: { readonly text: string; readonly runs: Run[] } | undefined;

  constructor(firstPage = 0, pages: string[] = []) {
    this.#firstPage = firstPage;
    this.#pages = pages;
  }

  get extent(): [firstPage: number, pageCount: number] {
    return [this.#firstPage, this.#pages.length];
  }

  /** True if each number equals its offset. */
  get isIdentity(): boolean {
    // A second run never continues the first one, so the first page decides.
    return this.#runsOf(0).every(({ number, offset }) => number === offset);
  }

  /** Returns the number of the first record at or after an offset. The last run has no end, so limit the result. */
  numberOf(offset: number): number {
    return this.#convert(offset, 'offset', 'number');
  }

  offsetOf(number: number): number {
    return this.#convert(number, 'number', 'offset');
  }

  /** Maps a number, which must not be lower than any other, and the numbers that follow it. */
  append(number: number, offset: number): void {
    const lastPage = this.#pages.length - 1;
    const runs = this.#runsOf(lastPage);
    const last = runs.at(-1);
    const continuesLastRun = last !== undefined && number - last.number === offset - last.offset;
    if (continuesLastRun) return;
    if (last === undefined || runs.length === runsPerPage) {
      this.#setPage(lastPage + 1, `${number},${offset}`);
      return;
    }
    // Unlike a concatenation, join() returns a string that does not retain its parts.
    const text = [this.#pages[lastPage], number - last.number, offset - last.offset].join();
    runs.push({ number, offset });
    this.#decoded = { text, runs };
    this.#setPage(lastPage, text);
  }

  /** Removes the runs that start at or after a number. */
  truncate(number: number): void {
    const page = Math.max(0, this.#pageOf(number, 'number'));
    const kept = this.#runsOf(page).filter((run) => run.number < number);
    this.#removePages(page, this.#pages.length);
    for (const run of kept) this.append(run.number, run.offset);
  }

  /** Removes the pages that have only lower numbers. */
  prune(number: number): void {
    const page = Math.max(0, this.#pageOf(number, 'number'));
    this.#removePages(0, page);
    this.#firstPage += page;
  }

  /** Returns the map for the opposite direction. */
  inverted(): OffsetMap {
    const inverse = new OffsetMap();
    for (let page = 0; page < this.#pages.length; page++) {
      for (const { number, offset } of this.#runsOf(page)) inverse.append(offset, number);
    }
    return inverse;
  }

  /** Returns the pages that have changed since the last call. */
  takeChanges(): PageChange[] {
    const changes = Array.from(this.#changed, (index) => ({ index, text: this.#pages[index - this.#firstPage] }));
    this.#changed.clear();
    return changes;
  }

  #setPage(page: number, text: string): void {
    this.#pages[page] = text;
    this.#changed.add(this.#firstPage + page);
  }

  #removePages(from: number, to: number): void {
    for (let page = from; page < to; page++) this.#changed.add(this.#firstPage + page);
    this.#pages.splice(from, to - from);
  }

  /** A value between two runs converts to the start of the second one. */
  #convert(value: number, from: keyof Run, to: keyof Run): number {
    const page = this.#pageOf(value, from);
    if (page < 0) return this.#firstRunOf(0)[to];
    const runs = this.#runsOf(page);
    const index = searchLast(runs.length, (at) => must(runs[at])[from] <= value);
    const run = must(runs[index]);
    const nextRun = runs[index + 1] ?? this.#firstRunOf(page + 1);
    return Math.min(run[to] + (value - run[from]), nextRun[to]);
  }

  /** Returns -1 for a value before the first page. */
  #pageOf(value: number, kind: keyof Run): number {
    return searchLast(this.#pages.length, (page) => this.#firstRunOf(page)[kind] <= value);
  }

  #firstRunOf(page: number): Run {
    const text = this.#pages[page];
    if (text === undefined) return afterLastRun;
    const [number, offset] = text.split(',', 2);
    return { number: Number(number), offset: Number(offset) };
  }

  #runsOf(page: number): Run[] {
    const text = this.#pages[page] ?? '';
    if (this.#decoded?.text !== text) this.#decoded = { text, runs: decodePage(text) };
    return this.#decoded.runs;
  }
}

function decodePage(text: string): Run[] {
  const deltas = JSON.parse(`[${text}]`) as number[];
  const runs: Run[] = [];
  let number = 0;
  let offset = 0;
  for (let at = 0; at < deltas.length; at += 2) {
    number += must(deltas[at]);
    offset += must(deltas[at + 1]);
    runs.push({ number, offset });
  }
  return runs;
}

/** A binary search for the last index that satisfies a condition. Returns -1 if none does. */
function searchLast(length: number, condition: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (condition(middle)) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
