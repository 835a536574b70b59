/** The state that the logs in one directory share: whether the disk is online, and whether writes are synchronous. */
import type { Disk, DiskError, Millis, Uuid } from '@tidelog/base';
import type { CheckpointEntry } from '../core/recovery/checkpoint-text.ts';
import type { FreeSpaceMonitor } from './free-space-monitor.ts';
import { LogOfflineError } from './log-offline-error.ts';
import { PendingReads } from '../segment/pending-reads.ts';
import { Semaphore } from './semaphore.ts';

export interface LogDirectory {
  readonly path: string;
  readonly directoryId: Uuid;
  /** If true, only logs that request this directory are placed in it. Used for a separate metadata.log.dir. */
  readonly explicitOnly?: boolean;
}

/** A synchronous write that takes longer than this has stalled, on the disk or because the process was descheduled. */
const slowWriteMs: Millis = 20;
/**
 * A stall adds `factor` times its duration to a debt that time pays off, so the debt grows only while stalls take more
 * than a quarter of the time. `maxMs` limits the effect of a suspended process.
 */
const debt = { factor: 4, toleratedMs: 600, maxMs: 30_000 } as const;
/** The shortest stall that exceeds the tolerated debt by itself. */
const longStallMs: Millis = debt.toleratedMs / (debt.factor - 1);
/**
 * A large write gets extra time in proportion to its size, so that a disk that writes 200 MB/s does not count as slow.
 */
const slowBytesPerMs = 200_000;
const maxConcurrentOpens = 16;
const maxConcurrentLookups = 8;

/**
 * The health of one log directory: whether it is online, and whether it is slow.
 *
 *   fast ──stalled writes exceed the tolerated debt──▶ slow ──a faster write after the debt is paid──▶ fast
 *   either ──a disk error other than resource exhaustion──▶ offline (until the broker restarts)
 */
export class DirectoryHealth {
  readonly path: string;
  readonly directoryId: Uuid;
  readonly explicitOnly: boolean;
  /** Tracks the free space on the directory's disk. */
  readonly freeSpace: FreeSpaceMonitor;
  readonly reads: PendingReads = new PendingReads();
  /**
   * A read of batches allocates its buffer only once it has a slot, so that waiting reads take little memory. A disk
   * gets at most half of the 16 threads, so more slots would not make it faster.
   */
  readonly readSlots = { normal: new Semaphore(8), low: new Semaphore(8) } as const;
  /** Limits the files that logs open at once. Otherwise a failover could take one more descriptor for every log. */
  readonly openFiles: Semaphore = new Semaphore(maxConcurrentOpens);
  /** Serializes the removals of segments and logs, so that they do not take the disk's whole share of threads. */
  readonly removals: Semaphore = new Semaphore(1);
  /** Limits concurrent timestamp lookups. Each reads 1 MiB at a time, and one request may cover every partition. */
  readonly lookups: Semaphore = new Semaphore(maxConcurrentLookups);
  /** Lets one of those lookups at a time hold the decompressed records of a batch. */
  readonly recordScans: Semaphore = new Semaphore(1);
  onOffline: ((error: LogOfflineError) => void) | undefined;
  /** True if the directory is cordoned and receives no new logs. */
  cordoned = false;
  /** The number of logs in this directory. */
  logCount = 0;
  /** The names of removed logs that may still have entries in the checkpoint files. */
  readonly staleCheckpointEntries = new Set<string>();
  /**
   * The logs whose records were missing at startup, by name, with the offset that they had reached. They stay in the
   * high watermark checkpoint until the controller knows of them, so that another restart does not hide the loss.
   */
  readonly lostLogs = new Map<string, CheckpointEntry>();
  /** Writes the directory's current checkpoints and resolves when they are durable. Rejects with DiskError. */
  saveCheckpoints: (() => Promise<void>) | undefined;
  #offline: LogOfflineError | undefined;
  #hadSyncedEpoch = false;
  #slow = false;
  #debtPaidAt: Millis = 0;
  /** The duration of the latest synchronous write that stalled. */
  #lastStallMs: Millis = 0;
  #pendingBytes = 0;
  #deletedBytes = 0;

  constructor({ path, directoryId, explicitOnly = false }: LogDirectory, freeSpace: FreeSpaceMonitor) {
    this.path = path;
    this.freeSpace = freeSpace;
    this.directoryId = directoryId;
    this.explicitOnly = explicitOnly;
  }

  get offline(): LogOfflineError | undefined {
    return this.#offline;
  }

  /** True if the previous process left `.synced-epoch`, even if recovery has removed it since. */
  get hadSyncedEpoch(): boolean {
    return this.#hadSyncedEpoch;
  }

  onOpened(found: { readonly hadSyncedEpoch: boolean }): void {
    this.#hadSyncedEpoch = found.hadSyncedEpoch;
  }

  get slow(): boolean {
    return this.#slow;
  }

  /** The bytes that the logs of this directory have accepted but not yet written. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  addPendingBytes(change: number): void {
    this.#pendingBytes += change;
  }

  /** The size of the deleted logs whose space is not free yet. */
  get deletedBytes(): number {
    return this.#deletedBytes;
  }

  addDeletedBytes(change: number): void {
    this.#deletedBytes += change;
  }

  /** Takes the directory offline because of an error that occurred while `doing` something to a file. */
  onDiskError(error: DiskError, doing: string): void {
    this.takeOffline(toOfflineError(error, doing));
  }

  takeOffline(error: LogOfflineError): void {
    if (this.#offline !== undefined) return;
    this.#offline = error;
    this.onOffline?.(error);
  }

  /** Records a synchronous write. Returns true if the directory switched to asynchronous writes. */
  onSyncWrite(start: Millis, now: Millis, bytes: number): boolean {
    if (now - start <= slowWriteMs + bytes / slowBytesPerMs) return false;
    this.#lastStallMs = now - start;
    this.#debtPaidAt = Math.min(Math.max(this.#debtPaidAt, start) + debt.factor * this.#lastStallMs, now + debt.maxMs);
    this.#slow = this.#debtPaidAt - now > debt.toleratedMs;
    return this.#slow;
  }

  /** Records an asynchronous write, which can prolong that mode but never start it. Returns true if the mode ended. */
  onAsyncWrite(start: Millis, now: Millis, disk: Disk): boolean {
    if (!this.#slow) return false;
    const stallMs = Math.min(now - start, disk.maxStallMs?.(this.path) ?? Infinity, debt.maxMs);
    if (stallMs > longStallMs) this.#debtPaidAt = Math.max(this.#debtPaidAt, now + stallMs);
    // The limit is relative, because an asynchronous write also waits for the event loop.
    this.#slow = now < this.#debtPaidAt || stallMs > Math.max(slowWriteMs, this.#lastStallMs / 2);
    return !this.#slow;
  }
}

export function toOfflineError(error: DiskError, doing: string): LogOfflineError {
  return new LogOfflineError(`${doing} ${error.path} failed: ${error.code}`, { path: error.path, cause: error });
}
