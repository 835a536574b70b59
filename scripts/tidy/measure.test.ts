import { expect, test } from 'vitest';
import { measureFile } from './measure.ts';

test('only the public mutable fields of exported classes are reported', () => {
  const text = `
    export class A { open = 1; static shared = 1; readonly fixed = 1; #own = 1; protected inherited = 1; }
    class B { later = 1; }
    class Local { open = 1; }
    export { B };`;
  expect(measureFile('a.ts', text).mutableFields).toEqual(['A.open', 'A.shared', 'B.later']);
});

test('type imports, re-exports and dynamic imports count as imports', () => {
  const text = `import type { A } from 'a'; export * from 'b'; export type { C } from 'c'; await import('d');`;
  expect(measureFile('a.ts', text).imports).toEqual(['a', 'b', 'c', 'd']);
});
