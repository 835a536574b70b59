import { createNodeWorld, must, silentLogger, type World } from '@tidelog/base';
import { ErrorCode, OffsetCommit, OffsetFetch, type Api, type ResponseOf } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { parseBrokers } from '../../bootstrap.ts';
import { Cluster } from '../../cluster/cluster.ts';
import { routeTo } from '../../cluster/target.ts';
import type { KafkaError } from '../../kafka-error.ts';
import type { OffsetToCommit } from '../../producer/transaction-manager.ts';
import { shareCluster } from '../../testing/shared-cluster.ts';
import { Consumer } from '../consumer.ts';
import type { Message } from '../message.ts';

const shared = shareCluster({ brokers: 1 });

/** Creates a topic with one record and returns consumer options with a group of the same name. */
async function filled(topic: string): Promise<{ group: string; topics: string[]; partitions: number[] }> {
  await shared.kafka.admin.createTopics({ [topic]: {} });
  await shared.kafka.producer().send(topic, { value: 'a' });
  return { group: topic, topics: [topic], partitions: [0] };
}

test.each([
  ['failure', 1],
  ['seek', 0],
])("only a seek undoes a handler's commit: after a %s the committed offset is %i", async (topic, offset) => {
  const { kafka } = shared;
  const consumer = kafka.consumer(await filled(topic));
  const run = consumer.run(async () => {
    await consumer.commit([{ topic, partition: 0, offset: 1 }]);
    throw new Error('at most once');
  });
  await expect(run).rejects.toThrow('at most once');
  if (topic === 'seek') consumer.seek(topic, 0, 0);
  await consumer.close();
  expect(await kafka.admin.committedOffsets(topic)).toEqual({ [topic]: { 0: offset } });
});

test('recommitting an unchanged offset preserves its metadata', async () => {
  const { kafka } = shared;
  const options = { ...(await filled('noted')), stopAtEnd: true };
  for (let runs = 0; runs < 2; runs++) {
    await using consumer = kafka.consumer(options);
    await consumer.run(() => consumer.commit([{ topic: 'noted', partition: 0, offset: 1, metadata: 'note' }]));
  }
  const request = { groups: [{ groupId: 'noted', topics: null }] };
  const { groups } = await kafka.cluster.request(routeTo.groupCoordinator('noted'), OffsetFetch, request);
  expect(groups[0]?.topics[0]?.partitions).toMatchObject([{ committedOffset: 1, metadata: 'note' }]);
});

test('does not commit an old offset to a topic that is recreated while the consumer closes', async () => {
  const { kafka } = shared;
  const onRevoked = async (): Promise<void> => {
    await kafka.admin.deleteTopics(['remade']);
    await filled('remade');
  };
  const consumer = kafka.consumer({ ...(await filled('remade')), stopAtEnd: true, onRevoked });
  await consumer.run(() => undefined);
  await consumer.close();
  expect(await kafka.admin.committedOffsets('remade')).toEqual({});
});

test.each(['commit', 'close'] as const)('%s retries while no broker is reachable', async (call) => {
  const { kafka, servers } = shared;
  const topic = `outage-${call}`;
  await using consumer = kafka.consumer({ ...(await filled(topic)), commitIntervalMs: 600_000 });
  await new Promise<void>((resolve) => void consumer.run(() => resolve()));
  await servers.stop(1);
  kafka.cluster.metadata.invalidate(topic);
  const restart = async (): Promise<void> => {
    // The second refresh starts after the one that the commit may have shared.
    for (let i = 0; i < 2; i++) await expect(kafka.cluster.metadata.refresh([topic])).rejects.toThrow('Cannot reach');
    await servers.restart(1);
  };
  await Promise.all([consumer[call](), restart()]);
  expect(await kafka.admin.committedOffsets(topic)).toEqual({ [topic]: { 0: 1 } });
});

/** A Cluster that delays OffsetCommit responses until `released` resolves. */
class SlowCluster extends Cluster {
  readonly responded = Promise.withResolvers<void>();
  readonly released = Promise.withResolvers<void>();

  constructor(world: World = createNodeWorld()) {
    super({ world, logger: silentLogger, clientId: 'slow', bootstrap: parseBrokers(shared.servers.bootstrap) });
  }

  override async request<A extends Api>(
    ...args: Parameters<typeof Cluster.prototype.request<A>>
  ): Promise<ResponseOf<A>> {
    const response = await super.request<A>(...args);
    if (args[1].name !== OffsetCommit.name) return response;
    this.responded.resolve();
    await this.released.promise;
    return response;
  }
}

test('a queued commit does not rewind the group after the partition was lost and reassigned', async () => {
  const { admin } = shared.kafka;
  const { group, topics } = await filled('queued');
  await using cluster = new SlowCluster();
  let assigned = 0;
  const options = { group, topics, protocol: 'classic', commit: 'manual', heartbeatIntervalMs: 50 } as const;
  await using consumer = new Consumer(cluster, { ...options, onAssigned: () => void assigned++ }, () => undefined);
  for await (const _ of consumer) break;
  const first = consumer.commit([{ topic: 'queued', partition: 0, offset: 1 }]);
  await cluster.responded.promise;
  const second = consumer.commit([{ topic: 'queued', partition: 0, offset: 0 }]);
  await admin.removeMembersFromConsumerGroup(group);
  await expect.poll(() => assigned).toBe(2);
  cluster.released.resolve();
  await first;
  await expect(second).rejects.toMatchObject({ code: 'UNKNOWN_MEMBER_ID' });
  expect(await admin.committedOffsets(group)).toEqual({ queued: { 0: 1 } });
});

test('a queued commit of a message rejects if its partition is lost meanwhile', async () => {
  const { admin } = shared.kafka;
  const { group, topics } = await filled('lost');
  await using cluster = new SlowCluster();
  const lost = Promise.withResolvers<void>();
  const options = { group, topics, protocol: 'classic', commit: 'manual', heartbeatIntervalMs: 50 } as const;
  await using consumer = new Consumer(cluster, { ...options, onLost: () => lost.resolve() }, () => undefined);
  let message: Message | undefined;
  for await (message of consumer) break;
  const first = consumer.commit();
  await cluster.responded.promise;
  const second = consumer.commit(must(message));
  await admin.removeMembersFromConsumerGroup(group);
  await lost.promise;
  cluster.released.resolve();
  await first;
  await expect(second).rejects.toMatchObject({ code: 'REBALANCE_IN_PROGRESS' });
  expect(await admin.committedOffsets(group)).toEqual({ lost: { 0: 0 } });
});

test('a queued commit of a message does not rewind the group after the partition was revoked', async () => {
  const { kafka } = shared;
  const { group, topics } = await filled('moved');
  await filled('moved-other');
  await using cluster = new SlowCluster();
  const options = { group, topics, protocol: 'classic', commit: 'manual', heartbeatIntervalMs: 50 } as const;
  await using consumer = new Consumer(cluster, options, () => undefined);
  let message: Message | undefined;
  for await (message of consumer) break;
  const first = consumer.commit();
  await cluster.responded.promise;
  const second = consumer.commit(must(message));
  await consumer.subscribe(['moved-other']);
  await kafka.producer().send('moved', { value: 'b' });
  await using nextOwner = kafka.consumer(options);
  for await (const next of nextOwner) {
    await nextOwner.commit(next);
    if (next.offset === 1) break;
  }
  cluster.released.resolve();
  await first;
  await expect(second).rejects.toMatchObject({ code: 'ILLEGAL_GENERATION' });
  expect(await kafka.admin.committedOffsets(group)).toEqual({ moved: { 0: 2 } });
});

test('an auto-commit that completes after close does not schedule another timer', async () => {
  const world = createNodeWorld();
  const commitIntervalMs = 12.5;
  let armed = 0;
  const timers: World['timers'] = {
    endOfTurn: (callback) => world.timers.endOfTurn(callback),
    after: (ms, callback) => {
      if (ms === commitIntervalMs) armed++;
      return world.timers.after(ms, callback);
    },
  };
  await using cluster = new SlowCluster({ ...world, timers });
  const onRevoked = (): Promise<void> => Promise.reject(new Error('skip the final commit'));
  const consumer = new Consumer(cluster, { ...(await filled('timer')), commitIntervalMs, onRevoked }, () => undefined);
  for await (const _ of consumer) break;
  await cluster.responded.promise;
  await consumer.close();
  const before = armed;
  cluster.released.resolve();
  await new Promise((resolve) => setImmediate(resolve));
  expect(armed).toBe(before);
});

test('concurrent commits share a request, in which a later, lower offset wins', async () => {
  const { kafka, servers } = shared;
  await using consumer = kafka.consumer({ ...(await filled('burst')), commit: 'manual' });
  for await (const _ of consumer) break;
  using commits = servers.intercept({ api: 'OffsetCommit', group: 'burst', delayMs: 1 });
  await Promise.all([5, 9, 3].map((offset) => consumer.commit([{ topic: 'burst', partition: 0, offset }])));
  expect(commits.requests).toHaveLength(1);
  expect(await kafka.admin.committedOffsets('burst')).toEqual({ burst: { 0: 3 } });
});

test('each of several concurrent commits gets only its own error', async () => {
  const { kafka } = shared;
  await using consumer = kafka.consumer({ ...(await filled('mixed')), commit: 'manual' });
  for await (const _ of consumer) break;
  const commit = (entry: Partial<OffsetToCommit>) =>
    consumer
      .commitAny([{ topic: 'mixed', partition: 0, offset: 1, ...entry }])
      .catch((error: KafkaError) => error.code);
  const entries = [{}, { metadata: 'x'.repeat(5000) }, {}, { leaderEpoch: 2 ** 40 }, { offset: 2 }];
  expect(await Promise.all(entries.map(commit))).toEqual([
    undefined,
    'OFFSET_METADATA_TOO_LARGE',
    undefined,
    'INVALID_ARGUMENT',
    undefined,
  ]);
  expect(await kafka.admin.committedOffsets('mixed')).toEqual({ mixed: { 0: 2 } });
});

test('a commit that shares a request does not get the error of another partition', async () => {
  const { kafka } = shared;
  const options = await filled('allowed');
  await filled('denied');
  await using consumer = kafka.consumer({ ...options, topics: ['allowed', 'denied'], commit: 'manual' });
  for await (const _ of consumer) break;
  const send = kafka.cluster.requestOnce.bind(kafka.cluster);
  using _rejecting = vi.spyOn(kafka.cluster, 'requestOnce').mockImplementation(async (target, api, request, how) => {
    const response = await send(target, api, request, how);
    const denied = api === OffsetCommit ? (response as ResponseOf<typeof OffsetCommit>).topics[1] : undefined;
    for (const partition of denied?.partitions ?? [])
      Object.assign(partition, { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED });
    return response;
  });
  const commits = ['allowed', 'denied'].map((topic) => consumer.commit([{ topic, partition: 0, offset: 1 }]));
  expect(await Promise.allSettled(commits)).toMatchObject([
    { status: 'fulfilled' },
    { reason: { code: 'TOPIC_AUTHORIZATION_FAILED' } },
  ]);
});

test('an explicit commit does not overtake an earlier commit of the processed offsets', async () => {
  const { kafka } = shared;
  await using consumer = kafka.consumer({ ...(await filled('between')), commit: 'manual' });
  for await (const message of consumer) {
    await consumer.commit(message);
    break;
  }
  const commitZero = () => consumer.commit([{ topic: 'between', partition: 0, offset: 0 }]);
  await Promise.all([commitZero(), consumer.commit(), commitZero()]);
  expect(await kafka.admin.committedOffsets('between')).toEqual({ between: { 0: 0 } });
});

test('a commit for a lost partition does not share the request of a commit from the new member epoch', async () => {
  const { admin } = shared.kafka;
  const { group, topics } = await filled('epochs');
  await using cluster = new SlowCluster();
  let assigned = 0;
  const options = { group, topics, protocol: 'classic', commit: 'manual', heartbeatIntervalMs: 50 } as const;
  await using consumer = new Consumer(cluster, { ...options, onAssigned: () => void assigned++ }, () => undefined);
  for await (const _ of consumer) break;
  const commit = (offset: number) => consumer.commit([{ topic: 'epochs', partition: 0, offset }]);
  const commits = [commit(1)];
  await cluster.responded.promise;
  commits.push(commit(2));
  await admin.removeMembersFromConsumerGroup(group);
  await expect.poll(() => assigned).toBe(2);
  commits.push(commit(3));
  cluster.released.resolve();
  const statuses = (await Promise.allSettled(commits)).map(({ status }) => status);
  expect(statuses).toEqual(['fulfilled', 'rejected', 'fulfilled']);
  expect(await admin.committedOffsets(group)).toEqual({ epochs: { 0: 3 } });
});

test('a commit of the processed offsets does not share a request from before an explicit commit', async () => {
  const { kafka } = shared;
  await using consumer = kafka.consumer({ ...(await filled('around')), commit: 'manual' });
  const zero = [{ topic: 'around', partition: 0, offset: 0 }];
  for await (const message of consumer) {
    await Promise.all([consumer.commit(message), consumer.commit(zero), consumer.commit()]);
    break;
  }
  expect(await kafka.admin.committedOffsets('around')).toEqual({ around: { 0: 1 } });
});

test('a waiting commit of the processed offsets does not count on a rejected request', async () => {
  const { kafka, servers } = shared;
  await using consumer = kafka.consumer({ ...(await filled('rejected')), commit: 'manual' });
  using _denied = servers.intercept({ api: 'OffsetCommit', group: 'rejected', error: 'GROUP_AUTHORIZATION_FAILED' });
  for await (const message of consumer) {
    const results = await Promise.allSettled([consumer.commit(message), consumer.commit()]);
    expect(results).toMatchObject([{ status: 'rejected' }, { status: 'rejected' }]);
    break;
  }
});
