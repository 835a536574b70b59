/**
 * Measures the time from spawning a broker with formatted storage to its first acknowledged record, including topic
 * creation. Also measures the resident memory of an idle broker with 100 partitions, five seconds after their creation.
 */
import { cpSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectTo, createTopics, firstAcknowledgedRecord, type NodeProcess } from '@tidelog/harness';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, productLabels, products, type Product } from '../support/broker-process.ts';
import { startBroker } from '../support/live-broker.ts';
import { compare, type Series } from '../support/measurement.ts';
import { residentBytes } from '../support/process-stats.ts';
import { alternate, mapSamples } from '../support/rounds.ts';

const startsPerRound = { tidelog: 3, kafka: 1 };
const idleSamples = { tidelog: 2, kafka: 1 };
const settleMs = 5000;

export const startup: Benchmark = {
  name: 'startup',
  description: 'one broker: time to the first acknowledged record and idle memory, compared with Apache Kafka',
  async run(context) {
    const compared = products(context);
    const times = await startupTimes(compared, context.rounds);
    const memory: Series<number>[] = [];
    for (const product of compared) {
      const samples = await repeat(idleSamples[product.name], () => idleMebibytes(product));
      memory.push({ name: productLabels[product.name], samples });
    }
    return [
      compare(times, Number, { name: 'Time from start to the first acknowledged record', unit: 'ms' }),
      compare(memory, Number, { name: 'Memory of an idle broker with 100 partitions', unit: 'MiB' }),
    ];
  },
};

async function startupTimes(compared: readonly Product[], rounds: number): Promise<Series<number>[]> {
  await using stack = new AsyncDisposableStack();
  const brokers = [];
  for (const product of compared) {
    const broker = stack.use(await prepareBroker(product));
    // The first start fills V8's compile cache and is not measured. Users pay that cost only once per installation.
    if (product.name === 'tidelog') await startOnce(broker);
    brokers.push({ name: productLabels[product.name], starts: startsPerRound[product.name], broker });
  }
  const times = await alternate(brokers, { rounds }, ({ starts, broker }) => repeat(starts, () => startOnce(broker)));
  return mapSamples(times, (samples) => samples.flat());
}

async function repeat(times: number, measure: () => Promise<number>): Promise<number[]> {
  const samples: number[] = [];
  while (samples.length < times) samples.push(await measure());
  return samples;
}

async function idleMebibytes(product: Product): Promise<number> {
  await using broker = await startBroker(product);
  await createTopics(broker.connection, [{ name: 'hundred', partitions: 100 }]);
  broker.connection.close();
  await sleep(settleMs);
  return residentBytes(broker.pid) / (1 << 20);
}

/** Resets the log directory to its freshly formatted state. The first call saves a copy of that state. */
function resetStorage({ directory, dataDirectory }: NodeProcess): void {
  const formatted = join(directory, 'formatted');
  if (!existsSync(formatted)) cpSync(dataDirectory, formatted, { recursive: true });
  rmSync(dataDirectory, { recursive: true });
  cpSync(formatted, dataDirectory, { recursive: true });
}

async function startOnce(broker: NodeProcess): Promise<number> {
  resetStorage(broker);
  const connection = connectTo(broker.port);
  const startedAt = performance.now();
  broker.spawn();
  try {
    await firstAcknowledgedRecord(connection, 'first');
    return performance.now() - startedAt;
  } finally {
    connection.close();
    await broker.signal('SIGTERM');
  }
}
