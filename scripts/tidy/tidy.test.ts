/**
 * Enforces the code rules that .oxlintrc.json cannot express: package layering, line width and private state.
 * TIDELOG_RATCHET=1 removes the fields that have been fixed from ratchet.json.
 */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { measureFile } from './measure.ts';
import { logLayers, mayImport } from './rules.ts';

const ratchetPath = 'scripts/tidy/ratchet.json';
const production = globSync(['{packages,test}/*/src/**/*.{ts,tsx}', 'bench/src/**/*.ts', 'scripts/**/*.ts']).toSorted();
// Test data may be the output of another project's generator.
const measures = production
  .filter((path) => !path.includes('/testdata/'))
  .map((path) => measureFile(path, readFileSync(path, 'utf8')));
const isTest = (path: string): boolean => /\.(test|conformance|long)\.ts$|-contract\.ts$/.test(path);
const sources = measures.filter((measure) => !isTest(measure.path));

test('packages import only the packages below them', () => {
  const wrong: string[] = [];
  for (const { path, imports } of measures) {
    const owner = packageOf(path);
    const allowed = mayImport[owner] ?? 'anything';
    for (const specifier of imports) {
      const target = specifier === 'tidelog' ? 'cli' : /^@tidelog\/([a-z]+)/.exec(specifier)?.[1];
      if (target === undefined || allowed === 'anything' || target === owner) continue;
      // A test may start a cluster and connect a client to it.
      if (['testing', 'harness', 'client'].includes(target) && (isTest(path) || path.includes('/testing/'))) continue;
      if (!allowed.includes(target)) wrong.push(`${path} imports ${specifier}`);
    }
    if (imports.some((specifier) => /^(\.\.\/)+packages\//.test(specifier)))
      wrong.push(`${path} imports another package by relative path`);
  }
  expect(wrong).toEqual([]);
});

test('folders of the log package import only the layers below them', () => {
  const layerOf = (path: string): number => logLayers.findIndex((name) => path.startsWith(`packages/log/src/${name}/`));
  const wrong: string[] = [];
  for (const { path, imports } of sources.filter((source) => layerOf(source.path) >= 0)) {
    const above = imports.filter((specifier) => layerOf(join(path, '..', specifier)) > layerOf(path));
    wrong.push(...above.map((specifier) => `${path} imports ${specifier}`));
  }
  expect(wrong).toEqual([]);
});

test('no line is longer than 120 columns, including the comments and strings that the formatter leaves alone', () => {
  expect(measures.filter(({ longestLine }) => longestLine > 120).map(({ path }) => path)).toEqual([]);
});

test('an exported class has no public mutable field, except for those in ratchet.json', () => {
  const found = sources
    .filter(({ path }) => path.startsWith('packages/') && !/\/src\/(.*\/)?testing\//.test(path))
    .flatMap(({ path, mutableFields }) => mutableFields.map((field) => `${packageOf(path)}: ${field}`));
  const allowed = JSON.parse(readFileSync(ratchetPath, 'utf8')) as string[];
  const added = found.filter((field) => !allowed.includes(field));
  expect(added, 'make these fields readonly or #private').toEqual([]);
  if (process.env['TIDELOG_RATCHET'] === '1') {
    writeFileSync(ratchetPath, `${JSON.stringify(found.toSorted(), null, 2)}\n`);
    return;
  }
  const fixed = allowed.filter((field) => !found.includes(field));
  expect(fixed, 'ratchet.json has obsolete entries: run with TIDELOG_RATCHET=1').toEqual([]);
});

function packageOf(path: string): string {
  return /^(packages|test)\//.test(path) ? (path.split('/')[1] ?? '') : (path.split('/')[0] ?? '');
}
