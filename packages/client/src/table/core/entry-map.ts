/** The entries of a table or a state store, by serialized key. */

/** The estimated memory of an entry in addition to its key and value, in bytes. */
export const entryOverheadBytes = 128;

/** A `Map` rehashes all its entries in one step when it grows, which blocks the event loop if it is large. */
const maxUnshardedEntries = 256;
const shardCount = 256;
const fnvPrime = 0x01000193;

/**
 * A map that counts the bytes of its entries and grows without long pauses. An ID is a serialized key, decoded as
 * Latin-1 so that each byte is one character.
 */
export class EntryMap<Entry> implements Iterable<[string, Entry]> {
  readonly #first = new Map<string, Entry>();
  /** The entries that were added after `#first` had filled up, by hash. */
  readonly #shards = new Map<number, Map<string, Entry>>();
  readonly #valueBytesOf: (entry: Entry) => number;
  #size = 0;
  #bytes = 0;

  constructor(valueBytesOf: (entry: Entry) => number) {
    this.#valueBytesOf = valueBytesOf;
  }

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get(id: string): Entry | undefined {
    return this.#mapOf(id).get(id);
  }

  /** Sets an entry, or deletes it if `entry` is undefined. Returns the previous entry. */
  put(id: string, entry: Entry | undefined): Entry | undefined {
    const map = this.#mapOf(id);
    const previous = map.get(id);
    if (entry === undefined) map.delete(id);
    else map.set(id, entry);
    this.#size += Number(entry !== undefined) - Number(previous !== undefined);
    this.#bytes += this.#bytesOf(id, entry) - this.#bytesOf(id, previous);
    return previous;
  }

  /** Returns how many bytes `put` would add. The result is negative if it would free some. */
  growthOf(id: string, entry: Entry | undefined): number {
    return this.#bytesOf(id, entry) - this.#bytesOf(id, this.get(id));
  }

  *[Symbol.iterator](): Generator<[string, Entry], void, undefined> {
    yield* this.#first;
    for (const shard of this.#shards.values()) yield* shard;
  }

  #bytesOf(id: string, entry: Entry | undefined): number {
    return entry === undefined ? 0 : entryOverheadBytes + id.length + this.#valueBytesOf(entry);
  }

  #mapOf(id: string): Map<string, Entry> {
    if ((this.#shards.size === 0 && this.#first.size < maxUnshardedEntries) || this.#first.has(id)) return this.#first;
    let hash = 0;
    for (let i = 0; i < id.length; i++) hash = Math.imul(hash ^ id.charCodeAt(i), fnvPrime);
    // The shards' shares of the keys differ by up to a factor of two. Equal shards would all rehash at the same time.
    const index = Math.floor(shardCount * Math.log2(1 + (hash >>> 0) / 2 ** 32));
    let shard = this.#shards.get(index);
    if (shard === undefined) {
      shard = new Map();
      this.#shards.set(index, shard);
    }
    return shard;
  }
}
