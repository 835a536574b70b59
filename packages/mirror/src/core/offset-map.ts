/**
 * Maps source offsets to record numbers and back. The mirror numbers the records of a partition consecutively, so the
 * map needs one run for each gap in the source's offsets, such as a transaction marker.
 *
 * A page of runs stays in the form that the journal stores, which takes about five bytes per run: a list of number and
 * offset pairs, each relative to the previous pair. For example, `0,100,5,6` maps 0 to 100 and 5 to 106.
 */
import { must } from '@tidelog/core';

const runsPerPage = 128;
/** The position of a value within a pair. */
type Side = 0 | 1;

export class OffsetMap {
  readonly #pages: string[];
  /** The number of pages that were pruned. */
  #firstPage: number;
  readonly #changed = new Set<number>();
  /** The last page that was decoded. `pairs` has absolute values. */
  #decoded: { readonly text: string; readonly pairs: number[] } | undefined;

  constructor(firstPage = 0, pages: string[] = []) {
    this.#firstPage = firstPage;
    this.#pages = pages;
  }

  /** The index of the first page, and the page count. */
  get extent(): [number, number] {
    return [this.#firstPage, this.#pages.length];
  }

  /** Returns the number of the first record at or after an offset. The last run has no end, so limit the result. */
  numberOf(offset: number): number {
    return this.#project(1, offset);
  }

  offsetOf(number: number): number {
    return this.#project(0, number);
  }

  /** Maps a number, which must not be lower than any other, and the numbers that follow it. */
  append(number: number, offset: number): void {
    const last = this.#pages.length - 1;
    const pairs = this.#pairsOf(last);
    const [numberDelta, offsetDelta] = [number - (pairs.at(-2) ?? NaN), offset - (pairs.at(-1) ?? NaN)];
    if (numberDelta === offsetDelta) return;
    if (last < 0 || pairs.length === 2 * runsPerPage) return this.#setPage(last + 1, `${number},${offset}`);
    // Unlike a concatenation, join() returns a string that does not retain its parts.
    const text = [this.#pages[last], numberDelta, offsetDelta].join();
    pairs.push(number, offset);
    this.#decoded = { text, pairs };
    this.#setPage(last, text);
  }

  /** Removes the runs that start at or after a number. */
  truncate(number: number): void {
    const index = Math.max(0, this.#pageOf(0, number));
    const pairs = this.#pairsOf(index);
    this.#pages.splice(index).forEach((_, at) => this.#changed.add(this.#firstPage + index + at));
    this.#decoded = undefined;
    for (let at = 0; (pairs[at] ?? Infinity) < number; at += 2) this.append(must(pairs[at]), must(pairs[at + 1]));
  }

  /** Removes the pages that have only lower numbers. */
  prune(number: number): void {
    this.#pages.splice(0, this.#pageOf(0, number)).forEach(() => this.#changed.add(this.#firstPage++));
  }

  /** Returns the map for the opposite direction. */
  inverted(): OffsetMap {
    const inverse = new OffsetMap();
    this.#pages.forEach((text, index) => inverse.#setPage(index, text.replaceAll(/(\d+),(\d+)/g, '$2,$1')));
    return inverse;
  }

  /** Returns the pages that have changed since the last call. A removed page has no text. */
  takeChanges(): { index: number; text: string | undefined }[] {
    const changes = Array.from(this.#changed, (index) => ({ index, text: this.#pages[index - this.#firstPage] }));
    this.#changed.clear();
    return changes;
  }

  #setPage(index: number, text: string): void {
    this.#pages[index] = text;
    this.#changed.add(this.#firstPage + index);
  }

  #project(from: Side, value: number): number {
    const to = from === 0 ? 1 : 0;
    const index = this.#pageOf(from, value);
    if (index < 0) return this.#startOf(0, to);
    const pairs = this.#pairsOf(index);
    const at = 2 * lastIndexOf(pairs.length / 2, (run) => must(pairs[2 * run + from]) <= value);
    const nextRun = pairs[at + 2 + to] ?? this.#startOf(index + 1, to);
    return Math.min(must(pairs[at + to]) + value - must(pairs[at + from]), nextRun);
  }

  #pageOf(side: Side, value: number): number {
    return lastIndexOf(this.#pages.length, (index) => this.#startOf(index, side) <= value);
  }

  #startOf(index: number, side: Side): number {
    return Number(this.#pages[index]?.split(',', 2)[side] ?? Infinity);
  }

  #pairsOf(index: number): number[] {
    const text = this.#pages[index] ?? '';
    if (text === this.#decoded?.text) return this.#decoded.pairs;
    const pairs = JSON.parse(`[${text}]`) as number[];
    for (let at = 2; at < pairs.length; at++) pairs[at] = must(pairs[at]) + must(pairs[at - 2]);
    this.#decoded = { text, pairs };
    return pairs;
  }
}

/** A binary search for the last index that satisfies a condition. Returns -1 if none does. */
function lastIndexOf(length: number, condition: (index: number) => boolean): number {
  let [low, high] = [0, length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (condition(middle)) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
