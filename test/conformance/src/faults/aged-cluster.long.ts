/**
 * Maintains a cluster whose logs have accumulated producer IDs, segments, keys and large indexes. Under live traffic,
 * it adds a replica, lowers the retention and kills a broker. No write may fail or be stored twice, and only the dead
 * broker may cause an alert.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import {
  connectTo,
  formerProducers,
  hourlyBatches,
  repeatedKeys,
  writeBatches,
  type NodeProcess,
  type ProcessCluster,
} from '@tidelog/harness';
import { expect, onTestFinished, test } from 'vitest';
import { suspiciousLines } from '../support/broker-health.ts';
import { Prometheus } from '../support/prometheus.ts';
import { requireTools } from '../support/requirements.ts';
import { startCluster } from '../support/start-cluster.ts';
import { numbersBy, numbersIn, SteadyWriter } from '../support/steady-writer.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

const hourMs = 3_600_000;
const maxProducerIds = 100_000;
const keys = 500_000;
const partitionCounts = { events: 20, hourly: 1, windows: 1 };
const polling = { timeout: waitTimeoutMs, interval: 1000 };
const settings = {
  'min.insync.replicas': 2,
  'memory.limit.bytes': 512 * 2 ** 20,
  'log.retention.check.interval.ms': 1000,
  'log.cleaner.backoff.ms': 1000,
  'log.cleaner.io.max.bytes.per.second': 2_000_000,
  // This stands in for the months in which the former producers have expired.
  'producer.id.expiration.check.interval.ms': 500,
};

test('an aged cluster survives maintenance', { ...requireTools('prometheus'), timeout: 1_200_000 }, async () => {
  await using cluster = await startCluster({ brokers: 3, settings, heapMebibytes: 256, probe: true });
  await using kafka = new Kafka({ brokers: cluster.bootstrap.split(',') });
  const { admin } = kafka;
  await age(cluster, kafka);
  await using prometheus = await Prometheus.start(cluster, { timing: 'production' });
  await expect.poll(() => prometheus.query('up == 1'), polling).toHaveLength(3);
  const writers = (['events', 'hourly'] as const).map((topic) => {
    const partitions = partitionCounts[topic];
    return { topic, partitions, writer: new SteadyWriter({ kafka, topic, partitions, pauseMs: 300 }) };
  });
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const invocations = invokeFunctions(kafka, stop.signal);

  // Add a replica, while two consumers read the history.
  const readers = Promise.all([1, 2].map(() => numbersIn(kafka, 'events', partitionCounts.events)));
  for (const [topic, partitions] of Object.entries(partitionCounts)) {
    const replicas = Object.fromEntries(Array.from({ length: partitions }, (_, index) => [index, [1, 3, 2]]));
    await admin.alterPartitionReassignments({ [topic]: replicas });
  }
  await expect.poll(() => admin.listPartitionReassignments(), polling).toEqual({});
  for (const topic of Object.keys(partitionCounts)) await admin.alterConfig({ topic }, { 'min.insync.replicas': 2 });
  for (const read of await readers) expect(read.flat().filter(Number.isNaN).length).toBe(7 * maxProducerIds);
  await expect.poll(() => prometheus.query('tidelog_state_producer_ids_evicted_total > 0'), polling).not.toEqual([]);

  // Lower the retention. The compacted topic loses segments throughout its first cleaning.
  await admin.alterConfig({ topic: 'hourly' }, { 'retention.ms': 24 * hourMs });
  const isCompacted = (node: NodeProcess): boolean => /"log":"windows-0".*log compacted/.test(node.output());
  for (let minutes = 1000; !cluster.nodes.every(isCompacted); minutes -= 10) {
    expect(minutes, 'the cleaning must finish before the log has expired').toBeGreaterThan(200);
    await admin.alterConfig(
      { topic: 'windows' },
      { 'cleanup.policy': 'compact,delete', 'retention.ms': minutes * 60_000 },
    );
    await sleep(2000);
  }
  for (const node of cluster.nodes) await expect.poll(() => segmentCount(node, 'hourly-0'), polling).toBeLessThan(30);
  expect(await prometheus.fired(), findingsOf(cluster)).toEqual([]);

  // Kill the leader, so that the new replica takes over, and then the new replica, which must recover its copy.
  for (const nodeId of [1, 3]) {
    await restart(cluster.node(nodeId), 'SIGKILL');
    await awaitInSync(kafka);
  }
  await expect.poll(() => prometheus.query('ALERTS'), polling).toEqual([]);

  stop.abort();
  const invoked = await invocations;
  expect(await numbersIn(kafka, 'functions', 1)).toEqual(numbersBy(1, invoked));
  for (const { topic, partitions, writer } of writers) {
    const written = await writer.stop();
    const read = await numbersIn(kafka, topic, partitions);
    expect(read.map((numbers) => numbers.filter(Number.isInteger))).toEqual(numbersBy(partitions, written));
  }
  const expectedAlerts = new Set(['TidelogNodeDown', 'TidelogReplicasNotInSync']);
  expect(
    (await prometheus.fired()).filter(({ name }) => !expectedAlerts.has(name)),
    findingsOf(cluster),
  ).toEqual([]);
  const peak = 'max_over_time(tidelog_state_producer_ids_used_entries[1h])';
  expect(await prometheus.query(`${peak} < ${0.8 * maxProducerIds}`)).toHaveLength(3);
  expect(await prometheus.query('max_over_time(tidelog_state_producer_ids_rejected_total[1h]) > 0')).toEqual([]);
  expect(cluster.nodes.flatMap((node) => suspiciousLines(node.output()))).toEqual([]);
});

/** Writes the history to brokers 1 and 2, and then restores the default expiration of producer IDs. */
async function age(cluster: ProcessCluster, kafka: Kafka): Promise<void> {
  const onTwo = (partitions: number, config: Record<string, number>) => ({
    assignment: Array.from({ length: partitions }, () => [1, 2]),
    config: { 'retention.ms': -1, 'min.insync.replicas': 1, ...config },
  });
  await kafka.admin.createTopics({
    events: onTwo(partitionCounts.events, { 'index.interval.bytes': 1 }),
    hourly: onTwo(1, { 'segment.ms': hourMs - 1 }),
    windows: onTwo(1, { 'segment.ms': hourMs / 6 }),
    functions: { assignment: [[3, 1, 2]] },
  });
  await kafka.admin.listOffsets({ events: 'latest', hourly: 'latest', windows: 'latest' });
  const leader = connectTo(cluster.node(1).port);
  onTestFinished(() => leader.close());
  const partitions = partitionCounts.events;
  await writeBatches(leader, { topic: 'events', partitions }, formerProducers((7 * maxProducerIds) / partitions));
  await writeBatches(leader, { topic: 'hourly' }, hourlyBatches(2000));
  await writeBatches(leader, { topic: 'windows' }, repeatedKeys(keys));
  for (const node of cluster.nodes) {
    node.configure({ 'producer.id.expiration.check.interval.ms': 600_000, 'max.producer.ids': maxProducerIds });
    await restart(node, 'SIGTERM');
    await awaitInSync(kafka);
  }
  expect(segmentCount(cluster.node(1), 'hourly-0')).toBe(2000);
}

/** Writes each number with a new producer, like a serverless function. Returns how many it has written. */
async function invokeFunctions(kafka: Kafka, signal: AbortSignal): Promise<number> {
  let count = 0;
  for (; !signal.aborted; count++) {
    await using producer = kafka.producer();
    await producer.send('functions', { value: String(count) });
    await sleep(100);
  }
  return count;
}

async function restart(node: NodeProcess, signal: NodeJS.Signals): Promise<void> {
  await node.signal(signal);
  node.spawn();
  await node.ready();
}

async function awaitInSync({ admin }: Kafka): Promise<void> {
  const lagging = async (): Promise<unknown[]> =>
    Object.values(await admin.describeTopics([...Object.keys(partitionCounts), 'functions']))
      .flatMap(({ partitions }) => partitions)
      .filter(({ inSyncReplicas, replicas }) => inSyncReplicas.length < replicas.length);
  await expect.poll(lagging, polling).toEqual([]);
}

/** Returns the log lines that explain an alert. */
function findingsOf({ nodes }: ProcessCluster): string {
  const lines = nodes.flatMap((node) => node.output().split('\n'));
  return lines.filter((line) => /health finding raised|longIterationMs/.test(line)).join('\n');
}

function segmentCount({ dataDirectory }: NodeProcess, log: string): number {
  return readdirSync(join(dataDirectory, log)).filter((name) => name.endsWith('.log')).length;
}
