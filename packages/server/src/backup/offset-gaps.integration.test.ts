/** Tests that replication, tiering and the backup tell skipped offsets from removed records. */
import { must } from '@tidelog/base';
import { gapBatches, sparseBatch } from '@tidelog/protocol/testing';
import { MemoryBucket, verifyBackup } from '@tidelog/remote';
import { produceBatches } from '@tidelog/testing/internal';
import { expect, test } from 'vitest';
import { BackedUpCluster, clock, eventually, smallSegments } from '../testing/backed-up-cluster.ts';

const gaps = { 'message.offset.gaps.enable': true };
const start = 5e9;

const logOn = (cluster: BackedUpCluster, id = 1) => must(cluster.node(id).broker?.broker.replicas.get('copy', 0)?.log);

/** Appends 1,000 offsets that end in a gap. The records are at 100 and 499. */
function append({ kafka }: BackedUpCluster, first: string, second: string): Promise<void> {
  const batch = sparseBatch({ 100: first, 499: second }, { timestamp: Math.floor(clock.wall()) });
  return produceBatches(kafka, 'copy', [batch, ...gapBatches(500)]);
}

/** Returns the offsets of the records and then the end offset, all relative to `start`. */
async function offsetsOf({ kafka }: BackedUpCluster, topic = 'copy'): Promise<number[]> {
  await using consumer = kafka.consumer({ topics: [topic], stopAtEnd: true });
  const offsets = await Array.fromAsync(consumer, ({ offset }) => offset);
  const ends = await kafka.admin.listOffsets({ [topic]: { 0: 'latest' } });
  return [...offsets, must(ends[topic]?.[0])].map((offset) => offset - start);
}

async function startCopy(config: Record<string, string | number | boolean>, size = 1): Promise<BackedUpCluster> {
  const settings = { 'log.cleaner.backoff.ms': 100, 'remote.compacted.upload.interval.ms': 1000 };
  const cluster = await BackedUpCluster.start(new MemoryBucket(), size, settings);
  await cluster.kafka.admin.createTopics({ copy: { assignment: [cluster.ids], config: { ...gaps, ...config } } });
  await produceBatches(cluster.kafka, 'copy', gapBatches(start));
  return cluster;
}

async function upload(cluster: BackedUpCluster): Promise<void> {
  const log = logOn(cluster);
  await eventually(() => (log.roll(), log.tier.remote?.endOffset)).toBe(log.logEndOffset);
}

async function expectRestored(cluster: BackedUpCluster, offsets: number[]): Promise<void> {
  await cluster.backedUp();
  expect(await cluster.restoreTopic('copy', { newName: 'again' })).toBe('');
  expect(await offsetsOf(cluster, 'again')).toEqual(offsets);
  cluster.kill();
  expect(await verifyBackup(cluster.bucket)).toMatchObject({ damage: [] });
  await using restored = await BackedUpCluster.restore(cluster.bucket);
  expect(await offsetsOf(restored)).toEqual(offsets);
  expect(restored.lines.filter(({ level }) => level === 'error')).toEqual([]);
}

test('a follower keeps its log at a gap, also after the setting is removed', async () => {
  await using cluster = await startCopy({ 'remote.storage.enable': false }, 3);
  await append(cluster, 'a', 'b');
  await cluster.stop(2);
  await append(cluster, 'c', 'd');
  await cluster.kafka.admin.alterConfig({ topic: 'copy' }, { 'message.offset.gaps.enable': null });
  await cluster.start(2);
  await eventually(() => cluster.partition('copy')?.isr).toHaveLength(3);
  await cluster.stop(1);
  expect(await offsetsOf(cluster)).toEqual([100, 499, 1100, 1499, 2000]);
  expect(cluster.ids.map((id) => cluster.strayRecords(id))).toEqual([0, 0, 0]);
  expect(cluster.lines.filter(({ message }) => message.includes('has compacted'))).toEqual([]);
});

test('a follower can start inside a gap batch', async () => {
  await using cluster = await startCopy({ 'remote.storage.enable': false }, 3);
  await cluster.stop(2);
  await append(cluster, 'a', 'b');
  await append(cluster, 'c', 'd');
  await cluster.kafka.admin.deleteRecords({ copy: { 0: start + 700 } });
  await cluster.start(2);
  await eventually(() => cluster.partition('copy')?.isr).toHaveLength(3);
  await cluster.stop(1);
  expect(await offsetsOf(cluster)).toEqual([1100, 1499, 2000]);
  expect(logOn(cluster, 2).logStartOffset).toBe(start + 700);
});

test('a tiered log is read, searched, trimmed and restored with its offsets', async () => {
  await using cluster = await startCopy({ ...smallSegments, 'local.retention.bytes': 0 });
  const { admin } = cluster.kafka;
  await append(cluster, 'a', 'b');
  await upload(cluster);
  await eventually(() => logOn(cluster).localLogStartOffset).toBe(start + 1000);
  expect(await offsetsOf(cluster)).toEqual([100, 499, 1000]);
  for (const spec of [new Date(0), 'max-timestamp'] as const)
    expect(await admin.listOffsets({ copy: { 0: spec } })).toEqual({ copy: { 0: start + 100 } });
  await admin.deleteRecords({ copy: { 0: start - 7 } });
  await append(cluster, 'c', 'd');
  await expectRestored(cluster, [100, 499, 1100, 1499, 2000]);
});

test('a log that starts inside a gap is restored from its tail', async () => {
  await using cluster = await startCopy({});
  await cluster.kafka.admin.deleteRecords({ copy: { 0: start - 7 } });
  await append(cluster, 'a', 'b');
  await expectRestored(cluster, [100, 499, 1000]);
});

test('the backup of a compacted log appends a segment with gaps, and is restored after compaction', async () => {
  const config = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': 0, 'min.compaction.lag.ms': 1e9 };
  await using cluster = await startCopy(config);
  await append(cluster, 'a', 'b=0');
  await upload(cluster);
  const uploads = (): string[] => cluster.keys('segment').filter((key) => key.includes(logOn(cluster).topicId));
  const before = uploads();
  await append(cluster, 'b=1', 'c');
  await upload(cluster);
  expect(uploads().filter((key) => !before.includes(key))).toHaveLength(1);

  await cluster.kafka.admin.alterConfig({ topic: 'copy' }, { 'min.compaction.lag.ms': 0 });
  const log = logOn(cluster);
  await eventually(() => log.cleanPoint).toBe(log.logEndOffset);
  await eventually(() => log.tier.remote?.sizeInBytes).toBe(log.sizeInBytes);
  await expectRestored(cluster, [100, 1100, 1499, 2000]);
});

test.for([true, false])(
  'lookups by time skip segments of gaps, and retention deletes them: tiered %s',
  async (tiered) => {
    await using cluster = await startCopy({ 'remote.storage.enable': tiered });
    const { admin } = cluster.kafka;
    await append(cluster, 'a', 'b');
    for (const spec of [new Date(0), 'max-timestamp'] as const)
      expect(await admin.listOffsets({ copy: { 0: spec } })).toEqual({ copy: { 0: start + 100 } });
    await admin.alterConfig({ topic: 'copy' }, { 'retention.ms': 100 });
    await eventually(() => logOn(cluster).logStartOffset).toBe(start + 1000);
  },
);
