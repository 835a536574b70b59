/**
 * Measures a three-broker cluster in which one broker coordinates 10,000 groups, each with one member and ten committed
 * offsets. Reports the coordinator's memory growth, and the time from killing it with SIGKILL until other brokers serve
 * all groups. Runs once with the coordinator on the active controller and once on another node.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { coordinatorPartition } from '@tidelog/core';
import { NetworkError } from '@tidelog/net';
import { ErrorCode, errorName, JoinGroup, Metadata, SyncGroup } from '@tidelog/protocol';
import type { BenchmarkContext } from '../../support/benchmark.ts';
import type { Product } from '../../support/broker-process.ts';
import { commitOffsets, fetchOffsets, findCoordinators } from '../../support/group-requests.ts';
import { createReplicated, LiveCluster, type LiveNode } from '../../support/live-cluster.ts';
import { residentBytes } from '../../support/process-stats.ts';
import { products, ProductSamples } from '../../support/products.ts';
import { atMost, resultOf, type BenchmarkResult } from '../../support/result.ts';
import { runConcurrently } from '../../support/run-concurrently.ts';
import { scrape } from '../../support/scrape.ts';
import { part } from './constants.ts';

const groupCount = 10_000;
const topic = 'committed';
const partitions = Array.from({ length: 10 }, (_, partition) => partition);
const offsetsTopicPartitions = 50;
/**
 * The members send no heartbeats, so use the longest session that the default `group.max.session.timeout.ms` allows.
 */
const sessionTimeoutMs = 1_800_000;
const settleMs = 5000;
const mebibyte = 1 << 20;

interface Sample extends Served {
  readonly residentMebibytes: number;
  readonly heapMebibytes: number;
}

export async function coordinatorFailover(context: BenchmarkContext): Promise<BenchmarkResult[]> {
  const results: BenchmarkResult[] = [];
  const compared = products({ ...context, skip: () => undefined }, 'coordinator failover');
  for (const controllerToo of [false, true]) {
    const samples = new ProductSamples<Sample>();
    for (let round = 0; round < Math.max(1, Math.ceil(context.rounds / 3)); round++) {
      for (const product of compared) {
        const sample = await measure(product, controllerToo);
        context.note(`${product.name}, 10,000 groups: ${JSON.stringify(sample)}`);
        samples.add(product.name, sample);
      }
    }
    results.push(...resultsOf(controllerToo ? 'coordinator and controller' : 'coordinator', samples));
  }
  return results;
}

function resultsOf(role: string, samples: ProductSamples<Sample>): BenchmarkResult[] {
  const grown = { part, unit: 'MiB', goals: atMost(250) };
  // Memory is reported only for Tidelog, because the JVM heap has a fixed size.
  const own = (of: (sample: Sample) => number): readonly number[] => samples.results(of).values;
  return [
    resultOf({
      ...grown,
      name: `${role}, 10,000 groups: resident memory growth`,
      values: own((one) => one.residentMebibytes),
    }),
    resultOf({ ...grown, name: `${role}, 10,000 groups: heap growth`, values: own((one) => one.heapMebibytes) }),
    resultOf({
      part,
      name: `${role}, 10,000 groups: failover time`,
      unit: 'ms',
      ...samples.results((one) => one.servedMs),
      goals: atMost(2000),
    }),
  ];
}

async function measure(product: Product, controllerToo: boolean): Promise<Sample> {
  await using cluster = await LiveCluster.start(product, { 'group.initial.rebalance.delay.ms': 0 });
  await createReplicated(cluster.first.connection, topic, partitions.length);
  const { leaderId: controller } = await cluster.quorum();
  const leaders = await coordinators(cluster.first);
  const candidate = cluster.running.find(({ id }) => (id === controller) === controllerToo);
  if (candidate === undefined) throw new Error('no broker matches the requested controller role');
  const names = groupsOf(candidate.id, leaders);
  await sleep(settleMs);
  const before = await memory(cluster, candidate);
  await createGroups(candidate, names);
  await sleep(settleMs);
  const after = await memory(cluster, candidate);
  return {
    residentMebibytes: after.resident - before.resident,
    heapMebibytes: after.heap - before.heap,
    ...(await killAndWait(cluster, candidate, names)),
  };
}

/**
 * Returns the leader of each partition of `__consumer_offsets`. The first FindCoordinator request creates the topic.
 */
async function coordinators({ connection }: LiveNode): Promise<ReadonlyMap<number, number>> {
  const request = { topics: [{ name: '__consumer_offsets' }], allowAutoTopicCreation: false };
  for (;;) {
    await findCoordinators(connection, ['warm']).catch(onlyNetworkErrors);
    const { topics } = await connection.send(Metadata, request, { version: 9 });
    const led = (topics[0]?.partitions ?? []).filter(({ leaderId }) => leaderId >= 0);
    if (led.length === offsetsTopicPartitions) {
      return new Map(led.map(({ partitionIndex, leaderId }) => [partitionIndex, leaderId]));
    }
    await sleep(50);
  }
}

/** Returns group IDs that hash to offsets partitions led by the given broker. */
function groupsOf(broker: number, leaders: ReadonlyMap<number, number>): string[] {
  const names: string[] = [];
  for (let i = 0; names.length < groupCount; i++) {
    const name = `orders-service-${i}`;
    if (leaders.get(coordinatorPartition(name, offsetsTopicPartitions)) === broker) names.push(name);
  }
  return names;
}

async function memory(cluster: LiveCluster, { id, httpPort }: LiveNode) {
  const heap = cluster.name === 'tidelog' ? await scrape(httpPort, 'nodejs_heap_size_used_bytes') : 0;
  return { resident: residentBytes(cluster.pid(id)) / mebibyte, heap: heap / mebibyte };
}

async function createGroups({ connection }: LiveNode, names: readonly string[]): Promise<void> {
  await runConcurrently({ count: names.length, concurrency: 200 }, async (i) => {
    const group = names[i] ?? '';
    const member = await joinAlone(connection, group);
    const offsets = new Map(partitions.map((partition) => [partition, i]));
    await commitOffsets(connection, { group, topic, offsets, member });
  });
}

type LoneMember = { readonly memberId: string; readonly generation: number };

async function joinAlone(connection: LiveNode['connection'], groupId: string): Promise<LoneMember> {
  const request = {
    groupId,
    sessionTimeoutMs,
    rebalanceTimeoutMs: 300_000,
    memberId: '',
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: Buffer.alloc(40) }],
  };
  const joined = await connection.send(JoinGroup, request, { version: 3 });
  reject(groupId, joined.errorCode);
  const { memberId, generationId } = joined;
  const assignments = [{ memberId, assignment: Buffer.alloc(80) }];
  const synced = await connection.send(SyncGroup, { groupId, generationId, memberId, assignments }, { version: 2 });
  reject(groupId, synced.errorCode);
  return { memberId, generation: generationId };
}

function reject(groupId: string, errorCode: number): void {
  if (errorCode !== ErrorCode.NONE) throw new Error(`request for group ${groupId} failed: ${errorName(errorCode)}`);
}

interface Served {
  /** Milliseconds until the first group was served. */
  readonly firstMs: number;
  readonly servedMs: number;
}

/** Kills a broker and measures the time until the new coordinators return the committed offsets of every group. */
async function killAndWait(cluster: LiveCluster, gone: LiveNode, names: readonly string[]): Promise<Served> {
  const offsets = new Map(names.map((name, i) => [name, i]));
  const from = performance.now();
  const killed = cluster.kill(gone.id);
  let firstMs = Infinity;
  while (offsets.size > 0) {
    if (performance.now() - from > 120_000)
      throw new Error(`${offsets.size} groups were not served within two minutes`);
    await serveSome(cluster, offsets).catch(onlyNetworkErrors);
    if (offsets.size < names.length) firstMs = Math.min(firstMs, performance.now() - from);
    if (offsets.size > 0) await sleep(10);
  }
  const servedMs = performance.now() - from;
  await killed;
  return { firstMs: Math.round(firstMs), servedMs: Math.round(servedMs) };
}

function onlyNetworkErrors(error: unknown): void {
  if (!(error instanceof NetworkError)) throw error;
}

/** Fetches offsets for some of the waiting groups, verifies them, and removes the served groups from `waiting`. */
async function serveSome(cluster: LiveCluster, waiting: Map<string, number>): Promise<void> {
  const found = await findCoordinators(cluster.first.connection, [...waiting.keys()].slice(0, 2000));
  for (const { id, connection } of cluster.running) {
    const own = [...found].filter(([, nodeId]) => nodeId === id).map(([group]) => ({ group, topic, partitions }));
    if (own.length === 0) continue;
    for (const [group, committed] of await fetchOffsets(connection, own)) {
      const expected = waiting.get(group);
      const isComplete = partitions.every((partition) => committed.get(partition) === expected);
      if (!isComplete) throw new Error(`group ${group} lost committed offsets`);
      waiting.delete(group);
    }
  }
}
