/**
 * A cache of open files for all logs. A file is never closed while an asynchronous operation uses it. If an open
 * fails with EMFILE, half of the cached files are closed and the open is retried once. Logs open their files through
 * their FileQueue.
 *
 * Eviction is random, because producers and followers visit partitions in a cycle. An LRU cache would miss on every
 * access as soon as the cycle had one file more than the cache.
 */
import { DiskError, must, SeededRandom, type Disk, type DiskFile, type OpenMode } from '@tidelog/base';

interface Handle {
  readonly path: string;
  readonly mode: OpenMode;
  /** Undefined while the file is being opened. */
  file: DiskFile | undefined;
  /** The position in the list of open handles, once the file is open. */
  index: number;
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
  readonly #random = new SeededRandom(1);
  readonly #handles = new Map<string, Handle>();
  readonly #open: Handle[] = [];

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
    const last = must(this.#open.pop());
    last.index = handle.index;
    if (last !== handle) this.#open[last.index] = last;
    if (handle.users === 0) handle.file.close();
  }

  closeAll(): void {
    for (const path of this.#handles.keys()) this.forget(path);
  }

  #find(path: string, mode: OpenMode): Handle | undefined {
    const known = this.#handles.get(path);
    return known?.mode === 'read' && mode === 'write' ? undefined : known;
  }

  #add({ path, mode, schedule }: HandleRequest): Handle {
    this.forget(path);
    const handle: Handle = {
      path,
      mode,
      file: undefined,
      index: -1,
      opened: undefined,
      users: 0,
      closeWhenIdle: false,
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
    handle.index = this.#open.push(handle) - 1;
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
    if (!(error instanceof DiskError) || error.code !== 'EMFILE' || this.#open.length === 0) throw error;
    this.#shrinkTo(this.#open.length >> 1);
  }

  #shrinkTo(size: number): void {
    const open = this.#open;
    while (open.length > size) {
      const candidate = must(open[this.#random.below(open.length)]);
      const idle = candidate.users === 0 ? candidate : open.find(({ users }) => users === 0);
      if (idle === undefined) return;
      this.forget(idle.path);
    }
  }
}

function removeUser(handle: Handle): void {
  handle.users--;
  if (handle.closeWhenIdle && handle.users === 0) handle.file?.close();
}
