/**
 * Measures for how long the oldest operation on the metadata disk has been pending. It counts regular checks instead of
 * reading the clock, so that a pause of the whole process does not look like a slow disk. No timer runs while the disk
 * is idle.
 */
import type { Clock, Millis, Timer, Timers } from '@tidelog/base';

/** The reason why a node cannot use its metadata disk. */
export type DiskFault =
  | { readonly kind: 'stalled'; readonly stalledMs: Millis }
  | { readonly kind: 'full' | 'failed'; readonly detail: string; readonly remedy: string };

export interface DiskMonitorOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly intervalMs: Millis;
  readonly offsets: () => { readonly syncedOffset: number; readonly endOffset: number };
  /**
   * Called at each check that finds an operation which was already pending at the previous check. `stalledMs` is 0 if
   * the log is unsynced only because the event loop is slow.
   */
  readonly onStalled: (stalledMs: Millis) => void;
}

export class DiskMonitor {
  readonly #options: DiskMonitorOptions;
  /** The pending operations, oldest first, each with the first check after its start. */
  readonly #operations = new Map<Promise<unknown>, number>();
  /** The log end offset that a check found unsynced, and that check. */
  #unsynced: { readonly endOffset: number; readonly check: number } | undefined;
  #check = 0;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(options: DiskMonitorOptions) {
    this.#options = options;
  }

  get stalledMs(): Millis {
    const next = this.#check + 1;
    const oldest = Math.min(this.#operations.values().next().value ?? next, this.#stillUnsynced()?.check ?? next);
    return Math.max(0, this.#check - oldest) * this.#options.intervalMs;
  }

  /** Monitors the result of a disk call if it is a promise, and returns it. */
  watch<T>(result: T): T {
    if (!(result instanceof Promise)) return result;
    this.#operations.set(result, this.#check + 1);
    const forget = (): void => void this.#operations.delete(result);
    result.then(forget, forget);
    this.#schedule();
    return result;
  }

  /** Called when the log has accepted a batch, which it must now write and sync. */
  onAppend(): void {
    this.#schedule();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #schedule(): void {
    if (this.#isStopped || this.#timer !== undefined) return;
    const { clock, timers, intervalMs } = this.#options;
    const lateAt = clock.monotonic() + 1.25 * intervalMs;
    this.#timer = timers.after(intervalMs, () => this.#runCheck({ isLate: clock.monotonic() > lateAt }));
  }

  #runCheck({ isLate }: { readonly isLate: boolean }): void {
    const { syncedOffset, endOffset } = this.#options.offsets();
    // An operation takes several event loop iterations, so it is slow on an overloaded node even if the disk is fast.
    const check = isLate ? this.#check : ++this.#check;
    this.#timer = undefined;
    this.#unsynced = this.#stillUnsynced() ?? (syncedOffset < endOffset ? { endOffset, check } : undefined);
    if (this.#unsynced !== undefined || this.#operations.size > 0) this.#schedule();
    if (this.stalledMs > 0 || (isLate && this.#unsynced !== undefined)) this.#options.onStalled(this.stalledMs);
  }

  #stillUnsynced(): { readonly endOffset: number; readonly check: number } | undefined {
    const { syncedOffset, endOffset } = this.#options.offsets();
    const unsynced = this.#unsynced;
    return unsynced !== undefined && syncedOffset < Math.min(unsynced.endOffset, endOffset) ? unsynced : undefined;
  }
}
