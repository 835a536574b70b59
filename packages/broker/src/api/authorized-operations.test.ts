import { createNodeWorld, Scheduler, silentLogger } from '@tidelog/base';
import { bind, type BoundHandler } from '@tidelog/net';
import {
  DescribeCluster,
  DescribeTopicPartitions,
  errorName,
  Metadata,
  type Api,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import { allowAll, type Authorizer, type Operation } from '@tidelog/security';
import { expect, test } from 'vitest';
import { quotasWith } from '../testing/quotas.ts';
import { TestController } from '../testing/test-controller.ts';
import { TopicCreation } from '../topics/topic-creation.ts';
import { describeCluster } from './metadata/describe-cluster.ts';
import { describeTopicPartitions } from './metadata/describe-topic-partitions.ts';
import { metadata, type MetadataDeps } from './metadata/metadata.ts';

const omitted = -2_147_483_648;
/** The bit field with WRITE (bit 4) and DESCRIBE (bit 8) set. */
const writeAndDescribe = 0b1_0001_0000;

const world = createNodeWorld();
const cluster = new TestController();
cluster.registerBroker(1, 100);
cluster.createTopic({ name: 'events', topicId: 'TTTTTTTTTTTTTTTTTTTTTQ', replicas: [[1]] });

function allow(...operations: Operation[]): Authorizer {
  const authorize = (_: unknown, operation: Operation): boolean => operations.includes(operation);
  return { allowsAll: false, authorize, authorizeAny: authorize };
}

/** Returns a function that sends requests to the metadata handlers of a broker with this authorizer. */
function brokerWith(authorizer: Authorizer, autoCreated: MetadataDeps['autoCreated'] = () => undefined) {
  const image = (): TestController['image'] => cluster.image;
  const controller = { send: () => Promise.reject(new Error('unexpected CreateTopics request')) };
  const topicCreation = new TopicCreation({ world, logger: silentLogger, controller, image, waitMs: 100 });
  const deps = { clusterId: 'c', nodeId: 1, image, authorizer, pick: () => 0, maxPartitions: 10 };
  const handlers: readonly BoundHandler[] = [
    bind(metadata, { ...deps, logger: silentLogger, quotas: quotasWith(world.clock), topicCreation, autoCreated }),
    bind(describeCluster, deps),
    bind(describeTopicPartitions, deps),
  ];
  return async <A extends Api>(
    api: A,
    request: RequestInputOf<A>,
    version = api.latestStable,
  ): Promise<ResponseOf<A>> => {
    const served = handlers.find((one) => one.api === api);
    const decoded = api.request.decode(api.request.encode(request, version), version);
    const scheduler = Scheduler.of(createNodeWorld());
    const context = { apiVersion: version, listenerName: 'PLAINTEXT', inSteps: scheduler.run.bind(scheduler) };
    const result = await served?.handle(decoded as never, context as never);
    return api.response.decode(api.response.encode(result, version), version) as ResponseOf<A>;
  };
}

test('Metadata returns the authorized operations for topics and the cluster only on request', async () => {
  const send = brokerWith(allow('WRITE', 'DESCRIBE'));
  const requested = { topics: [{ name: 'events' }], allowAutoTopicCreation: false };
  const withoutOperations = await send(Metadata, requested, 8);
  expect(withoutOperations.clusterAuthorizedOperations).toBe(omitted);
  expect(withoutOperations.topics[0]?.topicAuthorizedOperations).toBe(omitted);
  const include = { includeClusterAuthorizedOperations: true, includeTopicAuthorizedOperations: true };
  const withOperations = await send(Metadata, { ...requested, ...include }, 8);
  // WRITE does not apply to the cluster resource, so only DESCRIBE is set.
  expect(withOperations.clusterAuthorizedOperations).toBe(0b1_0000_0000);
  expect(withOperations.topics[0]?.topicAuthorizedOperations).toBe(writeAndDescribe);
});

test('Metadata returns the authorized operations for a missing topic that the client may describe', async () => {
  const request = { topics: [{ name: 'new' }], allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true };
  const operationsOf = async (authorizer: Authorizer): Promise<number | undefined> =>
    (await brokerWith(authorizer)(Metadata, request)).topics[0]?.topicAuthorizedOperations;
  expect(await operationsOf(allow('WRITE', 'DESCRIBE'))).toBe(writeAndDescribe);
  expect(await operationsOf(allow('CREATE'))).toBe(omitted);
});

test('DescribeCluster returns authorized operations only with DESCRIBE on the cluster', async () => {
  const include = { includeClusterAuthorizedOperations: true };
  const operationsOf = async (authorizer: Authorizer, request = include): Promise<number> =>
    (await brokerWith(authorizer)(DescribeCluster, request)).clusterAuthorizedOperations;
  expect(await operationsOf(allow('ALTER'))).toBe(0);
  expect(await operationsOf(allow('ALTER', 'DESCRIBE'))).toBe(0b1_1000_0000);
  expect(await operationsOf(allowAll)).toBe(0b1_1111_1010_0000);
  expect(await operationsOf(allowAll, { includeClusterAuthorizedOperations: false })).toBe(omitted);
});

test('DescribeTopicPartitions always returns the authorized operations', async () => {
  const send = brokerWith(allow('WRITE', 'DESCRIBE'));
  const { topics } = await send(DescribeTopicPartitions, { topics: [{ name: 'events' }], cursor: null });
  expect(topics[0]?.topicAuthorizedOperations).toBe(writeAndDescribe);
});

test('Metadata returns TOPIC_AUTHORIZATION_FAILED if auto-creation lacks CREATE permission', async () => {
  const errorOf = async (authorizer: Authorizer, allowAutoTopicCreation = true): Promise<string> => {
    const send = brokerWith(authorizer, (name) => ({ name, numPartitions: 1, replicationFactor: 1, configs: [] }));
    const { topics } = await send(Metadata, { topics: [{ name: 'absent' }], allowAutoTopicCreation });
    return errorName(topics[0]?.errorCode ?? -1);
  };
  expect(await errorOf(allow('WRITE', 'DESCRIBE'))).toBe('TOPIC_AUTHORIZATION_FAILED');
  expect(await errorOf(allow('WRITE', 'DESCRIBE'), false)).toBe('UNKNOWN_TOPIC_OR_PARTITION');
});
