/** These nodes skip fsync, so the tests keep their page cache. The simulator also discards unsynced data. */
import { must, type MemoryDisk } from '@tidelog/base';
import { diagnoseNode, type NodeReport } from '@tidelog/operations';
import { DescribeNode } from '@tidelog/protocol';
import { MemoryBucket } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { BackedUpCluster, eventually, numbers } from '../testing/backed-up-cluster.ts';

const values = numbers(0, 5);

async function startWithRecords(size: number, settings = {}): Promise<BackedUpCluster> {
  const cluster = await BackedUpCluster.start(new MemoryBucket(), size, {
    // The fixture opts out of the default.
    'log.flush.before.ack': undefined,
    'metadata.log.reserved.bytes': 400_000,
    ...settings,
  });
  await cluster.kafka.admin.createTopics({ orders: { partitions: 1 } });
  await cluster.produce('orders', values);
  return cluster;
}

const diskOf = (cluster: BackedUpCluster, id: number): MemoryDisk => cluster.disk(id) as MemoryDisk;

function segmentOf(cluster: BackedUpCluster, id: number, topic = 'orders'): string {
  return must(cluster.node(id).store.get(topic, 0)?.segments()[0]).path;
}

function crash(cluster: BackedUpCluster): void {
  cluster.kill();
  cluster.lines.length = 0;
}

function logged({ lines }: BackedUpCluster, pattern: RegExp): string[] {
  return lines.map(({ message }) => message).filter((message) => pattern.test(message));
}

test('two of three syncing nodes serve everything after all have crashed', async () => {
  await using cluster = await startWithRecords(3);
  const { leader } = must(cluster.partition('orders'));
  crash(cluster);
  await cluster.start(...cluster.ids.filter((id) => id !== leader));
  await cluster.produce('orders', ['5']);
  expect(await cluster.consume('orders')).toEqual(numbers(0, 6));
  expect(logged(cluster, /may have lost|corrupt/)).toEqual([]);
});

test('the intact replicas lead although a node with a corrupt log returns last', async () => {
  await using cluster = await startWithRecords(3);
  const segment = segmentOf(cluster, 3);
  crash(cluster);
  diskOf(cluster, 3).flipBit(segment, { position: 65, bit: 0 });
  await cluster.start(1, 2);
  await eventually(() => cluster.partition('orders')?.isr.toSorted((a, b) => a - b)).toEqual([1, 2]);
  await cluster.start(3);
  await eventually(() => cluster.node(3).store.get('orders', 0)?.logEndOffset).toBe(5);
});

test('no record is lost if each node has a corrupt recent batch in another topic', async () => {
  await using cluster = await startWithRecords(3, { 'replica.high.watermark.checkpoint.interval.ms': 1e9 });
  for (const id of cluster.ids) {
    await cluster.kafka.admin.createTopics({ [`t${id}`]: { partitions: 1 } });
    for (const value of values) await cluster.produce(`t${id}`, [value]);
  }
  const segments = cluster.ids.map((id) => [id, segmentOf(cluster, id, `t${id}`)] as const);
  // Damage that also keeps the journal from being replayed would count as a possible loss of the whole node.
  for (const id of cluster.ids) await cluster.node(id).store.checkpointSegments();
  crash(cluster);
  for (const [id, path] of segments) diskOf(cluster, id).flipBit(path, { position: 65, bit: 0 });
  await cluster.start();
  for (const id of cluster.ids) {
    await eventually(() => cluster.partition(`t${id}`)?.isr).toHaveLength(3);
    expect(await cluster.consume(`t${id}`)).toEqual(values);
  }
  expect(logged(cluster, /may have lost/)).toEqual([]);
});

test('doctor warns about a syncing topic that needs all nodes after a power cut', async () => {
  await using cluster = await startWithRecords(3, { 'min.insync.replicas': 1 });
  const remedies = async () => {
    const { healthReport } = await cluster.send(DescribeNode, { includeHealthReport: true });
    return JSON.stringify(diagnoseNode(JSON.parse(String(healthReport)) as NodeReport));
  };
  await eventually(remedies).toContain('--entity-default --add-config min.insync.replicas=2');
});

test('a single syncing node reports its crash, but no loss', async () => {
  await using cluster = await startWithRecords(1);
  crash(cluster);
  await cluster.start();
  expect(await cluster.consume('orders')).toEqual(values);
  expect(logged(cluster, /may have lost|is down|clean shutdown/)).toEqual(['broker 1 is down']);
});

test('a controller that restarts from a snapshot does not log the later events again', async () => {
  const threshold = 'metadata.log.max.record.bytes.between.snapshots';
  await using cluster = await startWithRecords(1, { [threshold]: 100 });
  const directory = `${cluster.node().config.metadataLogDir}/__cluster_metadata-0`;
  await eventually(() => cluster.disk(1).list(directory).join()).toMatch(/[1-9]\d*-\d+\.checkpoint(,|$)/);
  await cluster.stop(1);
  cluster.settings = { ...cluster.settings, [threshold]: 1e9 };
  await cluster.start();
  await cluster.kafka.admin.createTopics({ later: { partitions: 1 } });
  await eventually(() => logged(cluster, /later was created/)).not.toEqual([]);
  crash(cluster);
  await cluster.start();
  expect(logged(cluster, /was created/)).toEqual([]);
});

test('a sole replica that has silently lost synced records downloads them from its backup', async () => {
  await using cluster = await startWithRecords(1);
  await cluster.backedUp();
  const segment = segmentOf(cluster, 1);
  const checkpoint = `${cluster.node().config.metadataLogDir}/recovery-point-offset-checkpoint`;
  crash(cluster);
  const disk = cluster.disk(1);
  disk.replaceFile(segment, disk.readFile(segment).subarray(0, 100));
  disk.replaceFile(checkpoint, Buffer.from('0\n0\n'));
  await cluster.start();
  expect(cluster.node().store.syncedEpoch.previous).toBeGreaterThan(0);
  expect(await cluster.consume('orders')).toEqual(values);
});

test('a restored snapshot of a syncing node is reported as a possible loss', async () => {
  await using cluster = await startWithRecords(1);
  crash(cluster);
  await cluster.recoverQuorum();
  await cluster.start();
  await eventually(() => logged(cluster, /may have lost/)).not.toEqual([]);
});

test('the replay of the journal uses the reserve of a full disk', async () => {
  await using cluster = await startWithRecords(1);
  await cluster.kafka.admin.createTopics({ wide: { partitions: 4 } });
  const reserved = `${cluster.node().config.metadataLogDir}/.reserve/1`;
  const producer = cluster.kafka.producer();
  for (const value of values)
    await Promise.all([0, 1, 2, 3].map((partition) => producer.send('wide', { partition, value })));
  crash(cluster);
  const disk = diskOf(cluster, 1);
  disk.fault = (operation, path) =>
    operation === 'open' && /wide-.*log$/.test(path) && disk.stat(reserved) !== undefined ? 'ENOSPC' : undefined;
  await cluster.start();
  expect(await cluster.consume('wide')).toHaveLength(20);
  expect(logged(cluster, /replaying the journal/).length).toBeGreaterThan(1);
});

test('a deletion survives a crash although the disk had no space for its checkpoint', async () => {
  await using cluster = await startWithRecords(1);
  await cluster.kafka.admin.createTopics({ local: { partitions: 1, config: { 'remote.storage.enable': false } } });
  await cluster.produce('local', values);
  diskOf(cluster, 1).fault = (operation, path) =>
    operation === 'write' && path.includes('log-start-offset-checkpoint') ? 'ENOSPC' : undefined;
  await cluster.kafka.admin.deleteRecords({ orders: { 0: 3 }, local: { 0: 3 } });
  crash(cluster);
  await cluster.start();
  for (const topic of ['orders', 'local']) expect(await cluster.consume(topic), topic).toEqual(values.slice(3));
});

test('a node with corrupt metadata prints a remedy that works', async () => {
  await using cluster = await startWithRecords(3);
  const disk = diskOf(cluster, 1);
  const segment = segmentOf(cluster, 1, '__cluster_metadata');
  const directory = segment.slice(0, segment.lastIndexOf('/'));
  const flipBit = (): void => disk.flipBit(segment, { position: 65, bit: 0 });
  const garble = (name: string) => (): void => disk.replaceFile(`${directory}/${name}`, Buffer.from('garbage'));
  for (const [stop, corrupt] of [
    ['kill', flipBit],
    ['stop', flipBit],
    ['stop', garble('quorum-state')],
    ['stop', garble('00000000000000000002-0000000001.checkpoint')],
  ] as const) {
    await cluster.node(1).store.checkpoint();
    await cluster[stop](1);
    corrupt();
    const message = await cluster.start(1).catch(String);
    expect(message).toContain(`move ${directory} out of its log directory`);
    expect(message).not.toContain('accept-loss');
    disk.removeDirectory(directory);
    await cluster.start(1);
    await eventually(() => cluster.partition('orders')?.isr).toHaveLength(3);
  }
  expect([await cluster.consume('orders'), cluster.strayRecords(1)]).toEqual([values, 0]);
});
