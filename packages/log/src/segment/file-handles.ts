/**
 * An LRU cache of open files for all logs. A file is never closed while an asynchronous operation uses it. If an open
 * fails with EMFILE, half of the cached files are closed and the open is retried once. Logs open their files through
 * their FileQueue.
 */
import { DiskError, must, type Disk, type DiskFile, type OpenMode } from '@tidelog/core';
import { LruList, type LruNode } from '../core/lru-list.ts';

interface Handle extends LruNode<Handle> {
  readonly path: string;
  readonly mode: OpenMode;
  /** Undefined while the file is being opened. The handle joins the LRU list afterward. */
  file: DiskFile | undefined;
  opened: Promise<DiskFile> | undefined;
  users: number;
  /** If true, the file is closed when its last user finishes. */
  closeWhenIdle: boolean;
}

export interface HandleRequest {
  readonly path: string;
  readonly mode: OpenMode;
  /** Calls `open` when the file may be opened. It is not used if the file is in the cache. */
  readonly schedule: (open: () => Promise<DiskFile>) => Promise<DiskFile>;
}

export class FileHandles {
  readonly #disk: Disk;
  readonly #max: number;
  readonly #order = new LruList<Handle>();
  readonly #handles = new Map<string, Handle>();
  /** The number of handles in the LRU list. */
  #openCount = 0;

  constructor(disk: Disk, max: number) {
    this.#disk = disk;
    this.#max = Math.max(1, max);
  }

  /** Returns the file if it is open. It may be evicted, so use it only during the current event loop iteration. */
  cached(path: string, mode: OpenMode): DiskFile | undefined {
    return this.#find(path, mode)?.file;
  }

  /** Runs an asynchronous operation on the file and keeps the file open until it finishes. */
  async use<T>(request: HandleRequest, operation: (file: DiskFile) => Promise<T>): Promise<T> {
    const handle = this.#find(request.path, request.mode) ?? this.#add(request);
    handle.users++;
    try {
      return await operation(handle.file ?? (await must(handle.opened)));
    } finally {
      removeUser(handle);
    }
  }

  /** Opens a file outside the cache. The caller must close it. */
  async open(path: string, mode: OpenMode): Promise<DiskFile> {
    try {
      return await this.#disk.openAsync(path, mode);
    } catch (error) {
      this.#freeDescriptorsOrThrow(error);
      return this.#disk.openAsync(path, mode);
    }
  }

  /** Reads the first bytes of a file, or all of them. It blocks the event loop, so use it only during startup. */
  readNow(path: string, length?: number): Buffer {
    const file = this.#openNow(path);
    try {
      return file.read(0, length ?? file.size());
    } finally {
      file.close();
    }
  }

  /** Evicts a file before it is renamed or removed. It is closed now, or when its last user finishes. */
  forget(path: string): void {
    const handle = this.#handles.get(path);
    if (handle === undefined) return;
    this.#handles.delete(path);
    handle.closeWhenIdle = true;
    if (handle.file === undefined) return;
    this.#order.remove(handle);
    this.#openCount--;
    if (handle.users === 0) handle.file.close();
  }

  closeAll(): void {
    for (const path of this.#handles.keys()) this.forget(path);
  }

  #find(path: string, mode: OpenMode): Handle | undefined {
    const known = this.#handles.get(path);
    if (known === undefined || (known.mode === 'read' && mode === 'write')) return undefined;
    if (known.file !== undefined) this.#order.touch(known);
    return known;
  }

  #add({ path, mode, schedule }: HandleRequest): Handle {
    this.forget(path);
    const handle: Handle = {
      path,
      mode,
      file: undefined,
      opened: undefined,
      users: 0,
      closeWhenIdle: false,
      older: undefined,
      newer: undefined,
    };
    this.#handles.set(path, handle);
    handle.opened = schedule(() => this.#openHandle(handle)).catch((error: unknown) => {
      if (!handle.closeWhenIdle) this.forget(path);
      throw error;
    });
    return handle;
  }

  async #openHandle(handle: Handle): Promise<DiskFile> {
    const file = await this.open(handle.path, handle.mode);
    handle.file = file;
    if (handle.closeWhenIdle) return file;
    this.#order.touch(handle);
    this.#openCount++;
    // Evict only now. The code that started this open may have been holding a file from `cached`.
    this.#shrinkTo(this.#max);
    return file;
  }

  #openNow(path: string): DiskFile {
    try {
      return this.#disk.open(path, 'read');
    } catch (error) {
      this.#freeDescriptorsOrThrow(error);
      return this.#disk.open(path, 'read');
    }
  }

  #freeDescriptorsOrThrow(error: unknown): void {
    if (!(error instanceof DiskError) || error.code !== 'EMFILE' || this.#openCount === 0) throw error;
    this.#shrinkTo(this.#openCount >> 1);
  }

  #shrinkTo(size: number): void {
    if (this.#openCount <= size) return;
    for (const { path, users } of this.#order) {
      if (users === 0) this.forget(path);
      if (this.#openCount <= size) return;
    }
  }
}

function removeUser(handle: Handle): void {
  handle.users--;
  if (handle.closeWhenIdle && handle.users === 0) handle.file?.close();
}
