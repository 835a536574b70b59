/**
 * An LRU cache of open files for all logs. A file is never closed while an asynchronous operation uses it. If an open
 * fails with EMFILE, half of the cached files are closed and the open is retried once.
 */
import { DiskError, type Disk, type DiskFile, type OpenMode } from '@tidelog/core';
import { LruList, type LruNode } from '../core/lru-list.ts';

interface Handle extends LruNode<Handle> {
  readonly path: string;
  readonly file: DiskFile;
  readonly mode: OpenMode;
  users: number;
  /** If true, the file is closed when its last user finishes. */
  closeWhenIdle: boolean;
}

/** A file that stays open until `unpin` is called, even if it is evicted, renamed or removed. */
export interface PinnedFile {
  readonly file: DiskFile;
  /** Must be called exactly once, when no operation on the file is in flight. */
  unpin(): void;
}

export class FileHandles {
  readonly #disk: Disk;
  readonly #max: number;
  readonly #order = new LruList<Handle>();
  readonly #open = new Map<string, Handle>();
  /** The files on which `useOnce` is running an operation. */
  readonly #busy = new Set<DiskFile>();
  /** Called with the path of each file that was, or may have been, written through `once` or `useOnce`. */
  onWritten: ((path: string) => void) | undefined;

  constructor(disk: Disk, max: number) {
    this.#disk = disk;
    this.#max = Math.max(1, max);
  }

  /** Returns the open file. It may be evicted, so use it only during the current event loop iteration. */
  get(path: string, mode: OpenMode): DiskFile {
    return this.#handle(path, mode).file;
  }

  /** Runs an asynchronous operation on the file and keeps the file open until it finishes. */
  async use<T>(path: string, mode: OpenMode, operation: (file: DiskFile) => Promise<T>): Promise<T> {
    const handle = this.#handle(path, mode);
    handle.users++;
    try {
      return await operation(handle.file);
    } finally {
      removeUser(handle);
    }
  }

  /** Opens the file for reading and keeps it open. */
  pin(path: string): PinnedFile {
    const handle = this.#handle(path, 'read');
    handle.users++;
    return { file: handle.file, unpin: () => unpin(handle) };
  }

  /** Opens a file outside the cache, runs a synchronous operation on it and closes it. */
  once<T>(path: string, mode: OpenMode, operation: (file: DiskFile) => T): T {
    const file = this.#openFile(path, mode);
    try {
      return operation(file);
    } finally {
      if (mode === 'write') this.onWritten?.(path);
      file.close();
    }
  }

  /**
   * Like `once`, for an asynchronous operation. Use it for all files except .log files, because removing a segment
   * evicts only its .log file from the cache. A cached handle of any other file would go stale, and would sync the
   * removed file instead of a new file with the same name.
   */
  async useOnce(path: string, operation: (file: DiskFile) => Promise<void>): Promise<void> {
    const file = this.#openFile(path, 'write');
    this.#busy.add(file);
    try {
      await operation(file);
    } finally {
      this.#busy.delete(file);
      this.onWritten?.(path);
      file.close();
    }
  }

  /** Returns true while `useOnce` is running an operation on a file in the directory. */
  isBusyIn(directory: string): boolean {
    return [...this.#busy].some(({ path }) => path.startsWith(`${directory}/`));
  }

  /** Evicts a file before it is renamed or removed. It is closed now, or when its last user finishes. */
  forget(path: string): void {
    const handle = this.#open.get(path);
    if (handle === undefined) return;
    this.#open.delete(path);
    this.#order.remove(handle);
    close(handle);
  }

  closeAll(): void {
    for (const path of this.#open.keys()) this.forget(path);
  }

  #handle(path: string, mode: OpenMode): Handle {
    const known = this.#open.get(path);
    if (known !== undefined) {
      if (known.mode === 'write' || mode === 'read') {
        this.#order.touch(known);
        return known;
      }
      this.forget(path);
    }
    this.#shrinkTo(this.#max - 1);
    const file = this.#openFile(path, mode);
    const handle: Handle = { path, file, mode, users: 0, closeWhenIdle: false, older: undefined, newer: undefined };
    this.#order.touch(handle);
    this.#open.set(path, handle);
    return handle;
  }

  #openFile(path: string, mode: OpenMode): DiskFile {
    try {
      return this.#disk.open(path, mode);
    } catch (error) {
      if (!(error instanceof DiskError) || error.code !== 'EMFILE' || this.#open.size === 0) throw error;
      this.#shrinkTo(this.#open.size >> 1);
      return this.#disk.open(path, mode);
    }
  }

  #shrinkTo(size: number): void {
    if (this.#open.size <= size) return;
    for (const { path, users } of this.#order) {
      if (users === 0) this.forget(path);
      if (this.#open.size <= size) return;
    }
  }
}

function unpin(handle: Handle): void {
  try {
    removeUser(handle);
  } catch (error) {
    // The descriptor is released even if closing fails, and a reader has no data to lose.
    if (!(error instanceof DiskError)) throw error;
  }
}

function removeUser(handle: Handle): void {
  handle.users--;
  if (handle.closeWhenIdle && handle.users === 0) handle.file.close();
}

function close(handle: Handle): void {
  if (handle.users === 0) handle.file.close();
  else handle.closeWhenIdle = true;
}
