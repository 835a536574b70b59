import { expect, test } from 'vitest';
import { combine, forbidSkips, formatSummary } from './summary.ts';

const noKcat = 'kcat is not installed. Run "npm run setup"';
const results = combine([
  { passed: 2, failed: [], skipped: [{ file: 'test/tls.conformance.ts', reason: noKcat }] },
  { passed: 3, failed: [], skipped: [{ file: 'test/kcat.conformance.ts', reason: noKcat }] },
  { passed: 0, failed: [], skipped: [{ file: 'src/reference.test.ts', reason: 'Set TIDELOG_KAFKA_MESSAGES' }] },
]);

test('a run without failures and skips is summarized in one line', () => {
  expect(formatSummary({ passed: 3, failed: [], skipped: [] })).toEqual(['3 passed, 0 failed']);
});

test('the summary groups the skipped tests by their reason, and ends with the counts', () => {
  expect(formatSummary(results)).toEqual([
    `Skipped 2 tests: ${noKcat}.`,
    '  in kcat.conformance.ts, tls.conformance.ts',
    'Skipped 1 test: Set TIDELOG_KAFKA_MESSAGES.',
    '  in reference.test.ts',
    '',
    '5 passed, 0 failed, 3 skipped',
  ]);
});

test('CI fails every skipped test, except the comparisons with reference files that it did not provide', () => {
  const lines = formatSummary(forbidSkips(results));
  expect(lines[0]).toBe(`Failed: test/tls.conformance.ts: CI allows no skipped tests (${noKcat})`);
  expect(lines.at(-1)).toBe('5 passed, 2 failed, 1 skipped');
});
