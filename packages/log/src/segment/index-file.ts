/**
 * An offset index or time index: sorted entries of fixed size. New entries are buffered in memory and written in
 * batches, and the file is loaded on demand. It needs no checksum, because it is rebuilt after an unclean shutdown.
 *
 *   .index      relativeOffset i32 | position i32              (key: relativeOffset)
 *   .timeindex  timestamp i64 | relativeOffset i32             (key: timestamp)
 *
 *   entries     [ 0 ........ inFile ) on disk, cached when read    [ inFile .. count ) in memory only
 */
import { DiskError } from '@tidelog/core';
import type { FileHandles } from './file-handles.ts';
import type { IndexCache } from './index-cache.ts';

/** The number of entries to buffer before appending them to the file. */
const spillEntries = 512;

export interface IndexEntry {
  readonly key: number;
  readonly value: number;
}

export type IndexKind = 'offset' | 'time';

export class IndexFile {
  readonly kind: IndexKind;
  readonly entryBytes: number;
  #path: string;
  readonly #handles: FileHandles;
  readonly #cache: IndexCache;
  /** The number of entries in the file, or -1 if it has not been loaded yet. */
  #inFile = -1;
  /** True if the file may contain stale entries, which the next spill truncates. */
  #hasStaleEntries = false;
  #tail: Buffer | undefined;
  #tailCount = 0;
  #last: IndexEntry | undefined;

  constructor(kind: IndexKind, path: string, { handles, cache }: { handles: FileHandles; cache: IndexCache }) {
    this.kind = kind;
    this.entryBytes = kind === 'offset' ? 8 : 12;
    this.#path = path;
    this.#handles = handles;
    this.#cache = cache;
  }

  get count(): number {
    this.#load();
    return this.#inFile + this.#tailCount;
  }

  get last(): IndexEntry | undefined {
    this.#load();
    return this.#last;
  }

  /** Treats the index as empty, for a new segment or before a rebuild. */
  startEmpty(): void {
    this.#cache.forget(this);
    this.#inFile = 0;
    this.#hasStaleEntries = true;
    this.#tail = undefined;
    this.#tailCount = 0;
    this.#last = undefined;
  }

  append(key: number, value: number): void {
    this.#load();
    this.#tail ??= Buffer.allocUnsafe(8 * this.entryBytes);
    if ((this.#tailCount + 1) * this.entryBytes > this.#tail.length) {
      const bigger = Buffer.allocUnsafe(this.#tail.length * 4);
      this.#tail.copy(bigger);
      this.#tail = bigger;
    }
    this.#encode(this.#tail, this.#tailCount * this.entryBytes, key, value);
    this.#tailCount++;
    this.#last = { key, value };
  }

  /** True if enough entries are buffered that they should be written. */
  get wantsSpill(): boolean {
    return this.#tailCount >= spillEntries;
  }

  /** Appends the buffered entries to the file. With `sync`, they are durable when this method returns. */
  spill(options: { readonly sync: boolean }): void {
    if (this.#inFile < 0 || (this.#tailCount === 0 && !options.sync && !this.#hasStaleEntries)) return;
    this.#handles.once(this.#path, 'write', (file) => {
      const size = this.#inFile * this.entryBytes;
      if (this.#tail !== undefined && this.#tailCount > 0) {
        file.write([this.#tail.subarray(0, this.#tailCount * this.entryBytes)], size);
      }
      const end = size + this.#tailCount * this.entryBytes;
      if (file.size() > end) file.truncate(end);
      if (options.sync) file.syncNow();
    });
    this.#hasStaleEntries = false;
    this.#inFile += this.#tailCount;
    this.#tail = undefined;
    this.#tailCount = 0;
    this.#cache.forget(this);
  }

  /** Returns the last entry whose key is less than or equal to `key`. */
  floor(key: number): IndexEntry | undefined {
    this.#load();
    if (this.#tail !== undefined && this.#tailCount > 0 && this.#keyAt(this.#tail, 0) <= key) {
      return this.#floorIn(this.#tail, this.#tailCount, key);
    }
    return this.#inFile > 0 ? this.#floorIn(this.#content(), this.#inFile, key) : undefined;
  }

  /** Removes the entries that match the predicate. They must form a suffix of the index. */
  truncateWhere(isBeyond: (entry: IndexEntry) => boolean): void {
    let kept = 0;
    for (let end = this.count; kept < end;) {
      const middle = (kept + end) >> 1;
      if (isBeyond(this.#entry(middle))) end = middle;
      else kept = middle + 1;
    }
    if (kept === this.count) return;
    this.#last = kept === 0 ? undefined : this.#entry(kept - 1);
    this.#tailCount = Math.max(0, kept - this.#inFile);
    if (kept >= this.#inFile) return;
    this.#inFile = kept;
    this.#hasStaleEntries = true;
  }

  renameTo(path: string): void {
    this.#path = path;
  }

  /** Evicts the file's content from the cache. */
  release(): void {
    this.#cache.forget(this);
  }

  #load(): void {
    if (this.#inFile >= 0) return;
    const content = this.#content();
    const whole = Math.floor(content.length / this.entryBytes);
    // Kafka preallocates the index of an active segment with zeros. Do not count them as entries.
    let count = whole;
    while (count > 0 && this.#isPadding(content, count - 1)) count--;
    this.#inFile = count;
    this.#last = count > 0 ? this.#entryAt(content, count - 1) : undefined;
  }

  #entry(index: number): IndexEntry {
    if (index < this.#inFile || this.#tail === undefined) return this.#entryAt(this.#content(), index);
    return this.#entryAt(this.#tail, index - this.#inFile);
  }

  #isPadding(content: Buffer, index: number): boolean {
    const entry = this.#entryAt(content, index);
    return entry.key === 0 && entry.value === 0;
  }

  #content(): Buffer {
    const cached = this.#cache.get(this);
    if (cached !== undefined) return cached;
    let content: Buffer;
    try {
      content = this.#handles.once(this.#path, 'read', (file) => file.read(0, file.size()));
    } catch (error) {
      if (!(error instanceof DiskError) || error.code !== 'ENOENT') throw error;
      content = Buffer.alloc(0);
    }
    this.#cache.put(this, content);
    return content;
  }

  #floorIn(bytes: Buffer, count: number, key: number): IndexEntry | undefined {
    let low = 0;
    let high = Math.min(count, Math.floor(bytes.length / this.entryBytes)) - 1;
    if (high < 0 || this.#keyAt(bytes, 0) > key) return undefined;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.#keyAt(bytes, middle) <= key) low = middle;
      else high = middle - 1;
    }
    return this.#entryAt(bytes, low);
  }

  #keyAt(bytes: Buffer, index: number): number {
    const at = index * this.entryBytes;
    return this.kind === 'offset' ? bytes.readInt32BE(at) : int64(bytes, at);
  }

  #entryAt(bytes: Buffer, index: number): IndexEntry {
    const at = index * this.entryBytes;
    return { key: this.#keyAt(bytes, index), value: bytes.readInt32BE(at + this.entryBytes - 4) };
  }

  #encode(bytes: Buffer, at: number, key: number, value: number): void {
    if (this.kind === 'offset') {
      bytes.writeInt32BE(key, at);
    } else {
      bytes.writeInt32BE(Math.floor(key / 0x1_0000_0000), at);
      bytes.writeUInt32BE(key >>> 0, at + 4);
    }
    bytes.writeInt32BE(value, at + this.entryBytes - 4);
  }
}

function int64(bytes: Buffer, at: number): number {
  return bytes.readInt32BE(at) * 0x1_0000_0000 + bytes.readUInt32BE(at + 4);
}
