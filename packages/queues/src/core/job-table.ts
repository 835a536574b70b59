/**
 * The jobs of one queue, in typed arrays outside the JavaScript heap. A job is a row number. It is found by ID through
 * a hash table, and is in one list, which is sorted by time and offset. Everything grows in small steps, so that
 * no insertion blocks the event loop.
 */
import { assert } from '@tidelog/base';
import { HashIndex } from './hash-index.ts';
import { SortedRows } from './sorted-rows.ts';

const pageBits = 10;
const pageSize = 1 << pageBits;
/** The memory of a row, including its list entry and its share of the hash index (9 to 18 bytes), but not its ID. */
const rowBytes = 56;
const wordsPerRow = 10;
const idsPerPage = 256;
const rowNumberBytes = 4;
const noPrefix = Buffer.alloc(0);
const publicFields = ['stateOffset', 'attempt', 'interruptions', 'priority', 'sizeBits'] as const;

/** The pages of rows, in two views. A row's fields are adjacent, so that visiting a row misses the CPU cache once. */
interface RowPages {
  readonly words: Int32Array[];
  readonly floats: Float64Array[];
}

/** A field of every row, in some bits of one 32-bit word. */
class IntField {
  readonly #pages: readonly Int32Array[];
  readonly #word: number;
  readonly #shift: number;
  readonly #mask: number;

  constructor({ words }: RowPages, word: number, { shift, bits } = { shift: 0, bits: 32 }) {
    this.#pages = words;
    this.#word = word;
    this.#shift = shift;
    this.#mask = ((2 ** bits - 1) << shift) | 0;
  }

  get(row: number): number {
    const page = this.#pages[row >>> pageBits] as Int32Array;
    return ((page[(row & (pageSize - 1)) * wordsPerRow + this.#word] as number) & this.#mask) >> this.#shift;
  }

  set(row: number, value: number): void {
    const page = this.#pages[row >>> pageBits] as Int32Array;
    const at = (row & (pageSize - 1)) * wordsPerRow + this.#word;
    page[at] = ((page[at] as number) & ~this.#mask) | ((value << this.#shift) & this.#mask);
  }
}

/** A field of every row, in two words. */
class FloatField {
  readonly #pages: readonly Float64Array[];
  readonly #word: number;

  constructor({ floats }: RowPages, word: number) {
    this.#pages = floats;
    this.#word = word;
  }

  get(row: number): number {
    return (this.#pages[row >>> pageBits] as Float64Array)[
      ((row & (pageSize - 1)) * wordsPerRow + this.#word) >> 1
    ] as number;
  }

  set(row: number, value: number): void {
    (this.#pages[row >>> pageBits] as Float64Array)[((row & (pageSize - 1)) * wordsPerRow + this.#word) >> 1] = value;
  }
}

/**
 * Stores IDs in cells of one size, each followed by its row. The last cell fills any gap, so the memory of removed IDs
 * is freed for IDs of other sizes.
 */
interface IdSlab {
  readonly pages: Buffer[];
  cells: number;
}

/** An ID within a larger buffer. A `RecordCursor` is one, so a replay creates no Buffer for each job. */
export interface IdRange {
  readonly bytes: Buffer;
  readonly keyAt: number;
  readonly keyLength: number;
}

export const rangeOf = (id: Buffer): IdRange => ({ bytes: id, keyAt: 0, keyLength: id.length });

const cellBytesOf = (idLength: number): number => ((idLength + 3) & ~3) + rowNumberBytes;

export const indexBytesOf = (idLength: number): number => rowBytes + cellBytesOf(idLength);

/** Row numbers start at 1. */
export const noRow = 0;

export class JobTable {
  readonly #seed: number;
  readonly #rows: RowPages = { words: [], floats: [] };
  readonly #offset = new FloatField(this.#rows, 0);
  readonly #time = new FloatField(this.#rows, 2);
  readonly #list = new IntField(this.#rows, 9, { shift: 0, bits: 4 });
  /** Links the free rows. */
  readonly #nextFree = new IntField(this.#rows, 6);
  /** 0 for a free row. */
  readonly #idLength = new IntField(this.#rows, 9, { shift: 4, bits: 8 });
  readonly #idCell = new IntField(this.#rows, 7);
  readonly #byHash = new HashIndex();
  readonly #slabs: IdSlab[] = [];
  readonly #lists: SortedRows[] = [];
  #size = 0;
  #lastRow = 0;
  #freeRow = noRow;
  #usedBytes = 0;
  #allocatedBytes = 0;
  /** The offset of the job's state record, or 0 if it has none. */
  readonly stateOffset: FloatField = new FloatField(this.#rows, 4);
  readonly attempt: IntField = new IntField(this.#rows, 8);
  readonly interruptions: IntField = new IntField(this.#rows, 9, { shift: 12, bits: 7 });
  readonly priority: IntField = new IntField(this.#rows, 9, { shift: 19, bits: 3 });
  /** The job's record is smaller than 2 to the power of this number. */
  readonly sizeBits: IntField = new IntField(this.#rows, 9, { shift: 22, bits: 5 });

  /** The seed must be random, so that clients cannot choose IDs that share a hash. */
  constructor(seed: number) {
    this.#seed = seed;
  }

  get size(): number {
    return this.#size;
  }

  get lastRow(): number {
    return this.#lastRow;
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  /** Includes the free rows, which later jobs reuse. */
  get allocatedBytes(): number {
    return this.#allocatedBytes;
  }

  offsetOf(row: number): number {
    return this.#offset.get(row);
  }

  timeOf(row: number): number {
    return this.#time.get(row);
  }

  /** Returns -1 for a free row. */
  listOf(row: number): number {
    return row === noRow || row > this.#lastRow || this.#idLength.get(row) === 0 ? -1 : this.#list.get(row);
  }

  /** Returns a copy of the ID, after `prefix`. */
  idOf(row: number, prefix: Uint8Array): Buffer {
    const page = this.#idPage(row);
    const start = this.#idStart(row);
    const length = this.#idLength.get(row);
    const id = Buffer.allocUnsafe(prefix.length + length);
    id.set(prefix);
    for (let index = 0; index < length; index++) id[prefix.length + index] = page[start + index] as number;
    return id;
  }

  sizeOf(list: number): number {
    return this.#lists[list]?.size ?? 0;
  }

  /** Returns the row with the earliest time. */
  first(list: number): number {
    return this.#lists[list]?.first ?? noRow;
  }

  /** The rows of a list, by time and then by offset. Only the table may change them. */
  rowsOf(list: number): SortedRows {
    return (this.#lists[list] ??= new SortedRows((one, other) => this.#precedes(one, other)));
  }

  #hashOf(bytes: Uint8Array, start: number, length: number): number {
    let hash = this.#seed | 0;
    for (let at = start + length - 1; at >= start; at--) {
      hash = Math.imul(hash ^ (bytes[at] as number), 0x2c1b3c6d);
      hash ^= hash >>> 15;
    }
    return hash;
  }

  find(id: Buffer): number {
    return this.#find(rangeOf(id), this.#hashOf(id, 0, id.length));
  }

  /** Adds a job and returns its row, or `noRow` if the ID is in the table. The caller sets the public fields. */
  insert(id: IdRange, offset: number, list: number, time: number): number {
    assert(id.keyLength >= 1 && id.keyLength <= 0xff, 'a job ID must have 1 to 255 bytes');
    const hash = this.#hashOf(id.bytes, id.keyAt, id.keyLength);
    if (this.#find(id, hash) !== noRow) return noRow;
    const row = this.#freeRow === noRow ? this.#grow() : this.#freeRow;
    this.#freeRow = this.#nextFree.get(row);
    this.#storeId(row, id);
    this.#byHash.add(hash, row);
    this.#offset.set(row, offset);
    this.#enter(row, list, time);
    this.#size++;
    this.#usedBytes += indexBytesOf(id.keyLength);
    return row;
  }

  move(row: number, list: number, time: number): void {
    this.#leave(row);
    this.#enter(row, list, time);
  }

  remove(row: number): void {
    this.#leave(row);
    this.#byHash.remove(this.#hashOf(this.#idPage(row), this.#idStart(row), this.#idLength.get(row)), row);
    this.#removeId(row);
    this.#size--;
    this.#usedBytes -= indexBytesOf(this.#idLength.get(row));
    this.#idLength.set(row, 0);
    this.#nextFree.set(row, this.#freeRow);
    this.#freeRow = row;
  }

  /** Returns a table with the same jobs and no free rows. The jobs get new row numbers. */
  compacted(): JobTable {
    const table = new JobTable(this.#seed);
    for (let list = 0; list < this.#lists.length; list++) {
      for (const row of this.rowsOf(list).from(() => false)) {
        const copy = table.insert(rangeOf(this.idOf(row, noPrefix)), this.offsetOf(row), list, this.timeOf(row));
        for (const field of publicFields) table[field].set(copy, this[field].get(row));
      }
    }
    return table;
  }

  #grow(): number {
    const added = ++this.#lastRow;
    if (added >>> pageBits === this.#rows.words.length) {
      const page = new Int32Array(pageSize * wordsPerRow);
      this.#rows.words.push(page);
      this.#rows.floats.push(new Float64Array(page.buffer));
    }
    this.#allocatedBytes += rowBytes;
    return added;
  }

  #find({ bytes, keyAt, keyLength }: IdRange, hash: number): number {
    return this.#byHash.find(hash, (row) => {
      if (this.#idLength.get(row) !== keyLength) return false;
      const page = this.#idPage(row);
      const start = this.#idStart(row);
      let index = keyLength - 1;
      while (index >= 0 && page[start + index] === bytes[keyAt + index]) index--;
      return index < 0;
    });
  }

  #storeId(row: number, { bytes, keyAt, keyLength }: IdRange): void {
    this.#idLength.set(row, keyLength);
    const slab = this.#slabOf(row);
    const cellBytes = cellBytesOf(keyLength);
    if (slab.cells === slab.pages.length * idsPerPage) {
      slab.pages.push(Buffer.alloc(idsPerPage * cellBytes));
      this.#allocatedBytes += idsPerPage * cellBytes;
    }
    const cell = slab.cells++;
    this.#idCell.set(row, cell);
    const page = slab.pages[Math.floor(cell / idsPerPage)] as Buffer;
    const start = (cell % idsPerPage) * cellBytes;
    for (let index = 0; index < keyLength; index++) page[start + index] = bytes[keyAt + index] as number;
    page.writeInt32LE(row, start + cellBytes - rowNumberBytes);
  }

  #removeId(row: number): void {
    const slab = this.#slabOf(row);
    const cellBytes = cellBytesOf(this.#idLength.get(row));
    const last = --slab.cells;
    const lastPage = slab.pages[Math.floor(last / idsPerPage)] as Buffer;
    const lastStart = (last % idsPerPage) * cellBytes;
    const page = this.#idPage(row);
    const start = this.#idStart(row);
    for (let index = 0; index < cellBytes; index++) page[start + index] = lastPage[lastStart + index] as number;
    this.#idCell.set(page.readInt32LE(start + cellBytes - rowNumberBytes), this.#idCell.get(row));
    // Half a page of slack avoids an allocation for every job at a page boundary.
    if (slab.cells < (slab.pages.length - 1.5) * idsPerPage) this.#allocatedBytes -= slab.pages.pop()?.length ?? 0;
  }

  #slabOf(row: number): IdSlab {
    return (this.#slabs[cellBytesOf(this.#idLength.get(row)) >>> 2] ??= { pages: [], cells: 0 });
  }

  #idPage(row: number): Buffer {
    return this.#slabOf(row).pages[Math.floor(this.#idCell.get(row) / idsPerPage)] as Buffer;
  }

  #idStart(row: number): number {
    return (this.#idCell.get(row) % idsPerPage) * cellBytesOf(this.#idLength.get(row));
  }

  #enter(row: number, list: number, time: number): void {
    this.#list.set(row, list);
    this.#time.set(row, time);
    this.rowsOf(list).add(row);
  }

  #leave(row: number): void {
    assert(this.listOf(row) >= 0, 'the job has been removed');
    this.rowsOf(this.#list.get(row)).remove(row);
  }

  #precedes(one: number, other: number): boolean {
    return (this.timeOf(one) - this.timeOf(other) || this.offsetOf(one) - this.offsetOf(other) || one - other) < 0;
  }
}
