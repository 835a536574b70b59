/** A segment's .log file. The journal adds these methods to the files of the logs that it serves. */
import type { DiskFile } from '@tidelog/base';

export interface SyncListener {
  /** The sync covers the bytes that are written by now. This is not called if the sync cannot start. */
  onSyncStarted(): void;
  /** If `isDurable` is false, the listener must call `sync`, which reports any error. */
  onSyncEnded(isDurable: boolean): void;
}

export interface SegmentFile extends DiskFile {
  /** Like `write`, but a process crash can lose the bytes until the next sync. Returns true if that is the case. */
  writeBeforeSync?(pieces: readonly Uint8Array[], position: number): boolean;
  /** Like `sync`, but without a promise. Returns false if the caller must use `sync`. */
  syncThen?(listener: SyncListener): boolean;
  /** Completes a file that gets no more appends, and frees its reserved space. Rejects with DiskError. */
  seal?(): Promise<void>;
}
