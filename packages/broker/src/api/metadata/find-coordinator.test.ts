import { createNodeWorld, silentLogger } from '@tidelog/core';
import { bind } from '@tidelog/net';
import { ErrorCode, FindCoordinator, type ResponseOf } from '@tidelog/protocol';
import { allowAll } from '@tidelog/security';
import { expect, test } from 'vitest';
import { TestController } from '../../testing/test-controller.ts';
import { TopicCreation } from '../../topics/topic-creation.ts';
import { findCoordinator } from './find-coordinator.ts';

const world = createNodeWorld();

interface Asked {
  readonly version?: number;
  readonly keyType?: number;
  /** The broker serves its partitions from this look on. */
  readonly servesFrom?: number;
}

/** Asks broker 1, which leads every partition of the topic. */
async function ask({ version = 6, keyType = 0, servesFrom = 1 }: Asked): Promise<ResponseOf<typeof FindCoordinator>> {
  const cluster = new TestController();
  cluster.registerBroker(1, 100);
  cluster.createTopic({ name: '__consumer_offsets', topicId: 'OOOOOOOOOOOOOOOOOOOOOQ', replicas: [[1], [1]] });
  const image = (): TestController['image'] => cluster.image;
  const controller = { send: () => Promise.reject(new Error('nothing is to be created')) };
  let looks = 0;
  const bound = bind(findCoordinator, {
    world,
    image,
    nodeId: 1,
    authorizer: allowAll,
    topicCreation: new TopicCreation({ world, logger: silentLogger, controller, image, waitMs: 100 }),
    coordinators: new Map([
      [
        0,
        {
          topic: { name: '__consumer_offsets', numPartitions: 2, replicationFactor: 1, configs: [] },
          serves: () => ++looks >= servesFrom,
        },
      ],
    ]),
  });
  const { request, response } = FindCoordinator;
  const asked = request.encode({ keyType, ...(version < 4 ? { key: 'x' } : { coordinatorKeys: ['x'] }) }, version);
  const context = { apiVersion: version, listenerName: 'PLAINTEXT' };
  const answer = await bound.handle(request.decode(asked, version) as never, context as never);
  return response.decode(response.encode(answer as never, version), version);
}

async function find(servesFrom: number): Promise<unknown> {
  return (await ask({ servesFrom })).coordinators[0];
}

test('a coordinator on this broker that has loaded is found', async () => {
  expect(await find(1)).toMatchObject({ errorCode: ErrorCode.NONE, nodeId: 1, host: 'broker-1' });
});

test('one that has almost loaded is waited for', async () => {
  expect(await find(4)).toMatchObject({ errorCode: ErrorCode.NONE, nodeId: 1 });
});

test('one that goes on loading is not available, so that nobody is sent to it yet', async () => {
  expect(await find(Infinity)).toMatchObject({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, nodeId: -1 });
});

test('a key of a kind that nobody coordinates here is rejected for good', async () => {
  const { coordinators } = await ask({ keyType: 2 });
  expect(coordinators).toMatchObject([{ errorCode: ErrorCode.INVALID_REQUEST }]);
});
