/**
 * A histogram with exponential buckets, each about 19% wider than the previous one. As in Kafka, quantiles cover only
 * the last minutes, so that they reflect current behavior. prom-client's Summary is not used because it updates a
 * t-digest on every observation, which is too expensive for the request path.
 *
 *    counts since startup   ├──────────────┬──────────────┬───────▶ now
 *                                        older          newer   (snapshots)
 *    quantile window                       └──────────────────────┘   one to two minutes with frequent scrapes
 */
import type { Histogram, Millis } from '@tidelog/base';

const bucketsPerOctave = 4;
/** The upper bound of the first bucket. */
const smallest = 2 ** -10;
/**
 * The buckets cover values up to 2^28. That is about 3 days for a value in milliseconds, or 256 MiB for a value in
 * bytes.
 */
const bucketCount = 38 * bucketsPerOctave + 1;
const windowMs: Millis = 60_000;

/** Kafka's percentiles, spelled as Prometheus 3 stores a `quantile` label, so that a query finds what was scraped. */
export const quantiles = ['0.5', '0.75', '0.95', '0.98', '0.99', '0.999'] as const;

export class Distribution implements Histogram {
  #count = 0;
  #sum = 0;
  #counts: Uint32Array | undefined;
  #newer: Uint32Array | undefined;
  #older: Uint32Array | undefined;
  #newerSince: Millis = -Infinity;

  get count(): number {
    return this.#count;
  }

  get sum(): number {
    return this.#sum;
  }

  observe(value: number): void {
    this.#count++;
    this.#sum += value;
    const bucket = value <= smallest ? 0 : Math.ceil(Math.log2(value / smallest) * bucketsPerOctave);
    const counts = (this.#counts ??= new Uint32Array(bucketCount));
    counts[Math.min(bucket, bucketCount - 1)]!++;
  }

  /** Returns the values in the order of `quantiles`, or an empty array if the window has no observations. */
  recent(now: Millis): number[] {
    const counts = this.#counts;
    if (counts === undefined) return [];
    if (now - this.#newerSince >= windowMs) {
      this.#older = this.#newer;
      this.#newer = counts.slice();
      this.#newerSince = now;
    }
    const older = this.#older;
    const inWindow = older === undefined ? counts : counts.map((count, i) => count - (older[i] ?? 0));
    const total = inWindow.reduce((sum, count) => sum + count, 0);
    return total === 0 ? [] : quantiles.map((quantile) => valueAt(inWindow, Number(quantile) * total));
  }
}

/** Estimates the value with the given rank by linear interpolation within its bucket. */
function valueAt(counts: Uint32Array, rank: number): number {
  let below = 0;
  for (const [i, count] of counts.entries()) {
    if (count === 0 || below + count < rank) {
      below += count;
      continue;
    }
    const from = i === 0 ? 0 : limitOf(i - 1);
    return from + (limitOf(i) - from) * ((rank - below) / count);
  }
  return limitOf(counts.length - 1);
}

function limitOf(bucket: number): number {
  return smallest * 2 ** (bucket / bucketsPerOctave);
}
