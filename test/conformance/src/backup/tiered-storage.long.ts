/**
 * Tests tiered storage against two S3-compatible servers, with a three-broker cluster for each. The outage lasts ten
 * minutes, or TIDELOG_OUTAGE_SECONDS.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import { must } from '@tidelog/base';
import { ObjectStore, type NodeProcess, type ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, describe, test, vi } from 'vitest';
import { java } from '../support/java.ts';
import { digestOf, writeLines } from '../support/records.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';
import { numbersBy, numbersIn, SteadyWriter } from '../support/steady-writer.ts';
import { pollOptions, waitTimeoutMs } from '../support/timeouts.ts';

const outageMs = Number(process.env['TIDELOG_OUTAGE_SECONDS'] ?? 600) * 1000;
const segmentBytes = 1024 * 1024;
const config = { 'segment.bytes': segmentBytes, 'local.retention.bytes': 2 * segmentBytes };
/** About 28 MiB, which is more than ten times the local retention. */
const historyCount = 600_000;
/** The stores are tested concurrently, and the tests of one store in order. */
const inOrder = { concurrent: false };

/** Returns the value of a BrokerTopicMetrics series for a topic, summed over the nodes. */
async function topicMetric(nodes: readonly NodeProcess[], name: string, topic: string): Promise<number> {
  const pattern = new RegExp(`^kafka_server_brokertopicmetrics_${name}\\{.*topic="${topic}".*\\} (\\S+)$`, 'm');
  const texts = await Promise.all(
    nodes.map(async (node) => (await fetch(`http://${node.host}:${node.httpPort}/metrics`)).text()),
  );
  return texts.reduce((sum, text) => sum + Number(pattern.exec(text)?.[1] ?? 0), 0);
}

for (const name of ['seaweedfs', 'rclone'] as const) {
  describe(name, { ...requireTools('kafka', 'kcat', name), concurrent: true }, () => {
    const resources = new AsyncDisposableStack();
    const directory = mkdtempSync(join(tmpdir(), 'tidelog-tiered-'));
    let store: ObjectStore;
    let cluster: ProcessCluster;
    let kafka: Kafka;
    let digest: string;

    const localStart = async (topic: string): Promise<number> =>
      must((await kafka.admin.listOffsets({ [topic]: 'earliest-local' }))[topic]?.[0]);
    const history = async () => must((await kafka.admin.describeTopics(['history']))['history']?.partitions[0]);

    async function readWithKcat(timeoutMs = waitTimeoutMs): Promise<string> {
      const stdout = join(directory, 'kcat.out');
      const args = ['-b', cluster.bootstrap, '-C', '-t', 'history', '-p', '0', '-o', 'beginning', '-e', '-q'];
      await runProgram({ program: 'kcat', args, stdout, timeoutMs });
      return digestOf(stdout);
    }

    beforeAll(async () => {
      resources.defer(() => rmSync(directory, { recursive: true }));
      store = resources.use(await ObjectStore.start(name));
      cluster = resources.use(await startCluster({ brokers: 3, settings: store.settings('tiered') }));
      kafka = resources.use(new Kafka(cluster.bootstrap));
      await kafka.admin.createTopics({ history: { partitions: 1, config }, live: { partitions: 1, config } });
      const input = join(directory, 'input');
      digest = writeLines(input, historyCount);
      const options = ['-X', 'enable.idempotence=true', '-X', 'batch.size=100000', '-l', input];
      await runProgram({
        program: 'kcat',
        args: ['-b', cluster.bootstrap, '-P', '-t', 'history', '-p', '0', ...options],
      });
      await vi.waitUntil(async () => (await localStart('history')) > 0.88 * historyCount, pollOptions);
    });

    afterAll(() => resources.disposeAsync());

    test('a topic ten times larger than its local retention is read by kcat and Java', inOrder, async ({ expect }) => {
      expect(await readWithKcat()).toBe(digest);
      const stdout = join(directory, 'java.out');
      const from = ['--partition', '0', '--offset', 'earliest', '--max-messages', String(historyCount)];
      const args = ['--bootstrap-server', cluster.bootstrap, '--topic', 'history', ...from];
      await runProgram({ ...java('org.apache.kafka.tools.consumer.ConsoleConsumer', ...args), stdout });
      expect(digestOf(stdout)).toBe(digest);
      expect(await topicMetric(cluster.nodes, 'remotefetchbytes_total', 'history')).toBeGreaterThan(40 * segmentBytes);
    });

    test(
      'a replaced broker copies at most two segments, and can serve the whole topic',
      inOrder,
      async ({ expect }) => {
        const { leaderId } = await history();
        const replaced = must(cluster.nodes.find(({ nodeId }) => nodeId !== leaderId));
        await replaced.signal('SIGKILL');
        await expect.poll(async () => (await history()).inSyncReplicas, pollOptions).not.toContain(replaced.nodeId);
        rmSync(replaced.dataDirectory, { recursive: true });
        replaced.spawn();
        await replaced.ready();
        await expect.poll(async () => (await history()).inSyncReplicas, pollOptions).toContain(replaced.nodeId);
        const copied = await topicMetric([replaced], 'replicationbytesin_total', 'history');
        expect(copied).toBeGreaterThan(0);
        expect(copied).toBeLessThanOrEqual(2 * segmentBytes);
        const others = cluster.nodes.filter((node) => node !== replaced).map(({ nodeId }) => nodeId);
        await kafka.admin.alterPartitionReassignments({ history: { 0: [replaced.nodeId, ...others] } });
        await expect.poll(async () => (await history()).replicas[0], pollOptions).toBe(replaced.nodeId);
        await kafka.admin.electLeaders('preferred', { partitions: { history: [0] } });
        await expect.poll(async () => (await history()).leaderId, pollOptions).toBe(replaced.nodeId);
        expect(await readWithKcat()).toBe(digest);
      },
    );

    test(
      'an outage fails no produce request, and remote reads resume after it',
      { ...inOrder, timeout: outageMs + 3 * waitTimeoutMs },
      async ({ expect }) => {
        const lag = (): Promise<number> => topicMetric(cluster.nodes, 'remotecopylagbytes', 'live');
        store.pause();
        // A restart must succeed without the bucket. It also empties the leader's cache.
        const { leaderId } = await history();
        await cluster.node(leaderId).signal('SIGTERM');
        cluster.node(leaderId).spawn();
        await cluster.node(leaderId).ready();
        await expect.poll(async () => (await history()).inSyncReplicas, pollOptions).toHaveLength(3);
        await kafka.admin.electLeaders('preferred');
        await expect.poll(async () => (await history()).leaderId, pollOptions).toBe(leaderId);
        const coldRead = readWithKcat(outageMs + 2 * waitTimeoutMs);
        const textOf = (number: number): string => String(number).padStart(Math.ceil(3e7 / outageMs), '0');
        const writer = new SteadyWriter({ kafka, topic: 'live', partitions: 1, pauseMs: 1000, textOf });
        await sleep(outageMs);
        const count = await writer.stop();
        expect(await topicMetric(cluster.nodes, 'failedproducerequests_total', 'live')).toBe(0);
        expect(await lag()).toBeGreaterThan(3 * segmentBytes);
        expect(await topicMetric(cluster.nodes, 'remotefetcherrors_total', 'history')).toBeGreaterThan(0);
        expect(await numbersIn(kafka, 'live', 1)).toEqual(numbersBy(1, count));
        store.resume();
        expect(await coldRead).toBe(digest);
        await expect.poll(lag, pollOptions).toBe(0);
        await expect.poll(() => localStart('live'), pollOptions).toBeGreaterThan(0);
        expect(await numbersIn(kafka, 'live', 1)).toEqual(numbersBy(1, count));
      },
    );
  });
}
