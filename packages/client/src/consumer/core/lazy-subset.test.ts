import { expect, test } from 'vitest';
import { LazySubset } from './lazy-subset.ts';

test('an item stays in the subset until it is removed or stops matching', () => {
  const matching = new Set(['a', 'b']);
  const subset = new LazySubset<string>((item) => matching.has(item));
  for (const item of 'abc') subset.onChanged(item);
  subset.onRemoved('b');
  expect([...subset]).toEqual(['a']);
  matching.add('c');
  expect([...subset]).toEqual(['a']);
  subset.onChanged('c');
  expect([...subset]).toEqual(['a', 'c']);
});
