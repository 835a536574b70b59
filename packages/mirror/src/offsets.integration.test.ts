import type { Kafka } from '@tidelog/client';
import { offsetGapsFeature } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { planMirror } from './dry-run.ts';
import { eventually, letters, lines, TestMirror } from './testing/test-mirror.ts';

const changed = lines(/^orders: the offsets differ on the target.*Streams' state directories.*stored outside a group/);

test.concurrent('the commands name the topics whose offsets change, also in a rollback', async () => {
  await using mirror = await TestMirror.create();
  await mirror.target.admin.updateFeatures({ [offsetGapsFeature]: 0 }, { downgrade: 'unsafe' });
  await eventually(async () =>
    expect((await mirror.target.admin.describeFeatures())[offsetGapsFeature]?.level).toBe(0),
  );
  await mirror.from.createTopics({ plain: { records: letters('abc') } });
  await mirror.source.admin.deleteRecords({ orders: { 0: 1 } });
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 2 } });
  expect(await planMirror(mirror.options)).toMatchObject({ warnings: lines(/orders.*can differ.*features upgrade/) });
  await mirror.copy();
  expect(await mirror.status()).toMatchObject({ warnings: changed });
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: changed });
  expect(await mirror.target.admin.committedOffsets('billing')).toEqual({ orders: { 0: 1 } });

  mirror.reverse();
  await mirror.from.produce('orders', letters('de'));
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 3 } });
  expect(await planMirror(mirror.options)).toMatchObject({ warnings: lines(/^orders: the offsets can differ/) });
  await mirror.copy();
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: changed });
  expect(await mirror.target.admin.committedOffsets('billing')).toEqual({ orders: { 0: 4 } });
});

async function rangeOf({ admin }: Kafka): Promise<unknown[]> {
  const starts = await admin.listOffsets({ orders: 'earliest' });
  const ends = await admin.listOffsets({ orders: 'latest' });
  return [starts['orders']?.[0], ends['orders']?.[0]];
}

/** Writes an aborted and a committed record, which take four offsets with their markers. */
async function transact({ source }: TestMirror): Promise<void> {
  const [start, end] = await rangeOf(source);
  await using producer = source.producer({ transactionalId: 'shop' });
  const aborted = producer.transaction(async (transaction) => {
    await transaction.send('orders', letters('x'));
    throw new Error('declined');
  });
  await expect(aborted).rejects.toThrow('declined');
  await producer.transaction((transaction) => transaction.send('orders', letters('d')));
  await eventually(async () => expect(await rangeOf(source)).toEqual([start, Number(end) + 4]));
}

test.concurrent('a cutover and a rollback keep all records, and print the command that aligns the starts', async () => {
  await using mirror = await TestMirror.create();
  for (const range of [
    [1, 7],
    [4, 11],
  ] as const) {
    await transact(mirror);
    expect(await planMirror(mirror.options)).toMatchObject({ problems: [], warnings: [] });
    await mirror.copy();
    const copies = await mirror.to.records('orders');
    await mirror.source.admin.deleteRecords({ orders: { 0: range[0] } });
    const command = new RegExp(
      `^orders-0: .*"tidelog topics delete-records orders:0 --before ${range[0]}" on the target`,
    );
    expect(await mirror.cutOver()).toEqual({ problems: [], warnings: lines(command) });
    expect(await mirror.to.records('orders')).toEqual(copies);
    expect(await mirror.verify()).toMatchObject({ problems: [], warnings: [] });

    await mirror.target.admin.deleteRecords({ orders: { 0: range[0] } });
    expect(await rangeOf(mirror.target)).toEqual(range);
    expect(await mirror.to.records('orders')).toEqual(await mirror.from.records('orders'));
    expect(await mirror.verify()).toMatchObject({ problems: [], warnings: [] });
    const settings = await mirror.target.admin.describeConfig({ topic: 'orders' });
    expect(settings['message.offset.gaps.enable']?.isDefault).toBe(true);
    mirror.reverse();
  }
  expect(mirror.warnings).toEqual([]);
});

test.concurrent('an emptied partition keeps its start offset, and the progress counts only records', async () => {
  await using mirror = await TestMirror.create();
  await mirror.source.admin.deleteRecords({ orders: { 0: 3 } });
  const progress: string[] = [];
  mirror.start({ onProgress: (text) => void progress.push(text) });
  await mirror.caughtUp();
  await eventually(async () => expect(await rangeOf(mirror.target)).toEqual([3, 3]));
  await transact(mirror);
  await eventually(() => expect(progress.at(-1)).toBe('Copying 1 partition: 1 record, lag 0'));
  expect(await mirror.status()).toMatchObject({ lost: 0, warnings: [] });
});

test.concurrent('a cutover warns if the target starts later than the source', async () => {
  await using mirror = await TestMirror.copied();
  await mirror.target.admin.deleteRecords({ orders: { 0: 1 } });
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: lines(/^orders-0: .*deleted old records/) });
});

test.concurrent('a gap waits for a leader that lacks the setting, instead of counting as rejected', async () => {
  await using mirror = await TestMirror.copied();
  await mirror.target.admin.alterConfig({ topic: 'orders' }, { 'message.offset.gaps.enable': null });
  await transact(mirror);
  const setting = mirror.to.intercept({ api: 'IncrementalAlterConfigs', error: 'NOT_CONTROLLER' });
  const attempts = mirror.to.intercept({ api: 'Produce', topic: 'orders', delayMs: 0 });
  mirror.start();
  await eventually(() => expect(attempts.requests.length).toBeGreaterThan(2));
  setting.remove();
  await mirror.caughtUp();
  expect(mirror.warnings.join()).not.toContain('was rejected');
});

test.concurrent('a cutover deletes the leading gap of a copy that it has written itself', async () => {
  await using mirror = await TestMirror.create();
  await mirror.source.admin.deleteRecords({ orders: { 0: 2 } });
  await mirror.planWithoutCopying();
  const rejected = mirror.to.intercept({ api: 'Produce', topic: 'orders', error: 'NOT_ENOUGH_REPLICAS' });
  const onProgress = (text: string): void => {
    if (text.startsWith('Copying the last records')) rejected.remove();
  };
  expect(await mirror.cutOver({ onProgress })).toEqual({ problems: [], warnings: [] });
  expect(await rangeOf(mirror.target)).toEqual([2, 3]);
});
