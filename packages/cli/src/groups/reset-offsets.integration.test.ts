import { expect, onTestFinished, test, vi } from 'vitest';
import { translateKafkaTool } from '../kafka-tools.ts';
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

test('reset-offsets --to-current keeps the offset and removes its finished ranges', async () => {
  const { kafka, run } = await startOrdersCluster();
  const ranged = { offset: 1, metadata: `finished:1:${'A'.repeat(22)}:1:0:g` };
  const stored = async () => (await kafka.admin.listConsumerGroupOffsets(['billing']))['billing']?.['orders']?.[0];
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: ranged } });
  expect(await stored()).toMatchObject(ranged);
  await run('groups reset-offsets billing --all-topics --to-current --execute');
  expect(await stored()).toMatchObject({ offset: 1, metadata: '' });
});

test('reset-offsets --from-file clamps offsets and rejects malformed lines', async () => {
  const { run, fileWith } = await startOrdersCluster();
  const reset = (csv: string) => run(`groups reset-offsets billing --export --from-file ${fileWith(csv)}`);
  expect(await reset('orders,0,99\r\n')).toBe('orders,0,3');
  await expect(reset('orders,0,1\norders,1')).rejects.toThrow(':2: invalid line');
});

test("outside UTC, a time without a zone is rejected, but is UTC under the name of Kafka's tool", async () => {
  const { run } = await startOrdersCluster();
  vi.stubEnv('TZ', 'Asia/Tokyo');
  onTestFinished(() => void vi.unstubAllEnvs());
  const options = '--group billing --topic orders --export --to-datetime 2001-01-01T00:00:00.000';
  await expect(run(`groups reset-offsets ${options}`)).rejects.toThrow('has no time zone');
  await expect(run('topics replay orders --dry-run --from 2001-01-01')).rejects.toThrow('has no time zone');
  const translated = translateKafkaTool(`kafka-consumer-groups --reset-offsets ${options}`.split(' '));
  expect(translated).toContain('2001-01-01T00:00:00.000+00:00');
  expect(await run(translated.join(' '))).toBe('orders,0,0\norders,1,0');
});
