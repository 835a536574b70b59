/**
 * A bucket in a directory, for `file:` URLs. Each object is a file at its key. An upload is written to `.uploads/`,
 * synced and renamed, so that readers in any process see either the whole object or none.
 */
import { dirname, join, normalize } from 'node:path';
import {
  BucketError,
  DiskError,
  mapConcurrently,
  syncAncestors,
  type Bucket,
  type BucketCallOptions,
  type Disk,
  type GetOptions,
  type IsolatedDisk,
  type ListedObject,
  type ListOptions,
  type Millis,
  type ObjectBody,
  type ObjectPage,
  type World,
} from '@tidelog/base';
import { partsOf } from './object-body.ts';

const uploadsDirectory = '.uploads';
/** An unfinished upload of this age belongs to a process that has crashed. */
const abandonedAfterMs: Millis = 24 * 60 * 60 * 1000;
const uploadIdBytes = 12;
/** On a busy broker, each sequential disk operation waits for a whole event loop iteration. */
const concurrentStats = 16;

function isMissing(error: unknown): boolean {
  return error instanceof DiskError && error.code === 'ENOENT';
}

export class FileBucket implements Bucket {
  readonly #world: Pick<World, 'clock' | 'disk' | 'random'>;
  readonly #disk: Disk;
  readonly #root: string;
  readonly #pageSize: number;
  /** The bucket's own share of the thread pool, so that a hung volume delays no other file. */
  readonly #queue: IsolatedDisk | undefined;

  constructor(world: Pick<World, 'clock' | 'disk' | 'random'>, root: string, { pageSize = 1000 } = {}) {
    this.#world = world;
    this.#disk = world.disk;
    this.#root = normalize(root);
    this.#pageSize = pageSize;
    this.#queue = world.disk.isolate?.(this.#root);
  }

  /**
   * Creates the directory if its parent exists, and removes abandoned uploads. A missing parent usually means a typing
   * error or a volume that is not mounted.
   */
  async prepare(): Promise<void> {
    const disk = this.#disk;
    try {
      if (!(await this.#exists(this.#root)) && (await this.#exists(dirname(this.#root)))) {
        await disk.makeDirectoryAsync(this.#root);
        disk.makePrivate(this.#root);
      }
      await syncAncestors(disk, this.#root);
      const uploads = join(this.#root, uploadsDirectory);
      for (const name of (await this.#exists(uploads)) ? await disk.listAsync(uploads) : []) {
        const modifiedMs = (await disk.statAsync(join(uploads, name)))?.modifiedMs ?? Infinity;
        if (modifiedMs < this.#world.clock.wall() - abandonedAfterMs) await this.#remove(join(uploads, name));
      }
    } catch (error) {
      throw this.#toBucketError('', error);
    }
  }

  put(key: string, body: ObjectBody, { signal }: BucketCallOptions = {}): Promise<void> {
    return this.#attempt(key, async () => {
      const disk = this.#disk;
      const uploadId = this.#world.random.bytes(uploadIdBytes).toString('hex');
      const temporary = join(this.#root, uploadsDirectory, uploadId);
      const path = join(this.#root, key);
      await disk.makeDirectoryAsync(dirname(temporary));
      try {
        await this.#write(temporary, body, signal);
        await disk.makeDirectoryAsync(dirname(path));
        await disk.renameAsync(temporary, path);
      } catch (error) {
        await this.#remove(temporary);
        throw error;
      }
      // Another process may have created one of the directories without syncing its parent yet.
      const folders = key.split('/').slice(0, -1);
      for (let depth = folders.length; depth >= 0; depth--) {
        await disk.syncDirectory(join(this.#root, ...folders.slice(0, depth)));
      }
    });
  }

  get(key: string, { range }: GetOptions = {}): Promise<Buffer> {
    return this.#attempt(key, async () => {
      const path = join(this.#root, key);
      const file = await this.#disk.openAsync(path, 'read').catch((error: unknown) => {
        throw isMissing(error) ? new BucketError('notFound', key, 'the object does not exist') : error;
      });
      try {
        const { position = 0, length = Infinity } = range ?? {};
        const available = Math.min(length, file.size() - position);
        return available > 0 ? await file.readAsync(position, available) : Buffer.alloc(0);
      } finally {
        await file.closeAsync();
      }
    });
  }

  list(prefix: string, { after = '' }: ListOptions = {}): Promise<ObjectPage> {
    return this.#attempt(prefix, async () => {
      const objects: ListedObject[] = [];
      for await (const object of this.#walk('', prefix, after)) {
        if (objects.length === this.#pageSize) return { objects, hasMore: true };
        objects.push(object);
      }
      return { objects, hasMore: false };
    });
  }

  delete(key: string): Promise<void> {
    return this.#attempt(key, () => this.#remove(join(this.#root, key)));
  }

  close(): void {
    this.#queue?.close();
  }

  async #write(path: string, body: ObjectBody, signal: AbortSignal | undefined): Promise<void> {
    const file = await this.#disk.openAsync(path, 'write');
    try {
      let position = 0;
      for await (const part of partsOf(body)) {
        signal?.throwIfAborted();
        await file.writeAsync(part.pieces, position);
        position += part.byteLength;
      }
      await file.sync();
    } finally {
      await file.closeAsync();
    }
  }

  async #exists(path: string): Promise<boolean> {
    return (await this.#disk.statAsync(path)) !== undefined;
  }

  async #remove(path: string): Promise<void> {
    try {
      await this.#disk.removeAsync(path);
    } catch (error) {
      if (!isMissing(error)) throw error;
    }
  }

  /** Yields the matching objects below a folder in key order, and skips the subfolders that cannot contain any. */
  async *#walk(folder: string, prefix: string, after: string): AsyncGenerator<ListedObject> {
    const mayMatch = (key: string): boolean =>
      (key.startsWith(prefix) || prefix.startsWith(`${key}/`)) && (`${key}/` > after || after.startsWith(`${key}/`));
    const keys = (await this.#disk.listAsync(join(this.#root, folder))).map((name) => folder + name);
    const entries: ListedObject[] = [];
    const candidates = keys.filter((one) => one !== uploadsDirectory && mayMatch(one));
    await mapConcurrently(candidates, concurrentStats, async (key) => {
      const stat = await this.#disk.statAsync(join(this.#root, key));
      if (stat !== undefined) entries.push({ key: stat.isDirectory ? `${key}/` : key, size: stat.size });
    });
    for (const entry of entries.sort((a, b) => (a.key < b.key ? -1 : 1))) {
      if (entry.key.endsWith('/')) yield* this.#walk(entry.key, prefix, after);
      else if (entry.key.startsWith(prefix) && entry.key > after) yield entry;
    }
  }

  /** Checks the directory first, so that an unmounted volume is neither recreated nor taken for an empty bucket. */
  async #attempt<T>(key: string, operation: () => Promise<T>): Promise<T> {
    try {
      if ((await this.#disk.statAsync(this.#root))?.isDirectory === true) return await operation();
    } catch (error) {
      throw this.#toBucketError(key, error);
    }
    throw new BucketError('noBucket', '', `the directory ${this.#root} does not exist`);
  }

  #toBucketError(key: string, error: unknown): unknown {
    if (!(error instanceof DiskError && error.path.startsWith(this.#root))) return error;
    const kind = kindOfCode(error.code);
    return new BucketError(kind, key, error.message, { cause: error });
  }
}

function kindOfCode(code: string): 'denied' | 'noBucket' | 'unavailable' {
  if (code === 'EACCES') return 'denied';
  return code === 'ENOTDIR' ? 'noBucket' : 'unavailable';
}
