/** What the logs of one directory share: whether its disk works, and how it is written to. */
import type { DiskError, Millis, Uuid } from '@tidelog/core';
import type { FreeSpaceMonitor } from './disk-room.ts';
import { LogOfflineError } from './log-offline-error.ts';

export interface LogDirectory {
  readonly path: string;
  readonly directoryId: Uuid;
  /** Takes only logs that name it: a metadata.log.dir of its own holds no partitions. */
  readonly explicitOnly?: boolean;
}

/** A synchronous write that takes longer sends its directory over to asynchronous ones. */
const slowWriteMs: Millis = 20;
/** Asynchronous writes in a row that must have been quick before a directory is written to on the loop again. */
const quickWritesToRecover = 16;
/** A large write may take longer: 200 MB a second is no stall. */
const slowBytesPerMs = 200_000;

/**
 * One log directory as its logs see it: whether it still works, and whether it is slow.
 *
 *   quick ──a write on the loop takes longer than slowWriteMs──▶ slow ──16 quick asynchronous writes──▶ quick
 *   either ──an error that is not lack of room──▶ offline (for good: only a restart brings it back)
 */
export class DirectoryHealth {
  readonly path: string;
  readonly directoryId: Uuid;
  readonly explicitOnly: boolean;
  /** Of the disk that it is on. */
  readonly freeSpace: FreeSpaceMonitor;
  onOffline: ((error: LogOfflineError) => void) | undefined;
  /** It gets no new logs. */
  cordoned = false;
  /** How many logs of the store are in it. */
  logCount = 0;
  /** Logs that the checkpoints on disk may speak of and that are not there any more. */
  readonly staleCheckpointEntries = new Set<string>();
  /** Resolves once the directory's checkpoints say what holds now. Rejects with DiskError. */
  saveCheckpoints: (() => Promise<void>) | undefined;
  #offline: LogOfflineError | undefined;
  #slow = false;
  #quickWrites = 0;

  constructor({ path, directoryId, explicitOnly = false }: LogDirectory, freeSpace: FreeSpaceMonitor) {
    this.path = path;
    this.freeSpace = freeSpace;
    this.directoryId = directoryId;
    this.explicitOnly = explicitOnly;
  }

  get offline(): LogOfflineError | undefined {
    return this.#offline;
  }

  get slow(): boolean {
    return this.#slow;
  }

  takeOffline(error: LogOfflineError): void {
    if (this.#offline !== undefined) return;
    this.#offline = error;
    this.onOffline?.(error);
  }

  /** Takes note of how long a write took; true when that changes how writes are done. */
  recordWriteLatency(tookMs: Millis, bytes: number): boolean {
    this.freeSpace.onWritten(bytes);
    const limitMs = slowWriteMs + bytes / slowBytesPerMs;
    if (!this.#slow) {
      this.#slow = tookMs > limitMs;
      this.#quickWrites = 0;
      return this.#slow;
    }
    this.#quickWrites = tookMs > limitMs / 2 ? 0 : this.#quickWrites + 1;
    if (this.#quickWrites >= quickWritesToRecover) this.#slow = false;
    return !this.#slow;
  }
}

export function toOfflineError(error: DiskError, doing: string): LogOfflineError {
  return new LogOfflineError(`${doing} ${error.path} failed: ${error.code}`, { path: error.path, cause: error });
}
