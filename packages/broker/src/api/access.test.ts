/**
 * Who may do what, asked of every API that a broker serves: without an ACL, with one that allows, with one that denies,
 * and with a prefix, for a client that has logged in and one that has not. An API that is not in the table fails.
 */
import { createNodeWorld, randomUuid, SeededRandom, silentLogger } from '@tidelog/core';
import { newPartition } from '@tidelog/metadata';
import {
  AclOperationCode,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  AddPartitionsToTxn,
  ConsumerGroupDescribe,
  ConsumerGroupHeartbeat,
  DescribeTransactions,
  ErrorCode,
  errorName,
  Fetch,
  InitProducerId,
  OffsetCommit,
  Produce,
  UnregisterBroker,
} from '@tidelog/protocol';
import { StandardAuthorizer, type Operation, type ResourceType } from '@tidelog/security';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { accessTable, fetchRequest, type Access, type Named } from '../testing/access-table.ts';
import { pause, until } from '../testing/client.ts';
import { LoneBroker } from '../testing/lone-broker.ts';
import { batchOf } from '../testing/records.ts';

const orders: Named = { name: 'orders', topicId: 'TTTTTTTTTTTTTTTTTTTTTQ' };
const nothing: Named = { name: 'absent', topicId: 'NNNNNNNNNNNNNNNNNNNNNQ' };
const admin = { principal: 'User:admin' };
let lone: LoneBroker;

beforeAll(async () => {
  const world = createNodeWorld();
  const options = { world, logger: silentLogger, superUsers: [admin.principal], allowEveryoneIfNoAclFound: false };
  lone = await LoneBroker.start(world, new StandardAuthorizer(options));
  const internal = ['__consumer_offsets', '__transaction_state'].map((name) => ({ name, topicId: randomUuid(random) }));
  for (const { name, topicId } of [orders, ...internal]) {
    lone.commit({ type: 'topic', name, topicId }, newPartition({ topicId, partitionId: 0, replicas: [1] }));
  }
  lone.commit({ type: 'featureLevel', name: 'group.version', featureLevel: 1 });
  await until(
    () => [...lone.broker.replicas.all()].filter(({ role }) => role === 'leader').length === 3,
    'the leaders',
  );
  const initialized = async (): Promise<boolean> => {
    const request = { transactionalId: orders.name, transactionTimeoutMs: 10_000, producerId: -1, producerEpoch: -1 };
    return (await lone.request(InitProducerId, request, admin)).errorCode === ErrorCode.NONE;
  };
  while (!(await initialized())) await pause(5);
});
afterAll(() => lone.stop());

const random = new SeededRandom(1);
/** `orders` for all but the cluster, which has a name of its own. */
function nameOf(type: ResourceType): string {
  return type === 'CLUSTER' ? 'kafka-cluster' : orders.name;
}

let granted: readonly string[] = [];

interface Grant {
  readonly needs: readonly (readonly [Operation, ResourceType])[];
  readonly permission?: 'ALLOW' | 'DENY';
  readonly pattern?: 'LITERAL' | 'PREFIXED';
}

/** From now on the principal has these ACLs and no others. */
function grant(principal: string, grants: readonly Grant[]): void {
  if (granted.length > 0) lone.commit(...granted.map((id) => ({ type: 'removeAccessControlEntry', id }) as const));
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
  if (acls.length > 0) lone.commit(...acls);
}

async function ask({ api, request, version }: Access, principal: string, named = orders): Promise<string> {
  const answer = await lone.request(api, request(named), { principal, apiVersion: version });
  return JSON.stringify(answer, (_, value: unknown) => (typeof value === 'bigint' ? String(value) : value));
}

/** What an answer rejects, wherever it says so. */
function rejections(answer: string): string[] {
  const codes = [...answer.matchAll(/errorCode":(\d+)/gi)].map(([, code]) => errorName(Number(code)));
  return [...new Set(codes.filter((name) => name.endsWith('AUTHORIZATION_FAILED')))];
}

/** What the answer is to somebody who lacks that permission. */
function expectRejected({ isHidden }: Access, type: ResourceType, answer: string): void {
  if (isHidden) expect(answer).not.toContain(`"${orders.name}"`);
  else expect(rejections(answer)).toEqual([`${type}_AUTHORIZATION_FAILED`]);
}

const principals = ['User:alice', 'User:ANONYMOUS'];
const cases = accessTable.flatMap((access) => {
  const needs = access.needs.map((need) => need.join(' ')).join(', ') || 'nothing';
  return principals.map((principal) => [access.api.name, access.version, needs, principal, access] as const);
});

test.each(cases)('%s v%i needs %s: %s', async (_, _version, _needs, principal, access) => {
  const { needs, isHidden, isById } = access;
  // One that was deleted on the way here is there again.
  const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: null }];
  const offsets = { groupId: orders.name, memberId: '', topics: [{ topicId: orders.topicId, partitions }] };
  if (isHidden) await lone.request(OffsetCommit, offsets, admin);

  grant(principal, []);
  const [first] = needs;
  if (first !== undefined) {
    const answer = await ask(access, principal);
    expectRejected(access, first[1], answer);
    // Nobody learns from a rejection what there is.
    const other = (await ask(access, principal, nothing)).replaceAll(nothing.name, orders.name);
    if (isById && first[1] === 'TOPIC') {
      // As in Kafka an id is told to be unknown; the name that belongs to a known one is not told.
      expect(other).toContain(`"errorCode":${ErrorCode.UNKNOWN_TOPIC_ID}`);
      expect(answer).not.toContain(orders.name);
    } else expect(other.replaceAll(nothing.topicId, orders.topicId)).toBe(answer);
  }
  for (const pattern of ['LITERAL', 'PREFIXED'] as const) {
    grant(principal, [{ needs, pattern }]);
    const answer = await ask(access, principal);
    expect(rejections(answer), pattern).toEqual([]);
    if (isHidden) expect(answer).toContain(`"${orders.name}"`);
  }
  for (const need of needs) {
    grant(principal, [{ needs }, { needs: [need], permission: 'DENY', pattern: 'PREFIXED' }]);
    expectRejected(access, need[1], await ask(access, principal));
  }
});

/** Decided by the controller, which has a table of its own. */
const forwarded = new Set([
  'AddRaftVoter',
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
  'DescribeQuorum',
  'ElectLeaders',
  'ExpireDelegationToken',
  'IncrementalAlterConfigs',
  'ListPartitionReassignments',
  'RemoveRaftVoter',
  'RenewDelegationToken',
  'UnregisterBroker',
  'UpdateFeatures',
]);

test('every API that a broker serves is in the table, or decided by the controller', () => {
  // It goes by who has a token, and has a test of its own.
  const known = new Set([...accessTable.map(({ api }) => api.name), ...forwarded, 'DescribeDelegationToken']);
  const missing = lone.served.map(({ api }) => api.name).filter((name) => !known.has(name));
  expect(missing, 'say in testing/access-table.ts what they need, or above that they are forwarded').toEqual([]);
});

test('the controller is told who asked', async () => {
  await lone.request(UnregisterBroker, { brokerId: 2 }, { principal: 'User:CN=alice,O=acme:eu' });
  expect(lone.forwarded).toEqual([
    { apiKey: UnregisterBroker.key, principal: expect.stringContaining('CN=alice,O=acme:eu') },
  ]);
});

test('who may describe a group sees nothing of it while its topics are hidden from him', async () => {
  const groupId = 'orders-by-day';
  const member = { groupId, memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: 10_000 };
  const joined = { ...member, subscribedTopicNames: [orders.name], topicPartitions: [] };
  await lone.request(ConsumerGroupHeartbeat, joined, admin);
  const ask = async (): Promise<unknown> => {
    const request = { groupIds: [groupId], includeAuthorizedOperations: false };
    const { groups } = await lone.request(ConsumerGroupDescribe, request, { principal: 'User:alice' });
    return groups.map(({ errorCode, members }) => [errorName(errorCode), members.length]);
  };
  grant('User:alice', [{ needs: [['DESCRIBE', 'GROUP']], pattern: 'PREFIXED' }]);
  expect(await ask()).toEqual([['TOPIC_AUTHORIZATION_FAILED', 0]]);
  const both = [
    ['DESCRIBE', 'GROUP'],
    ['DESCRIBE', 'TOPIC'],
  ] as const;
  grant('User:alice', [{ needs: both, pattern: 'PREFIXED' }]);
  expect(await ask()).toEqual([['NONE', 1]]);
});

test('who may describe a transaction sees of its topics those that he may describe', async () => {
  const transactionalId = 'orders-writer';
  const init = { transactionalId, transactionTimeoutMs: 10_000, producerId: -1, producerEpoch: -1 };
  const { producerId, producerEpoch } = await lone.request(InitProducerId, init, admin);
  const added = {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: [{ name: orders.name, partitions: [0] }],
  };
  await lone.request(AddPartitionsToTxn, added, { ...admin, apiVersion: 3 });
  const ask = async (): Promise<unknown> => {
    const request = { transactionalIds: [transactionalId] };
    const { transactionStates } = await lone.request(DescribeTransactions, request, { principal: 'User:alice' });
    return transactionStates.map(({ errorCode, topics }) => [errorName(errorCode), topics.map(({ topic }) => topic)]);
  };
  const describe = ['DESCRIBE', 'TRANSACTIONAL_ID'] as const;
  grant('User:alice', [{ needs: [describe], pattern: 'PREFIXED' }]);
  expect(await ask()).toEqual([['NONE', []]]);
  grant('User:alice', [{ needs: [describe, ['DESCRIBE', 'TOPIC']], pattern: 'PREFIXED' }]);
  expect(await ask()).toEqual([['NONE', [orders.name]]]);
});

test('a broker may follow a partition when it may act for the cluster, and nobody else may', async () => {
  const follow = { ...fetchRequest(orders), replicaState: { replicaId: 2, replicaEpoch: -1 } };
  let isExempt = false;
  const context = { principal: 'User:broker', exemptFromQuotas: () => void (isExempt = true) };
  const ask = async (): Promise<string[]> => rejections(JSON.stringify(await lone.request(Fetch, follow, context)));
  grant('User:broker', [{ needs: [['READ', 'TOPIC']] }]);
  expect(await ask()).toEqual(['TOPIC_AUTHORIZATION_FAILED']);
  expect(isExempt).toBe(false);
  grant('User:broker', [{ needs: [['CLUSTER_ACTION', 'CLUSTER']] }]);
  expect(await ask()).toEqual([]);
  expect(isExempt).toBe(true);
});

test('a transaction gets no partition of a topic that its producer may not write to', async () => {
  const transactionalId = orders.name;
  const principal = 'User:alice';
  grant(principal, [{ needs: [['WRITE', 'TRANSACTIONAL_ID']] }]);
  const { producerId, producerEpoch } = await lone.request(
    InitProducerId,
    { transactionalId, transactionTimeoutMs: 10_000, producerId: -1, producerEpoch: -1 },
    { principal },
  );
  const records = batchOf(['x'], { producerId, producerEpoch, baseSequence: 0, isTransactional: true });
  const topicData = [{ topicId: orders.topicId, partitionData: [{ index: 0, records }] }];
  const answer = await lone.request(Produce, { transactionalId, acks: -1, timeoutMs: 1000, topicData }, { principal });
  expect(answer.responses[0]?.partitionResponses[0]?.errorCode).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  const { transactionStates } = await lone.request(
    DescribeTransactions,
    { transactionalIds: [transactionalId] },
    admin,
  );
  expect(transactionStates[0]?.topics).toEqual([]);
});

test('who only says that it is a follower gets no session, to which those of consumers would yield', async () => {
  const follow = { ...fetchRequest(orders), sessionEpoch: 0, replicaState: { replicaId: 2, replicaEpoch: -1 } };
  expect((await lone.request(Fetch, follow, { principal: 'User:stranger' })).sessionId).toBe(0);
  expect((await lone.request(Fetch, follow, admin)).sessionId).not.toBe(0);
});
