import { expect, test } from 'vitest';
import { Journal } from './journal.ts';
import { eventually, TestMirror } from './testing/test-mirror.ts';

test('a journal that an administrator has created with several partitions keeps all entries', async () => {
  await using mirror = await TestMirror.create();
  const { topic } = new Journal(mirror.options);
  await mirror.to.createTopics({ [topic]: { partitions: 6, config: { 'cleanup.policy': 'compact' } } });
  mirror.start();
  await eventually(async () => expect(await mirror.to.records('orders')).toHaveLength(3));
  await mirror.stop();
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: [] });
});
