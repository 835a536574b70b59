import { setImmediate } from 'node:timers/promises';
import { testSettings } from '@tidelog/config/testing';
import { must, Scheduler } from '@tidelog/base';
import type { RequestContext } from '@tidelog/net';
import { BrokerHeartbeat, CreateTopics, ErrorCode, UnregisterBroker } from '@tidelog/protocol';
import { allowAll } from '@tidelog/security';
import { expect, test } from 'vitest';
import { brokerReconnectGraceMs } from './core/broker-sessions.ts';
import { noFaults } from './testing/core-harness.ts';
import { ShellHarness } from './testing/shell-harness.ts';

const sessionMs = testSettings().current['broker.session.timeout.ms'];

/** Starts an active controller that needs `topicMs` to authorize a topic. */
async function slowController(topicMs = 1) {
  const harness: ShellHarness = new ShellHarness({}, [], {
    nodeId: 11,
    authorizer: {
      ...allowAll,
      authorize: (_context, _operation, { type }) => {
        if (type === 'TOPIC') harness.world.time.work(topicMs);
        return true;
      },
    },
  });
  harness.quorum.lead();
  const brokerEpoch = await harness.bringUp(1);
  /** Creates 100 topics, and returns the distinct error codes. */
  const create = async (prefix: string, context?: Partial<RequestContext>): Promise<number[]> => {
    const topic = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const topics = Array.from({ length: 100 }, (_, i) => ({ ...topic, name: `${prefix}${i}` }));
    const response = await harness.send(CreateTopics, { topics, timeoutMs: 0, validateOnly: false }, context);
    return [...new Set(response.topics.map(({ errorCode }) => errorCode))];
  };
  /** Runs event loop iterations, and commits after each, until the promise settles. */
  const finish = async <T>(promise: Promise<T>, onIteration?: () => void): Promise<T> => {
    const waiting = Symbol('waiting');
    while ((await Promise.race([promise, setImmediate(waiting)])) === waiting) {
      harness.world.pass(0);
      harness.quorum.commit();
      onIteration?.();
    }
    return await promise;
  };
  const isFenced = (brokerId: number) => harness.controller.image.cluster.broker(brokerId)?.fenced;
  const topicCount = () => harness.controller.image.topics.byId.size;
  return { harness, brokerEpoch, create, finish, isFenced, topicCount };
}

test('a large request yields to the event loop and is appended atomically', async () => {
  const { harness, create, finish, topicCount } = await slowController();
  const { endOffset } = harness.quorum;
  const created = create('t');
  expect(harness.quorum.endOffset).toBe(endOffset);
  while (harness.quorum.endOffset === endOffset) {
    harness.world.pass(0);
    await setImmediate();
    expect([endOffset, endOffset + 200]).toContain(harness.quorum.endOffset);
  }
  expect(await finish(created)).toEqual([ErrorCode.NONE]);
  expect(topicCount()).toBe(100);
});

test('a write waits for the stepped write in progress and sees its records', async () => {
  const { harness, create, finish } = await slowController();
  const startedAt = harness.world.clock.monotonic();
  const both = Promise.all([create('t'), create('t')]);
  expect(harness.world.clock.monotonic() - startedAt).toBeLessThan(10);
  expect(await finish(both)).toEqual([[ErrorCode.NONE], [ErrorCode.TOPIC_ALREADY_EXISTS]]);
});

test('a heartbeat overtakes waiting stepped writes and is processed before its broker is fenced', async () => {
  const { harness, brokerEpoch, create, finish, topicCount } = await slowController();
  harness.world.pass(sessionMs - 50);
  const created = Promise.all([create('a'), create('b')]);
  expect(await finish(harness.heartbeat(1, brokerEpoch))).toMatchObject({ isFenced: false });
  expect(topicCount()).toBe(100);
  expect(await finish(created)).toEqual([[ErrorCode.NONE], [ErrorCode.NONE]]);
  expect(harness.warnings).toEqual([]);
});

test('a session that expires during a stepped write is fenced right after it', async () => {
  const { harness, create, finish } = await slowController();
  harness.world.pass(sessionMs - 50);
  const codes = await finish(Promise.all([create('a'), create('b')]));
  expect(codes).toEqual([[ErrorCode.NONE], [ErrorCode.INVALID_REPLICATION_FACTOR]]);
});

test('a commit between the steps of a write does not invalidate it', async () => {
  const { harness, create, finish, topicCount } = await slowController();
  const first = harness.createTopic('first');
  expect(await finish(Promise.all([create('t'), first]))).toMatchObject([[ErrorCode.NONE], {}]);
  expect([topicCount(), harness.fatal]).toEqual([101, []]);
});

test('a stepped write fails with NOT_CONTROLLER if the controller stops between its steps', async () => {
  const { harness, create, finish } = await slowController();
  const { endOffset } = harness.quorum;
  const both = Promise.all([create('a'), create('b')]);
  harness.controller.stop();
  expect(await finish(both)).toEqual([[ErrorCode.NOT_CONTROLLER], [ErrorCode.NOT_CONTROLLER]]);
  expect(harness.quorum.endOffset).toBe(endOffset);
});

test('a waiting write is dropped when its connection closes', async () => {
  const { create, finish, topicCount } = await slowController();
  const onClose: (() => void)[] = [];
  void create('a');
  void create('b', { onClose: (callback) => void onClose.push(callback) });
  for (const callback of onClose) callback();
  await finish(create('c'));
  expect(topicCount()).toBe(200);
});

test('long writes do not extend the session of a dead broker', async () => {
  const { harness, create, finish, isFenced } = await slowController(10);
  const { node } = harness.quorum;
  const append = node.append.bind(node);
  // The last step of a large write spends the scheduler's budget.
  node.append = (values, options) => {
    while (!Scheduler.of(harness.world).mustYield) harness.world.time.work(1);
    return append(values, options);
  };
  harness.world.pass(sessionMs - 50);
  await finish(Promise.all([create('a'), create('b')]));
  expect(isFenced(1)).toBe(true);
});

test('a stall while fencing waits for a write does not expire the other sessions', async () => {
  const { harness, create, finish, isFenced } = await slowController();
  harness.world.pass(sessionMs - 50);
  await harness.bringUp(2);
  const { node } = harness.quorum;
  const append = node.append.bind(node);
  node.append = (values, options) => {
    node.append = append;
    harness.world.time.work(2 * sessionMs);
    return append(values, options);
  };
  await finish(Promise.all([create('a'), create('b')]));
  expect([isFenced(1), isFenced(2)]).toEqual([true, false]);
});

test('a heartbeat that waited does not hide that its connection has closed', async () => {
  const { harness, brokerEpoch, create, finish, isFenced } = await slowController();
  const created = create('a');
  const storage = { offlineLogDirs: [], cordonedLogDirs: null, logDirs: [], logSizes: null };
  const state = { wantFence: false, wantShutDown: false, ...storage };
  const request = { brokerId: 1, brokerEpoch, currentMetadataOffset: brokerEpoch, progress: noFaults(), ...state };
  const heartbeat = harness.send(BrokerHeartbeat, request, { closed: true, onDisconnect: (callback) => callback() });
  harness.disconnect(1);
  await finish(Promise.all([created, heartbeat]));
  harness.world.pass(brokerReconnectGraceMs);
  harness.quorum.commit();
  expect(isFenced(1)).toBe(true);
});

test('a busy event loop does not make a heartbeat time out while it waits for a write', async () => {
  const { harness, brokerEpoch, create, finish } = await slowController(5);
  const { world } = harness;
  const sentAt = world.clock.monotonic();
  const created = create('a');
  await finish(harness.heartbeat(1, brokerEpoch), () => world.time.work(100));
  expect(world.clock.monotonic() - sentAt).toBeLessThan(sessionMs / 2);
  expect(await finish(created)).toEqual([ErrorCode.NONE]);
});

test('a short client write does not overtake an earlier write of its connection', async () => {
  const { harness, create, finish } = await slowController();
  const created = Promise.all([create('a'), create('b')]);
  await finish(harness.send(UnregisterBroker, { brokerId: 1 }));
  expect(await finish(created)).toEqual([[ErrorCode.NONE], [ErrorCode.NONE]]);
});

test('client writes do not run between the batches that fence a broker', async () => {
  const { harness, create, finish } = await slowController();
  await finish(harness.createTopic('many', 2000));
  harness.world.pass(sessionMs - 50);
  const codes = await finish(Promise.all([create('a'), create('b')]));
  expect(codes).toEqual([[ErrorCode.NONE], [ErrorCode.INVALID_REPLICATION_FACTOR]]);
});

test('a broker whose heartbeat cancels its fencing leads its offline partitions again', async () => {
  const { harness, brokerEpoch, create, finish, isFenced } = await slowController();
  await finish(harness.createTopic('many', 2000));
  harness.world.pass(sessionMs - 50);
  const { node } = harness.quorum;
  const append = node.append.bind(node);
  node.append = (values, options) => {
    if (values.length === 500) {
      node.append = append;
      queueMicrotask(() => void harness.heartbeat(1, brokerEpoch));
    }
    return append(values, options);
  };
  await finish(Promise.all([create('a'), create('b')]));
  const { partitions } = must(harness.controller.image.topics.get('many'));
  const offline = [...partitions.values()].filter(({ leader }) => leader < 0);
  expect([isFenced(1), partitions.get(0)?.leaderEpoch, offline.length]).toEqual([false, 2, 0]);
});
