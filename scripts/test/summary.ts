/** The summary that ends a test run: the failures, the skipped tests with their reasons, and the counts. */
import { basename } from 'node:path';

export interface Results {
  readonly passed: number;
  /** The names of the tests and steps that failed. */
  readonly failed: readonly string[];
  readonly skipped: readonly SkippedTest[];
}

interface SkippedTest {
  readonly file: string;
  /** Why the test was skipped, and how to enable it. */
  readonly reason: string;
}

/**
 * Six tests compare Tidelog with reference files that are not in the repository. They skip themselves only if the
 * variable that names those files is unset, which CI may choose.
 */
const needsReferenceFiles = /\bSet TIDELOG_KAFKA_(MESSAGES|CONFIGS)\b/;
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
  const forbidden = skipped.filter(({ reason }) => !needsReferenceFiles.test(reason));
  return {
    passed,
    failed: [...failed, ...forbidden.map(({ file, reason }) => `${file}: CI allows no skipped tests (${reason})`)],
    skipped: skipped.filter((test) => !forbidden.includes(test)),
  };
}

/** Returns the lines of the summary. The last one is `N passed, N failed`, with `, N skipped` if any were skipped. */
export function formatSummary({ passed, failed, skipped }: Results): string[] {
  const lines = failed.slice(0, maxListedFailures).map((name) => `Failed: ${name}`);
  if (failed.length > maxListedFailures) lines.push(`Failed: ${failed.length - maxListedFailures} more`);
  for (const [reason, tests] of Map.groupBy(skipped, (test) => test.reason)) {
    const files = new Set(tests.map(({ file }) => basename(file)));
    lines.push(`Skipped ${tests.length} ${tests.length === 1 ? 'test' : 'tests'}: ${reason}.`);
    lines.push(`  in ${[...files].sort().join(', ')}`);
  }
  const skippedCount = skipped.length === 0 ? '' : `, ${skipped.length} skipped`;
  const counts = `${passed} passed, ${failed.length} failed${skippedCount}`;
  return lines.length === 0 ? [counts] : [...lines, '', counts];
}
