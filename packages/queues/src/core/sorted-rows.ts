/**
 * A sorted list of row numbers, in pages outside the JavaScript heap. Finding a position takes two binary searches, and
 * a change moves at most one page, so reading or changing a long list costs about as much as a short one.
 */
import { assert } from '@tidelog/base';

const pageSize = 256;

interface Page {
  readonly rows: Int32Array;
  size: number;
}

/** True for the rows that precede some position of the list, and false for all others. */
export type IsBefore = (row: number) => boolean;

export class SortedRows {
  readonly #precedes: (one: number, other: number) => boolean;
  /** No page is empty, and two neighbors hold more than half a page together. */
  readonly #pages: Page[] = [];
  #size = 0;

  /** `precedes` must be a total order, which does not change for a row while it is in the list. */
  constructor(precedes: (one: number, other: number) => boolean) {
    this.#precedes = precedes;
  }

  get size(): number {
    return this.#size;
  }

  get first(): number | undefined {
    return this.#pages[0]?.rows[0];
  }

  add(row: number): void {
    const last = this.#pages.at(-1);
    this.#size++;
    // Most rows arrive in order. They need no search, and leave full pages behind.
    if (last === undefined || this.#precedes(lastOf(last), row)) {
      if (last !== undefined && last.size < pageSize) last.rows[last.size++] = row;
      else this.#pages.push(pageOf([row]));
      return;
    }
    const isBefore: IsBefore = (other) => this.#precedes(other, row);
    let index = this.#pageIndexOf(isBefore);
    if (this.#page(index).size === pageSize) {
      this.#split(index);
      if (isBefore(lastOf(this.#page(index)))) index++;
    }
    const page = this.#page(index);
    const at = positionIn(page, isBefore);
    page.rows.copyWithin(at + 1, at, page.size++);
    page.rows[at] = row;
  }

  remove(row: number): void {
    let index = 0;
    let at = 0;
    if (row !== this.first) {
      const isBefore: IsBefore = (other) => this.#precedes(other, row);
      index = this.#pageIndexOf(isBefore);
      at = positionIn(this.#page(index), isBefore);
    }
    const page = this.#page(index);
    assert(page.rows[at] === row, 'the row is not in the list');
    page.rows.copyWithin(at, at + 1, page.size--);
    this.#size--;
    if (page.size === 0) this.#pages.splice(index, 1);
    else this.#mergeWithNext(index);
    this.#mergeWithNext(index - 1);
  }

  /** Yields the rows from a position to the end. The list must not change meanwhile. */
  *from(isBefore: IsBefore): Generator<number, void, undefined> {
    for (let index = this.#pageIndexOf(isBefore); index < this.#pages.length; index++) {
      const page = this.#page(index);
      yield* page.rows.subarray(positionIn(page, isBefore), page.size);
    }
  }

  /** Yields the rows that precede a position, the nearest one first. The list must not change meanwhile. */
  *before(isBefore: IsBefore): Generator<number, void, undefined> {
    for (let index = Math.min(this.#pageIndexOf(isBefore), this.#pages.length - 1); index >= 0; index--) {
      const page = this.#page(index);
      yield* page.rows.subarray(0, positionIn(page, isBefore)).toReversed();
    }
  }

  #page(index: number): Page {
    return this.#pages[index] as Page;
  }

  /** Returns the first page that has a row at or after the position, or the number of pages. */
  #pageIndexOf(isBefore: IsBefore): number {
    return countLeading(this.#pages.length, (index) => isBefore(lastOf(this.#page(index))));
  }

  #split(index: number): void {
    const page = this.#page(index);
    page.size = pageSize / 2;
    this.#pages.splice(index + 1, 0, pageOf(page.rows.subarray(page.size)));
  }

  #mergeWithNext(index: number): void {
    if (index < 0 || index + 1 >= this.#pages.length) return;
    const page = this.#page(index);
    const next = this.#page(index + 1);
    if (page.size + next.size > pageSize / 2) return;
    page.rows.set(next.rows.subarray(0, next.size), page.size);
    page.size += next.size;
    this.#pages.splice(index + 1, 1);
  }
}

function pageOf(first: ArrayLike<number>): Page {
  const rows = new Int32Array(pageSize);
  rows.set(first);
  return { rows, size: first.length };
}

function lastOf({ rows, size }: Page): number {
  return rows[size - 1] as number;
}

function positionIn({ rows, size }: Page, isBefore: IsBefore): number {
  return countLeading(size, (index) => isBefore(rows[index] as number));
}

/** Returns the number of indexes that pass a test, given that those come first. */
function countLeading(length: number, passes: (index: number) => boolean): number {
  let low = 0;
  for (let high = length; low < high;) {
    const middle = (low + high) >>> 1;
    if (passes(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
