import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runCommand } from '../testing/formatted-nodes.ts';

let printed: string[] = [];
const directory = mkdtempSync(join(tmpdir(), 'tidelog-reassign-'));
beforeEach(() => void vi.spyOn(console, 'log').mockImplementation((line: string) => void printed.push(line)));
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test('reassign execute starts valid reassignments and reports invalid ones; verify shows completion', async () => {
  await using servers = await createCluster({ brokers: 2 });
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ orders: { assignment: [[1], [1]] } });
  const run = async (subcommand: string, replicas: readonly (readonly number[])[]): Promise<string> => {
    printed = [];
    const file = join(directory, 'moves.json');
    const partitions = replicas.map((of, partition) => ({ topic: 'orders', partition, replicas: of }));
    writeFileSync(file, JSON.stringify({ version: 1, partitions }));
    const at = ['--reassignment-json-file', file, '--bootstrap-server', servers.bootstrap];
    await runCommand('reassign', subcommand, ...at);
    return printed.join('\n');
  };
  const output = await run('execute', [[2], [99]]);
  expect(output).toContain('"partitions":[{"topic":"orders","partition":0,"replicas":[1]}');
  expect(output).toContain('orders-0: reassignment started.');
  expect(output).toContain('Cannot reassign partition orders-1: INVALID_REPLICA_ASSIGNMENT');
  expect(process.exitCode).toBe(1);
  await expect.poll(() => run('verify', [[2]]), { timeout: 30_000 }).toBe('orders-0: complete');
  expect(await run('verify', [[2], [2]])).toContain('orders-1: replicas are 1');
  expect(await run('cancel', [[2]])).toContain('orders-0: NO_REASSIGNMENT_IN_PROGRESS');
});

test('reassign generate rejects an unknown topic and respects an ongoing reassignment', async () => {
  await using servers = await createCluster({ brokers: 3 });
  const offline = servers.controllerId === 3 ? 2 : 3;
  const at = `${servers.bootstrapBrokers[0]}`;
  await servers.stop(offline);
  await using kafka = new Kafka(at);
  await kafka.admin.createTopics({ orders: { assignment: [[1]] } });
  await kafka.admin.alterPartitionReassignments({ orders: { 0: [offline] } });
  const replicas = async () => (await kafka.admin.describeTopics(['orders']))['orders']?.partitions[0]?.replicas;
  await expect.poll(replicas, { timeout: 30_000 }).toHaveLength(2);
  const flags = ['--broker-list', `1,${5 - offline}`, '--json', '--bootstrap-server', at];
  printed = [];
  await runCommand('reassign', 'generate', '--topic', 'orders', ...flags);
  expect(JSON.parse(printed.join('')).proposed).toEqual([{ topic: 'orders', partition: 0, replicas: [1] }]);
  await expect(runCommand('reassign', 'generate', '--topic', 'orders,odrers', ...flags)).rejects.toThrow(
    'topic odrers does not exist',
  );
});
