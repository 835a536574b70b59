/** Tests compacted logs whose cleaner has passed the end of the backup. */
import { dirname } from 'node:path';
import type { NodeSettings } from '@tidelog/config';
import { BucketError, Chunks, must, StateLimit } from '@tidelog/base';
import { pause } from '@tidelog/base/testing';
import { batchesOf, buildBatch, ErrorCode, Fetch } from '@tidelog/protocol';
import { sparseBatch } from '@tidelog/protocol/testing';
import { MemoryBucket } from '@tidelog/remote';
import { produceBatches } from '@tidelog/testing/internal';
import { expect, test, vi } from 'vitest';
import { BackedUpCluster, clock, eventually, numbers } from '../testing/backed-up-cluster.ts';

const compacted = {
  'cleanup.policy': 'compact',
  'delete.retention.ms': 0,
  'min.cleanable.dirty.ratio': 0,
  'min.insync.replicas': 1,
  'unclean.leader.election.enable': true,
};

const replicaOn = (cluster: BackedUpCluster, id: number, topic = 'table') =>
  cluster.node(id).broker?.broker.replicas.get(topic, 0);
type Replica = NonNullable<ReturnType<typeof replicaOn>>;
const logOn = (cluster: BackedUpCluster, id: number, topic?: string) => must(replicaOn(cluster, id, topic)?.log);

/** By default, node 1 is the controller, so that the other nodes can be stopped. */
async function start(replicas: number[], voters = [1], overrides: NodeSettings = {}): Promise<BackedUpCluster> {
  const settings = {
    'offsets.topic.replication.factor': 1,
    'transaction.state.log.replication.factor': 1,
    'transaction.state.log.min.isr': 1,
    'log.cleaner.backoff.ms': 3_600_000,
    ...overrides,
  };
  const cluster = await BackedUpCluster.create(new MemoryBucket(), Math.max(...replicas), settings);
  cluster.voters = voters;
  await cluster.start();
  await cluster.kafka.admin.createTopics({ table: { assignment: [replicas], config: compacted } });
  await cluster.backedUp();
  return cluster;
}

/** Sends each entry in its own batch. An entry is `key=value`, or only `key` for a tombstone. */
async function put(cluster: BackedUpCluster, ...entries: string[]): Promise<void> {
  // The cleaner would keep the last batch of each idempotent producer.
  await using producer = cluster.kafka.producer({ idempotent: false });
  for (const entry of entries) await producer.send('table', { key: entry[0], value: entry.length > 1 ? entry : null });
}

function denyWrites({ bucket }: BackedUpCluster, keys: RegExp | undefined): void {
  bucket.intercept = ({ operation, key }) => {
    if (operation === 'put' && keys?.test(key) === true) throw new BucketError('denied', key, 'no access');
  };
}

async function setCopyDisable(cluster: BackedUpCluster, id: number, isDisabled: boolean): Promise<void> {
  await cluster.kafka.admin.alterConfig({ topic: 'table' }, { 'remote.log.copy.disable': isDisabled });
  await eventually(() => logOn(cluster, id).config.remoteLogCopyDisable).toBe(isDisabled);
}

/** Compacts the whole log. The node appears to be nearly full, so that the cleaner does not wait for uploads. */
async function compact(cluster: BackedUpCluster, id: number, topic?: string): Promise<void> {
  using _isNearlyFull = vi.spyOn(StateLimit.prototype, 'isNearlyFull').mockReturnValue(true);
  const log = logOn(cluster, id, topic);
  const { cleaner } = cluster.node(id).store;
  // The coordinator writes a transaction's marker after it has responded to EndTxn.
  await eventually(() => log.lastStableOffset === log.logEndOffset).toBe(true);
  await eventually(() => (log.roll(), log.activeSegmentOffset)).toBe(log.logEndOffset);
  await eventually(async () => (await cleaner.cleanFilthiest(), log.cleanPoint)).toBe(log.logEndOffset);
}

/** Kills the node. Its log must then derive the leader epochs from its batches, as a new copy does. */
function killWithoutEpochFile(cluster: BackedUpCluster, id: number): void {
  const { path } = logOn(cluster, id);
  cluster.kill(id);
  cluster.disk(id).remove(`${path}/leader-epoch-checkpoint`);
}

/** Returns the base offsets of the batches that a consumer fetches from node 1 at offset 0. */
async function fetchBaseOffsets(cluster: BackedUpCluster): Promise<number[]> {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }];
  const topics = [{ topicId: logOn(cluster, 1).topicId, partitions }];
  const { responses } = await cluster.send(Fetch, { maxWaitMs: 10_000, minBytes: 1, topics });
  return Array.from(batchesOf(must(responses[0]?.partitions[0]?.records)), ({ header }) => header.baseOffset);
}

/** Replaces the leader with a replica that is outside the ISR. */
async function failOver(cluster: BackedUpCluster, from: number, to: number): Promise<void> {
  await cluster.stop(from);
  await cluster.start(to);
  await eventually(() => replicaOn(cluster, to)?.role).toBe('leader');
}

test.for(['compact', 'delete'])(
  'a log that has compacted the end of its backup keeps its records: %s',
  async (policy) => {
    await using cluster = await start([2]);
    await put(cluster, 'a=0', 'b=0');
    denyWrites(cluster, /^topics\//);
    cluster.kill(2);
    await cluster.start(2);
    await put(cluster, 'c=1', 'c=2');
    await cluster.backedUp();
    denyWrites(cluster, /./);
    await put(cluster, 'c=3', 'd=3');
    await setCopyDisable(cluster, 2, true);
    await compact(cluster, 2);
    await setCopyDisable(cluster, 2, false);
    await cluster.kafka.admin.alterConfig({ topic: 'table' }, { 'cleanup.policy': policy });
    await eventually(() => logOn(cluster, 2).config.cleanupPolicy).toEqual([policy]);
    killWithoutEpochFile(cluster, 2);
    await cluster.start(2);
    denyWrites(cluster, undefined);
    expect(await cluster.consume('table')).toEqual(['a=0', 'b=0', 'c=3', 'd=3']);
  },
);

test('a compacted log that has diverged below the end of the backup downloads it', async () => {
  await using cluster = await start([2, 3]);
  await put(cluster, 'a=0');
  await cluster.backedUp();
  await cluster.stop(3);
  denyWrites(cluster, /./);
  await put(cluster, 'b=2', 'b=2');
  await failOver(cluster, 2, 3);
  await put(cluster, 'c=3');
  // The log of broker 2 now ends in a higher leader epoch than the one with which the backup will end.
  await failOver(cluster, 3, 2);
  await put(cluster, 'd=2');
  await failOver(cluster, 2, 3);
  denyWrites(cluster, undefined);
  await cluster.backedUp();
  await failOver(cluster, 3, 2);
  expect(await cluster.consume('table')).toEqual(['a=0', 'c=3']);
});

/** Backs up `a=0` and `b=2` from broker 2. The stopped broker 3 has a diverged record that has superseded `a=0`. */
async function divergeAndCompact(cluster: BackedUpCluster): Promise<void> {
  await put(cluster, 'a=0');
  await cluster.backedUp();
  await cluster.stop(3);
  denyWrites(cluster, /./);
  await put(cluster, 'b=2');
  await failOver(cluster, 2, 3);
  await put(cluster, 'a=3');
  await setCopyDisable(cluster, 3, true);
  await compact(cluster, 3);
  await setCopyDisable(cluster, 3, false);
  await failOver(cluster, 3, 2);
  denyWrites(cluster, /^topics\//);
  await cluster.backedUp();
}

test('a download restores the records that the diverged ones had superseded', async () => {
  await using cluster = await start([2, 3]);
  await divergeAndCompact(cluster);
  await failOver(cluster, 2, 3);
  expect(await cluster.consume('table')).toEqual(['a=0', 'b=2']);
});

test.for(['segments', 'tails'])(
  'a key that is deleted while uploads are disabled is not restored: %s',
  async (place) => {
    await using cluster = await start([1]);
    if (place === 'tails') denyWrites(cluster, /^topics\//);
    await put(cluster, 'a=0', 'b=0');
    await cluster.backedUp();
    await setCopyDisable(cluster, 1, true);
    if (place === 'segments') await eventually(() => cluster.partition('table')?.remote?.endOffset).toBe(2);
    denyWrites(cluster, /^topics\//);
    for (const entry of ['a', 'c=1', 'c=2', 'c=3']) {
      await put(cluster, entry);
      await compact(cluster, 1);
    }
    await setCopyDisable(cluster, 1, false);
    await cluster.backedUp();
    cluster.kill();
    denyWrites(cluster, undefined);
    await using restored = await BackedUpCluster.restore(cluster.bucket);
    expect(await restored.consume('table')).toEqual(['a=0', 'b=0', 'null', 'c=3']);
  },
);

test('the last upload after remote.log.copy.disable keeps a record that a later transaction supersedes', async () => {
  await using cluster = await start([1]);
  const log = logOn(cluster, 1);
  const remoteEnd = () => cluster.partition('table')?.remote?.endOffset ?? 0;
  await put(cluster, 'b=0');
  await eventually(() => (log.roll(), remoteEnd())).toBe(1);
  denyWrites(cluster, /^topics\//);
  await put(cluster, 'a=0');
  await cluster.backedUp();
  await setCopyDisable(cluster, 1, true);
  await using producer = cluster.kafka.producer({ transactionalId: 'app' });
  await producer.transaction(async (transaction) => {
    await transaction.send('table', { key: 'a', value: 'a=1' });
    await eventually(() => (log.roll(), log.activeSegmentOffset)).toBe(3);
  });
  await eventually(() => logOn(cluster, 1).lastStableOffset).toBe(4);
  await cluster.backedUp();
  await cluster.node().store.cleaner.cleanFilthiest();
  // The attempt that is in flight may have been planned before the transaction's segment was sealed.
  const puts = vi.spyOn(cluster.bucket, 'put');
  const segmentKeys = () => new Set(puts.mock.calls.map(([key]) => key).filter((key) => key.startsWith('topics/')));
  await eventually(() => segmentKeys().size).toBeGreaterThan(1);
  denyWrites(cluster, undefined);
  await eventually(remoteEnd).toBeGreaterThan(1);
  await cluster.backedUp();
  cluster.kill();
  await using restored = await BackedUpCluster.restore(cluster.bucket);
  expect(await restored.consume('table')).toEqual(['b=0', 'a=0', 'a=1']);
});

test.for([true, false])('a transaction in an uploaded segment keeps its outcome (committed: %s)', async (isCommit) => {
  await using cluster = await start([2]);
  const log = logOn(cluster, 2);
  await put(cluster, 'a=0');
  await cluster.backedUp();
  denyWrites(cluster, /^tails\//);
  await using producer = cluster.kafka.producer({ transactionalId: 'app' });
  const outcome = producer.transaction(async (transaction) => {
    await transaction.send('table', { key: 'a', value: 'a=1' });
    await eventually(() => (log.roll(), log.activeSegmentOffset)).toBe(2);
    if (!isCommit) throw new Error('abort');
  });
  await (isCommit ? outcome : expect(outcome).rejects.toThrow('abort'));
  await eventually(() => cluster.partition('table')?.remote?.endOffset).toBe(2);
  cluster.kill(2);
  cluster.loseDisk(2);
  await cluster.start(2);
  await eventually(() => replicaOn(cluster, 2)?.role).toBe('leader');
  expect(await cluster.consume('table')).toEqual(isCommit ? ['a=0', 'a=1'] : ['a=0']);
});

/** Uploads the offsets below 65 in two steps. In between, the cleaner removes an aborted transaction. */
async function compactBetweenUploads(cluster: BackedUpCluster): Promise<void> {
  const remoteEnd = () => cluster.partition('table')?.remote?.endOffset;
  await cluster.kafka.admin.alterConfig({ topic: 'table' }, { 'internal.segment.bytes': 150 });
  await eventually(() => logOn(cluster, 2).config.segmentBytes).toBe(150);
  await cluster.produce('table', ['0']);
  await eventually(() => (logOn(cluster, 2).roll(), remoteEnd())).toBe(1);
  // Two batches fill a segment, and an upload step has 16 segments.
  denyWrites(cluster, /^tails\/|\/0+33-.*segment$/);
  await using producer = cluster.kafka.producer({ transactionalId: 'app' });
  const aborted = producer.transaction(async (transaction) => {
    await transaction.send('table', { key: 'a', value: 'x' });
    await cluster.produce('table', numbers(1, 64));
    throw new Error('abort');
  });
  await expect(aborted).rejects.toThrow('abort');
  await eventually(remoteEnd).toBe(33);
  for (const key of ['b', 'c']) {
    await producer.transaction((transaction) => transaction.send('table', { key, value: key }));
    await eventually(() => logOn(cluster, 2).producers.oldestOpen).toBeUndefined();
    await compact(cluster, 2);
  }
  denyWrites(cluster, /^tails\/|\/0+65-.*segment$/);
  await eventually(remoteEnd).toBe(65);
}

test('a transaction stays aborted if it was compacted between the uploads of its segments', async () => {
  await using cluster = await start([2]);
  await compactBetweenUploads(cluster);
  cluster.kill(2);
  cluster.loseDisk(2);
  await cluster.start(2);
  await eventually(() => replicaOn(cluster, 2)?.role).toBe('leader');
  expect(await cluster.consume('table')).toEqual(numbers(0, 64));
});

test('a fetch from a follower does not skip a lost segment that follows an empty batch', async () => {
  await using cluster = await start([2, 1], [2]);
  await cluster.kafka.admin.alterConfig({ topic: 'table' }, { 'internal.segment.bytes': 100 });
  await eventually(() => logOn(cluster, 1).config.segmentBytes).toBe(100);
  await put(cluster, 'a=0', 'b=0', 'a=1');
  await eventually(() => logOn(cluster, 1).highWatermark).toBe(3);
  await compact(cluster, 1);
  const { path } = must(logOn(cluster, 1).segments()[1]);
  const { degraded } = must(cluster.node().broker).broker.replicas;
  // Prolongs the time before the controller allows the follower to replace its log.
  using _delay = vi.spyOn(Object.getPrototypeOf(degraded), 'shouldReplace').mockReturnValue(false);
  await cluster.stop(1);
  cluster.disk(1).remove(path);
  await cluster.start(1);
  await eventually(() => [replicaOn(cluster, 1)?.role, replicaOn(cluster, 1)?.highWatermark]).toEqual(['follower', 3]);
  expect(await fetchBaseOffsets(cluster)).toEqual([0]);
});

/** Leaves an empty batch and the entry in two segments that are only in remote storage. */
async function tierAfterEmptyBatch(cluster: BackedUpCluster, entry: string): Promise<void> {
  const log = logOn(cluster, 1);
  const alter = (config: Record<string, string | number>) =>
    cluster.kafka.admin.alterConfig({ topic: 'table' }, config);
  denyWrites(cluster, /^topics\//);
  await put(cluster, 'a=0');
  await eventually(() => (log.roll(), log.activeSegmentOffset)).toBe(1);
  await put(cluster, entry);
  await alter({ 'internal.segment.bytes': 100 });
  await eventually(() => log.config.segmentBytes).toBe(100);
  await compact(cluster, 1);
  denyWrites(cluster, undefined);
  await eventually(() => log.tier.remote?.endOffset).toBe(2);
  await alter({ 'cleanup.policy': 'delete', 'local.retention.bytes': 0 });
  await eventually(() => log.localLogStartOffset).toBe(2);
}

test('a fetch skips the empty batches in remote storage', async () => {
  await using cluster = await start([1]);
  await tierAfterEmptyBatch(cluster, 'a=1');
  await eventually(() => fetchBaseOffsets(cluster)).toEqual([1]);
});

test('a consumer passes an empty batch that does not fit into the cache together with the next batch', async () => {
  await using cluster = await start([1], [1], { 'remote.fetch.cache.bytes': 1024 * 1024 });
  await tierAfterEmptyBatch(cluster, 'a='.padEnd(1020 * 1024, '1'));
  expect(await cluster.consume('table')).toHaveLength(1);
});

test('a new leader does not remove a record from the backup before its successor is there', async () => {
  await using cluster = await start([2]);
  await put(cluster, 'a=0');
  await cluster.backedUp();
  denyWrites(cluster, /./);
  await put(cluster, 'b=0');
  const log = logOn(cluster, 2);
  await eventually(() => (log.roll(), log.activeSegmentOffset)).toBe(2);
  await put(cluster, 'a=1');
  const { path, sizeInBytes } = must(log.segments()[0]);
  cluster.kill(2);
  // A follower has this log if its leader, which has other segments, has compacted the first record.
  cluster.disk(2).replaceFile(
    path,
    Buffer.from(
      cluster
        .disk(2)
        .readFile(path)
        .subarray(sizeInBytes / 2),
    ),
  );
  for (const name of cluster.disk(2).list(log.path))
    if (/index$|\.summary$/.test(name)) cluster.disk(2).remove(`${log.path}/${name}`);
  denyWrites(cluster, /^tails\//);
  await cluster.start(2);
  await eventually(() => cluster.partition('table')?.remote?.endOffset ?? 0).toBeGreaterThan(0);
  expect(cluster.partition('table')?.remote?.endOffset).toBe(3);
});

/** Stops broker 3 when it has copied the log of broker 2 up to `end`, and then stops broker 2. */
async function copyUpTo(cluster: BackedUpCluster, end: number, topic?: string): Promise<void> {
  const replicas: Replica = Object.getPrototypeOf(replicaOn(cluster, 2));
  using _stalls = vi.spyOn(replicas, 'hasDiskSpace', 'get').mockImplementation(function (this: Replica) {
    return this.localId !== 3 || this.nextOffset < end;
  });
  await cluster.start(3);
  await eventually(() => replicaOn(cluster, 3, topic)?.logEndOffset).toBe(end);
  await cluster.stop(3);
  await cluster.stop(2);
}

/** Backs up `a=0`, `b=0` and `c=0`. Broker 2 then has two more records, the last of which has superseded `a=0`. */
async function supersedeBeyondBackup(replicas: number[]): Promise<BackedUpCluster> {
  const cluster = await start(replicas, [1], { 'replica.fetch.max.bytes': 1 });
  await cluster.stop(3);
  denyWrites(cluster, /^topics\//);
  await put(cluster, 'a=0', 'b=0', 'c=0');
  await cluster.backedUp();
  denyWrites(cluster, /./);
  await put(cluster, 'd=0');
  if (replicas.includes(4)) await cluster.stop(4);
  await put(cluster, 'a=1');
  await compact(cluster, 2);
  return cluster;
}

test.for([2, 4])('a copy that ends at offset %i downloads the record that it has skipped', async (end) => {
  await using cluster = await supersedeBeyondBackup([2, 3]);
  await copyUpTo(cluster, end);
  denyWrites(cluster, /^topics\//);
  await cluster.start(3);
  await eventually(() => replicaOn(cluster, 3)?.role).toBe('leader');
  expect(await cluster.consume('table')).toEqual(['a=0', 'b=0', 'c=0']);
});

test('an unfinished copy starts over under a leader that lacks the superseding record', async () => {
  await using cluster = await supersedeBeyondBackup([2, 3, 4]);
  await copyUpTo(cluster, 4);
  await cluster.start(4);
  await eventually(() => replicaOn(cluster, 4)?.role).toBe('leader');
  await cluster.start(3);
  await eventually(() => cluster.partition('table')?.isr).toContain(3);
  await cluster.stop(4);
  expect(await cluster.consume('table')).toEqual(['a=0', 'b=0', 'c=0', 'd=0']);
});

test('a log that has lost the successor of a compacted record downloads that record', async () => {
  await using cluster = await start([2]);
  const log = logOn(cluster, 2);
  denyWrites(cluster, /^topics\//);
  await put(cluster, 'a=0', 'b=0');
  await cluster.backedUp();
  denyWrites(cluster, /./);
  await put(cluster, 'c=0');
  await eventually(() => (log.roll(), log.activeSegmentOffset)).toBe(3);
  await put(cluster, 'a=1');
  await cluster.kafka.admin.alterConfig({ topic: 'table' }, { 'internal.segment.bytes': 100 });
  await eventually(() => log.config.segmentBytes).toBe(100);
  await compact(cluster, 2);
  cluster.kill(2);
  // A power failure loses the records above the recovery point.
  cluster.disk(2).remove(`${dirname(log.path)}/recovery-point-offset-checkpoint`);
  for (const name of cluster.disk(2).list(log.path))
    if (/^0+[34]\./.test(name)) cluster.disk(2).remove(`${log.path}/${name}`);
  denyWrites(cluster, /^topics\//);
  await cluster.start(2);
  await eventually(() => replicaOn(cluster, 2)?.role).toBe('leader');
  expect(await cluster.consume('table')).toEqual(['a=0', 'b=0']);
  expect(cluster.strayRecords(2)).toBe(2);
});

test('a replacing upload has the successors of the skipped records, although tails have them too', async () => {
  await using cluster = await supersedeBeyondBackup([2, 3]);
  await cluster.kafka.admin.alterConfig({ topic: 'table' }, { 'internal.segment.bytes': 150 });
  await cluster.start(3);
  await eventually(() => cluster.partition('table')?.isr).toContain(3);
  denyWrites(cluster, /^topics\//);
  await cluster.backedUp();
  await cluster.stop(2);
  await eventually(() => replicaOn(cluster, 3)?.role).toBe('leader');
  denyWrites(cluster, undefined);
  await eventually(() => cluster.partition('table')?.remote?.endOffset ?? 0).toBeGreaterThan(0);
  expect(cluster.partition('table')?.remote?.endOffset).toBe(5);
});

test('a finished copy wins an unclean election while the bucket is down', async () => {
  await using cluster = await supersedeBeyondBackup([2, 3]);
  await cluster.start(3);
  await eventually(() => cluster.partition('table')?.isr).toContain(3);
  cluster.bucket.intercept = ({ key }) => {
    throw new BucketError('unavailable', key, 'outage');
  };
  await cluster.stop(3);
  await failOver(cluster, 2, 3);
  expect(await cluster.consume('table')).toEqual(['b=0', 'c=0', 'd=0', 'a=1']);
});

test('segments instead of tails follow a gap that may hide a tombstone', async () => {
  await using cluster = await start([1]);
  await put(cluster, 'a=0');
  await cluster.backedUp();
  denyWrites(cluster, /^topics\//);
  const log = logOn(cluster, 1);
  const batches = [3, 4].map((baseOffset) => {
    const records = [{ key: Buffer.from('b'), value: Buffer.from(`b=${baseOffset}`), timestamp: clock.wall() }];
    return Chunks.of(buildBatch({ baseOffset, partitionLeaderEpoch: 0, records }));
  });
  log.append(Chunks.join(batches), { origin: 'replication', leaderEpoch: 0, wallNow: clock.wall() });
  await eventually(() => log.highWatermark).toBe(5);
  const stored = cluster.keys('checkpoint').length;
  await eventually(() => cluster.keys('checkpoint').length).toBeGreaterThan(stored + 2);
  expect(cluster.keys('checkpoint').at(-1)).toContain('partial');
  denyWrites(cluster, undefined);
  await cluster.backedUp();
  expect(cluster.partition('table')?.remote?.endOffset).toBe(5);
});

test('a restore keeps a committed transaction after its lost tail is put back', async () => {
  await using cluster = await start([1]);
  const log = logOn(cluster, 1);
  await using producer = cluster.kafka.producer({ transactionalId: 'app' });
  await producer.transaction(async (transaction) => {
    await transaction.send('table', { key: 'a', value: 'a=0' });
    await eventually(() => (log.roll(), log.activeSegmentOffset)).toBe(1);
    await put(cluster, 'b=0');
    await cluster.backedUp();
    denyWrites(cluster, /^tails\//);
  });
  await eventually(() => cluster.partition('table')?.remote?.endOffset).toBe(1);
  const stored = cluster.keys('checkpoint').length;
  await eventually(() => cluster.keys('checkpoint').length).toBeGreaterThan(stored + 2);
  cluster.kill();
  denyWrites(cluster, undefined);
  await using restored = await BackedUpCluster.create(cluster.bucket);
  await restored.restore({ acceptsPartial: true });
  const { objects } = cluster.bucket;
  const [key, content] = must(
    objects.entries().find(([name, bytes]) => name.startsWith('tails/') && bytes.includes('b=0')),
  );
  objects.delete(key);
  await restored.start();
  await eventually(() => restored.lines.some(({ message }) => message.includes('Put the object back'))).toBe(true);
  objects.set(key, content);
  expect(await restored.consume('table')).toEqual(['a=0', 'b=0']);
});

const logged = (cluster: BackedUpCluster, text: string) =>
  eventually(() => cluster.lines.some(({ message }) => message.includes(text))).toBe(true);

/** Uploads one segment for each entry, and returns a function that denies the reads of the last one. */
async function uploadSegments(cluster: BackedUpCluster, ...entries: string[]): Promise<() => void> {
  const log = logOn(cluster, 2);
  for (const entry of entries) {
    await put(cluster, entry);
    await eventually(() => (log.roll(), cluster.partition('table')?.remote?.endOffset)).toBe(log.logEndOffset);
  }
  await cluster.backedUp();
  const { bucket } = cluster;
  const denied = cluster.keys('segment').filter((key) => bucket.objects.get(key)?.includes(must(entries.at(-1))));
  return () => {
    bucket.intercept = ({ key }) => {
      if (denied.includes(key)) throw new BucketError('denied', key, 'no access');
    };
  };
}

test('tiering cannot be disabled while a replica downloads the compacted log that it has discarded', async () => {
  await using cluster = await start([2, 3]);
  await uploadSegments(cluster, 'a=0');
  const denyReads = await uploadSegments(cluster, 'b=0');
  await cluster.stop(3);
  await uploadSegments(cluster, 'c=0');
  await cluster.stop(2);
  denyReads();
  await cluster.start(3);
  await logged(cluster, 'offline until');
  await expect(cluster.kafka.admin.alterConfig({ topic: 'table' }, untiered)).rejects.toThrow('is recovering');
  denyWrites(cluster, undefined);
  expect(await cluster.consume('table')).toEqual(['a=0', 'b=0', 'c=0']);
  await cluster.kafka.admin.alterConfig({ topic: 'table' }, untiered);
  expect(cluster.strayRecords(3)).toBe(0);
});

async function disableTiering(cluster: BackedUpCluster): Promise<void> {
  const withoutTiering = { 'remote.storage.enable': false, 'remote.log.delete.on.disable': true };
  await cluster.kafka.admin.alterConfig({ topic: 'table' }, withoutTiering);
}

test('a lost disk does not reuse the offsets of a backup that was discarded twice', async () => {
  await using cluster = await start([2]);
  await put(cluster, 'a=0', 'b=0');
  await cluster.backedUp();
  await cluster.stop(2);
  cluster.loseDisk(2);
  await disableTiering(cluster);
  await cluster.kafka.admin.alterConfig({ topic: 'table' }, { 'remote.storage.enable': true });
  await disableTiering(cluster);
  await cluster.start(2);
  await eventually(() => replicaOn(cluster, 2)?.role).toBe('leader');
  expect(logOn(cluster, 2).logEndOffset).toBe(2);
});

test('without a bucket, an in-sync replica keeps the log of a leader that had not finished its copy', async () => {
  const settings = { 'remote.storage.url': undefined, 'replica.fetch.max.bytes': 1 };
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 3, settings);
  cluster.voters = [1];
  await cluster.start();
  await cluster.kafka.admin.createTopics({ table: { assignment: [[2, 3]], config: compacted } });
  await cluster.stop(3);
  await put(cluster, 'a=0', 'a=0', 'b=0', 'c=0', 'd=0', 'e=0', 'a=1');
  await compact(cluster, 2);
  await copyUpTo(cluster, 3);
  await cluster.start(3);
  await eventually(() => replicaOn(cluster, 3)?.role).toBe('leader');
  await cluster.kafka.admin.alterPartitionReassignments({ table: { 0: [3, 1] } });
  await eventually(() => cluster.partition('table')?.replicas).toEqual([3, 1]);
  await cluster.kafka.admin.alterPartitionReassignments({ table: { 0: [1, 3] } });
  await cluster.kafka.admin.electLeaders('preferred');
  await eventually(() => replicaOn(cluster, 1)?.role).toBe('leader');
  await put(cluster, 'f=0');
  expect(cluster.lines.filter(({ message }) => message.includes('again from its start'))).toEqual([]);
});

test('a follower advances although the leader compacts its log between any two fetches', async () => {
  await using cluster = await start([2]);
  denyWrites(cluster, /^topics\//);
  const supersede = async (): Promise<void> => {
    await put(cluster, 'a=0', 'a=0', 'a=0');
    await compact(cluster, 2);
  };
  await supersede();
  const log = logOn(cluster, 2);
  const logs: typeof log = Object.getPrototypeOf(log);
  const raise = Reflect.get(logs, 'raiseCompactionEnd');
  using _isSlow = vi.spyOn(logs, 'raiseCompactionEnd').mockImplementation(async function (this: typeof log, offset) {
    await raise.call(this, offset);
    if (logOn(cluster, 1).logEndOffset === 0) await supersede();
  });
  await cluster.kafka.admin.alterPartitionReassignments({ table: { 0: [2, 1] } });
  await eventually(() => cluster.partition('table')?.isr).toContain(1);
});

/** Deletes the first segment of broker 3, and kills that broker before the controller lets it replace its log. */
async function expectRepairAfterKill(cluster: BackedUpCluster, path: string, values: string[]): Promise<void> {
  cluster.disk(3).remove(`${path}/00000000000000000000.log`);
  await cluster.start(2);
  await eventually(() => replicaOn(cluster, 2)?.role).toBe('leader');
  {
    const { degraded } = must(cluster.node(2).broker).broker.replicas;
    const prototype: typeof degraded = Object.getPrototypeOf(degraded);
    using _isDelayed = vi.spyOn(prototype, 'shouldReplace').mockReturnValue(false);
    await cluster.start(3);
    await eventually(() => replicaOn(cluster, 3)?.role).toBe('follower');
    await pause(200);
    cluster.kill(3);
  }
  await cluster.start(3);
  await eventually(() => cluster.partition('table')?.isr).toContain(3);
  await cluster.stop(2);
  expect(await cluster.consume('table')).toEqual(values);
}

const untiered = { 'remote.storage.enable': false, 'remote.log.delete.on.disable': true };

test('an unfinished copy does not forget the loss of its first segment', async () => {
  await using cluster = await start([2, 3], [1], { 'replica.fetch.max.bytes': 1 });
  await cluster.kafka.admin.alterConfig({ topic: 'table' }, untiered);
  const log = logOn(cluster, 3);
  const { path } = log;
  await put(cluster, 'k=0');
  await eventually(() => (log.roll(), log.activeSegmentOffset)).toBe(1);
  await cluster.stop(3);
  await put(cluster, 'a=0', 'b=0', 'a=1');
  await compact(cluster, 2);
  await copyUpTo(cluster, 3);
  await expectRepairAfterKill(cluster, path, ['k=0', 'b=0', 'a=1']);
});

test('a transaction coordinator that had not finished its copy does not reuse producer epochs', async () => {
  await using cluster = await start([2, 3], [1], { 'replica.fetch.max.bytes': 1 });
  const { admin } = cluster.kafka;
  const topic = '__transaction_state';
  const commit = async (transactionalId: string, value: string): Promise<void> => {
    await using producer = cluster.kafka.producer({ transactionalId });
    await producer.transaction((transaction) => transaction.send('orders', { value }));
  };
  await admin.createTopics({ orders: { assignment: [[1]], config: { 'min.insync.replicas': 1 } } });
  await commit('other', '0');
  await admin.alterConfig({ topic }, { 'unclean.leader.election.enable': true });
  await admin.alterPartitionReassignments({ [topic]: { 0: [2] } });
  await eventually(() => cluster.partition(topic)?.replicas).toEqual([2]);
  await cluster.stop(3);
  denyWrites(cluster, /^topics\//);
  await admin.alterPartitionReassignments({ [topic]: { 0: [2, 3] } });
  await commit('app', '1');
  await cluster.backedUp();
  denyWrites(cluster, /./);
  await commit('other', '2');
  await eventually(async () => (await admin.describeTransactions(['other'])).other?.state).toBe('CompleteCommit');
  const end = logOn(cluster, 2, topic).logEndOffset;
  await commit('app', '3');
  await eventually(async () => (await admin.describeTransactions(['app'])).app?.state).toBe('CompleteCommit');
  await compact(cluster, 2, topic);
  await copyUpTo(cluster, end, topic);
  denyWrites(cluster, undefined);
  await cluster.start(3);
  await commit('app', '4');
  expect(await cluster.consume('orders')).toEqual(numbers(0, 5));
});

test('restarts during a download do not keep adding stray directories', async () => {
  await using cluster = await start([2]);
  await uploadSegments(cluster, 'a=0', 'b=0', 'c=0');
  const { path } = must(logOn(cluster, 2).segments()[1]);
  const { bucket } = cluster;
  const last = cluster.keys('segment').filter((key) => bucket.objects.get(key)?.includes('c=0'));
  await cluster.stop(2);
  cluster.disk(2).remove(path);
  bucket.intercept = ({ key }) => {
    if (last.includes(key) && cluster.strayRecords(2) > 0) throw new BucketError('denied', key, 'no access');
  };
  const strays: number[] = [];
  while (strays.length < 4) {
    cluster.lines.length = 0;
    await cluster.start(2);
    await logged(cluster, 'offline until');
    await cluster.stop(2);
    strays.push(cluster.strayRecords(2));
  }
  expect(strays.at(-1)).toBe(strays[1]);
});

/** Seals the active segment of node 2. */
async function seal(cluster: BackedUpCluster): Promise<void> {
  const log = logOn(cluster, 2);
  await eventually(() => (log.roll(), log.activeSegmentOffset)).toBe(log.logEndOffset);
}

test('a follower does not keep a transaction open that has ended before the start of its leader', async () => {
  await using cluster = await start([3, 2], [1], { 'transaction.state.log.replication.factor': 3 });
  await cluster.kafka.admin.alterConfig({ topic: 'table' }, { ...untiered, 'cleanup.policy': 'delete' });
  await using producer = cluster.kafka.producer({ transactionalId: 'app' });
  const aborted = producer.transaction(async (transaction) => {
    await transaction.send('table', { key: 'a', value: 'aborted' });
    await cluster.stop(2);
    await put(cluster, 'b=diverged');
    await failOver(cluster, 3, 2);
    throw new Error('abort');
  });
  await expect(aborted).rejects.toThrow('abort');
  await eventually(() => logOn(cluster, 2).lastStableOffset).toBe(2);
  await seal(cluster);
  await put(cluster, 'c=0');
  const { path } = must(logOn(cluster, 2).segments()[0]);
  await cluster.stop(2);
  cluster.disk(2).remove(path);
  await cluster.start(2);
  await eventually(() => replicaOn(cluster, 2)?.role).toBe('leader');
  await cluster.start(3);
  await eventually(() => cluster.partition('table')?.isr).toContain(3);
  await cluster.stop(2);
  expect(await cluster.consume('table')).toEqual(['c=0']);
});

/** Starts a cluster whose topic is not compacted, and has `a=0` in a tail. */
async function startWithTail(replicas: number[]): Promise<BackedUpCluster> {
  const cluster = await start(replicas);
  await cluster.kafka.admin.alterConfig({ topic: 'table' }, { 'cleanup.policy': 'delete' });
  denyWrites(cluster, /^topics\//);
  await put(cluster, 'a=0');
  return cluster;
}

test('a restore commits all parts of a committing transaction that spans two series of lost tails', async () => {
  await using cluster = await startWithTail([2]);
  const { kafka, bucket } = cluster;
  await kafka.producer({ transactionalId: 'app' }).transaction(async (transaction) => {
    for (const value of ['b=0', 'l=lost', 'l=lost', 'c=0', 'l=lost', 'l=lost', 'd=0']) {
      await transaction.send('table', { value });
      await cluster.backedUp();
    }
    const rejected = { kind: 'rejected', error: ErrorCode.NOT_ENOUGH_REPLICAS, detail: '', recordErrors: [] } as const;
    vi.spyOn(must(replicaOn(cluster, 2)), 'append').mockReturnValue(rejected);
  });
  await cluster.backedUp();
  cluster.kill();
  for (const key of cluster.keys('tail')) if (bucket.objects.get(key)?.includes('l=lost')) bucket.objects.delete(key);
  await using restored = await BackedUpCluster.restore(bucket, 1, { skipsCorrupt: true });
  expect(await restored.consume('table')).toEqual(['a=0', 'b=0', 'c=0', 'd=0']);
});

test('a follower notices records that were removed only inside a batch, and uploads the log as leader', async () => {
  await using cluster = await start([2, 3]);
  await put(cluster, 'a=0');
  await compact(cluster, 2);
  await eventually(() => logOn(cluster, 2).tier.remote?.endOffset).toBe(1);
  await cluster.stop(3);
  await setCopyDisable(cluster, 2, true);
  await produceBatches(cluster.kafka, 'table', [sparseBatch(['b=0', 'c=0']), sparseBatch(['b=1'])]);
  await compact(cluster, 2);
  await cluster.start(3);
  await eventually(() => cluster.partition('table')?.isr).toHaveLength(2);
  expect(logOn(cluster, 3).compactionEnd).toBe(4);

  await cluster.stop(2);
  await setCopyDisable(cluster, 3, false);
  await eventually(() => (logOn(cluster, 3).roll(), logOn(cluster, 3).tier.remote?.endOffset)).toBe(4);
  await cluster.backedUp();
  cluster.kill();
  await using restored = await BackedUpCluster.restore(cluster.bucket);
  expect(await restored.consume('table')).toEqual(['a=0', 'c=0', 'b=1']);
});

test.for([
  { dirtyRatio: 0.5, crashes: false },
  { dirtyRatio: 1, crashes: false },
  { dirtyRatio: 1, crashes: true },
])('a replica that has downloaded an erased value erases it at the deadline: %o', async ({ dirtyRatio, crashes }) => {
  await using cluster = await start([2]);
  const clean = async () => (await cluster.node(2).store.cleaner.cleanAll(), logOn(cluster, 2).cleanPoint);
  const alter = (config: Record<string, number | null>) => cluster.kafka.admin.alterConfig({ topic: 'table' }, config);
  await alter({ 'delete.retention.ms': null, 'min.cleanable.dirty.ratio': dirtyRatio });
  const timestamp = clock.wall() - 8 * 86_400_000;
  const records = ['a=secret', 'b=0', null].map((value) => ({ key: value?.[0] ?? 'a', value, timestamp }));
  await cluster.kafka.producer({ idempotent: false }).send('table', records);
  await alter({ 'max.compaction.lag.ms': 1 });
  await eventually(clean).toBe(3);
  await alter({ 'max.compaction.lag.ms': 7 * 86_400_000 });
  await cluster.backedUp();
  expect(await cluster.consume('table')).toEqual(['b=0', 'null']);
  expect(cluster.partition('table')?.remote).toMatchObject({ endOffset: 3, cleanPoint: 0 });

  cluster.kill(2);
  cluster.loseDisk(2);
  await cluster.start(2);
  await eventually(() => replicaOn(cluster, 2)?.role).toBe('leader');
  if (crashes) {
    cluster.kill(2);
    await cluster.start(2);
    await eventually(() => replicaOn(cluster, 2)?.role).toBe('leader');
  }
  await eventually(clean).toBe(3);
  expect(await cluster.consume('table')).toEqual(['b=0', 'null']);
});
