import { expect, test } from 'vitest';
import { letters, lines, TestMirror } from './testing/test-mirror.ts';

const missing = lines(/^orders-0: the record at source offset 0 is missing on the target/);
const expired = lines(/^orders-0: the target has deleted old records/);

test.concurrent('verify fails for a change to any part of a record', async () => {
  const record = { key: 'k', value: '', timestamp: Date.now(), headers: { trace: '1' } };
  const changes = [
    { key: 'x' },
    { value: 'x' },
    { value: null },
    { timestamp: record.timestamp - 1 },
    { headers: { other: '1' } },
    { headers: { trace: '2' } },
    { headers: { trace: '1', extra: '' } },
    { headers: {} },
    {},
  ];
  const records = changes.map((_, partition) => ({ ...record, partition }));
  await using mirror = await TestMirror.create({ partitions: changes.length, records });
  await mirror.planWithoutCopying();
  await mirror.to.produce(
    'orders',
    changes.map((change, partition) => ({ ...record, ...change, partition })),
  );
  expect(await mirror.verify()).toMatchObject({
    records: 1,
    problems: lines(/^(orders-[0-7](, )?){8}: the record at source offset 0 differs/),
  });
});

test.concurrent('verify accepts records that only the source has deleted', async () => {
  await using mirror = await TestMirror.copied();
  await mirror.source.admin.deleteRecords({ orders: { 0: 2 } });
  expect(await mirror.verify()).toEqual({ records: 1, problems: [], warnings: [] });
});

test.concurrent('a later record with the same key explains no loss without compaction', async () => {
  await using mirror = await TestMirror.copied({ records: [{ key: 'a', value: null }, ...letters('a')] });
  await mirror.target.admin.deleteRecords({ orders: { 0: 1 } });
  expect(await mirror.verify()).toMatchObject({ problems: missing });
});

test.concurrent.each([
  { retentionMs: 3_600_000, later: { problems: [], warnings: expired } },
  { retentionMs: -1, later: { problems: missing, warnings: [] } },
])('the target may delete a record only after retention.ms=$retentionMs', async ({ retentionMs, later }) => {
  await using mirror = await TestMirror.copied({ config: { 'retention.ms': retentionMs } });
  await mirror.target.admin.deleteRecords({ orders: { 0: 1 } });
  expect(await mirror.verify()).toMatchObject({ problems: missing });
  mirror.skip(3_600_000);
  expect(await mirror.verify()).toMatchObject(later);
});

test.concurrent('each rollback accepts deletions from before it, and a second migration does not', async () => {
  await using mirror = await TestMirror.copied({
    partitions: 3,
    records: [0, 1, 2].flatMap((at) => letters('ab', at)),
  });
  const reverseAndDelete = async (partition: number) => {
    expect(await mirror.cutOver()).toMatchObject({ problems: [] });
    mirror.reverse();
    await mirror.copy();
    await mirror.target.admin.deleteRecords({ orders: { [partition]: 1 } });
    return await mirror.verify();
  };
  expect(await reverseAndDelete(0)).toMatchObject({ problems: [], warnings: expired });
  expect(await reverseAndDelete(1)).toMatchObject({ problems: lines(/^orders-1: .*offset 0 is missing/) });
  expect(await reverseAndDelete(2)).toMatchObject({ problems: [], warnings: lines(/orders-2.*deleted old records/) });

  await mirror.from.produce('orders', letters('c'));
  await mirror.copy();
  await mirror.target.admin.deleteRecords({ orders: { 0: 3 } });
  expect(await mirror.verify()).toMatchObject({ problems: lines(/^orders-0: .*offset 2 is missing/) });
});

test.concurrent('verify waits for a running mirror, unless it has stalled', async () => {
  await using mirror = await TestMirror.create();
  mirror.start();
  await mirror.caughtUp();
  const rejected = mirror.to.intercept({ api: 'Produce', topic: 'orders', error: 'NOT_ENOUGH_REPLICAS' });
  await mirror.from.produce('orders', letters('d'));
  const stalled = await mirror.verify({ onProgress: () => mirror.skip(8000) });
  expect(stalled.problems).toEqual(lines(/^orders-0: the last records are missing/));
  expect(await mirror.verify({ onProgress: () => rejected.remove() })).toMatchObject({ records: 4, problems: [] });
});

test.concurrent.each(['delete', 'compact,delete'])(
  'retention.bytes does not explain an emptied target with %s',
  async (policy) => {
    const records = letters('abc').map((record) => ({ ...record, value: 'x'.repeat(1000) }));
    await using mirror = await TestMirror.copied({
      records,
      config: { 'retention.bytes': 2000, 'cleanup.policy': policy },
    });
    await mirror.target.admin.deleteRecords({ orders: { 0: 1 } });
    expect(await mirror.verify()).toMatchObject({ problems: [], warnings: expired });
    await mirror.target.admin.deleteRecords({ orders: { 0: 3 } });
    expect(await mirror.verify()).toMatchObject({ problems: missing, warnings: [] });
  },
);

test.concurrent('retention.bytes does not explain a deletion from a smaller log', async () => {
  await using mirror = await TestMirror.copied({ config: { 'retention.bytes': 1_000_000 } });
  await mirror.target.admin.deleteRecords({ orders: { 0: 1 } });
  expect(await mirror.verify()).toMatchObject({ problems: missing });
});

test.concurrent('verify compares the settings before and after the cutover', async () => {
  await using mirror = await TestMirror.copied();
  await mirror.source.admin.alterConfig({ topic: 'orders' }, { 'retention.ms': -1 });
  expect(await mirror.verify()).toMatchObject({
    problems: ['orders: retention.ms is 604800000 on the target instead of -1'],
  });
  await mirror.cutOver();
  await mirror.target.admin.alterConfig({ topic: 'orders' }, { 'max.message.bytes': 8_388_608 });
  expect(await mirror.verify()).toMatchObject({ problems: lines(/^orders: max.message.bytes is 8388608/) });
});

test.concurrent('verify compares the group offsets before and after the cutover', async () => {
  await using mirror = await TestMirror.copied();
  const verifyAt = async (side: 'source' | 'target', offset: number) => {
    await mirror[side].admin.alterConsumerGroupOffsets('billing', { orders: { 0: offset } });
    return await mirror.verify();
  };
  expect(await verifyAt('source', 2)).toMatchObject({ problems: lines(/^group billing: .*orders-0 is missing/) });
  await mirror.copy();
  expect(await verifyAt('source', 1)).toMatchObject({ problems: lines(/is 2 on the target instead of 1/) });
  expect(await verifyAt('source', 2)).toMatchObject({ problems: [], warnings: [] });
  expect(await verifyAt('target', 1)).toMatchObject({ problems: lines(/is 1 on the target instead of 2/) });
  expect(await verifyAt('target', 4)).toMatchObject({ problems: lines(/is 4 on the target instead of 2/) });
  expect(await verifyAt('target', 3)).toMatchObject({ problems: [], warnings: lines(/only if the group has moved/) });
  await mirror.cutOver();
  expect(await mirror.verify()).toMatchObject({ problems: [], warnings: [] });
  expect(await verifyAt('target', 1)).toMatchObject({ problems: lines(/is 1 on the target instead of 2/) });
});

test.concurrent('verify gives a running mirror time to copy a group offset', async () => {
  await using mirror = await TestMirror.create();
  mirror.start();
  await mirror.caughtUp();
  const rejected = mirror.to.intercept({ api: 'OffsetCommit', error: 'COORDINATOR_LOAD_IN_PROGRESS' });
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 2 } });
  expect(await mirror.verify({ onProgress: () => mirror.skip(8000) })).toMatchObject({
    problems: lines(/^group billing/),
  });
  expect(await mirror.verify({ onProgress: () => rejected.remove() })).toMatchObject({ problems: [] });
});
