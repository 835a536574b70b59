/**
 * The `.txnindex` file of one segment. It is created at the first abort, loaded on demand and kept in memory in full.
 * Entries are sorted by marker offset. A new entry is visible immediately and is written by the next spill, so a full
 * disk only causes a retry.
 *
 * A corrupt file is not modified until recovery rebuilds it, because overwriting it would make it appear valid.
 */
import { decodeAborted, encodeAborted, txnEntryBytes, type AbortedEntry } from '../core/transaction-index.ts';
import type { FileHandles } from './file-handles.ts';

export class TransactionIndexFile {
  readonly #path: () => string;
  readonly #handles: FileHandles;
  #exists: boolean;
  /** The entries in the file, or undefined if it has not been loaded yet. */
  #written: AbortedEntry[] | 'corrupt' | undefined;
  #added: AbortedEntry[] = [];
  #unsynced = false;

  constructor(path: () => string, handles: FileHandles, exists: boolean) {
    this.#path = path;
    this.#handles = handles;
    this.#exists = exists;
  }

  get wantsSpill(): boolean {
    return this.#added.length > 0;
  }

  entries(): readonly AbortedEntry[] | 'corrupt' {
    const written = this.#inFile();
    if (written === 'corrupt') return written;
    return this.#added.length === 0 ? written : [...written, ...this.#added];
  }

  add(entry: AbortedEntry): void {
    this.#added.push(entry);
  }

  /** Writes the buffered entries to the file. Throws DiskError. */
  spill(): void {
    if (this.#added.length === 0) return;
    const written = this.#inFile();
    if (written === 'corrupt') {
      this.#added = [];
      return;
    }
    const content = this.#added.map((entry) => encodeAborted(entry));
    this.#handles.once(this.#path(), 'write', (file) => {
      // Set this first: a failed write may leave entries that a later truncation must remove.
      this.#exists = true;
      file.write(content, written.length * txnEntryBytes);
    });
    this.#unsynced = true;
    this.#written = [...written, ...this.#added];
    this.#added = [];
  }

  /**
   * Writes and syncs all entries using `syncFile`. Returns false if they were already synced. The recovery point must
   * not pass an unsynced entry: recovery skips data below it, so consumers would receive aborted records.
   */
  async sync(syncFile: (path: string) => Promise<void>): Promise<boolean> {
    this.spill();
    if (!this.#unsynced) return false;
    // Clear the flag first, because the file may be written again during the sync.
    this.#unsynced = false;
    try {
      await syncFile(this.#path());
    } catch (error) {
      this.#unsynced = true;
      throw error;
    }
    return true;
  }

  /** Removes the aborted transactions whose marker is at or above the offset. */
  truncate(offset: number): void {
    this.#added = this.#added.filter((entry) => entry.lastOffset < offset);
    const written = this.#inFile();
    if (this.#exists && written !== 'corrupt') this.#keep(written.filter((entry) => entry.lastOffset < offset));
  }

  /** Clears the index before recovery rebuilds it. */
  startEmpty(): void {
    this.#added = [];
    if (this.#exists) this.#keep([]);
  }

  #inFile(): AbortedEntry[] | 'corrupt' {
    if (this.#written === undefined) {
      const content = this.#exists
        ? this.#handles.once(this.#path(), 'read', (file) => file.read(0, file.size()))
        : Buffer.alloc(0);
      const whole = content.subarray(0, content.length - (content.length % txnEntryBytes));
      this.#written = decodeAborted(whole) ?? 'corrupt';
    }
    return this.#written;
  }

  #keep(entries: AbortedEntry[]): void {
    this.#handles.once(this.#path(), 'write', (file) => file.truncate(entries.length * txnEntryBytes));
    this.#unsynced = true;
    this.#written = entries;
  }
}
