import { Kafka } from '@tidelog/client';
import { combinedNodeSettings, replicationSettings, toProperties } from '@tidelog/config';
import { createNodeWorld, MemoryDisk, silentLogger } from '@tidelog/base';
import { freePorts } from '@tidelog/testing';
import { expect, test, vi } from 'vitest';
import { TidelogNode } from '../tidelog-node.ts';
import { MetricsRegistry } from './metrics-registry.ts';

vi.setConfig({ testTimeout: 60_000 });

test('an open transaction appears in the metrics with its transactional ID and producer ID', async () => {
  const [port = 0, controllerPort = 0] = await freePorts(2);
  const address = { nodeId: 1, host: '127.0.0.1', port, controllerPort };
  const texts = toProperties({ ...combinedNodeSettings(address, [address], '/data'), ...replicationSettings(1) });
  const metrics = new MetricsRegistry();
  const node = await TidelogNode.start({
    world: { ...createNodeWorld(), disk: new MemoryDisk() },
    texts,
    logger: { ...silentLogger, open: () => Promise.resolve() },
    metrics,
    format: true,
    onFatal: (error) => expect.fail(error.message),
  });
  await using kafka = new Kafka(`127.0.0.1:${port}`);
  await kafka.admin.createTopics({ orders: { partitions: 2, replicationFactor: 1 } });
  const held = { topic: 'orders', partition: '1', producer_id: '0' };
  const heldFor = (): number | undefined => metrics.value('tidelog_last_stable_offset_held_seconds', held);
  await kafka.producer({ transactionalId: 'shop' }).transaction(async (transaction) => {
    await transaction.send('orders', { value: 'a', partition: 1 });
    expect(metrics.value('tidelog_transactions_open')).toBe(1);
    const shop = { transactional_id: 'shop', producer_id: '0' };
    expect(metrics.value('tidelog_transaction_open_seconds', shop)).toBeGreaterThanOrEqual(0);
    expect(heldFor()).toBeGreaterThanOrEqual(0);
  });
  await expect.poll(() => metrics.value('tidelog_transactions_open'), { timeout: 30_000 }).toBe(0);
  await expect.poll(heldFor, { timeout: 30_000 }).toBe(undefined);
  expect(metrics.value('kafka_server_replicamanager_partitionswithlatetransactionscount')).toBe(0);
  expect(metrics.value('kafka_server_replicamanager_produceridcount')).toBeGreaterThan(0);
  await kafka.close();
  await node.stop();
});
