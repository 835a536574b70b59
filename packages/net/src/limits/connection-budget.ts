/**
 * Bounds the total memory that connections hold for their requests and responses. Backpressure cannot do that alone,
 * because a client can hold memory for as long as it likes, for example in a long poll. Above the limit, the budget
 * closes the connections with the highest product of size and waiting time.
 */
import type { Clock, Millis } from '@tidelog/base';

/** The budget frees slightly more than necessary, so that it does not sort the connections for every request. */
const fractionAfterEviction = 63 / 64;
/** Ranks writes in flight just below a paused connection, whose producer can retry without writing duplicates. */
const maxWriteRankBytes = 63 * 1024;

export interface EvictableConnection {
  /** True if all requests are writes within queued.max.request.bytes. Closing would only admit other writes. */
  readonly holdsOnlyWrites?: boolean;
  /** Closes the connection because the total exceeds `maxBytes`. */
  evict(maxBytes: number): void;
}

export interface ConnectionBudgetOptions {
  readonly clock: Clock;
  readonly maxBytes: number;
  /**
   * Shorter waits count as this long, and the later of two equal connections is closed. In an overload, a client that
   * reconnects therefore does not displace one that is about to finish.
   */
  readonly minWaitMs: Millis;
}

interface Entry {
  bytes: number;
  since: Millis;
}

export class ConnectionBudget {
  readonly #options: ConnectionBudgetOptions;
  readonly #entries = new Map<EvictableConnection, Entry>();
  #used = 0;
  #isEvicting = false;

  constructor(options: ConnectionBudgetOptions) {
    this.#options = options;
  }

  get used(): number {
    return this.#used;
  }

  /** True above a third of the limit. Writes and unread responses may need the rest. */
  get isScarce(): boolean {
    return this.#used > this.#options.maxBytes / 3;
  }

  /** Records the memory of the connection, and the time since which it has been waiting. */
  update(connection: EvictableConnection, bytes: number, since: Millis): void {
    let entry = this.#entries.get(connection);
    if (entry === undefined) this.#entries.set(connection, (entry = { bytes: 0, since }));
    this.#used += this.#chargeOf(bytes) - this.#chargeOf(entry.bytes);
    entry.bytes = bytes;
    entry.since = since;
    // Closing a connection resumes work on it and on others, which calls this method again.
    if (this.#used <= this.#options.maxBytes || this.#isEvicting) return;
    this.#isEvicting = true;
    try {
      this.#evict();
    } finally {
      this.#isEvicting = false;
    }
  }

  /** Stops tracking the connection and releases its bytes. */
  forget(connection: EvictableConnection): void {
    this.#used -= this.#chargeOf(this.#entries.get(connection)?.bytes ?? 0);
    this.#entries.delete(connection);
  }

  /** A connection counts as at most half of the limit, so that one request or batch of any allowed size fits. */
  #chargeOf(bytes: number): number {
    return Math.min(bytes, Math.floor(this.#options.maxBytes / 2));
  }

  #evict(): void {
    const { clock, maxBytes, minWaitMs } = this.#options;
    const now = clock.monotonic();
    const costOf = ({ holdsOnlyWrites = false }: EvictableConnection, { bytes, since }: Entry): number =>
      holdsOnlyWrites ? Math.min(bytes, maxWriteRankBytes) * minWaitMs : bytes * Math.max(now - since, minWaitMs);
    const candidates = [...this.#entries]
      .filter(([, { bytes }]) => bytes > 0)
      .map(([connection, entry]) => ({ connection, since: entry.since, cost: costOf(connection, entry) }));
    for (const { connection } of candidates.sort((a, b) => b.cost - a.cost || b.since - a.since)) {
      if (this.#used <= maxBytes * fractionAfterEviction) return;
      connection.evict(maxBytes);
      this.forget(connection);
    }
  }
}
