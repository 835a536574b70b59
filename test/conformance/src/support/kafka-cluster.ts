/**
 * An Apache Kafka cluster with the subset of the `TestCluster` API that the client's tests use. With
 * TIDELOG_TEST_BROKER=kafka, vitest.config.ts substitutes this module for `@tidelog/testing`, so that those tests run
 * unchanged against Kafka.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import { replicationSettings, type NodeSettings } from '@tidelog/config';
import { apacheKafka, clusterId, ProcessCluster, toolPath } from '@tidelog/harness';
import type { ClusterOptions, TestCluster } from '@tidelog/testing';
import { waitTimeoutMs } from './timeouts.ts';

/** Starts Apache Kafka processes in combined KRaft mode. */
export function startKafka(brokers: number, settings: NodeSettings = {}): Promise<ProcessCluster> {
  return ProcessCluster.start({
    brokers,
    runtime: apacheKafka(['-Xmx512m', '-cp', toolPath('kafka')]),
    // Raise the registration timeout, because the default of one minute can expire on a loaded machine. Kafka then
    // exits without logging an error.
    settings: {
      ...replicationSettings(brokers),
      'initial.broker.registration.timeout.ms': waitTimeoutMs,
      'share.coordinator.state.topic.replication.factor': Math.min(3, brokers),
      'share.coordinator.state.topic.min.isr': 1,
      ...settings,
    },
  });
}

class KafkaCluster implements Pick<TestCluster, 'bootstrap' | 'clusterId' | 'kill' | 'restart'>, AsyncDisposable {
  readonly clusterId = clusterId;
  readonly bootstrap: string;
  readonly #processes: ProcessCluster;

  constructor(processes: ProcessCluster) {
    this.#processes = processes;
    this.bootstrap = processes.bootstrap;
  }

  kill(id: number): void {
    void this.#processes.node(id).signal('SIGKILL');
  }

  /** Restarts a node and waits until every ISR is complete, so that the test can safely stop the next node. */
  async restart(id: number): Promise<void> {
    const node = this.#processes.node(id);
    await node.signal('SIGTERM');
    node.spawn();
    await node.ready();
    await using kafka = new Kafka(this.bootstrap);
    while (!(await isFullyReplicated(kafka, this.#processes.nodes.length))) await sleep(200);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#processes[Symbol.asyncDispose]();
  }
}

async function isFullyReplicated({ admin }: Kafka, brokerCount: number): Promise<boolean> {
  const { brokers } = await admin.describeCluster();
  if (brokers.length < brokerCount) return false;
  const topics = Object.values(await admin.describeTopics(await admin.listTopics({ internal: true })));
  const partitions = topics.flatMap((topic) => topic.partitions);
  return partitions.every(({ replicas, inSyncReplicas }) => inSyncReplicas.length === replicas.length);
}

export async function createCluster({ brokers = 1, settings = {} }: ClusterOptions = {}): Promise<KafkaCluster> {
  return new KafkaCluster(await startKafka(brokers, { 'group.initial.rebalance.delay.ms': 0, ...settings }));
}
