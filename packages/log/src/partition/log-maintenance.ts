/**
 * Decides which background activities may work on a log at the same time, and owns the cleaner's progress.
 *
 *   requested   while cleaning                         while moving   while uploading
 *   clean       rejected                               rejected       rejected
 *   move        interrupts the cleaning, then starts   rejected       starts
 *   upload      rejected                               starts         starts
 *
 * A cleaning replaces segments, whereas a move to another log directory and an upload that replaces the whole remote
 * log need the segments of a single cleaning.
 */
import { assert } from '@tidelog/base';
import type { LogObserver } from '../core/outcomes.ts';

export type Activity = 'clean' | 'move' | 'upload';

const conflicts: Readonly<Record<Activity, readonly Activity[]>> = {
  clean: ['clean', 'move', 'upload'],
  move: ['clean', 'move'],
  upload: ['clean'],
};

/** The state of replication that the cleaner depends on. See `LogObserver`. */
type ReplicationState = Required<Pick<LogObserver, 'retainTombstonesFrom' | 'isCatchingUp'>>;

export class LogMaintenance {
  readonly #running: Record<Activity, number> = { clean: 0, move: 0, upload: 0 };
  /** Starts the move that waits for the cleaning to end. */
  #startMove: (() => void) | undefined;
  #interruption: AbortController | undefined;
  #cleanPoint: number | undefined;
  #resumableFrom = 0;
  #uncleanable: string | undefined;
  #replication: ReplicationState | undefined;
  #reservedBytes = 0;

  /** See `PartitionLog.reservedBytes`. */
  get reservedBytes(): number {
    return this.#reservedBytes;
  }

  reserve(bytes: number): void {
    this.#reservedBytes = bytes;
  }

  get isCleaning(): boolean {
    return this.#running.clean > 0;
  }

  /** True if the cleaning must stop, because a move waits for it. */
  get isCleaningInterrupted(): boolean {
    return this.#startMove !== undefined;
  }

  /** Aborts when a move starts to wait for the cleaning, so that a throttled cleaner can stop sleeping. */
  get cleaningInterruption(): AbortSignal {
    this.#interruption ??= new AbortController();
    return this.#interruption.signal;
  }

  /** The offset where the last compaction ended. The log has no duplicate keys below it. */
  get cleanPoint(): number | undefined {
    return this.#cleanPoint;
  }

  /**
   * The offset from which the log is known to have every tombstone and transaction marker that no later record
   * supersedes, and the exact start of every leader epoch. It never decreases.
   */
  get resumableFrom(): number {
    return this.#resumableFrom;
  }

  /** The reason why the cleaner skips this log until the next restart. */
  get uncleanable(): string | undefined {
    return this.#uncleanable;
  }

  /** The offset from which compaction must keep expired tombstones and transaction markers. */
  get retainTombstonesFrom(): number {
    return this.#replication?.retainTombstonesFrom() ?? Infinity;
  }

  /** True while the replica is outside the ISR. */
  get isCatchingUp(): boolean {
    return this.#replication?.isCatchingUp() ?? false;
  }

  canStart(activity: Activity): boolean {
    return conflicts[activity].every((other) => this.#running[other] === 0);
  }

  /** Starts an activity, which lasts until the result is disposed. The caller must have ruled out a conflict. */
  acquire(activity: Activity): Disposable {
    assert(this.canStart(activity), () => `cannot ${activity} the log during ${JSON.stringify(this.#running)}`);
    this.#running[activity]++;
    return { [Symbol.dispose]: () => this.#release(activity) };
  }

  /** Starts a move as soon as the cleaning, if any, has stopped. Resolves to undefined if the signal aborts first. */
  acquireForMove(signal: AbortSignal): Promise<Disposable | undefined> {
    assert(this.#startMove === undefined, 'another move already waits for the cleaning of the log');
    if (signal.aborted) return Promise.resolve(undefined);
    if (!this.isCleaning) return Promise.resolve(this.acquire('move'));
    return new Promise((resolve) => {
      const settle = (move: Disposable | undefined): void => {
        this.#startMove = this.#interruption = undefined;
        signal.removeEventListener('abort', onAbort);
        resolve(move);
      };
      const onAbort = (): void => settle(undefined);
      signal.addEventListener('abort', onAbort);
      this.#startMove = () => settle(this.acquire('move'));
      this.#interruption ??= new AbortController();
      this.#interruption.abort();
    });
  }

  /** Sets the source of `retainTombstonesFrom` and `isCatchingUp`. */
  observe(replication: ReplicationState): void {
    assert(this.#replication === undefined, 'the replication state of the log is already set');
    this.#replication = replication;
  }

  /** Restores the clean point from the cleaner checkpoint at startup. */
  onLoaded(cleanPoint: number): void {
    assert(this.#cleanPoint === undefined, 'the clean point is already loaded');
    this.#cleanPoint = cleanPoint;
  }

  onCleaned(cleanPoint: number): void {
    assert(this.isCleaning, 'only a running cleaning can advance the clean point');
    this.#cleanPoint = cleanPoint;
  }

  /** Raises `resumableFrom`. Call it before a reader can see the log without the records. */
  mayLackTombstonesBelow(offset: number): void {
    this.#resumableFrom = Math.max(this.#resumableFrom, offset);
  }

  markUncleanable(reason: string): void {
    assert(this.isCleaning, 'only a running cleaning can mark the log as uncleanable');
    this.#uncleanable = reason;
  }

  /** Lowers the clean point, because the records from the offset on will be rewritten. */
  onTruncated(offset: number): void {
    if (this.#cleanPoint !== undefined && this.#cleanPoint > offset) this.#cleanPoint = offset;
  }

  #release(activity: Activity): void {
    assert(this.#running[activity] > 0, () => `the activity "${activity}" ended more often than it started`);
    this.#running[activity]--;
    if (activity !== 'clean') return;
    this.#interruption = undefined;
    // The move starts synchronously, so that no other cleaning can start first.
    this.#startMove?.();
  }
}
