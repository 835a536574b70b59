/**
 * An offset index or time index: sorted entries of fixed size. New entries are buffered in memory and written in
 * batches. A lookup reads only the pages of the file that its binary search visits.
 *
 *   .index      relativeOffset i32 | position i32              (key: relativeOffset)
 *   .timeindex  timestamp i64 | relativeOffset i32             (key: timestamp)
 *
 *   entries     [ 0 ........ inFile ) on disk, cached when read    [ inFile .. count ) in memory only
 *
 * The checksum covers the whole file, so the caller of a lookup must compare the entry with the batch that it names.
 * `read` verifies the checksum, and so does a lookup that finds a page out of order.
 *
 * Both indexes are sparse, so any subset of their entries is valid. A corrupt index therefore becomes empty, which
 * makes lookups slower until it is rebuilt but does not change their results.
 */
import { crc32c, DiskError } from '@tidelog/base';
import { countWhile, offsetEntryBytes, readInt64, timeEntryBytes, writeInt64 } from '../core/index-entries.ts';
import type { FileChecksum } from '../core/segment-summary.ts';
import type { FileQueue } from './file-queue.ts';
import type { IndexCache } from './index-cache.ts';

const minTailEntries = 8;
const tailGrowthFactor = 4;

/** Each entry ends with its value, an int32. */
const valueBytes = 4;

/** The number of entries to buffer before appending them to the file. */
export const spillEntries = 512;

/** The number of entries that are read and cached together. */
const pageEntries = 256;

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
    this.entryBytes = kind === 'offset' ? offsetEntryBytes : timeEntryBytes;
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

  clear(): void {
    this.#truncations++;
    this.#keepInFile(noBytes);
    this.#tail = noBytes;
    this.#tailCount = 0;
  }

  append(key: number, value: number): void {
    if ((this.#tailCount + 1) * this.entryBytes > this.#tail.length) {
      // A buffer from Node's pool would keep 64 KiB in memory for as long as the segment is active.
      const capacity = Math.max(minTailEntries * this.entryBytes, tailGrowthFactor * this.#tail.length);
      const bigger = Buffer.allocUnsafeSlow(capacity);
      this.#tail.copy(bigger);
      this.#tail = bigger;
    }
    const at = this.#tailCount * this.entryBytes;
    if (this.kind === 'offset') this.#tail.writeInt32BE(key, at);
    else writeInt64(this.#tail, key, at);
    this.#tail.writeInt32BE(value, at + this.entryBytes - valueBytes);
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
  }

  /** Returns the last entry whose key is less than or equal to `key`. Rejects with DiskError. */
  async floor(key: number): Promise<IndexEntry | undefined> {
    const truncations = this.#truncations;
    const search = this.#search(key);
    let step = search.next();
    while (step.done !== true) {
      const page = await this.#readPage(step.value);
      if (truncations !== this.#truncations) return undefined;
      step = search.next(page);
    }
    return step.value;
  }

  /** Like `floor`, but does not read the file. */
  cachedFloor(key: number): IndexEntry | undefined | 'uncached' {
    const step = this.#search(key).next();
    return step.done === true ? step.value : 'uncached';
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
    return this.#inFile === 0 ? noBytes : this.#host.files.run(() => this.#load(path));
  }

  /** Evicts the file's content from the cache. */
  release(): void {
    this.#host.cache.forget(this);
  }

  /** Searches for the floor of `key`. It yields the number of each page that is not cached, and receives that page. */
  *#search(key: number): Generator<number, IndexEntry | undefined, Buffer> {
    if (this.#tailCount > 0 && this.#keyAt(this.#tail, 0) <= key) return this.findLast((entry) => entry.key <= key);
    let found: IndexEntry | undefined;
    let low = 0;
    let high = Math.ceil(this.#inFile / pageEntries);
    while (low < high) {
      const middle = (low + high) >> 1;
      const page = this.#cachedPage(middle) ?? (yield middle);
      const count = countWhile(page.length / this.entryBytes, (at) => this.#keyAt(page, at) <= key);
      if (count === 0) {
        high = middle;
        continue;
      }
      found = this.#entryAt(page, count - 1);
      if (count < pageEntries) break;
      low = middle + 1;
    }
    return found;
  }

  #pageSize(number: number): number {
    return Math.min(pageEntries, this.#inFile - number * pageEntries) * this.entryBytes;
  }

  #cachedPage(number: number): Buffer | undefined {
    const page = this.#host.cache.get(this, number);
    // The last page may have grown since it was read.
    return page?.length === this.#pageSize(number) ? page : undefined;
  }

  #readPage(number: number): Promise<Buffer> {
    const path = this.#host.path();
    return this.#host.files.run(async () => this.#cachedPage(number) ?? this.#loadPage(path, number));
  }

  async #loadPage(path: string, number: number): Promise<Buffer> {
    const truncations = this.#truncations;
    const position = number * pageEntries * this.entryBytes;
    const size = this.#pageSize(number);
    if (size <= 0) return noBytes;
    const isWholeFile = this.#inFile <= pageEntries;
    let page = isWholeFile ? undefined : await this.#readFile(path, position, size);
    if (page?.length !== size || !this.#isSorted(page))
      page = (await this.#load(path)).subarray(position, position + size);
    if (truncations === this.#truncations) this.#host.cache.put(this, number, page);
    return page;
  }

  /** In both kinds of index, the keys and the values increase. */
  #isSorted(page: Buffer): boolean {
    let previous: IndexEntry = { key: -1, value: -1 };
    for (let at = 0; at < page.length / this.entryBytes; at++) {
      const entry = this.#entryAt(page, at);
      if (entry.key <= previous.key || entry.value <= previous.value) return false;
      previous = entry;
    }
    return true;
  }

  async #load(path: string): Promise<Buffer> {
    const truncations = this.#truncations;
    const size = this.#inFile * this.entryBytes;
    if (size === 0) return noBytes;
    const content = await this.#readFile(path, 0, size);
    if (truncations !== this.#truncations) return noBytes;
    if (content?.length === size && crc32c(content) === this.#crc) return content;
    this.clear();
    this.#host.onCorrupt(`${path} ${content === undefined ? 'is missing' : 'does not match its checksum'}`);
    return noBytes;
  }

  async #readFile(path: string, position: number, size: number): Promise<Buffer | undefined> {
    const { files } = this.#host;
    try {
      return await files.reads.track(files.withFile(path, 'read', (file) => file.readAsync(position, size)));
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
    return { key: this.#keyAt(bytes, index), value: bytes.readInt32BE(at + this.entryBytes - valueBytes) };
  }
}
