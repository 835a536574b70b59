/**
 * Measures compaction of a log of several hundred megabytes. The topic is filled first and then switched to
 * `cleanup.policy=compact`. Reports the bytes read and written per second of wall time and per second of process CPU
 * time. Also compares the broker's event loop delay, sampled every 10 ms, with that of an idle broker.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Chunks } from '@tidelog/core';
import { connectTo, firstAcknowledgedRecord, type NodeProcess } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import {
  buildBatch,
  CreateTopics,
  DeleteTopics,
  ErrorCode,
  errorName,
  IncrementalAlterConfigs,
  Produce,
  type Codec,
} from '@tidelog/protocol';
import type { Benchmark, BenchmarkContext } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { cpuSeconds } from '../support/process-stats.ts';
import { atLeast, atMost, resultOf, type BenchmarkResult } from '../support/result.ts';
import { runConcurrently } from '../support/run-concurrently.ts';
import { scrape } from '../support/scrape.ts';

interface Shape {
  readonly name: string;
  readonly valueBytes: number;
  readonly perBatch: number;
  /** Number of distinct batches, each with its own keys. Every batch is sent `times` times. */
  readonly batches: number;
  readonly times: number;
  readonly codec: Codec;
}

const shapes: readonly Shape[] = [
  { name: '1 KiB', valueBytes: 1000, perBatch: 16, batches: 3000, times: 8, codec: 'none' },
  { name: '100 B', valueBytes: 76, perBatch: 160, batches: 3000, times: 8, codec: 'none' },
  { name: '1 KiB, lz4', valueBytes: 1000, perBatch: 16, batches: 3000, times: 16, codec: 'lz4' },
];
const segmentBytes = 100 << 20;
const bytesRead = 'kafka_log_logcleaner_bytes_read_total';
const bytesWritten = 'kafka_log_logcleaner_bytes_written_total';
const cleanings = 'kafka_log_logcleaner_cleanings_total';
const loopDelay = 'nodejs_eventloop_lag_p99_seconds';
/** The protocol codes of Kafka's ConfigResource.Type.TOPIC and AlterConfigOp.OpType.SET. */
const topicResource = 2;
const setOperation = 0;

interface Sample {
  readonly perSecond: number;
  readonly perCpuSecond: number;
  readonly delayMs: number;
  readonly idleDelayMs: number;
}

export const compaction: Benchmark = {
  name: 'compaction',
  description: 'log compaction throughput and event loop delay',
  async run(context) {
    await using broker = await prepareBroker(tidelog, { 'log.cleaner.backoff.ms': 200 });
    broker.spawn();
    const connection = connectTo(broker.port);
    try {
      await firstAcknowledgedRecord(connection, 'warm');
      const results: BenchmarkResult[] = [];
      for (const shape of shapes) results.push(...(await measureShape({ broker, connection }, shape, context)));
      return results;
    } finally {
      connection.close();
    }
  },
};

interface Subject {
  readonly broker: NodeProcess;
  readonly connection: Connection;
}

async function measureShape(
  subject: Subject,
  shape: Shape,
  { rounds, note }: BenchmarkContext,
): Promise<BenchmarkResult[]> {
  const samples: Sample[] = [];
  for (let round = 0; round < rounds; round++) {
    const topic = `compacted-${shapes.indexOf(shape)}-${round}`;
    const sample = await measure(subject, topic, shape);
    note(`${shape.name}: ${JSON.stringify(sample)}`);
    samples.push(sample);
  }
  const toResult = { part: 'compaction', rounds: samples.length };
  return [
    resultOf({
      ...toResult,
      name: `${shape.name}: read + write throughput`,
      unit: 'MB/s',
      values: samples.map((one) => one.perSecond),
      goals: atLeast(100),
    }),
    resultOf({
      ...toResult,
      name: `${shape.name}: read + write per CPU second`,
      unit: 'MB/s',
      values: samples.map((one) => one.perCpuSecond),
      goals: atLeast(100),
    }),
    resultOf({
      ...toResult,
      name: `${shape.name}: event loop delay p99`,
      unit: 'ms',
      values: samples.map((one) => one.delayMs),
      against: { name: 'idle broker', values: samples.map((one) => one.idleDelayMs) },
      goals: atMost(20),
    }),
  ];
}

async function measure({ broker, connection }: Subject, topic: string, shape: Shape): Promise<Sample> {
  await createUncompacted(connection, topic);
  await fill(connection, topic, shape);
  const read = (name: string): Promise<number> => scrape(broker.httpPort, name);
  // Scrape once to reset the event loop delay histogram.
  await read(loopDelay);
  await sleep(3000);
  const idleDelayMs = (await read(loopDelay)) * 1000;
  const before = { bytes: (await read(bytesRead)) + (await read(bytesWritten)), cleanings: await read(cleanings) };
  await read(loopDelay);
  const cpuBefore = cpuSeconds(broker.pid);
  await compact(connection, topic);
  const seconds = await untilCompacted(broker, topic);
  const cpu = cpuSeconds(broker.pid) - cpuBefore;
  const delayMs = (await read(loopDelay)) * 1000;
  const megabytes = ((await read(bytesRead)) + (await read(bytesWritten)) - before.bytes) / 1e6;
  if ((await read(cleanings)) - before.cleanings !== 1)
    throw new Error('expected exactly one cleaner run during the measurement');
  await connection.send(DeleteTopics, { topicNames: [topic], timeoutMs: 10_000 }, { version: 5 });
  return { perSecond: megabytes / seconds, perCpuSecond: megabytes / cpu, delayMs, idleDelayMs };
}

async function createUncompacted(connection: Connection, name: string): Promise<void> {
  const configs = [
    { name: 'segment.bytes', value: String(segmentBytes) },
    { name: 'min.cleanable.dirty.ratio', value: '0.2' },
  ];
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs }];
  const request = { topics, timeoutMs: 60_000, validateOnly: false };
  const response = await connection.send(CreateTopics, request, { version: 5 });
  mustSucceed(`creating ${name}`, response.topics[0]?.errorCode);
  await sleep(500);
}

async function fill(connection: Connection, topic: string, shape: Shape): Promise<void> {
  const batches = Array.from({ length: shape.batches }, (_, i) => Chunks.of(batchOf(shape, i)));
  await runConcurrently({ count: shape.batches * shape.times, concurrency: 16 }, async (i) => {
    const records = batches[i % batches.length] ?? null;
    const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
    const { responses } = await connection.send(Produce, { acks: 1, timeoutMs: 30_000, topicData }, { version: 9 });
    mustSucceed(`producing to ${topic}`, responses[0]?.partitionResponses[0]?.errorCode);
  });
}

const noise = randomBytes(1 << 20);

/** Builds a batch whose values are half random bytes and half compressible padding. */
function batchOf({ valueBytes, perBatch, codec }: Shape, batch: number): Buffer {
  const timestamp = Date.now();
  const records = Array.from({ length: perBatch }, (_, i) => {
    const number = batch * perBatch + i;
    const key = Buffer.from(`key-${number}`.padEnd(16, '.'));
    const at = (number * 7919) % (noise.length - valueBytes);
    const value = Buffer.alloc(valueBytes, '.');
    noise.copy(value, 0, at, at + valueBytes / 2);
    return { key, value, timestamp };
  });
  return buildBatch({ records, codec });
}

async function compact(connection: Connection, resourceName: string): Promise<void> {
  const configs = [{ name: 'cleanup.policy', configOperation: setOperation, value: 'compact' }];
  const resources = [{ resourceType: topicResource, resourceName, configs }];
  const response = await connection.send(IncrementalAlterConfigs, { resources, validateOnly: false });
  mustSucceed(`compacting ${resourceName}`, response.responses[0]?.errorCode);
}

/**
 * Waits for compaction and returns its duration in seconds, as logged by the broker. Polls the broker's log output,
 * because scraping metrics would add to the event loop delay.
 */
async function untilCompacted(broker: NodeProcess, topic: string): Promise<number> {
  const deadline = performance.now() + 300_000;
  while (performance.now() < deadline) {
    await sleep(100);
    const line = broker
      .output()
      .split('\n')
      .find((text) => text.includes('log compacted') && text.includes(`${topic}-`));
    const tookMs = /"tookMs":(\d+)/.exec(line ?? '')?.[1];
    if (tookMs !== undefined) return Number(tookMs) / 1000;
  }
  throw new Error(`${topic} was not compacted within five minutes`);
}

function mustSucceed(what: string, errorCode: number | undefined): void {
  if (errorCode !== ErrorCode.NONE) throw new Error(`${what}: ${errorName(errorCode ?? -1)}`);
}
