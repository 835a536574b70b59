/**
 * Renames the directories of deleted and stray logs, and removes those of deleted logs asynchronously, one at a time. A
 * rename that fails for lack of disk space or file descriptors is retried. Until it succeeds, the log's name cannot be
 * reused, but the other logs in the directory keep working.
 */
import { DiskError, sleep } from '@tidelog/core';
import type { CleanPoints } from '../compaction/clean-points.ts';
import type { LogContext } from '../shared/log-context.ts';
import { asOffline } from './directory-files.ts';
import type { LogOfflineError } from '../shared/log-offline-error.ts';
import type { LogState } from '../partition/log-state.ts';

/** The retry interval while disk space or file descriptors are exhausted. */
const retryMs = 1000;

export class LogRemover {
  readonly #context: LogContext;
  readonly #points: CleanPoints;
  /** The names of removed logs whose directories have not been renamed yet. */
  readonly #unmoved = new Set<string>();
  #closed = false;

  constructor(context: LogContext, points: CleanPoints) {
    this.#context = context;
    this.#points = points;
  }

  /** Returns true if a removed log's directory still has this name. */
  isNameInUse(name: string): boolean {
    return this.#unmoved.has(name);
  }

  /**
   * Renames a log's directory, immediately if possible. Resolves when that is durable. Rejects with LogOfflineError.
   */
  async move(state: LogState, path: string): Promise<void> {
    this.#unmoved.add(state.name);
    try {
      for (
        let failed = await this.#tryMove(state, path);
        failed !== undefined;
        failed = await this.#tryMove(state, path)
      ) {
        await sleep(this.#context.world, retryMs);
        if (this.#closed || state.directory.offline !== undefined) throw failed;
      }
    } finally {
      this.#unmoved.delete(state.name);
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

  /** Resolves when all queued removals have finished. */
  async close(): Promise<void> {
    this.#closed = true;
    await this.#context.removals.run(() => Promise.resolve());
  }

  /** Attempts the rename. Returns the error if it is retriable, and throws LogOfflineError for any other failure. */
  async #tryMove({ name, path: from, directory }: LogState, to: string): Promise<LogOfflineError | undefined> {
    const { world, logger } = this.#context;
    try {
      if (this.#unmoved.has(name)) world.disk.rename(from, to);
      this.#unmoved.delete(name);
      this.#points.write(directory);
      await world.disk.syncDirectory(directory.path);
      return undefined;
    } catch (error) {
      const offline = asOffline(error, from);
      if (error instanceof DiskError && error.isResourceExhausted) {
        logger.warn({ path: from, code: error.code }, 'failed to rename the directory of a removed log; retrying');
        return offline;
      }
      directory.takeOffline(offline);
      throw offline;
    }
  }
}
