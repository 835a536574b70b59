import { expect, test } from 'vitest';
import { currentFindings } from './current-findings.ts';

test('an old report without findings is no evidence of health', () => {
  expect(currentFindings([], 5000)).toEqual([]);
  expect(currentFindings([], 30_000)).toMatchObject([{ cause: 'unknown' }]);
});
