/** Moves a replica between log directories with Apache Kafka's reassignment tool, and rolls the move back. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';
import { java } from '../support/java.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { pollOptions } from '../support/timeouts.ts';

test('kafka-reassign-partitions moves a replica to another disk and back', requireTools('kafka'), async () => {
  const home = mkdtempSync(join(tmpdir(), 'tidelog-disks-'));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  const paths = [join(home, 'a'), join(home, 'b')];
  await using cluster = await createCluster({ settings: { 'log.dirs': paths.join(',') } });
  await using kafka = new Kafka({ brokers: cluster.bootstrapBrokers });
  await kafka.admin.createTopics({ orders: { partitions: 1 } });
  await kafka.producer().send('orders', { value: 'x'.repeat(100_000) });
  const places = async (): Promise<string[]> => {
    const directories = (await kafka.admin.describeLogDirs())[1] ?? [];
    return directories.filter(({ replicas }) => replicas.some(({ isFuture }) => !isFuture)).map(({ path }) => path);
  };
  const tool = (plan: string, ...args: string[]): Promise<string> => {
    const file = join(home, 'plan.json');
    writeFileSync(file, plan);
    const common = ['--bootstrap-server', cluster.bootstrap, '--reassignment-json-file', file];
    return runProgram(java('org.apache.kafka.tools.reassign.ReassignPartitionsCommand', ...common, ...args));
  };
  const [source] = await places();
  const destination = paths.find((path) => path !== source);
  const plan = JSON.stringify({
    version: 1,
    partitions: [{ topic: 'orders', partition: 0, replicas: [1], log_dirs: [destination] }],
  });

  const started = await tool(plan, '--execute', '--replica-alter-log-dirs-throttle', '1000000');
  await expect.poll(places, pollOptions).toEqual([destination]);
  expect(await tool(plan, '--verify')).toMatch(
    /replica orders-0-1 completed successfully[^]*Clearing broker-level throttles/,
  );
  const rollback = started.split('\n').find((line) => line.startsWith('{')) ?? '';
  expect(rollback).toContain(source);
  await tool(rollback, '--execute');
  await expect.poll(places, pollOptions).toEqual([source]);
});
