/** The most recent result of each long test file, as recorded in .cache/long-results.json. */
import type { Results } from './summary.ts';

export interface LongResult {
  /** `skipped` if the machine could not run some of the file's tests and none failed. */
  readonly result: 'passed' | 'failed' | 'skipped';
  readonly seconds: number;
  /** The tested commit, with the suffix `-dirty` if the working tree had changes. */
  readonly commit: string;
  /** When the run started, in ISO 8601 format. */
  readonly date: string;
}

/** The results by the name of the test file, without `.long.ts`. */
export type LongResults = Readonly<Partial<Record<string, LongResult>>>;

export function outcomeOf({ failed, skipped }: Results): LongResult['result'] {
  if (failed.length > 0) return 'failed';
  return skipped.length > 0 ? 'skipped' : 'passed';
}

/** Sorts test files by their last run, starting with those that have never run. */
export function leastRecentFirst(names: readonly string[], results: LongResults): string[] {
  const dateOf = (name: string): string => results[name]?.date ?? '';
  return names.toSorted((a, b) => dateOf(a).localeCompare(dateOf(b)) || a.localeCompare(b));
}

/** Formats the results file with one line for each existing test file. */
export function formatResults(names: readonly string[], results: LongResults): string {
  const recorded = names.filter((name) => results[name] !== undefined).sort();
  return `{\n${recorded.map((name) => `  "${name}": ${JSON.stringify(results[name])}`).join(',\n')}\n}\n`;
}
