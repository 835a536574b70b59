/** Deletes all disks of a three-broker cluster under load, and restores it from a real S3-compatible server. */
import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Kafka } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { silentLogger } from '@tidelog/base';
import { ObjectStore, ProcessCluster, tidelogCommand } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { requireTools } from '../support/requirements.ts';

const partitions = [0, 1, 2, 3, 4, 5];
const padding = 'x'.repeat(2000);
const loadMs = 30_000;
/** Twice the default of remote.tail.interval.ms. */
const maxCheckpointAgeMs = 10_000;
const acl = { principal: 'User:bob', operation: 'READ', resourceType: 'TOPIC', resourceName: 'orders' } as const;

interface Acknowledgment {
  readonly partition: number;
  readonly offset: number;
  readonly at: number;
}

async function tidelog(...flags: readonly string[]): Promise<string> {
  const { program, args } = tidelogCommand(...flags);
  return (await promisify(execFile)(program, args)).stdout;
}

/** Produces and commits offsets until the signal is aborted. Each key is the index of its acknowledgment. */
async function runLoad(kafka: Kafka, signal: AbortSignal, records: Acknowledgment[], commits: Acknowledgment[]) {
  const producer = kafka.producer({ compression: 'none' });
  while (!signal.aborted) {
    const sends = Array.from({ length: 120 }, async (_, at) => {
      const index = records.length + at;
      const partition = index % partitions.length;
      const { offset } = await producer.send('orders', { partition, key: String(index), value: padding });
      return { partition, offset, at: performance.now() };
    });
    records.push(...(await Promise.all(sends)));
    const offset = records.length / partitions.length;
    await kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: offset } });
    commits.push({ partition: 0, offset, at: performance.now() });
    await sleep(50);
  }
}

for (const name of ['seaweedfs', 'rclone'] as const) {
  test(
    `${name}: everything acknowledged ten seconds before the loss of all disks is restored`,
    requireTools(name),
    async ({ annotate }) => {
      await using store = await ObjectStore.start(name);
      const settings = {
        ...store.settings('restore'),
        ...replicationSettings(3),
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
      };
      await using cluster = await ProcessCluster.start({ brokers: 3, settings });
      const before = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
      const config = { 'segment.bytes': 2 * 1024 * 1024, 'local.retention.bytes': 1 };
      await before.admin.createTopics({ orders: { partitions: partitions.length, config } });
      await before.admin.createAcls([acl]);
      const records: Acknowledgment[] = [];
      const commits: Acknowledgment[] = [];
      const stop = new AbortController();
      const load = runLoad(before, stop.signal, records, commits);
      await Promise.race([load, sleep(loadMs)]);
      const lostAt = performance.now();
      await Promise.all(cluster.nodes.map((node) => node.signal('SIGKILL')));
      stop.abort();
      before.cluster.close();
      for (const node of cluster.nodes) rmSync(node.dataDirectory, { recursive: true });

      const { propertiesFile } = cluster.node(1);
      expect(await tidelog('backup', 'verify', '-c', propertiesFile)).toContain('The backup is intact');
      await annotate(await tidelog('backup', 'restore', '-c', propertiesFile));
      const startedAt = performance.now();
      await cluster.startAll();
      await using kafka = new Kafka(cluster.bootstrap);
      const restored = new Map<number, { partition: number; offset: number }>();
      for await (const { key, partition, offset } of kafka.consumer({ topics: ['orders'], stopAtEnd: true })) {
        if (restored.size === 0) await annotate(`first record after ${Math.round(performance.now() - startedAt)} ms`);
        restored.set(Number(key), { partition, offset });
      }

      const isDue = ({ at }: Acknowledgment): boolean => at < lostAt - maxCheckpointAgeMs;
      const lost = records.filter(({ offset }, index) => restored.get(index)?.offset !== offset);
      const lostMs = Math.round(lostAt - Math.min(lostAt, ...lost.map(({ at }) => at)));
      await annotate(
        `${lost.length} of ${records.length} records were lost, the oldest acknowledged ${lostMs} ms before`,
      );
      expect(records.some(isDue)).toBe(true);
      expect(lost.filter(isDue)).toEqual([]);
      expect(await kafka.admin.describeAcls()).toMatchObject([acl]);
      const committed = (await kafka.admin.committedOffsets('billing'))['orders']?.[0];
      expect(committed).toBeGreaterThanOrEqual(commits.findLast(isDue)?.offset ?? Infinity);
      const { offset: end } = await kafka.producer().send('orders', { partition: 0, value: 'after' });
      expect(committed).toBeLessThanOrEqual(end);
    },
  );
}
