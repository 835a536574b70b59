/**
 * Measures produce and fetch throughput over loopback. One client process pipelines prebuilt requests, alternately to a
 * broker and to a baseline server that does only the unavoidable work.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectTo, createTopics, firstAcknowledgedRecord, logEndOffset, type NodeProcess } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import { DeleteTopics } from '@tidelog/protocol';
import type { BaselineJob } from '../programs/baseline-server.ts';
import type { LoadJob, LoadResult } from '../programs/load.ts';
import type { Benchmark, BenchmarkContext } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { flushPageCache } from '../support/flush-page-cache.ts';
import { cpuSeconds } from '../support/process-stats.ts';
import { fetchRequest, produceRequest, type Shape } from '../support/requests.ts';
import { resultOf, type BenchmarkResult, type Goal } from '../support/result.ts';
import type { Sample } from '../support/time-slices.ts';

export const shapes: readonly (Shape & {
  readonly name: string;
  readonly requests: number;
  readonly inFlight: number;
})[] = [
  { name: '100 B records, 16 KiB batches', recordBytes: 100, requestBytes: 16 << 10, requests: 24_000, inFlight: 64 },
  { name: '1 KiB records, 16 KiB batches', recordBytes: 1024, requestBytes: 16 << 10, requests: 24_000, inFlight: 64 },
  { name: '100 B records, 1 MiB batches', recordBytes: 100, requestBytes: 1 << 20, requests: 600, inFlight: 8 },
  { name: '1 KiB records, 1 MiB batches', recordBytes: 1024, requestBytes: 1 << 20, requests: 600, inFlight: 8 },
];

interface Bench {
  readonly broker: NodeProcess;
  readonly connection: Connection;
  readonly load: ChildProgram;
  readonly baseline: ChildProgram;
  readonly baselinePort: number;
  readonly baselineFile: string;
  topics: number;
}

export const produceThroughput: Benchmark = {
  name: 'produce',
  description: 'produce throughput over loopback, compared with a minimal baseline server',
  run: (context) => withBench(async (bench) => await measureShapes(bench, context, 'produce')),
};

export const fetchThroughput: Benchmark = {
  name: 'fetch',
  description: 'fetch throughput over loopback, compared with a minimal baseline server',
  run: (context) => withBench(async (bench) => await measureShapes(bench, context, 'fetch')),
};

async function withBench(measure: (bench: Bench) => Promise<BenchmarkResult[]>): Promise<BenchmarkResult[]> {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-bench-limit-'));
  await using broker = await prepareBroker(tidelog, { 'log.segment.delete.delay.ms': 1000 });
  using baseline = new ChildProgram('baseline-server.ts');
  using load = new ChildProgram('load.ts');
  const { port: baselinePort } = await baseline.next<{ port: number }>();
  broker.spawn();
  const connection = connectTo(broker.port);
  try {
    await firstAcknowledgedRecord(connection, 'warm');
    return await measure({
      broker,
      connection,
      baseline,
      baselinePort,
      baselineFile: join(directory, 'limit'),
      load,
      topics: 0,
    });
  } finally {
    connection.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function measureShapes(
  bench: Bench,
  { rounds }: BenchmarkContext,
  kind: LoadJob['kind'],
): Promise<BenchmarkResult[]> {
  const results: BenchmarkResult[] = [];
  for (const shape of shapes) {
    const ours: Sample[] = [];
    const theirs: Sample[] = [];
    // Round -1 is a warm-up and is not recorded.
    for (let round = -1; round < rounds; round++) {
      const baseline = await onBaseline(bench, shape, kind);
      const broker = await onBroker(bench, shape, kind);
      if (round < 0) continue;
      ours.push(broker);
      theirs.push(baseline);
    }
    const { batchBytes } = produceRequest('limit', shape);
    const perRequest = ({ cpuPerGibibyte }: Sample): number => (cpuPerGibibyte * 1000 * batchBytes) / 2 ** 30;
    const goal: Goal = { kind: 'atLeast', value: 0.6, of: 'ratio' };
    results.push(
      resultOf({
        part: kind,
        name: shape.name,
        unit: 'MiB/s',
        values: ours.map(({ mebibytesPerSecond }) => mebibytesPerSecond),
        against: { name: 'bare server', values: theirs.map(({ mebibytesPerSecond }) => mebibytesPerSecond) },
        ...(kind === 'produce' ? { goals: [goal] } : {}),
      }),
      resultOf({
        part: kind,
        name: `${shape.name}: server CPU`,
        unit: 'ms/GiB',
        values: ours.map(({ cpuPerGibibyte }) => cpuPerGibibyte),
        against: { name: 'bare server', values: theirs.map(({ cpuPerGibibyte }) => cpuPerGibibyte) },
      }),
      resultOf({
        part: kind,
        name: `${shape.name}: server CPU`,
        unit: 'µs/request',
        values: ours.map(perRequest),
        against: { name: 'bare server', values: theirs.map(perRequest) },
      }),
    );
  }
  return results;
}

type BenchShape = (typeof shapes)[number];

async function onBaseline(bench: Bench, shape: BenchShape, kind: LoadJob['kind']): Promise<Sample> {
  const { frame, batchAt, batchBytes } = produceRequest('limit', shape);
  const path = bench.baselineFile;
  // Delete the previous file before the measurement, just as the broker deletes its logs outside of it.
  rmSync(path, { force: true });
  const produceJob = {
    kind: 'produce',
    path,
    batchAt: batchAt + 4,
    batchBytes,
    frameBytes: frame.length,
  } satisfies BaselineJob;
  await bench.baseline.run(produceJob);
  const run = await sample(bench, {
    shape,
    pid: bench.baseline.pid,
    job: { port: bench.baselinePort, topic: 'limit', kind: 'produce' },
  });
  if (kind === 'produce') return run;
  const frameBytes = fetchRequest('limit', { offset: 0, maxBytes: batchBytes }).length;
  const fetch: BaselineJob = { kind: 'fetch', path, batchAt: 0, batchBytes, frameBytes };
  await bench.baseline.run(fetch);
  return await sample(bench, {
    shape,
    pid: bench.baseline.pid,
    job: { port: bench.baselinePort, topic: 'limit', kind: 'fetch' },
  });
}

async function onBroker(bench: Bench, shape: BenchShape, kind: LoadJob['kind']): Promise<Sample> {
  const topic = `bench-${String(bench.topics++).padStart(4, '0')}`;
  await createTopics(bench.connection, [{ name: topic, partitions: 1 }]);
  await firstAcknowledgedRecord(bench.connection, 'warm');
  // Wait until the new topic has a leader.
  while ((await logEndOffset(bench.connection, topic)) !== 0) await sleep(2);
  const job = { port: bench.broker.port, topic };
  const produced = await sample(bench, { shape, pid: bench.broker.pid, job: { ...job, kind: 'produce' } });
  const end = await logEndOffset(bench.connection, topic);
  const expected = shape.requests * produceRequest(topic, shape).records;
  if (end !== expected)
    throw new Error(
      `${bench.broker.runtime.name} rejected requests: ${topic} ends at offset ${end}, expected ${expected}`,
    );
  const result =
    kind === 'produce' ? produced : await sample(bench, { shape, pid: bench.broker.pid, job: { ...job, kind } });
  await bench.connection.send(DeleteTopics, { topicNames: [topic], timeoutMs: 10_000 }, { version: 5 });
  return result;
}

interface Run {
  readonly shape: BenchShape;
  readonly pid: number;
  readonly job: Pick<LoadJob, 'port' | 'topic' | 'kind'>;
}

async function sample({ load }: Bench, { shape, pid, job }: Run): Promise<Sample> {
  flushPageCache();
  const { requests, inFlight } = shape;
  const cpuBefore = cpuSeconds(pid);
  const full: LoadJob = { ...job, shape, requests, inFlight };
  const { bytes, seconds } = await load.run<LoadResult>(full);
  const mebibytes = bytes / (1 << 20);
  const cpu = cpuSeconds(pid) - cpuBefore;
  return { mebibytesPerSecond: mebibytes / seconds, cpuPerGibibyte: (cpu * 1000) / (mebibytes / 1024) };
}
