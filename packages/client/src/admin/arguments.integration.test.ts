import { beforeAll, expect, test } from 'vitest';
import type { Admin } from '../index.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster();

beforeAll(async () => {
  const compacted = { partitions: 1, config: { 'cleanup.policy': 'compact' } };
  await shared.kafka.admin.createTopics({ z: { partitions: 1 }, compacted });
});

test.each<[string, (admin: Admin) => Promise<unknown>]>([
  ["z: invalid offset spec 'earlest'", (admin) => admin.listOffsets({ z: 'earlest' as never })],
  ['z-0: invalid offset spec Invalid Date', (admin) => admin.listOffsets({ z: { 0: new Date('x') } })],
  ['z: invalid offset spec 5', (admin) => admin.listOffsets({ z: 5 as never })],
  ["z: invalid partition 'first'", (admin) => admin.listOffsets({ z: { first: 'latest' } as never })],
  ['n: invalid partitions NaN', (admin) => admin.createTopics({ n: { partitions: NaN } })],
  ['n: invalid replicationFactor 1.5', (admin) => admin.createTopics({ n: { replicationFactor: 1.5 } })],
  ['n: invalid assignment[0] 1', (admin) => admin.createTopics({ n: { assignment: [1] as never } })],
  ["z: invalid count '3'", (admin) => admin.createPartitions({ z: '3' as never })],
  ["z-0: invalid offset '7'", (admin) => admin.deleteRecords({ z: { 0: '7' as never } })],
  ["z-0: invalid offset '7'", (admin) => admin.alterConsumerGroupOffsets('g', { z: { 0: '7' as never } })],
  ['z-0: invalid replicas [ NaN ]', (admin) => admin.alterPartitionReassignments({ z: { 0: [NaN] } })],
  ['mean "isolation"', (admin) => admin.listOffsets({ z: 'latest' }, { readCommitted: true } as never)],
  ['option "stable"', (admin) => admin.committedOffsets('g', { stable: true } as never)],
  ['cannot encode NaN', (admin) => admin.unregisterBroker(NaN)],
])('an invalid argument is rejected with INVALID_ARGUMENT: %s', async (text, call) => {
  const expected = { code: 'INVALID_ARGUMENT', message: expect.stringContaining(text) };
  await expect(call(shared.kafka.admin)).rejects.toMatchObject(expected);
});

test('alterConsumerGroupOffsets never commits a negative offset', async () => {
  const { admin } = shared.kafka;
  await admin.alterConsumerGroupOffsets('kept', { z: 'max-timestamp' });
  for (const offset of [-1, -2]) {
    const altered = admin.alterConsumerGroupOffsets('kept', { z: { 0: offset } });
    await expect(altered).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  }
  expect(await admin.committedOffsets('kept')).toEqual({ z: { 0: 0 } });
});

test.each<[string, (admin: Admin) => Promise<unknown>]>([
  ['Offset 10 is above the high watermark', (admin) => admin.deleteRecords({ z: { 0: 10 } })],
  ['cleanup.policy must include delete', (admin) => admin.deleteRecords({ compacted: { 0: 0 } })],
  ['z has no partition 9: expected 0 to 0', (admin) => admin.deleteRecords({ z: { 9: 0 } })],
  ['z has no partition 8: expected 0 to 0', (admin) => admin.alterConsumerGroupOffsets('g', { z: { 8: 0 } })],
])('a failed item explains its cause: %s', async (text, call) => {
  const expected = { name: 'ItemsFailedError', message: expect.stringContaining(text) };
  await expect(call(shared.kafka.admin)).rejects.toMatchObject(expected);
});
