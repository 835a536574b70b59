/**
 * Tracks which bytes of a segment have verified CRCs. Data that this process wrote was verified on append. Data that
 * was already in the file may have been corrupted on disk, even after a clean shutdown, so it is verified on first
 * read. Reads are sequential, so it is enough to track two verified ranges, shown as `=` below. One begins at the start
 * of the file, and the other is the most recently read range.
 *
 *   0 ======= front ------- from ======= to ------- found | written by this process
 */
export class CheckedBytes {
  /** The size of the file when it was opened. */
  #found: number;
  #front = 0;
  #from = 0;
  #to = 0;

  constructor(found: number) {
    this.#found = found;
  }

  /** The position of the first unverified byte, or undefined if all are verified. */
  get next(): number | undefined {
    return this.#front < this.#found ? this.#front : undefined;
  }

  has(start: number, end: number): boolean {
    const last = Math.min(end, this.#found);
    return start >= last || last <= this.#front || (start >= this.#from && last <= this.#to);
  }

  add(start: number, end: number): void {
    if (start <= this.#front) this.#front = Math.max(this.#front, end);
    else if (start <= this.#to && start >= this.#from) this.#to = Math.max(this.#to, end);
    else {
      this.#from = start;
      this.#to = end;
    }
    if (this.#from <= this.#front) this.#front = Math.max(this.#front, this.#to);
  }

  /** Records a truncation. Bytes after `size` will be written by this process and need no verification. */
  truncate(size: number): void {
    this.#found = Math.min(this.#found, size);
  }
}
