/** Measures how the costs of maintenance grow with a log's keys, segments and producer IDs. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import { formerProducers, hourlyBatches, logEndOffset, repeatedKeys, writeBatches } from '@tidelog/harness';
import type { Benchmark } from '../support/benchmark.ts';
import { productLabels, products, type Product } from '../support/broker-process.ts';
import { createTopic, startBroker, type LiveBroker } from '../support/live-broker.ts';
import { compare, type Measurement } from '../support/measurement.ts';
import { cpuSeconds, residentBytes } from '../support/process-stats.ts';
import { alternate } from '../support/rounds.ts';

const topic = 'aged';
const hourMs = 3_600_000;
const settings = {
  'log.retention.check.interval.ms': 1000,
  'log.initial.task.delay.ms': 1000,
  'log.cleaner.backoff.ms': 500,
};

interface Cost {
  readonly name: string;
  readonly unit: string;
  readonly value: number;
}

const dimensions = [
  { noun: 'keys', sizes: [1_000_000, 4_000_000], measure: compactKeys },
  { noun: 'segments', sizes: [2000, 8000], measure: deleteSegments },
  { noun: 'producer IDs', sizes: [200_000, 800_000], measure: recoverProducers },
];

export const growth: Benchmark = {
  name: 'growth',
  description: 'one broker: compaction, deletion and recovery at two sizes of a log, compared with Apache Kafka',
  rounds: 1,
  async run(context) {
    const systems = products(context).map((product) => ({ name: productLabels[product.name], product }));
    const measurements: Measurement[] = [];
    for (const { noun, sizes, measure } of dimensions) {
      for (const size of sizes.map(context.scaled)) {
        const label = `${size.toLocaleString('en-US')} ${noun}`;
        context.note(label);
        const series = await alternate(systems, context, async ({ product }) => {
          await using broker = await startBroker(withHeapOfKafka(product), settings);
          return await measure(broker, size);
        });
        for (const [index, { name, unit }] of (series[0]?.samples[0] ?? []).entries())
          measurements.push(
            compare(series, (costs) => costs[index]?.value ?? NaN, { name: `${label}: ${name}`, unit }),
          );
      }
    }
    return measurements;
  },
};

/** Tidelog's default state limits depend on its heap, which otherwise depends on the machine. */
function withHeapOfKafka(product: Product): Product {
  return product.name === 'tidelog' ? { ...product, nodeFlags: ['--max-old-space-size=1024'] } : product;
}

async function compactKeys(broker: LiveBroker, count: number): Promise<Cost[]> {
  await createTopic(broker.connection, topic);
  await writeBatches(broker.connection, { topic }, repeatedKeys(count));
  await configure(broker, { 'segment.ms': 1000 });
  // The cleaner skips the active segment, so this record starts another one.
  await writeRecord(broker);
  const cpuBefore = cpuSeconds(broker.pid);
  await configure(broker, { 'cleanup.policy': 'compact' });
  const checkpoint = join(broker.process.dataDirectory, 'cleaner-offset-checkpoint');
  let peakBytes = 0;
  await until('the compaction', () => {
    peakBytes = Math.max(peakBytes, residentBytes(broker.pid));
    const cleaned = existsSync(checkpoint)
      ? new RegExp(`${topic} 0 (\\d+)`).exec(readFileSync(checkpoint, 'utf8'))
      : null;
    return Number(cleaned?.[1]) >= 2 * count;
  });
  return [
    { name: 'CPU time of a compaction', unit: 's', value: cpuSeconds(broker.pid) - cpuBefore },
    { name: 'peak memory of a compaction', unit: 'MiB', value: peakBytes / 2 ** 20 },
  ];
}

async function deleteSegments(broker: LiveBroker, count: number): Promise<Cost[]> {
  await createTopic(broker.connection, topic);
  await configure(broker, { 'segment.ms': hourMs - 1, 'retention.ms': -1 });
  await writeBatches(broker.connection, { topic }, hourlyBatches(count));
  const startSeconds = cpuSeconds(await restart(broker, 'SIGTERM'));
  if (broker.name === productLabels.kafka) await configure(broker, { 'flush.messages': 1 });
  for (let i = 0; i < 20; i++) await writeRecord(broker);
  const directory = join(broker.process.dataDirectory, `${topic}-0`);
  const segments = readdirSync(directory).filter((name) => name.endsWith('.log'));
  if (segments.length !== count + 1) throw new Error(`expected ${count + 1} segments, found ${segments.length}`);
  const lastExpired = join(directory, String(segments.toSorted().at(-2)));
  let longestMs = 0;
  const deleted = until('the deletion', async () => {
    const startedAt = performance.now();
    await writeRecord(broker);
    longestMs = Math.max(longestMs, performance.now() - startedAt);
    return !existsSync(lastExpired);
  });
  await Promise.all([deleted, configure(broker, { 'retention.ms': hourMs / 2 })]);
  return [
    { name: 'CPU time of a start', unit: 's', value: startSeconds },
    { name: 'slowest synced write during their deletion', unit: 'ms', value: longestMs },
  ];
}

async function recoverProducers(broker: LiveBroker, count: number): Promise<Cost[]> {
  const partitions = 20;
  await createTopic(broker.connection, topic, partitions);
  await configure(broker, { 'retention.ms': -1 });
  await writeBatches(broker.connection, { topic, partitions }, formerProducers(count / partitions));
  const pid = await restart(broker, 'SIGKILL');
  return [
    { name: 'CPU time of a start after a kill', unit: 's', value: cpuSeconds(pid) },
    { name: 'memory after that start', unit: 'MiB', value: residentBytes(pid) / 2 ** 20 },
  ];
}

async function configure({ process }: LiveBroker, config: Record<string, string | number | boolean>): Promise<void> {
  await using kafka = new Kafka({ brokers: [process.bootstrap] });
  await kafka.admin.alterConfig({ topic }, config);
  // The broker applies the change after the controller has responded.
  await sleep(1000);
}

function writeRecord({ connection }: LiveBroker): Promise<void> {
  const record = { key: Buffer.from('live'), value: Buffer.from('live'), timestamp: Date.now() };
  return writeBatches(connection, { topic }, [{ records: [record] }]);
}

/** Returns the ID of the new process once it serves the topic. */
async function restart({ process, connection }: LiveBroker, signal: NodeJS.Signals): Promise<number> {
  await process.signal(signal);
  process.spawn();
  await process.ready();
  await until('the start', async () => (await logEndOffset(connection, topic)) > 0);
  return process.pid;
}

async function until(activity: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = performance.now() + 600_000;
  while (!(await isDone())) {
    if (performance.now() > deadline) throw new Error(`${activity} did not finish within ten minutes`);
    await sleep(20);
  }
}
