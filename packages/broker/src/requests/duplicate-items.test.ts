/** Tests that an item that is repeated ten thousand times in a request appears only once in the response. */
import { createNodeWorld, silentLogger } from '@tidelog/base';
import { bind, type BoundHandler } from '@tidelog/net';
import {
  DescribeConfigs,
  DescribeProducers,
  ErrorCode,
  ListOffsets,
  Metadata,
  type Api,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import { allowAll } from '@tidelog/security';
import { expect, test } from 'vitest';
import { produce } from '../testing/client.ts';
import { quotasWith } from '../testing/quotas.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';
import { TestController } from '../testing/test-controller.ts';
import { TopicCreation } from '../topics/topic-creation.ts';
import { describeConfigs } from '../api/admin/describe-configs.ts';
import { metadata } from '../api/metadata/metadata.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const world = createNodeWorld();
const repeated = <T>(one: T): T[] => Array.from({ length: 10_000 }, () => one);

function send<A extends Api>(bound: BoundHandler, api: A, request: RequestInputOf<A>): Promise<ResponseOf<A>> {
  const version = api.latestStable;
  const input = api.request.decode(api.request.encode(request, version), version);
  const context = { apiVersion: version, listenerName: 'PLAINTEXT' };
  return Promise.resolve(bound.handle(input as never, context as never)).then((response) => {
    return api.response.decode(api.response.encode(response, version), version) as ResponseOf<A>;
  });
}

test('DescribeProducers and ListOffsets return a repeated partition once', async () => {
  const cluster = await ScriptedCluster.start({ brokers: 1 });
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1], [1]] });
  const broker = cluster.broker(1);
  await produce(broker, { topicId });
  const { topics } = await broker.request(DescribeProducers, {
    topics: [...repeated({ name: 'events', partitionIndexes: [0] }), { name: 'events', partitionIndexes: repeated(1) }],
  });
  expect(topics.map(({ name }) => name)).toEqual(['events']);
  expect(topics[0]?.partitions.map(({ partitionIndex }) => partitionIndex)).toEqual([0, 1]);
  const input = { partitionIndex: 0, timestamp: -1 };
  const offsets = await broker.request(ListOffsets, {
    replicaId: -1,
    topics: [
      ...repeated({ name: 'events', partitions: [input] }),
      { name: 'events', partitions: [{ ...input, partitionIndex: 1 }] },
    ],
  });
  // As in Kafka, a duplicate partition in ListOffsets gets a single INVALID_REQUEST entry.
  expect(offsets.topics[0]?.partitions.map(({ errorCode }) => errorCode)).toEqual([ErrorCode.INVALID_REQUEST, 0]);
  await cluster.stop();
});

test('Metadata returns a repeated topic once per name or topic ID, whether or not it exists', async () => {
  const controller = new TestController();
  controller.registerBroker(1, 100);
  controller.createTopic({ name: 'events', topicId, replicas: [[1], [1]] });
  const image = (): TestController['image'] => controller.image;
  const noController = { send: () => Promise.reject(new Error('unexpected CreateTopics request')) };
  const bound = bind(metadata, {
    image,
    clusterId: 'cluster',
    nodeId: 1,
    authorizer: allowAll,
    quotas: quotasWith(world.clock),
    topicCreation: new TopicCreation({ world, logger: silentLogger, controller: noController, image, waitMs: 10 }),
    logger: silentLogger,
    autoCreated: () => undefined,
    pick: () => 0,
  });
  const byId = [
    ...repeated({ name: null, topicId }),
    ...repeated(topicId).map((_, i) => ({ name: `alias-${i}`, topicId })),
  ];
  const topics = [...repeated({ name: 'events' }), ...repeated({ name: 'unknown' }), ...byId];
  const response = await send(bound, Metadata, { topics, allowAutoTopicCreation: true });
  expect(response.topics.map(({ name, partitions }) => [name, partitions.length])).toEqual([
    ['events', 2],
    ['unknown', 0],
    ['events', 2],
  ]);
});

test('DescribeConfigs returns a repeated resource once, with all of the requested keys', async () => {
  const image = (): TestController['image'] => new TestController().image;
  const bound = bind(describeConfigs, {
    nodeId: 1,
    logger: silentLogger,
    image,
    authorizer: allowAll,
    staticConfig: new Map(),
  });
  const broker = { resourceType: 4, resourceName: '1' };
  const resources = [
    ...repeated({ ...broker, configurationKeys: ['log.retention.ms'] }),
    { ...broker, configurationKeys: ['log.roll.ms'] },
  ];
  const some = await send(bound, DescribeConfigs, { resources });
  expect(some.results.map(({ configs }) => configs.map(({ name }) => name).toSorted())).toEqual([
    ['log.retention.ms', 'log.roll.ms'],
  ]);
  const all = await send(bound, DescribeConfigs, { resources: [...resources, { ...broker, configurationKeys: null }] });
  expect(all.results.length).toBe(1);
  expect(all.results[0]?.configs.length).toBeGreaterThan(100);
});
