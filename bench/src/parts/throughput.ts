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
import type { LimitOrder } from '../programs/limit-server.ts';
import type { LoadOrder, LoadResult } from '../programs/load.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { figureOf, type Figure, type Goal } from '../support/figure.ts';
import { Forked } from '../support/forked.ts';
import type { Part, PartContext } from '../support/part.ts';
import { cpuSeconds } from '../support/process-facts.ts';
import { fetchRequest, produceRequest, type Shape } from '../support/requests.ts';
import type { Sample } from '../support/short-turns.ts';
import { writeBack } from '../support/write-back.ts';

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
  readonly load: Forked;
  readonly limit: Forked;
  readonly limitPort: number;
  topics: number;
}

export const produceThroughput: Part = {
  name: 'produce',
  about: 'produce throughput over loopback, compared with a minimal baseline server',
  run: (context) => withBench(async (bench) => await measureShapes(bench, context, 'produce')),
};

export const fetchThroughput: Part = {
  name: 'fetch',
  about: 'fetch throughput over loopback, compared with a minimal baseline server',
  run: (context) => withBench(async (bench) => await measureShapes(bench, context, 'fetch')),
};

async function withBench(measure: (bench: Bench) => Promise<Figure[]>): Promise<Figure[]> {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-bench-limit-'));
  await using broker = await prepareBroker(tidelog, { 'log.segment.delete.delay.ms': 1000 });
  using limit = new Forked('limit-server.ts', [join(directory, 'limit')]);
  using load = new Forked('load.ts');
  const { port: limitPort } = await limit.next<{ port: number }>();
  broker.spawn();
  const connection = connectTo(broker.port);
  try {
    await firstAcknowledgedRecord(connection, 'warm');
    return await measure({ broker, connection, limit, limitPort, load, topics: 0 });
  } finally {
    connection.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function measureShapes(bench: Bench, { rounds }: PartContext, kind: LoadOrder['kind']): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const shape of shapes) {
    const ours: Sample[] = [];
    const theirs: Sample[] = [];
    // Round -1 is a warm-up and is not recorded.
    for (let round = -1; round < rounds; round++) {
      const limit = await onLimit(bench, shape, kind);
      const broker = await onBroker(bench, shape, kind);
      if (round < 0) continue;
      ours.push(broker);
      theirs.push(limit);
    }
    const goal: Goal = { kind: 'atLeast', value: 0.6, of: 'ratio' };
    figures.push(
      figureOf({
        part: kind,
        name: shape.name,
        unit: 'MiB/s',
        values: ours.map(({ mebibytesPerSecond }) => mebibytesPerSecond),
        against: { name: 'bare server', values: theirs.map(({ mebibytesPerSecond }) => mebibytesPerSecond) },
        ...(kind === 'produce' ? { goals: [goal] } : {}),
      }),
      figureOf({
        part: kind,
        name: `${shape.name}: server CPU`,
        unit: 'ms/GiB',
        values: ours.map(({ cpuPerGibibyte }) => cpuPerGibibyte),
        against: { name: 'bare server', values: theirs.map(({ cpuPerGibibyte }) => cpuPerGibibyte) },
      }),
    );
  }
  return figures;
}

type BenchShape = (typeof shapes)[number];

async function onLimit(bench: Bench, shape: BenchShape, kind: LoadOrder['kind']): Promise<Sample> {
  const { frame, batchAt, batchBytes } = produceRequest('limit', shape);
  const told = { kind: 'produce', batchAt: batchAt + 4, batchBytes, frameBytes: frame.length } satisfies LimitOrder;
  await bench.limit.ask(told);
  const run = await sample(bench, {
    shape,
    pid: bench.limit.pid,
    order: { port: bench.limitPort, topic: 'limit', kind: 'produce' },
  });
  if (kind === 'produce') return run;
  const frameBytes = fetchRequest('limit', { offset: 0, maxBytes: batchBytes }).length;
  const fetch: LimitOrder = { kind: 'fetch', batchAt: 0, batchBytes, frameBytes };
  await bench.limit.ask(fetch);
  return await sample(bench, {
    shape,
    pid: bench.limit.pid,
    order: { port: bench.limitPort, topic: 'limit', kind: 'fetch' },
  });
}

async function onBroker(bench: Bench, shape: BenchShape, kind: LoadOrder['kind']): Promise<Sample> {
  const topic = `bench-${String(bench.topics++).padStart(4, '0')}`;
  await createTopics(bench.connection, [{ name: topic, partitions: 1 }]);
  await firstAcknowledgedRecord(bench.connection, 'warm');
  // Wait until the new topic has a leader.
  while ((await logEndOffset(bench.connection, topic)) !== 0) await sleep(2);
  const order = { port: bench.broker.port, topic };
  const produced = await sample(bench, { shape, pid: bench.broker.pid, order: { ...order, kind: 'produce' } });
  const end = await logEndOffset(bench.connection, topic);
  const expected = shape.requests * produceRequest(topic, shape).records;
  if (end !== expected)
    throw new Error(
      `${bench.broker.runtime.name} rejected requests: ${topic} ends at offset ${end}, expected ${expected}`,
    );
  const result =
    kind === 'produce' ? produced : await sample(bench, { shape, pid: bench.broker.pid, order: { ...order, kind } });
  await bench.connection.send(DeleteTopics, { topicNames: [topic], timeoutMs: 10_000 }, { version: 5 });
  return result;
}

interface Run {
  readonly shape: BenchShape;
  readonly pid: number;
  readonly order: Pick<LoadOrder, 'port' | 'topic' | 'kind'>;
}

async function sample({ load }: Bench, { shape, pid, order }: Run): Promise<Sample> {
  writeBack();
  const { requests, inFlight } = shape;
  const cpuBefore = cpuSeconds(pid);
  const full: LoadOrder = { ...order, shape, requests, inFlight };
  const { bytes, seconds } = await load.ask<LoadResult>(full);
  const mebibytes = bytes / (1 << 20);
  const cpu = cpuSeconds(pid) - cpuBefore;
  return { mebibytesPerSecond: mebibytes / seconds, cpuPerGibibyte: (cpu * 1000) / (mebibytes / 1024) };
}
