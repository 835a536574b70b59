/** A broker for the tests of single commands. Its topic `orders` has three records in the first of two partitions. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { onTestFinished, vi } from 'vitest';
import { runCommand } from './formatted-nodes.ts';

interface OrdersCluster {
  readonly kafka: Kafka;
  readonly bootstrap: string;
  /** Runs a command against the broker, and returns its output. */
  readonly run: (line: string) => Promise<string>;
  /** Writes an input file, and returns its path. */
  readonly fileWith: (text: string) => string;
}

const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': true,
  'offsets.topic.num.partitions': 2,
};

/** The group `billing` has consumed two of the records. The broker stops when the test ends. */
export async function startOrdersCluster(): Promise<OrdersCluster> {
  const records = ['a', 'b', 'c'].map((value) => ({ value, partition: 0 }));
  const cluster = await createCluster({ storage: 'disk', settings, topics: { orders: { partitions: 2, records } } });
  const { bootstrap } = cluster;
  const kafka = new Kafka(bootstrap);
  onTestFinished(async () => {
    process.exitCode = undefined;
    await kafka.close();
    await cluster.close();
  });
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 2 } });
  const run = (line: string): Promise<string> => printed(...line.split(' '), '--bootstrap-server', bootstrap);
  const fileWith = (text: string): string => {
    const path = join(cluster.directory, 'input');
    writeFileSync(path, text);
    return path;
  };
  return { kafka, bootstrap, run, fileWith };
}

/** Runs a command, and returns its standard output. */
export async function printed(...args: readonly string[]): Promise<string> {
  const lines: string[] = [];
  using _log = vi.spyOn(console, 'log').mockImplementation((line: string) => void lines.push(line));
  using _write = vi.spyOn(process.stdout, 'write').mockImplementation((chunk, ...rest: unknown[]) => {
    lines.push(String(chunk));
    for (const done of rest) if (typeof done === 'function') done();
    return true;
  });
  await runCommand(...args);
  return lines.join('\n');
}
