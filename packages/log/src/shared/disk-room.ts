/**
 * How much room there is on the disk of a log directory. Whoever asks for the directory's status has it looked at (each
 * heartbeat does), and so has who writes as much as there was room for: no burst of writes fills it between two looks.
 * It rejects nothing: that is for the owners of the logs.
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
  /** log.min.free.space, which may change while the broker runs. */
  readonly minFreeSpace: () => readonly string[];
}

export class FreeSpaceMonitor {
  readonly #options: FreeSpaceMonitorOptions;
  #level: FreeSpaceLevel = 'normal';
  #writable = 0;

  constructor(options: FreeSpaceMonitorOptions) {
    this.#options = options;
  }

  get level(): FreeSpaceLevel {
    return this.#level;
  }

  /** Throws DiskError. */
  refresh(): DiskSpace {
    const { world, path, minFreeSpace } = this.#options;
    const space = world.disk.freeBytes(path);
    const facts = { free: space.usable, keep: minFreeBytes(minFreeSpace(), space.total) };
    const before = this.#level;
    this.#level = nextFreeSpaceLevel(before, facts);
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
      // A disk that does not answer fails where its files are written, which is what counts.
      if (!(error instanceof DiskError)) throw error;
    }
  }

  #logLevelChange(before: FreeSpaceLevel, { free, keep }: { readonly free: number; readonly keep: number }): void {
    const isNormal = this.#level === 'normal';
    if (isNormal === (before === 'normal')) return;
    const { logger, path: directory } = this.#options;
    const fields = { directory, freeBytes: free, keptBytes: Math.round(keep) };
    if (isNormal) logger.info(fields, 'there is room on the disk again: producers are served');
    else
      logger.warn(fields, 'the disk is nearly full (log.min.free.space): producers are rejected until there is room');
  }
}
