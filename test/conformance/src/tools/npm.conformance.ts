/**
 * Tests that a broker started through npm exits when npm does. This needs special handling, because npm runs scripts in
 * a shell that does not forward signals.
 */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { NodeProcess, ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../support/start-cluster.ts';
import { pollOptions } from '../support/timeouts.ts';

const root = resolve(import.meta.dirname, '../../../..');
let cluster: ProcessCluster;
let node: NodeProcess;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1 });
  node = cluster.node(1);
  await node.signal('SIGTERM');
});

afterAll(async () => await cluster?.[Symbol.asyncDispose]());

const isReady = async (): Promise<boolean> => {
  const response = await fetch(`http://127.0.0.1:${node.httpPort}/readyz`).catch(() => undefined);
  return response?.ok === true;
};

test.each([
  ['npm', ['run', 'tidelog', '--']],
  ['npx', ['tidelog']],
])('SIGTERM to %s cleanly shuts down the broker that it started', async (program, args) => {
  const marker = join(node.dataDirectory, '.kafka_cleanshutdown');
  const properties = join(node.directory, 'server.properties');
  const npm = spawn(program, [...args, 'server', properties], { cwd: root, stdio: 'ignore' });
  await expect.poll(isReady, pollOptions).toBe(true);
  expect(existsSync(marker)).toBe(false);
  npm.kill('SIGTERM');
  await expect.poll(() => existsSync(marker), pollOptions).toBe(true);
  await expect.poll(isReady, pollOptions).toBe(false);
});
