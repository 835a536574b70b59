/**
 * The directories of a store (`log.dirs`): which are there, which have failed, and where a new log goes, which is the
 * one with the fewest. Owns no file of theirs.
 */
import { zeroUuid, type Logger, type Uuid } from '@tidelog/core';
import type { Room } from '../core/free-space.ts';
import { DirectoryHealth, type LogDirectory } from '../shared/directory-health.ts';
import { DiskRoom } from '../shared/disk-room.ts';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import type { LogStoreOptions } from './store-options.ts';

export interface DirectoryStatus extends LogDirectory {
  readonly offline: boolean;
  /** It gets no new logs. */
  readonly cordoned?: boolean;
  readonly error?: string;
  readonly room: Room;
  readonly totalBytes: number;
  readonly usableBytes: number;
}

const ofOffline = { offline: true, room: 'ample', totalBytes: -1, usableBytes: -1 } as const;

export class LogDirectories {
  readonly all: readonly DirectoryHealth[];
  readonly #logger: Logger;
  readonly #unreadable: readonly DirectoryStatus[];
  readonly #offlineCallbacks: ((directory: DirectoryStatus) => void)[] = [];
  #amountsToKeep: readonly string[];

  constructor({ world, logger, logDirs, unreadableDirs = [], config }: LogStoreOptions) {
    this.#logger = logger;
    this.#amountsToKeep = config.amountsToKeep ?? [];
    const amountsToKeep = (): readonly string[] => this.#amountsToKeep;
    this.all = logDirs.map((directory) => {
      return new DirectoryHealth(directory, new DiskRoom({ world, logger, path: directory.path, amountsToKeep }));
    });
    const unreadable = { directoryId: zeroUuid, ...ofOffline };
    this.#unreadable = unreadableDirs.map((directory) => ({ ...unreadable, ...directory }));
    for (const health of this.all) health.onOffline = (error) => this.#onOffline(health, error);
  }

  statuses(): DirectoryStatus[] {
    return [...this.all.map((health) => this.#statusOf(health)), ...this.#unreadable];
  }

  onOffline(callback: (directory: DirectoryStatus) => void): void {
    this.#offlineCallbacks.push(callback);
  }

  /** `log.min.free.space` has changed. */
  keepFree(amounts: readonly string[]): void {
    this.#amountsToKeep = amounts;
  }

  /**
   * `cordoned.log.dirs` (KIP-1066): only these paths, or with `*` all, get no new logs from now on. Answers whether
   * that is a change.
   */
  cordon(paths: readonly string[]): boolean {
    const named = new Set(paths.map((path) => path.trim()));
    let isChange = false;
    for (const health of this.all) {
      const cordoned = named.has('*') || named.has(health.path);
      if (cordoned !== health.cordoned) isChange = true;
      health.cordoned = cordoned;
    }
    return isChange;
  }

  /**
   * The directory of that id, or the online one with the fewest logs; a cordoned or nearly full one where there is no
   * other, for the replica is assigned to this broker already. Throws LogOfflineError.
   */
  pick(directoryId: Uuid | undefined): DirectoryHealth {
    const online = this.all.filter(
      (health) =>
        health.offline === undefined &&
        (directoryId === undefined ? !health.onlyByName : health.directoryId === directoryId),
    );
    let best: DirectoryHealth | undefined;
    const open = online.filter(({ cordoned, room }) => !cordoned && room.now === 'ample');
    for (const health of open.length > 0 ? open : online) {
      if (best === undefined || health.logCount < best.logCount) best = health;
    }
    if (best !== undefined) return best;
    const wanted = directoryId === undefined ? 'any log directory' : `log directory ${directoryId}`;
    throw new LogOfflineError(`${wanted} is offline or unknown`, { path: this.all[0]?.path ?? '' });
  }

  #statusOf(health: DirectoryHealth): DirectoryStatus {
    const { path, directoryId, offline, cordoned, room } = health;
    if (offline !== undefined) return { path, directoryId, cordoned, error: offline.message, ...ofOffline };
    const { total, usable } = room.look();
    return { path, directoryId, cordoned, offline: false, room: room.now, totalBytes: total, usableBytes: usable };
  }

  #onOffline(health: DirectoryHealth, error: LogOfflineError): void {
    this.#logger.error({ directory: health.path, path: error.path }, `log directory offline: ${error.message}`);
    for (const callback of this.#offlineCallbacks) callback(this.#statusOf(health));
  }
}
