import { expect, test } from 'vitest';
import { syncAcls } from './acl-sync.ts';
import { Journal } from './journal.ts';
import { Mirror } from './mirror.ts';
import { eventually, letters, TestMirror } from './testing/test-mirror.ts';

test('a journal that an administrator has created with several partitions keeps all entries', async () => {
  await using mirror = await TestMirror.create();
  const { topic } = new Journal(mirror.options);
  await mirror.to.createTopics({ [topic]: { partitions: 6, config: { 'cleanup.policy': 'compact' } } });
  mirror.start();
  await eventually(async () => expect(await mirror.to.records('orders')).toHaveLength(3));
  await mirror.stop();
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: [] });
});

test('no record or group offset reaches the target before the journal has it', async () => {
  await using clusters = await TestMirror.copied();
  const mirror = new Mirror(clusters.options);
  await using _ = { [Symbol.asyncDispose]: () => mirror.stop() };
  await mirror.claim();
  await mirror.syncTopics();
  const { topic } = mirror.journal;
  using rejected = clusters.to.intercept({ api: 'Produce', topic, error: 'TOPIC_AUTHORIZATION_FAILED' });

  await clusters.from.produce('orders', letters('d'));
  await eventually(() => expect(rejected.requests).not.toEqual([]));
  expect.soft(await clusters.to.records('orders')).toHaveLength(3);

  await clusters.source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 2 } });
  await expect(mirror.syncGroups()).rejects.toThrow(topic);
  expect(await clusters.target.admin.committedOffsets('billing')).toEqual({});
});

test('no topic, setting or ACL changes on the target before the journal is written', async () => {
  await using clusters = await TestMirror.copied();
  const { source, target, options } = clusters;
  await source.admin.createTopics({ invoices: { partitions: 1 } });
  await source.admin.alterConfig({ topic: 'orders' }, { 'delete.retention.ms': 1000 });
  const acl = { principal: 'User:shop', operation: 'WRITE', resourceType: 'TOPIC', resourceName: 'other' } as const;
  await source.admin.createAcls([{ ...acl, permission: 'ALLOW' }]);
  const mirror = new Mirror(options);
  await using _ = { [Symbol.asyncDispose]: () => mirror.stop() };
  await mirror.claim();
  const { topic } = mirror.journal;
  clusters.to.intercept({ api: 'Produce', topic, error: 'TOPIC_AUTHORIZATION_FAILED' });

  await expect(mirror.syncTopics()).rejects.toThrow(topic);
  await expect(syncAcls({ ...options, acls: true }, mirror.journal)).rejects.toThrow(topic);
  expect.soft(await target.admin.listTopics()).not.toContain('invoices');
  const settings = await target.admin.describeConfig({ topic: 'orders' });
  expect.soft(settings['delete.retention.ms']?.value).toBe('86400000');
  expect(await target.admin.describeAcls()).toEqual([]);
});

test('the journal records a cutover only after the final settings are applied', async () => {
  await using mirror = await TestMirror.copied();
  mirror.to.intercept({ api: 'IncrementalAlterConfigs', error: 'POLICY_VIOLATION' });
  await expect(mirror.cutOver()).rejects.toThrow('POLICY_VIOLATION');
  expect(await mirror.status()).toMatchObject({ state: 'stopped' });
});
