/** Follows docs/operate/troubleshooting-storage.md#accepting-a-loss for each kind of loss in the last copy. */
import { BucketError, Chunks, DiskError, must } from '@tidelog/base';
import { batchesOf, DescribeNode } from '@tidelog/protocol';
import { MemoryBucket, verifyBackup } from '@tidelog/remote';
import { describe, expect, test } from 'vitest';
import { BackedUpCluster, clock, eventually, numbers, smallSegments } from '../testing/backed-up-cluster.ts';

/** Each segment has four records. */
const config = { 'internal.segment.bytes': 300 };
const nothingLost = 'found no lost records';

const logOf = (cluster: BackedUpCluster) => must(cluster.node().broker?.broker.replicas.get('orders', 0)?.log);
const without = (from: number, to: number): string[] => [...numbers(0, from), ...numbers(to, 14)];

async function healthOf(cluster: BackedUpCluster): Promise<unknown> {
  return JSON.parse(String((await cluster.send(DescribeNode, { includeHealthReport: true })).healthReport));
}

/** Returns the new content of a segment file, or undefined to remove it. `at` has the position of each batch. */
type Damage = (bytes: Buffer, at: readonly number[]) => Buffer | undefined;

const remove: Damage = () => undefined;
const overwrite =
  (batch: number, byte: number, value = 0x7f): Damage =>
  (bytes, at) => {
    const position = must(at[batch]) + byte;
    return bytes.fill(value, position, position + 1);
  };

async function restartWith(cluster: BackedUpCluster, segment: number, damage: Damage): Promise<void> {
  const { path } = must(logOf(cluster).segments()[segment]);
  const disk = cluster.disk(1);
  await cluster.stop(1);
  const bytes = Buffer.from(disk.readFile(path));
  const content = damage(
    bytes,
    Array.from(batchesOf(Chunks.of(bytes)), ({ position }) => position),
  );
  if (content === undefined) disk.remove(path);
  else disk.replaceFile(path, content);
  await cluster.start(1);
}

describe('without a backup', () => {
  async function start(replicas: number[], topicConfig = {}): Promise<BackedUpCluster> {
    const settings = { 'min.insync.replicas': 1, 'remote.storage.url': undefined, 'log.cleaner.enable': false };
    const cluster = await BackedUpCluster.create(new MemoryBucket(), replicas.length, settings);
    cluster.voters = [1];
    await cluster.start();
    await cluster.kafka.admin.createTopics({ orders: { assignment: [replicas], config: topicConfig } });
    return cluster;
  }

  test.each<[string, number, Damage, number, number, number]>([
    ['a missing first segment', 0, remove, 0, 4, 0],
    ['a missing segment', 1, remove, 4, 8, 0],
    ['a missing last segment', 3, remove, 12, 14, 0],
    ['a corrupt record', 1, overwrite(1, 65), 5, 6, 1],
    ['a corrupt batch length', 1, overwrite(0, 9), 4, 5, 1],
    ['a corrupt base offset', 1, overwrite(1, 7, 7), 5, 6, 1],
    ['a corrupt leader epoch', 1, overwrite(1, 14), 5, 6, 1],
    ['a truncated segment', 1, (bytes) => bytes.subarray(0, -5), 7, 8, 1],
    ['a truncated last segment', 3, (bytes) => bytes.subarray(0, 5), 12, 14, 1],
  ])('a compacted topic with %s keeps all other records', async (_, segment, damage, from, to, strays) => {
    await using cluster = await start([1], { ...config, 'cleanup.policy': 'compact' });
    await cluster.produce('orders', numbers(0, 14));
    await restartWith(cluster, segment, damage);
    const loss = { repair: 'salvage', losses: [{ from, to }] };
    expect(await cluster.acceptLoss('orders', 0, { isDryRun: true })).toMatchObject(loss);
    expect(await cluster.acceptLoss('orders')).toMatchObject(loss);
    expect(await cluster.consume('orders')).toEqual(without(from, to));

    cluster.kill();
    await cluster.start();
    await cluster.produce('orders', ['new']);
    expect(await cluster.consume('orders')).toEqual([...without(from, to), 'new']);
    expect(logOf(cluster).logEndOffset).toBe(15);
    await expect(cluster.acceptLoss('orders')).rejects.toThrow(nothingLost);
    const names = cluster.disk(1).list(logOf(cluster).path.replace('/orders-0', ''));
    expect(names.filter((name) => name.endsWith('-stray'))).toHaveLength(strays);
  });

  test('aborted records stay hidden although their marker is lost and another transaction is open', async () => {
    await using cluster = await start([1]);
    await using outer = cluster.kafka.producer({ transactionalId: 'outer' });
    await using inner = cluster.kafka.producer({ transactionalId: 'inner' });
    const abort = async (producer: typeof outer, before = async () => {}): Promise<void> => {
      const aborted = producer.transaction(async (transaction) => {
        await transaction.send('orders', { value: 'aborted' });
        await before();
        await transaction.send('orders', { value: 'aborted' });
        throw new Error('abort');
      });
      await expect(aborted).rejects.toThrow('abort');
    };
    await abort(outer, async () => {
      await abort(inner);
      await eventually(() => logOf(cluster).logEndOffset).toBe(4);
      await cluster.produce('orders', ['replaced by a marker']);
      logOf(cluster).roll();
    });
    await inner.transaction((transaction) => transaction.send('orders', { value: 'committed' }));
    await eventually(() => logOf(cluster).lastStableOffset).toBe(9);
    await restartWith(cluster, 0, overwrite(3, 65));
    expect(await cluster.acceptLoss('orders')).toMatchObject({
      losses: [{ from: 3, to: 5 }],
      abortedTransactions: [{ firstOffset: 0 }, { firstOffset: 1 }],
    });
    expect(await cluster.consume('orders')).toEqual(['committed']);
  });

  test.each([
    ['a corrupt batch', overwrite(0, 65)],
    ['a missing segment', remove],
  ])('a transaction that commits after %s stays committed', async (_, damage) => {
    await using cluster = await start([1]);
    await using producer = cluster.kafka.producer({ transactionalId: 'writer' });
    await producer.transaction(async (transaction) => {
      await transaction.send('orders', { value: 'before' });
      logOf(cluster).roll();
      await cluster.produce('orders', ['lost']);
      logOf(cluster).roll();
      await transaction.send('orders', { value: 'after' });
    });
    await eventually(() => logOf(cluster).lastStableOffset).toBe(4);
    await restartWith(cluster, 1, damage);
    expect(await cluster.acceptLoss('orders')).toMatchObject({ losses: [{ from: 1, to: 2 }], abortedTransactions: [] });
    expect(await cluster.consume('orders')).toEqual(['before', 'after']);
  });

  test('only --force discards the records of a replica that is down or has some of them', async () => {
    await using cluster = await start([1, 2], config);
    await cluster.produce('orders', numbers(0, 6));
    await cluster.stop(2);
    await cluster.produce('orders', numbers(6, 14));
    await restartWith(cluster, 1, remove);
    await eventually(() => healthOf(cluster)).toMatchObject({ corruptReplicas: ['orders-0'] });
    await expect(cluster.acceptLoss('orders')).rejects.toThrow('broker 2 is down');
    await cluster.start(2);
    await expect(cluster.acceptLoss('orders')).rejects.toThrow('broker 2 still has the offsets 4 to 5');

    await cluster.acceptLoss('orders', 0, { isForced: true });
    await eventually(() => cluster.partition('orders')?.isr).toHaveLength(2);
    expect(await cluster.consume('orders')).toEqual(without(4, 8));
    expect(cluster.strayRecords(2)).toBe(6);
    await eventually(() => healthOf(cluster)).toMatchObject({ corruptReplicas: [] });
  });
});

describe('with a backup', () => {
  async function start(topicConfig: Record<string, number | string>): Promise<BackedUpCluster> {
    const cluster = await BackedUpCluster.start(new MemoryBucket());
    await cluster.kafka.admin.createTopics({ orders: { config: topicConfig } });
    await cluster.produce('orders', numbers(0, 14));
    await eventually(() => cluster.partition('orders')?.remote?.endOffset).toBe(12);
    await cluster.backedUp();
    return cluster;
  }

  function denyAccess({ bucket }: BackedUpCluster): void {
    bucket.intercept = ({ key }) => Promise.reject(new BucketError('denied', key, 'no access'));
  }

  test.each<[string, string, number, Damage, number]>([
    ['delete', 'a hole', 1, remove, 14],
    ['delete', 'a hole across the end of the backup', 3, remove, 16],
    ['delete', 'a truncated segment', 1, (bytes) => bytes.subarray(0, -5), 14],
    ['compact', 'no first segment', 0, remove, 14],
  ])('a %s topic with %s loses only what the backup lacks too', async (policy, _, segment, damage, to) => {
    await using cluster = await start({ ...config, 'cleanup.policy': policy, 'min.compaction.lag.ms': 3_600_000 });
    denyAccess(cluster);
    await cluster.produce('orders', numbers(14, 24));
    await restartWith(cluster, segment, damage);
    cluster.bucket.intercept = undefined;
    await eventually(() => cluster.acceptLoss('orders')).toMatchObject({ losses: to > 14 ? [{ from: 14, to }] : [] });
    await cluster.produce('orders', ['new']);
    expect(await cluster.consume('orders')).toEqual([...numbers(0, 14), ...numbers(to, 24), 'new']);
    expect(logOf(cluster).logEndOffset).toBe(25);
  });

  test('a repair of the oldest segment frees the backed-up segments first, and can be repeated', async () => {
    await using cluster = await start({ ...config, 'cleanup.policy': 'compact', 'min.compaction.lag.ms': 3_600_000 });
    denyAccess(cluster);
    await cluster.produce('orders', numbers(14, 24));
    await restartWith(cluster, 0, remove);
    cluster.bucket.intercept = undefined;
    await eventually(() => cluster.acceptLoss('orders', 0, { isDryRun: true })).toMatchObject({ losses: [] });
    const disk = cluster.disk(1);
    const rename = disk.rename.bind(disk);
    disk.rename = (from, to) => {
      if (to.endsWith('salvaged')) throw new DiskError('EIO', from);
      rename(from, to);
    };
    await expect(cluster.acceptLoss('orders')).rejects.toThrow('EIO');
    disk.rename = rename;
    cluster.kill();
    await cluster.start();
    await eventually(() => cluster.acceptLoss('orders')).toMatchObject({ losses: [] });
    expect([await cluster.consume('orders'), cluster.strayRecords(1)]).toEqual([numbers(0, 24), 4]);
  });

  test('a deleted key stays deleted although only the backup has its tombstone', async () => {
    await using cluster = await BackedUpCluster.start(new MemoryBucket(), 1, { 'log.cleaner.backoff.ms': 3_600_000 });
    const compacted = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': 0, 'delete.retention.ms': 0 };
    await cluster.kafka.admin.createTopics({ orders: { config: compacted } });
    await using producer = cluster.kafka.producer({ idempotent: false });
    const rollAndClean = async (): Promise<void> => {
      const log = logOf(cluster);
      const { cleaner } = cluster.node().store;
      await eventually(() => (log.roll(), cluster.partition('orders')?.remote?.endOffset)).toBe(log.logEndOffset);
      await eventually(async () => (await cleaner.cleanFilthiest(), log.cleanPoint)).toBe(log.logEndOffset);
    };
    for (const key of 'xabc') await producer.send('orders', { key, value: key });
    await producer.send('orders', { key: 'a', value: null });
    for (const key of 'def') {
      await producer.send('orders', { key, value: key });
      await rollAndClean();
    }
    await restartWith(cluster, 0, overwrite(1, 65));
    await cluster.backedUp();
    expect((await cluster.acceptLoss('orders')).losses).toEqual([]);
    expect((await cluster.consume('orders')).join()).toBe('x,a,b,c,null,d,e,f');
    await rollAndClean();
    expect(await cluster.consume('orders')).not.toContain('a');
  });

  test.each([3, 7])('startup completes a repair that was interrupted at rename %i', async (step) => {
    await using cluster = await start({ ...config, 'cleanup.policy': 'compact', 'min.compaction.lag.ms': 3_600_000 });
    denyAccess(cluster);
    await cluster.produce('orders', numbers(14, 24));
    await restartWith(cluster, 1, remove);
    cluster.bucket.intercept = undefined;
    await eventually(() => cluster.acceptLoss('orders', 0, { isDryRun: true })).toMatchObject({ losses: [] });
    const disk = cluster.disk(1);
    const rename = disk.rename.bind(disk);
    let renames = 0;
    disk.rename = (from, to) => {
      if (/salvaged|stray/.test(from + to) && ++renames === step) throw new DiskError('EIO', from);
      rename(from, to);
    };
    await expect(cluster.acceptLoss('orders')).rejects.toThrow('EIO');
    cluster.kill();
    await cluster.start();
    expect(await cluster.consume('orders')).toEqual(numbers(0, 24));
    expect(cluster.strayRecords(1)).toBe(12);
  });

  test.each([
    { topicConfig: smallSegments, localStart: 12 },
    { topicConfig: config, localStart: 0 },
  ])('the backup resumes at offset $localStart after the loss of a manifest', async ({ topicConfig, localStart }) => {
    await using cluster = await start(topicConfig);
    const { objects } = cluster.bucket;
    await eventually(() => logOf(cluster).localLogStartOffset).toBe(localStart);
    const { manifest } = must(cluster.partition('orders')?.remote);
    await cluster.stop(1);
    for (const key of [manifest, `${manifest}.copy`]) objects.delete(key);
    await cluster.start();
    if (localStart > 0)
      await eventually(() => cluster.acceptLoss('orders')).toMatchObject({ losses: [{ from: 0, to: 12 }] });
    await eventually(() => cluster.partition('orders')?.remote?.manifest).not.toBe(manifest);
    await cluster.produce('orders', numbers(14, 18));
    await eventually(() => cluster.partition('orders')?.remote?.endOffset).toBe(16);
    await cluster.backedUp();
    cluster.kill();
    await using restored = await BackedUpCluster.restore(cluster.bucket);
    expect(await restored.consume('orders')).toEqual(numbers(localStart, 18));
  });

  test('a producer loses nothing while a corrupt batch is replaced from the backup', async () => {
    await using cluster = await start(config);
    await restartWith(cluster, 1, overwrite(1, 65));
    await cluster.backedUp();
    await using producer = cluster.kafka.producer();
    const send = (from: number, to: number) =>
      Array.fromAsync(numbers(from, to), (value) => producer.send('orders', { value }));
    await send(14, 16);
    const [{ losses }] = await Promise.all([cluster.acceptLoss('orders'), send(16, 40)]);
    await send(40, 41);
    expect(losses).toEqual([]);
    expect(await cluster.consume('orders')).toEqual(numbers(0, 41));
  });

  test('a log with a hole is not backed up until its loss is accepted', async () => {
    await using cluster = await BackedUpCluster.start(new MemoryBucket());
    const { admin } = cluster.kafka;
    await admin.createTopics({ orders: { config: { ...smallSegments, 'remote.storage.enable': false } } });
    await cluster.produce('orders', numbers(0, 14));
    await restartWith(cluster, 1, remove);
    expect(await cluster.consume('orders')).toEqual(without(4, 8));
    await admin.alterConfig({ topic: 'orders' }, { 'remote.storage.enable': true });
    const enabledAt = clock.wall();
    await eventually(() => clock.wall()).toBeGreaterThan(enabledAt + 2000);
    expect([...cluster.keys('segment'), ...cluster.keys('tail')]).toEqual([]);
    expect(await cluster.acceptLoss('orders')).toMatchObject({ losses: [{ from: 4, to: 8 }] });
    await cluster.backedUp();
    cluster.kill();
    await using restored = await BackedUpCluster.restore(cluster.bucket);
    expect(await restored.consume('orders')).toEqual(without(4, 8));
  });

  test('an aborted record does not supersede a committed one while its marker is only in the backup', async () => {
    await using cluster = await BackedUpCluster.start(new MemoryBucket(), 1, { 'log.cleaner.backoff.ms': 3_600_000 });
    const compacted = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': 0 };
    await cluster.kafka.admin.createTopics({ orders: { config: compacted } });
    const rollAt = async (offset: number): Promise<void> => {
      await eventually(() => logOf(cluster).logEndOffset).toBe(offset);
      await eventually(() => (logOf(cluster).roll(), logOf(cluster).activeSegmentOffset)).toBe(offset);
    };
    await cluster.produce('orders', ['a']);
    await using producer = cluster.kafka.producer({ transactionalId: 'writer' });
    const aborted = producer.transaction(async (transaction) => {
      await transaction.send('orders', { key: 'a', value: 'aborted' });
      await rollAt(2);
      throw new Error('abort');
    });
    await expect(aborted).rejects.toThrow('abort');
    await rollAt(3);
    await eventually(() => cluster.partition('orders')?.remote?.endOffset).toBe(3);
    await cluster.backedUp();
    denyAccess(cluster);
    await cluster.produce('orders', ['b']);
    await restartWith(cluster, 1, remove);
    await cluster.node().store.cleaner.cleanFilthiest();
    cluster.bucket.intercept = undefined;
    await eventually(() => cluster.acceptLoss('orders')).toMatchObject({ losses: [] });
    expect(await cluster.consume('orders')).toEqual(['a', 'b']);
  });

  test('a restored topic inherits the accepted losses', async () => {
    await using cluster = await start(smallSegments);
    await eventually(() => logOf(cluster).localLogStartOffset).toBe(12);
    cluster.bucket.objects.delete(must(cluster.keys('segment')[1]));
    await cluster.acceptLoss('orders');
    expect(await cluster.restoreTopic('orders', { newName: 'copy' })).toBe('');
    await eventually(() => cluster.consume('copy')).toEqual(without(4, 8));
  });

  test('an accepted object is skipped, even after a restore, but the next lost one is reported', async () => {
    await using cluster = await start(smallSegments);
    const { bucket } = cluster;
    const [first = '', second = ''] = cluster.keys('segment');
    await eventually(() => logOf(cluster).localLogStartOffset).toBe(12);
    bucket.objects.delete(second);
    const values = cluster.consume('orders');
    await eventually(() => healthOf(cluster)).toMatchObject({ remote: { partitionsWithLoss: ['orders-0'] } });
    expect(await cluster.acceptLoss('orders')).toMatchObject({ repair: 'skip', losses: [{ from: 4, to: 8 }] });
    expect(await values).toEqual(without(4, 8));
    await eventually(() => healthOf(cluster)).toMatchObject({ remote: { lostObjects: 0, partitionsWithLoss: [] } });
    await cluster.backedUp();
    cluster.kill();

    bucket.objects.delete(first);
    expect((await verifyBackup(bucket))?.damage).toMatchObject([{ key: first }]);
    await using restored = await BackedUpCluster.restore(bucket);
    const rest = restored.consume('orders');
    await eventually(() => JSON.stringify(restored.lines)).toContain('fail with KAFKA_STORAGE_ERROR');
    expect((await restored.acceptLoss('orders')).losses).toEqual([{ from: 0, to: 4 }]);
    expect(await rest).toEqual(without(0, 8));
  });

  test('an object is not lost while the leader has its records', async () => {
    await using cluster = await start(config);
    cluster.bucket.objects.delete(must(cluster.keys('segment')[0]));
    await expect(cluster.acceptLoss('orders')).rejects.toThrow(nothingLost);
  });

  test('the backup resumes in an empty prefix once the loss of the tiered records is accepted', async () => {
    await using cluster = await start(smallSegments);
    await eventually(() => logOf(cluster).localLogStartOffset).toBe(12);
    await cluster.stop(1);
    cluster.bucket.objects.clear();
    await cluster.start();
    await expect(cluster.acceptLoss('orders')).rejects.toThrow("does not contain this cluster's backup");
    expect(await cluster.promote({ isForced: true })).toBe('');
    await eventually(() => cluster.acceptLoss('orders')).toMatchObject({ losses: [{ from: 0, to: 12 }] });
    expect(await cluster.consume('orders')).toEqual(without(0, 12));
    await cluster.backedUp();
  });
});
