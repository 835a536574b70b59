/** Appends groups to one journal file, each with one durable write. */
import { durableBlockBytes, type Disk, type DiskFile } from '@tidelog/base';
import type { JournalFileName } from './journal-format.ts';

/**
 * The file grows in steps of zeros, so that most groups overwrite existing blocks and the file system has no metadata
 * to sync. The steps double with the file, so that a quiet broker writes few zeros.
 */
const minGrowthBytes = 64 * 1024;
/** A group of this size extends the file by itself, because zeros would double its cost. */
const largeGroupBytes = 128 * 1024;

export class JournalWriter {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #path: string;
  #handle: DiskFile | undefined;
  #size = 0;
  #allocatedBytes = 0;

  constructor(disk: Disk, directory: string, { path }: JournalFileName) {
    this.#disk = disk;
    this.#directory = directory;
    this.#path = path;
  }

  /** The size of the groups. */
  get size(): number {
    return this.#size;
  }

  /** The size of the file, including the zeros after the last group. */
  get allocatedBytes(): number {
    return this.#allocatedBytes;
  }

  /**
   * Resolves when the group in the first `groupBytes` of `memory` is durable. It may add up to `maxGrowthBytes` zeros,
   * for which `memory` must have space. Rejects with DiskError, after which the file must get no more groups.
   */
  append(memory: Buffer, groupBytes: number, maxGrowthBytes: number): Promise<unknown> {
    const position = this.#size;
    this.#size += groupBytes;
    const mustGrow = this.#size > this.#allocatedBytes && groupBytes < largeGroupBytes;
    const growth = mustGrow ? Math.min(Math.max(position, minGrowthBytes), maxGrowthBytes) : 0;
    const length = groupBytes + growth - (growth % durableBlockBytes);
    this.#allocatedBytes = Math.max(this.#allocatedBytes, position + length);
    const blocks = memory.subarray(0, length).fill(0, groupBytes);
    return this.#handle?.writeAsync([blocks], position) ?? this.#create(blocks);
  }

  async close(): Promise<void> {
    const handle = this.#handle;
    this.#handle = undefined;
    await handle?.closeAsync();
  }

  /** Both syncs run at once, and both end before an error lets the caller close the file. */
  async #create(blocks: Buffer): Promise<unknown> {
    this.#handle = await this.#disk.openAsync(this.#path, 'durable');
    const syncs = [this.#handle.writeAsync([blocks], 0), this.#disk.syncDirectory(this.#directory)];
    await Promise.allSettled(syncs);
    return Promise.all(syncs);
  }
}
