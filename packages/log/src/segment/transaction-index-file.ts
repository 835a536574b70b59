/**
 * The `.txnindex` file of one segment. It is created at the first abort. All entries stay in memory in their encoded
 * form, so a fetch never reads the file. A new entry is visible immediately and is written to the file by the next
 * `spill` call.
 */
import { crc32c } from '@tidelog/base';
import type { FileChecksum } from '../core/segment-summary.ts';
import {
  collectAborted,
  countAbortedBelow,
  txnEntryBytes,
  writeAborted,
  type AbortedEntry,
  type OffsetRange,
} from '../core/producers/transaction-index.ts';
import type { FileQueue } from './file-queue.ts';
import { spillEntries } from './index-file.ts';

const minBufferEntries = 8;
const noBytes = Buffer.alloc(0);

export class TransactionIndexFile {
  readonly #files: FileQueue;
  #bytes: Buffer = noBytes;
  /** The size of all entries, in bytes. */
  #size = 0;
  /** The size of the entries that are in the file, in bytes. */
  #inFile = 0;
  /** The CRC of the entries that are in the file. */
  #crc = 0;
  /** True if the file may contain stale entries, which the next `spill` call truncates. */
  #isFileStale: boolean;
  /** Counts the removals of entries, which invalidate a write that is in flight. */
  #truncations = 0;

  /** The index starts empty. If the file exists, it is replaced unless `load` is called. */
  constructor(files: FileQueue, exists: boolean) {
    this.#files = files;
    this.#isFileStale = exists;
  }

  get wantsSpill(): boolean {
    return this.#size - this.#inFile >= spillEntries * txnEntryBytes;
  }

  /** The checksum of all entries, which the file has after the next `spill` call. */
  get checksum(): FileChecksum {
    return { size: this.#size, crc: crc32c(this.#bytes.subarray(this.#inFile, this.#size), this.#crc) };
  }

  /** Loads the content of the file if it matches the checksum, and returns true if it does. */
  load(content: Buffer, { size, crc }: FileChecksum): boolean {
    if (content.length !== size || crc32c(content) !== crc) return false;
    this.#bytes = content;
    this.#size = size;
    this.#inFile = size;
    this.#crc = crc;
    this.#isFileStale = false;
    return true;
  }

  /** Adds the transactions that overlap the range to `out`. Returns true if later segments need not be searched. */
  collect(range: OffsetRange, out: AbortedEntry[]): boolean {
    return this.#size > 0 && collectAborted(this.#bytes.subarray(0, this.#size), range, out);
  }

  add(entry: AbortedEntry): void {
    if (this.#size === this.#bytes.length) {
      const bigger = Buffer.alloc(Math.max(minBufferEntries * txnEntryBytes, this.#size * 2));
      this.#bytes.copy(bigger);
      this.#bytes = bigger;
    }
    writeAborted(entry, this.#bytes, this.#size);
    this.#size += txnEntryBytes;
  }

  /** Appends the buffered entries to the file. It must run in the log's FileQueue. Rejects with DiskError. */
  async spill(path: string): Promise<void> {
    if (this.#size === this.#inFile && !this.#isFileStale) return;
    const truncations = this.#truncations;
    const added = this.#bytes.subarray(this.#inFile, this.#size);
    // Mark the file as stale while writing. A failed write may leave entries behind, and they would be wrong if the log
    // were then truncated.
    this.#isFileStale = true;
    await this.#files.writeTail(path, added, this.#inFile);
    if (truncations !== this.#truncations) return;
    this.#isFileStale = false;
    this.#crc = crc32c(added, this.#crc);
    this.#inFile += added.length;
  }

  /** Removes the aborted transactions whose marker is at or above the offset. */
  truncate(offset: number): void {
    this.#truncations++;
    this.#size = countAbortedBelow(this.#bytes.subarray(0, this.#size), offset) * txnEntryBytes;
    if (this.#size >= this.#inFile) return;
    this.#inFile = this.#size;
    this.#crc = crc32c(this.#bytes.subarray(0, this.#size));
    this.#isFileStale = true;
  }
}
