/**
 * Measures offset commit throughput with 200 groups. Like a consumer, each group has its own connection and one
 * single-partition commit in flight. The last committed offsets are read back and verified.
 */
import { connectTo, type NodeProcess } from '@tidelog/harness';
import type { BenchmarkContext } from '../../support/benchmark.ts';
import { commitOffsets, fetchOffsets, untilCoordinated } from '../../support/group-requests.ts';
import { cpuSeconds } from '../../support/process-stats.ts';
import { ProductSamples } from '../../support/products.ts';
import { resultOf, type BenchmarkResult } from '../../support/result.ts';
import { runConcurrently } from '../../support/run-concurrently.ts';
import { part, topic } from './constants.ts';

const groupCount = 200;
const commits = 100_000;

interface Sample {
  readonly perSecond: number;
  readonly cpuMicros: number;
}

export async function groupCommits(
  brokers: readonly NodeProcess[],
  context: BenchmarkContext,
): Promise<BenchmarkResult[]> {
  const samples = new ProductSamples<Sample>();
  // Round -1 is a warm-up and is not recorded.
  for (let round = -1; round < context.rounds; round++) {
    for (const broker of brokers) {
      const sample = await measure(broker);
      context.note(`${broker.runtime.name}: ${Math.round(sample.perSecond)} commits/s`);
      if (round >= 0) samples.add(broker.runtime.name, sample);
    }
  }
  const name = 'offset commits, 200 groups';
  return [
    resultOf({
      part,
      name,
      unit: 'commits/s',
      ...samples.results((one) => one.perSecond),
      goals: [{ kind: 'atLeast', value: 20_000, of: 'figure' }],
    }),
    resultOf({ part, name: `${name}: broker CPU`, unit: 'us', ...samples.results((one) => one.cpuMicros) }),
  ];
}

async function measure(broker: NodeProcess): Promise<Sample> {
  const connections = Array.from({ length: groupCount }, () => connectTo(broker.port));
  const [first] = connections;
  if (first === undefined) throw new Error('no connection');
  await untilCoordinated(first, groupOf(0));
  await Promise.all(connections.map((connection) => connection.versions()));
  const last = new Map<number, number>();
  const before = cpuSeconds(broker.pid);
  const from = performance.now();
  await runConcurrently({ count: commits, concurrency: groupCount }, async (offset, worker) => {
    const connection = connections[worker];
    if (connection === undefined) throw new Error(`no connection ${worker}`);
    await commitOffsets(connection, { group: groupOf(worker), topic: topic.name, offsets: new Map([[0, offset]]) });
    last.set(worker, offset);
  });
  const seconds = (performance.now() - from) / 1000;
  const cpu = cpuSeconds(broker.pid) - before;
  const queries = Array.from(last.keys(), (worker) => ({ group: groupOf(worker), topic: topic.name, partitions: [0] }));
  const read = await fetchOffsets(first, queries);
  for (const [worker, offset] of last) {
    const committed = read.get(groupOf(worker))?.get(0);
    if (committed !== offset)
      throw new Error(`${groupOf(worker)} has committed offset ${committed}, expected ${offset}`);
  }
  for (const connection of connections) connection.close();
  return { perSecond: commits / seconds, cpuMicros: (cpu / commits) * 1e6 };
}

const groupOf = (worker: number): string => `commits-${worker}`;
