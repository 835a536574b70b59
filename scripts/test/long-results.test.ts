import { expect, test } from 'vitest';
import { formatResults, leastRecentFirst, outcomeOf, type LongResult } from './long-results.ts';

const ranOn = (date: string): LongResult => ({ result: 'passed', seconds: 1, commit: 'abc', date });
const results = { chaos: ranOn('2026-02-01'), fuzz: ranOn('2026-01-01'), deleted: ranOn('2025-01-01') };

test('a file that has never run goes first, and the most recent one last', () => {
  expect(leastRecentFirst(['chaos', 'fuzz', 'helm'], results)).toEqual(['helm', 'fuzz', 'chaos']);
});

test('the results file omits deleted test files and those that have never run', () => {
  const { chaos, fuzz } = results;
  expect(JSON.parse(formatResults(['helm', 'fuzz', 'chaos'], results))).toEqual({ chaos, fuzz });
});

test('a file with a skipped test is not recorded as passed', () => {
  const skipped = [{ kind: 'long', file: 'helm.long.ts', reason: 'no Helm' }];
  expect(outcomeOf({ passed: 5, failed: [], skipped })).toBe('skipped');
  expect(outcomeOf({ passed: 5, failed: [{ name: 'one', kind: 'long', patterns: [] }], skipped })).toBe('failed');
});
