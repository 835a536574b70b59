import { expect, test } from 'vitest';
import { planMirror } from './dry-run.ts';
import { letters, lines, TestMirror } from './testing/test-mirror.ts';

const changed = lines(/^orders: the offsets differ on the target.*Streams' state directories.*stored outside a group/);

test.concurrent('the commands name the topics whose offsets change, also in a rollback', async () => {
  await using mirror = await TestMirror.create();
  await mirror.from.createTopics({ plain: { records: letters('abc') } });
  await mirror.source.admin.deleteRecords({ orders: { 0: 1 } });
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 2 } });
  expect(await planMirror(mirror.options)).toMatchObject({ warnings: lines(/orders.*the offsets can differ/) });
  await mirror.copy();
  expect(await mirror.status()).toMatchObject({ warnings: changed });
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: changed });
  expect(await mirror.target.admin.committedOffsets('billing')).toEqual({ orders: { 0: 1 } });

  mirror.reverse();
  await mirror.from.produce('orders', letters('de'));
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 3 } });
  expect(await planMirror(mirror.options)).toMatchObject({ warnings: lines(/orders.*offsets can differ/) });
  await mirror.copy();
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: changed });
  expect(await mirror.target.admin.committedOffsets('billing')).toEqual({ orders: { 0: 4 } });
});
