import { expect, test, vi } from 'vitest';
import { startOrdersCluster } from '../../testing/orders-cluster.ts';

test('topics create accepts -p, -r and units, and topics list shows the partitions', async () => {
  const { run } = await startOrdersCluster();
  await run('topics create short -p 3 -r 1 -c retention.ms=7d,segment.bytes=64MiB');
  await expect.poll(() => run('topics describe short')).toMatch(/retention.ms=604800000.*segment.bytes=67108864/);
  expect(await run('topics list')).toMatch(/short +3 +1 +ok/);
});

test('topics selects by regular expression, by ID and without internal topics', async () => {
  const { kafka, run } = await startOrdersCluster();
  expect(await run('topics create tmp-1 --replica-assignment 1,1,1')).toContain('3 partitions');
  const created = await kafka.admin.createTopics({ 'tmp-2': {} });
  const described = await run(`topics describe --json --topic-id=${created['tmp-2']?.topicId}`);
  expect(JSON.parse(described)).toMatchObject([{ name: 'tmp-2' }]);
  expect(await run('topics list --names --topic tmp-.*')).toBe('tmp-1\ntmp-2');
  expect(await run('topics delete tmp-.*|__.*')).toBe('Deleted topic tmp-1.\nDeleted topic tmp-2.');
  expect(await run('topics list --names')).toBe('__consumer_offsets\norders');
  expect(await run('topics list --names --exclude-internal')).toBe('orders');
});

test('topics describe reports an unknown topic', async () => {
  const { run } = await startOrdersCluster();
  await expect(run('topics describe ordres')).rejects.toThrow('topic ordres does not exist; run "tidelog topics list"');
});

test('topics alter adds partitions', async () => {
  const { run } = await startOrdersCluster();
  await run('topics alter orders --partitions 5');
  await expect.poll(() => run('topics list')).toMatch(/orders +5 +1/);
});

test('topics create warns about a setting that has no effect', async () => {
  const { run } = await startOrdersCluster();
  using error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  await run('topics create events --config preallocate=true,retention.ms=5');
  expect(error.mock.calls.flat()).toEqual([
    'warning: Tidelog ignores preallocate because segment files are not preallocated',
  ]);
});

test('topics delete --json prints its result as JSON', async () => {
  const { run } = await startOrdersCluster();
  expect(JSON.parse(await run('topics delete orders --json'))).toEqual({ done: 'Deleted topic orders.' });
});
