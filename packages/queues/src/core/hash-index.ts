/**
 * Maps 32-bit hashes to rows by extendible hashing. The low bits of a hash select a page, and the high bits select the
 * slot at which linear probing starts. A slot holds the hash too, so a lookup usually misses the CPU cache only once,
 * and splitting a full page reads no row.
 */

const slotBits = 11;
const slotsPerPage = 1 << slotBits;
const maxEntriesPerPage = (slotsPerPage * 7) / 8;

interface Page {
  /** A hash and a row for each slot. Row 0 marks a free slot. */
  readonly words: Int32Array;
  /** The number of low bits that all hashes in the page share. */
  depth: number;
  entries: number;
}

const newPage = (depth: number): Page => ({ words: new Int32Array(2 * slotsPerPage), depth, entries: 0 });
/** The position in `words` at which the probing for a hash starts. */
const homeOf = (hash: number): number => 2 * (hash >>> (32 - slotBits));
const wrap = (at: number): number => at & (2 * slotsPerPage - 1);
/** Holds the entries of a page while it is split. */
const scratch = new Int32Array(2 * slotsPerPage);

export class HashIndex {
  /** Its length is a power of two. A page appears at every index that ends with the page's shared bits. */
  #directory: Page[] = [newPage(0)];

  /** Returns the first row with this hash that `matches` accepts, or 0. */
  find(hash: number, matches: (row: number) => boolean): number {
    const { words } = this.#pageOf(hash);
    for (let at = homeOf(hash); ; at = wrap(at + 2)) {
      const row = words[at + 1] as number;
      if (row === 0 || (words[at] === hash && matches(row))) return row;
    }
  }

  add(hash: number, row: number): void {
    while (this.#pageOf(hash).entries === maxEntriesPerPage) this.#split(hash);
    store(this.#pageOf(hash), hash, row);
  }

  /** The entry must exist. */
  remove(hash: number, row: number): void {
    const page = this.#pageOf(hash);
    const { words } = page;
    let gap = homeOf(hash);
    while (words[gap + 1] !== row) gap = wrap(gap + 2);
    // A free slot ends the probing, so every later entry that was probed past the gap moves into it.
    for (let at = wrap(gap + 2); words[at + 1] !== 0; at = wrap(at + 2)) {
      if (wrap(at - homeOf(words[at] as number)) < wrap(at - gap)) continue;
      words[gap] = words[at] as number;
      words[gap + 1] = words[at + 1] as number;
      gap = at;
    }
    words[gap + 1] = 0;
    page.entries--;
  }

  #pageOf(hash: number): Page {
    return this.#directory[hash & (this.#directory.length - 1)] as Page;
  }

  /** Divides the page of a hash by the lowest bit that its hashes do not share. */
  #split(hash: number): void {
    const page = this.#pageOf(hash);
    const bit = 1 << page.depth;
    page.depth++;
    if (bit === this.#directory.length) this.#directory = this.#directory.concat(this.#directory);
    const sibling = newPage(page.depth);
    for (let index = (hash & (bit - 1)) | bit; index < this.#directory.length; index += 2 * bit)
      this.#directory[index] = sibling;
    scratch.set(page.words);
    page.words.fill(0);
    page.entries = 0;
    for (let at = 0; at < scratch.length; at += 2) {
      const moved = scratch[at] as number;
      if (scratch[at + 1] !== 0) store((moved & bit) === 0 ? page : sibling, moved, scratch[at + 1] as number);
    }
  }
}

function store(page: Page, hash: number, row: number): void {
  const { words } = page;
  let at = homeOf(hash);
  while (words[at + 1] !== 0) at = wrap(at + 2);
  words[at] = hash;
  words[at + 1] = row;
  page.entries++;
}
