import { expect, test } from 'vitest';
import { ItemsFailedError } from '../index.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 3 });

test('the admin creates, describes, adds partitions to and deletes topics, with a result per topic', async () => {
  const { admin } = shared.kafka;
  const made = await admin.createTopics({
    orders: { partitions: 3, config: { 'cleanup.policy': 'compact' } },
    placed: {
      assignment: [
        [1, 2],
        [2, 3],
      ],
    },
  });
  expect(made).toMatchObject({
    orders: { partitions: 3, replicationFactor: 3 },
    placed: { partitions: 2, replicationFactor: 2 },
  });
  expect(await admin.listTopics()).toEqual(['orders', 'placed']);
  const { placed } = await admin.describeTopics(['placed']);
  expect(placed?.partitions.map(({ leaderId, replicas }) => [leaderId, replicas])).toEqual([
    [1, [1, 2]],
    [2, [2, 3]],
  ]);
  await admin.createPartitions({ orders: 5 });
  expect((await admin.describeTopics(['orders']))['orders']?.partitions).toHaveLength(5);

  const again = await admin.createTopics({ orders: {}, later: {} }).catch((error: unknown) => error);
  expect(again).toBeInstanceOf(ItemsFailedError);
  expect(again).toMatchObject({
    code: 'TOPIC_ALREADY_EXISTS',
    message: expect.stringContaining('Cannot create topic orders: TOPIC_ALREADY_EXISTS'),
    results: { later: { replicationFactor: 3 } },
  });
  await admin.deleteTopics(['later', 'placed']);
  await expect(admin.describeTopics(['placed'])).rejects.toMatchObject({ code: 'UNKNOWN_TOPIC_OR_PARTITION' });
  await expect(admin.deleteTopics(['placed'])).rejects.toThrow('Cannot delete topic placed: UNKNOWN_TOPIC');
});

test('alterConfig changes individual keys and describeConfig returns them', async () => {
  const { admin } = shared.kafka;
  await admin.createTopics({ configured: { config: { 'retention.ms': 1000 } } });
  await admin.alterConfig({ topic: 'configured' }, { 'segment.bytes': 1_048_576, 'retention.ms': null });
  // Poll, because Apache Kafka's brokers apply the change shortly after they respond.
  await expect
    .poll(() => admin.describeConfig({ topic: 'configured' }), { timeout: 30_000 })
    .toMatchObject({
      'segment.bytes': { value: '1048576', isDefault: false },
      'retention.ms': { value: '604800000', isDefault: true },
    });
  expect((await admin.describeConfig({ broker: 2 }))['node.id']?.value).toBe('2');
  const resources = await admin.listConfigResources();
  expect(resources).toEqual(expect.arrayContaining([{ topic: 'configured' }, { broker: 2 }, { brokerLogger: 2 }]));
  expect(Object.keys(await admin.describeConfig({ brokerLogger: 2 }))).not.toEqual([]);
  await expect(admin.alterConfig({ topic: 'configured' }, { 'no.such.key': 1 })).rejects.toMatchObject({
    code: 'INVALID_CONFIG',
    message: expect.stringContaining('Cannot alter the configuration of topic configured'),
  });
});

test('the admin lists offsets, alters and deletes the offsets of a group, and deletes records', async () => {
  const { admin } = shared.kafka;
  await admin.createTopics({ read: { partitions: 2 } });
  const records = ['a', 'b', 'c'].map((value, i) => ({ value, partition: 0, timestamp: 1000 * (i + 1) }));
  await shared.kafka.producer().send('read', records);
  expect(await admin.listOffsets({ read: 'latest' })).toEqual({ read: { 0: 3, 1: 0 } });
  expect(await admin.listOffsets({ read: new Date(2000) })).toEqual({ read: { 0: 1, 1: 0 } });

  const consumer = shared.kafka.consumer({ group: 'billing', topics: ['read'] });
  for await (const { value } of consumer) if (value?.toString() === 'b') break;
  const { state, members } = await admin.describeGroup('billing');
  expect([state, members.map(({ assignment }) => assignment)]).toEqual(['Stable', [{ read: [0, 1] }]]);
  await expect(admin.alterConsumerGroupOffsets('billing', { read: 'latest' })).rejects.toMatchObject({
    code: 'NON_EMPTY_GROUP',
  });
  await consumer.close();
  expect((await admin.committedOffsets('billing'))['read']?.[0]).toBe(1);
  expect(await admin.alterConsumerGroupOffsets('billing', { read: 'latest' })).toEqual({ read: { 0: 3, 1: 0 } });
  await admin.alterConsumerGroupOffsets('billing', { read: { 0: 2 } });
  expect(await admin.committedOffsets('billing')).toEqual({ read: { 0: 2, 1: 0 } });
  expect(await admin.listGroups({ states: ['Empty'] })).toMatchObject([{ groupId: 'billing', state: 'Empty' }]);
  await admin.deleteConsumerGroupOffsets('billing', { read: [1] });
  expect(await admin.committedOffsets('billing')).toEqual({ read: { 0: 2 } });
  await admin.deleteConsumerGroups(['billing']);
  await expect(admin.describeGroup('billing')).rejects.toMatchObject({ code: 'GROUP_ID_NOT_FOUND' });

  await expect(admin.deleteRecords({ read: { 0: -1 } })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  expect(await admin.deleteRecords({ read: { 0: 2 } })).toEqual({ read: { 0: 2 } });
  expect(await admin.listOffsets({ read: 'earliest' })).toEqual({ read: { 0: 2, 1: 0 } });
});

test('removeMembersFromConsumerGroup removes a static member that closed without leaving', async () => {
  const { admin } = shared.kafka;
  await admin.createTopics({ watched: {} });
  await shared.kafka.producer().send('watched', { value: 'a' });
  const identity = { group: 'watchers', protocol: 'classic', instanceId: 'worker-1' } as const;
  const consumer = shared.kafka.consumer({ ...identity, topics: ['watched'] });
  for await (const _ of consumer) break;
  await consumer.close();
  expect((await admin.describeGroup('watchers')).members).toMatchObject([{ instanceId: 'worker-1' }]);
  await expect(admin.removeMembersFromConsumerGroup('watchers', { instanceIds: ['worker-2'] })).rejects.toMatchObject({
    failures: { 'worker-2': { code: 'UNKNOWN_MEMBER_ID' } },
  });
  await admin.removeMembersFromConsumerGroup('watchers');
  expect(await admin.describeGroup('watchers')).toMatchObject({ state: 'Empty', members: [] });
});

test('describeCluster returns the cluster ID and all brokers', async () => {
  const { clusterId, brokers } = await shared.kafka.admin.describeCluster();
  expect(clusterId).toBe(shared.servers.clusterId);
  expect(brokers.map(({ nodeId }) => nodeId).toSorted((one, other) => one - other)).toEqual([1, 2, 3]);
});
