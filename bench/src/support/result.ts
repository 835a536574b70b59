/**
 * One row of the results table: a measured value, its baseline from the same run, their ratio, and the goals. Ratios
 * matter most, because they are largely independent of the machine's speed.
 */
import { quantileOf, seriesOf, short, spreadOf } from './statistics.ts';

export interface Goal {
  readonly kind: 'atLeast' | 'atMost';
  readonly value: number;
  /** Whether the goal applies to the ratio or to the measured value. */
  readonly of: 'ratio' | 'figure';
}

export interface BenchmarkResult {
  readonly part: string;
  readonly name: string;
  readonly unit: string;
  readonly value: number;
  readonly spread: number;
  readonly rounds: number;
  /** The baseline program or other product, measured in the same rounds. */
  readonly against?: { readonly name: string; readonly value: number; readonly spread: number };
  readonly ratio?: number;
  readonly goals: readonly Goal[];
  readonly reached: boolean;
}

export interface Measured {
  readonly part: string;
  readonly name: string;
  readonly unit: string;
  readonly values: readonly number[];
  readonly against?: { readonly name: string; readonly values: readonly number[] } | undefined;
  readonly goals?: readonly Goal[];
  /** The quantile to report, for example 0.99 for p99. Defaults to the median. */
  readonly quantile?: number;
}

/**
 * Summarizes the samples. The ratio to the baseline is computed per round and then the median is taken, so that a
 * temporary slowdown of the machine cancels out.
 */
export function resultOf({ part, name, unit, values, against, goals = [], quantile }: Measured): BenchmarkResult {
  const summarize = (of: readonly number[]): number =>
    quantile === undefined ? seriesOf(of).median : quantileOf(of, quantile);
  const value = summarize(values);
  const base = { part, name, unit, value, spread: spreadOf(seriesOf(values)), rounds: values.length, goals };
  if (against === undefined) return { ...base, reached: holds(goals, value, undefined) };
  const theirs = summarize(against.values);
  const pairs = quantile === undefined && against.values.length === values.length;
  const ratio = pairs
    ? seriesOf(values.map((own, i) => own / (against.values[i] ?? Number.NaN))).median
    : value / theirs;
  return {
    ...base,
    ratio,
    against: { name: against.name, value: theirs, spread: spreadOf(seriesOf(against.values)) },
    reached: holds(goals, value, ratio),
  };
}

function holds(goals: readonly Goal[], value: number, ratio: number | undefined): boolean {
  return goals.every((goal) => {
    const measured = goal.of === 'ratio' ? (ratio ?? Number.NaN) : value;
    return goal.kind === 'atLeast' ? measured >= goal.value : measured <= goal.value;
  });
}

/** Goals that bound the measured value from above or below. */
export const atMost = (value: number): readonly Goal[] => [{ kind: 'atMost', value, of: 'figure' }];
export const atLeast = (value: number): readonly Goal[] => [{ kind: 'atLeast', value, of: 'figure' }];

export function goalText({ kind, value, of }: Goal): string {
  return `${of === 'ratio' ? 'ratio ' : ''}${kind === 'atLeast' ? '>=' : '<='} ${short(value)}`;
}
