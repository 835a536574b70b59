/**
 * Measures the startup time of a three-broker cluster in two ways. With separate processes and formatted storage, it
 * measures from spawning the processes until a record is replicated to all three. With an in-process cluster, it
 * measures the `createCluster` call.
 */
import type { CreateClusterResult } from '../programs/create-cluster.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareCluster, type Product } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { products, ProductSamples } from '../support/products.ts';
import { atMost, resultOf } from '../support/result.ts';
import { clientOf, SteadyProducer } from '../support/steady-producer.ts';

const part = 'cluster-start';

export const clusterStart: Benchmark = {
  name: part,
  description: 'startup time of three brokers, as processes and with createCluster',
  async run(context) {
    const measured = new ProductSamples<number>();
    const compared = products(context, 'cluster startup');
    for (let round = 0; round < context.rounds; round++) {
      for (const product of compared) {
        const tookMs = await processStartupMs(product);
        context.note(`${product.name}: ${Math.round(tookMs)} ms`);
        measured.add(product.name, tookMs);
      }
    }
    const inProcess: number[] = [];
    for (let round = 0; round < context.rounds * 2; round++) {
      using program = new ChildProgram('create-cluster.ts');
      const { tookMs } = await program.next<CreateClusterResult>();
      inProcess.push(tookMs);
    }
    return [
      resultOf({
        part,
        name: 'three processes: spawn to first acks=all record',
        unit: 'ms',
        ...measured.results((tookMs) => tookMs),
        goals: atMost(1500),
      }),
      resultOf({
        part,
        name: 'createCluster({ brokers: 3 }), after import',
        unit: 'ms',
        values: inProcess,
        goals: atMost(300),
      }),
    ];
  },
};

async function processStartupMs(product: Product): Promise<number> {
  await using cluster = await prepareCluster(product);
  const from = performance.now();
  for (const node of cluster.nodes) node.spawn();
  await using kafka = clientOf(cluster);
  await kafka.admin.createTopics({ first: { assignment: [[1, 2, 3]] } });
  const producer = new SteadyProducer(kafka, 'first');
  await producer.more(1);
  const tookMs = (producer.acknowledgedAt[0] ?? Number.NaN) - from;
  await producer.stop();
  return tookMs;
}
