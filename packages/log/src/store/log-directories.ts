/**
 * The log directories of a store (`log.dirs`). Tracks their status and assigns each new log to the directory with the
 * fewest logs. It does not manage their files.
 */
import { isSamePath, zeroUuid, type Logger, type TopicPartition, type Uuid } from '@tidelog/base';
import type { CheckpointEntry } from '../core/recovery/checkpoint-text.ts';
import type { FreeSpaceLevel } from '../core/free-space.ts';
import { partitionDirectoryName } from '../core/segment-names.ts';
import { DirectoryHealth, type LogDirectory } from '../shared/directory-health.ts';
import { FreeSpaceMonitor } from '../shared/free-space-monitor.ts';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import type { LogStoreOptions } from './store-options.ts';

export interface DirectoryStatus extends LogDirectory {
  readonly offline: boolean;
  /** True if the directory is cordoned and receives no new logs. */
  readonly cordoned?: boolean;
  readonly error?: string;
  readonly freeSpace: FreeSpaceLevel;
  readonly totalBytes: number;
  readonly usableBytes: number;
}

const offlineStatus = { offline: true, freeSpace: 'normal', totalBytes: -1, usableBytes: -1 } as const;

export class LogDirectories {
  readonly all: readonly DirectoryHealth[];
  readonly #logger: Logger;
  readonly #unreadable: readonly DirectoryStatus[];
  readonly #offlineCallbacks: ((directory: DirectoryStatus) => void)[] = [];
  #minFreeSpace: readonly string[];

  constructor({ world, logger, logDirs, unreadableDirs = [], config }: LogStoreOptions) {
    this.#logger = logger;
    this.#minFreeSpace = config.minFreeSpace ?? [];
    const minFreeSpace = (): readonly string[] => this.#minFreeSpace;
    this.all = logDirs.map((directory) => {
      return new DirectoryHealth(
        directory,
        new FreeSpaceMonitor({ world, logger, path: directory.path, minFreeSpace }),
      );
    });
    const unreadable = { directoryId: zeroUuid, ...offlineStatus };
    this.#unreadable = unreadableDirs.map((directory) => ({ ...unreadable, ...directory }));
    for (const health of this.all) health.onOffline = (error) => this.#onOffline(health, error);
  }

  /** Returns the free space above log.min.free.space of each online directory for which it is limited and known. */
  spareSpace(): { readonly directoryId: Uuid; readonly bytes: number }[] {
    return this.forReplicas
      .filter(({ offline, freeSpace }) => offline === undefined && freeSpace.spareBytes < Infinity)
      .map(({ directoryId, freeSpace }) => ({ directoryId, bytes: freeSpace.spareBytes }));
  }

  /** Measures the free space of all online directories. */
  async refresh(): Promise<void> {
    await Promise.all(
      this.all.flatMap(({ offline, freeSpace }) => (offline === undefined ? [freeSpace.refresh()] : [])),
    );
  }

  /** Returns the last measured free space, and starts a new measurement. */
  statuses(): DirectoryStatus[] {
    return [...this.all.map((health) => this.#statusOf(health)), ...this.#unreadable];
  }

  /** The directories of `log.dirs`, without a separate `metadata.log.dir`. */
  get forReplicas(): readonly DirectoryHealth[] {
    return this.all.filter(({ explicitOnly }) => !explicitOnly);
  }

  get hasOffline(): boolean {
    return this.#unreadable.length > 0 || this.all.some(({ offline }) => offline !== undefined);
  }

  /** Returns true if the path is one of `log.dirs`, even if that directory is offline. */
  has(path: string): boolean {
    return [...this.forReplicas, ...this.#unreadable].some((directory) => isSamePath(directory.path, path));
  }

  onOffline(callback: (directory: DirectoryStatus) => void): void {
    this.#offlineCallbacks.push(callback);
  }

  /**
   * Returns the logs whose records were missing from a directory at startup, with the offsets that they had reached.
   * The caller must act on the loss, unless the store has the log intact, as it does after a crash during a move.
   */
  lostLogs(): CheckpointEntry[] {
    return this.all.flatMap(({ lostLogs }) => [...lostLogs.values()]);
  }

  /** Forgets the loss of a log. Until then, every restart finds the loss again. */
  forgetLostLog(log: TopicPartition): void {
    const name = partitionDirectoryName(log);
    for (const { lostLogs, staleCheckpointEntries } of this.all) {
      if (lostLogs.delete(name)) staleCheckpointEntries.add(name);
    }
  }

  /** Applies a new value of `log.min.free.space`. */
  setMinFreeSpace(amounts: readonly string[]): void {
    this.#minFreeSpace = amounts;
  }

  /**
   * Applies `cordoned.log.dirs` (KIP-1066): exactly these paths, or all for `*`, receive no new logs. Returns true if
   * the set of cordoned directories changed.
   */
  cordon(paths: readonly string[]): boolean {
    let isChange = false;
    for (const health of this.forReplicas) {
      const cordoned = paths.some((path) => path.trim() === '*' || isSamePath(path.trim(), health.path));
      if (cordoned !== health.cordoned) isChange = true;
      health.cordoned = cordoned;
    }
    return isChange;
  }

  /**
   * Returns the directory with the given ID, or else the online directory with the fewest logs. A nearly full
   * directory, or else a cordoned one, is the last resort, because the replica is already assigned to this broker.
   * Throws LogOfflineError.
   */
  pick(directoryId: Uuid | undefined): DirectoryHealth {
    const online = this.all.filter(
      (health) =>
        health.offline === undefined &&
        (directoryId === undefined ? !health.explicitOnly : health.directoryId === directoryId),
    );
    let best: DirectoryHealth | undefined;
    const uncordoned = online.filter(({ cordoned }) => !cordoned);
    const open = uncordoned.filter(({ freeSpace }) => freeSpace.level === 'normal');
    for (const health of [open, uncordoned].find(({ length }) => length > 0) ?? online) {
      if (best === undefined || health.logCount < best.logCount) best = health;
    }
    if (best !== undefined) return best;
    const wanted = directoryId === undefined ? 'every log directory' : `log directory ${directoryId}`;
    const cause = this.all.find((health) => health.directoryId === directoryId)?.offline;
    throw new LogOfflineError(cause?.message ?? `${wanted} is offline or unknown`, {
      path: this.all[0]?.path ?? '',
      cause,
    });
  }

  #statusOf(health: DirectoryHealth): DirectoryStatus {
    const { path, directoryId, offline, cordoned, freeSpace } = health;
    if (offline !== undefined) return { path, directoryId, cordoned, error: offline.message, ...offlineStatus };
    void freeSpace.refresh();
    const { total, usable } = freeSpace.space;
    return {
      path,
      directoryId,
      cordoned,
      offline: false,
      freeSpace: freeSpace.level,
      totalBytes: total,
      usableBytes: usable,
    };
  }

  #onOffline(health: DirectoryHealth, error: LogOfflineError): void {
    this.#logger.error({ directory: health.path, path: error.path }, `log directory offline: ${error.message}`);
    for (const callback of this.#offlineCallbacks) callback(this.#statusOf(health));
  }
}
