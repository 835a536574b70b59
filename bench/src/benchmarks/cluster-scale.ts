/**
 * Measures a cluster with 1,000 topics of 10 partitions and replication factor 3: the creation of the topics, the
 * resource usage when idle, a metrics scrape, and the failover after the active controller is killed. That node also
 * leads a third of the partitions.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { CreateTopics, ErrorCode, errorName, ListOffsets, Metadata } from '@tidelog/protocol';
import type { Benchmark } from '../support/benchmark.ts';
import { tidelog, withoutFsync } from '../support/broker-process.ts';
import { brokersSeen, LiveCluster, type LiveNode } from '../support/live-cluster.ts';
import type { Measurement } from '../support/measurement.ts';
import { openFiles, residentBytes } from '../support/process-stats.ts';
import { fetchMetrics } from '../support/scrape.ts';
import { startWork } from '../support/work.ts';

const partitionsPerTopic = 10;
const idleSeconds = 10;

export const clusterScale: Benchmark = {
  name: 'cluster-scale',
  description: '10,000 partitions with three replicas: creation, idle cost, a metrics scrape and failover',
  rounds: 1,
  async run({ scaled }) {
    await using cluster = await LiveCluster.start(tidelog, withoutFsync);
    const names = Array.from({ length: scaled(1000) }, (_, i) => `scale-${i}`);
    const before = await cluster.quorum();
    const createSeconds = await create(cluster, names);
    await sleep(2000);
    const elections = (await cluster.quorum()).leaderEpoch - before.leaderEpoch;
    const idle = await idleUsage(cluster);
    const scraping = await scrapeCost(cluster.first);
    const { failoverMs, servedMs } = await killController(cluster, names);
    return [
      { name: 'Creation: time until all leaders serve', unit: 's', values: [createSeconds] },
      { name: 'Creation: controller changes', unit: 'elections', values: [elections] },
      ...idle,
      scraping,
      { name: 'Controller killed: time until its broker is fenced', unit: 'ms', values: [failoverMs] },
      { name: 'Controller killed: time until all leaders serve', unit: 'ms', values: [servedMs] },
    ];
  },
};

/** Creates the topics and returns the seconds until every partition is served by its leader. */
async function create(cluster: LiveCluster, names: readonly string[]): Promise<number> {
  const started = performance.now();
  const topics = names.map((name) => ({
    name,
    numPartitions: partitionsPerTopic,
    replicationFactor: 3,
    assignments: [],
    configs: [],
  }));
  const request = { topics, timeoutMs: 60_000, validateOnly: false };
  const response = await cluster.first.connection.send(CreateTopics, request, { version: 5, timeoutMs: 60_000 });
  for (const { name, errorCode } of response.topics) {
    if (errorCode !== ErrorCode.NONE) throw new Error(`cannot create topic ${name}: ${errorName(errorCode)}`);
  }
  await untilServed(cluster, names, started + 120_000);
  return (performance.now() - started) / 1000;
}

/** Returns the partitions led by each broker according to one node's metadata, or undefined if any has no leader. */
async function leaderships(at: LiveNode, names: readonly string[]): Promise<Led | undefined> {
  const request = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false };
  const { topics } = await at.connection.send(Metadata, request, { version: 9 });
  const led: Led = new Map();
  let count = 0;
  for (const { name, partitions: all } of topics) {
    for (const { partitionIndex, leaderId, errorCode } of all) {
      if (leaderId < 0 || errorCode !== ErrorCode.NONE) return undefined;
      const byTopic = led.get(leaderId) ?? new Map<string, number[]>();
      led.set(leaderId, byTopic);
      const ofTopic = byTopic.get(name ?? '') ?? [];
      byTopic.set(name ?? '', ofTopic);
      ofTopic.push(partitionIndex);
      count++;
    }
  }
  return count === names.length * partitionsPerTopic ? led : undefined;
}

type Led = Map<number, Map<string, number[]>>;

/** Waits until every broker serves ListOffsets for all the partitions that it leads according to its metadata. */
async function untilServed(cluster: LiveCluster, names: readonly string[], deadline: number): Promise<void> {
  const remaining = new Set(cluster.running);
  while (remaining.size > 0) {
    if (performance.now() > deadline) throw new Error('timed out waiting for all partitions to be served');
    for (const node of remaining) {
      const led = await leaderships(node, names);
      if (led === undefined || [...led.keys()].some((id) => !cluster.running.some((one) => one.id === id))) continue;
      if (await servesAll(node, led.get(node.id) ?? new Map<string, number[]>())) remaining.delete(node);
    }
    if (remaining.size > 0) await sleep(50);
  }
}

async function servesAll(node: LiveNode, led: ReadonlyMap<string, readonly number[]>): Promise<boolean> {
  const topics = [...led].map(([name, indexes]) => ({
    name,
    partitions: indexes.map((partitionIndex) => ({ partitionIndex, timestamp: -1 })),
  }));
  const request = { replicaId: -1, isolationLevel: 0, topics };
  const response = await node.connection.send(ListOffsets, request, { version: 7 });
  return response.topics.every(({ partitions: all }) => all.every(({ errorCode }) => errorCode === ErrorCode.NONE));
}

/**
 * Kills the active controller. Returns the time until the surviving brokers no longer list it in their metadata, and
 * the time until all partitions are served again.
 */
async function killController(
  cluster: LiveCluster,
  names: readonly string[],
): Promise<{ readonly failoverMs: number; readonly servedMs: number }> {
  const { leaderId } = await cluster.quorum();
  const started = performance.now();
  await cluster.kill(leaderId);
  for (const { connection } of cluster.running) {
    while ((await brokersSeen(connection)).includes(leaderId)) {
      if (performance.now() - started > 60_000) throw new Error(`node ${leaderId} was not fenced within 60 seconds`);
      await sleep(5);
    }
  }
  const failoverMs = performance.now() - started;
  await untilServed(cluster, names, started + 60_000);
  return { failoverMs, servedMs: performance.now() - started };
}

/** Returns the usage of the broker that uses the most of each resource. */
async function idleUsage({ pids }: LiveCluster): Promise<Measurement[]> {
  await sleep(5000);
  const started = pids.map((pid) => startWork([pid]));
  await sleep(idleSeconds * 1000);
  const cpuPercent = (100 * Math.max(...started.map((endWork) => endWork(0).cpuSeconds))) / idleSeconds;
  const files = Math.max(...pids.map(openFiles));
  return [
    { name: 'Idle: CPU per broker', unit: '%', values: [cpuPercent] },
    { name: 'Idle: open files per broker', unit: 'files', values: [files] },
    { name: 'Idle: memory per broker', unit: 'MiB', values: [Math.max(...pids.map(residentBytes)) / (1 << 20)] },
  ];
}

async function scrapeCost({ pid, httpPort }: LiveNode): Promise<Measurement> {
  const values: number[] = [];
  while (values.length < 5) {
    const endWork = startWork([pid]);
    await fetchMetrics(httpPort);
    values.push(1000 * endWork(1).cpuSeconds);
  }
  return { name: 'Metrics scrape: broker CPU', unit: 'ms', values };
}
