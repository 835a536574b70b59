/**
 * Authorization tests for every API of the controller listener. Each API is called without an ACL and with allow, deny
 * and prefixed ACLs, by both an authenticated and an anonymous client. A test fails if an API is missing from the
 * table.
 */
import { Chunks, randomUuid, SeededRandom, silentLogger, zeroUuid } from '@tidelog/base';
import { emptyMetadataImage, MetadataDelta } from '@tidelog/metadata';
import {
  AclOperationCode,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  AddRaftVoter,
  AllocateProducerIds,
  AlterClientQuotas,
  AlterConfigs,
  AlterBalancer,
  AlterPartition,
  AlterPartitionReassignments,
  AlterLogPointers,
  AlterUserScramCredentials,
  AssignReplicasToDirs,
  BeginQuorumEpoch,
  BrokerHeartbeat,
  BrokerRegistration,
  CommitLoss,
  ControllerRegistration,
  CreateAcls,
  CreatePartitions,
  CreateTopics,
  DeleteAcls,
  DeleteTopics,
  DescribeAcls,
  DescribeCluster,
  DescribeBalancer,
  DescribeQuorum,
  ElectLeaders,
  EndQuorumEpoch,
  Envelope,
  errorName,
  Fetch,
  FetchSnapshot,
  IncrementalAlterConfigs,
  ListPartitionReassignments,
  RemoveRaftVoter,
  UnregisterBroker,
  UnregisterController,
  UpdateFeatures,
  UpdateRaftVoter,
  Vote,
  type Api,
  type RequestInputOf,
  type RequestOf,
} from '@tidelog/protocol';
import type { RaftHandlers } from '@tidelog/raft';
import { allowAll, StandardAuthorizer, type Operation } from '@tidelog/security';
import { expect, test } from 'vitest';
import { ShellHarness } from '../testing/shell-harness.ts';
import { quorumHandlers } from './quorum.ts';

type Type = 'TOPIC' | 'GROUP' | 'CLUSTER';
type Need = `${Operation} ${Type}`;

interface Access {
  readonly api: Api;
  readonly need: Need;
  readonly request: unknown;
}

function access<A extends Api>(api: A, need: Need, request: RequestInputOf<A>): Access {
  return { api, need, request };
}

const name = 'orders';
const clusterId = 'cluster';
const id = 'AAAAAAAAAAAAAAAAAAAAAQ';
const voter = { clusterId, voterId: 9, voterDirectoryId: id };
const registration = { incarnationId: id, listeners: [], features: [] };
const aclFilter = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};
const quota = { entity: [{ entityType: 'user', entityName: 'alice' }], ops: [] };
const newTopic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };

const table: readonly Access[] = [
  access(CreateTopics, 'CREATE TOPIC', { topics: [newTopic] }),
  access(CreateTopics, 'CREATE CLUSTER', { topics: [newTopic] }),
  access(DeleteTopics, 'DELETE TOPIC', { topics: [{ name, topicId: zeroUuid }], timeoutMs: 1000 }),
  access(DeleteTopics, 'DELETE CLUSTER', { topics: [{ name, topicId: zeroUuid }], timeoutMs: 1000 }),
  access(CreatePartitions, 'ALTER TOPIC', {
    topics: [{ name, count: 2, assignments: null }],
    timeoutMs: 1000,
    validateOnly: false,
  }),
  ...(
    [
      [2, name, 'ALTER_CONFIGS TOPIC'],
      [32, name, 'ALTER_CONFIGS GROUP'],
      [4, '1', 'ALTER_CONFIGS CLUSTER'],
      [16, name, 'ALTER_CONFIGS CLUSTER'],
    ] as const
  ).flatMap(([resourceType, resourceName, need]) => {
    const request = { resources: [{ resourceType, resourceName, configs: [] }], validateOnly: false };
    return [access(AlterConfigs, need, request), access(IncrementalAlterConfigs, need, request)];
  }),
  access(BrokerRegistration, 'CLUSTER_ACTION CLUSTER', { ...registration, brokerId: 5, clusterId, rack: null }),
  access(BrokerHeartbeat, 'CLUSTER_ACTION CLUSTER', {
    brokerId: 5,
    currentMetadataOffset: 0,
    wantFence: false,
    wantShutDown: false,
  }),
  access(UnregisterController, 'ALTER CLUSTER', { controllerId: 5 }),
  access(UnregisterBroker, 'ALTER CLUSTER', { brokerId: 5 }),
  access(AlterPartition, 'CLUSTER_ACTION CLUSTER', { brokerId: 5, topics: [] }),
  access(AlterPartitionReassignments, 'ALTER CLUSTER', { topics: [] }),
  access(ListPartitionReassignments, 'DESCRIBE CLUSTER', { topics: null }),
  access(DescribeBalancer, 'DESCRIBE CLUSTER', {}),
  access(AlterBalancer, 'ALTER CLUSTER', { drainBrokers: [], replicationFactors: [] }),
  access(ElectLeaders, 'ALTER CLUSTER', { electionType: 0, topicPartitions: null }),
  access(CommitLoss, 'CLUSTER_ACTION CLUSTER', {
    brokerId: 5,
    brokerEpoch: 1,
    topicId: zeroUuid,
    partitionIndex: 0,
    leaderEpoch: 0,
    directoryId: zeroUuid,
    objects: [],
  }),
  access(AlterLogPointers, 'CLUSTER_ACTION CLUSTER', { brokerId: 5, brokerEpoch: 1, partitions: [] }),
  access(AllocateProducerIds, 'CLUSTER_ACTION CLUSTER', { brokerId: 5 }),
  access(UpdateFeatures, 'ALTER CLUSTER', { featureUpdates: [] }),
  access(AssignReplicasToDirs, 'CLUSTER_ACTION CLUSTER', { brokerId: 5, directories: [] }),
  access(ControllerRegistration, 'CLUSTER_ACTION CLUSTER', {
    ...registration,
    controllerId: 2,
    zkMigrationReady: false,
  }),
  access(DescribeCluster, 'ALTER CLUSTER', { includeClusterAuthorizedOperations: true, endpointType: 2 }),
  access(AlterClientQuotas, 'ALTER_CONFIGS CLUSTER', { entries: [quota], validateOnly: true }),
  access(AlterUserScramCredentials, 'ALTER CLUSTER', { deletions: [{ name, mechanism: 1 }], upsertions: [] }),
  access(DescribeAcls, 'DESCRIBE CLUSTER', aclFilter),
  access(CreateAcls, 'ALTER CLUSTER', {
    creations: [
      { resourceType: 2, resourceName: name, principal: 'User:a', host: '*', operation: 3, permissionType: 3 },
    ],
  }),
  access(DeleteAcls, 'ALTER CLUSTER', { filters: [aclFilter] }),
  access(Envelope, 'CLUSTER_ACTION CLUSTER', {
    requestData: Buffer.alloc(0),
    requestPrincipal: null,
    clientHostAddress: Buffer.alloc(4),
  }),
  access(Vote, 'CLUSTER_ACTION CLUSTER', { topics: [] }),
  access(BeginQuorumEpoch, 'CLUSTER_ACTION CLUSTER', { topics: [], leaderEndpoints: [] }),
  access(EndQuorumEpoch, 'CLUSTER_ACTION CLUSTER', { topics: [], leaderEndpoints: [] }),
  access(Fetch, 'CLUSTER_ACTION CLUSTER', { maxWaitMs: 0, minBytes: 0, topics: [], forgottenTopicsData: [] }),
  access(FetchSnapshot, 'CLUSTER_ACTION CLUSTER', { topics: [] }),
  access(AddRaftVoter, 'ALTER CLUSTER', { ...voter, timeoutMs: 1000, listeners: [] }),
  access(RemoveRaftVoter, 'ALTER CLUSTER', voter),
  access(UpdateRaftVoter, 'CLUSTER_ACTION CLUSTER', {
    ...voter,
    currentLeaderEpoch: 1,
    listeners: [],
    kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
  }),
  access(DescribeQuorum, 'DESCRIBE CLUSTER', { topics: [] }),
];

/** A stub Raft handler that always succeeds. */
const succeed = (): Promise<{ errorCode: number; errorMessage: null; topics: []; responses: [] }> =>
  Promise.resolve({ errorCode: 0, errorMessage: null, topics: [], responses: [] });
const raftHandlers: RaftHandlers = {
  vote: succeed,
  beginQuorumEpoch: succeed,
  endQuorumEpoch: succeed,
  fetch: succeed,
  fetchSnapshot: succeed,
  addRaftVoter: succeed,
  removeRaftVoter: succeed,
  updateRaftVoter: succeed,
  describeQuorum: succeed,
};

const random = new SeededRandom(1);

function start(settings = {}) {
  const world = { clock: { monotonic: () => 0, wall: () => 0 } };
  const options = { superUsers: ['User:admin'], allowEveryoneIfNoAclFound: false };
  const authorizer = new StandardAuthorizer({ world, logger: silentLogger, ...options });
  const harness = new ShellHarness(settings, quorumHandlers({ handlers: raftHandlers }, authorizer), { authorizer });
  harness.quorum.lead();
  let image = emptyMetadataImage;
  /** Replaces all ACLs with the given ones for this principal. */
  const grant = (
    principal: string,
    ...acls: readonly (readonly [Need, 'ALLOW' | 'DENY', 'LITERAL' | 'PREFIXED'])[]
  ) => {
    const delta = new MetadataDelta(image);
    for (const one of image.acls.keys()) delta.replay({ type: 'removeAccessControlEntry', id: one });
    for (const [need, permission, pattern] of acls) {
      const [operation, type] = need.split(' ') as [Operation, Type];
      const whole = type === 'CLUSTER' ? 'kafka-cluster' : name;
      delta.replay({
        type: 'accessControlEntry',
        id: randomUuid(random),
        resourceType: AclResourceType[type],
        resourceName: pattern === 'LITERAL' ? whole : whole.slice(0, 3),
        patternType: AclPatternType[pattern],
        principal,
        host: '*',
        operation: AclOperationCode[operation],
        permissionType: AclPermissionType[permission],
      });
    }
    image = delta.apply({ offset: image.offset + 1, epoch: 1 });
    authorizer.onMetadata(image, delta);
  };
  /** Sends a request as `principal`. Returns the response and the authorization errors in it. */
  const send = async <A extends Api>(api: A, request: RequestInputOf<A>, principal: string) => {
    const version = api.latestStable;
    const bytes = api.request.encode(request, version).toBuffer();
    const pending = harness.send(api, api.request.decode(Chunks.of(bytes), version) as RequestOf<A>, {
      principal,
      apiVersion: version,
    });
    // Some handlers need one event loop iteration to append their records, and respond only after those are committed.
    await new Promise<void>((resolve) => void setImmediate(resolve));
    harness.quorum.commit();
    const response = await pending;
    const codes = [...JSON.stringify(response).matchAll(/"errorCode":(\d+)/g)].map(([, code]) =>
      errorName(Number(code)),
    );
    return { response, rejections: new Set(codes.filter((code) => code.endsWith('AUTHORIZATION_FAILED'))) };
  };
  return { harness, grant, send };
}

/** Registers a broker as User:ANONYMOUS, creates the topic "orders" and returns its ID. */
async function createOrders({ harness, grant, send }: ReturnType<typeof start>): Promise<string> {
  grant('User:ANONYMOUS', ['CLUSTER_ACTION CLUSTER', 'ALLOW', 'LITERAL']);
  await harness.bringUp(1);
  const { response } = await send(CreateTopics, { topics: [newTopic] }, 'User:admin');
  return response.topics[0]?.topicId ?? '';
}

const cases = table.flatMap((one) =>
  ['User:alice', 'User:ANONYMOUS'].map((principal) => [one.api.name, one.need, principal, one] as const),
);

test.each(cases)('%s requires %s for %s', async (_, need, principal, { api, request }) => {
  const { harness, grant, send } = start();
  if (api === DeleteTopics) await createOrders({ harness, grant, send });
  const isNamed = api === CreateTopics || api === DeleteTopics;
  const rejected = new Set([`${isNamed ? 'TOPIC' : need.split(' ')[1]}_AUTHORIZATION_FAILED`]);
  grant(principal);
  expect((await send(api, request as never, principal)).rejections).toEqual(rejected);
  grant(principal, [need, 'ALLOW', 'LITERAL'], [need, 'DENY', 'PREFIXED']);
  expect((await send(api, request as never, principal)).rejections).toEqual(rejected);
  for (const pattern of ['LITERAL', 'PREFIXED'] as const) {
    grant(principal, [need, 'ALLOW', pattern]);
    expect((await send(api, request as never, principal)).rejections).toEqual(new Set());
  }
});

const byName = table
  .filter(({ need }) => !need.endsWith('CLUSTER'))
  .map((one) => [one.api.name, one.need, one] as const);

test.each(byName)('%s requires %s for its second item too', async (_, need, { api, request }) => {
  const { harness, grant, send } = start();
  if (api === DeleteTopics) await createOrders({ harness, grant, send });
  const other = JSON.parse(JSON.stringify(request).replaceAll(name, 'audit')) as Record<string, unknown>;
  const both = Object.entries(request as object).map(([field, value]) => {
    return [field, Array.isArray(value) ? value.concat(other[field]) : value];
  });
  grant('User:alice', [need, 'ALLOW', 'LITERAL']);
  const { response } = await send(api, Object.fromEntries(both) as never, 'User:alice');
  const results = Object.values(response as object).find(Array.isArray) as { errorCode: number }[];
  const denied = results.filter(({ errorCode }) => errorName(errorCode).endsWith('AUTHORIZATION_FAILED'));
  expect([results.length, denied.map((one) => JSON.stringify(one).includes('audit'))]).toEqual([2, [true]]);
});

/** These APIs are authorized by token ownership instead of a single ACL; see delegation-tokens.test.ts. */
const ofTokens = ['CreateDelegationToken', 'RenewDelegationToken', 'ExpireDelegationToken'];

test('the authorization table covers every API of the controller listener', () => {
  const known = new Set([...table.map(({ api }) => api.name), ...ofTokens]);
  const missing = start()
    .harness.served.map(({ api }) => api.name)
    .filter((served) => !known.has(served));
  expect(missing, 'add these APIs and their required ACLs to the table above').toEqual([]);
});

test("a denied DeleteTopics reveals a topic's existence and name only with DESCRIBE permission", async () => {
  const started = start();
  const { grant, send } = started;
  const topicId = await createOrders(started);
  const remove = async (topic: { name: string | null; topicId?: string }): Promise<unknown> => {
    const request = { topics: [{ topicId: zeroUuid, ...topic }], timeoutMs: 1000 };
    const { response: deleted } = await send(DeleteTopics, request, 'User:alice');
    return deleted.responses.map((one) => [one.name, errorName(one.errorCode ?? 0)]);
  };
  grant('User:alice');
  expect(await remove({ name })).toEqual([[name, 'TOPIC_AUTHORIZATION_FAILED']]);
  expect(await remove({ name: 'absent' })).toEqual([['absent', 'TOPIC_AUTHORIZATION_FAILED']]);
  expect(await remove({ name: null, topicId })).toEqual([[null, 'TOPIC_AUTHORIZATION_FAILED']]);
  grant('User:alice', ['DESCRIBE TOPIC', 'ALLOW', 'LITERAL']);
  expect(await remove({ name: null, topicId })).toEqual([[name, 'TOPIC_AUTHORIZATION_FAILED']]);
});

test("CreateTopics returns a topic's configs only with DESCRIBE_CONFIGS permission", async () => {
  const { harness, grant, send } = start();
  grant('User:ANONYMOUS', ['CLUSTER_ACTION CLUSTER', 'ALLOW', 'LITERAL']);
  await harness.bringUp(1);
  grant('User:alice', ['CREATE TOPIC', 'ALLOW', 'PREFIXED'], ['DESCRIBE_CONFIGS TOPIC', 'ALLOW', 'LITERAL']);
  const topics = [newTopic, { ...newTopic, name: 'orders-eu' }];
  const { response } = await send(CreateTopics, { topics }, 'User:alice');
  expect(response.topics).toMatchObject([
    { name, errorCode: 0, numPartitions: 1, configs: expect.any(Array) },
    { name: 'orders-eu', errorCode: 0, numPartitions: -1, configs: null, topicConfigErrorCode: 29 },
  ]);
});

test("configuring a group's dead letters requires WRITE on the topic, and CREATE if it would be created", async () => {
  const { grant, send } = start({ 'errors.deadletterqueue.auto.create.topics.enable': true });
  const resourceOf = (key: string, value: string, configOperation = 0) => {
    const configs = [{ name: `errors.deadletterqueue.${key}`, value, configOperation }];
    return { resources: [{ resourceType: 32, resourceName: name, configs }], validateOnly: false };
  };
  const alter = async (needs: readonly Need[], request: ReturnType<typeof resourceOf>): Promise<string[]> => {
    grant('User:a', ...['ALTER_CONFIGS GROUP' as const, ...needs].map((need) => [need, 'ALLOW', 'LITERAL'] as const));
    const { response } = await send(IncrementalAlterConfigs, request, 'User:a');
    return response.responses.map(({ errorCode }) => errorName(errorCode));
  };
  const denied = ['TOPIC_AUTHORIZATION_FAILED'];
  const topic = resourceOf('topic.name', ` ${name}`);
  expect(await alter([], topic)).toEqual(denied);
  expect([...(await send(AlterConfigs, topic, 'User:a')).rejections]).toEqual(denied);
  expect(await alter(['WRITE TOPIC'], topic)).toEqual(denied);
  expect(await alter(['WRITE TOPIC', 'CREATE TOPIC'], topic)).toEqual(['NONE']);
  expect(await alter([], resourceOf('copy.record.enable', 'true'))).toEqual(denied);
  expect(await alter([], resourceOf('topic.name', '', 1))).toEqual(['NONE']);
});

test('a name that is too long is not stored in the metadata', async () => {
  const { send } = start();
  const long = 'x'.repeat(5000);
  const acl = { resourceType: 2, resourceName: name, principal: 'User:a', host: '*', operation: 3, permissionType: 3 };
  const creations = [{ resourceName: long }, { principal: `User:${long}` }, { host: long }].map((one) => ({
    ...acl,
    ...one,
  }));
  const ops = [{ key: 'producer_byte_rate', value: 1, remove: false }];
  const entries = ['user', 'client-id'].map((entityType) => ({ entity: [{ entityType, entityName: long }], ops }));
  const secret = { mechanism: 1, iterations: 4096, salt: Buffer.alloc(16), saltedPassword: Buffer.alloc(32) };
  const resources = [16, 32].map((resourceType) => ({ resourceType, resourceName: long, configs: [] }));
  const results = [
    (await send(CreateAcls, { creations }, 'User:admin')).response.results,
    (await send(AlterClientQuotas, { entries, validateOnly: false }, 'User:admin')).response.entries,
    (await send(AlterUserScramCredentials, { deletions: [], upsertions: [{ name: long, ...secret }] }, 'User:admin'))
      .response.results,
    (await send(AlterConfigs, { resources, validateOnly: false }, 'User:admin')).response.responses,
  ].flat();
  expect(results.map(({ errorMessage }) => errorMessage)).toEqual(
    Array.from({ length: 8 }, () => expect.stringContaining('the maximum is')),
  );
});

test('a connection runs one Raft request at a time, because nothing reserves the memory of its response', () => {
  expect(quorumHandlers({ handlers: raftHandlers }, allowAll).filter(({ pipelined }) => pipelined)).toEqual([]);
});
