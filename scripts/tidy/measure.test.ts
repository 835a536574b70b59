import { expect, test } from 'vitest';
import { measureFile } from './measure.ts';

test('type imports, re-exports and dynamic imports count as imports', () => {
  const text = `import type { A } from 'a'; export * from 'b'; export type { C } from 'c'; await import('d');`;
  expect(measureFile('a.ts', text).imports).toEqual(['a', 'b', 'c', 'd']);
});
