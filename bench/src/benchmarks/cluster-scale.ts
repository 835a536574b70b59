/**
 * Measures a cluster with 10,000 partitions and replication factor 3, once as one topic and once as 1,000 topics. It
 * reports:
 *
 * - the time to create the topics, and the event loop delay and controller elections during that time;
 * - the resource usage of the idle cluster;
 * - the failover time after the active controller is killed. That node also leads a third of the partitions.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { CreateTopics, ErrorCode, errorName, ListOffsets, Metadata } from '@tidelog/protocol';
import type { Benchmark } from '../support/benchmark.ts';
import { tidelog } from '../support/broker-process.ts';
import { brokersSeen, LiveCluster, type LiveNode } from '../support/live-cluster.ts';
import { cpuSeconds, openFiles, residentBytes, waitedMs } from '../support/process-stats.ts';
import { resultOf, type BenchmarkResult, type Goal } from '../support/result.ts';

const partitions = 10_000;
const shapes = [
  { name: '1 x 10,000', topics: 1 },
  { name: '1,000 x 10', topics: 1000 },
] as const;
const idleSeconds = 20;
/** The default limit on open log files, plus an allowance for a node's other file descriptors. */
const openFilesAtMost = 4096 + 200;

export const clusterScale: Benchmark = {
  name: 'cluster-scale',
  description: '10,000 partitions with three replicas: creation time, idle cost and controller failover',
  async run({ rounds }) {
    const results: BenchmarkResult[] = [];
    for (const shape of shapes) {
      const samples: Sample[] = [];
      for (let round = 0; round < Math.max(1, Math.ceil(rounds / 3)); round++)
        samples.push(await measure(shape.topics));
      results.push(...resultsOf(shape.name, samples));
    }
    return results;
  },
};

interface Sample {
  readonly createSeconds: number;
  readonly elections: number;
  readonly createDelayMs: number;
  readonly createWaitPercent: number;
  readonly idleCpuPercent: number;
  readonly openFiles: number;
  readonly residentMebibytes: number;
  readonly failoverMs: number;
  readonly servedMs: number;
  readonly failoverDelayMs: number;
}

async function measure(topicCount: number): Promise<Sample> {
  await using cluster = await LiveCluster.start(tidelog);
  const names = Array.from({ length: topicCount }, (_, i) => `scale-${String(i).padStart(4, '0')}`);
  await maxEventLoopDelay(cluster);
  const before = await cluster.quorum();
  const waitedBefore = cluster.running.map(({ id }) => waitedMs(cluster.pid(id)));
  const createSeconds = await create(cluster, names);
  const waited = cluster.running.map(({ id }, i) => waitedMs(cluster.pid(id)) - (waitedBefore[i] ?? 0));
  await sleep(2000);
  const createDelayMs = await maxEventLoopDelay(cluster);
  const after = await cluster.quorum();
  const idle = await idleUsage(cluster);
  await maxEventLoopDelay(cluster);
  const failover = await killController(cluster, names);
  await sleep(1000);
  return {
    createSeconds,
    elections: after.leaderEpoch - before.leaderEpoch,
    createDelayMs,
    createWaitPercent: Math.max(...waited) / createSeconds / 10,
    ...idle,
    ...failover,
    failoverDelayMs: await maxEventLoopDelay(cluster),
  };
}

function resultsOf(name: string, samples: readonly Sample[]): BenchmarkResult[] {
  const atMost = (value: number): readonly Goal[] => [{ kind: 'atMost', value, of: 'figure' }];
  const toResult = (
    what: string,
    unit: string,
    of: (sample: Sample) => number,
    goals: readonly Goal[] = [],
  ): BenchmarkResult =>
    resultOf({ part: 'cluster-scale', name: `${name}: ${what}`, unit, values: samples.map(of), goals });
  return [
    toResult('creation until all leaders serve', 's', (one) => one.createSeconds, atMost(30)),
    toResult('controller elections during creation', '', (one) => one.elections, atMost(0)),
    toResult('max event loop delay during creation', 'ms', (one) => one.createDelayMs, atMost(40)),
    toResult('time waiting for a CPU during creation', '%', (one) => one.createWaitPercent),
    toResult('controller killed: until it is fenced', 'ms', (one) => one.failoverMs, atMost(3000)),
    toResult('controller killed: until all leaders serve', 'ms', (one) => one.servedMs, atMost(3000)),
    toResult('max event loop delay during failover', 'ms', (one) => one.failoverDelayMs),
    toResult('idle CPU per broker', '%', (one) => one.idleCpuPercent, atMost(5)),
    toResult('open files per broker', '', (one) => one.openFiles, atMost(openFilesAtMost)),
    toResult('resident memory per broker', 'MiB', (one) => one.residentMebibytes),
  ];
}

/** Creates the topics and returns the seconds until every partition is served by its leader. */
async function create(cluster: LiveCluster, names: readonly string[]): Promise<number> {
  const started = performance.now();
  const each = partitions / names.length;
  const topics = names.map((name) => ({
    name,
    numPartitions: each,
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
  return count === partitions ? led : undefined;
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

async function idleUsage(cluster: LiveCluster) {
  await sleep(5000);
  const pids = cluster.running.map(({ id }) => cluster.pid(id));
  const before = pids.map(cpuSeconds);
  await sleep(idleSeconds * 1000);
  const used = pids.map((pid, i) => cpuSeconds(pid) - (before[i] ?? 0));
  return {
    idleCpuPercent: (Math.max(...used) / idleSeconds) * 100,
    openFiles: Math.max(...pids.map(openFiles)),
    residentMebibytes: Math.max(...pids.map(residentBytes)) / (1 << 20),
  };
}

/**
 * Returns the maximum event loop delay of any broker since the previous call, in milliseconds. The value includes the
 * 10 ms period of the sampling timer.
 */
async function maxEventLoopDelay(cluster: LiveCluster): Promise<number> {
  const texts = await Promise.all(
    cluster.running.map(async ({ httpPort }) => await (await fetch(`http://127.0.0.1:${httpPort}/metrics`)).text()),
  );
  const delays = texts.map((text) => Number(/^nodejs_eventloop_lag_max_seconds (\S+)$/m.exec(text)?.[1] ?? Number.NaN));
  return Math.max(...delays) * 1000;
}
