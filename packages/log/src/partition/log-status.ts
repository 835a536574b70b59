/**
 * Tracks whether a log can be used, and notifies the log's owner of failures.
 *
 *   online ──the log or its directory fails──▶ offline (until the broker restarts)
 *   either ──closed or deleted──▶ closed
 *
 * Corruption in data that was valid when it was written does not take the log offline. Reading that data fails, but the
 * files are unchanged and the rest of the log stays available.
 */
import { assert } from '@tidelog/base';
import type { DirectoryHealth } from '../shared/directory-health.ts';
import type { LogContext } from '../shared/log-context.ts';
import type { CorruptLogError, LogOfflineError } from '../shared/log-offline-error.ts';

/** The parts of the log's state that LogStatus needs. */
interface StatusHost {
  readonly name: string;
  readonly context: LogContext;
  readonly directory: DirectoryHealth;
}

export interface StatusListener {
  /** Called when an operation of this log takes it offline. It is not called when another log fails the directory. */
  onFailure(error: LogOfflineError): void;
  /** Called each time an operation encounters corrupt data. */
  onCorruption(error: CorruptLogError): void;
}

/** An offset gap that recovery has found before the last batch, whose base offset may be corrupt. */
interface TrailingGap {
  readonly error: CorruptLogError;
  readonly from: number;
  readonly logEndOffset: number;
  readonly view: { readonly isTruncated: boolean };
}

export class LogStatus {
  readonly #log: StatusHost;
  #listener: StatusListener | undefined;
  #isClosed = false;
  #failure: LogOfflineError | undefined;
  #corruption: CorruptLogError | undefined;
  #hasLostSegments = false;
  #trailingGap: TrailingGap | undefined;

  constructor(log: StatusHost) {
    this.#log = log;
  }

  /** True once the log is closed or deleted. Operations in flight must not touch its files afterward. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The error that took the log or its directory offline. */
  get offline(): LogOfflineError | undefined {
    return this.#failure ?? this.#log.directory.offline;
  }

  /** True if the log is neither closed nor offline. */
  get isOnline(): boolean {
    return !this.#isClosed && this.offline === undefined;
  }

  /** True if this log went offline by itself rather than with its directory. */
  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  /** The last corruption found. */
  get corruption(): CorruptLogError | undefined {
    return this.#corruption;
  }

  /** True if the log had no segment at startup, and has not been restarted at another offset since. */
  get hasLostSegments(): boolean {
    return this.#hasLostSegments;
  }

  listen(listener: StatusListener): void {
    assert(this.#listener === undefined, 'a log has only one status listener');
    this.#listener = listener;
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Takes only this log offline. Does nothing if it is already offline, so that the first cause is reported. */
  fail(error: LogOfflineError): void {
    if (this.offline !== undefined) return;
    this.#failure = error;
    this.#listener?.onFailure(error);
  }

  /** Takes a directory offline that the log is in, or was in when it was closed. */
  failDirectory(directory: DirectoryHealth, error: LogOfflineError): void {
    assert(this.#isClosed || directory === this.#log.directory, 'a log can only fail with its own directory');
    directory.takeOffline(error);
    this.#listener?.onFailure(error);
  }

  reportCorruption(error: CorruptLogError): void {
    const { path, position } = error;
    const isKnown = this.#corruption?.path === path && this.#corruption.position === position;
    this.#corruption = error;
    if (!isKnown) this.#log.context.logger.error({ log: this.#log.name, path, position }, error.message);
    this.#listener?.onCorruption(error);
  }

  /** Returns the log end offset, or the start of the trailing gap if the log still ends with the batch after it. */
  confirmedEnd(logEndOffset: number): number {
    const gap = this.#trailingGap;
    return gap?.logEndOffset === logEndOffset && !gap.view.isTruncated ? gap.from : logEndOffset;
  }

  onTrailingGap(gap: TrailingGap): void {
    this.#trailingGap = gap;
  }

  /** Reports the trailing gap as corruption, because a leader cannot fetch the last batch again as a follower does. */
  onLeading(logEndOffset: number): void {
    const error = this.confirmedEnd(logEndOffset) < logEndOffset ? this.#trailingGap?.error : undefined;
    this.#trailingGap = undefined;
    if (error !== undefined) this.reportCorruption(error);
  }

  onSegmentsLost(): void {
    assert(this.#listener === undefined, 'lost segments are detected only while the log is loading');
    this.#hasLostSegments = true;
  }

  /** A log with a hole is marked as corrupt only to have it replaced, which its restart has done. */
  onRestarted({ hadHole = false }: { readonly hadHole?: boolean } = {}): void {
    assert(!this.#isClosed, 'cannot restart a closed log');
    if (hadHole) this.#corruption = undefined;
    this.#hasLostSegments = false;
  }
}
