/** Accumulates the count, size and latency of records over a period of time. */
import type { Millis } from '@tidelog/base';

export interface Rate {
  readonly perSecond: number;
  /** In units of 2^20 bytes, which Kafka's tools call MB. */
  readonly mbPerSecond: number;
}

/** The result of a measurement, as printed by --json. */
export interface Summary {
  readonly records: number;
  readonly bytes: number;
  readonly recordsPerSecond: number;
  readonly mbPerSecond: number;
  /** Present only if latencies were measured. */
  readonly latencyMs?: Readonly<Record<'mean' | 'p50' | 'p95' | 'p99' | 'p999' | 'max', Millis>>;
}

export class Tally {
  readonly since: Millis;
  #count = 0;
  #bytes = 0;
  #latencySum = 0;
  #maxLatencyMs = 0;
  /** A histogram that maps each latency, in tenths of a millisecond, to the number of records with that latency. */
  readonly #latencies = new Map<number, number>();

  constructor(since: Millis) {
    this.since = since;
  }

  get count(): number {
    return this.#count;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get maxLatencyMs(): number {
    return this.#maxLatencyMs;
  }

  add(bytes: number, latencyMs?: Millis): void {
    this.#count++;
    this.#bytes += bytes;
    if (latencyMs === undefined) return;
    this.#latencySum += latencyMs;
    if (latencyMs > this.#maxLatencyMs) this.#maxLatencyMs = latencyMs;
    const tenths = Math.round(latencyMs * 10);
    this.#latencies.set(tenths, (this.#latencies.get(tenths) ?? 0) + 1);
  }

  get meanLatencyMs(): Millis {
    return this.#count === 0 ? 0 : this.#latencySum / this.#count;
  }

  rate(now: Millis): Rate {
    const seconds = Math.max(1, now - this.since) / 1000;
    return { perSecond: this.#count / seconds, mbPerSecond: this.#bytes / seconds / 2 ** 20 };
  }

  /** Returns the latency at each given percentile. For example, `percentiles(50, 99)` returns p50 and p99. */
  percentiles(...wanted: readonly number[]): Millis[] {
    const sorted = [...this.#latencies].toSorted(([one], [other]) => one - other);
    return wanted.map((percentile) => {
      let left = (percentile / 100) * this.#count;
      for (const [tenthsOfMs, count] of sorted) {
        left -= count;
        if (left <= 0) return tenthsOfMs / 10;
      }
      return 0;
    });
  }

  summary(now: Millis): Summary {
    const { perSecond: recordsPerSecond, mbPerSecond } = this.rate(now);
    const all = { records: this.#count, bytes: this.#bytes, recordsPerSecond, mbPerSecond };
    if (this.#latencies.size === 0) return all;
    const [p50 = 0, p95 = 0, p99 = 0, p999 = 0] = this.percentiles(50, 95, 99, 99.9);
    return { ...all, latencyMs: { mean: this.meanLatencyMs, p50, p95, p99, p999, max: this.#maxLatencyMs } };
  }
}
