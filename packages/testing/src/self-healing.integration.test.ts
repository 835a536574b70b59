/** Tests self-healing on three complete nodes. Kafka's own timeouts are so long that they cannot end a fault. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { combinedNodeSettings, replicationSettings, toProperties } from '@tidelog/config';
import { must, silentLogger } from '@tidelog/base';
import { Demotion, type MetadataImage } from '@tidelog/metadata';
import type { BoundHandler } from '@tidelog/net';
import { Fetch } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from './free-ports.ts';
import { Links } from './process/links.ts';
import { TestNode } from './test-node.ts';

const host = '127.0.0.1';
const eventually = { timeout: 100_000, interval: 100 };

async function startCluster(wrapHandler: (nodeId: number, handler: BoundHandler) => BoundHandler) {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-healing-'));
  const ports = await freePorts(9);
  const addresses = [1, 2, 3].map((nodeId) => {
    const [port = 0, controllerPort = 0, httpPort = 0] = ports.slice(3 * nodeId - 3);
    return { nodeId, host, port, controllerPort, httpPort };
  });
  const links = new Links(new Map());
  const nodes = addresses.map((address) => {
    const { nodeId } = address;
    const texts = toProperties({
      ...combinedNodeSettings(address, addresses, join(directory, `node-${nodeId}`)),
      ...replicationSettings(3),
      'admin.listeners': '',
      'self.healing.timeout.ms': 1000,
      'broker.heartbeat.interval.ms': 500,
      'broker.session.timeout.ms': 600_000,
      'replica.lag.time.max.ms': 600_000,
      'leader.imbalance.check.interval.seconds': 1,
    });
    const options = { nodeId, texts, clusterId: 'AAAAAAAAAAAAAAAAAAAAAA', links, onLog: () => undefined };
    return new TestNode({ ...options, wrapHandler: (handler) => wrapHandler(nodeId, handler) });
  });
  const kafka = new Kafka({ brokers: addresses.map(({ port }) => `${host}:${port}`), logger: silentLogger });
  onTestFinished(async () => {
    kafka.cluster.close();
    for (const node of nodes) node.kill();
    await Promise.all(nodes.map((node) => node.exited()));
    rmSync(directory, { recursive: true, force: true, maxRetries: 5, retryDelay: 20 });
  });
  await Promise.all(nodes.map((node) => node.start()));
  await kafka.admin.createTopics({ orders: { assignment: [[1, 2, 3]] } });
  const image = (): MetadataImage => must(nodes[1]?.running?.broker).broker.replicas.image;
  const stateOfFirst = (): { demotion: Demotion | undefined; leads: boolean } => ({
    demotion: image().cluster.broker(1)?.demotion,
    leads: image().topics.get('orders')?.partitions.get(0)?.leader === 1,
  });
  return { kafka, stateOfFirst };
}

test('a leader that stops responding to fetches hands over, and leads again after the repair', async () => {
  const repair = Promise.withResolvers<void>();
  let isBroken = false;
  const { kafka, stateOfFirst } = await startCluster((nodeId, handler) => ({
    ...handler,
    handle: (request, context) =>
      isBroken && nodeId === 1 && handler.api.key === Fetch.key
        ? repair.promise.then(() => handler.handle(request, context))
        : handler.handle(request, context),
  }));
  const producer = kafka.producer();
  await producer.send('orders', { value: 'before' });

  isBroken = true;
  await producer.send('orders', { value: 'in flight' });
  await expect.poll(stateOfFirst, eventually).toEqual({ demotion: Demotion.UNREACHABLE, leads: false });
  expect(await producer.send('orders', { value: 'during' })).toMatchObject({ offset: 2 });

  repair.resolve();
  await expect.poll(stateOfFirst, eventually).toEqual({ demotion: Demotion.NONE, leads: true });
  expect(await producer.send('orders', { value: 'after' })).toMatchObject({ offset: 3 });
}, 300_000);
