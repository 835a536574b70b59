/**
 * Searches an index file without loading it and without waiting for the disk. It keeps a window of the entries that
 * follow the last result, so a sequential reader rarely accesses the file. The entries are not verified.
 */
import { DiskError } from '@tidelog/core';
import { countWhile } from '../core/index-entries.ts';
import type { FileQueue } from './file-queue.ts';
import type { IndexCache } from './index-cache.ts';

export interface IndexLocation {
  readonly files: FileQueue;
  readonly cache: IndexCache;
  /** Returns the file's current path, which changes when the segment is renamed. */
  readonly path: () => string;
}

const windowEntries = 1024;

/** Tests the entry at `index` of `entries`. The matching entries must form a prefix of the file. */
export type EntryPredicate = (entries: Buffer, index: number) => boolean;

export class IndexWindow {
  readonly #host: IndexLocation;
  readonly #entryBytes: number;
  /** The index in the file of the window's first entry. */
  #first = 0;

  constructor(host: IndexLocation, entryBytes: number) {
    this.#host = host;
    this.#entryBytes = entryBytes;
  }

  /**
   * Returns consecutive entries that include the last match among the file's `count` entries, if there is one. Returns
   * undefined if they are not in the page cache, or if the file is not open yet.
   */
  around(count: number, matches: EntryPredicate): Buffer | undefined {
    const window = this.#host.cache.get(this);
    if (window === undefined) return this.#load(count, matches);
    const size = window.length / this.#entryBytes;
    const isAfterStart = this.#first === 0 || matches(window, 0);
    const isBeforeEnd = this.#first + size === count || !matches(window, size - 1);
    return isAfterStart && isBeforeEnd ? window : this.#load(count, matches);
  }

  /** Discards the window. Call it whenever the file changes. */
  release(): void {
    this.#host.cache.forget(this);
  }

  #load(count: number, matches: EntryPredicate): Buffer | undefined {
    const { cache, files, path } = this.#host;
    const entryBytes = this.#entryBytes;
    const file = files.cached(path(), 'read');
    if (file === undefined) {
      void this.#open();
      return undefined;
    }
    const entry = Buffer.alloc(entryBytes);
    const matching = countWhile(count, (at) => file.readCached?.(at * entryBytes, entry) === true && matches(entry, 0));
    const first = Math.max(0, matching - 1);
    const window = Buffer.allocUnsafeSlow(Math.min(windowEntries, count - first) * entryBytes);
    if (file.readCached?.(first * entryBytes, window) !== true) return undefined;
    this.#first = first;
    cache.put(this, window);
    return window;
  }

  /** Opens the file for the next search. */
  async #open(): Promise<void> {
    const { files, path } = this.#host;
    try {
      await files.use(path(), 'read', () => Promise.resolve());
    } catch (error) {
      // The regular read that follows encounters the error again and reports it.
      if (!(error instanceof DiskError)) throw error;
    }
  }
}
