/** A batch that the handler has received is committed exactly once, wherever its partition started. */
import { silentLogger } from '@tidelog/base';
import { createLoopWorld, pause } from '@tidelog/base/testing';
import { ErrorCode, OffsetFetch } from '@tidelog/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';
import { routeTo } from '../../cluster/target.ts';
import {
  json,
  Kafka,
  KafkaError,
  topic,
  type BatchOptions,
  type ConsumerOptions,
  type Transaction,
} from '../../index.ts';
import { eventually, isApacheKafka } from '../../testing/share-groups.ts';
import { shareCluster } from '../../testing/shared-cluster.ts';

const settings = {
  'group.consumer.min.heartbeat.interval.ms': 50,
  'group.consumer.heartbeat.interval.ms': 50,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
};
const shared = shareCluster({ brokers: 1, settings });

/** The group's offset at the start, when the log is empty and ends at offset 2. */
const offsets = { absent: undefined, 'in range': 2, 'below the log': 0, 'beyond the log': 9 };

type Case = readonly [
  from: 'earliest' | 'latest',
  offset: keyof typeof offsets,
  outcome: 'committed' | 'aborted' | 'unknown and committed' | 'unknown and aborted',
  event: 'nothing' | 'rebalance' | 'restart' | 'seek',
];

const cases: Case[] = [
  ['latest', 'absent', 'aborted', 'rebalance'],
  ['latest', 'absent', 'aborted', 'restart'],
  ['latest', 'absent', 'unknown and committed', 'rebalance'],
  ['latest', 'below the log', 'unknown and aborted', 'restart'],
  ['latest', 'beyond the log', 'unknown and aborted', 'rebalance'],
  ['earliest', 'in range', 'unknown and committed', 'seek'],
];

/** Makes the next heartbeat report that the member was fenced. */
function fence({ cluster }: Kafka): void {
  const send = cluster.requestOnce.bind(cluster);
  const spy = vi.spyOn(cluster, 'requestOnce').mockImplementation(async (target, api, body, options) => {
    const response = await send(target, api, body, options);
    if (api.name !== 'ConsumerGroupHeartbeat') return response;
    spy.mockRestore();
    return Object.assign({}, response, { errorCode: ErrorCode.FENCED_MEMBER_EPOCH });
  });
}

function beforeNextCommit({ cluster }: Kafka, outcome: Case[2], act: () => Promise<void>): void {
  const request = cluster.request.bind(cluster);
  const spy = vi.spyOn(cluster, 'request').mockImplementation(async (target, api, body, options) => {
    if (api.name !== 'EndTxn') return await request(target, api, body, options);
    spy.mockRestore();
    await act();
    if (outcome === 'committed') return await request(target, api, body, options);
    if (outcome === 'unknown and committed') await request(target, api, body, options);
    throw new KafkaError('TIMED_OUT', 'EndTxn timed out');
  });
}

test.for(cases)('from %s, offset %s: a batch that is %s with %s in between', async (parts) => {
  const [from, offset, outcome, event] = parts;
  const name = parts.join('-').replaceAll(' ', '_');
  const output = `${name}-output`;
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, retryBackoffMs: 10 });
  const { admin } = kafka;
  const source = kafka.producer();
  const write = () => source.send(name, [{ value: 'a' }, { value: 'b' }]);
  await admin.createTopics({ [name]: { partitions: 1 }, [output]: { partitions: 1 } });
  await write();
  await admin.deleteRecords({ [name]: { 0: 2 } });
  if (offsets[offset] !== undefined) await admin.alterConsumerGroupOffsets(name, { [name]: { 0: offsets[offset] } });
  const reassigned = Promise.withResolvers<void>();
  let assignments = 0;
  const onAssigned = (): void => void (++assignments === 2 && reassigned.resolve());
  const options = { group: name, topics: [name], from, protocol: 'consumer', maxFetchWaitMs: 20 } as const;
  const consumer = kafka.consumer({ ...options, onAssigned });
  const producer = kafka.producer({ transactionalId: name });
  const act = async (): Promise<void> => {
    if (event === 'seek') consumer.seek(name, 0, 2);
    if (event === 'restart') consumer.stop();
    if (event !== 'rebalance') return;
    fence(kafka);
    await reassigned.promise;
  };
  let calls = 0;
  const copy = async (batch: Iterable<{ value: Buffer | null }>, transaction: Transaction): Promise<void> => {
    for (const { value } of batch) void transaction.send(output, { value });
    if (++calls > 1) return;
    if (outcome !== 'aborted') return beforeNextCommit(kafka, outcome, act);
    await act();
    throw new KafkaError('TRANSACTION_ABORTABLE', 'abort');
  };
  const run = async (): Promise<void> => {
    await consumer.transform(producer, copy, { maxMessages: 1 });
    if (event !== 'restart') return;
    await consumer.close();
    await kafka.consumer(options).transform(producer, copy);
  };
  const running = run();
  await eventually(() => expect(consumer.lag()).toMatchObject([{ processed: 2, lag: 0 }]));
  await write();
  const expected = event === 'seek' && outcome.endsWith('committed') ? ['a', 'a', 'b'] : ['a', 'b'];
  const copied: string[] = [];
  for await (const { value } of kafka.consumer({ topics: [output], maxFetchWaitMs: 20 }))
    if (copied.push(String(value)) && String(value) === 'b') break;
  expect(copied).toEqual(expected);
  await kafka.close();
  await running;
});

test.for(['without', 'with'])('%s state, a restart skips no record of a partition that was idle', async (mode) => {
  const name = `idle-${mode}-state`;
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, retryBackoffMs: 10 });
  await kafka.admin.createTopics({ [name]: { partitions: 1 } });
  const producer = kafka.producer({ transactionalId: name });
  const handled: string[] = [];
  const handle = (batch: Iterable<{ value: unknown }>): void => {
    for (const { value } of batch) handled.push(String(value));
  };
  const run = (): Promise<void> => {
    const consumer = kafka.consumer({ group: name, topics: [name], from: 'latest', stopAtEnd: true });
    const state = topic(`${name}-changelog`);
    const running =
      mode === 'with' ? consumer.transform(producer, handle, { state }) : consumer.transform(producer, handle);
    return running.then(() => consumer.close());
  };
  await kafka.producer().send(name, { value: 'before the first start' });
  await run();
  await kafka.producer().send(name, { value: 'during the restart' });
  await run();
  expect(handled).toEqual(['during the restart']);
});

test('health reports a starting offset that cannot be committed, until it is', async () => {
  const name = 'uncommitted-start';
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, retryBackoffMs: 10 });
  await kafka.admin.createTopics({ [name]: { partitions: 1 } });
  const consumer = kafka.consumer({ group: name, topics: [name], from: 'latest', maxFetchWaitMs: 20 });
  const request = kafka.cluster.request.bind(kafka.cluster);
  const failing = vi.spyOn(kafka.cluster, 'request').mockImplementation(async (target, api, body, options) => {
    if (api.name === 'TxnOffsetCommit') throw new KafkaError('TIMED_OUT', 'no coordinator');
    return await request(target, api, body, options);
  });
  const running = consumer.transform(kafka.producer({ transactionalId: name }), () => undefined);
  await eventually(() => expect(consumer.health().problems.join()).toContain("commit the consumer's positions"));
  failing.mockRestore();
  await eventually(() => expect([consumer.health().problems, consumer.lag()[0]?.committed]).toEqual([[], 0]));
  await consumer.close();
  await running;
});

test('closing the client waits for the commit of a starting offset', async () => {
  const name = 'closed-at-start';
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger });
  await kafka.admin.createTopics({ [name]: { partitions: 1 } });
  const consumer = kafka.consumer({ group: name, topics: [name], from: 'latest', maxFetchWaitMs: 20 });
  beforeNextCommit(kafka, 'committed', () => Promise.race([kafka.close(), pause(100)]));
  await consumer.transform(kafka.producer({ transactionalId: name }), () => undefined);
  expect(await shared.kafka.admin.listConsumerGroupOffsets([name])).toMatchObject({
    [name]: { [name]: { 0: { offset: 0 } } },
  });
});

/** Creates an empty input topic. Its workers share a group and a transactional ID, and record what they handle. */
async function recording(name: string) {
  const { admin } = shared.kafka;
  await admin.createTopics({ [name]: { partitions: 1 } });
  const handled: string[] = [];
  const handle = (batch: Iterable<{ value: unknown }>): void => {
    for (const { value } of batch) handled.push(String(value));
  };
  const send = async (values: string, to = name): Promise<void> => {
    await using producer = shared.kafka.producer();
    await producer.send(
      to,
      Array.from(values, (value) => ({ value })),
    );
  };
  const committed = async () => (await admin.listConsumerGroupOffsets([name]))[name]?.[name]?.[0]?.offset;
  const worker = (options: Partial<ConsumerOptions> = {}) => {
    const world = createLoopWorld();
    let skippedMs = 0;
    const clock = { monotonic: () => world.clock.monotonic() + skippedMs, wall: () => world.clock.wall() };
    const common = { brokers: shared.servers.bootstrap, logger: silentLogger, retryBackoffMs: 10 };
    const kafka = new Kafka({ ...common, world: { ...world, clock } });
    onTestFinished(() => kafka.close());
    const consumer = kafka.consumer({ group: name, topics: [name], maxFetchWaitMs: 20, ...options });
    const run = (more?: BatchOptions) => consumer.transform(kafka.producer({ transactionalId: name }), handle, more);
    return { kafka, consumer, run, skipTime: (ms: number) => (skippedMs += ms) };
  };
  const drain = async (options?: Partial<ConsumerOptions>): Promise<void> => {
    const { kafka, run } = worker({ ...options, stopAtEnd: true });
    await using _ = kafka;
    await run();
  };
  return { handled, send, committed, worker, drain };
}

test('a fenced worker that runs again does not repeat the records of the worker that fenced it', async () => {
  const { handled, send, committed, worker, drain } = await recording('fenced');
  const { consumer, run } = worker({ partitions: [0] });
  await send('a');
  const fenced = run().catch((error: unknown) => error);
  await eventually(() => expect(consumer.lag()).toMatchObject([{ committed: 1 }]));
  consumer.pause('fenced');
  await send('b');
  await drain({ partitions: [0] });
  consumer.resume('fenced');
  expect(await fenced).toMatchObject({ code: 'PRODUCER_FENCED' });
  handled.length = 0;
  await send('c');
  const running = run();
  await eventually(async () => expect(await committed()).toBe(3));
  expect(handled).toEqual(['c']);
  await consumer.close();
  await running;
});

test('a restart skips no record of an idle partition whose committed offset was beyond the log', async () => {
  const { handled, send, committed, worker, drain } = await recording('beyond');
  await shared.kafka.admin.alterConsumerGroupOffsets('beyond', { beyond: { 0: 2 } });
  const { consumer, run } = worker();
  const running = run();
  await eventually(async () => expect(await committed()).toBe(0));
  await consumer.close();
  await running;
  await send('abc');
  await drain();
  expect(handled).toEqual(['a', 'b', 'c']);
});

test('the starting offset is not committed while onAssigned can still choose another', async () => {
  const { handled, send, committed, worker } = await recording('chosen');
  await send('ab');
  const onAssigned = async (): Promise<void> => {
    await eventually(() => expect(consumer.lag()).toMatchObject([{ processed: 2 }]));
    await pause(200);
    if ((await committed()) === undefined) consumer.seek('chosen', 0, 1);
  };
  const { consumer, run } = worker({ from: 'latest', stopAtEnd: true, onAssigned });
  await run();
  expect(handled).toEqual(['b']);
});

test("a restart skips no record of an idle partition after a seek to 'latest'", async () => {
  const { handled, send, committed, worker, drain } = await recording('sought');
  await send('a');
  const { consumer, run } = worker({ onAssigned: () => consumer.seek('sought', 0, 'latest') });
  const running = run();
  await eventually(async () => expect(await committed()).toBe(1));
  await consumer.close();
  await running;
  await send('b');
  await drain({ from: 'latest' });
  expect(handled).toEqual(['b']);
});

test.for(['idle', 'paused'])('without state, the offset of a partition that is %s does not expire', async (mode) => {
  const name = `expiring-${mode}`;
  const { send, committed, worker } = await recording(name);
  await send('a');
  const { consumer, run, skipTime } = worker({ partitions: [0], commitIntervalMs: 20 });
  const running = run();
  await eventually(async () => expect(await committed()).toBe(1));
  if (mode === 'paused') consumer.pause(name);
  // Deleting the offset stands in for its expiry, which takes at least a minute.
  await shared.kafka.admin.deleteConsumerGroupOffsets(name, { [name]: [0] });
  await pause(50);
  skipTime(600_000);
  await eventually(async () => expect(await committed()).toBe(1));
  await consumer.close();
  await running;
});

test('a deleted input topic does not block the others when the offsets are committed again', async () => {
  const { handled, send, committed, worker } = await recording('kept');
  await shared.kafka.admin.createTopics({ dropped: { partitions: 1 } });
  await Promise.all([send('a'), send('a', 'dropped')]);
  const options = { topics: ['kept', 'dropped'], partitions: [0], commitIntervalMs: 20 };
  const { kafka, consumer, run, skipTime } = worker(options);
  const running = run();
  await eventually(() => expect(consumer.lag()).toMatchObject([{ committed: 1 }, { committed: 1 }]));
  await shared.kafka.admin.deleteTopics(['dropped']);
  await eventually(() => expect(kafka.cluster.metadata.topic('dropped')).toBeUndefined());
  await shared.kafka.admin.deleteConsumerGroupOffsets('kept', { kept: [0] });
  skipTime(600_000);
  await eventually(async () => expect(await committed()).toBe(1));
  await send('b');
  await eventually(() => expect(handled).toEqual(['a', 'a', 'b']));
  await consumer.close();
  await running;
});

test("stopAtEnd commits a seek to 'latest' before it ends", async () => {
  const { send, worker } = await recording('sought-end');
  await send('a');
  const { consumer, run } = worker({ stopAtEnd: true, onAssigned: () => consumer.seek('sought-end', 0, 'latest') });
  await run();
  // The coordinator may write the transaction's markers after it has responded to EndTxn.
  const request = { groups: [{ groupId: 'sought-end', topics: null }], requireStable: true };
  const { groups } = await shared.kafka.cluster.request(routeTo.groupCoordinator('sought-end'), OffsetFetch, request);
  expect(groups[0]?.topics[0]?.partitions).toMatchObject([{ committedOffset: 1 }]);
});

test('a paused input topic that was deleted does not block the others', async () => {
  const { handled, send, committed, worker } = await recording('active');
  await shared.kafka.admin.createTopics({ paused: { partitions: 1 } });
  await Promise.all([send('a'), send('a', 'paused')]);
  const { consumer, run, skipTime } = worker({ topics: ['active', 'paused'], partitions: [0], commitIntervalMs: 20 });
  const running = run();
  await eventually(() => expect(consumer.lag()).toMatchObject([{ committed: 1 }, { committed: 1 }]));
  consumer.pause('paused');
  await pause(100);
  await shared.kafka.admin.deleteTopics(['paused']);
  await shared.kafka.admin.deleteConsumerGroupOffsets('active', { active: [0] });
  skipTime(600_000);
  await eventually(async () => expect(await committed()).toBe(1));
  await send('b');
  await eventually(() => expect(handled).toEqual(['a', 'a', 'b']));
  await consumer.close();
  await running;
});

test('the position in a deleted topic is not committed for its successor by a request without topic IDs', async () => {
  const { handled, send, committed, worker } = await recording('successor');
  await send('a');
  const { kafka, consumer, run, skipTime } = worker({ partitions: [0], commitIntervalMs: 20 });
  const request = kafka.cluster.request.bind(kafka.cluster);
  vi.spyOn(kafka.cluster, 'request').mockImplementation((target, api, body, options) =>
    request(target, api, body, api.name === 'TxnOffsetCommit' ? { ...options, maxVersion: 5 } : options),
  );
  const running = run();
  await eventually(() => expect(consumer.lag()).toMatchObject([{ committed: 1 }]));
  consumer.pause('successor');
  await pause(100);
  await shared.kafka.admin.deleteTopics(['successor']);
  await shared.kafka.admin.createTopics({ successor: { partitions: 1 } });
  await send('bc');
  skipTime(600_000);
  await eventually(async () => expect(await committed()).toBeDefined());
  consumer.resume('successor');
  await eventually(() => expect(handled).toContain('c'));
  expect(handled).toEqual(['a', 'b', 'c']);
  await consumer.close();
  await running;
});

test('a partition that is paused from its assignment notices that its topic was recreated', async () => {
  const { handled, send, committed, worker } = await recording('unfetched');
  await send('a');
  await shared.kafka.admin.alterConsumerGroupOffsets('unfetched', { unfetched: { 0: 1 } });
  const onAssigned = (): void => consumer.pause('unfetched');
  const { consumer, run, skipTime } = worker({ partitions: [0], commitIntervalMs: 20, onAssigned });
  const running = run();
  await eventually(() => expect(consumer.lag()).toMatchObject([{ committed: 1 }]));
  await shared.kafka.admin.deleteTopics(['unfetched']);
  await shared.kafka.admin.createTopics({ unfetched: { partitions: 1 } });
  await send('bc');
  skipTime(600_000);
  await eventually(async () => expect(await committed()).toBeDefined());
  consumer.resume('unfetched');
  await eventually(() => expect(handled).toContain('c'));
  expect(handled).toEqual(['b', 'c']);
  await consumer.close();
  await running;
});

test("transform continues after an earlier loop that has reset the group's out-of-range offset", async () => {
  const { handled, send, committed, worker } = await recording('regrown');
  await send('a');
  await shared.kafka.admin.alterConsumerGroupOffsets('regrown', { regrown: { 0: 2 } });
  const { consumer, run } = worker({ partitions: [0], commit: 'manual' });
  for await (const _ of consumer) break;
  await send('bc');
  const running = run();
  await eventually(async () => expect(await committed()).toBe(3));
  expect(handled).toEqual(['a', 'b', 'c']);
  await consumer.close();
  await running;
});

test("an earlier loop's delayed commit does not overwrite the offset of a batch", async () => {
  const { handled, send, committed, worker } = await recording('delayed');
  await send('abc');
  const { kafka, consumer, run } = worker({ partitions: [0], stopAtEnd: true, commitIntervalMs: 20 });
  const { promise: isSent, resolve: onSent } = Promise.withResolvers<void>();
  const request = kafka.cluster.request.bind(kafka.cluster);
  vi.spyOn(kafka.cluster, 'request').mockImplementation(async (target, api, body, options) => {
    if (api.name !== 'OffsetCommit') return await request(target, api, body, options);
    onSent();
    await pause(500);
    return await request(target, api, body, options);
  });
  for await (const { offset } of consumer) {
    if (offset === 1) break;
    await isSent;
  }
  await run();
  await consumer.commit([]);
  expect([handled, await committed()]).toEqual([['b', 'c'], 3]);
});

test("committing an idle partition again keeps the application's offset and metadata", async () => {
  const { send, committed, worker } = await recording('noted');
  const { admin } = shared.kafka;
  await send('ab');
  const { consumer, run, skipTime } = worker({ partitions: [0], commitIntervalMs: 20 });
  consumer.pause('noted');
  const running = run();
  await eventually(() => expect(consumer.lag()).toMatchObject([{ processed: 0 }]));
  await consumer.commit([{ topic: 'noted', partition: 0, offset: 2, metadata: 'note' }]);
  await admin.deleteConsumerGroupOffsets('noted', { noted: [0] });
  skipTime(600_000);
  await eventually(async () => expect(await committed()).toBeDefined());
  expect(await admin.listConsumerGroupOffsets(['noted'])).toMatchObject({
    noted: { noted: { 0: { offset: 2, metadata: 'note' } } },
  });
  await consumer.close();
  await running;
});

test("a seek that an earlier loop has committed does not override the group's newer offset", async () => {
  const { handled, send, worker, drain } = await recording('settled');
  await send('abc');
  const onAssigned = (): void => consumer.seek('settled', 0, 1);
  const { consumer, run } = worker({ partitions: [0], stopAtEnd: true, onAssigned });
  for await (const _ of consumer) break;
  await consumer.commit();
  await drain({ partitions: [0] });
  await run();
  expect(handled).toEqual(['b', 'c']);
});

test('a stopping worker does not commit its position in a deleted topic for the successor', async () => {
  const { handled, send, worker, drain } = await recording('stopping');
  await send('a');
  const { kafka, consumer } = worker({ partitions: [0] });
  await consumer.transform(kafka.producer({ transactionalId: 'stopping' }), async () => {
    consumer.stop();
    await shared.kafka.admin.deleteTopics(['stopping']);
    await shared.kafka.admin.createTopics({ stopping: { partitions: 1 } });
    await kafka.cluster.metadata.refresh(['stopping']);
  });
  await send('bc');
  await drain();
  expect(handled).toEqual(['b', 'c']);
});

test('the batch of a deleted topic does not block the others by waiting for its metadata', async () => {
  const { send, committed, worker } = await recording('unblocked');
  await shared.kafka.admin.createTopics({ awaited: { partitions: 1 } });
  await send('a', 'awaited');
  const { kafka, consumer } = worker({ topics: ['unblocked', 'awaited'], partitions: [0] });
  const lookups = vi.spyOn(kafka.cluster, 'topicMetadata');
  const running = consumer.transform(kafka.producer({ transactionalId: 'unblocked' }), async (batch) => {
    if (batch.topic !== 'awaited') return;
    await shared.kafka.admin.deleteTopics(['awaited']);
    await kafka.cluster.metadata.refresh(['awaited']);
    lookups.mockClear();
    await send('b');
  });
  await eventually(async () => expect(await committed()).toBe(1));
  expect(lookups).not.toHaveBeenCalledWith('awaited');
  await consumer.close();
  await running;
});

test('a batch whose topic is recreated during onInvalid is not committed for the successor', async () => {
  const { handled, send, worker, drain } = await recording('decoded');
  await send('a');
  const abort = new AbortController();
  const recreateInput = async (): Promise<void> => {
    await shared.kafka.admin.deleteTopics(['decoded']);
    await shared.kafka.admin.createTopics({ decoded: { partitions: 1 } });
    await kafka.cluster.metadata.refresh(['decoded']);
    abort.abort();
  };
  const input = topic('decoded', { value: json() });
  const { kafka, consumer } = worker({ topics: [input], partitions: [0], onInvalid: recreateInput });
  await consumer.transform(kafka.producer({ transactionalId: 'decoded' }), () => undefined, { signal: abort.signal });
  await send('bc');
  await drain();
  expect(handled).toEqual(['b', 'c']);
});

test.for(['older', 'newer'])('a producer whose client has %s metadata commits for the consumed topic', async (age) => {
  const name = `${age}-metadata`;
  const { handled, send, worker, drain } = await recording(name);
  const other = worker().kafka;
  const recreate = async (): Promise<void> => {
    await shared.kafka.admin.deleteTopics([name]);
    await shared.kafka.admin.createTopics({ [name]: { partitions: 1 } });
  };
  if (age === 'older') await other.cluster.topicMetadata(name).then(recreate);
  await send('a');
  const { consumer } = worker({ partitions: [0], stopAtEnd: true });
  const abort = new AbortController();
  const handler = async (): Promise<void> => {
    if (age === 'older') return;
    // The consumer's client must not learn of the recreation from a fetch.
    consumer.pause(name);
    await pause(100);
    await recreate();
    abort.abort();
  };
  await consumer.transform(other.producer({ transactionalId: name }), handler, { signal: abort.signal });
  await send('bc');
  await drain();
  expect(handled).toEqual(['b', 'c']);
});

test("an offset that is committed while its topic is recreated does not skip the successor's records", async () => {
  const { handled, send, worker } = await recording('ending');
  await send('a');
  const { kafka, consumer, run } = worker({ partitions: [0] });
  const { cluster } = kafka;
  const request = cluster.request.bind(cluster);
  const spy = vi.spyOn(cluster, 'request').mockImplementation(async (target, api, body, options) => {
    if (api.name === 'EndTxn') {
      spy.mockRestore();
      await shared.kafka.admin.deleteTopics(['ending']);
      await shared.kafka.admin.createTopics({ ending: { partitions: 1 } });
      await cluster.metadata.refresh(['ending']);
    }
    return await request(target, api, body, options);
  });
  const options = { maxMessages: 1, state: topic('ending-state') };
  await expect(run(options)).rejects.toMatchObject({ code: 'STATE_LOST' });
  await send('bc');
  const running = run(options);
  await eventually(() => expect(handled).toContain('c'));
  await consumer.close();
  await running;
  expect(handled).toEqual(['a', 'b', 'c']);
});

test('a request without topic IDs that races a recreation does not commit for the successor', async () => {
  const { handled, send, worker, drain } = await recording('raced');
  await send('a');
  const { kafka, run } = worker({ partitions: [0] });
  const abort = new AbortController();
  const request = kafka.cluster.request.bind(kafka.cluster);
  vi.spyOn(kafka.cluster, 'request').mockImplementation(async (target, api, body, options) => {
    if (api.name !== 'TxnOffsetCommit' || abort.signal.aborted) return await request(target, api, body, options);
    abort.abort();
    await shared.kafka.admin.deleteTopics(['raced']);
    await shared.kafka.admin.createTopics({ raced: { partitions: 1 } });
    return await request(target, api, body, { ...options, maxVersion: 5 });
  });
  await run({ signal: abort.signal });
  await send('bc');
  await drain();
  expect(handled).toEqual(['a', 'b', 'c']);
});

test('transform resolves if the client is closed while it starts', async () => {
  const { worker } = await recording('starting');
  const { kafka, run } = worker();
  const running = run();
  await kafka.close();
  await expect(running).resolves.toBeUndefined();
});

test('transform resolves if the client is closed before it retries a batch', async () => {
  const { send, worker } = await recording('retrying');
  await send('a');
  const { kafka, consumer } = worker({ partitions: [0] });
  const producer = kafka.producer({ transactionalId: 'retrying' });
  const running = consumer.transform(producer, () => {
    vi.spyOn(producer, 'transaction').mockImplementationOnce(async (work) => {
      await kafka.close();
      return await producer.transaction(work);
    });
    throw new KafkaError('TRANSACTION_ABORTABLE', 'deliberate abort');
  });
  await expect(running).resolves.toBeUndefined();
});

test('transform rejects if the client is closed while the outcome of a commit is unknown', async () => {
  const { send, worker } = await recording('unresolved');
  await send('a');
  const { kafka, run } = worker({ partitions: [0] });
  const request = kafka.cluster.request.bind(kafka.cluster);
  vi.spyOn(kafka.cluster, 'request').mockImplementation(async (target, api, body, options) => {
    if (api.name !== 'EndTxn' || kafka.cluster.isClosed) return await request(target, api, body, options);
    kafka.stop();
    throw new KafkaError('TIMED_OUT', 'EndTxn timed out');
  });
  await expect(run()).rejects.toMatchObject({ code: 'COMMIT_UNKNOWN' });
});

test.for(['earliest', 'latest'] as const)('from %s, close() leaves a commit unknown', async (from, { skip }) => {
  skip(isApacheKafka(shared));
  const name = `disconnected-${from}`;
  const { send, committed, worker } = await recording(name);
  await send('a');
  const { kafka, run } = worker({ partitions: [0], from, closeTimeoutMs: 1 });
  using _ = shared.servers.intercept({ api: 'EndTxn', dropResponse: true, times: 1 });
  const outcome = run().catch((error: unknown) => error);
  await eventually(async () => expect(await committed()).toBe(1));
  await kafka.close();
  expect(await outcome).toMatchObject({ code: 'COMMIT_UNKNOWN' });
});

test('a commit that is never sent because the client is closed is not unknown', async () => {
  const { kafka } = (await recording('unsent')).worker();
  const outcome = kafka.producer({ transactionalId: 'unsent' }).transaction(async (transaction) => {
    await transaction.commitOffsets('unsent', [{ topic: 'unsent', partition: 0, offset: 0 }]);
    await kafka.close();
  });
  await expect(outcome).rejects.toMatchObject({ code: 'CLOSED' });
});

test('commitOffsets succeeds for a recreated topic when it is retried', async () => {
  const { committed, worker } = await recording('renewed');
  const producer = worker().kafka.producer({ transactionalId: 'renewed' });
  const commit = (offset: number): Promise<void> =>
    producer.transaction((one) => one.commitOffsets('renewed', [{ topic: 'renewed', partition: 0, offset }]));
  await commit(1);
  await shared.kafka.admin.deleteTopics(['renewed']);
  await shared.kafka.admin.createTopics({ renewed: { partitions: 1 } });
  await expect(commit(2)).rejects.toMatchObject({ code: 'UNKNOWN_TOPIC_ID' });
  await commit(2);
  await eventually(async () => expect(await committed()).toBe(2));
});

test('health reports a deleted topic with manual assignment, even if it is paused', async () => {
  const { kafka, consumer, run } = (await recording('reported')).worker({ partitions: [0] });
  consumer.pause('reported');
  const running = run();
  await eventually(() => expect(consumer.lag()).toMatchObject([{ processed: 0 }]));
  await shared.kafka.admin.deleteTopics(['reported']);
  await kafka.cluster.metadata.refresh();
  expect(consumer.health().problems).toEqual([expect.stringContaining('Topic reported does not exist')]);
  await consumer.close();
  await running;
});

test.for([
  ['while-running', { partitions: [0] }],
  ['from-a-member', {}],
  ['between-calls', { partitions: [0] }],
  ['between-calls-with-state', { partitions: [0] }],
] as const)('stopAtEnd fails if its topic is deleted %s', async ([name, options]) => {
  const { send, worker } = await recording(name);
  await send('a');
  const { kafka, consumer, skipTime } = worker({ ...options, stopAtEnd: true });
  const producer = kafka.producer({ transactionalId: name });
  const state = topic(`${name}-changelog`);
  const run = (handler: () => unknown): Promise<void> =>
    name.endsWith('state') ? consumer.transform(producer, handler, { state }) : consumer.transform(producer, handler);
  const deleteInput = async (): Promise<void> => {
    await shared.kafka.admin.deleteTopics([name]);
    const topicMetadata = kafka.cluster.topicMetadata.bind(kafka.cluster);
    vi.spyOn(kafka.cluster, 'topicMetadata').mockImplementation((input) => {
      const lookup = topicMetadata(input);
      // A lookup waits 5 seconds before it reports a topic as missing.
      skipTime(5000);
      return lookup;
    });
  };
  if (name.startsWith('between')) await run(() => undefined).then(deleteInput);
  await expect(run(deleteInput)).rejects.toMatchObject({ code: 'UNKNOWN_TOPIC_OR_PARTITION' });
});

test('stopAtEnd continues if a deleted topic is revoked during its lookup', async () => {
  const { handled, send, worker } = await recording('retained');
  await shared.kafka.admin.createTopics({ dropped: { partitions: 1 } });
  await Promise.all([send('a'), send('b', 'dropped')]);
  const topics = ['retained', 'dropped'];
  const { kafka, consumer, run, skipTime } = worker({ topics, partitions: [0], stopAtEnd: true });
  for (const name of topics) consumer.pause(name);
  const running = run();
  await eventually(() => expect(consumer.lag()).toMatchObject([{ processed: 0 }, { processed: 0 }]));
  await shared.kafka.admin.deleteTopics(['dropped']);
  await kafka.cluster.metadata.refresh(topics);
  const topicMetadata = kafka.cluster.topicMetadata.bind(kafka.cluster);
  vi.spyOn(kafka.cluster, 'topicMetadata').mockImplementation(async (name) => {
    if (name === 'retained') return await topicMetadata(name);
    await consumer.subscribe(['retained']);
    const lookup = topicMetadata(name);
    // After `timeoutMs`, the first response ends the lookup.
    skipTime(60_000);
    return await lookup.finally(() => consumer.resume('retained'));
  });
  await running;
  expect(handled).toEqual(['a']);
});

test('health reports a deleted topic that is revoked before a fetch reveals the deletion', async () => {
  const { worker } = await recording('unnoticed');
  const { consumer, run } = worker({ protocol: 'consumer' });
  consumer.pause('unnoticed');
  const running = run();
  await eventually(() => expect(consumer.lag()).toMatchObject([{ processed: 0 }]));
  await shared.kafka.admin.deleteTopics(['unnoticed']);
  await eventually(() => expect(consumer.health().problems).toContainEqual(expect.stringContaining('does not exist')));
  await consumer.close();
  await running;
});

test('stopAtEnd fails if its deleted topic is revoked before a fetch reveals the deletion', async () => {
  const { send, worker } = await recording('vanished');
  await send('a');
  const { kafka, consumer, run } = worker({ protocol: 'consumer', stopAtEnd: true });
  const topicMetadata = kafka.cluster.topicMetadata.bind(kafka.cluster);
  // A lookup waits 5 seconds by default. One that times out without a response is repeated.
  vi.spyOn(kafka.cluster, 'topicMetadata').mockImplementation((name) => topicMetadata(name, { timeoutMs: 100 }));
  consumer.pause('vanished');
  const outcome = run().catch((error: unknown) => error);
  await eventually(() => expect(consumer.lag()).toMatchObject([{ processed: 0 }]));
  await shared.kafka.admin.deleteTopics(['vanished']);
  await eventually(() => expect(consumer.health().problems).toContainEqual(expect.stringContaining('does not exist')));
  expect(await outcome).toMatchObject({ code: 'UNKNOWN_TOPIC_OR_PARTITION' });
});
