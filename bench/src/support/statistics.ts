/** Summary statistics that are robust against outliers. */

export function medianOf(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? Number.NaN) + (sorted[Math.ceil(middle)] ?? Number.NaN)) / 2;
}

/** Returns the nearest-rank quantile. For example, quantile 0.99 of 20 values is the largest one. */
export function quantileOf(values: readonly number[], share: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)] ?? Number.NaN;
}

/** Returns half the range of the values as a fraction of their median. */
export function spreadOf(values: readonly number[]): number {
  const median = medianOf(values);
  return median === 0 ? 0 : (Math.max(...values) - Math.min(...values)) / 2 / median;
}

export function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}

/**
 * Returns the growth rate of evenly spaced samples in their second half, in units per duration of all samples. It
 * compares the medians of the last two quarters, which are a quarter of that duration apart.
 */
export function lateGrowthOf(samples: readonly number[]): number {
  const quarter = Math.floor(samples.length / 4);
  return 4 * (medianOf(samples.slice(-quarter)) - medianOf(samples.slice(-2 * quarter, -quarter)));
}
