import { connect } from 'node:net';
import { Chunks, type OpenStream } from '@tidelog/base';
import { createLoopWorld, pause } from '@tidelog/base/testing';
import {
  batchesOf,
  buildBatch,
  CreateTopics,
  ErrorCode,
  isRetriable,
  Fetch,
  Produce,
  type RequestOf,
  type ResponseOf,
} from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { RequestEvent } from '../cluster/request-event.ts';
import { routeTo } from '../cluster/target.ts';
import { Kafka } from '../kafka.ts';
import { json, string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';
import type { Consumer } from './consumer.ts';
import type { Message } from './message.ts';

let servers: TestCluster;
beforeAll(async () => void (servers = await createCluster({ brokers: 3 })));
afterAll(async () => await servers[Symbol.asyncDispose]());

async function createTopic({ cluster }: Kafka, name: string, numPartitions = 1): Promise<void> {
  const topics = [{ name, numPartitions, replicationFactor: 3, assignments: [], configs: [] }];
  const response = await cluster.request(routeTo.controller, CreateTopics, { topics, timeoutMs: 30_000 });
  expect(response.topics[0]?.errorCode).toBe(ErrorCode.NONE);
  await cluster.topicMetadata(name);
}

async function produce({ cluster }: Kafka, name: string, values: readonly string[], partition = 0): Promise<void> {
  const records = buildBatch({
    records: values.map((value) => ({
      key: Buffer.from(`k${value}`),
      value: Buffer.from(value),
      timestamp: Date.now(),
    })),
  });
  const topicId = cluster.metadata.topic(name)?.topicId;
  const partitionData = [{ index: partition, records: Chunks.of(records) }];
  const request = { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData: [{ name, topicId, partitionData }] };
  // The leader may not know a new topic yet.
  const response = await cluster.request(routeTo.leader(name, partition), Produce, request, { retryOn: isRetriable });
  expect(response.responses[0]?.partitionResponses[0]?.errorCode).toBe(ErrorCode.NONE);
}

const valueOf = ({ value }: Message): string => value?.toString() ?? '';

async function read<M extends Message<unknown, unknown>>(consumer: Consumer<M>, count: number): Promise<M[]> {
  const messages: M[] = [];
  for await (const message of consumer) {
    messages.push(message);
    if (messages.length === count) break;
  }
  return messages;
}

test.each([undefined, 'orders', []])('rejects a topics option that is not a non-empty array: %j', (topics) => {
  const consume = (): unknown => new Kafka('localhost').consumer({ group: 'audit', topics: topics as string[] });
  expect(consume).toThrow("topics: ['orders']");
});

test('a group consumer with stopAtEnd rejects if a topic does not exist', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  const consumer = kafka.consumer({ group: 'misspelt', topics: ['ordres'], stopAtEnd: true });
  await expect(read(consumer, 1)).rejects.toMatchObject({ code: 'UNKNOWN_TOPIC_OR_PARTITION' });
});

test('a consumer without a group reads all partitions from the start, then new records', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'alone', 2);
  await produce(kafka, 'alone', ['a', 'b'], 0);
  await produce(kafka, 'alone', ['c'], 1);
  const consumer = kafka.consumer({ topics: ['alone'] });
  const seen: string[] = [];
  for await (const message of consumer) {
    seen.push(`${message.partition}@${message.offset}:${valueOf(message)}`);
    if (seen.length === 3) await produce(kafka, 'alone', ['d'], 1);
    if (seen.length === 4) break;
  }
  expect(seen.sort()).toEqual(['0@0:a', '0@1:b', '1@0:c', '1@1:d']);
});

test('pause, seek, close and invalid records take effect within data that is already fetched', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'steps');
  await produce(kafka, 'steps', ['0', '1', '2', 'x', '4']);
  const steps = topic('steps', { value: json<number>() });
  await using consumer = kafka.consumer({ group: 'steps', topics: [steps] });
  const seen: number[] = [];
  const loop = async (act: (value: number) => void): Promise<void> => {
    for await (const { value } of consumer) {
      seen.push(value);
      act(value);
    }
  };
  const reading = loop((value) => {
    if (value === 0) {
      consumer.pause('steps');
      void pause(100).then(() => consumer.resume('steps'));
    }
    if (value === 2 && seen.length === 3) consumer.seek('steps', 0, 1);
  });
  await expect(reading).rejects.toMatchObject({ code: 'INVALID_RECORD' });
  expect(seen.splice(0)).toEqual([0, 1, 2, 1, 2]);
  expect(consumer.lag()).toMatchObject([{ lag: 2, processed: 3 }]);
  consumer.seek('steps', 0, 0);
  await loop(() => void consumer.close());
  expect(seen).toEqual([0]);
});

test('fetching stays within maxBufferedBytes and serves all partitions fairly', async () => {
  let held = 0;
  const left = new Map(Array.from({ length: 6 }, (_, partition) => [partition, 10]));
  /** The partitions in each broker's fetch session, by node ID. */
  const sessions = new Map<number | undefined, Set<number>>();
  /** For each broker, the partition that got no records in the last fetch and must therefore be served next. */
  const isNext = new Map<number | undefined, number | undefined>();
  const passedOver: number[] = [];
  const onCompleted = ({ api, nodeId, ...exchange }: RequestEvent): void => {
    if (api.name !== Fetch.name || exchange.response === undefined) return;
    const request = exchange.request as RequestOf<typeof Fetch>;
    const session = (request.sessionEpoch > 0 && sessions.get(nodeId)) || new Set();
    sessions.set(nodeId, session);
    for (const { partitions } of request.topics) for (const { partition } of partitions) session.add(partition);
    for (const { partitions } of request.forgottenTopicsData)
      for (const partition of partitions) session.delete(partition);
    const brought = new Set<number>();
    for (const { partitions } of (exchange.response as ResponseOf<typeof Fetch>).responses) {
      for (const { records, partitionIndex } of partitions) {
        for (const { bytes } of records === null ? [] : batchesOf(records)) {
          held += bytes.byteLength;
          brought.add(partitionIndex);
          left.set(partitionIndex, (left.get(partitionIndex) ?? 0) - 1);
        }
      }
    }
    const next = isNext.get(nodeId);
    if (next !== undefined && session.has(next) && !brought.has(next)) passedOver.push(next);
    const others = [...session].filter((partition) => !brought.has(partition) && left.get(partition) !== 0);
    // Apache Kafka rotates partitions starting with the second request of a session.
    isNext.set(nodeId, request.sessionEpoch > 0 && brought.size > 0 ? others[0] : undefined);
  };
  await using kafka = new Kafka({ brokers: servers.bootstrap, requestListener: { onCompleted } });
  await createTopic(kafka, 'large', 6);
  const recordBytes = 200_000;
  // `produce` writes this string to both the key and the value.
  const value = 'x'.repeat(recordBytes / 2);
  for (let i = 0; i < 60; i++) await produce(kafka, 'large', [value], i % 6);
  const maxBufferedBytes = 1_500_000;
  const consumer = kafka.consumer({ topics: ['large'], maxBufferedBytes, stopAtEnd: true });
  let read = 0;
  let most = 0;
  for await (const _ of consumer) {
    await pause(2);
    most = Math.max(most, held);
    held -= recordBytes;
    read++;
  }
  expect(read).toBe(60);
  expect(passedOver).toEqual([]);
  // Allow for one extra batch per partition and about 1 MiB that was already delivered to the loop.
  expect(most).toBeLessThan(maxBufferedBytes + 2 ** 20 + 7 * 1.01 * recordBytes);
});

test('fetches incrementally, recreates an evicted fetch session and closes it on shutdown', async () => {
  const requests: RequestOf<typeof Fetch>[] = [];
  let sessionId = 0;
  const onCompleted = ({ api, request, response }: RequestEvent): void => {
    if (api.name !== Fetch.name || response === undefined) return;
    requests.push(request as RequestOf<typeof Fetch>);
    sessionId = (response as ResponseOf<typeof Fetch>).sessionId;
  };
  await using kafka = new Kafka({ brokers: servers.bootstrap, requestListener: { onCompleted } });
  await createTopic(kafka, 'remembered');
  const seen: string[] = [];
  const consumer = kafka.consumer({ topics: ['remembered'], maxFetchWaitMs: 100 });
  const running = consumer.run((message) => void seen.push(valueOf(message)));
  await until(() => (requests.at(-1)?.sessionEpoch ?? 0) > 1, 'a fetch session exists');
  expect(requests.at(-1)?.topics).toEqual([]);
  const end = { sessionId, sessionEpoch: -1, topics: [] };
  await kafka.cluster.request(routeTo.leader('remembered', 0), Fetch, { ...end, maxWaitMs: 0, minBytes: 0 });
  await produce(kafka, 'remembered', ['a']);
  // A pending fetch may have returned the record before the new session was created.
  await until(() => seen.length === 1 && sessionId !== 0 && sessionId !== end.sessionId, 'a new fetch session exists');
  await consumer.close();
  await running;
  expect(requests.at(-1)).toMatchObject({ sessionEpoch: -1, topics: [] });
  expect(requests.at(-1)?.sessionId).not.toBe(end.sessionId);
});

test('sends the next fetch before delivering the first message of a response', async () => {
  let handled = 0;
  const fetchedAfter: number[] = [];
  const openStream: OpenStream = ({ host, port }, onOpen) => {
    const stream = connect(port, host, onOpen);
    const write = stream.write.bind(stream);
    stream.write = (bytes: Uint8Array, ...rest: never[]) => {
      const isRequest = bytes.length > 6 && bytes.length < 1000;
      if (isRequest && Buffer.from(bytes).readInt16BE(4) === Fetch.key) fetchedAfter.push(handled);
      return write(bytes, ...rest);
    };
    return stream;
  };
  await using kafka = new Kafka({ brokers: servers.bootstrap, openStream });
  await createTopic(kafka, 'ahead');
  const values = Array.from({ length: 50 }, () => 'x'.repeat(1000));
  for (let batch = 0; batch < 10; batch++) await produce(kafka, 'ahead', values);
  for await (const _ of kafka.consumer({ topics: ['ahead'] })) {
    if (++handled === 500) break;
  }
  // Expect two fetches. The first returned the initial messages, and the second is a prefetch.
  expect(fetchedAfter.filter((count) => count === 0)).toHaveLength(2);
});

test('a member whose cached metadata expired while idle reads the partitions that it is assigned later', async () => {
  const metadataMaxAgeMs = 50;
  await using kafka = new Kafka({ brokers: servers.bootstrap, metadataMaxAgeMs, world: createLoopWorld() });
  await using other = new Kafka(servers.bootstrap);
  await createTopic(other, 'standby');
  await produce(other, 'standby', ['a']);
  const first = other.consumer({ group: 'standby', topics: ['standby'], protocol: 'consumer', commit: 'manual' });
  expect((await read(first, 1)).map(valueOf)).toEqual(['a']);
  const reading = read(kafka.consumer({ group: 'standby', topics: ['standby'], protocol: 'consumer' }), 1);
  // Wait for the periodic refresh to evict the unused topic.
  while (kafka.cluster.metadata.image.topics.size === 0) await pause(10);
  while (kafka.cluster.metadata.image.topics.size > 0) await pause(10);
  await first.close();
  expect((await reading).map(valueOf)).toEqual(['a']);
});

test('a classic member finds its offset in a newly assigned topic whose cached metadata has expired', async () => {
  await using kafka = new Kafka({ brokers: servers.bootstrap, metadataMaxAgeMs: 50, world: createLoopWorld() });
  await using other = new Kafka(servers.bootstrap);
  const options = { group: 'by name', topics: ['named'], protocol: 'classic' } as const;
  await createTopic(other, 'named', 2);
  await Promise.all([0, 1].map((partition) => produce(other, 'named', ['a'], partition)));
  const first = other.consumer({ ...options, commit: 'manual' });
  const running = first.run(() => undefined);
  const second = other.consumer({ ...options, commit: 'manual' });
  await read(second, 1);
  const third = read(kafka.consumer(options), 1);
  while (kafka.cluster.metadata.image.topics.size === 0) await pause(10);
  while (kafka.cluster.metadata.image.topics.size > 0) await pause(10);
  await second.close();
  expect((await third).map(valueOf)).toEqual(['a']);
  await first.close();
  await running;
});

test('aborting the signal ends batches(), even while waiting, and the next loop resumes', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'signalled');
  await produce(kafka, 'signalled', ['a', 'b']);
  await using consumer = kafka.consumer({ group: 'signalled', topics: ['signalled'] });
  const seen: string[] = [];
  for (const count of [1, 2]) {
    const abort = new AbortController();
    for await (const { messages } of consumer.batches({ maxMessages: 1, signal: abort.signal })) {
      seen.push(...messages.map(valueOf));
      if (count === 1) abort.abort();
      else void pause(50).then(() => abort.abort());
    }
  }
  expect(seen).toEqual(['a', 'b']);
});

test('a seek in onAssigned sets the starting offset', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'sought');
  await produce(kafka, 'sought', ['a', 'b', 'c']);
  const onAssigned = (): void => consumer.seek('sought', 0, 2);
  const consumer: Consumer = kafka.consumer({ topics: ['sought'], stopAtEnd: true, onAssigned });
  const seen: string[] = [];
  for await (const message of consumer) seen.push(valueOf(message));
  expect(seen).toEqual(['c']);
});

test('a consumer with manually assigned partitions commits its offsets to the group', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'chosen', 3);
  for (const partition of [0, 1, 2]) await produce(kafka, 'chosen', [`${partition}a`, `${partition}b`], partition);
  const options = { group: 'chosen', topics: ['chosen'], partitions: { chosen: [1] } };
  const first = kafka.consumer(options);
  expect((await read(first, 2)).map(valueOf)).toEqual(['1a', '1b']);
  // The loop exited during the second message, so that message is not committed.
  await first.close();
  const seen: string[] = [];
  for await (const message of kafka.consumer({ ...options, partitions: [1, 2], stopAtEnd: true })) {
    seen.push(valueOf(message));
  }
  expect(seen.sort()).toEqual(['1b', '2a', '2b']);
});

test('a manually assigned consumer recommits unchanged offsets so that they do not expire', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'quiet');
  await produce(kafka, 'quiet', ['a']);
  for (let runs = 0; runs < 2; runs++) {
    const consumer = kafka.consumer({ group: 'quiet-reader', topics: ['quiet'], partitions: [0], stopAtEnd: true });
    await Array.fromAsync(consumer);
    await consumer.close();
  }
  let commits = 0;
  for await (const { key } of kafka.consumer({ topics: ['__consumer_offsets'], stopAtEnd: true })) {
    if (key?.includes('quiet-reader') === true) commits++;
  }
  expect(commits).toBe(2);
});

test('stopAtEnd finishes at the end offsets, including for empty partitions', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'ends', 3);
  await produce(kafka, 'ends', ['a', 'b'], 1);
  const seen: string[] = [];
  for await (const message of kafka.consumer({ topics: ['ends'], stopAtEnd: true })) seen.push(valueOf(message));
  await kafka
    .consumer({ topics: ['ends'], stopAtEnd: true })
    .run((message) => void seen.push(valueOf(message)), { concurrency: 10, orderBy: 'none' });
  expect(seen).toEqual(['a', 'b', 'a', 'b']);
});

test('closing the client ends its consumers, and a later consumer rejects with CLOSED', async () => {
  const kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'closing');
  const late: Promise<unknown>[] = [];
  const onRevoked = (): void => void late.push(read(kafka.consumer({ topics: ['closing'] }), 1));
  const consumer = kafka.consumer({ group: 'closing', topics: ['closing'], onRevoked });
  const running = consumer.run(() => undefined);
  await until(() => consumer.assignment.size === 1, 'the partition is assigned');
  await kafka.close();
  await running;
  expect(await Promise.all(late)).toEqual([[]]);
  await expect(read(kafka.consumer({ topics: ['closing'] }), 1)).rejects.toMatchObject({ code: 'CLOSED' });
});

test('deserializes typed topics and reports the offset of an invalid record', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'typed');
  await produce(kafka, 'typed', ['{"amount":3}', 'invalid JSON']);
  const orders = topic('typed', { key: string, value: json<{ amount: number }>() });
  const amounts: number[] = [];
  const reading = (async () => {
    for await (const { value } of kafka.consumer({ topics: [orders] })) amounts.push(value.amount);
  })();
  await expect(reading).rejects.toMatchObject({
    code: 'INVALID_RECORD',
    message: expect.stringContaining('Cannot deserialize the record at offset 1 of typed-0'),
  });
  expect(amounts).toEqual([3]);
});

test('onInvalid receives and skips invalid records in every consumption mode', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await createTopic(kafka, 'partly');
  await produce(kafka, 'partly', ['x', '1', 'x', 'x', '2', 'x']);
  const topics = [topic('partly', { value: json<number>() })];
  const invalid: string[] = [];
  const onInvalid = (_: unknown, message: Message): void => void invalid.push(`${message.offset}:${valueOf(message)}`);
  const seen: number[] = [];
  const consumer = () => kafka.consumer({ topics, stopAtEnd: true, onInvalid });
  for await (const { value } of consumer()) seen.push(value);
  for await (const { messages } of consumer().batches({ maxMessages: 2 }))
    seen.push(...messages.map(({ value }) => value));
  await consumer().run(({ value }) => seen.push(value));
  await consumer().runBatches(({ messages }) => seen.push(...messages.map(({ value }) => value)), { maxMessages: 2 });
  expect(seen).toEqual([1, 2, 1, 2, 1, 2, 1, 2]);
  expect(invalid.join(' ')).toBe('0:x 2:x 3:x 5:x '.repeat(4).trimEnd());
});

describe.each(['consumer', 'classic'] as const)('consumer group with the %s protocol', (protocol) => {
  test('resumes at the committed offset and redelivers unprocessed messages', async () => {
    await using kafka = new Kafka(servers.bootstrap);
    const name = `on-${protocol}`;
    await createTopic(kafka, name);
    await produce(kafka, name, ['0', '1', '2', '3']);
    const options = { group: `on-${protocol}`, topics: [name], protocol };
    await using first = kafka.consumer(options);
    // The loop exits during the third message, so two count as processed.
    expect((await read(first, 3)).map(valueOf)).toEqual(['0', '1', '2']);
    expect((await read(first, 1)).map(valueOf)).toEqual(['2']);
    await first.close();
    await using second = kafka.consumer(options);
    expect((await read(second, 2)).map(valueOf)).toEqual(['2', '3']);
  });

  test('rebalances partitions between members without duplicate delivery', async () => {
    await using kafka = new Kafka(servers.bootstrap);
    const name = `shared-${protocol}`;
    await createTopic(kafka, name, 4);
    for (let partition = 0; partition < 4; partition++) await produce(kafka, name, ['x', 'y'], partition);
    const seen: string[] = [];
    const handler = (message: Message): void => void seen.push(`${message.partition}@${message.offset}`);
    const options = { group: name, topics: [name], protocol, heartbeatIntervalMs: 100 };
    const first = kafka.consumer(options);
    const second = kafka.consumer(options);
    const firstRun = first.run(handler);
    await until(() => seen.length === 8, 'the first member has read all records');
    const secondRun = second.run(handler);
    await until(
      () => [first, second].every(({ assignment }) => (assignment.get(name) ?? []).length === 2),
      'two partitions each',
    );
    for (let partition = 0; partition < 4; partition++) await produce(kafka, name, ['z'], partition);
    await until(() => seen.length === 12, 'the new records are read');
    expect(new Set(seen).size).toBe(12);
    await first.close();
    await until(() => second.assignment.get(name)?.length === 4, 'the second member owns all partitions');
    await second.close();
    await Promise.all([firstRun, secondRun]);
  });
});

async function until(isTrue: () => boolean, what: string): Promise<void> {
  for (let i = 0; i < 600; i++) {
    if (isTrue()) return;
    await pause(100);
  }
  throw new Error(`timed out after 60 s waiting until ${what}`);
}
