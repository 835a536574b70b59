/** Measures the resident memory of an idle broker with 100 partitions, five seconds after their creation. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connectTo, createTopics, firstAcknowledgedRecord } from '@tidelog/harness';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog, type Product } from '../support/broker-process.ts';
import { findKafka } from '../support/kafka-jars.ts';
import { residentBytes } from '../support/process-stats.ts';
import { resultOf } from '../support/result.ts';

const settleMs = 5000;

export const idleMemory: Benchmark = {
  name: 'idle-memory',
  description: 'resident memory of an idle broker with 100 partitions',
  async run({ skip }) {
    const kafka = findKafka();
    if ('missing' in kafka) skip(`idle memory of Apache Kafka: ${kafka.missing}`);
    const values = [await idleMebibytes(tidelog), await idleMebibytes(tidelog)];
    const peer = 'missing' in kafka ? undefined : [await idleMebibytes({ name: 'kafka', jars: kafka })];
    return [
      resultOf({
        part: 'idle-memory',
        name: 'resident memory with 100 partitions',
        unit: 'MiB',
        values,
        ...(peer === undefined ? {} : { against: { name: 'Apache Kafka', values: peer } }),
        goals: [{ kind: 'atMost', value: 110, of: 'figure' }],
      }),
    ];
  },
};

async function idleMebibytes(product: Product): Promise<number> {
  await using broker = await prepareBroker(product);
  broker.spawn();
  const connection = connectTo(broker.port);
  try {
    await firstAcknowledgedRecord(connection, 'first');
    await createTopics(connection, [{ name: 'hundred', partitions: 100 }]);
  } finally {
    connection.close();
  }
  await sleep(settleMs);
  return residentBytes(broker.pid) / (1 << 20);
}
