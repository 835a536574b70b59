/**
 * Monitors the free space on the disk of a log directory. The value is refreshed on every status query, which includes
 * each heartbeat. It is also refreshed when enough bytes were written to reach the next threshold, so a burst of writes
 * cannot fill the disk unnoticed. The owners of the logs decide whether to reject writes.
 */
import { DiskError, type Logger, type World } from '@tidelog/core';
import { minFreeBytes, bytesUntilNextLevel, nextFreeSpaceLevel, type FreeSpaceLevel } from '../core/free-space.ts';

export interface DiskSpace {
  readonly total: number;
  readonly usable: number;
}

export interface FreeSpaceMonitorOptions {
  readonly world: Pick<World, 'disk'>;
  readonly logger: Logger;
  readonly path: string;
  /** Returns the current value of log.min.free.space, which is a dynamic config. */
  readonly minFreeSpace: () => readonly string[];
}

export class FreeSpaceMonitor {
  readonly #options: FreeSpaceMonitorOptions;
  #level: FreeSpaceLevel = 'normal';
  #writable = 0;
  #isFilling = false;

  constructor(options: FreeSpaceMonitorOptions) {
    this.#options = options;
  }

  get level(): FreeSpaceLevel {
    return this.#level;
  }

  /** True if less than twice the minimum is free, so that deleting data now can avoid rejected writes. */
  get isFilling(): boolean {
    return this.#isFilling;
  }

  /** Queries the disk's free space and updates the level. Throws DiskError. */
  refresh(): DiskSpace {
    const { world, path, minFreeSpace } = this.#options;
    const space = world.disk.freeBytes(path);
    const facts = { free: space.usable, keep: minFreeBytes(minFreeSpace(), space.total) };
    const before = this.#level;
    this.#level = nextFreeSpaceLevel(before, facts);
    this.#isFilling = facts.free < 2 * facts.keep;
    this.#writable = bytesUntilNextLevel(this.#level, facts);
    this.#logLevelChange(before, facts);
    return space;
  }

  onWritten(bytes: number): void {
    this.#writable -= bytes;
    if (this.#writable >= 0) return;
    try {
      this.refresh();
    } catch (error) {
      // Ignore the error: if the disk has failed, the next write reports it.
      if (!(error instanceof DiskError)) throw error;
    }
  }

  #logLevelChange(before: FreeSpaceLevel, { free, keep }: { readonly free: number; readonly keep: number }): void {
    const isNormal = this.#level === 'normal';
    if (isNormal === (before === 'normal')) return;
    const { logger, path: directory } = this.#options;
    const fields = { directory, freeBytes: free, keptBytes: Math.round(keep) };
    if (isNormal) logger.info(fields, 'free disk space has recovered; accepting produce requests again');
    else
      logger.warn(
        fields,
        'the disk is nearly full (log.min.free.space); rejecting produce requests until space is freed',
      );
  }
}
