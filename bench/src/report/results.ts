/** Stores the newest run of each benchmark in one JSON file. Git has the earlier ones. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Measurement } from '../support/measurement.ts';

export const resultsFile = join(import.meta.dirname, '../../results.json');

export interface Environment {
  /** The UTC date, as YYYY-MM-DD. */
  readonly date: string;
  readonly commit: string;
  readonly machine: string;
  /** The Node.js version. */
  readonly node: string;
  /** The Apache Kafka version. */
  readonly kafka: string;
}

/** One run of one benchmark. */
export interface Run extends Environment {
  readonly rounds: number;
  /** How long the run took. */
  readonly seconds: number;
  /** The measurements that could not be taken, with the reasons. */
  readonly skipped: readonly string[];
  readonly measurements: readonly Measurement[];
}

/** Runs by benchmark name. */
export type Results = Readonly<Record<string, Run>>;

/** Adds a run to the file, replacing the earlier run of the same benchmark. */
export function recordRun(path: string, benchmark: string, run: Run): void {
  const results = { ...readResults(path), [benchmark]: run };
  const rounded = (_: string, value: unknown) => (typeof value === 'number' ? Number(value.toPrecision(5)) : value);
  // Put each list of numbers on one line.
  const text = JSON.stringify(results, rounded, 2).replaceAll(/\[[\s\d.,e+-]+\]/g, (list) =>
    list.replaceAll(/\s/g, ''),
  );
  writeFileSync(path, `${text}\n`);
}

export function readResults(path: string): Results {
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Results) : {};
}

/**
 * Returns a benchmark's measurements of that name. There is one for each baseline.
 *
 * @throws {Error} If there is none.
 */
export function measurementsNamed(results: Results, benchmark: string, name: string): [Measurement, ...Measurement[]] {
  const [first, ...others] = results[benchmark]?.measurements.filter((one) => one.name === name) ?? [];
  if (first === undefined) throw new Error(`the results of ${benchmark} lack "${name}": record that benchmark again`);
  return [first, ...others];
}
