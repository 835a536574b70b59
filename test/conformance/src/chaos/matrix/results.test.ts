import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  defaultResultsFile,
  formatTable,
  readResults,
  recordResult,
  violationsOf,
  type CellResult,
} from './results.ts';

const result: CellResult = {
  system: 'tidelog',
  fault: 'hung disk',
  target: 'broker',
  version: 'abc',
  date: '2026-01-01',
  nodeId: 2,
  faultMs: 60_000,
  outageMs: 9000,
  isUnresolved: false,
  clientOutageMs: 5000,
  acknowledged: 100,
  anomalies: [],
  doctor: [
    { cause: 'slow-disk', severity: 'error', problem: '', nodeId: 2 },
    { cause: 'clock-skew', severity: 'warning', problem: '', nodeId: 3 },
  ],
};

test('the table shows the latest result of each cell, and only findings about the faulty node', () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'tidelog-results-'));
  const file = join(directory.path, 'results.json');
  recordResult(file, result);
  recordResult(file, { ...result, system: 'kafka', outageMs: 59_900, isUnresolved: true, doctor: undefined });
  recordResult(file, { ...result, outageMs: 4240 });
  expect(formatTable(readResults(file)).split('\n').slice(2)).toEqual([
    '| hung disk | 4.2 s; not measured | over 59 s; not measured | 5.0 s; not measured | `slow-disk` |',
  ]);
});

test.each<Partial<CellResult>>([
  { outageMs: 20_001 },
  { clientOutageMs: 20_001 },
  { isUnresolved: true },
  { nodeId: 3 },
])('a result with %o breaks the promise', (change) => {
  expect(violationsOf(result)).toEqual([]);
  expect(violationsOf({ ...result, ...change })).toHaveLength(1);
});

test('the documentation shows the recorded results, which keep the promise', () => {
  const results = readResults(defaultResultsFile);
  expect(readFileSync('docs/operate/self-healing.md', 'utf8')).toContain(`${formatTable(results)}\n\n`);
  expect(results.flatMap(violationsOf)).toEqual([]);
});
