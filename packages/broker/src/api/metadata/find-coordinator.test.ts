import { createNodeWorld, silentLogger } from '@tidelog/base';
import { bind } from '@tidelog/net';
import { ErrorCode, FindCoordinator, type ResponseOf } from '@tidelog/protocol';
import { allowAll } from '@tidelog/security';
import { expect, test } from 'vitest';
import { TestController } from '../../testing/test-controller.ts';
import { TopicCreation } from '../../topics/topic-creation.ts';
import { findCoordinator } from './find-coordinator.ts';

const world = createNodeWorld();

interface FindOptions {
  readonly version?: number;
  readonly keyType?: number;
  /** The fake coordinator reports that it has loaded from this poll number onward. */
  readonly servesFrom?: number;
}

/** Sends FindCoordinator to broker 1, which leads every partition of `__consumer_offsets`. */
async function send({
  version = 6,
  keyType = 0,
  servesFrom = 1,
}: FindOptions): Promise<ResponseOf<typeof FindCoordinator>> {
  const cluster = new TestController();
  cluster.registerBroker(1, 100);
  cluster.createTopic({ name: '__consumer_offsets', topicId: 'OOOOOOOOOOOOOOOOOOOOOQ', replicas: [[1], [1]] });
  const image = (): TestController['image'] => cluster.image;
  const controller = { send: () => Promise.reject(new Error('unexpected CreateTopics request')) };
  let polls = 0;
  const bound = bind(findCoordinator, {
    world,
    image,
    nodeId: 1,
    authorizer: allowAll,
    topicCreation: new TopicCreation({ world, logger: silentLogger, controller, image, waitMs: 100 }),
    coordinators: [
      {
        topic: { name: '__consumer_offsets', numPartitions: 2, replicationFactor: 1, configs: [] },
        serves: () => ++polls >= servesFrom,
      },
    ],
  });
  const { request, response } = FindCoordinator;
  const encoded = request.encode({ keyType, ...(version < 4 ? { key: 'x' } : { coordinatorKeys: ['x'] }) }, version);
  const context = { apiVersion: version, listenerName: 'PLAINTEXT' };
  const result = await bound.handle(request.decode(encoded, version) as never, context as never);
  return response.decode(response.encode(result as never, version), version);
}

async function find(servesFrom: number): Promise<unknown> {
  return (await send({ servesFrom })).coordinators[0];
}

test('FindCoordinator returns the local broker if its coordinator has loaded', async () => {
  expect(await find(1)).toMatchObject({ errorCode: ErrorCode.NONE, nodeId: 1, host: 'broker-1' });
});

test('FindCoordinator waits briefly for a coordinator that is loading', async () => {
  expect(await find(4)).toMatchObject({ errorCode: ErrorCode.NONE, nodeId: 1 });
});

test('FindCoordinator returns COORDINATOR_NOT_AVAILABLE if loading takes too long', async () => {
  expect(await find(Infinity)).toMatchObject({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, nodeId: -1 });
});

test('FindCoordinator returns INVALID_REQUEST for an unsupported key type', async () => {
  const { coordinators } = await send({ keyType: 3 });
  expect(coordinators).toMatchObject([{ errorCode: ErrorCode.INVALID_REQUEST }]);
});
