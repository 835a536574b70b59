/**
 * Measures the time from spawning a broker with formatted storage to its first acknowledged record, including topic
 * creation.
 */
import { cpSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { connectTo, firstAcknowledgedRecord, type NodeProcess } from '@tidelog/harness';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog, type Product } from '../support/broker-process.ts';
import { findKafka } from '../support/kafka-jars.ts';
import { resultOf, type BenchmarkResult } from '../support/result.ts';

export const coldStart: Benchmark = {
  name: 'cold-start',
  description: 'startup time of one broker, until its first acknowledged record',
  async run({ rounds, skip }) {
    const kafka = findKafka();
    if ('missing' in kafka) skip(`cold start of Apache Kafka: ${kafka.missing}`);
    await using ours = await prepareBroker(tidelog);
    const own: number[] = [];
    // Do not measure the first start, because it fills V8's compile cache. Users pay that cost only once per
    // installation.
    await startOnce(ours);
    if ('missing' in kafka) {
      for (let i = 0; i < rounds * 3; i++) own.push(await startOnce(ours));
      return [toResult(own, undefined)];
    }
    const peer: Product = { name: 'kafka', jars: kafka };
    await using theirs = await prepareBroker(peer);
    const other: number[] = [];
    for (let i = 0; i < rounds; i++) {
      other.push(await startOnce(theirs));
      for (let j = 0; j < 3; j++) own.push(await startOnce(ours));
    }
    return [toResult(own, other)];
  },
};

function toResult(values: readonly number[], kafka: readonly number[] | undefined): BenchmarkResult {
  return resultOf({
    part: 'cold-start',
    name: 'spawn to first acknowledged record',
    unit: 'ms',
    values,
    ...(kafka === undefined ? {} : { against: { name: 'Apache Kafka', values: kafka } }),
    goals: [
      { kind: 'atMost', value: 400, of: 'figure' },
      ...(kafka === undefined ? [] : ([{ kind: 'atMost', value: 0.2, of: 'ratio' }] as const)),
    ],
  });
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
