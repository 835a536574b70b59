/**
 * Runs the operations on one log's file names (open, create, rename, remove and list) in order, without blocking the
 * event loop. The log changes its state in memory at once and queues the steps that bring its directory up to date.
 *
 * - An operation uses the paths that were valid when it was queued. It sees the effect of all earlier operations, so
 *   the directory is always in the state that the caller saw in memory.
 * - Every sync of the log and every checkpoint first waits for the queue. A crash that loses queued steps is therefore
 *   equivalent to a power failure that loses unsynced directory changes, which recovery handles.
 * - Reads, writes and syncs of an open file do not occupy the queue, so an append waits only if its file is not open.
 */
import { DiskError, type DiskFile, type Logger, type OpenMode, type World } from '@tidelog/base';
import { suffixes } from '../core/segment-names.ts';
import type { PendingReads } from './pending-reads.ts';
import type { FileHandles } from './file-handles.ts';

/** The retry interval while disk space or file descriptors are exhausted. */
const retryMs = 1000;

/** The parts of the log's state that FileQueue needs. */
interface QueueOwner {
  readonly name: string;
  readonly path: string;
  readonly directory: {
    /** Limits the files that the logs of the directory open at once. */
    readonly openFiles: { run<T>(operation: () => Promise<T>): Promise<T> };
    readonly reads: PendingReads;
    onDiskError(error: DiskError, doing: string): void;
  };
  readonly context: { readonly world: World; readonly logger: Logger; readonly handles: FileHandles };
}

/** A change of the log's directory. It must not wait for the queue, because it occupies the queue while it runs. */
export type FileStep = () => Promise<void>;

type Task =
  | { readonly kind: 'step'; readonly step: FileStep }
  | {
      readonly kind: 'request';
      readonly operation: () => Promise<unknown>;
      readonly resolve: (result: unknown) => void;
      readonly reject: (error: unknown) => void;
    };

export class FileQueue {
  readonly #log: QueueOwner;
  /** The task that is running or waits for a retry, followed by the others. */
  #tasks: Task[] = [];
  #isRunning = false;
  #isRetryScheduled = false;
  #isClosed = false;
  /** The last step that failed, so that its retries are not logged. */
  #failedStep: FileStep | undefined;
  /** The error that stopped the queue permanently. */
  #failure: DiskError | undefined;
  /** The number of `useOnce` calls in flight. */
  #users = 0;
  #onWritten: ((path: string) => void) | undefined;

  constructor(log: QueueOwner) {
    this.#log = log;
  }

  /** The reads in flight in the log's directory. */
  get reads(): PendingReads {
    return this.#log.directory.reads;
  }

  /** True if the directory has caught up with the state in memory. */
  get isIdle(): boolean {
    return this.#tasks.length === 0;
  }

  /** True while the queue or `useOnce` may be changing a file. */
  get isBusy(): boolean {
    return !this.isIdle || this.#users > 0;
  }

  /**
   * Queues a step that the state in memory already reflects, so nothing may overtake it. If disk space or file
   * descriptors are exhausted, the step is retried and must therefore be idempotent. Requests fail with its error until
   * it succeeds. Any other error takes the log directory offline.
   */
  commit(step: FileStep): void {
    if (!this.#isClosed) this.#add({ kind: 'step', step });
  }

  /** Like `commit`, for a step that the log can do without. It is dropped if resources are exhausted. */
  attempt(step: FileStep): void {
    this.commit(() =>
      step().catch((error: unknown) => {
        if (!(error instanceof DiskError) || !error.isResourceExhausted) throw error;
      }),
    );
  }

  /** Queues a request, whose errors the caller handles. Rejects with ENOENT once the log is closed. */
  run<T>(operation: () => Promise<T>): Promise<T> {
    if (this.#isClosed) return Promise.reject(new DiskError('ENOENT', this.#log.path));
    return this.#request(operation);
  }

  /** Resolves when everything that is queued now has finished. Rejects with the DiskError of a failed step. */
  settled(): Promise<void> {
    return this.isIdle ? Promise.resolve() : this.#request(() => Promise.resolve());
  }

  /** Rejects further operations, because the log's paths may pass to another log. Queued ones are tried once more. */
  close(): void {
    this.#isClosed = true;
  }

  /** Sets or clears the listener for files that were, or may have been, written through `withFile` or `useOnce`. */
  watchWrites(listener: ((path: string) => void) | undefined): void {
    this.#onWritten = listener;
  }

  /** Returns the file if it is in the handle cache. Use it only during the current event loop iteration. */
  cached(path: string, mode: OpenMode): DiskFile | undefined {
    return this.#log.context.handles.cached(path, mode);
  }

  /** Runs an operation on a file from the handle cache, which opens the file through this queue if necessary. */
  use<T>(path: string, mode: OpenMode, operation: (file: DiskFile) => Promise<T>): Promise<T> {
    // The cached handle of this path may belong to a recreated log.
    if (this.#isClosed) return Promise.reject(new DiskError('ENOENT', path));
    // The cleaner reuses the names of deleted files, so a cached handle would later return another segment's data.
    if (path.endsWith(suffixes.deleted)) return Promise.reject(new DiskError('ENOENT', path));
    const schedule = (open: () => Promise<DiskFile>): Promise<DiskFile> =>
      this.run(() => this.#log.directory.openFiles.run(open));
    return this.#log.context.handles.use({ path, mode, schedule }, operation);
  }

  /**
   * Opens a file outside the handle cache, runs a slow operation such as a sync on it, and closes it. A cached handle
   * would go stale if the file were replaced. With `ifExists`, a missing file is skipped instead of created.
   */
  async useOnce(
    path: string,
    operation: (file: DiskFile) => Promise<void>,
    { ifExists = false }: { readonly ifExists?: boolean } = {},
  ): Promise<void> {
    const { handles, world } = this.#log.context;
    this.#users++;
    try {
      const file = await this.run(async () => {
        if (ifExists && (await world.disk.statAsync(path)) === undefined) return undefined;
        return handles.open(path, 'write');
      });
      if (file === undefined) return;
      try {
        await operation(file);
      } finally {
        await file.closeAsync();
      }
    } finally {
      this.#users--;
      this.#onWritten?.(path);
    }
  }

  /** Opens a file, runs a short operation on it and closes it. Only a queued step or request may call it. */
  withFile<T>(path: string, mode: OpenMode, operation: (file: DiskFile) => Promise<T>): Promise<T> {
    return this.#log.directory.openFiles.run(async () => {
      const file = await this.#log.context.handles.open(path, mode);
      try {
        return await operation(file);
      } finally {
        if (mode === 'write') this.#onWritten?.(path);
        await file.closeAsync();
      }
    });
  }

  /** Makes `bytes` the content of a file from `position` to its end. Only a queued step or request may call it. */
  writeTail(path: string, bytes: Buffer, position = 0): Promise<void> {
    return this.withFile(path, 'write', async (file) => {
      if (bytes.length > 0) await file.writeAsync([bytes], position);
      if (file.size() > position + bytes.length) await file.truncateAsync(position + bytes.length);
    });
  }

  /** Returns the step that creates an empty file, unless the file exists. */
  creationOf(path: string): FileStep {
    return () => this.withFile(path, 'write', () => Promise.resolve());
  }

  #request<T>(operation: () => Promise<T>): Promise<T> {
    return new Promise<unknown>((resolve, reject) => {
      this.#add({ kind: 'request', operation, resolve, reject });
    }) as Promise<T>;
  }

  #add(task: Task): void {
    this.#tasks.push(task);
    if (!this.#isRunning) void this.#runTasks();
  }

  async #runTasks(): Promise<void> {
    this.#isRunning = true;
    for (let task = this.#tasks[0]; task !== undefined; task = this.#tasks[0]) {
      try {
        if (this.#failure !== undefined) throw this.#failure;
        if (task.kind === 'step') await task.step();
        else task.resolve(await task.operation());
      } catch (error) {
        if (task.kind === 'step') return this.#onFailed(task.step, error);
        task.reject(error);
      }
      this.#tasks.shift();
    }
    this.#isRunning = false;
  }

  #onFailed(step: FileStep, error: unknown): void {
    if (!(error instanceof DiskError)) throw error;
    const { context, directory, name } = this.#log;
    for (const task of this.#tasks) if (task.kind === 'request') task.reject(error);
    this.#tasks = this.#isClosed ? [] : this.#tasks.filter(({ kind }) => kind === 'step');
    this.#isRunning = false;
    if (!error.isResourceExhausted) {
      this.#failure = error;
      return directory.onDiskError(error, 'changing');
    }
    if (step !== this.#failedStep) {
      context.logger.warn(
        { log: name, path: error.path, code: error.code },
        "cannot change the log's files: out of disk space or file descriptors; retrying",
      );
    }
    this.#failedStep = step;
    this.#scheduleRetry();
  }

  #scheduleRetry(): void {
    if (this.#isRetryScheduled || this.#isClosed) return;
    this.#isRetryScheduled = true;
    this.#log.context.world.timers.after(retryMs, () => {
      this.#isRetryScheduled = false;
      if (!this.#isRunning && !this.#isClosed) void this.#runTasks();
    });
  }
}
