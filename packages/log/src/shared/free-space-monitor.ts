/**
 * Monitors the free space on the disk of a log directory. The value is refreshed after every status query, which
 * includes each heartbeat. It is also refreshed when enough bytes were written to reach the next threshold, so a
 * burst of writes cannot fill the disk unnoticed. The owners of the logs decide whether to reject writes.
 */
import { DiskError, type Logger, type Millis, type VolumeSpace, type World } from '@tidelog/base';
import {
  bytesUntilNextLevel,
  copyableBytes,
  minFreeBytes,
  nextFreeSpaceLevel,
  type FreeSpaceLevel,
} from '../core/free-space.ts';

/** An operator frees a disk in several steps, and the first one often ends `isFilling`. */
const cleanupPeriodMs: Millis = 600_000;

export interface FreeSpaceMonitorOptions {
  readonly world: Pick<World, 'disk' | 'clock'>;
  readonly logger: Logger;
  readonly path: string;
  /** Returns the current value of log.min.free.space, which is a dynamic config. */
  readonly minFreeSpace: () => readonly string[];
}

export class FreeSpaceMonitor {
  readonly #options: FreeSpaceMonitorOptions;
  #level: FreeSpaceLevel = 'normal';
  #writable = 0;
  #headroom = Infinity;
  #isFilling = false;
  #lastFillingAt: Millis = -Infinity;
  #copyableBytes = Infinity;
  #space: VolumeSpace = { total: -1, usable: -1 };
  #query: Promise<void> | undefined;

  constructor(options: FreeSpaceMonitorOptions) {
    this.#options = options;
  }

  get level(): FreeSpaceLevel {
    return this.#level;
  }

  /** True if less than twice the minimum is free, or 1% without a minimum. Deleting data is then urgent. */
  get isFilling(): boolean {
    return this.#isFilling;
  }

  /** True while `isFilling` and for ten minutes afterward. Deletions then skip their usual delays. */
  get wasFillingRecently(): boolean {
    return this.#isFilling || this.#options.world.clock.monotonic() - this.#lastFillingAt < cleanupPeriodMs;
  }

  /** The bytes by which the free space exceeded twice the minimum at the last query. It can be negative. */
  get headroom(): number {
    return this.#headroom;
  }

  /** The size of a segment that the cleaner can still copy after replication has stopped for lack of space. */
  get copyableBytes(): number {
    return this.#copyableBytes;
  }

  /** How many bytes can be written before the minimum is reached. Infinity if it is 0 or the free space is unknown. */
  get spareBytes(): number {
    if (this.#level !== 'normal') return 0;
    return this.#space.usable < 0 ? Infinity : Math.max(0, Math.floor(this.#writable));
  }

  /** The result of the last successful query. Both values are -1 before the first one. */
  get space(): VolumeSpace {
    return this.#space;
  }

  /** Queries the disk's free space and updates the level. If a query is in flight, it waits for that one instead. */
  refresh(): Promise<void> {
    return (this.#query ??= this.#measure().finally(() => (this.#query = undefined)));
  }

  onWritten(bytes: number): void {
    this.#writable -= bytes;
    if (this.#writable < 0) void this.refresh();
  }

  async #measure(): Promise<void> {
    const { world, path, minFreeSpace } = this.#options;
    const writableBefore = this.#writable;
    try {
      this.#space = await world.disk.freeBytesAsync(path);
    } catch (error) {
      // Ignore the error: if the disk has failed, the next write reports it.
      if (error instanceof DiskError) return;
      throw error;
    }
    const facts = { free: this.#space.usable, keep: minFreeBytes(minFreeSpace(), this.#space.total) };
    const before = this.#level;
    this.#level = nextFreeSpaceLevel(before, facts);
    this.#headroom = facts.free - 2 * facts.keep;
    this.#isFilling = facts.keep > 0 ? this.#headroom < 0 : facts.free < this.#space.total / 100;
    if (this.#isFilling) this.#lastFillingAt = world.clock.monotonic();
    this.#copyableBytes = copyableBytes(facts.keep, this.#space.total);
    // The result may not include the bytes that were written during the query.
    const writtenSince = Number.isFinite(writableBefore) ? writableBefore - this.#writable : 0;
    this.#writable = bytesUntilNextLevel(this.#level, facts) - writtenSince;
    this.#logLevelChange(before, facts);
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
