import assert from 'node:assert/strict';
import { zeroUuid } from '@tidelog/base';
import type { Admin, KafkaErrorCode } from '@tidelog/client';
import { occasional, type Row, type Setting, type Table } from './scenario.ts';

interface Caller extends Pick<Setting, 'name' | 'options' | 'exists'> {
  readonly admin: Admin;
  readonly index: number;
}

interface Errors {
  /** The error if the topic, group or transactional ID is missing. */
  readonly missing?: KafkaErrorCode;
  /** The errors in both settings, for example because another caller has made the same change first. */
  readonly always?: readonly KafkaErrorCode[];
}

/** If the resources exist, the name belongs to a topic with one record, a consumer group and a transactional ID. */
function row(call: (caller: Caller) => Promise<unknown>, { missing, always = [] }: Errors = {}): Row {
  return occasional(async ({ kafka, name, exists, options }) => {
    const { admin } = kafka;
    if (exists) {
      await admin.createTopics({ [name]: { partitions: 1 } });
      await using producer = kafka.producer({ transactionalId: name });
      await producer.transaction((transaction) => transaction.send(name, { value: 'only' }));
      await admin.alterConsumerGroupOffsets(name, { [name]: { 0: 1 } });
    }
    const errors = exists || missing === undefined ? always : [missing, ...always];
    const callAs = async (index: number): Promise<void> => {
      await call({ admin, name, exists, options, index });
      assert(exists || missing === undefined, 'the call has succeeded although its resource is missing');
    };
    return { call: callAs, errors };
  });
}

const ofTopic = { missing: 'UNKNOWN_TOPIC_OR_PARTITION' } as const;
const ofGroup = { missing: 'GROUP_ID_NOT_FOUND' } as const;
const noGroup = { always: ['GROUP_ID_NOT_FOUND'] } as const;
const noAuthorizer = { always: ['SECURITY_DISABLED'] } as const;
const noTokens = { always: ['DELEGATION_TOKEN_AUTH_DISABLED', 'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'] } as const;
const unknownNode = 99;
const voter = { nodeId: unknownNode, directoryId: zeroUuid.replace('A', 'B') };
const hmac = Buffer.from('unknown').toString('base64');
const configs = { 'retention.ms': 3_600_000 };
const hasOnly = async (result: Promise<object>, key: string): Promise<void> =>
  assert.deepEqual(Object.keys(await result), [key]);
const includes = async (list: Promise<unknown[]>, { name, exists }: Caller): Promise<void> =>
  assert.equal(JSON.stringify(await list).includes(`"${name}"`), exists);

export const adminCalls: Table<Admin> = {
  createTopics: row(({ admin, name, options }) => admin.createTopics({ [name]: {} }, options), {
    always: ['TOPIC_ALREADY_EXISTS'],
  }),
  deleteTopics: row(({ admin, name, options }) => admin.deleteTopics([name], options), {
    always: ['UNKNOWN_TOPIC_OR_PARTITION'],
  }),
  createPartitions: row(({ admin, name, options }) => admin.createPartitions({ [name]: 2 }, options), {
    ...ofTopic,
    always: ['INVALID_PARTITIONS'],
  }),
  listTopics: row((caller) => includes(caller.admin.listTopics(caller.options), caller)),
  describeTopics: row(({ admin, name, options }) => hasOnly(admin.describeTopics([name], options), name), ofTopic),
  describeTopicPartitions: row(
    ({ admin, name, options }) => hasOnly(admin.describeTopicPartitions([name], options), name),
    ofTopic,
  ),
  listOffsets: row(async ({ admin, name, options }) => {
    assert.deepEqual(await admin.listOffsets({ [name]: 'earliest' }, options), { [name]: { 0: 0 } });
  }, ofTopic),
  deleteRecords: row(async ({ admin, name, options }) => {
    assert.deepEqual(await admin.deleteRecords({ [name]: { 0: 1 } }, options), { [name]: { 0: 1 } });
  }, ofTopic),
  alterPartitionReassignments: row(
    ({ admin, name, options }) => admin.alterPartitionReassignments({ [name]: { 0: [1] } }, options),
    ofTopic,
  ),
  listPartitionReassignments: row(async ({ admin, options }) =>
    assert.deepEqual(await admin.listPartitionReassignments(options), {}),
  ),
  electLeaders: row(
    ({ admin, name, options }) => admin.electLeaders('preferred', { partitions: { [name]: [0] }, ...options }),
    { ...ofTopic, always: ['PREFERRED_LEADER_NOT_AVAILABLE'] },
  ),
  describeLogDirs: row(({ admin, options }) => hasOnly(admin.describeLogDirs(options), '1'), {
    always: ['BROKER_NOT_AVAILABLE', 'NETWORK_EXCEPTION'],
  }),
  alterReplicaLogDirs: row(
    ({ admin, name, options }) =>
      admin.alterReplicaLogDirs([{ topic: name, partition: 0, brokerId: 1, path: '/missing' }], options),
    { ...ofTopic, always: ['LOG_DIR_NOT_FOUND', 'REPLICA_NOT_AVAILABLE'] },
  ),
  describeConfigs: row(async ({ admin, name, options }) => {
    assert.deepEqual((await admin.describeConfigs([{ topic: name }], options))[0]?.resource, { topic: name });
  }, ofTopic),
  describeConfig: row(
    async ({ admin, name, options }) =>
      assert('retention.ms' in (await admin.describeConfig({ topic: name }, options))),
    ofTopic,
  ),
  incrementalAlterConfigs: row(
    ({ admin, name, options }) => admin.incrementalAlterConfigs([{ resource: { topic: name }, configs }], options),
    ofTopic,
  ),
  alterConfig: row(({ admin, name, options }) => admin.alterConfig({ topic: name }, configs, options), ofTopic),
  replaceConfigs: row(
    ({ admin, name, options }) => admin.replaceConfigs([{ resource: { topic: name }, configs }], options),
    ofTopic,
  ),
  listConfigResources: row((caller) => includes(caller.admin.listConfigResources(caller.options), caller)),
  describeCluster: row(async ({ admin, options }) =>
    assert.equal((await admin.describeCluster(options)).brokers.length, 1),
  ),
  unregisterBroker: row(({ admin, options }) => admin.unregisterBroker(unknownNode, options), {
    always: ['BROKER_ID_NOT_REGISTERED'],
  }),
  unregisterController: row(({ admin, options }) => admin.unregisterController(unknownNode, options), {
    always: ['CONTROLLER_ID_NOT_REGISTERED'],
  }),
  describeMetadataQuorum: row(async ({ admin, options }) =>
    assert.equal((await admin.describeMetadataQuorum(options)).leaderId, 1),
  ),
  // The quorum is static.
  addRaftVoter: row(
    ({ admin, options }) =>
      admin.addRaftVoter({ ...voter, listeners: [{ name: 'CONTROLLER', host: 'localhost', port: 1 }] }, options),
    { always: ['UNSUPPORTED_VERSION'] },
  ),
  removeRaftVoter: row(({ admin, options }) => admin.removeRaftVoter(voter, options), {
    always: ['UNSUPPORTED_VERSION'],
  }),
  describeFeatures: row(async ({ admin, options }) =>
    assert('metadata.version' in (await admin.describeFeatures(options))),
  ),
  updateFeatures: row(({ admin, name, options }) => admin.updateFeatures({ [name]: 1 }, options), {
    always: ['INVALID_UPDATE_VERSION'],
  }),
  listGroups: row((caller) => includes(caller.admin.listGroups(caller.options), caller), {
    always: ['COORDINATOR_LOAD_IN_PROGRESS', 'NETWORK_EXCEPTION'],
  }),
  describeConsumerGroups: row(
    ({ admin, name, options }) => hasOnly(admin.describeConsumerGroups([name], options), name),
    ofGroup,
  ),
  describeGroup: row(
    async ({ admin, name, options }) => assert.equal((await admin.describeGroup(name, options)).groupId, name),
    ofGroup,
  ),
  describeClassicGroups: row(
    ({ admin, name, options }) => hasOnly(admin.describeClassicGroups([name], options), name),
    ofGroup,
  ),
  deleteConsumerGroups: row(({ admin, name, options }) => admin.deleteConsumerGroups([name], options), noGroup),
  removeMembersFromConsumerGroup: row(
    ({ admin, name, index, options }) =>
      admin.removeMembersFromConsumerGroup(name, { memberIds: [`${index}`], ...options }),
    { always: ['UNKNOWN_MEMBER_ID'] },
  ),
  listConsumerGroupOffsets: row(({ admin, name, options }) =>
    hasOnly(admin.listConsumerGroupOffsets([name], options), name),
  ),
  committedOffsets: row(async ({ admin, name, exists, options }) => {
    assert.deepEqual(await admin.committedOffsets(name, options), exists ? { [name]: { 0: 1 } } : {});
  }),
  alterConsumerGroupOffsets: row(async ({ admin, name, index, options }) => {
    const offsets = { [name]: { 0: index } };
    assert.deepEqual(await admin.alterConsumerGroupOffsets(`${name}-${index}`, offsets, options), offsets);
  }, ofTopic),
  deleteConsumerGroupOffsets: row(
    ({ admin, name, options }) => admin.deleteConsumerGroupOffsets(name, { [name]: [0] }, options),
    { ...ofTopic, ...noGroup },
  ),
  describeShareGroups: row(({ admin, name, options }) => admin.describeShareGroups([name], options), noGroup),
  listShareGroupOffsets: row(({ admin, name, options }) =>
    hasOnly(admin.listShareGroupOffsets([`${name}-share`], options), `${name}-share`),
  ),
  alterShareGroupOffsets: row(async ({ admin, name, index, options }) => {
    const offsets = { [name]: { 0: index } };
    assert.deepEqual(await admin.alterShareGroupOffsets(`${name}-${index}`, offsets, options), offsets);
  }, ofTopic),
  deleteShareGroupOffsets: row(
    ({ admin, name, options }) => admin.deleteShareGroupOffsets(name, [name], options),
    noGroup,
  ),
  deleteShareGroups: row(({ admin, name, options }) => admin.deleteShareGroups([`${name}-share`], options), noGroup),
  listTransactions: row((caller) => includes(caller.admin.listTransactions(caller.options), caller), {
    always: ['COORDINATOR_LOAD_IN_PROGRESS', 'NETWORK_EXCEPTION'],
  }),
  describeTransactions: row(({ admin, name, options }) => hasOnly(admin.describeTransactions([name], options), name), {
    missing: 'TRANSACTIONAL_ID_NOT_FOUND',
  }),
  fenceProducers: row(({ admin, name, options }) => admin.fenceProducers([name], options)),
  describeProducers: row(
    ({ admin, name, options }) => hasOnly(admin.describeProducers({ [name]: [0] }, options), name),
    ofTopic,
  ),
  abortTransaction: row(
    ({ admin, name, options }) =>
      admin.abortTransaction(
        { topic: name, partition: 0, producerId: 2 ** 40, producerEpoch: 0, coordinatorEpoch: 0 },
        options,
      ),
    ofTopic,
  ),
  createAcls: row(
    ({ admin, name, options }) =>
      admin.createAcls(
        [{ principal: 'User:bob', operation: 'READ', resourceType: 'TOPIC', resourceName: name }],
        options,
      ),
    noAuthorizer,
  ),
  describeAcls: row(({ admin, options }) => admin.describeAcls({}, options), noAuthorizer),
  deleteAcls: row(({ admin, options }) => admin.deleteAcls({}, options), noAuthorizer),
  describeClientQuotas: row(async ({ admin, name, options }) =>
    assert.deepEqual(await admin.describeClientQuotas({ user: name }, options), []),
  ),
  alterClientQuotas: row(({ admin, name, index, options }) =>
    admin.alterClientQuotas({ user: `${name}-${index}` }, { producer_byte_rate: 1e9 }, options),
  ),
  describeUserScramCredentials: row(({ admin, options }) => admin.describeUserScramCredentials(options)),
  alterUserScramCredentials: row(({ admin, name, index, options }) =>
    admin.alterUserScramCredentials({ [`${name}-${index}`]: { password: name } }, options),
  ),
  createDelegationToken: row(({ admin, options }) => admin.createDelegationToken({}, options), noTokens),
  describeDelegationToken: row(({ admin, options }) => admin.describeDelegationToken(options), noTokens),
  renewDelegationToken: row(({ admin, options }) => admin.renewDelegationToken(hmac, options), noTokens),
  expireDelegationToken: row(({ admin, options }) => admin.expireDelegationToken(hmac, options), noTokens),
};
