/** Tests that the admin client and the nodes apply every item of a request, at each level of its lists. */
import { Kafka, settle, type Admin } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';

const names = ['a', 'b'];
const allPartitions = ['a-0', 'a-1', 'b-0', 'b-1'];
/** Returns the same value for two items. */
const both = <T>(value: T): Record<string, T> => ({ a: value, b: value });
/** Returns the same value for two partitions of two topics. */
const each = <T>(value: T): Record<string, Record<number, T>> => both({ 0: value, 1: value });
let cluster: TestCluster;
let kafka: Kafka;
let admin: Admin;

beforeAll(async () => {
  cluster = await createCluster({ brokers: 3 });
  kafka = new Kafka(cluster.bootstrap);
  admin = kafka.admin;
  await admin.createTopics(both({ assignment: [[1]] }));
  await admin.createPartitions(both({ count: 2, assignment: [[1]] }));
  const records = [0, 0, 1, 1].map((partition) => ({ partition, value: 'x' }));
  for (const topic of names) await cluster.produce(topic, records);
});

afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

test('DeleteRecords, ListOffsets and DescribeProducers', async () => {
  expect(await admin.deleteRecords(each(1))).toEqual(each(1));
  expect(await admin.listOffsets(both('earliest'))).toEqual(each(1));
  expect(await admin.describeProducers(both([0, 1]))).toEqual(each(expect.any(Array)));
});

test('the offsets of consumer groups', async () => {
  for (const groupId of names) await admin.alterConsumerGroupOffsets(groupId, each(2));
  expect(await admin.listConsumerGroupOffsets(names)).toMatchObject(both(each({ offset: 2 })));
  expect(Object.keys(await admin.describeConsumerGroups(names)).toSorted()).toEqual(names);
  await admin.deleteConsumerGroupOffsets('a', both([0, 1]));
  expect(await admin.committedOffsets('a')).toEqual({});
  await admin.alterConsumerGroupOffsets('a', each(2));
  await admin.deleteConsumerGroups(names);
  expect(await admin.listConsumerGroupOffsets(names)).toEqual(both({}));
});

test('the offsets of share groups', async () => {
  for (const groupId of ['x', 'y', 'z']) await admin.alterShareGroupOffsets(groupId, each(2));
  const offsets = each({ startOffset: 2 });
  expect(await admin.listShareGroupOffsets(['x', 'y'])).toMatchObject({ x: offsets, y: offsets });
  await admin.deleteShareGroupOffsets('z', names);
  expect(await admin.listShareGroupOffsets(['z'])).toEqual({ z: {} });
  await admin.deleteShareGroups(['x', 'y']);
  expect(Object.keys((await settle(admin.describeShareGroups(['x', 'y', 'z']))).results)).toEqual(['z']);
});

test.for(['incrementalAlterConfigs', 'replaceConfigs'] as const)('%s and DescribeConfigs', async (method) => {
  const value = String(10_000 + method.length);
  const configs = { 'flush.messages': value, 'max.message.bytes': value };
  const resources = names.map((topic) => ({ topic }));
  await admin[method](resources.map((resource) => ({ resource, configs })));
  const entries = { 'flush.messages': { value }, 'max.message.bytes': { value } };
  const described = () => admin.describeConfigs(resources, { keys: Object.keys(configs) });
  await expect.poll(described).toMatchObject([{ entries }, { entries }]);
});

test('an invalid second item fails an atomic request', async () => {
  const invalid = { code: expect.stringContaining('INVALID') };
  await expect(admin.alterConfig({ topic: 'a' }, { 'flush.ms': 1, 'segment.ms': 'x' })).rejects.toMatchObject(invalid);
  await expect(admin.alterConfig({ brokerLogger: 1 }, { root: 'INFO', other: 'INFO' })).rejects.toMatchObject(invalid);
  const quotas = { producer_byte_rate: 1, consumer_byte_rate: -1 };
  await expect(admin.alterClientQuotas({ clientId: 'app' }, quotas)).rejects.toMatchObject(invalid);
  const levels = { 'group.version': 1, 'share.version': 99 };
  await expect(admin.updateFeatures(levels)).rejects.toThrow('share.version');
});

test('AlterClientQuotas', async () => {
  const quotas = { consumer_byte_rate: 1, producer_byte_rate: 2 };
  await admin.alterClientQuotas({ clientId: 'app' }, quotas);
  await expect.poll(() => admin.describeClientQuotas()).toMatchObject([{ quotas }]);
});

test('AlterUserScramCredentials', async () => {
  const users = async (): Promise<string[]> => (await admin.describeUserScramCredentials()).map(({ user }) => user);
  await admin.alterUserScramCredentials(both({ password: 'secret' }));
  await expect.poll(users).toEqual(expect.arrayContaining(names));
  await admin.alterUserScramCredentials(both(null));
  await expect.poll(users).toEqual([]);
});

test('InitProducerId and DescribeTransactions', async () => {
  await admin.fenceProducers(names);
  expect(await admin.describeTransactions(names)).toMatchObject(both({ state: 'Empty' }));
});

test('AlterReplicaLogDirs', async () => {
  const replicas = names.flatMap((topic) => [0, 1].map((partition) => ({ topic, partition })));
  const moved = admin.alterReplicaLogDirs(replicas.map((replica) => ({ ...replica, brokerId: 1, path: '/nowhere' })));
  const { failures } = await settle(moved);
  expect(Object.values(failures).map(({ code }) => code)).toEqual(replicas.map(() => 'LOG_DIR_NOT_FOUND'));
});

test('reassignments and elections', async () => {
  await cluster.stop(3);
  await admin.alterPartitionReassignments(each([1, 3]));
  for (const options of [{}, { partitions: both([0, 1]) }])
    expect(await admin.listPartitionReassignments(options)).toMatchObject(each({ addingReplicas: [3] }));
  await admin.alterPartitionReassignments(each([2, 1]));
  await expect.poll(() => admin.listPartitionReassignments()).toEqual({});
  const elected = await admin.electLeaders('preferred', { partitions: both([0, 1]) });
  expect(elected.map(({ topic, partition }) => `${topic}-${partition}`).toSorted()).toEqual(allPartitions);
});

test('DeleteTopics, which also deletes the offsets of every group', async () => {
  for (const groupId of names) await admin.alterConsumerGroupOffsets(groupId, each(2));
  await admin.deleteTopics(names);
  await expect.poll(() => admin.listTopics()).toEqual([]);
  await expect.poll(() => admin.listConsumerGroupOffsets(names)).toEqual(both({}));
});

test('UpdateFeatures', async () => {
  await admin.updateFeatures({ 'group.version': 0, 'transaction.version': 0 }, { downgrade: 'safe' });
  const disabled = { 'group.version': { level: 0 }, 'transaction.version': { level: 0 } };
  await expect.poll(() => admin.describeFeatures()).toMatchObject(disabled);
});
