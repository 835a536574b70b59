/**
 * Maps each key in the dirty section to its last offset, like Kafka's OffsetMap. It uses open addressing in one typed
 * array of bounded size. Offsets are stored relative to the first dirty offset. When the map is full or an offset does
 * not fit, the cleaning covers only the range mapped so far.
 *
 *   slot   hash i32 x 4 | offset - baseOffset + 1, u32 (0: empty)       first probe: (hash[1] ^ hash[3]) / 2^32 * slots
 */
import { RecordCursor, type BatchHeader } from '@tidelog/protocol';
import type { OffsetRange } from '../producers/transaction-index.ts';
import { KeyHash } from './key-hash.ts';

const wordsPerSlot = 5;
const offsetWord = 4;
const bytesPerSlot: number = wordsPerSlot * 4;
const relativeMax = 0xffff_fffe;
/** The maximum number of hash table slots. It keeps array indexes within V8's small integer range. */
const slotsMax = 200_000_000;

export interface KeyMapOptions {
  readonly baseOffset: number;
  /** An upper bound for the number of keys, so that a small dirty section allocates a small map. */
  readonly expectedKeys: number;
  readonly bufferBytes: number;
  /** The maximum load factor, between 0 and 1 (exclusive). */
  readonly loadFactor: number;
  /** 16 random bytes that seed the hash. */
  readonly hashKey: Buffer;
}

export class KeyMap {
  /** The last offset that the map covers. */
  latestOffset: number;
  size = 0;
  readonly capacity: number;
  #baseOffset: number;
  readonly #slots: number;
  readonly #table: Int32Array;
  readonly #hash: KeyHash;

  constructor({ baseOffset, expectedKeys, bufferBytes, loadFactor, hashKey }: KeyMapOptions) {
    const affordable = Math.max(2, Math.min(slotsMax, Math.floor(bufferBytes / bytesPerSlot)));
    this.#slots = Math.min(affordable, Math.ceil(expectedKeys / loadFactor) + 1);
    this.capacity = Math.max(1, Math.min(this.#slots - 1, Math.floor(this.#slots * loadFactor)));
    this.#baseOffset = baseOffset;
    this.latestOffset = baseOffset - 1;
    this.#table = new Int32Array(this.#slots * wordsPerSlot);
    this.#hash = new KeyHash(hashKey);
  }

  /** The fraction of the capacity in use. */
  get utilization(): number {
    return this.size / this.capacity;
  }

  /** Maps the key bytes[start, end) to the offset. Returns false if the map is full or the offset is out of range. */
  put(bytes: Buffer, { start, end, offset }: KeyAt & { readonly offset: number }): boolean {
    // An offset gap before the first key must not use up the range, or the cleaner could never pass the gap.
    if (this.size === 0 && offset - this.#baseOffset > relativeMax) this.#baseOffset = offset;
    const relative = offset - this.#baseOffset;
    if (relative > relativeMax) return false;
    const slot = this.#find(bytes, start, end);
    const table = this.#table;
    if (table[slot + offsetWord] === 0) {
      if (this.size >= this.capacity) return false;
      this.size++;
      table.set(this.#hash.words, slot);
    }
    table[slot + offsetWord] = relative + 1;
    this.latestOffset = offset;
    return true;
  }

  /** Returns the last offset of a key, or -1 if the key is not in the map. */
  offsetOf(bytes: Buffer, start: number, end: number): number {
    const relative = this.#table[this.#find(bytes, start, end) + offsetWord] as number;
    return relative === 0 ? -1 : this.#baseOffset + (relative >>> 0) - 1;
  }

  /** Returns the slot that holds the key, or the empty slot where it belongs. */
  #find(bytes: Buffer, start: number, end: number): number {
    this.#hash.hash(bytes, start, end);
    const { words } = this.#hash;
    const a = words[0] as number;
    const b = words[1] as number;
    const c = words[2] as number;
    const d = words[3] as number;
    const table = this.#table;
    const last = this.#slots * wordsPerSlot;
    let at = Math.floor((((b ^ d) >>> 0) / 0x1_0000_0000) * this.#slots) * wordsPerSlot;
    while (table[at + offsetWord] !== 0) {
      if (table[at] === a && table[at + 1] === b && table[at + 2] === c && table[at + 3] === d) return at;
      at += wordsPerSlot;
      if (at === last) at = 0;
    }
    return at;
  }
}

export interface KeyAt {
  readonly start: number;
  readonly end: number;
}

export type Collected = 'more' | 'done' | 'full';

/** Adds the keys of one batch to the key map incrementally, so that a large batch does not block the event loop. */
export class KeyCollector {
  readonly #cursor: RecordCursor;
  readonly #map: KeyMap;
  readonly #from: number;
  readonly #to: number;

  /** Skips the records below `from`, which are clean, and those from `to` on, which may be uncommitted. */
  constructor(cursor: { payload: Buffer; header: BatchHeader }, map: KeyMap, { from, to }: OffsetRange) {
    this.#cursor = new RecordCursor(cursor.payload, cursor.header);
    this.#map = map;
    this.#from = from;
    this.#to = to;
  }

  /** Processes up to `limit` records. Throws ProtocolError if the records are malformed. */
  run(limit: number): Collected {
    const cursor = this.#cursor;
    const map = this.#map;
    for (let left = limit; left > 0; left--) {
      if (!cursor.next()) return 'done';
      const { offset, keyAt, keyLength, bytes } = cursor;
      if (keyLength < 0 || offset < this.#from || offset >= this.#to) continue;
      if (!map.put(bytes, { start: keyAt, end: keyAt + keyLength, offset })) return 'full';
    }
    return 'more';
  }
}
