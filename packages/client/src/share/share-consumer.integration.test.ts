import { PassThrough, Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { must, silentLogger } from '@tidelog/base';
import { Metadata } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { json, Kafka, routeTo, topic, type KafkaError, type RequestEvent, type ShareMessage } from '../index.ts';
import { eventually, isApacheKafka, quickShareGroups, sharedTopic, skippingClient } from '../testing/share-groups.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 3, settings: quickShareGroups });

const describe = ({ value, deliveryCount }: ShareMessage): string => `${String(value)}#${deliveryCount}`;

const onAcknowledgeFailed = (): void => undefined;

async function take<M>(messages: AsyncIterable<M>, count: number): Promise<M[]> {
  const taken: M[] = [];
  for await (const message of messages) if (taken.push(message) === count) break;
  return taken;
}

async function untilFinished(name: string): Promise<void> {
  await eventually(async () => {
    const offsets = await shared.kafka.admin.listShareGroupOffsets([name]);
    expect(new Set(Object.values(offsets[name]?.[name] ?? {}).map(({ lag }) => lag))).toEqual(new Set([0]));
  });
}

test.concurrent('only a released record is delivered again', async () => {
  const options = await sharedTopic(shared.kafka, 'outcomes', { count: 3 });
  await using consumer = shared.kafka.shareConsumer({ ...options, acknowledgement: 'explicit', onAcknowledgeFailed });
  const [accepted, released, rejected] = await take(consumer, 3);
  await must(accepted).renew();
  await Promise.all([accepted?.accept(), released?.release(), rejected?.reject()]);
  await expect(accepted?.release()).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  const again = await take(consumer, 1);
  expect(again.map(describe)).toEqual(['1#2']);
  await again[0]?.accept();
  await untilFinished('outcomes');
});

test.concurrent('a loop accepts the messages that it completes, and closing releases the rest', async () => {
  const options = await sharedTopic(shared.kafka, 'loop', { count: 4 });
  {
    await using first = shared.kafka.shareConsumer(options);
    expect((await take(first, 3)).map(describe)).toEqual(['0#1', '1#1', '2#1']);
  }
  await using second = shared.kafka.shareConsumer(options);
  expect((await take(second, 2)).map(describe).sort()).toEqual(['2#2', isApacheKafka(shared) ? '3#2' : '3#1']);
});

test.concurrent('a stream can read from a share consumer only with explicit acknowledgement', async () => {
  const options = await sharedTopic(shared.kafka, 'piped', { count: 1 });
  await using implicit = shared.kafka.shareConsumer(options);
  expect(() => Readable.from(implicit)).toThrow('Cannot pipe a share consumer');
  const piping = pipeline(implicit, new PassThrough({ objectMode: true }));
  await expect(piping).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  await using explicit = shared.kafka.shareConsumer({ ...options, acknowledgement: 'explicit' });
  expect((await take<ShareMessage>(Readable.from(explicit), 1)).map(describe)).toEqual(['0#1']);
});

test.concurrent('run releases a message whose handler throws, and a handler may call stop', async () => {
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger });
  const options = await sharedTopic(kafka, 'throws', { count: 1 });
  const consumer = kafka.shareConsumer({ ...options, closeTimeoutMs: Infinity });
  const seen: string[] = [];
  await consumer.run(async (message) => {
    if (seen.push(describe(message)) === 1) throw new Error('not yet');
    await Promise.resolve();
    consumer.stop();
  });
  expect(seen).toEqual(['0#1', '0#2']);
  await untilFinished('throws');
});

test.concurrent('reads from all leaders with fewer handlers than leaders, and skips transaction markers', async () => {
  const { kafka } = shared;
  await using consumer = kafka.shareConsumer(await sharedTopic(kafka, 'leaders', { count: 9, partitions: 3 }));
  await using producer = kafka.producer({ transactionalId: 'leaders', compression: 'gzip' });
  await producer.transaction((transaction) => transaction.send('leaders', { value: '9' }));
  const seen: string[] = [];
  const running = consumer.run((message) => seen.push(describe(message)));
  await eventually(() => expect(seen.toSorted()).toEqual(Array.from({ length: 10 }, (_, i) => `${i}#1`)));
  await untilFinished('leaders');
  await consumer.close();
  await running;
});

test.concurrent('an invalid record stops the consumer, unless onInvalid handles it', async () => {
  const { kafka } = shared;
  const { group } = await sharedTopic(kafka, 'invalid', { count: 0 });
  await kafka.producer().send('invalid', [{ value: '{' }, { value: '{"n":1}' }]);
  const topics = [topic('invalid', { value: json<{ n: number }>() })];
  await expect(take(kafka.shareConsumer({ group, topics }), 1)).rejects.toMatchObject({ code: 'INVALID_RECORD' });
  const invalid: string[] = [];
  const consumer = kafka.shareConsumer({ group, topics, onInvalid: (_, one) => void invalid.push(describe(one)) });
  const values: number[] = [];
  const running = consumer.run(({ value }) => values.push(value.n));
  await untilFinished('invalid');
  await consumer.close();
  await running;
  expect([invalid, values]).toEqual([['{#2'], [1]]);
});

test.concurrent('a lock that expires while the event loop is blocked is lost, and the error says why', async () => {
  await using kafka = skippingClient({ brokers: shared.servers.bootstrap });
  const failures: KafkaError[] = [];
  const options = { ...(await sharedTopic(kafka, 'stall', { count: 1 })), acknowledgement: 'explicit' } as const;
  const [message] = await take(kafka.shareConsumer({ ...options, onAcknowledgeFailed: (e) => failures.push(e) }), 1);
  const { signal, accept } = must(message);
  kafka.skip(31_000);
  await expect(accept()).rejects.toThrow(/event loop was blocked for at least \d{5} ms/);
  expect(failures).toEqual([signal.reason]);
});

test.concurrent('an accept for a deleted topic fails and is not retried (KAFKA-20533, KAFKA-20052)', async () => {
  const sent: RequestEvent[] = [];
  const requestListener = { onSent: (event: RequestEvent) => void sent.push(event) };
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, requestListener });
  const options = await sharedTopic(kafka, 'deleted', { count: 1 });
  const consumer = kafka.shareConsumer({ ...options, acknowledgement: 'explicit', maxMessages: 1 });
  const [message] = await take(consumer, 1);
  const leader = routeTo.broker(must(kafka.cluster.metadata.topic('deleted')?.partitions[0]).leaderId);
  await kafka.admin.deleteTopics(['deleted']);
  await eventually(async () => {
    const { topics } = await kafka.cluster.request(leader, Metadata, { topics: null });
    expect(topics.map(({ name }) => name)).not.toContain('deleted');
  });
  await eventually(() => expect(consumer.assignment.size).toBe(0));
  sent.length = 0;
  await expect(message?.accept()).rejects.toMatchObject({ code: expect.stringMatching(/^UNKNOWN_TOPIC_/) as string });
  await consumer.close();
  const shareRequests = sent.map(({ api }) => api.name).filter((api) => /^Share(Fetch|Acknowledge)/.test(api));
  // The member holds nothing else, so this request also closes its session.
  expect(shareRequests).toEqual(['ShareAcknowledge']);
});

test.concurrent('after a leader change, the acknowledgement fails and the new leader delivers the record', async () => {
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger });
  const options = await sharedTopic(kafka, 'moved', { count: 1 });
  const consumer = kafka.shareConsumer({ ...options, acknowledgement: 'explicit', maxMessages: 1 });
  const [message] = await take(consumer, 1);
  const leaderId = must(kafka.cluster.metadata.topic('moved')?.partitions[0]).leaderId;
  const { brokers } = await kafka.admin.describeCluster();
  const others = brokers.map(({ nodeId }) => nodeId).filter((nodeId) => nodeId !== leaderId);
  await kafka.admin.alterPartitionReassignments({ moved: { 0: others } });
  await eventually(async () => {
    const { moved } = await kafka.admin.describeTopics(['moved']);
    expect(others).toContain(moved?.partitions[0]?.leaderId);
  });
  // The old leader may learn of the change last.
  await eventually(() => expect(message?.renew()).rejects.toThrow());
  expect(message?.signal.aborted).toBe(true);
  const [again] = await take(consumer, 1);
  expect(again?.offset).toBe(0);
  await again?.accept();
});

test('a lost response fails the acknowledgement, and the consumer continues in a new session', async ({ skip }) => {
  skip(isApacheKafka(shared));
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger });
  const options = await sharedTopic(kafka, 'lost', { count: 2 });
  const consumer = kafka.shareConsumer({ ...options, acknowledgement: 'explicit' });
  const [first, second] = await take(consumer, 2);
  using _ = shared.servers.intercept({ api: 'ShareAcknowledge', times: 1, disconnect: 'before' });
  await expect(first?.accept()).rejects.toMatchObject({ code: 'NETWORK_EXCEPTION' });
  expect(second?.signal.aborted).toBe(true);
  expect((await take(consumer, 2)).map(describe).sort()).toEqual(['0#2', '1#2']);
});

test.for([
  { api: 'ShareFetch', error: 'SHARE_SESSION_LIMIT_REACHED', problem: /Cannot fetch .*SHARE_SESSION_LIMIT_REACHED/ },
  { api: 'ShareGroupHeartbeat', error: 'COORDINATOR_LOAD_IN_PROGRESS', problem: /the coordinator of group/ },
] as const)('is unhealthy while $api keeps failing, and then recovers', async ({ api, error, problem }, { skip }) => {
  skip(isApacheKafka(shared));
  await using kafka = skippingClient({ brokers: shared.servers.bootstrap, retryBackoffMs: 1 });
  const consumer = kafka.shareConsumer(await sharedTopic(kafka, api, { count: 1 }));
  using failing = shared.servers.intercept({ api, error });
  void consumer.run(() => undefined);
  await eventually(() => expect(failing.requests).not.toEqual([]));
  kafka.skip(11_000);
  const before = failing.requests.length;
  await eventually(() => expect(failing.requests.length).toBeGreaterThan(before + 1));
  expect(consumer.health().problems.join()).toMatch(problem);
  failing.remove();
  await eventually(() => expect(consumer.health().problems).toEqual([]));
});

test('reports a cluster without share groups', async ({ skip }) => {
  skip(isApacheKafka(shared));
  using _ = shared.servers.intercept({ api: 'ShareGroupHeartbeat', error: 'UNSUPPORTED_VERSION' });
  const consumer = shared.kafka.shareConsumer({ group: 'unsupported', topics: ['outcomes'] });
  await expect(consumer.run(() => undefined)).rejects.toThrow(/does not support share groups.*share\.version/);
  expect(consumer.health().isHealthy).toBe(false);
});

test.for([
  { group: '', topics: ['a'] },
  { group: 'g', topics: [] },
  { group: 'g', topics: [/a/] },
  { group: 'g', topics: ['a'], maxMessages: 1.5 },
  { group: 'g', topics: ['a'], from: 'earliest' },
])('rejects the options %o', (options) => {
  expect(() => shared.kafka.shareConsumer(options as never)).toThrow(
    expect.objectContaining({ code: 'INVALID_ARGUMENT' }),
  );
});
