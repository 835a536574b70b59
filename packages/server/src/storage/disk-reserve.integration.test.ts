import { Kafka } from '@tidelog/client';
import { createNodeWorld, MemoryDisk, silentLogger } from '@tidelog/base';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { TidelogNode } from '../tidelog-node.ts';

const inTime = { timeout: 30_000 };

function countInodes(disk: MemoryDisk, path = '/data'): number {
  if (disk.stat(path)?.isDirectory !== true) return 1;
  return disk.list(path).reduce((sum, name) => sum + countInodes(disk, `${path}/${name}`), 1);
}

function fillUp(disk: MemoryDisk, resource: 'bytes' | 'inodes'): void {
  if (resource === 'bytes') return void (disk.capacityBytes = disk.usedBytes());
  const inodes = countInodes(disk);
  disk.fault = (operation, path) => {
    const isCreation = operation === 'open' && /\.(tmp|next)$|\.reserve/.test(path) && disk.stat(path) === undefined;
    return isCreation && countInodes(disk) >= inodes ? 'ENOSPC' : undefined;
  };
}

test.each(['bytes', 'inodes'] as const)('a node starts without free %s and runs retention', async (resource) => {
  const [port = 0, controllerPort = 0] = await freePorts(2);
  const disk = new MemoryDisk({ wall: Date.now });
  const start = (settings: Readonly<Record<string, string>>): Promise<TidelogNode> => {
    const texts = {
      'process.roles': 'broker,controller',
      'node.id': '1',
      listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
      'log.dirs': '/data',
      'http.listeners': '',
      'admin.listeners': '',
      'log.segment.bytes': '1048576',
      'log.segment.delete.delay.ms': '0',
      'metadata.log.reserved.bytes': '400000',
      ...settings,
    };
    return TidelogNode.start({
      world: { ...createNodeWorld(), disk },
      texts: new Map(Object.entries(texts)),
      logger: { ...silentLogger, open: () => Promise.resolve() },
      metrics: new MetricsRegistry(),
      format: true,
      onFatal: (error) => expect.fail(error.message),
    });
  };
  const send = async (count: number, bytes: number): Promise<void> => {
    await using kafka = new Kafka(`127.0.0.1:${port}`);
    const producer = kafka.producer();
    for (let i = 0; i < count; i++) await producer.send('events', { value: Buffer.alloc(bytes) });
  };
  let node = await start({});
  await send(3, 600_000);
  await expect.poll(() => disk.stat('/data/.reserve/3/15')?.size, inTime).toBe(100_000);
  await node.stop();
  disk.remove('/data/.kafka_cleanshutdown');
  fillUp(disk, resource);

  node = await start({ 'log.retention.ms': '1' });
  await expect.poll(() => node.store.get('events', 0)?.logStartOffset, inTime).toBe(3);
  await send(1, 10);
  await node.stop();

  // Without a reserve, the node waits for free space.
  disk.removeDirectory('/data/.reserve');
  disk.remove('/data/.kafka_cleanshutdown');
  let failedWrites = 0;
  disk.fault = (operation, path) =>
    operation === 'write' && path.includes('__cluster_metadata') && failedWrites++ < 3 ? 'ENOSPC' : undefined;
  node = await start({});
  await send(1, 10);
  await node.stop();
});
