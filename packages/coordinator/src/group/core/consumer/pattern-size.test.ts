import { expect, test } from 'vitest';
import { maxPatternCost, patternCost } from './pattern-size.ts';

test.each([
  ['abc', 3],
  ['a{3}', 3],
  ['a{2,5}b', 18],
  ['a{2,}', 6],
  ['(?:ab){10}', 30],
  ['(a{10}){10}', 110],
  ['a{10}{10}', 100],
  ['x|(y|z{7})', 12],
  ['[a-z{5}]{4}', 4],
  ['[]{5}]{4}', 4],
  ['[^]{5}]{4}', 4],
  ['[[:alpha:]{5}]{4}', 4],
  ['\\{5}', 3],
  ['\\p{Greek}{4}', 204],
  ['a{,5}', 5],
  ['a{b}', 4],
  ['(a{10}', 10],
])('the cost of %s is %i', (pattern, cost) => {
  expect(patternCost(pattern)).toBe(cost);
});

test.each([
  ['a long alternation', Array.from({ length: 300 }, (_, i) => `topic-${i}`).join('|')],
  ['bounded names', '[a-z]{1,249}\\.[a-z]{1,249}'],
  ['a case-insensitive pattern', '(?i)orders-[a-zà-ÿа-я\\pL]+-.*'],
])('%s is within the limit', (_, pattern) => {
  expect(patternCost(pattern)).toBeLessThanOrEqual(maxPatternCost);
});

const long = `(${'a'.repeat(1000)})`;

test.each([
  ['many repetitions', '(?:.{0,1000})'.repeat(100)],
  ['nested repetitions', '((((a{9}){9}){9}){9}){9}'],
  ['repeated empty groups', '(){1000}'.repeat(100)],
  ['many optional characters', '.?'.repeat(2000)],
  ['wide case-insensitive ranges', `(?i)${'[B-\u{1e942}]'.repeat(2)}`],
  ['escaped case-insensitive ranges', `(?si:${'[B-\\x{1e942}]'.repeat(2)})`],
  ['many Unicode classes', `[${'\\pL'.repeat(100)}]`],
  ['a repetition after flags', `${long}(?i){1000}`],
  ['a repetition after an empty quotation', `${long}\\Q\\E{1000}`],
  ['a repetition after a quoted bracket', `\\Q[\\E${long}{1000}`],
  ['a repetition after an incomplete named class', `[[:]${long}{1000}`],
  ['a repetition after a range that ends with a bracket', `[A-[:alpha:]${long}{1000}]`],
])('a pattern with %s exceeds the limit', (_, pattern) => {
  expect(patternCost(pattern)).toBeGreaterThan(maxPatternCost);
});
