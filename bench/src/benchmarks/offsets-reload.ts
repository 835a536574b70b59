/**
 * Measures how long a coordinator takes to load a `__consumer_offsets` partition with one million keys (10,000 groups
 * with 100 partitions each). The time runs from spawning the broker after a clean shutdown until it serves the first
 * and the last group, so it includes process startup.
 */
import { connectTo, createTopics, firstAcknowledgedRecord } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, type Product } from '../support/broker-process.ts';
import { coordinatorLoadMs } from '../support/coordinator-load-time.ts';
import { commitOffsets, fetchOffsets, untilCoordinated } from '../support/group-requests.ts';
import { products, ProductSamples } from '../support/products.ts';
import { atMost, resultOf } from '../support/result.ts';
import { runConcurrently } from '../support/run-concurrently.ts';

const groupCount = 10_000;
const partitionsPerGroup = 100;
const partitionsPerCommit = 10;
const topic = 'reloaded';

export const offsetsReload: Benchmark = {
  name: 'offsets-reload',
  description: 'time for a group coordinator to load one million committed offsets',
  async run(context) {
    const measured = new ProductSamples<number>();
    for (const product of products(context, 'loading one million offsets')) {
      for (const tookMs of await measure(product, context.rounds)) {
        context.note(`${product.name}: served after ${Math.round(tookMs)} ms`);
        measured.add(product.name, tookMs);
      }
    }
    return [
      resultOf({
        part: 'offsets-reload',
        name: '1,000,000 offsets: spawn to loaded',
        unit: 'ms',
        ...measured.results((tookMs) => tookMs),
        goals: atMost(3000),
      }),
    ];
  },
};

async function measure(product: Product, rounds: number): Promise<number[]> {
  await using broker = await prepareBroker(product, { 'offsets.topic.num.partitions': 1 });
  broker.spawn();
  const connection = connectTo(broker.port);
  await firstAcknowledgedRecord(connection, 'warm');
  await createTopics(connection, [{ name: topic, partitions: partitionsPerGroup }]);
  await untilCoordinated(connection, groupOf(0));
  await commitAll(broker.port);
  connection.close();
  const took: number[] = [];
  for (let round = 0; round < rounds; round++) {
    await broker.signal('SIGTERM');
    took.push(await coordinatorLoadMs(broker, isServed));
  }
  return took;
}

async function commitAll(port: number): Promise<void> {
  const connections = Array.from({ length: 20 }, () => connectTo(port));
  const perGroup = partitionsPerGroup / partitionsPerCommit;
  await runConcurrently({ count: groupCount * perGroup, concurrency: 200 }, async (i, worker) => {
    const connection = connections[worker % connections.length];
    if (connection === undefined) throw new Error('no connection');
    const first = (i % perGroup) * partitionsPerCommit;
    const group = Math.floor(i / perGroup);
    const offsets = new Map(Array.from({ length: partitionsPerCommit }, (_, at) => [first + at, group] as const));
    await commitOffsets(connection, { group: groupOf(group), topic, offsets });
  });
  for (const connection of connections) connection.close();
}

async function isServed(connection: Connection): Promise<boolean> {
  const partitions = Array.from({ length: partitionsPerGroup }, (_, partition) => partition);
  const wanted = [0, groupCount - 1];
  const queries = wanted.map((group) => ({ group: groupOf(group), topic, partitions }));
  const served = await fetchOffsets(connection, queries).catch(() => new Map<string, ReadonlyMap<number, number>>());
  if (served.size < wanted.length) return false;
  const isComplete = wanted.every((group) => {
    const offsets = served.get(groupOf(group));
    return partitions.every((partition) => offsets?.get(partition) === group);
  });
  if (!isComplete) throw new Error('committed offsets were lost');
  return true;
}

const groupOf = (i: number): string => `reload-${String(i).padStart(5, '0')}`;
