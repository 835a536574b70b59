/**
 * Runs the downloads that readers wait for. A download belongs to no reader: it continues after the fetch that started
 * it has expired, and all readers of the same data share it. A failure is remembered briefly, which both reports it to
 * the readers and spaces out the retries.
 */
import { BucketError, type Clock, type Deadlines, type Millis } from '@tidelog/base';

/** The remote part of one partition. */
export interface ReadSource {
  /** The key of the committed manifest. */
  readonly manifest: string;
  /** Returns true if reads treat the lost records of a missing or corrupt object as a gap in the offsets. */
  readonly skips?: (fault: BucketError) => boolean;
  /** Called for each failed download that a read of this partition has started. */
  onFailure(error: BucketError): void;
}

export interface ReadWaiter {
  /** Called once when the read should be repeated. The repeated read can miss again. */
  wake(): void;
}

export interface ReadContext {
  readonly log: ReadSource;
  /** Undefined for read-ahead. */
  readonly waiter: ReadWaiter | undefined;
}

/** The result of a read whose data is not in memory. */
export class Miss {
  /** Set if an object is missing or corrupt. Otherwise the reader is woken later, also during an outage. */
  readonly fault: BucketError | undefined;

  constructor(fault?: BucketError) {
    this.fault = fault;
  }
}

/** Returns true if a read continues after the records that the result stands for. */
export function isSkipped(result: unknown, { log }: ReadContext): boolean {
  return result instanceof Miss && result.fault !== undefined && log.skips?.(result.fault) === true;
}

export interface LoadState {
  /** When a reader last requested the data. */
  readonly requestedAt: Millis;
}

interface Load extends LoadState {
  requestedAt: Millis;
  readonly waiters: Set<ReadWaiter>;
  /** When the load started or last released its waiters. */
  releasedAt: Millis;
  readonly itemCount: number;
  fault?: BucketError;
  /** When a reader that skips lost records last requested the data. */
  skippedAt?: Millis;
}

const retryAfterOutageMs: Millis = 1000;
const retryAfterFaultMs: Millis = 5000;
/**
 * A slow load wakes its waiters at this interval, and only those of fetches that are still waiting return. A client
 * without a fetch session would otherwise add a waiter with every request for as long as the bucket hangs.
 */
const releaseWaitersMs: Millis = 5000;

export class PendingLoads {
  readonly #clock: Clock;
  readonly #deadlines: Deadlines;
  readonly #loads = new Map<string, Load>();

  constructor(clock: Clock, deadlines: Deadlines) {
    this.#clock = clock;
    this.#deadlines = deadlines;
  }

  has(id: string): boolean {
    return this.#loads.has(id);
  }

  /** Starts `run`, which puts the items `ids` into a cache, unless the first of them is already being loaded. */
  request(ids: readonly string[], { log, waiter }: ReadContext, run: (state: LoadState) => Promise<unknown>): Miss {
    const known = this.#loads.get(ids[0] ?? '');
    // The fault of a load with several items may belong to another item, so this one is loaded alone.
    const isConclusive = known !== undefined && (known.fault === undefined || known.itemCount === 1);
    const load = isConclusive ? known : this.#start(ids, log, run);
    if (load.fault !== undefined && log.skips?.(load.fault) === true) load.skippedAt = this.#clock.monotonic();
    load.requestedAt = this.#clock.monotonic();
    if (waiter !== undefined && load.fault === undefined) load.waiters.add(waiter);
    if (load.requestedAt - load.releasedAt >= releaseWaitersMs) {
      load.releasedAt = load.requestedAt;
      this.#deadlines.after(1, () => wakeAll(load));
    }
    return new Miss(load.fault);
  }

  #start(ids: readonly string[], log: ReadSource, run: (state: LoadState) => Promise<unknown>): Load {
    const now = this.#clock.monotonic();
    const load: Load = { requestedAt: now, releasedAt: now, waiters: new Set(), itemCount: ids.length };
    for (const id of ids) this.#loads.set(id, load);
    const finish = (): void => {
      // A reader must not have to start over while it works through a long series of lost objects.
      const keepMs = (load.skippedAt ?? -Infinity) + retryAfterFaultMs - this.#clock.monotonic();
      if (load.fault !== undefined && keepMs >= 1) return void this.#deadlines.after(keepMs, finish);
      for (const id of ids) if (this.#loads.get(id) === load) this.#loads.delete(id);
      wakeAll(load);
    };
    void run(load).then(finish, (error: unknown) => {
      if (!(error instanceof BucketError)) throw error;
      log.onFailure(error);
      this.#deadlines.after(error.isObjectFault ? retryAfterFaultMs : retryAfterOutageMs, finish);
      if (!error.isObjectFault) return;
      load.fault = error;
      wakeAll(load);
    });
    return load;
  }
}

function wakeAll(load: Load): void {
  const waiters = [...load.waiters];
  load.waiters.clear();
  for (const waiter of waiters) waiter.wake();
}
