/**
 * Tests a node that cannot become ready because its quorum is down. It must report the reason over HTTP and in its log,
 * and still shut down cleanly on SIGTERM.
 */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { NodeProcess, ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../support/start-cluster.ts';
import { pollOptions } from '../support/timeouts.ts';

let cluster: ProcessCluster;
let node: NodeProcess;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3 });
  await Promise.all(cluster.nodes.map((one) => one.signal('SIGTERM')));
  node = cluster.node(1);
  node.spawn();
});

afterAll(async () => await cluster?.[Symbol.asyncDispose]());

const get = async (path: string): Promise<{ status: number; body: string } | undefined> => {
  const response = await fetch(`http://127.0.0.1:${node.httpPort}${path}`).catch(() => undefined);
  return response && { status: response.status, body: await response.text() };
};

test('/healthz returns 200 while the node is not ready', async () => {
  await expect.poll(() => get('/healthz'), pollOptions).toMatchObject({ status: 200 });
});

test('/readyz returns 503 with the reason', async () => {
  await expect.poll(() => get('/readyz'), pollOptions).toMatchObject({ status: 503 });
  expect((await get('/readyz'))?.body).toContain('the broker is registering');
});

test('/metrics is served while the node is not ready', async () => {
  const metrics = (await get('/metrics'))?.body;
  expect(metrics).toMatch(/^process_open_fds \d+/m);
});

test('the node logs its progress while it is not ready', async () => {
  await expect.poll(() => node.output(), pollOptions).toContain('registering with the controller');
});

test('the node disconnects a client instead of holding its request', async () => {
  const metadataRequest = Buffer.from('0000000e0003000100000001ffff00000000', 'hex');
  const socket = connect(node.port, node.host, () => socket.write(metadataRequest));
  await once(socket.resume(), 'close');
  expect(socket.bytesRead).toBe(0);
  await expect.poll(() => node.output(), pollOptions).toContain('this broker has not joined the cluster yet');
});

test('SIGTERM makes the node exit with code 0 and mark its logs clean', async () => {
  const marker = join(node.dataDirectory, '.kafka_cleanshutdown');
  expect(existsSync(marker)).toBe(false);
  expect(await node.signal('SIGTERM')).toBe(0);
  expect(existsSync(marker)).toBe(true);
});
