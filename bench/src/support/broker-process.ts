/**
 * Prepares the brokers that a benchmark measures: Tidelog's bundle as users install it, or Apache Kafka with the JVM
 * flags of its start script. Both get the same settings and otherwise keep their defaults, so only Tidelog syncs.
 */
import type { NodeAddress, NodeSettings } from '@tidelog/config';
import { apacheKafka, ProcessCluster, tidelogBundle, type NodeProcess, type Runtime } from '@tidelog/harness';
import type { BenchmarkContext } from './benchmark.ts';
import type { EmulatedNetwork } from './emulated-network.ts';
import { findKafka, javaArguments, type KafkaJars } from './kafka-jars.ts';
import { kafkaLabel } from './measurement.ts';

/** Extra flags for the brokers, for example `TIDELOG_BENCH_NODE_FLAGS=--cpu-prof npm run bench -- --only produce`. */
export const nodeFlags = (process.env['TIDELOG_BENCH_NODE_FLAGS'] ?? '').split(' ').filter((flag) => flag !== '');

/** The broker implementation to measure. */
export type Product =
  | { readonly name: 'tidelog'; readonly nodeFlags?: readonly string[] }
  | { readonly name: 'kafka'; readonly jars: KafkaJars };

export const tidelog: Product = { name: 'tidelog' };

export const productLabels = { tidelog: 'Tidelog', kafka: kafkaLabel } as const;

/** Removes the files of a deleted topic promptly. Otherwise a long warm-up would fill the page cache. */
export const deleteQuickly = { 'log.segment.delete.delay.ms': 500 };

/** For the benchmarks that measure a client or a feature, in which the disk's latency would hide the difference. */
export const withoutFsync = { 'log.flush.before.ack': 'false' };

/** Returns Tidelog, followed by Apache Kafka if Java and its jars are available. */
export function products({ skip }: BenchmarkContext): readonly Product[] {
  const jars = findKafka();
  if (!('missing' in jars)) return [tidelog, { name: 'kafka', jars }];
  skip(`the comparison with Apache Kafka: ${jars.missing}`);
  return [tidelog];
}

/** Returns a single node that is formatted but not started. */
export async function prepareBroker(product: Product, settings: NodeSettings = {}): Promise<NodeProcess> {
  const cluster = await prepare(1, runtimeOf(product), {
    'offsets.topic.replication.factor': 1,
    'transaction.state.log.replication.factor': 1,
    'transaction.state.log.min.isr': 1,
    ...settings,
  });
  return cluster.node(1);
}

/** Returns three nodes that are formatted but not started. Without a network, they use the loopback interface. */
export async function prepareCluster(
  product: Product,
  settings: NodeSettings = {},
  network?: EmulatedNetwork,
): Promise<ProcessCluster> {
  const cluster = await prepare(network?.allocateAddresses() ?? 3, runtimeOf(product), {
    'default.replication.factor': 3,
    'min.insync.replicas': 2,
    'offsets.topic.replication.factor': 3,
    ...settings,
  });
  for (const node of cluster.nodes) {
    const launcher = network?.launcherOf(node.nodeId) ?? [];
    node.runtime = { ...node.runtime, server: [...launcher, ...node.runtime.server] };
  }
  return cluster;
}

async function prepare(
  brokers: number | readonly Required<NodeAddress>[],
  runtime: Runtime,
  settings: NodeSettings,
): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.prepare({ brokers, runtime, settings });
  await cluster.format();
  return cluster;
}

function runtimeOf(product: Product): Runtime {
  if (product.name === 'kafka') return apacheKafka(javaArguments(product.jars));
  return tidelogBundle([...nodeFlags, ...(product.nodeFlags ?? [])]);
}
