/**
 * A cluster of Apache Kafka with the face of @tidelog/testing's, as far as the tests of our client need it. Under
 * vitest.kafka.config.ts it takes that one's place, and the tests run against Kafka as they are.
 */
import { Kafka } from '@tidelog/client';
import { freePorts, type ClusterOptions, type TestCluster } from '@tidelog/testing';
import { clusterId, KafkaProcess, type KafkaPlace } from './kafka-process.ts';

class KafkaCluster implements Pick<TestCluster, 'bootstrap' | 'clusterId' | 'kill' | 'restart'>, AsyncDisposable {
  readonly clusterId = clusterId;
  readonly #nodes: readonly KafkaProcess[];

  constructor(nodes: readonly KafkaProcess[]) {
    this.#nodes = nodes;
  }

  get bootstrap(): string {
    return this.#nodes.map((node) => node.bootstrap).join(',');
  }

  kill(id: number): void {
    this.#nodes[id - 1]?.kill();
  }

  /** Resolves when all have what the others have: a node that only listens is missed when the next one goes. */
  async restart(id: number): Promise<void> {
    await this.#nodes[id - 1]?.restart();
    await using kafka = new Kafka(this.bootstrap);
    while (!(await isWhole(kafka, this.#nodes.length))) await new Promise((done) => void setTimeout(done, 200));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#nodes.map(async (node) => await node[Symbol.asyncDispose]()));
  }
}

async function isWhole({ admin }: Kafka, brokerCount: number): Promise<boolean> {
  const { brokers } = await admin.describeCluster();
  if (brokers.length < brokerCount) return false;
  const topics = Object.values(await admin.describeTopics(await admin.listTopics({ internal: true })));
  const partitions = topics.flatMap((topic) => topic.partitions);
  return partitions.every(({ replicas, inSyncReplicas }) => inSyncReplicas.length === replicas.length);
}

export async function createCluster({ brokers = 1, settings = {} }: ClusterOptions = {}): Promise<KafkaCluster> {
  const ports = await freePorts(brokers * 2);
  const addresses = Array.from({ length: brokers }, (_, i) => {
    return { id: i + 1, port: ports[i] ?? 0, controllerPort: ports[brokers + i] ?? 0 };
  });
  const voters = addresses.map(({ id, controllerPort }) => `${id}@127.0.0.1:${controllerPort}`).join(',');
  const replication = String(Math.min(3, brokers));
  const texts = Object.entries(settings).map(([key, value]) => [key, String(value)] as const);
  const all = {
    'default.replication.factor': replication,
    'min.insync.replicas': String(Math.max(1, brokers - 1)),
    'offsets.topic.replication.factor': replication,
    'transaction.state.log.replication.factor': replication,
    'group.initial.rebalance.delay.ms': '0',
    ...Object.fromEntries(texts),
  };
  const start = (address: Omit<KafkaPlace, 'voters'>): Promise<KafkaProcess> =>
    KafkaProcess.start(all, { ...address, voters });
  const started = await Promise.allSettled(addresses.map(start));
  const cluster = new KafkaCluster(started.flatMap((one) => (one.status === 'fulfilled' ? one.value : [])));
  const failed = started.find((one) => one.status === 'rejected');
  if (failed === undefined) return cluster;
  await cluster[Symbol.asyncDispose]();
  throw failed.reason;
}
