import { createNodeWorld, MemoryDisk, silentLogger } from '@tidelog/core';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { TidelogNode } from '../tidelog-node.ts';

const dayMs = 86_400_000;

test('a new broker whose clock is far behind takes its timestamps from the other nodes', async () => {
  const [controllerPort = 0, ...ports] = await freePorts(4);
  const start = (id: number, behindMs: number): Promise<TidelogNode> => {
    const world = createNodeWorld();
    const clock = { monotonic: () => world.clock.monotonic(), wall: () => world.clock.wall() - behindMs };
    const controllerListener = id === 1 ? `,CONTROLLER://127.0.0.1:${controllerPort}` : '';
    const texts = {
      'process.roles': id === 1 ? 'broker,controller' : 'broker',
      'node.id': String(id),
      listeners: `PLAINTEXT://127.0.0.1:${ports[id - 1]}${controllerListener}`,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
      'storage.cluster.id': '4L6g3nShT-eMCtK--X86sw',
      'log.dirs': '/data',
      'http.listeners': '',
      'admin.listeners': '',
    };
    return TidelogNode.start({
      world: { ...world, clock, disk: new MemoryDisk() },
      texts: new Map(Object.entries(texts)),
      logger: { ...silentLogger, open: () => Promise.resolve() },
      metrics: new MetricsRegistry(),
      format: true,
      onFatal: (error) => expect.fail(error.message),
    });
  };
  const nodes = [await start(1, 0), await start(2, 0), await start(3, 30 * dayMs)];
  const daysBehind = (): number => {
    const timestamp = nodes[2]?.store.aging.timestampOf(Date.now() - 30 * dayMs) ?? 0;
    return Math.round(Math.abs(Date.now() - timestamp) / dayMs);
  };
  await expect.poll(daysBehind, { timeout: 30_000 }).toBe(0);
  for (const node of nodes.toReversed()) await node.stop();
});
