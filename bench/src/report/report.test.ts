import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Measurement } from '../support/measurement.ts';
import { exampleMeasurement, stepsMeasurement } from '../support/sizing.ts';
import { reportOf } from './blocks.ts';
import { fillBlocks, generatePerformanceFiles } from './generate.ts';
import { readResults, recordRun, resultsFile, type Run } from './results.ts';

function runOf(date: string, ...measurements: Measurement[]): Run {
  const environment = { date, commit: 'abc', machine: 'a laptop', node: '26', kafka: '4' };
  return { ...environment, rounds: 1, seconds: 1, skipped: [], measurements };
}

function versusKafka(name: string, unit: string, own: number, theirs: number): Measurement {
  return { name, unit, values: [own], baseline: { name: 'Apache Kafka', values: [theirs] } };
}

test('the performance figures and charts in the documentation match the recorded results', () => {
  for (const [path, content] of generatePerformanceFiles()) {
    expect(readFileSync(path, 'utf8'), `${path} is out of date: run "npm run generate"`).toBe(content);
  }
});

test('a run replaces only the same benchmark', () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'tidelog-results-'));
  const path = join(directory.path, 'results.json');
  const record = (benchmark: string, date: string, ...values: number[]): Run => {
    const run = runOf(date, { name: 'time', unit: 'ms', values });
    recordRun(path, benchmark, run);
    return run;
  };
  record('tls', '2027-01-01', 1);
  const fetch = record('fetch', '2027-01-01', 2);
  const tls = record('tls', '2027-01-02', 3, 0.25, 1e-9);
  expect(readResults(path)).toEqual({ fetch, tls });
});

test('every recorded latency has the idle share of its run', () => {
  const all = Object.values(readResults(resultsFile)).flatMap(({ measurements }) => measurements);
  const latencies = all.filter(({ name }) => name.includes(': latency, '));
  expect(latencies).not.toEqual([]);
  expect(latencies.filter(({ idleShare }) => idleShare === undefined)).toEqual([]);
});

test('lists the measurements in which Kafka is better', () => {
  const { blocks } = reportOf({
    tls: runOf(
      '2027-01-01',
      versusKafka('slower', 'MiB/s', 1000, 2000),
      versusKafka('cheaper', 'ms', 10, 20),
      versusKafka('just ahead', 'ms', 9, 10),
      versusKafka('just behind', 'ms', 11, 10),
      { name: 'alone', unit: 'ms', values: [1] },
    ),
  });
  expect(blocks.get('kafka wins')?.split('\n')).toEqual([
    expect.stringContaining('Kafka is ahead in 2 of 4 direct comparisons, and by more than a tie in 1.'),
    '',
    '| Measurement | Tidelog | Apache Kafka | Ratio |',
    '| --- | --: | --: | --: |',
    '| `tls`: slower | 1,000 MiB/s | 2,000 MiB/s | 0.5× |',
    '| `tls`: just behind | 11 ms | 10 ms | 1.1× |',
  ]);
});

test('the summary shows only the benchmarks that have been recorded', () => {
  const memory = runOf('2027-01-01', versusKafka('Memory of a broker at 5,000 records/s', 'MiB', 1, 2));
  const rows = reportOf({ memory }).blocks.get('summary')?.split('\n').slice(2);
  expect(rows).toEqual(['| Memory of a broker at 5,000 records/s | 1 MiB | 2 MiB | 0.5× |']);
});

test.each([
  ['Tidelog', 1, 2],
  ['Kafka', 2, 1],
])('a latency that %s wins is published only if a quarter of the CPU time was idle', (_, own, theirs) => {
  const pagesAt = (idleShare: number): string[] => {
    const light = runOf('2027-01-01', { ...versusKafka('1 KiB records: latency, p50', 'ms', own, theirs), idleShare });
    const { blocks, charts } = reportOf({ light });
    return [...blocks, ...charts].filter(([, text]) => text.includes('2 ms')).map(([name]) => name);
  };
  expect(pagesAt(0.25)).toEqual(expect.arrayContaining(['highlights', 'summary', 'images/performance-summary.svg']));
  expect(pagesAt(0.249)).toEqual(['light']);
});

test('the sizing example applies the costs that the steps imply', () => {
  const single = (name: string, value: number): Measurement => ({ name, unit: '', values: [value] });
  const steps = [
    ...[12, 100].map((records) => single(stepsMeasurement(records, 'default'), 1500 + 80 * records)),
    single(stepsMeasurement(100, 'no fsync'), 1),
    single(exampleMeasurement, 0.5),
  ];
  const produce = [single('1 KiB records: throughput', 1), single('1 KiB records: broker CPU', 30)];
  const { blocks } = reportOf({ steps: runOf('2027-01-01', ...steps), produce: runOf('2027-01-01', ...produce) });
  expect(blocks.get('sizing costs')?.split('\n').slice(2)).toEqual([
    '| Produce request | 500 µs |',
    '| Batch | 50 µs |',
    '| KiB of records | 30 µs |',
  ]);
  expect(blocks.get('sizing example')?.split('\n').slice(2)).toEqual([
    '| 240 requests/s | 0.12 |',
    '| 960 batches/s | 0.05 |',
    '| 4,000 KiB/s | 0.12 |',
    '| **Estimate** | 0.29 |',
    '| **Measured** | 0.50 |',
  ]);
});

test('warns about the benchmarks in which Kafka was not warmed up', () => {
  const run = (jitShare?: number) => runOf('2027-01-01', { ...versusKafka('time', 'ms', 1, 2), jitShare });
  const { blocks } = reportOf({ cold: run(0.2), warm: run(0.031), failover: run() });
  expect(blocks.get('warm-up')).toContain('favor Tidelog: `cold` (20.0%).');
  expect(blocks.get('warm')).toContain('| time | 1 ms | 2 ms | 0.5× | 3.1% |');
  expect(reportOf({ warm: run(0.031) }).blocks.get('warm-up')).not.toContain('favor');
});

test('rejects results from different machines', () => {
  const results = { clients: runOf('2027-01-01'), queues: { ...runOf('2027-01-02'), machine: 'a server' } };
  expect(() => reportOf(results)).toThrow('found a laptop and a server');
});

test('replaces the generated blocks and keeps the handwritten text', () => {
  const block = (name: string, text: string) => `<!-- generated: ${name} -->\n\n${text}\n\n<!-- end generated -->`;
  const filled = fillBlocks(`${block('a', 'old')} kept ${block('b', 'old')}`, new Map([['a', 'new']]));
  expect(filled).toBe(`${block('a', 'new')} kept ${block('b', 'No results have been recorded.')}`);
});

test('a table explains a ratio that is not the quotient of its columns', () => {
  const paired = { name: 'time', unit: 'ms', values: [1, 2, 6], baseline: { name: 'Apache Kafka', values: [4, 8, 2] } };
  const { blocks } = reportOf({ tls: runOf('2027-01-01', paired) });
  expect(blocks.get('tls')).toContain('| time | 2 ms | 4 ms | 0.25× |\n\nA ratio is');
});

test('the README keeps a throughput that Kafka wins, and says if Kafka was still compiling', () => {
  const highlightsAt = (jitShare: number) => {
    const consume = runOf('2027-01-01', { ...versusKafka('1 KiB records: throughput', 'records/s', 1, 2), jitShare });
    return reportOf({ consume }).blocks.get('highlights');
  };
  expect(highlightsAt(0.04)).toContain('| Consume throughput | 1 records/s | 2 records/s |');
  expect(highlightsAt(0.06)).toContain('| Consume throughput (Kafka not fully warmed up) | 1 records/s |');
});
