/** Keeps `npm run check` fast: a test file that starts nodes or processes must be named `*.integration.test.ts`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { glob } from '../portable.ts';

const startsNodes = /(?<!type )\b(createCluster|ProcessCluster|TidelogNode|TestNode|node:child_process)\b/;

/** Checks the imports of a file, and of the test helpers that it imports. */
function importsNodes(path: string): boolean {
  const imports = readFileSync(path, 'utf8').matchAll(/^import (?!type )[^;]*? from '([^']+)';/gm);
  return [...imports].some(([statement, specifier = '']) => {
    const isHelper =
      specifier.startsWith('.') && /\/src\/(.*\/)?testing\/|^test\/.*\/support\//.test(join(path, '..', specifier));
    return startsNodes.test(statement) || (isHelper && importsNodes(join(path, '..', specifier)));
  });
}

test('no unit test starts a node or a process', () => {
  const unitTests = glob(
    ['{packages,test}/*/src/**/*.test.ts', '{bench,playground}/src/**/*.test.ts', 'scripts/**/*.test.ts'],
    {
      exclude: ['**/*.integration.test.ts', 'test/simulation/**'],
    },
  );
  expect(unitTests.filter(importsNodes)).toEqual([]);
});
