import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { runCommand } from '../testing/formatted-nodes.ts';

let cluster: TestCluster;
let kafka: Kafka;
beforeAll(async () => {
  cluster = await createCluster({ storage: 'disk' });
  kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: { partitions: 2 } });
  await kafka.producer().send(
    'orders',
    ['a', 'b', 'c'].map((value) => ({ value, partition: 0 })),
  );
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 2 } });
});
afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

async function printed(line: string): Promise<string> {
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await runCommand(...line.split(' '), '--bootstrap-server', cluster.bootstrap);
  return log.mock.calls.join('\n');
}

function fileWith(text: string): string {
  const path = join(cluster.directory, 'input');
  writeFileSync(path, text);
  return path;
}

test('reset-offsets --from-file restores the offsets that --export printed', async () => {
  await kafka.admin.alterConsumerGroupOffsets('a,"b"', { orders: { 0: 1 } });
  const groups = 'groups reset-offsets billing a,"b"';
  const csv = await printed(`${groups} --all-topics --to-current --export`);
  expect(csv).toBe('billing,orders,0,2\n"a,""b""",orders,0,1');
  await printed(`${groups} --all-topics --to-latest --execute`);
  await printed(`${groups} --from-file ${fileWith(csv)} --execute`);
  expect(await kafka.admin.committedOffsets('billing')).toEqual({ orders: { 0: 2 } });
  expect(await kafka.admin.committedOffsets('a,"b"')).toEqual({ orders: { 0: 1 } });
});

test('reset-offsets --from-file clamps offsets and rejects malformed lines', async () => {
  const reset = (csv: string) => printed(`groups reset-offsets billing --export --from-file ${fileWith(csv)}`);
  expect(await reset('orders,0,99\r\n')).toBe('orders,0,3');
  await expect(reset('orders,0,1\norders,1')).rejects.toThrow(':2: invalid line');
});

test('topics selects by regular expression, by ID and without internal topics', async () => {
  expect(await printed('topics create tmp-1 --replica-assignment 1,1,1')).toContain('3 partitions');
  const created = await kafka.admin.createTopics({ 'tmp-2': {} });
  const described = await printed(`topics describe --json --topic-id=${created['tmp-2']?.topicId}`);
  expect(JSON.parse(described)).toMatchObject([{ name: 'tmp-2' }]);
  expect(await printed('topics list --names --topic tmp-.*')).toBe('tmp-1\ntmp-2');
  expect(await printed('topics delete tmp-.*|__.*')).toBe('Deleted topic tmp-1.\nDeleted topic tmp-2.');
  expect(await printed('topics list --names')).toBe('__consumer_offsets\norders');
  expect(await printed('topics list --names --exclude-internal')).toBe('orders');
});

test('configs reads settings from a file and describes all topics', async () => {
  await printed(`configs alter orders --add-config-file ${fileWith('cleanup.policy=compact,delete\n')}`);
  const described = async (): Promise<unknown> =>
    JSON.parse(await printed('configs describe --entity-type topics --json'));
  const policy = expect.objectContaining({ name: 'cleanup.policy', value: 'compact,delete' });
  await expect
    .poll(described, { timeout: 30_000 })
    .toContainEqual({ name: 'orders', configs: expect.arrayContaining([policy]) });
});

test('offsets selects partitions by pattern', async () => {
  expect(await printed('topics offsets --topic-partitions ord.*:1-')).toBe('orders:1:0');
  expect(await printed('topics offsets --topic .* --exclude-internal-topics')).toBe('orders:0:3\norders:1:0');
});
