/** Enforces the code rules that .oxlintrc.json cannot express, such as package layering and line width. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { measureFile, stringsOf } from './measure.ts';
import { checkImport, isTest, packageOf } from './package-layers.ts';
import { folderLayers } from './rules.ts';
import { glob } from '../portable.ts';

const production = glob([
  '{packages,test}/*/src/**/*.{ts,tsx}',
  '{bench,playground}/src/**/*.{ts,tsx}',
  'scripts/**/*.ts',
]).toSorted();
// Test data may be the output of another project's generator.
const measures = production
  .filter((path) => !path.includes('/testdata/'))
  .map((path) => measureFile(path, readFileSync(path, 'utf8')));
const sources = measures.filter((measure) => !isTest(measure.path));

function wrongImports({ path, imports }: { path: string; imports: readonly string[] }): string[] {
  return imports.flatMap((specifier) => {
    const problem = checkImport(path, specifier);
    return problem === undefined ? [] : `${path} imports ${specifier}: ${problem}`;
  });
}

test('packages import only the packages below them', () => {
  expect(measures.flatMap(wrongImports)).toEqual([]);
});

test('the runtime dependencies in a manifest are below its package', () => {
  const manifests = glob('packages/*/package.json').map((path) => {
    const { dependencies = {} } = JSON.parse(readFileSync(path, 'utf8')) as { dependencies?: object };
    return { path, imports: Object.keys(dependencies) };
  });
  expect(manifests.flatMap(wrongImports)).toEqual([]);
});

test.each([
  ['packages/broker/src/broker.ts', "import { addQueues } from '@tidelog/queues';"],
  ['packages/broker/src/broker.ts', "import type { QueueManager } from '../../queues/src/index.ts';"],
  ['packages/broker/src/broker.ts', "type Tier = import('../../tiering/src/index.ts').RemoteLogManager;"],
  ['packages/broker/src/fetch/fetch.ts', "export * from '../../../tiering/src/uploader.ts';"],
  ['packages/broker/src/broker.test.ts', "await import('@tidelog/tiering');"],
  ['packages/queues/src/index.ts', "import { until } from '@tidelog/broker/testing';"],
  ['packages/kafkajs/src/index.ts', "import { settle } from '@tidelog/client/testing/scripted-broker';"],
  ['packages/unlisted/src/index.ts', "import { must } from '@tidelog/base';"],
])('the layers reject in %s: %s', (path, text) => {
  expect(wrongImports(measureFile(path, text))).toHaveLength(1);
});

test.each(Object.entries(folderLayers))('folders of %s import only the layers below them', (name, layers) => {
  const root = `packages/${name}/src/`;
  const entryOf = (path: string): string => path.slice(root.length).split('/')[0] ?? '';
  const layerOf = (path: string): number => layers.indexOf(entryOf(path));
  const files = sources.filter(({ path }) => path.startsWith(root));
  expect(new Set(files.map(({ path }) => entryOf(path))), 'update folderLayers').toEqual(new Set(layers));
  const wrong: string[] = [];
  for (const { path, imports } of files) {
    for (const specifier of imports) {
      const isAbove = specifier.startsWith('.') && layerOf(join(path, '..', specifier)) > layerOf(path);
      // The package's own name would reach every layer through index.ts.
      if (isAbove || `${specifier}/`.startsWith(`@tidelog/${name}/`)) wrong.push(`${path} imports ${specifier}`);
    }
  }
  expect(wrong).toEqual([]);
});

test('no line is longer than 120 columns, including the comments and strings that the formatter leaves alone', () => {
  expect(measures.filter(({ longestLine }) => longestLine > 120).map(({ path }) => path)).toEqual([]);
});

test('product code takes the names of internal topics from their table', () => {
  const table = 'packages/base/src/kafka/internal-topics.ts';
  const names = stringsOf(table, readFileSync(table, 'utf8')).filter((string) => string.startsWith('__'));
  expect(names).toContain('__cluster_metadata');
  const hasName = (text: string): boolean => names.some((name) => text.includes(name));
  const wrong: string[] = [];
  for (const { path } of sources) {
    if (!path.startsWith('packages/') || /\/src\/(.*\/)?testing\//.test(path) || path === table) continue;
    const text = readFileSync(path, 'utf8');
    if (!hasName(text)) continue;
    // The help of a command or a setting may mention a topic in a sentence.
    const isHelp = (string: string): boolean => ['cli', 'config'].includes(packageOf(path)) && string.includes(' ');
    const literals = stringsOf(path, text).filter((string) => hasName(string) && !isHelp(string));
    wrong.push(...literals.map((literal) => `${path}: ${literal}`));
  }
  expect(wrong, `use the constants of ${table}`).toEqual([]);
});
