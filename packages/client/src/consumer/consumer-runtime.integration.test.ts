/** Tests for rebalances, pauses, seeks and topic changes while a consumer is running. */
import { connect, type Socket } from 'node:net';
import { createNodeWorld, type OpenStream, type World } from '@tidelog/base';
import { expect, test } from 'vitest';
import type { RequestEvent } from '../cluster/request-event.ts';
import { Kafka } from '../kafka.ts';
import { shareCluster } from '../testing/shared-cluster.ts';
import type { Assignment } from './core/assignment.ts';

const shared = shareCluster({ brokers: 1 });
const both = (topic: string): Assignment => new Map([[topic, [0, 1]]]);

test('an error thrown by onAssigned stops the consumer', async () => {
  const { kafka } = shared;
  await kafka.admin.createTopics({ thrown: {} });
  const onAssigned = (): void => {
    throw new Error('listener failed');
  };
  const consumer = kafka.consumer({ group: 'thrown', topics: ['thrown'], onAssigned });
  await expect(consumer.run(() => undefined)).rejects.toThrow('listener failed');
  await consumer.close();
});

test('the consumer resumes a partition that it lost during revocation and was assigned again', async () => {
  const { kafka } = shared;
  const topic = 'regained';
  await kafka.admin.createTopics({ [topic]: { partitions: 2 } });
  const revoking = Promise.withResolvers<void>();
  const lost = Promise.withResolvers<void>();
  const revoked = Promise.withResolvers<void>();
  const options = { group: topic, topics: [topic], protocol: 'classic', heartbeatIntervalMs: 50 } as const;
  const onRevoked = (): Promise<void> => {
    revoking.resolve();
    return revoked.promise;
  };
  const consumer = kafka.consumer({ ...options, onRevoked, onLost: () => lost.resolve() });
  const seen = new Set<number>();
  const run = consumer.run(({ partition }) => void seen.add(partition));
  await expect.poll(() => consumer.assignment).toEqual(both(topic));
  const other = kafka.consumer(options);
  const otherRun = other.run(() => undefined);
  await revoking.promise;
  await kafka.admin.removeMembersFromConsumerGroup(topic);
  await lost.promise;
  await other.close();
  await otherRun;
  await expect.poll(() => consumer.assignment).toEqual(both(topic));
  revoked.resolve();
  await kafka.producer().send(
    topic,
    [0, 1].map((partition) => ({ partition, value: 'x' })),
  );
  await expect.poll(() => seen).toEqual(new Set([0, 1]));
  await consumer.close();
  await run;
});

test('a paused partition stays paused after it is lost and reassigned', async () => {
  const { kafka } = shared;
  const topic = 'paused';
  await kafka.admin.createTopics({ [topic]: { partitions: 2 } });
  const lost = Promise.withResolvers<void>();
  const options = { group: topic, topics: [topic], protocol: 'classic', heartbeatIntervalMs: 50 } as const;
  const consumer = kafka.consumer({ ...options, onLost: () => lost.resolve() });
  consumer.pause(topic);
  consumer.resume(topic, 1);
  const seen: number[] = [];
  const run = consumer.run(({ partition }) => void seen.push(partition));
  await expect.poll(() => consumer.assignment).toEqual(both(topic));
  await kafka.admin.removeMembersFromConsumerGroup(topic);
  await lost.promise;
  for (const partition of [0, 1]) await kafka.producer().send(topic, { partition, value: 'x' });
  await expect.poll(() => seen).toEqual([1]);
  consumer.resume(topic);
  await expect.poll(() => seen).toEqual([1, 0]);
  for (const offset of [-1, NaN, 0.5]) expect(() => consumer.seek(topic, 0, offset)).toThrow('Invalid offset');
  await consumer.close();
  await run;
});

/** Returns a world in which 30-second timers, such as the close timeout for handlers, fire immediately. */
function fastTimeoutWorld(): World {
  const world = createNodeWorld();
  const { timers } = world;
  const after: World['timers']['after'] = (ms, act) => timers.after(ms === 30_000 ? 0 : ms, act);
  return { ...world, timers: { after, endOfTurn: (act) => timers.endOfTurn(act) } };
}

test('close commits processed offsets and leaves the group even if a handler hangs', async () => {
  const { kafka, servers } = shared;
  await kafka.admin.createTopics({ hung: {} });
  await kafka.producer().send('hung', [{ value: 'a' }, { value: 'b' }]);
  await using fast = new Kafka({ brokers: servers.bootstrap, world: fastTimeoutWorld(), requestTimeoutMs: 29_000 });
  const consumer = fast.consumer({ group: 'hung', topics: ['hung'] });
  const hangs = Promise.withResolvers<void>();
  void consumer.run(async ({ offset }) => {
    if (offset === 0) return;
    hangs.resolve();
    await new Promise(() => undefined);
  });
  await hangs.promise;
  await consumer.close();
  expect(await kafka.admin.committedOffsets('hung')).toEqual({ hung: { 0: 1 } });
  expect(await kafka.admin.describeGroup('hung')).toMatchObject({ members: [] });
});

test('stopAtEnd finishes immediately when no partition matches', async () => {
  const { kafka } = shared;
  await kafka.admin.createTopics({ few: {} });
  await kafka.consumer({ topics: [/nothing/], stopAtEnd: true }).run(() => undefined);
  await kafka.consumer({ topics: ['few'], partitions: [7], stopAtEnd: true }).run(() => undefined);
});

test.each(['run', 'runBatches'] as const)('%s ignores a handler error for a lost partition', async (way) => {
  const { kafka } = shared;
  const name = `taken-${way}`;
  await kafka.admin.createTopics({ [name]: {} });
  await kafka.producer().send(name, { value: 'x' });
  const lost = Promise.withResolvers<void>();
  const options = { group: name, topics: [name], protocol: 'classic', heartbeatIntervalMs: 50 } as const;
  const consumer = kafka.consumer({ ...options, commit: 'manual', onLost: () => lost.resolve() });
  const abort = new AbortController();
  let calls = 0;
  const handle = async (): Promise<void> => {
    if (calls++ > 0) return abort.abort();
    await kafka.admin.removeMembersFromConsumerGroup(name);
    await lost.promise;
    await consumer.commit([{ topic: name, partition: 0, offset: 1 }]);
  };
  await consumer[way](handle, { signal: abort.signal });
  expect(calls).toBe(2);
  await consumer.close();
});

test.each([undefined, 'recreated'])(
  'a consumer with from: latest reads a recreated topic from its start (group: %s)',
  async (group) => {
    const { kafka } = shared;
    const topic = `latest-${group}`;
    await kafka.admin.createTopics({ [topic]: {} });
    // Use a separate client, which sees the recreated topic only after an explicit metadata refresh.
    await using reader = new Kafka(shared.servers.bootstrap);
    const consumer = reader.consumer({ group, topics: [topic], from: 'latest', commit: 'manual' });
    const seen: string[] = [];
    const run = consumer.run(({ value }) => void seen.push(String(value)));
    await expect.poll(() => consumer.lag()[0]?.lag).toBe(0);
    consumer.pause(topic);
    await kafka.producer().send(topic, { value: 'old' });
    await kafka.admin.deleteTopics([topic]);
    await kafka.admin.createTopics({ [topic]: {} });
    await kafka.producer().send(topic, [{ value: 'a' }, { value: 'b' }]);
    await reader.cluster.metadata.refresh([topic]);
    consumer.resume(topic);
    await expect.poll(() => consumer.lag()[0]?.processed).toBe(2);
    expect(seen.slice(0, 2)).toEqual(['a', 'b']);
    await consumer.close();
    await run;
  },
);

test('a handler of a consumer without a group can still produce while the client is closing', async () => {
  await shared.kafka.admin.createTopics({ lone: {} });
  const kafka = new Kafka(shared.servers.bootstrap);
  const producer = kafka.producer();
  await producer.send('lone', { value: 'a' });
  let closing: Promise<void> | undefined;
  await kafka.consumer({ topics: ['lone'] }).run(async () => {
    closing = kafka.close();
    for (let sent = 0; sent < 20; sent++) await producer.send('lone', { value: 'b' });
  });
  await closing;
  expect(await shared.kafka.admin.listOffsets({ lone: 'latest' })).toEqual({ lone: { 0: 21 } });
});

test('a handler that called seek can still produce while its client is closing', async () => {
  await shared.kafka.admin.createTopics({ sought: {} });
  const kafka = new Kafka(shared.servers.bootstrap);
  const producer = kafka.producer();
  await producer.send('sought', { value: 'a' });
  const consumer = kafka.consumer({ topics: ['sought'] });
  let closing: Promise<void> | undefined;
  await consumer.run(async () => {
    consumer.seek('sought', 0, 0);
    closing = kafka.close();
    for (let sent = 0; sent < 20; sent++) await producer.send('sought', { value: 'b' });
  });
  await closing;
  expect(await shared.kafka.admin.listOffsets({ sought: 'latest' })).toEqual({ sought: { 0: 21 } });
});

test('a pattern subscription without a group picks up a topic created later', async () => {
  const { kafka, servers } = shared;
  await kafka.admin.createTopics({ 'found-first': {} });
  await using fast = new Kafka({ brokers: servers.bootstrap, world: fastTimeoutWorld(), requestTimeoutMs: 29_000 });
  const consumer = fast.consumer({ topics: [/^found-/] });
  const run = consumer.run(() => undefined);
  await expect.poll(() => consumer.assignment.size).toBe(1);
  await kafka.admin.createTopics({ 'found-later': {} });
  await expect.poll(() => consumer.assignment.size).toBe(2);
  await consumer.close();
  await run;
});

test('an idle topic matched by a pattern stays subscribed across metadata refreshes', async () => {
  await shared.kafka.admin.createTopics({ quiet: {}, named: {} });
  const subscriptions = new Set<string>();
  let refreshes = 0;
  const onSent = ({ api, request }: RequestEvent): void => {
    const { subscribedTopicNames } = request as { readonly subscribedTopicNames?: string[] };
    if (subscribedTopicNames) subscriptions.add(subscribedTopicNames.join());
    if (api.name === 'Metadata' && consumer.assignment.has('quiet')) refreshes++;
  };
  await using kafka = new Kafka({
    brokers: shared.servers.bootstrap,
    metadataMaxAgeMs: 20,
    requestListener: { onSent },
  });
  const consumer = kafka.consumer({ group: 'quiet', topics: ['named', /^quiet$/] });
  const run = consumer.run(() => undefined);
  await expect.poll(() => refreshes > 10 || subscriptions.size > 1).toBe(true);
  expect([...subscriptions]).toEqual(['named,quiet']);
  await consumer.close();
  await run;
});

test('other metadata requests do not delay the discovery of a new partition', async () => {
  const { admin } = shared.kafka;
  await admin.createTopics({ grown: { partitions: 1 } });
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, metadataMaxAgeMs: 500 });
  const consumer = kafka.consumer({ topics: ['grown'] });
  const run = consumer.run(() => undefined);
  await expect.poll(() => consumer.lag()[0]?.lag).toBe(0);
  await admin.createPartitions({ grown: 2 });
  const assignment = (): Promise<Assignment> => kafka.admin.listGroups().then(() => consumer.assignment);
  await expect.poll(assignment).toEqual(both('grown'));
  await consumer.close();
  await run;
});

test('starting from a timestamp does not skip a record produced during the offset lookup', async () => {
  await shared.kafka.admin.createTopics({ timed: {} });
  const sockets: Socket[] = [];
  const openStream: OpenStream = ({ host, port }, onOpen) => {
    const socket = connect({ host, port }, onOpen);
    sockets.push(socket);
    return socket;
  };
  let written: Promise<void> | undefined;
  const writeBeforeNextRequest = async (): Promise<void> => {
    const held = [...sockets];
    for (const socket of held) socket.cork();
    await shared.kafka.producer().send('timed', { value: 'a', timestamp: 2000 });
    for (const socket of held) socket.uncork();
  };
  const onCompleted = ({ api }: RequestEvent): void => {
    if (api.name === 'ListOffsets') written ??= writeBeforeNextRequest();
  };
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, openStream, requestListener: { onCompleted } });
  const consumer = kafka.consumer({ topics: ['timed'], from: new Date(1000) });
  const seen: number[] = [];
  const run = consumer.run(({ offset }) => void seen.push(offset));
  await expect.poll(() => consumer.lag()[0]?.processed).toBe(1);
  expect(seen).toEqual([0]);
  await consumer.close();
  await Promise.all([run, written]);
});
