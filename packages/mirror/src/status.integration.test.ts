import { expect, test } from 'vitest';
import { eventually, letters, lines, TestMirror } from './testing/test-mirror.ts';

async function groupState(mirror: TestMirror): Promise<string | undefined> {
  return (await mirror.status()).groups[0]?.state;
}

test.concurrent('a group waits for its offsets and for each of its topics, and then moves', async () => {
  await using mirror = await TestMirror.copied();
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 1 } });
  expect(await groupState(mirror)).toBe('waiting');
  // The journal does not have this commit, as after a crash of the mirror.
  await mirror.target.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 1 } });
  expect(await groupState(mirror)).toBe('waiting');
  await mirror.copy();
  expect(await groupState(mirror)).toBe('ready');
  await mirror.target.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 2 } });
  expect(await groupState(mirror)).toBe('moved');
  await mirror.from.createTopics({ refunds: {} });
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { refunds: { 0: 0 } });
  expect(await groupState(mirror)).toBe('waiting');
});

test.concurrent('a group waits until the records that it has read are copied', async () => {
  await using mirror = await TestMirror.create();
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 3 } });
  await mirror.copy();
  await mirror.from.produce('orders', letters('d'));
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 4 } });
  expect(await groupState(mirror)).toBe('waiting');
});

test.concurrent('a mirror that has missed its heartbeat counts as stopped', async () => {
  await using mirror = await TestMirror.create();
  mirror.start();
  await mirror.caughtUp();
  using heartbeat = mirror.to.intercept({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' });
  await eventually(() => expect(heartbeat.requests).not.toEqual([]));
  mirror.skip(61_000);
  expect(await mirror.status()).toMatchObject({ state: 'stopped', problems: ['test: the mirror is not running'] });
});

test.concurrent('a group has moved if it has advanced on a partition without a source offset', async () => {
  await using mirror = await TestMirror.create({ partitions: 2 });
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { orders: { 1: 0 } });
  await mirror.copy();
  await mirror.target.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 1 } });
  expect(await groupState(mirror)).toBe('moved');
});

test.concurrent('a group has moved once it has members on the target, also after the cutover', async () => {
  await using mirror = await TestMirror.copied();
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 1 } });
  await mirror.cutOver();
  expect(await groupState(mirror)).toBe('ready');
  await using consumer = mirror.target.consumer({ topics: ['orders'], group: 'billing', commit: 'manual' });
  await new Promise((resolve) => void consumer.run(resolve));
  expect(await groupState(mirror)).toBe('moved');
});

test.concurrent('a journal with missing entries or a newer format is reported', async () => {
  await using mirror = await TestMirror.copied();
  const journal = '_tidelog_mirror_test';
  const entries = await mirror.to.records(journal);
  const overwrite = (prefix: string, value: string | null) =>
    mirror.to.produce(journal, [{ key: entries.find(({ key }) => key?.startsWith(prefix))?.key ?? '', value }]);
  await overwrite('page/', null);
  await expect(mirror.status()).rejects.toThrow('has lost records');
  await overwrite('version', '99');
  await expect(mirror.status()).rejects.toThrow('99');
});

test.concurrent('a target topic with more partitions does not start', async () => {
  await using mirror = await TestMirror.create();
  await mirror.to.createTopics({ orders: { partitions: 2 } });
  expect(await mirror.status()).toMatchObject({
    lag: 3,
    problems: lines(/^orders: .*has 2 partitions/, /not running/),
  });
});
