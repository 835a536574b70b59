import { dirname } from 'node:path';
import { must } from '@tidelog/base';
import { Producers } from '@tidelog/log';
import { diagnoseNode, type Finding, type NodeReport } from '@tidelog/operations';
import { buildBatch, buildEndTxnMarker, DescribeNode } from '@tidelog/protocol';
import { MemoryBucket } from '@tidelog/remote';
import { expect, onTestFinished, test, vi } from 'vitest';
import { BackedUpCluster, eventually, numbers } from '../testing/backed-up-cluster.ts';

async function startWithRecords(size: number): Promise<BackedUpCluster> {
  const cluster = await BackedUpCluster.start(new MemoryBucket(), size, { 'log.segment.delete.delay.ms': 0 });
  await cluster.kafka.admin.createTopics({ orders: { partitions: 1 } });
  await cluster.produce('orders', numbers(0, 5));
  return cluster;
}

async function strayFindings(cluster: BackedUpCluster): Promise<Finding[]> {
  const { healthReport } = await cluster.send(DescribeNode, { includeHealthReport: true });
  return diagnoseNode(JSON.parse(String(healthReport)) as NodeReport).filter(({ cause }) => cause === 'stray-logs');
}

test('a returning broker deletes the log of a deleted topic, but never that of its successor', async () => {
  await using cluster = await startWithRecords(3);
  const directory = dirname(must(cluster.node(3).store.get('orders', 0)).path);
  const disk = cluster.disk(3);
  await cluster.stop(3);
  await cluster.kafka.admin.deleteTopics(['orders']);
  await cluster.start(3);
  await eventually(() => disk.list(directory).filter((name) => name.startsWith('orders'))).toEqual([]);

  await cluster.kafka.admin.createTopics({ orders: { partitions: 1 } });
  await cluster.produce('orders', ['new']);
  await cluster.stop(3);
  // The broker replays the deletion again. A log that it had to copy again would lack this file.
  disk.replaceFile(`${directory}/orders-0/witness`, Buffer.alloc(0));
  await cluster.start(3);
  expect(disk.list(`${directory}/orders-0`)).toContain('witness');
});

test('the health report lists a stray with its size and the command that removes it', async () => {
  await using cluster = await startWithRecords(1);
  const disk = cluster.disk(1);
  const stray = `${dirname(must(cluster.node().store.get('orders', 0)).path)}/people-0.abc-stray`;
  disk.makeDirectory(stray);
  disk.replaceFile(`${stray}/00000000000000000000.log`, Buffer.alloc(100));
  expect(await strayFindings(cluster)).toMatchObject([
    { problem: expect.stringContaining(`${stray} (100 B)`), remedy: expect.stringContaining(`rm -r ${stray}`) },
  ]);
  disk.removeDirectory(stray);
  expect(await strayFindings(cluster)).toEqual([]);
});

test('an adoption does not keep its ended transactions in memory', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.kafka.admin.createTopics({ orders: { partitions: 1 } });
  await cluster.kafka.admin.listOffsets({ orders: 'latest' });
  const stray = `${must(cluster.node().store.get('orders', 0)).path}.abc-stray`;
  await cluster.stop(1);
  const producer = { producerId: 7, producerEpoch: 0 };
  const records = [{ key: null, value: Buffer.from('v'), timestamp: 1 }];
  const batches = [
    buildBatch({ ...producer, baseSequence: 0, isTransactional: true, records }),
    buildEndTxnMarker({ ...producer, baseOffset: 1, coordinatorEpoch: 0, committed: true, timestamp: 1 }),
  ];
  cluster.disk(1).makeDirectory(stray);
  cluster.disk(1).replaceFile(`${stray}/00000000000000000000.log`, Buffer.concat(batches));
  const onMarker = vi.spyOn(Producers.prototype, 'onMarker');
  onTestFinished(() => onMarker.mockRestore());
  expect(await cluster.adopt(stray, 'orders')).toMatchObject({ endOffset: 2, abortedTransactions: 0 });
  expect(onMarker.mock.contexts).toMatchObject([{ unstable: [] }]);
});
