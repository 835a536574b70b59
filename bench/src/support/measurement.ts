/**
 * One row of the results: the value of every round, and the baseline's values from the same rounds. Ratios to
 * the baseline matter most, because they depend little on the machine's speed.
 */
import { medianOf, quantileOf } from './statistics.ts';

export const kafkaLabel = 'Apache Kafka';

/** Kafka counts as warmed up when JIT compilation takes less than this share of its CPU time. */
export const maxJitShare = 0.05;

/** With less idle CPU time than this share, latency is mostly the wait for a core, and says little about a broker. */
export const minIdleShare = 0.25;

export interface Measurement {
  readonly name: string;
  /** Higher values are better if the unit ends in `/s`. Otherwise lower values are better. */
  readonly unit: string;
  readonly values: readonly number[];
  /** Another product, or Tidelog without the feature that is measured. */
  readonly baseline?: { readonly name: string; readonly values: readonly number[] } | undefined;
  /** If the baseline is Kafka, the highest share of its CPU time that JIT compilation took in a round. */
  readonly jitShare?: number | undefined;
  /** For a latency, the lowest share of the machine's CPU time that was idle in a round of either system. */
  readonly idleShare?: number | undefined;
  /** The quantile to report, for example 0.99 for p99. Defaults to the median. */
  readonly quantile?: number | undefined;
}

/** The samples of one of the systems that a benchmark compares. */
export interface Series<Sample> {
  readonly name: string;
  readonly samples: readonly Sample[];
}

/** Tidelog's samples, followed by the baseline's if it was measured. */
export type Compared<Sample> = readonly (Series<Sample> | undefined)[];

/** Builds a measurement from one value of each sample. */
export function compare<Sample>(
  [own, other]: Compared<Sample>,
  valueOf: (sample: Sample) => number,
  description: Omit<Measurement, 'values' | 'baseline'>,
): Measurement {
  const baseline = other && { name: other.name, values: other.samples.map(valueOf) };
  return { ...description, values: own?.samples.map(valueOf) ?? [], baseline };
}

export interface Summary {
  readonly value: number;
  readonly baselineValue: number | undefined;
  readonly ratio: number | undefined;
  readonly isBaselineBetter: boolean;
}

/**
 * Summarizes the rounds. The ratio is the median of the per-round ratios, so that a temporary slowdown of the machine
 * cancels out. If the samples are not paired, it is the ratio of the two summarized values.
 */
export function summarize({ unit, values, baseline, quantile }: Measurement): Summary {
  const summaryOf = (all: readonly number[]) => (quantile === undefined ? medianOf(all) : quantileOf(all, quantile));
  const value = summaryOf(values);
  const baselineValue = baseline && summaryOf(baseline.values);
  const ratio =
    quantile === undefined && baseline?.values.length === values.length
      ? medianOf(values.map((own, round) => own / (baseline.values[round] ?? Number.NaN)))
      : baseline && value / summaryOf(baseline.values);
  return {
    value,
    baselineValue,
    ratio,
    isBaselineBetter: ratio !== undefined && (isHigherBetter(unit) ? ratio < 1 : ratio > 1),
  };
}

export function isHigherBetter(unit: string): boolean {
  return unit.endsWith('/s');
}
