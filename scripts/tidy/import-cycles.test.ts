import { expect, test } from 'vitest';
import { findImportCycles } from './import-cycles.ts';

test('reports a cycle through several files', () => {
  const graph = new Map(Object.entries({ main: ['a'], a: ['b'], b: ['c'], c: ['a'] }));
  expect(findImportCycles(graph)).toEqual([['a', 'b', 'c', 'a']]);
});

test('does not report a file that two other files import', () => {
  const graph = new Map(Object.entries({ main: ['a', 'b'], a: ['shared'], b: ['shared'] }));
  expect(findImportCycles(graph)).toEqual([]);
});
