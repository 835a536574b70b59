/**
 * Looks for memory leaks. Clients continuously create and drop connections, topics, groups, producers and queues on
 * three nodes, while the test samples each broker's heap after a full garbage collection. The amount of live state is
 * constant after the first minutes, so the heap must level off.
 */
import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import type { ProcessCluster } from '@tidelog/harness';
import type { Benchmark, BenchmarkContext } from '../support/benchmark.ts';
import { deleteQuickly, prepareCluster } from '../support/broker-process.ts';
import { activities, permanentTopic } from '../support/churn.ts';
import { inspectFlag, memoryAfterCollection, writeHeapSnapshot } from '../support/inspector.ts';
import type { Measurement } from '../support/measurement.ts';
import { lateGrowthOf } from '../support/statistics.ts';

/** Abandoned state expires after a minute. With the defaults of up to a week, it would look like a leak. */
const settings = {
  ...deleteQuickly,
  'group.initial.rebalance.delay.ms': 0,
  'offsets.retention.minutes': 1,
  'offsets.retention.check.interval.ms': 10_000,
  'producer.id.expiration.ms': 60_000,
  'producer.id.expiration.check.interval.ms': 10_000,
  'transactional.id.expiration.ms': 60_000,
  'transaction.remove.expired.transaction.cleanup.interval.ms': 10_000,
  'log.retention.check.interval.ms': 10_000,
};
const permanentConfig = { 'segment.ms': 30_000, 'retention.ms': 60_000 };
/** Each activity starts at most once in this interval. */
const activityIntervalMs = 1000;
const sampleCount = 40;
/** The heap has leveled off if it grows by at most this many MiB per hour. */
const maxGrowth = 2;
const mebibyte = 1 << 20;

export const soak: Benchmark = {
  name: 'soak',
  description: 'whether the heap levels off under constant churn; runs only with --only soak',
  async run(context) {
    await using cluster = await prepareCluster({ name: 'tidelog', nodeFlags: [inspectFlag] }, settings);
    await cluster.startAll();
    await using kafka = new Kafka(cluster.bootstrap);
    await kafka.admin.createTopics({ [permanentTopic]: { partitions: 3, config: permanentConfig } });
    const ended = new AbortController();
    const churning = Object.entries(activities).map(([name, activity]) =>
      repeat(name, (index) => activity(cluster, index), ended.signal, context),
    );
    const sampling = sampleMemory(cluster, context).finally(() => ended.abort());
    const [{ samples, elapsedMs }, runs] = await Promise.all([sampling, Promise.all(churning)]);
    return [...growth(samples, elapsedMs, context), ...runs.flat()];
  },
};

/** Repeats an activity until the signal aborts. It counts failures, because one timeout must not end the test. */
async function repeat(
  name: string,
  activity: (index: number) => Promise<void>,
  signal: AbortSignal,
  { note, fail }: BenchmarkContext,
): Promise<Measurement[]> {
  let runs = 0;
  let failures = 0;
  const onFailure = (error: unknown): void => note(`failure ${++failures} of ${name}: ${String(error)}`);
  while (!signal.aborted) await Promise.all([activity(runs++).catch(onFailure), sleep(activityIntervalMs)]);
  // Without its churn, a level heap would prove nothing.
  if (failures > runs / 10) fail(`${failures} of ${runs} runs of ${name} failed, expected at most a tenth`);
  return [
    { name: `Churn of ${name}`, unit: 'runs', values: [runs] },
    { name: `Churn of ${name}: failures`, unit: '%', values: [(100 * failures) / runs] },
  ];
}

/** Returns the samples of each broker, and the elapsed time, which exceeds the planned one if sampling is slow. */
async function sampleMemory(
  { nodes }: ProcessCluster,
  { note, scaled, soak: { minutes, snapshots } }: BenchmarkContext,
) {
  const durationMs = scaled(60_000 * minutes);
  const brokers = nodes.map((node) => ({ node, samples: [] as NodeJS.MemoryUsage[] }));
  const startedAt = performance.now();
  for (let i = 1; i <= sampleCount; i++) {
    await sleep(Math.max(0, startedAt + (i * durationMs) / sampleCount - performance.now()));
    // Sample one broker at a time, so that at most one is paused.
    for (const { node, samples } of brokers) samples.push(await memoryAfterCollection(node));
    const heaps = brokers.map(({ samples }) => ((samples.at(-1)?.heapUsed ?? 0) / mebibyte).toFixed(1));
    note(`heaps of ${heaps.join(', ')} MiB`);
    if (snapshots !== undefined && nodes[0] !== undefined && i % (sampleCount / 2) === 0) {
      mkdirSync(snapshots, { recursive: true });
      await writeHeapSnapshot(nodes[0], resolve(snapshots, `${i === sampleCount ? 'end' : 'middle'}.heapsnapshot`));
    }
  }
  return { samples: brokers.map(({ samples }) => samples), elapsedMs: performance.now() - startedAt };
}

function growth(brokers: readonly NodeJS.MemoryUsage[][], durationMs: number, { fail }: BenchmarkContext) {
  const inMebibytes = (field: keyof NodeJS.MemoryUsage) =>
    brokers.map((samples) => samples.map((sample) => sample[field] / mebibyte));
  const perHour = (samples: readonly number[]): number => lateGrowthOf(samples) / (durationMs / 3_600_000);
  const ofWorstBroker = (name: string, unit: string, values: number[]): Measurement => {
    return { name: `${name}, highest of the brokers`, unit, values, quantile: 1 };
  };
  const heaps = inMebibytes('heapUsed');
  const buffers = inMebibytes('external');
  if (heaps.some((heap) => perHour(heap) > maxGrowth)) fail(`a heap grows by more than ${maxGrowth} MiB per hour`);
  return [
    { name: 'Duration', unit: 'min', values: [durationMs / 60_000] },
    ofWorstBroker('Heap growth in the second half', 'MiB/h', heaps.map(perHour)),
    ofWorstBroker('Buffer growth in the second half', 'MiB/h', buffers.map(perHour)),
    ofWorstBroker(
      'Heap at the end',
      'MiB',
      heaps.flatMap((heap) => heap.slice(-1)),
    ),
  ];
}
