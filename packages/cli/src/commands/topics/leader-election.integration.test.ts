import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runCommand } from '../../testing/formatted-nodes.ts';

let printed: string[] = [];
beforeEach(() => void vi.spyOn(console, 'log').mockImplementation((line: string) => void printed.push(line)));
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

test('a preferred election restores the first replica, and every named partition is reported', async () => {
  await using servers = await createCluster({ brokers: 2 });
  await using kafka = new Kafka(servers.bootstrap);
  const { admin } = kafka;
  const elect = async (...which: string[]): Promise<string> => {
    printed = [];
    const at = ['--bootstrap-server', servers.bootstrap];
    await runCommand('topics', 'leader-election', '--election-type', 'preferred', ...which, ...at);
    return printed.join('\n');
  };
  await admin.createTopics({ orders: { assignment: [[1, 2]] } });
  await admin.alterPartitionReassignments({ orders: { 0: [2, 1] } });
  await expect.poll(() => admin.listPartitionReassignments(), { timeout: 30_000 }).toEqual({});
  expect(await elect('--all-topic-partitions')).toBe('orders-0: a leader was elected.');
  expect(await elect('--all-topic-partitions')).toBe('No partition needed an election.');
  expect(await elect('--topic', 'orders', '--partition', '0')).toBe('orders-0: no election was needed.');
  expect(process.exitCode).toBeUndefined();
  expect(await elect('--topic', 'orders', '--partition', '7')).toContain('orders-7: UNKNOWN_TOPIC_OR_PARTITION');
  expect(process.exitCode).toBe(1);
});
