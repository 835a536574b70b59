import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Measurement } from '../support/measurement.ts';
import { reportOf } from './blocks.ts';
import { fillBlocks, generatePerformanceFiles } from './generate.ts';
import { newestResults, recordRun, type Run } from './results.ts';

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

test('a run replaces only the same benchmark, and the newest run of each benchmark is used', () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'tidelog-results-'));
  const record = (benchmark: string, date: string, ...values: number[]): Run => {
    const run = runOf(date, { name: 'time', unit: 'ms', values });
    recordRun(directory.path, benchmark, run);
    return run;
  };
  record('tls', '2027-01-02', 1);
  const fetch = record('fetch', '2027-01-02', 2);
  const tls = record('tls', '2027-01-02', 3, 0.25, 1e-9);
  record('tls', '2027-01-01', 4);
  const queues = record('queues', '2027-01-01', 5);
  expect(newestResults(directory.path)).toEqual({ fetch, tls, queues });
});

test('lists the measurements in which Kafka is better', () => {
  const { blocks } = reportOf({
    tls: runOf('2027-01-01', versusKafka('slower', 'MiB/s', 1000, 2000), versusKafka('cheaper', 'ms', 10, 20), {
      name: 'alone',
      unit: 'ms',
      values: [1],
    }),
  });
  expect(blocks.get('kafka wins')?.split('\n')).toEqual([
    'Kafka is better in 1 of 2 direct comparisons.',
    '',
    '| Measurement | Tidelog | Apache Kafka | Ratio |',
    '| --- | --: | --: | --: |',
    '| `tls`: slower | 1,000 MiB/s | 2,000 MiB/s | 0.5× |',
  ]);
});

test('the summary shows only the benchmarks that have been recorded', () => {
  const light = runOf('2027-01-01', versusKafka('No fsync: latency, p50', 'ms', 1, 2));
  const rows = reportOf({ light }).blocks.get('summary')?.split('\n').slice(2);
  expect(rows).toEqual(['| Latency at 200 records/s, p50 | 1 ms | 2 ms | 0.5× |']);
});

test('the summary lists every other client in a second table, and the chart shows only Kafka', () => {
  const brokers = [
    versusKafka('2 ms between brokers: latency, p50', 'ms', 1, 2),
    versusKafka('Catch-up at 100 Mbit/s: latency, p50', 'ms', 1, 2),
    versusKafka('Catch-up at 100 Mbit/s: copy rate', 'MiB/s', 1, 2),
  ];
  const producer = { name: 'Producer at 60 ms: throughput', unit: 'MiB/s', values: [1] };
  const clients = ['librdkafka', 'kafkajs'].map((name) => ({ ...producer, baseline: { name, values: [2] } }));
  const { blocks, charts } = reportOf({ network: runOf('2027-01-01', ...brokers, ...clients) });
  expect(blocks.get('summary')?.split('\n\n')).toEqual([
    expect.stringContaining('| Measurement | Tidelog | Apache Kafka | Ratio |'),
    expect.stringMatching(/librdkafka.*\n.*kafkajs/),
  ]);
  expect([...charts.values()].join('')).not.toContain('kafkajs');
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

test('the README omits a measurement during which Kafka was still compiling', () => {
  const highlightsAt = (jitShare: number) => {
    const light = runOf('2027-01-01', { ...versusKafka('No fsync: latency, p50', 'ms', 1, 2), jitShare });
    return reportOf({ light }).blocks.get('highlights');
  };
  expect(highlightsAt(0.04)).toContain('Latency at 200 records/s');
  expect(highlightsAt(0.06)).toBe('');
});
