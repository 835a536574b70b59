import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ConfigResourceTypes,
  ConfigSource,
  Kafka,
  logLevel,
  ResourcePatternTypes,
  type Admin,
} from '../index.ts';

let servers: TestCluster;
let admin: Admin;
beforeAll(async () => {
  const settings = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
  };
  servers = await createCluster({ settings });
  admin = new Kafka({ brokers: servers.bootstrapBrokers, logLevel: logLevel.NOTHING }).admin();
  await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 2 }] });
});
afterAll(async () => {
  await admin.disconnect();
  await servers.close();
});

test("the ACL methods take and return kafkajs's numeric constants", async () => {
  const resource = {
    resourceType: AclResourceTypes.TOPIC,
    resourceName: 'secret',
    resourcePatternType: ResourcePatternTypes.PREFIXED,
  };
  const acl = { host: '*', operation: AclOperationTypes.READ, permissionType: AclPermissionTypes.DENY };
  const acls = ['User:alice', 'User:bob'].map((principal) => ({ ...acl, principal }));
  expect(await admin.createAcls({ acl: acls.map((one) => ({ ...one, ...resource })) })).toBe(true);
  const any = {
    resourceType: AclResourceTypes.ANY,
    resourcePatternType: ResourcePatternTypes.ANY,
    operation: AclOperationTypes.ANY,
    permissionType: AclPermissionTypes.ANY,
  };
  await expect
    .poll(async () => (await admin.describeAcls(any)).resources)
    .toEqual([{ ...resource, acls: expect.arrayContaining(acls) }]);
  const { filterResponses } = await admin.deleteAcls({ filters: [{ ...any, principal: 'User:bob' }] });
  expect(filterResponses).toMatchObject([{ errorCode: 0, matchingAcls: [{ errorCode: 0, ...acls[1], ...resource }] }]);
});

test('alterConfigs replaces the overrides, and describeConfigs returns the requested keys', async () => {
  const resource = { type: ConfigResourceTypes.TOPIC, name: 'orders' };
  const replace = (name: string, value: string) =>
    admin.alterConfigs({ resources: [{ ...resource, configEntries: [{ name, value }] }] });
  await replace('segment.bytes', '1048576');
  await replace('retention.ms', '1000');
  const resources = [{ ...resource, configNames: ['retention.ms', 'segment.bytes'] }];
  await expect
    .poll(async () => (await admin.describeConfigs({ resources })).resources[0]?.configEntries)
    .toMatchObject([
      { configName: 'retention.ms', configValue: '1000', configSource: ConfigSource.TOPIC_CONFIG },
      { configName: 'segment.bytes', isDefault: true },
    ]);
  await expect(replace('no.such.key', '1')).rejects.toMatchObject({
    name: 'KafkaJSProtocolError',
    type: 'INVALID_CONFIG',
  });
});

test('an unknown group is described as Dead, and deleting it does not affect the other groups', async () => {
  await admin.resetOffsets({ groupId: 'billing', topic: 'orders' });
  expect((await admin.listGroups()).groups).toMatchObject([{ groupId: 'billing' }]);
  expect((await admin.describeGroups(['unknown', 'billing'])).groups).toMatchObject([
    { groupId: 'unknown', state: 'Dead', members: [] },
    { groupId: 'billing', state: 'Empty' },
  ]);
  await expect(admin.deleteGroups(['unknown', 'billing'])).rejects.toMatchObject({
    name: 'KafkaJSDeleteGroupsError',
    groups: [{ groupId: 'unknown', errorCode: 69 }],
  });
  expect((await admin.listGroups()).groups).toEqual([]);
});

test('alterPartitionReassignments reports an error for each rejected partition', async () => {
  const partitionAssignment = [1, 99].map((brokerId, partition) => ({ partition, replicas: [brokerId] }));
  const topics = [{ topic: 'orders', partitionAssignment }];
  await expect(admin.alterPartitionReassignments({ topics })).rejects.toMatchObject({
    name: 'KafkaJSAggregateError',
    errors: [{ topic: 'orders', partition: 1, type: 'INVALID_REPLICA_ASSIGNMENT' }],
  });
  const ongoing = await admin.listPartitionReassignments({ topics: [{ topic: 'orders', partitions: [0, 1] }] });
  expect(ongoing).toEqual({ topics: [] });
});

test.each(['listTopics', 'fetchTopicMetadata'] as const)('%s retries a failed Metadata request', async (method) => {
  const expected = await admin[method]();
  const failures = servers.intercept({ api: 'Metadata', disconnect: 'before', times: 3 });
  expect(await admin[method]()).toEqual(expected);
  expect(failures.requests).toHaveLength(3);
});

test('createTopics keeps waiting for leaders after a failed Metadata request', async () => {
  using _ = servers.intercept({ api: 'Metadata', topic: 'awaited', disconnect: 'before' });
  const created = admin.createTopics({ topics: [{ topic: 'awaited' }], timeout: 2000 });
  await expect(created).rejects.toThrow('Timed out waiting for the new topics to get leaders');
});
