/**
 * Enforces the code rules: package layering, no import cycles, size limits, and purity of `core/` folders.
 * TIDELOG_RATCHET=1 rewrites ratchet.json with the current exceptions, so that a reviewer can see whether one grew.
 */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findImportCycles } from './import-cycles.ts';
import { measureFile, type FileMeasure } from './measure.ts';
import { budget, logLayers, mayImport } from './rules.ts';

const ratchetPath = 'scripts/tidy/ratchet.json';
const production = globSync(['{packages,test}/*/src/**/*.{ts,tsx}', 'bench/src/**/*.ts', 'scripts/**/*.ts']).toSorted();
const measures = production.map((path) => measureFile(path, readFileSync(path, 'utf8')));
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

test('no files import each other in a cycle', () => {
  const graph = new Map(
    measures.map(({ path, imports }) => {
      const relative = imports.filter((specifier) => specifier.startsWith('.'));
      return [path, relative.map((specifier) => join(path, '..', specifier))];
    }),
  );
  expect(findImportCycles(graph).map((cycle) => cycle.join(' -> '))).toEqual([]);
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

test('code in core/ folders uses no clock, promise, randomness, node:* module or logger', () => {
  const wrong: string[] = [];
  for (const { path, imports, impure } of sources) {
    if (!/packages\/(?!core\/)[a-z]+\/src\/(.*\/)?core\//.test(path)) continue;
    for (const specifier of imports)
      if (/^node:|^pino|Logger/.test(specifier)) wrong.push(`${path} imports ${specifier}`);
    for (const name of impure) wrong.push(`${path} uses ${name}`);
  }
  expect(wrong).toEqual([]);
});

test('only NodeWorld and the outer layers use node:fs, node:net, timers and the clock directly', () => {
  const edges = [
    /^packages\/(server|cli|console|operations|kafkajs|testing)\//,
    /^(test|bench|scripts)\//,
    /core\/src\/node-|config\/src\/node\/|security\/src\/(tls|authentication)\/|remote\/src\/bucket\/s3-|\/fuzz-/,
  ];
  const wrong: string[] = [];
  for (const { path, imports, impure } of sources) {
    if (edges.some((edge) => edge.test(path))) continue;
    for (const specifier of imports) {
      if (/^node:(fs|net|timers|dgram|http)/.test(specifier)) wrong.push(`${path} imports ${specifier}`);
    }
    for (const name of impure) {
      if (/^set(Timeout|Interval|Immediate)$|^Date\.now$|^Math\.random$/.test(name)) wrong.push(`${path} uses ${name}`);
    }
  }
  expect(wrong).toEqual([]);
});

test('files, functions and classes are within the size limits or their ratchet exceptions', () => {
  const found = exceptions();
  if (process.env['TIDELOG_RATCHET'] === '1') writeFileSync(ratchetPath, `${JSON.stringify(found, null, 2)}\n`);
  const allowed = JSON.parse(readFileSync(ratchetPath, 'utf8')) as Record<string, number>;
  const grown = Object.entries(found).filter(([what, size]) => size > (allowed[what] ?? 0));
  expect(Object.fromEntries(grown)).toEqual({});
  const stale = Object.keys(allowed).filter((what) => !(what in found));
  expect(stale, 'ratchet.json has obsolete entries: run with TIDELOG_RATCHET=1').toEqual([]);
});

test('the p90 function size is within its limit', () => {
  const functions = sources.flatMap((measure) => measure.functions.map(({ lines }) => lines)).toSorted((a, b) => a - b);
  expect(functions[Math.floor(functions.length * 0.9)]).toBeLessThanOrEqual(budget.functionLinesP90);
});

function exceptions(): Record<string, number> {
  const found: Record<string, number> = {};
  const note = (what: string, size: number, limit: number): void => {
    if (size > limit) found[what] = Math.max(size, found[what] ?? 0);
  };
  for (const measure of measures) {
    note(`${measure.path}: columns`, measure.longestLine, budget.lineColumns);
    if (!isTest(measure.path) && !measure.path.includes('/generated/')) noteSizes(measure, note);
  }
  return found;
}

function noteSizes(measure: FileMeasure, note: (what: string, size: number, limit: number) => void): void {
  const { path } = measure;
  note(`${path}: lines`, measure.lines, budget.fileLines);
  for (const { name, lines } of measure.functions) note(`${path}: ${name}() lines`, lines, budget.functionLines);
  for (const { name, dependencies } of measure.classes) {
    note(`${path}: ${name} constructor`, dependencies, budget.constructorDependencies);
  }
}

function packageOf(path: string): string {
  return /^(packages|test)\//.test(path) ? (path.split('/')[1] ?? '') : (path.split('/')[0] ?? '');
}
