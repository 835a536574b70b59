/** Makes the system calls of `NodeDisk` and its files, and maps their errors to `DiskError`. */
import { DiskError, type DiskErrorCode, type IsolatedDisk, type IsolateOptions, type Millis } from '../world/world.ts';
import { DiskQueues, type OperationKind, type SharedSync } from './node-disk-queue.ts';
import { VolumeSync } from './node-volume-sync.ts';

const knownCodes: ReadonlySet<string> = new Set(['ENOENT', 'EEXIST', 'ENOSPC', 'EIO', 'EMFILE', 'EACCES', 'ENOTDIR']);
const defaultThreadPoolSize = 4;
/** Larger syncs gain little from sharing, and all of them at once would fill the device's queue for seconds. */
const maxSharedSyncBytes = 128 * 1024;

type Call<T> = (done: (error: Error | null, value?: T) => void) => void;

/** The thread pool belongs to the process, so all disks share the queues. The first `isolate` creates them. */
let queues: DiskQueues | undefined;

/** See `Disk.isolate`. */
export function isolate(directory: string, { onCompleted, sharesSyncs = false }: IsolateOptions): IsolatedDisk {
  queues ??= new DiskQueues(Number(process.env['UV_THREADPOOL_SIZE']) || defaultThreadPoolSize);
  return queues.isolate(
    directory,
    onCompleted ?? (() => undefined),
    sharesSyncs ? new VolumeSync(directory) : undefined,
  );
}

/** See `Disk.maxStallMs`. */
export function maxStallMs(path: string): Millis {
  return queues?.maxStallMs(path) ?? Infinity;
}

export function attempt<T>(path: string, operation: () => T): T {
  try {
    return operation();
  } catch (error) {
    throw diskError(path, error);
  }
}

/** Runs one operation in the thread pool, within its disk's share. */
export function promised<T>(path: string, call: Call<T>, kind: OperationKind = 'normal'): Promise<T> {
  const result = Promise.withResolvers<T>();
  submit(path, kind, call, result);
  return result.promise;
}

/** Calls `sync` for a descriptor, unless a sync of the whole file system covers it while it waits for a thread. */
export function syncDescriptor(
  path: string,
  descriptor: number,
  sync: (descriptor: number, done: (error: Error | null) => void) => void,
  unsyncedBytes: number,
): Promise<void> {
  const result = Promise.withResolvers<void>();
  const shared = unsyncedBytes <= maxSharedSyncBytes ? { descriptor, onCovered: result.resolve } : undefined;
  submit(path, 'sync', (done) => sync(descriptor, done), result, shared);
  return result.promise;
}

function submit<T>(
  path: string,
  kind: OperationKind,
  call: Call<T>,
  { resolve, reject }: PromiseWithResolvers<T>,
  shared?: SharedSync,
): void {
  const run = (finish?: () => void): void => {
    const done = (error: unknown, value?: T): void => {
      finish?.();
      if (error === null) resolve(value as T);
      else reject(diskError(path, error));
    };
    try {
      call(done);
    } catch (error) {
      // Node.js throws for an invalid argument.
      reject(error);
      finish?.();
    }
  };
  if (queues === undefined) run();
  else queues.submit(path, kind, run, shared);
}

export function diskError(path: string, error: unknown): DiskError {
  if (error instanceof DiskError) return error;
  const raw = (error as { code?: unknown }).code;
  const named = equivalentCodes.get(raw) ?? raw;
  const code = typeof named === 'string' && knownCodes.has(named) ? (named as DiskErrorCode) : 'OTHER';
  return new DiskError(code, path, error);
}

/** Error codes that callers handle like a more common one. */
const equivalentCodes = new Map<unknown, DiskErrorCode>([
  ['EROFS', 'EACCES'],
  ['EPERM', 'EACCES'],
  ['ENFILE', 'EMFILE'],
  ['EDQUOT', 'ENOSPC'],
]);
