import { expect, test } from 'vitest';
import { combine, forbidSkips, formatProgress, formatSummary, requireOneTest } from './summary.ts';

const reason = 'kcat is not installed. Run "npm run setup"';
const withSkips = combine([
  { passed: 2, failed: [], skipped: [{ kind: 'conformance', file: 'test/tls.conformance.ts', reason }] },
  { passed: 3, failed: [], skipped: [{ kind: 'conformance', file: 'test/kcat.conformance.ts', reason }] },
]);
const failed = [
  { name: 'a.test.ts: one', kind: 'unit', patterns: ['a.test.ts'] },
  { name: 'a.test.ts: two', kind: 'unit', patterns: ['a.test.ts'] },
  { name: 'seeds.test.ts: three', kind: 'simulation', patterns: ['seeds.test.ts'] },
  { name: 'lint', kind: 'static', patterns: [] },
];

test('a run without failures and skips is summarized in one line', () => {
  expect(formatSummary({ passed: 3, failed: [], skipped: [] }, 'npm test')).toEqual(['3 passed, 0 failed']);
});

test('the summary groups the skipped tests by their reason, and ends with the counts', () => {
  expect(formatSummary(withSkips, 'npm test')).toEqual([
    `Skipped 2 tests: ${reason}.`,
    '  in kcat.conformance.ts, tls.conformance.ts',
    '',
    '5 passed, 0 failed, 2 skipped',
  ]);
});

test('the summary lists the failures and the commands that repeat them', () => {
  expect(formatSummary({ passed: 1, failed, skipped: [] }, 'npm test')).toEqual([
    ...failed.map(({ name }) => `Failed: ${name}`),
    '',
    'To repeat the failures:',
    '  npm test -- unit simulation a.test.ts seeds.test.ts',
    '  npm test -- static',
    '',
    '1 passed, 4 failed',
  ]);
});

test('CI fails every skipped test', () => {
  const lines = formatSummary(forbidSkips(withSkips), 'npm test');
  expect(lines[0]).toBe(`Failed: test/tls.conformance.ts: CI allows no skipped tests (${reason})`);
  expect(lines.at(-1)).toBe('5 passed, 2 failed');
});

test('a progress line has the elapsed time and the state of each running step', () => {
  const report = { passed: 1, failed, skipped: [], files: { done: 3, total: 9 } };
  const steps = [
    { name: 'unit', report },
    { name: 'lint', report: undefined },
  ];
  expect(formatProgress(65.7, steps)).toBe('1:05  unit 3/9 files (4 failed), lint');
});

test('a run in which every test was skipped fails', () => {
  const selected = { kind: 'long', patterns: ['kubernetes'] };
  const skipped = [{ kind: 'long', file: 'kubernetes-nodes.long.ts', reason: 'no image' }];
  const failuresOf = (passed: number) => requireOneTest({ passed, failed: [], skipped }, selected).failed;
  expect([failuresOf(0), failuresOf(1)]).toEqual([[{ ...selected, name: 'no test has run' }], []]);
});
