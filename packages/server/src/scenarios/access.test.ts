/**
 * Tests the authorization of every broker API with no ACL, an ALLOW ACL, a DENY ACL and a prefixed ACL, for both an
 * authenticated and an anonymous client. The test fails if an API is missing from the access table.
 */
import { isDeepStrictEqual } from 'node:util';
import { batchOf, pause, StandaloneBroker, until } from '@tidelog/broker/testing';
import { randomUuid, SeededRandom, silentLogger } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import { newPartition } from '@tidelog/metadata';
import {
  AclOperationCode,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  AddPartitionsToTxn,
  AlterShareGroupOffsets,
  ConsumerGroupDescribe,
  ConsumerGroupHeartbeat,
  DeleteShareGroupOffsets,
  DescribeShareGroupOffsets,
  DescribeTransactions,
  ErrorCode,
  errorName,
  Fetch,
  InitProducerId,
  ListQueues,
  OffsetCommit,
  Produce,
  ShareGroupDescribe,
  ShareGroupHeartbeat,
  UnregisterBroker,
} from '@tidelog/protocol';
import { StandardAuthorizer, type Operation, type ResourceType } from '@tidelog/security';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { NodeBroker } from '../node-broker.ts';
import { accessTable, fetchRequest, type Access, type TopicRef } from '../testing/access-table.ts';

const orders: TopicRef = { name: 'orders', topicId: 'TTTTTTTTTTTTTTTTTTTTTQ' };
const audit: TopicRef = { name: 'audit', topicId: 'DDDDDDDDDDDDDDDDDDDDDQ' };
const nothing: TopicRef = { name: 'absent', topicId: 'NNNNNNNNNNNNNNNNNNNNNQ' };
const admin = { principal: 'User:admin' };
let standalone: StandaloneBroker;

beforeAll(async () => {
  const world = createLoopWorld();
  const options = { world, logger: silentLogger, superUsers: [admin.principal], allowEveryoneIfNoAclFound: false };
  standalone = await StandaloneBroker.start(world, new StandardAuthorizer(options), (parts) => new NodeBroker(parts));
  const internal = ['__consumer_offsets', '__transaction_state', '__share_group_state'].map((name) => ({
    name,
    topicId: randomUuid(random),
  }));
  for (const { name, topicId } of [orders, audit, ...internal]) {
    standalone.commit({ type: 'topic', name, topicId }, newPartition({ topicId, partitionId: 0, replicas: [1] }));
  }
  standalone.commit({ type: 'featureLevel', name: 'group.version', featureLevel: 1 });
  standalone.commit({ type: 'featureLevel', name: 'share.version', featureLevel: 2 });
  await until(
    () => [...standalone.broker.replicas.all()].filter(({ role }) => role === 'leader').length === 5,
    'the leaders',
  );
  const initialized = async (): Promise<boolean> => {
    const request = { transactionalId: orders.name, transactionTimeoutMs: 10_000, producerId: -1, producerEpoch: -1 };
    return (await standalone.request(InitProducerId, request, admin)).errorCode === ErrorCode.NONE;
  };
  while (!(await initialized())) await pause(5);
});
afterAll(() => standalone.stop());

const random = new SeededRandom(1);
/** Returns the resource name to use: `kafka-cluster` for the cluster and `orders` for every other type. */
function nameOf(type: ResourceType): string {
  return type === 'CLUSTER' ? 'kafka-cluster' : orders.name;
}

let granted: readonly string[] = [];

interface Grant {
  readonly needs: readonly (readonly [Operation, ResourceType])[];
  readonly permission?: 'ALLOW' | 'DENY';
  readonly pattern?: 'LITERAL' | 'PREFIXED';
}

/** Replaces all ACLs with the given grants for the principal. */
function grant(principal: string, grants: readonly Grant[]): void {
  if (granted.length > 0)
    standalone.commit(...granted.map((id) => ({ type: 'removeAccessControlEntry', id }) as const));
  const acls = grants.flatMap(({ needs, permission = 'ALLOW', pattern = 'LITERAL' }) =>
    needs.map(([operation, type]) => ({
      type: 'accessControlEntry' as const,
      id: randomUuid(random),
      resourceType: AclResourceType[type],
      resourceName: pattern === 'LITERAL' ? nameOf(type) : nameOf(type).slice(0, 4),
      patternType: AclPatternType[pattern],
      principal,
      host: '*',
      operation: AclOperationCode[operation],
      permissionType: AclPermissionType[permission],
    })),
  );
  granted = acls.map(({ id }) => id);
  if (acls.length > 0) standalone.commit(...acls);
}

async function send({ api, request, version }: Access, principal: string, named = orders): Promise<string> {
  const response = await standalone.request(api, request(named), { principal, apiVersion: version });
  return JSON.stringify(response, (_, value: unknown) => (typeof value === 'bigint' ? String(value) : value));
}

/** Returns the distinct authorization errors found anywhere in a serialized response. */
function rejections(response: string): string[] {
  const codes = [...response.matchAll(/errorCode":(\d+)/gi)].map(([, code]) => errorName(Number(code)));
  return [...new Set(codes.filter((name) => name.endsWith('AUTHORIZATION_FAILED')))];
}

/**
 * Asserts that the response denies access to the resource type. For an API that hides unauthorized resources from the
 * client, asserts that the response omits the resource.
 */
function expectRejected({ isHidden }: Access, type: ResourceType, response: string): void {
  if (isHidden) expect(response).not.toContain(`"${orders.name}"`);
  else expect(rejections(response)).toEqual([`${type}_AUTHORIZATION_FAILED`]);
}

const principals = ['User:alice', 'User:ANONYMOUS'];
const cases = accessTable.flatMap((access) => {
  const needs = access.needs.map((need) => need.join(' ')).join(', ') || 'nothing';
  return principals.map((principal) => [access.api.name, access.version, needs, principal, access] as const);
});

test.each(cases)('%s v%i requires %s (as %s)', async (_, _version, _needs, principal, access) => {
  const { needs, isHidden, isById } = access;
  // Recreate the group, which an earlier test case may have deleted.
  const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: null }];
  const offsets = { groupId: orders.name, memberId: '', topics: [{ topicId: orders.topicId, partitions }] };
  if (isHidden) await standalone.request(OffsetCommit, offsets, admin);

  grant(principal, []);
  const [first] = needs;
  if (first !== undefined) {
    const response = await send(access, principal);
    expectRejected(access, first[1], response);
    // A denial must not reveal whether the resource exists.
    const other = (await send(access, principal, nothing)).replaceAll(nothing.name, orders.name);
    if (isById && first[1] === 'TOPIC') {
      // As in Kafka, even an unauthorized client gets UNKNOWN_TOPIC_ID for an unknown topic ID. If the topic exists,
      // the response must not reveal its name.
      expect(other).toContain(`"errorCode":${ErrorCode.UNKNOWN_TOPIC_ID}`);
      expect(response).not.toContain(orders.name);
    } else expect(other.replaceAll(nothing.topicId, orders.topicId)).toBe(response);
  }
  for (const pattern of ['LITERAL', 'PREFIXED'] as const) {
    grant(principal, [{ needs, pattern }]);
    const response = await send(access, principal);
    expect(rejections(response), pattern).toEqual([]);
    if (isHidden) expect(response).toContain(`"${orders.name}"`);
  }
  for (const need of needs) {
    grant(principal, [{ needs }, { needs: [need], permission: 'DENY', pattern: 'PREFIXED' }]);
    expectRejected(access, need[1], await send(access, principal));
  }
});

/** Returns the request for `orders`, with the items of these resources in each list that names a resource. */
function listing({ request }: Access, resources: readonly TopicRef[]): unknown {
  const fieldOf = (named: TopicRef, field: string): unknown => (request(named) as Record<string, unknown>)[field];
  const fields = Object.entries(request(orders) as object).map(([field, value]) => {
    const isList = Array.isArray(value) && !isDeepStrictEqual(value, fieldOf(audit, field));
    return [field, isList ? resources.flatMap((named) => fieldOf(named, field)) : value];
  });
  return Object.fromEntries(fields);
}

const withLists = accessTable.filter((access) => !isDeepStrictEqual(listing(access, []), access.request(orders)));

test.each(withLists.map((access) => [access.api.name, access.version, access] as const))(
  '%s v%i authorizes and serves its second item like a sole one',
  async (_, _version, access) => {
    grant('User:alice', [{ needs: access.needs }]);
    const outcomeOf = async (principal: string, ...resources: TopicRef[]) => {
      const response = await send({ ...access, request: () => listing(access, resources) }, principal);
      const isListed = response.includes(audit.name) || response.includes(audit.topicId);
      return { isListed, rejections: new Set(rejections(response)) };
    };
    for (const principal of ['User:alice', admin.principal]) {
      const first = await outcomeOf(principal, orders);
      const second = await outcomeOf(principal, audit);
      const expected = { isListed: second.isListed, rejections: new Set([...first.rejections, ...second.rejections]) };
      expect(await outcomeOf(principal, orders, audit)).toEqual(expected);
    }
  },
);

/** APIs that are forwarded to the controller, which has its own authorization tests. */
const forwarded = new Set([
  'AddRaftVoter',
  'AlterBalancer',
  'AlterConfigs',
  'AlterPartitionReassignments',
  'AlterClientQuotas',
  'AlterUserScramCredentials',
  'CreateAcls',
  'CreateDelegationToken',
  'CreatePartitions',
  'CreateTopics',
  'DeleteAcls',
  'DeleteTopics',
  'DescribeBalancer',
  'DescribeQuorum',
  'ElectLeaders',
  'ExpireDelegationToken',
  'IncrementalAlterConfigs',
  'ListPartitionReassignments',
  'RemoveRaftVoter',
  'RenewDelegationToken',
  'UnregisterBroker',
  'UnregisterController',
  'PromoteCluster',
  'RestoreTopic',
  'UpdateFeatures',
]);

test('every broker API is in the access table or is forwarded to the controller', () => {
  // DescribeDelegationToken is authorized by token ownership, and ListQueues needs a queue. Both have their own tests.
  const known = new Set([
    ...accessTable.map(({ api }) => api.name),
    ...forwarded,
    'DescribeDelegationToken',
    'ListQueues',
  ]);
  const missing = standalone.handlers.map(({ api }) => api.name).filter((name) => !known.has(name));
  expect(missing, 'add these APIs to testing/access-table.ts or to the forwarded list').toEqual([]);
});

test('a forwarded request carries the principal of the client', async () => {
  await standalone.request(UnregisterBroker, { brokerId: 2 }, { principal: 'User:CN=alice,O=acme:eu' });
  expect(standalone.forwarded).toEqual([
    { apiKey: UnregisterBroker.key, principal: expect.stringContaining('CN=alice,O=acme:eu') },
  ]);
});

test('ConsumerGroupDescribe is denied without DESCRIBE permission on the subscribed topics', async () => {
  const groupId = 'orders-by-day';
  const member = { groupId, memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: 10_000 };
  const joined = { ...member, subscribedTopicNames: [orders.name], topicPartitions: [] };
  await standalone.request(ConsumerGroupHeartbeat, joined, admin);
  const send = async (): Promise<unknown> => {
    const request = { groupIds: [groupId], includeAuthorizedOperations: false };
    const { groups } = await standalone.request(ConsumerGroupDescribe, request, { principal: 'User:alice' });
    return groups.map(({ errorCode, members }) => [errorName(errorCode), members.length]);
  };
  grant('User:alice', [{ needs: [['DESCRIBE', 'GROUP']], pattern: 'PREFIXED' }]);
  expect(await send()).toEqual([['TOPIC_AUTHORIZATION_FAILED', 0]]);
  const both = [
    ['DESCRIBE', 'GROUP'],
    ['DESCRIBE', 'TOPIC'],
  ] as const;
  grant('User:alice', [{ needs: both, pattern: 'PREFIXED' }]);
  expect(await send()).toEqual([['NONE', 1]]);
});

test("the share group APIs check the permissions on a group's topics", async () => {
  const groupId = 'orders-queue';
  const alice = { principal: 'User:alice' };
  const topics = [{ topicName: orders.name, partitions: [{ partitionIndex: 0, startOffset: 3 }] }];
  const described = { groups: [{ groupId, topics: null }] };
  const denied = ['TOPIC_AUTHORIZATION_FAILED'];
  const rejectionsOf = async (response: Promise<unknown>): Promise<string[]> =>
    rejections(JSON.stringify(await response));
  await standalone.request(AlterShareGroupOffsets, { groupId, topics }, admin);
  grant(alice.principal, [
    {
      needs: [
        ['READ', 'GROUP'],
        ['DELETE', 'GROUP'],
      ],
      pattern: 'PREFIXED',
    },
  ]);
  expect(await rejectionsOf(standalone.request(AlterShareGroupOffsets, { groupId, topics }, alice))).toEqual(denied);
  expect(await rejectionsOf(standalone.request(DeleteShareGroupOffsets, { groupId, topics }, alice))).toEqual(denied);
  expect((await standalone.request(DescribeShareGroupOffsets, described, alice)).groups[0]?.topics).toEqual([]);
  const { groups } = await standalone.request(DescribeShareGroupOffsets, described, admin);
  expect(groups[0]?.topics[0]?.partitions).toMatchObject([{ startOffset: 3 }]);
  const member = { groupId, memberId: 'm', memberEpoch: 0, subscribedTopicNames: [orders.name] };
  await standalone.request(ShareGroupHeartbeat, member, admin);
  const request = { groupIds: [groupId], includeAuthorizedOperations: false };
  expect(await rejectionsOf(standalone.request(ShareGroupDescribe, request, alice))).toEqual(denied);
});

test('DescribeTransactions lists only the topics that the principal may describe', async () => {
  const transactionalId = 'orders-writer';
  const init = { transactionalId, transactionTimeoutMs: 10_000, producerId: -1, producerEpoch: -1 };
  const { producerId, producerEpoch } = await standalone.request(InitProducerId, init, admin);
  const added = {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: [{ name: orders.name, partitions: [0] }],
  };
  await standalone.request(AddPartitionsToTxn, added, { ...admin, apiVersion: 3 });
  const send = async (): Promise<unknown> => {
    const request = { transactionalIds: [transactionalId] };
    const { transactionStates } = await standalone.request(DescribeTransactions, request, { principal: 'User:alice' });
    return transactionStates.map(({ errorCode, topics }) => [errorName(errorCode), topics.map(({ topic }) => topic)]);
  };
  const describe = ['DESCRIBE', 'TRANSACTIONAL_ID'] as const;
  grant('User:alice', [{ needs: [describe], pattern: 'PREFIXED' }]);
  expect(await send()).toEqual([['NONE', []]]);
  grant('User:alice', [{ needs: [describe, ['DESCRIBE', 'TOPIC']], pattern: 'PREFIXED' }]);
  expect(await send()).toEqual([['NONE', [orders.name]]]);
});

test('a follower fetch requires CLUSTER_ACTION, and only an authorized one is exempt from quotas', async () => {
  const follow = { ...fetchRequest(orders), replicaState: { replicaId: 2, replicaEpoch: -1 } };
  let isExempt = false;
  const context = { principal: 'User:broker', exemptFromQuotas: () => void (isExempt = true) };
  const send = async (): Promise<string[]> =>
    rejections(JSON.stringify(await standalone.request(Fetch, follow, context)));
  grant('User:broker', [{ needs: [['READ', 'TOPIC']] }]);
  expect(await send()).toEqual(['TOPIC_AUTHORIZATION_FAILED']);
  expect(isExempt).toBe(false);
  grant('User:broker', [{ needs: [['CLUSTER_ACTION', 'CLUSTER']] }]);
  expect(await send()).toEqual([]);
  expect(isExempt).toBe(true);
});

test('a partition is not added to a transaction if the producer lacks WRITE on the topic', async () => {
  const transactionalId = orders.name;
  const principal = 'User:alice';
  grant(principal, [{ needs: [['WRITE', 'TRANSACTIONAL_ID']] }]);
  const { producerId, producerEpoch } = await standalone.request(
    InitProducerId,
    { transactionalId, transactionTimeoutMs: 10_000, producerId: -1, producerEpoch: -1 },
    { principal },
  );
  const records = batchOf(['x'], { producerId, producerEpoch, baseSequence: 0, isTransactional: true });
  const topicData = [{ topicId: orders.topicId, partitionData: [{ index: 0, records }] }];
  const response = await standalone.request(
    Produce,
    { transactionalId, acks: -1, timeoutMs: 1000, topicData },
    { principal },
  );
  expect(response.responses[0]?.partitionResponses[0]?.errorCode).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  const { transactionStates } = await standalone.request(
    DescribeTransactions,
    { transactionalIds: [transactionalId] },
    admin,
  );
  expect(transactionStates[0]?.topics).toEqual([]);
});

test('an unauthorized follower gets no fetch session, so it cannot evict consumer sessions', async () => {
  const follow = { ...fetchRequest(orders), sessionEpoch: 0, replicaState: { replicaId: 2, replicaEpoch: -1 } };
  expect((await standalone.request(Fetch, follow, { principal: 'User:stranger' })).sessionId).toBe(0);
  expect((await standalone.request(Fetch, follow, admin)).sessionId).not.toBe(0);
});

test('ListQueues returns only the queues that the client may describe', async () => {
  for (const name of ['orders-queue', 'secret-queue']) {
    const config = { resourceType: 2, resourceName: name, name: 'job.queue.enable', value: 'true' };
    standalone.commit({ type: 'topic', name, topicId: randomUuid(random) }, { type: 'config', ...config });
  }
  grant('User:alice', [{ needs: [['DESCRIBE', 'TOPIC']], pattern: 'PREFIXED' }]);
  expect((await standalone.request(ListQueues, {}, { principal: 'User:alice' })).queues).toEqual(['orders-queue']);
});
