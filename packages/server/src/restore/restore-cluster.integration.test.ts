import { OffsetRewind } from '@tidelog/coordinator';
import { BucketError, must } from '@tidelog/base';
import { batchesOf, ErrorCode } from '@tidelog/protocol';
import { CheckpointDraft, isBackupLive, listCheckpoints, MemoryBucket, parseKey, verifyBackup } from '@tidelog/remote';
import { expect, onTestFinished, test, vi } from 'vitest';
import { BackedUpCluster, clock, eventually, numbers, smallSegments } from '../testing/backed-up-cluster.ts';

const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};

const withoutTiering = { 'remote.storage.enable': false, 'remote.log.delete.on.disable': true };

/** Returns the bucket of a lost single-node cluster. The offsets 0 to 9 of `orders` are in segments and tails. */
async function lostCluster(): Promise<MemoryBucket> {
  await using lost = await BackedUpCluster.start(new MemoryBucket());
  await lost.kafka.admin.createTopics({ orders: { config: smallSegments } });
  await lost.produce('orders', numbers(0, 10));
  await eventually(() => lost.partition('orders')?.remote?.endOffset).toBe(8);
  await lost.backedUp();
  return lost.bucket;
}

/** Delays each listing of the checkpoints until there is a new one, however busy the machine is. */
function waitForCheckpoint(cluster: BackedUpCluster): MemoryBucket['intercept'] {
  return ({ key }) => (key === 'checkpoints/' ? cluster.backedUp() : undefined);
}

/** Sends one record to `orders` in a transaction that never ends. */
async function leaveTransactionOpen(producer: ReturnType<BackedUpCluster['kafka']['producer']>): Promise<void> {
  const { promise: isOpen, resolve } = Promise.withResolvers<unknown>();
  const open = producer.transaction(async (transaction) => {
    resolve(await transaction.send('orders', { value: 'open' }));
    await new Promise(() => undefined);
  });
  open.catch(() => undefined);
  await isOpen;
}

/** Makes every download fail. The result waits for the first failure. */
function denyDownloads({ bucket, lines }: BackedUpCluster): () => Promise<void> {
  bucket.intercept = ({ operation, key }) => {
    if (operation === 'get' && key.startsWith('tails/')) throw new BucketError('denied', key, 'no access');
  };
  return () => eventually(() => JSON.stringify(lines)).toContain('until its leader can download it');
}

let backup: Promise<MemoryBucket> | undefined;

async function copyOfBackup(): Promise<MemoryBucket> {
  const copy = new MemoryBucket();
  for (const [key, bytes] of (await (backup ??= lostCluster())).objects) copy.objects.set(key, Buffer.from(bytes));
  return copy;
}

test('three nodes are restored to one with their records, configs, ACLs, users, quotas and offsets', async () => {
  const bucket = new MemoryBucket();
  const acl = { principal: 'User:bob', operation: 'READ', resourceType: 'TOPIC', resourceName: 'orders' } as const;
  await using lost = await BackedUpCluster.start(bucket, 3, authorizer);
  const { admin } = lost.kafka;
  await admin.createTopics({
    orders: { partitions: 3, config: { ...smallSegments, 'min.insync.replicas': 2 } },
    prices: { config: { 'cleanup.policy': 'compact', 'internal.segment.bytes': 300 } },
    scratch: { config: { 'remote.storage.enable': false } },
  });
  await Promise.all([
    ...[0, 1, 2].map((partition) => lost.produce('orders', numbers(10 * partition, 10 * partition + 10), partition)),
    lost.produce('prices', numbers(0, 10)),
    lost.produce('scratch', ['gone']),
    admin.createAcls([acl]),
    admin.alterUserScramCredentials({ alice: { password: 'secret' } }),
    admin.alterClientQuotas({ user: 'alice' }, { producer_byte_rate: 1000 }),
    admin.alterConsumerGroupOffsets('billing', { orders: { 1: 7 }, scratch: { 0: 1 } }),
  ]);
  await admin.deleteRecords({ orders: { 2: 9 } });
  await eventually(() => lost.partition('prices')?.remote?.endOffset).toBe(8);
  await eventually(() => lost.partition('orders', 2)?.remote?.startOffset).toBe(9);
  await eventually(async () => (await verifyBackup(bucket))?.partitions).toContainEqual(
    expect.objectContaining({ topic: 'orders', partition: 2, startOffset: 9 }),
  );
  await lost.backedUp();
  lost.kill();

  await using restored = await BackedUpCluster.create(bucket, 1, authorizer);
  expect(await restored.restore()).toMatchObject({
    generation: 2,
    emptyTopics: ['scratch'],
    reducedTopics: ['__consumer_offsets', 'orders', 'prices', 'scratch'],
  });
  await restored.start();
  await restored.produce('orders', ['new'], 2);
  expect((await restored.consume('orders')).toSorted()).toEqual([...numbers(0, 20), '29', 'new'].toSorted());
  expect(await restored.consume('prices')).toEqual(numbers(0, 10));
  expect(await restored.consume('scratch')).toEqual([]);
  const { admin: after } = restored.kafka;
  expect(await after.committedOffsets('billing')).toEqual({ orders: { 1: 7 }, scratch: { 0: 0 } });
  expect(await after.describeAcls()).toMatchObject([acl]);
  expect(await after.describeUserScramCredentials()).toHaveLength(1);
  expect(await after.describeClientQuotas()).toHaveLength(1);
  const { configs } = must(restored.node().broker).broker.replicas.image;
  expect(Object.fromEntries(configs.topic('orders'))).toMatchObject({
    'min.insync.replicas': '1',
    'local.retention.bytes': '1',
  });
});

test('a broker that starts late and crashes while downloading still gets all its records', async () => {
  const bucket = new MemoryBucket();
  await using lost = await BackedUpCluster.start(bucket, 3);
  const config = { 'unclean.leader.election.enable': true };
  await lost.kafka.admin.createTopics({ orders: { assignment: [[3, 1, 2]], config } });
  await lost.produce('orders', numbers(0, 3));
  await lost.backedUp();
  lost.kill();

  await using restored = await BackedUpCluster.create(bucket, 3);
  expect(await restored.restore({}, 2)).toEqual({ kind: 'otherNode', nodeId: 1 });
  await restored.restore();
  await restored.start(1, 2);
  expect(restored.partition('orders')?.leader).toBe(-1);
  const { promise: isDownloading, resolve } = Promise.withResolvers<void>();
  bucket.intercept = ({ operation, key }) => {
    if (operation !== 'get' || !key.startsWith('tails/')) return;
    restored.kill(3);
    resolve();
  };
  await Promise.allSettled([restored.start(3), isDownloading]);
  bucket.intercept = undefined;
  await restored.start(3);
  await eventually(() => restored.partition('orders')?.isr).toHaveLength(3);
  await restored.stop(3);
  expect(await restored.consume('orders')).toEqual(numbers(0, 3));
  await eventually(() => [...must(restored.node().broker).broker.replicas.image.remoteTopics.values()]).toMatchObject([
    { originKey: '' },
  ]);
});

test('a broker that keeps its old partitions leads with the restored records instead', async () => {
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 2);
  cluster.voters = [1];
  await cluster.start();
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[2, 1]] } });
  await cluster.produce('orders', ['a']);
  const { metadataLogDir } = cluster.node(2).config;
  await cluster.stop(2);
  await cluster.produce('orders', ['b']);
  await cluster.backedUp();
  cluster.kill();

  cluster.loseDisk(1);
  // The broker would stop because of its conflicting metadata log, and ask the operator to remove it.
  cluster.disk(2).removeDirectory(`${metadataLogDir}/__cluster_metadata-0`);
  await cluster.restore({ brokers: [1, 2] });
  await cluster.start();
  expect(await cluster.consume('orders')).toEqual(['a', 'b']);
});

test('a restore downloads no segment data of a topic that is not compacted', async () => {
  const bucket = await copyOfBackup();
  // After a promotion, the audit would read segments in the background.
  await using restored = await BackedUpCluster.restore(bucket, 1, { promotes: false });
  await eventually(() => restored.node().broker?.broker.replicas.get('orders', 0)?.role).toBe('leader');
  const positions = bucket.requests.flatMap(({ operation, key, range }) =>
    operation === 'get' && parseKey(key)?.kind === 'segment' ? (range?.position ?? 0) : [],
  );
  // The restore checks the last producer snapshot, and the leader loads it.
  expect(positions).toHaveLength(2);
  expect(positions).not.toContain(0);
});

test('a second disaster loses nothing, whether or not the restored cluster has uploaded anything', async () => {
  const bucket = await copyOfBackup();
  await using neverStarted = await BackedUpCluster.create(bucket);
  await neverStarted.restore();
  await using second = await BackedUpCluster.restore(bucket);
  await second.produce('orders', ['10']);
  await second.backedUp();
  second.kill();
  await using third = await BackedUpCluster.restore(bucket);
  expect(await third.consume('orders')).toEqual(numbers(0, 11));
  await eventually(() => third.node().backup?.ownership.generation).toBe(4);
});

test('an interrupted restore prevents the start, and can be repeated', async () => {
  const bucket = await copyOfBackup();
  await using cluster = await BackedUpCluster.create(bucket);
  vi.spyOn(cluster.disk(1), 'syncDirectory').mockRejectedValueOnce(new Error('interrupted'));
  await expect(cluster.restore()).rejects.toThrow('interrupted');
  await expect(cluster.start()).rejects.toThrow('"tidelog backup restore" has not finished');
  expect(await cluster.restore()).toMatchObject({ kind: 'restored' });
  expect(await cluster.restore()).toEqual({ kind: 'alreadyRestored', generation: 3 });
  await cluster.start();
  expect(await cluster.consume('orders')).toEqual(numbers(0, 10));

  await cluster.backedUp();
  await using replacedDisk = await BackedUpCluster.create(bucket);
  expect(await replacedDisk.restore({ fromGeneration: 1 })).toEqual({ kind: 'alreadyRestored', generation: 3 });
});

test('a drill serves and accepts records without changing the bucket', async () => {
  const bucket = await copyOfBackup();
  await using drill = await BackedUpCluster.restore(bucket, 1, { promotes: false });
  await drill.produce('orders', numbers(10, 15));
  expect(await drill.consume('orders')).toEqual(numbers(0, 15));
  expect(drill.state).toBe('readOnly');
  await drill.stop(1);
  expect(bucket.requests.filter(({ operation }) => operation === 'put' || operation === 'delete')).toEqual([]);
});

test('a restore neither overwrites a node that has data nor overlooks a running cluster that is idle', async () => {
  const bucket = new MemoryBucket();
  await using running = await BackedUpCluster.start(bucket);
  await expect(running.restore()).rejects.toThrow('is not empty');

  await using mistaken = await BackedUpCluster.create(bucket);
  bucket.intercept = waitForCheckpoint(running);
  await expect(mistaken.restore({ isForced: false })).rejects.toThrow('a running cluster is still writing');
  expect(running.keys('generation')).toHaveLength(1);
});

test('a running cluster is detected even if its clock is ten minutes behind', async () => {
  await using running = await BackedUpCluster.start(new MemoryBucket());
  await running.backedUp();
  const ahead = { monotonic: () => clock.monotonic(), wall: () => clock.wall() + 600_000 };
  running.bucket.intercept = waitForCheckpoint(running);
  expect(
    await isBackupLive(
      { clock: ahead, timers: clock.createTimers() },
      running.bucket,
      await listCheckpoints(running.bucket),
    ),
  ).toBe(true);
});

test('a promotion that is repeated during its check does not take its own cluster for another', async () => {
  await using restored = await BackedUpCluster.restore(await copyOfBackup(), 1, { promotes: false });
  const list = vi.spyOn(restored.bucket, 'list');
  const first = restored.promote();
  await eventually(() => list.mock.calls.length).toBeGreaterThan(20);
  expect(await Promise.all([first, restored.promote()])).toEqual(['', '']);
});

test('ten minutes of partial checkpoints require a choice even if the clock was set back', async () => {
  const bucket = await copyOfBackup();
  const { time } = must(await verifyBackup(bucket));
  for (let round = 0; round < 120; round++) {
    const key = `checkpoints/000001-${100_000_000_000 + round}-${time - 3_600_000 + 5000 * round}-3-partial`;
    bucket.objects.set(key, Buffer.alloc(0));
  }
  await expect(verifyBackup(bucket)).rejects.toThrow('add --newest');
});

test('a corrupt tail stops a restore unless it skips damage, which keeps the lost offsets unused', async () => {
  const bucket = await copyOfBackup();
  for (const [key, bytes] of bucket.objects) {
    if (key.startsWith('tails/') && bytes.includes('\x029\x029')) bytes.fill(7, bytes.length - 1);
  }
  expect((await verifyBackup(bucket))?.damage).toHaveLength(1);
  await using cluster = await BackedUpCluster.create(bucket);
  await expect(cluster.restore()).rejects.toThrow('--skip-corrupt');
  await cluster.restore({ skipsCorrupt: true });
  await cluster.start();
  await using producer = cluster.kafka.producer();
  expect(await producer.send('orders', { value: 'new' })).toMatchObject({ offset: 10 });
  expect(await cluster.consume('orders')).toEqual(expect.arrayContaining([...numbers(0, 8), 'new']));
});

test('a restore that skips missing segments keeps the rest of a compacted topic, and all offsets', async () => {
  const bucket = new MemoryBucket();
  await using lost = await BackedUpCluster.start(bucket);
  const compacted = { 'cleanup.policy': 'compact', 'internal.segment.bytes': 300 };
  await lost.kafka.admin.createTopics({ orders: { config: smallSegments }, prices: { config: compacted } });
  await Promise.all(['orders', 'prices'].map((topic) => lost.produce(topic, numbers(0, 10))));
  await eventually(async () => (await verifyBackup(bucket))?.partitions).toMatchObject([
    { segments: 2 },
    { segments: 2 },
  ]);
  await lost.backedUp();
  lost.kill();
  for (const key of lost.keys('segment')) if (key.includes('/00000000000000000004-')) bucket.objects.delete(key);

  await using restored = await BackedUpCluster.restore(bucket, 1, { skipsCorrupt: true });
  expect(await restored.consume('prices')).toEqual([...numbers(0, 4), '8', '9']);
  await using producer = restored.kafka.producer();
  expect(await producer.send('orders', { value: 'new' })).toMatchObject({ offset: 10 });
});

test('a restore aborts open transactions and fences their producers', async () => {
  const bucket = new MemoryBucket();
  await using lost = await BackedUpCluster.start(bucket);
  const shop = lost.kafka.producer({ transactionalId: 'shop' });
  await shop.transaction((transaction) => transaction.send('orders', { value: 'committed' }));
  await leaveTransactionOpen(shop);
  await lost.backedUp();
  lost.kill();

  await using restored = await BackedUpCluster.restore(bucket);
  expect(await restored.kafka.admin.listTransactions()).toEqual([]);
  await using successor = restored.kafka.producer({ transactionalId: 'shop' });
  await successor.transaction((transaction) => transaction.send('orders', { value: 'after' }));
  await eventually(() => restored.consume('orders')).toEqual(['committed', 'after']);
});

test('a restore commits a transaction whose markers were not written yet', async () => {
  const bucket = new MemoryBucket();
  await using lost = await BackedUpCluster.start(bucket);
  await lost.kafka.producer({ transactionalId: 'shop' }).transaction(async (transaction) => {
    await transaction.send('orders', { value: 'committing' });
    const replica = must(lost.node().broker?.broker.replicas.get('orders', 0));
    const error = ErrorCode.NOT_ENOUGH_REPLICAS;
    vi.spyOn(replica, 'append').mockReturnValue({ kind: 'rejected', error, detail: '', recordErrors: [] });
  });
  await lost.backedUp();
  lost.kill();
  await using restored = await BackedUpCluster.restore(bucket);
  await restored.produce('orders', ['after']);
  expect(await restored.consume('orders')).toEqual(['committing', 'after']);
});

test('a restored cluster deletes nothing, and cannot be promoted while the original is running', async () => {
  await using production = await BackedUpCluster.start(new MemoryBucket());
  const { bucket } = production;
  await production.produce('orders', ['a']);
  await production.backedUp();
  await using restored = await BackedUpCluster.restore(bucket, 1, { promotes: false });
  bucket.intercept = waitForCheckpoint(production);
  expect(await restored.promote()).toContain('another cluster is still writing');
  bucket.intercept = undefined;
  production.kill();
  await restored.produce('orders', ['b']);
  expect(await restored.promote()).toBe('');
  await restored.backedUp();
  expect(await verifyBackup(bucket)).toMatchObject({ generation: 2, partitions: [{ endOffset: 2 }], damage: [] });
});

test("a restore keeps the deletion settings of the old cluster's server.properties", async () => {
  const offsetsRetention = { 'offsets.retention.minutes': 100_000 };
  await using lost = await BackedUpCluster.start(new MemoryBucket(), 1, {
    'log.retention.hours': -1,
    ...offsetsRetention,
  });
  await lost.produce('orders', ['a']);
  await lost.backedUp();
  lost.kill();
  await using restored = await BackedUpCluster.create(lost.bucket);
  restored.settings = { 'offsets.retention.minutes': 10_080 };
  await expect(restored.restore()).rejects.toThrow('set offsets.retention.minutes=100000');
  restored.settings = { ...offsetsRetention, 'log.retention.bytes': 1 };
  expect(await restored.restore()).toMatchObject({
    keptSettings: { 'log.retention.ms': '-1', 'log.retention.bytes': '-1' },
  });
  await restored.start();
  expect(restored.node().config.settings.current).toMatchObject({ 'log.retention.ms': -1, 'log.retention.bytes': -1 });
});

test('while one broker cannot upload, a restore has either consistent offsets or the newest data', async () => {
  const bucket = new MemoryBucket();
  await using lost = await BackedUpCluster.start(bucket, 2);
  const { admin } = lost.kafka;
  await lost.produce('input', numbers(0, 2));
  await admin.alterConsumerGroupOffsets('pipeline', { input: { 0: 0 } });
  const other = 3 - must(lost.partition('__consumer_offsets')).leader;
  await admin.createTopics({ output: { assignment: [[other]] } });
  await lost.backedUp();
  bucket.intercept = ({ operation, key }) => {
    if (operation === 'put' && key.startsWith(`tails/${other}/`)) throw new BucketError('denied', key, 'no access');
  };
  await lost.produce('output', ['0']);
  await admin.alterConsumerGroupOffsets('pipeline', { input: { 0: 1 } });
  const committedAt = clock.wall();
  await eventually(async () => (await verifyBackup(bucket))?.newestTime).toBeGreaterThan(committedAt);
  lost.kill();
  for (const acceptsPartial of [false, true]) {
    await using restored = await BackedUpCluster.restore(bucket, 1, { promotes: false, acceptsPartial });
    expect(await restored.kafka.admin.committedOffsets('pipeline')).toEqual({ input: { 0: Number(acceptsPartial) } });
  }
});

test.each([0, 2])('a share group gets the new records of a partition that is restored up to offset %i', async (end) => {
  const receive = async ({ kafka }: BackedUpCluster, last: string): Promise<string[]> => {
    const values = new Set<string>();
    await using consumer = kafka.shareConsumer({ group: 'workers', topics: ['orders'] });
    for await (const message of consumer) {
      await message.accept();
      if (values.add(String(message.value)).has(last)) break;
    }
    return [...values];
  };
  const settings = { 'share.coordinator.state.topic.num.partitions': 1 };
  await using lost = await BackedUpCluster.start(new MemoryBucket(), 1, settings);
  const { admin } = lost.kafka;
  await admin.createTopics({ orders: { config: { 'remote.storage.enable': end > 0 } } });
  await admin.alterConfig({ group: 'workers' }, { 'share.auto.offset.reset': 'earliest' });
  await lost.produce('orders', numbers(0, 2));
  await lost.backedUp();
  if (end > 0) await admin.alterConfig({ topic: 'orders' }, { 'remote.log.copy.disable': true });
  await eventually(() => lost.partition('orders')?.remote?.endOffset ?? 0).toBe(end);
  await lost.backedUp();
  await lost.produce('orders', numbers(2, 4));
  await receive(lost, '3');
  await lost.backedUp();
  lost.kill();
  await using restored = await BackedUpCluster.restore(lost.bucket);
  expect(await restored.consume('orders')).toEqual(numbers(0, end));
  await restored.produce('orders', numbers(10, 15));
  expect(await receive(restored, '14')).toEqual(numbers(10, 15));
});

test('a partition that is added to a restored topic keeps its records in an election', async () => {
  await using lost = await BackedUpCluster.start(new MemoryBucket());
  await lost.kafka.admin.createTopics({ orders: {} });
  await lost.backedUp();
  lost.kill();
  await using restored = await BackedUpCluster.restore(lost.bucket, 1, { promotes: false });
  await restored.kafka.admin.createPartitions({ orders: 2 });
  await restored.produce('orders', numbers(0, 3), 1);
  await restored.stop(1);
  await restored.start();
  expect(await restored.consume('orders')).toEqual(numbers(0, 3));
});

test.each([false, true])('disabling tiering keeps the downloaded records (enabled again: %s)', async (enablesAgain) => {
  await using lost = await BackedUpCluster.start(new MemoryBucket());
  await lost.kafka.admin.createTopics({ orders: { config: smallSegments } });
  await lost.produce('orders', numbers(0, 10));
  await eventually(() => lost.partition('orders')?.remote?.endOffset).toBe(8);
  await lost.backedUp();
  lost.kill();
  await using restored = await BackedUpCluster.restore(lost.bucket, 1, { promotes: false });
  const { admin } = restored.kafka;
  expect(await restored.consume('orders')).toEqual(numbers(0, 10));
  await admin.alterConfig(
    { topic: 'orders' },
    { 'remote.storage.enable': false, 'remote.log.delete.on.disable': true },
  );
  if (enablesAgain) await admin.alterConfig({ topic: 'orders' }, { 'remote.storage.enable': true });
  await restored.stop(1);
  await restored.start();
  expect(await restored.consume('orders')).toEqual(numbers(8, 10));
});

test('a restored topic without tiering leads while the bucket is down', async () => {
  await using restored = await BackedUpCluster.restore(await lostCluster(), 1, { promotes: false });
  expect(await restored.restoreTopic('orders', { newName: 'copy' })).toBe('');
  expect(await restored.consume('copy')).toEqual(numbers(0, 10));
  await restored.kafka.admin.alterConfig({ topic: 'copy' }, withoutTiering);
  restored.bucket.intercept = ({ key }) => Promise.reject(new BucketError('unavailable', key, 'no route'));
  await restored.stop(1);
  await restored.start();
  expect(await restored.consume('copy')).toEqual(numbers(8, 10));
});

test('a restored topic that a cluster restore leaves empty detects duplicates', async () => {
  await using lost = await BackedUpCluster.restore(await lostCluster());
  expect(await lost.restoreTopic('orders', { newName: 'copy' })).toBe('');
  await lost.kafka.admin.alterConfig({ topic: 'copy' }, withoutTiering);
  await lost.backedUp();
  lost.kill();
  await using restored = await BackedUpCluster.restore(lost.bucket);
  await restored.produce('copy', ['new']);
  const log = must(restored.node().broker?.broker.replicas.get('copy', 0)?.log);
  const read = await log.read({ offset: 0, maxBytes: 1000, minOneBatch: true, upTo: 1 });
  const batches = read.kind === 'data' ? [...batchesOf(read.records)] : [];
  expect(batches.map(({ header }) => log.isDuplicate(header))).toEqual([true]);
});

test('a restore to an earlier time keeps the extended history', async () => {
  await using lost = await BackedUpCluster.start(new MemoryBucket());
  const { time: at } = must(await verifyBackup(lost.bucket));
  await lost.kafka.admin.alterConfig({ broker: null }, { 'remote.history.ms': 604_800_000 });
  await eventually(() => lost.node().config.settings.current['remote.history.ms']).toBe(604_800_000);
  await lost.backedUp();
  lost.kill();
  await using restored = await BackedUpCluster.create(lost.bucket);
  expect(await restored.restore({ at })).toMatchObject({ keptSettings: { 'remote.history.ms': '604800000' } });
});

test('a restored default retention stays a default, until an operator sets one', async () => {
  await using restored = await BackedUpCluster.create(await copyOfBackup());
  await restored.restore({ promotes: true });
  await restored.start();
  const { admin } = restored.kafka;
  await admin.createTopics({ failed: { config: { 'errors.deadletterqueue.group.enable': true } } });
  const retentionOf = async (topic: string) => (await admin.describeConfig({ topic }))['retention.ms'];
  expect(await retentionOf('orders')).toMatchObject({ value: '604800000', source: 'DEFAULT_CONFIG' });
  expect(await retentionOf('failed')).toMatchObject({ value: '-1' });
  await admin.alterConfig({ broker: null }, { 'log.retention.ms': 604_800_000 });
  const explicit = { value: '604800000', source: 'DYNAMIC_DEFAULT_BROKER_CONFIG' };
  await eventually(() => Promise.all(['orders', 'failed'].map(retentionOf))).toMatchObject([explicit, explicit]);
});

test('the deletion settings are safe on a broker with another server.properties than the restore', async () => {
  await using restored = await BackedUpCluster.create(await lostCluster());
  await restored.restore();
  restored.settings = { 'log.retention.ms': 1, 'offsets.retention.minutes': 1 };
  await restored.start();
  expect(restored.node().config.settings.current['log.retention.ms']).toBe(604_800_000);
  await eventually(() => JSON.stringify(restored.lines)).toContain('remove offsets.retention.minutes');
});

test('a partition does not wait for the download of a compacted one', async () => {
  await using lost = await BackedUpCluster.start(new MemoryBucket());
  const config = { 'internal.segment.bytes': 300, 'cleanup.policy': 'compact' };
  await lost.kafka.admin.createTopics({ large: { config }, orders: {} });
  await lost.produce('large', numbers(0, 5));
  await lost.produce('orders', ['a']);
  await eventually(() => lost.partition('large')?.remote?.endOffset).toBe(4);
  await lost.backedUp();
  lost.kill();
  await using restored = await BackedUpCluster.create(lost.bucket);
  await restored.restore();
  const { promise: downloaded, resolve } = Promise.withResolvers<void>();
  lost.bucket.intercept = ({ key }) => (key.endsWith('.segment') ? downloaded : undefined);
  await restored.start();
  expect(await restored.consume('orders')).toEqual(['a']);
  resolve();
  expect(await restored.consume('large')).toEqual(numbers(0, 5));
});

test('a restore that has already happened does nothing, even if no checkpoint matches', async () => {
  await using restored = await BackedUpCluster.restore(await lostCluster());
  await restored.backedUp();
  restored.kill();
  restored.loseDisk(1);
  expect(await restored.restore({ fromGeneration: 1, at: 0 })).toMatchObject({ kind: 'alreadyRestored' });
});

test("a restore keeps the longest of the old brokers' retention settings", async () => {
  await using lost = await BackedUpCluster.start(new MemoryBucket(), 2);
  await lost.kafka.admin.alterConfig({ broker: 1 }, { 'log.retention.ms': 1 });
  await eventually(() => lost.node().config.settings.current['log.retention.ms']).toBe(1);
  await lost.backedUp();
  lost.kill();
  await using restored = await BackedUpCluster.create(lost.bucket);
  expect(await restored.restore()).toMatchObject({ keptSettings: { 'log.retention.ms': '604800000' } });
});

test('a restore does not fall back to a drill whose promotion was undone', async () => {
  await using production = await BackedUpCluster.start(new MemoryBucket());
  const { bucket } = production;
  await using drill = await BackedUpCluster.restore(bucket);
  await drill.backedUp();
  drill.kill();
  await eventually(() => production.state).toBe('foreign');
  const isConsistent = vi.spyOn(CheckpointDraft.prototype, 'isConsistent').mockReturnValue(false);
  onTestFinished(() => isConsistent.mockRestore());
  expect(await production.promote({ isForced: true })).toBe('');
  await eventually(() => verifyBackup(bucket, { acceptsPartial: true })).toMatchObject({ generation: 3 });
  const { generation, time } = must(await verifyBackup(bucket));
  expect(generation).toBe(1);
  expect(await verifyBackup(bucket, { acceptsPartial: true })).toMatchObject({ consistentAt: time });
});

test('an interrupted download does not wait for a coordinator that has had no leader since the restore', async () => {
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 2, {
    'transaction.state.log.num.partitions': 2,
  });
  cluster.voters = [1];
  await cluster.start();
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[1]] } });
  await leaveTransactionOpen(cluster.kafka.producer({ transactionalId: 'shop' }));
  await cluster.backedUp();
  cluster.kill();

  await using restored = await BackedUpCluster.create(cluster.bucket, 2);
  restored.voters = [1];
  await restored.restore({ brokers: [1, 2] });
  const downloadFailed = denyDownloads(restored);
  await restored.start(1);
  await downloadFailed();
  restored.kill(1);
  restored.bucket.intercept = undefined;
  await restored.start(1);
  await eventually(() => restored.node().broker?.broker.replicas.get('orders', 0)?.role).toBe('leader');
  expect([0, 1].map((index) => restored.partition('__transaction_state', index)?.leader)).toContain(-1);
});

test('a slow restore without ELR aborts the open transactions of a topic whose uploads are disabled', async () => {
  await using lost = await BackedUpCluster.start(new MemoryBucket());
  await lost.kafka.admin.updateFeatures({ 'eligible.leader.replicas.version': 0 }, { downgrade: 'safe' });
  await lost.kafka.admin.createTopics({ orders: {} });
  // The restart raises the leader epoch above that of a topic without an origin.
  await lost.stop(1);
  await lost.start();
  await leaveTransactionOpen(lost.kafka.producer({ transactionalId: 'shop' }));
  await lost.backedUp();
  await lost.kafka.admin.alterConfig({ topic: 'orders' }, { 'remote.log.copy.disable': true });
  await lost.backedUp();
  lost.kill();

  await using restored = await BackedUpCluster.create(lost.bucket);
  await restored.restore();
  const downloadFailed = denyDownloads(restored);
  await restored.start();
  await downloadFailed();
  // The first checkpoint of a controller keeps all origins.
  await restored.backedUp();
  await restored.backedUp();
  restored.bucket.intercept = undefined;
  await restored.produce('orders', ['after']);
  expect(await restored.consume('orders')).toEqual(['after']);
});

test('a restored cluster does not continue from an earlier checkpoint while its own is missing', async () => {
  await using lost = await BackedUpCluster.start(new MemoryBucket());
  await lost.produce('orders', ['a']);
  await lost.backedUp();
  const { bucket } = lost;
  const older = new Set(bucket.objects.keys());
  await lost.produce('orders', ['b']);
  await lost.backedUp();
  lost.kill();

  await using restored = await BackedUpCluster.create(bucket);
  await restored.restore();
  const hidden = [...bucket.objects].filter(([key]) => key.startsWith('checkpoint') && !older.has(key));
  for (const [key] of hidden) bucket.objects.delete(key);
  await restored.start();
  await eventually(() => restored.keys('checkpoint').at(-1)).toContain('checkpoints/000002-');
  for (const [key, bytes] of hidden) bucket.objects.set(key, bytes);
  expect(await restored.consume('orders')).toEqual(['a', 'b']);
});

test('another broker completes the first download if an unclean election replaces its leader', async () => {
  await using lost = await BackedUpCluster.create(new MemoryBucket(), 2, { 'min.insync.replicas': 1 });
  lost.voters = [1];
  await lost.start();
  await lost.kafka.admin.createTopics({ orders: { assignment: [[2, 1]], config: smallSegments } });
  await lost.produce('orders', numbers(0, 5));
  await leaveTransactionOpen(lost.kafka.producer({ transactionalId: 'shop' }));
  await lost.backedUp();
  lost.kill();

  await using restored = await BackedUpCluster.create(lost.bucket, 2, lost.settings);
  restored.voters = [1];
  await restored.restore({ brokers: [1, 2] });
  const downloadFailed = denyDownloads(restored);
  await restored.start();
  await downloadFailed();
  await eventually(() => restored.partition('orders')?.leader).toBe(2);
  // The second leader's download needs the transaction coordinator, so that must survive broker 2.
  await eventually(() => restored.partition('__transaction_state')?.isr).toHaveLength(2);
  await restored.stop(2);
  restored.bucket.intercept = undefined;
  // Broker 1 may still be marked as empty, and only an operator can elect an empty replica.
  await eventually(() => restored.partition('orders')?.leader).toBe(-1);
  await restored.kafka.admin.electLeaders('unclean', { partitions: { orders: [0] } });
  await eventually(() => restored.node().broker?.broker.replicas.get('orders', 0)?.role).toBe('leader');
  await restored.produce('orders', ['after']);
  expect(await restored.consume('orders')).toEqual([...numbers(0, 5), 'after']);
});

test('a partition that lacks restored records never leads without its origin', async () => {
  await using restored = await BackedUpCluster.create(await copyOfBackup());
  const { objects } = restored.bucket;
  await restored.restore({ promotes: false });
  for (const key of objects.keys()) if (key.startsWith('checkpoint')) objects.delete(key);
  await restored.start();
  await eventually(() => JSON.stringify(restored.lines)).toContain('restore again');
  expect(restored.node().broker?.broker.replicas.get('orders', 0)?.role).toBe('offline');
});

test('an interrupted restore lowers the group offsets after the restart', async () => {
  await using lost = await BackedUpCluster.start(new MemoryBucket());
  const { bucket } = lost;
  await lost.kafka.admin.createTopics({ orders: {}, scratch: { config: { 'remote.storage.enable': false } } });
  await Promise.all(['orders', 'scratch'].map((topic) => lost.produce(topic, ['old'])));
  await lost.kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 2 }, scratch: { 0: 1 } });
  await lost.backedUp();
  lost.kill();

  await using restored = await BackedUpCluster.create(bucket);
  await restored.restore({ skipsCorrupt: true });
  const rewind = vi.spyOn(OffsetRewind.prototype, 'records').mockImplementation(() => {
    throw new Error('interrupted');
  });
  onTestFinished(() => rewind.mockRestore());
  await restored.start();
  await eventually(() => rewind).toHaveBeenCalled();
  // The group has not read these records, although the backup has them before its coordinator comes online.
  await restored.produce('orders', ['new', 'newer']);
  const { replicas } = must(restored.node().broker).broker;
  const { id } = must(replicas.image.topics.get('orders'));
  await eventually(() => replicas.image.remoteTopics.get(id)).toMatchObject({ endOffsets: [3], originKey: '' });
  await restored.stop(1);
  rewind.mockRestore();
  await restored.start();
  expect(await restored.kafka.admin.committedOffsets('billing')).toEqual({ orders: { 0: 1 }, scratch: { 0: 0 } });
});

test('with a wrong URL, no record is skipped and a promotion takes no other backup over', async () => {
  const bucket = await copyOfBackup();
  await using restored = await BackedUpCluster.restore(bucket, 1, { promotes: false, skipsCorrupt: true });
  await restored.consume('orders');
  restored.kill();
  const own = [...bucket.objects];
  await using unrelated = await BackedUpCluster.start(new MemoryBucket());
  await unrelated.produce('orders', ['other']);
  await unrelated.backedUp();
  unrelated.kill();
  const restartWith = async (objects: Iterable<[string, Buffer]>): Promise<void> => {
    restored.kill();
    bucket.objects.clear();
    for (const [key, bytes] of objects) bucket.objects.set(key, bytes);
    await restored.start();
  };

  await restartWith(unrelated.bucket.objects);
  await eventually(() => JSON.stringify(restored.lines)).toContain("does not contain this cluster's backup");
  expect(restored.node().broker?.broker.replicas.get('orders', 0)?.role).toBe('offline');
  expect(restored.state).toBe('foreign');
  expect(await restored.promote({ isForced: true })).toContain('the backup of an unrelated cluster');

  // The topic IDs identify a backup that has lost its claim.
  await restartWith(own.filter(([key]) => !key.startsWith('generations/')));
  expect(await restored.consume('orders')).toEqual(numbers(0, 10));
  expect(await restored.promote({ isForced: true })).toBe('');
  await restored.backedUp();
  await restored.backedUp();

  restored.lines.length = 0;
  await restartWith([]);
  const values = restored.consume('orders');
  await eventually(() => JSON.stringify(restored.lines)).toContain('fail with KAFKA_STORAGE_ERROR. The prefix');
  await restartWith(own);
  expect(await values).toEqual(numbers(0, 10));
});

test('a checkpoint that omits a topic whose origin is lost is neither verified nor restored', async () => {
  await using restored = await BackedUpCluster.create(await copyOfBackup());
  const { bucket } = restored;
  await restored.restore();
  for (const key of bucket.objects.keys()) if (key.startsWith('checkpoint')) bucket.objects.delete(key);
  await restored.start();
  await eventually(() => restored.keys('checkpoint').at(-1)).toContain('checkpoints/000002-');
  const problem = 'the chosen checkpoint lacks all records of orders';
  expect(await restored.restoreTopic('orders', { newName: 'copy', acceptsPartial: true })).toContain(problem);
  restored.kill();
  expect(JSON.stringify((await verifyBackup(bucket, { acceptsPartial: true }))?.damage)).toContain(problem);
  await using again = await BackedUpCluster.create(bucket);
  await expect(again.restore({ acceptsPartial: true })).rejects.toThrow(problem);
});
