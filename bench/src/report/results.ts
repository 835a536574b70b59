/** Stores benchmark results in one JSON file per day, which maps each benchmark's name to its last run of that day. */
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Measurement } from '../support/measurement.ts';

export const resultsDirectory = join(import.meta.dirname, '../../results');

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

/** Adds a run to the file of its date, replacing an earlier run of the same benchmark. */
export function recordRun(directory: string, benchmark: string, run: Run): void {
  const path = join(directory, `${run.date}.json`);
  const results = { ...(existsSync(path) ? readResults(path) : {}), [benchmark]: run };
  const rounded = (_: string, value: unknown) => (typeof value === 'number' ? Number(value.toPrecision(5)) : value);
  // Put each list of numbers on one line.
  const text = JSON.stringify(results, rounded, 2).replaceAll(/\[[\s\d.,e+-]+\]/g, (list) =>
    list.replaceAll(/\s/g, ''),
  );
  mkdirSync(directory, { recursive: true });
  writeFileSync(path, `${text}\n`);
}

/** Returns the newest run of each benchmark. */
export function newestResults(directory: string): Results {
  const files = globSync('*.json', { cwd: directory }).toSorted();
  return Object.fromEntries(files.flatMap((file) => Object.entries(readResults(join(directory, file)))));
}

function readResults(path: string): Results {
  return JSON.parse(readFileSync(path, 'utf8')) as Results;
}
