/**
 * An offset index or time index: sorted entries of fixed size. New entries are buffered in memory and written in
 * batches. The file is read on demand and verified against its checksum each time.
 *
 *   .index      relativeOffset i32 | position i32              (key: relativeOffset)
 *   .timeindex  timestamp i64 | relativeOffset i32             (key: timestamp)
 *
 *   entries     [ 0 ........ inFile ) on disk, cached when read    [ inFile .. count ) in memory only
 *
 * Both indexes are sparse, so any subset of their entries is valid. A corrupt index therefore becomes empty, which
 * makes lookups slower until it is rebuilt but does not change their results.
 */
import { crc32c, DiskError } from '@tidelog/core';
import { countWhile, readInt64, writeInt64 } from '../core/index-entries.ts';
import type { FileChecksum } from '../core/segment-summary.ts';
import type { FileQueue } from './file-queue.ts';
import type { IndexCache } from './index-cache.ts';

/** The number of entries to buffer before appending them to the file. */
export const spillEntries = 512;

const noBytes = Buffer.alloc(0);

export interface IndexEntry {
  readonly key: number;
  readonly value: number;
}

export type IndexKind = 'offset' | 'time';

export interface IndexHost {
  readonly files: FileQueue;
  readonly cache: IndexCache;
  /** Returns the file's current path, which changes when the segment is renamed. */
  readonly path: () => string;
  /** Called after the file failed verification and the index was emptied. */
  readonly onCorrupt: (problem: string) => void;
}

export class IndexFile {
  readonly kind: IndexKind;
  readonly entryBytes: number;
  readonly #host: IndexHost;
  /** The number of entries in the file. */
  #inFile: number;
  /** The CRC of the entries in the file. */
  #crc: number;
  /** True if the file may be missing or contain stale entries. The next write creates or truncates it. */
  #isFileStale: boolean;
  #tail: Buffer = noBytes;
  #tailCount = 0;
  /** Counts the removals of entries, which invalidate a read or a write of the file that is in flight. */
  #truncations = 0;

  /** Without a checksum, the index starts empty and replaces any existing file. */
  constructor(kind: IndexKind, host: IndexHost, checksum?: FileChecksum) {
    this.kind = kind;
    this.entryBytes = kind === 'offset' ? 8 : 12;
    this.#host = host;
    this.#inFile = (checksum?.size ?? 0) / this.entryBytes;
    this.#crc = checksum?.crc ?? 0;
    this.#isFileStale = checksum === undefined;
  }

  get count(): number {
    return this.#inFile + this.#tailCount;
  }

  /** The checksum of all entries, which the file has after the next `spill` call. */
  get checksum(): FileChecksum {
    const buffered = this.#tail.subarray(0, this.#tailCount * this.entryBytes);
    return { size: this.count * this.entryBytes, crc: crc32c(buffered, this.#crc) };
  }

  /** True if enough entries are buffered that they should be written. */
  get wantsSpill(): boolean {
    return this.#tailCount >= spillEntries;
  }

  /** The verified entries of the file, or undefined if they are not in memory. */
  get cachedContent(): Buffer | undefined {
    return this.#inFile === 0 ? noBytes : this.#host.cache.get(this);
  }

  clear(): void {
    this.#truncations++;
    this.#keepInFile(noBytes);
    this.#tail = noBytes;
    this.#tailCount = 0;
  }

  append(key: number, value: number): void {
    if ((this.#tailCount + 1) * this.entryBytes > this.#tail.length) {
      // A buffer from Node's pool would keep 64 KiB in memory for as long as the segment is active.
      const bigger = Buffer.allocUnsafeSlow(Math.max(8 * this.entryBytes, this.#tail.length * 4));
      this.#tail.copy(bigger);
      this.#tail = bigger;
    }
    const at = this.#tailCount * this.entryBytes;
    if (this.kind === 'offset') this.#tail.writeInt32BE(key, at);
    else writeInt64(this.#tail, key, at);
    this.#tail.writeInt32BE(value, at + this.entryBytes - 4);
    this.#tailCount++;
  }

  /** Appends the buffered entries to the file. It must run in the log's FileQueue. Rejects with DiskError. */
  async spill(path: string): Promise<void> {
    if (this.#tailCount === 0 && !this.#isFileStale) return;
    const truncations = this.#truncations;
    const count = this.#tailCount;
    const added = this.#tail.subarray(0, count * this.entryBytes);
    this.#isFileStale = true;
    await this.#host.files.writeTail(path, added, this.#inFile * this.entryBytes);
    if (truncations !== this.#truncations) return;
    this.#isFileStale = false;
    this.#crc = crc32c(added, this.#crc);
    this.#inFile += count;
    this.#tail = this.#tailCount === count ? noBytes : this.#tail.subarray(added.length);
    this.#tailCount -= count;
    this.release();
  }

  /** Returns the last entry whose key is less than or equal to `key`. Rejects with DiskError. */
  async floor(key: number): Promise<IndexEntry | undefined> {
    return this.findLast((entry) => entry.key <= key, this.canFind(key) ? this.cachedContent : await this.read());
  }

  /** Returns true if the floor of `key` can be found without reading the file. */
  canFind(key: number): boolean {
    return (this.#tailCount > 0 && this.#keyAt(this.#tail, 0) <= key) || this.cachedContent !== undefined;
  }

  /**
   * Returns the last entry that matches the predicate, among the buffered entries and `content`, which is a result of
   * `read`. The matching entries must form a prefix of the index.
   */
  findLast(matches: (entry: IndexEntry) => boolean, content: Buffer = noBytes): IndexEntry | undefined {
    const isInTail = this.#tailCount > 0 && matches(this.#entryAt(this.#tail, 0));
    const bytes = isInTail ? this.#tail : content;
    const size = isInTail ? this.#tailCount : Math.min(this.#inFile, content.length / this.entryBytes);
    const count = countWhile(size, (at) => matches(this.#entryAt(bytes, at)));
    return count === 0 ? undefined : this.#entryAt(bytes, count - 1);
  }

  /**
   * Removes the entries that match the predicate. They must form a suffix of the index. `content` is a result of
   * `read`. Entries that have reached the file since then are removed too, which only makes the index sparser.
   */
  truncateWhere(isBeyond: (entry: IndexEntry) => boolean, content: Buffer): void {
    this.#truncations++;
    this.#tailCount = countWhile(this.#tailCount, (at) => !isBeyond(this.#entryAt(this.#tail, at)));
    const known = Math.min(this.#inFile, content.length / this.entryBytes);
    const kept = countWhile(known, (at) => !isBeyond(this.#entryAt(content, at)));
    if (kept < this.#inFile) this.#keepInFile(content.subarray(0, kept * this.entryBytes));
  }

  /** Returns the verified entries of the file, or none if entries are removed meanwhile. Rejects with DiskError. */
  async read(): Promise<Buffer> {
    const path = this.#host.path();
    return this.cachedContent ?? this.#host.files.run(async () => this.cachedContent ?? this.#load(path));
  }

  /** Evicts the file's content from the cache. */
  release(): void {
    this.#host.cache.forget(this);
  }

  async #load(path: string): Promise<Buffer> {
    const truncations = this.#truncations;
    const size = this.#inFile * this.entryBytes;
    const content = await this.#readFile(path, size);
    if (truncations !== this.#truncations) return noBytes;
    if (content?.length === size && crc32c(content) === this.#crc) {
      this.#host.cache.put(this, content);
      return content;
    }
    this.clear();
    this.#host.onCorrupt(`${path} ${content === undefined ? 'is missing' : 'does not match its checksum'}`);
    return noBytes;
  }

  async #readFile(path: string, size: number): Promise<Buffer | undefined> {
    const { files } = this.#host;
    try {
      return await files.reads.track(files.withFile(path, 'read', (file) => file.readAsync(0, size)));
    } catch (error) {
      if (error instanceof DiskError && error.code === 'ENOENT') return undefined;
      throw error;
    }
  }

  #keepInFile(prefix: Buffer): void {
    this.release();
    this.#inFile = prefix.length / this.entryBytes;
    this.#crc = crc32c(prefix);
    this.#isFileStale = true;
  }

  #keyAt(bytes: Buffer, index: number): number {
    const at = index * this.entryBytes;
    return this.kind === 'offset' ? bytes.readInt32BE(at) : readInt64(bytes, at);
  }

  #entryAt(bytes: Buffer, index: number): IndexEntry {
    const at = index * this.entryBytes;
    return { key: this.#keyAt(bytes, index), value: bytes.readInt32BE(at + this.entryBytes - 4) };
  }
}
