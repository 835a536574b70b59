import { expect, test } from 'vitest';
import { Re2TopicPatterns } from './topic-patterns.ts';

const stopped = { monotonic: (): number => 0 };
const topics = (...names: string[]): Map<string, number> => new Map(names.map((name, i) => [name, i]));

test('a regex must match the whole topic name', () => {
  expect(new Re2TopicPatterns(stopped).match('a|b.*', topics('bb', 'a', 'ab', 'b'), {})).toEqual(['a', 'b', 'bb']);
});

test('an oversized or non-RE2 regex is invalid and matches nothing', () => {
  const patterns = new Re2TopicPatterns(stopped);
  for (const pattern of ['a[', 'a(?=b)', '(?:.{0,1000})'.repeat(100), 'a{2000}']) {
    expect(patterns.isValid(pattern)).toBe(false);
    expect(patterns.match(pattern, topics('a'), {})).toEqual([]);
  }
});

test('matches are cached until a topic is created or deleted', () => {
  const patterns = new Re2TopicPatterns(stopped);
  const found = patterns.match('a.*', topics('a', 'b'), {});
  expect(patterns.match('a.*', topics('a', 'b'), {})).toBe(found);
  expect(patterns.match('a.*', topics('a', 'b', 'a2'), {})).toEqual(['a', 'a2']);
  for (let i = 0; i < 100; i++) patterns.match(`a${i}`, topics('a', 'b', 'a2'), {});
  expect(patterns.match('a.*', topics('a', 'b', 'a2'), {})).toEqual(['a', 'a2']);
});

test('a malicious regex uses little CPU time', () => {
  const patterns = new Re2TopicPatterns(stopped);
  const all = topics(...Array.from({ length: 1000 }, (_, i) => `${'x'.repeat(200)}${i}`));
  const start = process.threadCpuUsage();
  for (const pattern of ['(?:.{0,1000})'.repeat(100), '((((a{9}){9}){9}){9}){9}', '(x*)*y', '(x|x|x)*{1000}y']) {
    for (let i = 0; i < 100; i++) patterns.match(pattern, all, {});
  }
  expect(process.threadCpuUsage(start).user / 1000).toBeLessThan(1000);
});

test('matching stops when the time budget is used up and continues in later steps, across topic changes', () => {
  let now = 0;
  const patterns = new Re2TopicPatterns({ monotonic: () => now++ });
  const pattern = `${'.?'.repeat(900)}7`;
  const names = Array.from({ length: 100 }, (_, i) => `topic-${i}`);
  const first = {};
  expect(patterns.match(pattern, topics(...names), first)).toBeUndefined();
  expect(now).toBeLessThan(25);
  expect(patterns.match('topic-1', topics(...names), first)).toBeUndefined();
  const changed = [...names.filter((name) => name !== 'topic-97' && name !== 'topic-7'), 'new-7'];
  const results = Array.from({ length: 6 }, () => patterns.match(pattern, topics(...changed), {}));
  expect(results[0]).toBeUndefined();
  expect(results.at(-1)).toEqual(changed.filter((name) => name.endsWith('7')).sort());
});
