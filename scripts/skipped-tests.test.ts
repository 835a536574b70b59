import { expect, test } from 'vitest';
import { judgeSkipped } from './skipped-tests.ts';

const results = [
  { fullName: 'it works', status: 'passed' },
  { fullName: 'kcat reads what it wrote', status: 'skipped' },
  { fullName: 'a full disk: nothing lost', status: 'pending' },
];

test('a skipped test fails in CI unless it is on the allowlist', () => {
  expect(judgeSkipped(results, { isCi: true })).toEqual({
    lines: [
      'skipped: kcat reads what it wrote (not allowed in CI)',
      'skipped: a full disk: nothing lost (only root may mount a small tmpfs)',
    ],
    skipped: 2,
    rejected: 1,
  });
});

test('a skipped test is reported but does not fail outside CI', () => {
  expect(judgeSkipped(results, { isCi: false })).toMatchObject({ skipped: 2, rejected: 0 });
});
