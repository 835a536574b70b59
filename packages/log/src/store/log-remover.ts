/**
 * Renames the directories of deleted, stray and moved logs, and removes directories asynchronously, one per disk. A
 * rename that fails for lack of disk space or file descriptors is retried. Until it succeeds, a new log with the same
 * name cannot create its files there, but the other logs in the directory keep working.
 */
import { DiskError, must, sleep, type Disk } from '@tidelog/base';
import type { CleanPoints } from '../compaction/clean-points.ts';
import type { LogContext } from '../shared/log-context.ts';
import { asOffline, emptyDirectory } from './directory-files.ts';
import type { DirectoryHealth } from '../shared/directory-health.ts';
import type { LogState } from '../partition/log-state.ts';

/** The retry interval while disk space or file descriptors are exhausted. */
const retryMs = 1000;

/** A removed log whose directory has not been renamed yet. */
interface PendingRename {
  readonly state: LogState;
  /** Rejects with DiskError. */
  readonly done: Promise<void>;
}

export class LogRemover {
  readonly #context: LogContext;
  readonly #points: CleanPoints;
  readonly #directories: readonly DirectoryHealth[];
  /** In the order of the removals. A name can occur several times if logs are recreated and removed quickly. */
  readonly #pending = new Set<PendingRename>();
  /** The last pending rename of each name, by the path of its log directory and the name. */
  readonly #lastByPath = new Map<string, Promise<void>>();
  readonly #holds = new WeakMap<LogState, AbortController>();
  #closed = false;

  constructor(context: LogContext, points: CleanPoints, directories: readonly DirectoryHealth[]) {
    this.#context = context;
    this.#points = points;
    this.#directories = directories;
  }

  /** Yields the removed logs that still have their name on disk, and that a restart would therefore open. */
  *pendingLogs(): Generator<LogState, void, undefined> {
    for (const { state } of this.#pending) yield state;
  }

  /** Resolves when no log that has been removed so far has this name in the directory. Rejects with DiskError. */
  whenNameIsFree(directory: DirectoryHealth, name: string): Promise<void> {
    return this.#lastByPath.get(keyOf(directory, name)) ?? Promise.resolve();
  }

  /** Returns true if a removed or moved log may still have this name in the directory. */
  isFreeingName(directory: DirectoryHealth, name: string): boolean {
    return this.#lastByPath.has(keyOf(directory, name));
  }

  /**
   * Delays the removal of a log until the result is disposed, so that its path cannot pass to a recreated log while the
   * caller changes its files. `removed` aborts when the removal is requested.
   */
  hold(state: LogState): Disposable & { readonly removed: AbortSignal } {
    const { promise, resolve } = Promise.withResolvers<void>();
    const removal = new AbortController();
    this.#holds.set(state, removal);
    // Only an earlier rename can fail, and its caller reports that.
    this.#freeName(state.directory, state.name, () => promise).catch(() => undefined);
    return { removed: removal.signal, [Symbol.dispose]: resolve };
  }

  /** Renames the directory of a closed log. Resolves when that is durable. Rejects with LogOfflineError. */
  async move(state: LogState, path: string): Promise<void> {
    const { directory, formerDirectory, name } = state;
    const { disk } = this.#context.world;
    this.#holds.get(state)?.abort();
    const vacated = formerDirectory === undefined ? [] : [this.whenNameIsFree(formerDirectory, name)];
    const rename = async (): Promise<void> => {
      await Promise.allSettled([state.files.settled(), ...vacated]);
      if (state.hasDirectory) await this.#retry(directory, () => disk.renameAsync(state.pathOnDisk, path));
      this.#pending.delete(pending);
      directory.staleCheckpointEntries.add(name);
    };
    const pending: PendingRename = { state, done: this.#freeName(directory, name, rename) };
    this.#pending.add(pending);
    try {
      await pending.done;
      await this.#retry(directory, async () => {
        await this.#points.write(directory);
        await disk.syncDirectory(directory.path);
      });
    } catch (error) {
      throw asOffline(error, state.path);
    }
  }

  /** Renames the directory that a log leaves behind when it moves, without syncing. Rejects with DiskError. */
  vacate(directory: DirectoryHealth, name: string, path: string): Promise<void> {
    const rename = (): Promise<void> => this.#context.world.disk.renameAsync(`${directory.path}/${name}`, path);
    return this.#freeName(directory, name, () => this.#retry(directory, rename));
  }

  /** Removes a directory in the background. After a failure, the next startup removes it. */
  remove(path: string): void {
    void this.#erase(path, (disk) => disk.removeDirectoryAsync(path));
  }

  /**
   * Removes the `-delete` directory of a log once the checkpoints have dropped the log, which would otherwise count as
   * lost after a crash. If they cannot be saved, it removes only the files for now, because the disk may be full.
   */
  async removeDeleted(directory: DirectoryHealth, name: string, path: string): Promise<void> {
    if (await this.#dropEntries(directory, name)) return this.remove(path);
    if (this.#closed || directory.offline !== undefined) return;
    await this.#erase(path, (disk) => emptyDirectory(disk, path));
    const retry = async (): Promise<void> => {
      while (!this.#closed && directory.offline === undefined) {
        if (await this.#dropEntries(directory, name)) return this.remove(path);
        await sleep(this.#context.world, retryMs);
      }
    };
    void retry();
  }

  /** Removes the `-moved` original of a log like a deleted log, because the checkpoints there may still list it. */
  async removeOriginal(name: string, path: string): Promise<void> {
    const directory = this.#parentOf(path);
    const deleted = path.replace(/-moved$/, '-delete');
    try {
      await directory.removals.run(() => this.#context.world.disk.renameAsync(path, deleted));
    } catch {
      // A full disk can reject the rename, and then needs the space.
      return this.remove(path);
    }
    await this.removeDeleted(directory, name, deleted);
  }

  /** Stops retrying, and resolves when all queued renames and removals have finished. */
  async close(): Promise<void> {
    this.#closed = true;
    await Promise.allSettled([...this.#pending].map(({ done }) => done));
    for (const { removals } of this.#directories) await removals.run(() => Promise.resolve());
  }

  #parentOf(path: string): DirectoryHealth {
    const parent = path.slice(0, path.lastIndexOf('/'));
    return must(this.#directories.find((directory) => directory.path === parent));
  }

  #erase(path: string, erase: (disk: Disk) => Promise<void>): Promise<void> {
    const { world, logger } = this.#context;
    return this.#parentOf(path).removals.run(async () => {
      try {
        await erase(world.disk);
      } catch (error) {
        logger.warn({ path, error: String(error) }, 'failed to remove the directory of a deleted log');
      }
    });
  }

  /** Returns false if the checkpoints may still list a removed log. The periodic write logs a failure. */
  async #dropEntries(directory: DirectoryHealth, name: string): Promise<boolean> {
    const { staleCheckpointEntries: stale, offline } = directory;
    if (stale.has(name) && !this.#closed && offline === undefined)
      await Promise.allSettled([directory.saveCheckpoints?.()]);
    return !stale.has(name);
  }

  /** Runs `rename` after the earlier renames of this name. The name is not free until it has succeeded. */
  #freeName(directory: DirectoryHealth, name: string, rename: () => Promise<void>): Promise<void> {
    const key = keyOf(directory, name);
    const run = async (): Promise<void> => {
      await this.whenNameIsFree(directory, name);
      await rename();
      if (this.#lastByPath.get(key) === done) this.#lastByPath.delete(key);
    };
    const done = run();
    this.#lastByPath.set(key, done);
    return done;
  }

  /** Runs a step, and retries it while resources are exhausted. Any other error takes the directory offline. */
  async #retry(directory: DirectoryHealth, step: () => Promise<void>): Promise<void> {
    const { world, logger } = this.#context;
    for (;;) {
      try {
        return await step();
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        const { path } = error;
        if (!error.isResourceExhausted) directory.takeOffline(asOffline(error, path));
        if (this.#closed || directory.offline !== undefined) throw error;
        logger.warn({ path, code: error.code }, 'failed to rename the directory of a removed or moved log; retrying');
        await sleep(world, retryMs);
      }
    }
  }
}

/** Names that differ only in case share a key, because the file system may treat them as one name. */
function keyOf(directory: DirectoryHealth, name: string): string {
  return `${directory.path}/${name.toLowerCase()}`;
}
