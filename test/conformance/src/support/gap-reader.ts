/** Checks that a client reads a topic with skipped offsets exactly, with few fetches, and then waits quietly. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import { must, silentLogger } from '@tidelog/base';
import type { ProcessCluster } from '@tidelog/harness';
import { gapBatches, sparseBatch } from '@tidelog/protocol/testing';
import { produceBatches } from '@tidelog/testing/internal';
import { expect, onTestFailed } from 'vitest';
import { BackgroundProcess } from './background-process.ts';
import type { Run } from './run-program.ts';
import { startCluster } from './start-cluster.ts';
import { pollOptions, waitTimeoutMs } from './timeouts.ts';

interface Shape {
  /** A number is the length of a gap. An array has the offset deltas of a sparse batch. */
  readonly batches: readonly (number | readonly number[])[];
  /** The group's committed offset. Defaults to 0. */
  readonly resumesAt?: number;
  /** The offsets of records that share a key, of which the cleaner keeps the last. */
  readonly sameKey?: readonly number[];
}

/** Each shape is a partition. A gap of over 2^31 offsets rolls the segment, so the cleaner compacts all before it. */
const shapes = Object.entries<Shape>({
  'consecutive-gaps': { batches: [5, 5, [0, 1], 7, 7, 7, [3]] },
  'ends-in-gap': { batches: [[0], 1, 20_000] },
  'only-a-gap': { batches: [1000] },
  thin: { batches: [Array.from({ length: 1000 }, (_, index) => 1000 * index + 999)] },
  'resumes-in-gap': { batches: [[0], 100, [0]], resumesAt: 50 },
  'resumes-in-batch': { batches: [[0, 100_000]], resumesAt: 50 },
  'resumes-in-last-gap': { batches: [[0], 100], resumesAt: 50 },
  'above-32-bits': { batches: [5e9, [0, 9], 10] },
  compacted: { batches: [[0, 999_999], 3e9, [0], 3e9], sameKey: [999_999, 3e9 + 1e6] },
});

const config = { 'message.offset.gaps.enable': true, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': 0 };
/** A client may fetch each partition separately, and waits about 500 ms for records. */
const maxIdleFetchesPerSecond = 4 * shapes.length;
const maxFetchesToRead = 100;

export function startGapCluster(): Promise<ProcessCluster> {
  const settings = {
    'log.cleaner.backoff.ms': 50,
    'offsets.topic.num.partitions': 1,
    'share.coordinator.state.topic.num.partitions': 1,
    'share.coordinator.state.topic.replication.factor': 1,
    'share.coordinator.state.topic.min.isr': 1,
    'group.share.min.heartbeat.interval.ms': 100,
    'group.share.heartbeat.interval.ms': 200,
  };
  return startCluster({ brokers: 1, settings });
}

/**
 * `name` names the topic and the group, which is a share group if it ends with `-share`. `command` must print the
 * records as programs/print-records.ts does.
 */
export async function checkGapReader(cluster: ProcessCluster, name: string, command: Run): Promise<void> {
  await using kafka = new Kafka({ brokers: cluster.bootstrap, timeoutMs: waitTimeoutMs, logger: silentLogger });
  const expected = await createTopic(kafka, name);
  const offsets = { [name]: Object.fromEntries(shapes.map(([, shape], index) => [index, shape.resumesAt ?? 0])) };
  if (name.endsWith('-share')) await kafka.admin.alterShareGroupOffsets(name, offsets);
  else await kafka.admin.alterConsumerGroupOffsets(name, offsets);

  const checkReading = await limitFetches(cluster, maxFetchesToRead);
  using reader = new BackgroundProcess(command);
  onTestFailed(() => console.error(reader.output.slice(-3000)));
  const received = (): string[] => (reader.output.match(/^Offset:.*/gm) ?? []).toSorted();
  await expect.poll(received, pollOptions).toEqual(expected.toSorted());
  await checkReading();

  // The client may still have to fetch the gaps after the last records.
  const checkIdling = await limitFetches(cluster, 2 * shapes.length);
  await sleep(500);
  await checkIdling();

  await using producer = kafka.producer();
  for (const [partition, [value]] of shapes.entries()) {
    const { offset } = await producer.send(name, { partition, key: 'new', value });
    expected.push(lineOf(offset, value));
  }
  await expect.poll(received, pollOptions).toEqual(expected.toSorted());
}

const lineOf = (offset: number, value: string): string => `Offset:${offset}\t${value}`;

/** Fills the partitions, waits for their compaction, and returns the lines that a reader must print. */
async function createTopic(kafka: Kafka, topic: string): Promise<string[]> {
  await kafka.admin.createTopics({ [topic]: { partitions: shapes.length, config } });
  const lines: string[] = [];
  for (const [partition, [label, shape]] of shapes.entries()) {
    const { batches, kept } = encode(label, shape);
    await produceBatches(kafka, topic, batches, partition);
    for (const [offset, value] of kept) {
      if (offset >= (shape.resumesAt ?? 0)) lines.push(lineOf(offset, value));
    }
    if (shape.sameKey !== undefined)
      await expect.poll(() => countRecords(kafka, topic, partition), pollOptions).toBe(kept.size);
  }
  return lines;
}

/** Returns the batches of a shape, and by offset the values that compaction keeps. */
function encode(label: string, shape: Shape): { batches: Buffer[]; kept: Map<number, string> } {
  const { sameKey = [] } = shape;
  const valueAt = (offset: number): string => (sameKey.includes(offset) ? `${label}=${offset}` : `${label}-${offset}`);
  const batches: Buffer[] = [];
  const kept = new Map<number, string>();
  let baseOffset = 0;
  for (const part of shape.batches) {
    if (typeof part === 'number') {
      batches.push(...gapBatches(part));
      baseOffset += part;
      continue;
    }
    const values: Record<number, string> = {};
    for (const delta of part) {
      values[delta] = valueAt(baseOffset + delta);
      kept.set(baseOffset + delta, values[delta]);
    }
    batches.push(sparseBatch(values, { timestamp: Date.now() }));
    baseOffset += must(part.at(-1)) + 1;
  }
  for (const offset of sameKey.slice(0, -1)) kept.delete(offset);
  return { batches, kept };
}

async function countRecords(kafka: Kafka, topic: string, partition: number): Promise<number> {
  await using consumer = kafka.consumer({ topics: [topic], partitions: [partition], stopAtEnd: true });
  return (await Array.fromAsync(consumer)).length;
}

/** Returns a check that there were at most `count` more fetches than an idle client sends in the meantime. */
async function limitFetches(cluster: ProcessCluster, count: number): Promise<() => Promise<void>> {
  const startedAt = performance.now();
  const before = await countFetches(cluster);
  return async () => {
    const after = await countFetches(cluster);
    const seconds = (performance.now() - startedAt) / 1000;
    expect(after).toBeGreaterThan(0);
    expect(after - before).toBeLessThanOrEqual(count + seconds * maxIdleFetchesPerSecond);
  };
}

async function countFetches(cluster: ProcessCluster): Promise<number> {
  const { host, httpPort } = cluster.node(1);
  const metrics = await (await fetch(`http://${host}:${httpPort}/metrics`)).text();
  const samples = metrics.matchAll(
    /^kafka_network_requestmetrics_requests_total\{request="(?:Share)?Fetch".* (\d+)$/gm,
  );
  return samples.reduce((sum, [, value]) => sum + Number(value), 0);
}
