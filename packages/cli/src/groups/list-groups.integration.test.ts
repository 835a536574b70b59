import { expect, test } from 'vitest';
import { startOrdersCluster } from '../testing/orders-cluster.ts';

test('groups list shows the lag', async () => {
  const { kafka, run } = await startOrdersCluster();
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 1, 1: 0 } });
  expect(await run('groups list')).toMatch(/billing +classic +Empty +2 +orders/i);
  expect(await run('groups list --names')).toBe('billing');
});
