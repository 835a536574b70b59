import { expect, test } from 'vitest';
import { formatReport } from './report.ts';
import { safetyGroups } from './safety-rules.ts';
import { select, selectRuns } from './selection.ts';

const file = 'packages/log/src/core/retention.ts';
const itsTest = 'packages/log/src/core/retention.test.ts';

test.each([
  [`./${file}`, file],
  [`${file}:7`, `${file}:7-7`],
  [`${file}:7-9`, `${file}:7-9`],
])('%s selects %s', (path, source) => {
  expect(select([path], [itsTest])).toEqual({ sources: [source], tests: [itsTest], packages: ['packages/log'] });
});

test('a folder selects its unit tests, and its sources without tests and fixtures', () => {
  const { sources, tests } = select(['packages/log'], []);
  expect(sources).toContain(file);
  expect(sources.filter((source) => /\.test\.ts|\/testing\//.test(source))).toEqual([]);
  expect(tests).toContain(itsTest);
});

test('a path without sources, and tests that cannot detect a mutant, are rejected', () => {
  expect(() => select([itsTest], [])).toThrow('matches no source file');
  expect(() => select([file], ['packages/raft'])).toThrow('no unit test of a mutated package');
});

test('without arguments, every group of safety rules is selected, and no file twice', () => {
  const runs = selectRuns([], []);
  expect([...runs.keys()]).toEqual(Object.keys(safetyGroups));
  const sources = [...runs.values()].flatMap((run) => run.sources);
  expect(sources.filter((source, index) => sources.indexOf(source) !== index)).toEqual([]);
});

test('a group and a path run separately', () => {
  expect([...selectRuns(['replication', file], []).keys()]).toEqual(['replication', 'paths']);
});

test('the report lists the survivors, and counts a mutant that no test ran to its end as undetected', () => {
  const location = { start: { line: 1, column: 5 }, end: { line: 2, column: 4 } };
  const mutants = ['Killed', 'Timeout', 'Survived', 'NoCoverage', 'RuntimeError', 'Ignored'].map((status) => ({
    status,
    location,
    replacement: 'true',
  }));
  expect(formatReport({ files: { 'a.ts': { source: 'if (a <\n  b) c();', mutants } } }).split('\n')).toEqual([
    'a.ts:1:5  a < b  ->  true',
    'a.ts:1:5  a < b  ->  true  (not covered)',
    'a.ts:1:5  a < b  ->  true  (the test runner failed)',
    '',
    ' Score    Detected  File',
    ' 40.0%         2/5  a.ts',
    ' 40.0%         2/5  total',
  ]);
});
