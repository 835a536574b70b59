/**
 * Renames the directories of deleted and stray logs, and removes those of deleted logs asynchronously, one at a time. A
 * rename that fails for lack of disk space or file descriptors is retried. Until it succeeds, a new log with the same
 * name cannot create its files there, but the other logs in the directory keep working.
 */
import { DiskError, sleep } from '@tidelog/core';
import type { CleanPoints } from '../compaction/clean-points.ts';
import type { LogContext } from '../shared/log-context.ts';
import { asOffline } from './directory-files.ts';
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
  /** In the order of the removals. A name can occur several times if logs are recreated and removed quickly. */
  readonly #pending = new Set<PendingRename>();
  /** The last pending rename of each name, by the path of its log directory and the name. */
  readonly #lastByPath = new Map<string, PendingRename>();
  #closed = false;

  constructor(context: LogContext, points: CleanPoints) {
    this.#context = context;
    this.#points = points;
  }

  /** Yields the removed logs that still have their name on disk, and that a restart would therefore open. */
  *pendingLogs(): Generator<LogState, void, undefined> {
    for (const { state } of this.#pending) yield state;
  }

  /** Resolves when no log that has been removed so far has this name in the directory. Rejects with DiskError. */
  whenNameIsFree(directory: DirectoryHealth, name: string): Promise<void> {
    return this.#lastByPath.get(`${directory.path}/${name}`)?.done ?? Promise.resolve();
  }

  /** Renames the directory of a closed log. Resolves when that is durable. Rejects with LogOfflineError. */
  async move(state: LogState, path: string): Promise<void> {
    const { directory, name } = state;
    const key = `${directory.path}/${name}`;
    const rename = async (earlier: Promise<void>): Promise<void> => {
      await earlier;
      await Promise.allSettled([state.files.settled()]);
      if (state.hasDirectory) await this.#retry(state, () => this.#context.world.disk.renameAsync(state.path, path));
      this.#pending.delete(pending);
      if (this.#lastByPath.get(key) === pending) this.#lastByPath.delete(key);
      directory.staleCheckpointEntries.add(name);
    };
    const pending: PendingRename = { state, done: rename(this.whenNameIsFree(directory, name)) };
    this.#pending.add(pending);
    this.#lastByPath.set(key, pending);
    try {
      await pending.done;
      await this.#retry(state, async () => {
        await this.#points.write(directory);
        await this.#context.world.disk.syncDirectory(directory.path);
      });
    } catch (error) {
      throw asOffline(error, state.path);
    }
  }

  /** Removes a deleted log's directory in the background. After a failure, the next startup removes it. */
  remove(path: string): void {
    const { world, logger, removals } = this.#context;
    void removals.run(async () => {
      try {
        await world.disk.removeDirectoryAsync(path);
      } catch (error) {
        logger.warn({ path, error: String(error) }, 'failed to remove the directory of a deleted log');
      }
    });
  }

  /** Stops retrying, and resolves when all queued renames and removals have finished. */
  async close(): Promise<void> {
    this.#closed = true;
    await Promise.allSettled([...this.#pending].map(({ done }) => done));
    await this.#context.removals.run(() => Promise.resolve());
  }

  /** Runs a step, and retries it while resources are exhausted. Any other error takes the directory offline. */
  async #retry({ path, directory }: LogState, step: () => Promise<void>): Promise<void> {
    const { world, logger } = this.#context;
    for (;;) {
      try {
        return await step();
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        if (!error.isResourceExhausted) directory.takeOffline(asOffline(error, path));
        if (this.#closed || directory.offline !== undefined) throw error;
        logger.warn({ path, code: error.code }, 'failed to rename the directory of a removed log; retrying');
        await sleep(world, retryMs);
      }
    }
  }
}
