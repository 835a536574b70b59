import { expect, test } from 'vitest';
import { startOrdersCluster } from '../testing/orders-cluster.ts';

test('reset-offsets --from-file restores the offsets that --export printed', async () => {
  const { kafka, run, fileWith } = await startOrdersCluster();
  await kafka.admin.alterConsumerGroupOffsets('a,"b"', { orders: { 0: 1 } });
  const groups = 'groups reset-offsets billing a,"b"';
  const csv = await run(`${groups} --all-topics --to-current --export`);
  expect(csv).toBe('billing,orders,0,2\n"a,""b""",orders,0,1');
  await run(`${groups} --all-topics --to-latest --execute`);
  await run(`${groups} --from-file ${fileWith(csv)} --execute`);
  expect(await kafka.admin.committedOffsets('billing')).toEqual({ orders: { 0: 2 } });
  expect(await kafka.admin.committedOffsets('a,"b"')).toEqual({ orders: { 0: 1 } });
});

test('reset-offsets --from-file clamps offsets and rejects malformed lines', async () => {
  const { run, fileWith } = await startOrdersCluster();
  const reset = (csv: string) => run(`groups reset-offsets billing --export --from-file ${fileWith(csv)}`);
  expect(await reset('orders,0,99\r\n')).toBe('orders,0,3');
  await expect(reset('orders,0,1\norders,1')).rejects.toThrow(':2: invalid line');
});
