/** Formats the progress of a test run and its summary: the skipped tests, the failures and the counts. */
import { basename } from 'node:path';

export interface Results {
  readonly passed: number;
  readonly failed: readonly Failure[];
  readonly skipped: readonly SkippedTest[];
}

/** The results of a vitest run so far. */
export interface StepReport extends Results {
  readonly files: { readonly done: number; readonly total: number };
}

/** The command-line filters that select a step or a test file. */
export interface Filters {
  readonly kind: string;
  readonly patterns: readonly string[];
}

/** A test, a test file or a step that failed. */
export interface Failure extends Filters {
  readonly name: string;
}

export interface SkippedTest {
  readonly kind: string;
  readonly file: string;
  /** Why the test was skipped, and how to enable it. */
  readonly reason: string;
}

const maxListedFailures = 20;

export function combine(all: readonly Results[]): Results {
  return {
    passed: all.reduce((sum, { passed }) => sum + passed, 0),
    failed: all.flatMap(({ failed }) => failed),
    skipped: all.flatMap(({ skipped }) => skipped),
  };
}

/** Counts the skipped tests as failures, as CI does. */
export function forbidSkips({ passed, failed, skipped }: Results): Results {
  const forbidden = skipped.map(({ kind, file, reason }) => ({
    name: `${file}: CI allows no skipped tests (${reason})`,
    kind,
    patterns: [file],
  }));
  return { passed, failed: [...failed, ...forbidden], skipped: [] };
}

/** Fails a run in which every test was skipped, so that a lost environment variable cannot look like a pass. */
export function requireOneTest(results: Results, selected: Filters): Results {
  if (results.passed > 0 || results.failed.length > 0) return results;
  return { ...results, failed: [{ ...selected, name: 'no test has run' }] };
}

/** Returns a line about the running steps, such as `1:20  unit 120/480 files, lint`. */
export function formatProgress(
  seconds: number,
  steps: readonly { readonly name: string; readonly report: StepReport | undefined }[],
): string {
  const parts = steps.map(({ name, report }) => {
    if (report === undefined) return name;
    const { files, failed } = report;
    return `${name} ${files.done}/${files.total} files${failed.length === 0 ? '' : ` (${failed.length} failed)`}`;
  });
  return `${Math.floor(seconds / 60)}:${String(Math.floor(seconds % 60)).padStart(2, '0')}  ${parts.join(', ')}`;
}

/**
 * Returns the lines of the summary. The last one is `N passed, N failed`, with `, N skipped` if any were skipped.
 * `command` is the command to suggest for repeating the failures, such as `npm test`.
 */
export function formatSummary({ passed, failed, skipped }: Results, command: string): string[] {
  const lines: string[] = [];
  for (const [reason, tests] of Map.groupBy(skipped, (test) => test.reason)) {
    const files = new Set(tests.map(({ file }) => basename(file)));
    lines.push(`Skipped ${tests.length} ${tests.length === 1 ? 'test' : 'tests'}: ${reason}.`);
    lines.push(`  in ${[...files].sort().join(', ')}`);
  }
  lines.push(...failed.slice(0, maxListedFailures).map(({ name }) => `Failed: ${name}`));
  if (failed.length > maxListedFailures) lines.push(`Failed: ${failed.length - maxListedFailures} more`);
  if (failed.length > 0) lines.push('', 'To repeat the failures:');
  // A pattern narrows every kind in its command, so the kinds that failed as a whole get a command of their own.
  for (const group of Map.groupBy(failed, ({ patterns }) => patterns.length > 0).values()) {
    const filters = new Set([...group.map(({ kind }) => kind), ...group.flatMap(({ patterns }) => patterns)]);
    lines.push(`  ${command} -- ${[...filters].join(' ')}`);
  }
  const skippedCount = skipped.length === 0 ? '' : `, ${skipped.length} skipped`;
  const counts = `${passed} passed, ${failed.length} failed${skippedCount}`;
  return lines.length === 0 ? [counts] : [...lines, '', counts];
}
