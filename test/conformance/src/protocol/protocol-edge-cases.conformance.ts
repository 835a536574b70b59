/** Tests details of the wire protocol that are easy to get wrong when working only from its specification. */
import { Chunks } from '@tidelog/base';
import type { ProcessCluster } from '@tidelog/harness';
import {
  ApiVersions,
  batchesOf,
  buildBatch,
  CreateTopics,
  ErrorCode,
  Fetch,
  Metadata,
  Produce,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { decodeResponse, framed, RawClient, requestFrame } from '../support/raw-client.ts';
import { startCluster } from '../support/start-cluster.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

let cluster: ProcessCluster;
let client: RawClient;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1 });
  client = new RawClient(cluster.node(1).port);
  const topic = { numPartitions: 2, replicationFactor: 1, assignments: [], configs: [] };
  const topics = ['wire', 'other'].map((name) => ({ name, ...topic }));
  const created = await client.request(CreateTopics, 5, { topics, timeoutMs: waitTimeoutMs });
  expect(created?.topics.map(({ errorCode }) => errorCode)).toEqual([0, 0]);
});

afterAll(async () => {
  client?.destroy();
  await cluster?.[Symbol.asyncDispose]();
});

type Produced = ResponseOf<typeof Produce>['responses'][number]['partitionResponses'][number];

async function produce(
  values: readonly string[],
  { index = 0, ...input }: { readonly index?: number; readonly baseSequence?: number } = {},
): Promise<Produced | undefined> {
  const timestamp = Date.now();
  const records = values.map((value) => ({ key: null, value: Buffer.from(value), timestamp }));
  const producer = input.baseSequence === undefined ? {} : { producerId: 4711, producerEpoch: 0, ...input };
  const bytes = Chunks.of(buildBatch({ records, ...producer }));
  const response = await client.request(Produce, 9, {
    transactionalId: null,
    acks: -1,
    timeoutMs: waitTimeoutMs,
    topicData: [{ name: 'wire', partitionData: [{ index, records: bytes }] }],
  });
  return response?.responses[0]?.partitionResponses[0];
}

type FetchTopic = RequestInputOf<typeof Fetch>['topics'][number];

function fetchTopics(offsets: Readonly<Record<number, number>>): FetchTopic[] {
  const partitions = Object.entries(offsets).map(([partition, fetchOffset]) => ({
    partition: Number(partition),
    fetchOffset,
    partitionMaxBytes: 1_000_000,
  }));
  return partitions.length === 0 ? [] : [{ topic: 'wire', partitions }];
}

async function fetch(
  topics: FetchTopic[],
  session: { readonly sessionId?: number; readonly sessionEpoch?: number } = {},
): Promise<ResponseOf<typeof Fetch> | undefined> {
  const limits = { replicaId: -1, maxWaitMs: 0, minBytes: 0, maxBytes: 1_000_000, isolationLevel: 0 };
  return client.request(Fetch, 12, { ...limits, sessionEpoch: -1, ...session, topics, forgottenTopicsData: [] });
}

test('ApiVersions always uses response header v0 and advertises Produce from v0', async () => {
  for (const version of [0, 3, 4]) {
    const software = { clientSoftwareName: 'wire', clientSoftwareVersion: '1' };
    client.send(requestFrame(ApiVersions, version, software, 99));
    const frame = await client.nextFrame();
    if (frame === undefined) throw new Error('the connection was closed');
    // The error code directly follows the correlation ID. A flexible header would add a tagged fields byte in between.
    expect([frame.readInt32BE(0), frame.readInt16BE(4)]).toEqual([99, 0]);
    const { apiKeys } = decodeResponse(ApiVersions, version, frame);
    expect(apiKeys.find(({ apiKey }) => apiKey === Produce.key)?.minVersion).toBe(0);
  }
  client.send(requestFrame(ApiVersions, 4, { clientSoftwareName: 'a', clientSoftwareVersion: '1' }).fill(99, 6, 8));
  const unsupported = await client.nextFrame();
  expect(unsupported?.readInt16BE(4)).toBe(ErrorCode.UNSUPPORTED_VERSION);
  expect(decodeResponse(ApiVersions, 0, unsupported ?? Buffer.alloc(0)).apiKeys.length).toBeGreaterThan(0);
});

test('the client ID in a flexible request header has an int16 length', async () => {
  const body = Metadata.request.encode({ topics: [], allowAutoTopicCreation: false }, 9).toBuffer();
  const header = Buffer.from([0, Metadata.key, 0, 9, 0, 0, 0, 5, 0, 2, 0x69, 0x64, 0]);
  client.send(framed(Buffer.concat([header, body])));
  const response = await client.nextFrame();
  expect(response?.readInt32BE(0)).toBe(5);
  expect(decodeResponse(Metadata, 9, response ?? Buffer.alloc(0)).brokers.length).toBe(1);
  const withoutId = Buffer.from([0, Metadata.key, 0, 9, 0, 0, 0, 6, 0xff, 0xff, 0]);
  client.send(framed(Buffer.concat([withoutId, body])));
  expect((await client.nextFrame())?.readInt32BE(0)).toBe(6);
});

test('a duplicate batch is acknowledged with its original offset', async () => {
  const first = await produce(['a', 'b'], { baseSequence: 0 });
  const base = first?.baseOffset ?? -1;
  await produce(['c'], { baseSequence: 2 });
  const again = await produce(['a', 'b'], { baseSequence: 0 });
  expect([again?.errorCode, again?.baseOffset]).toEqual([ErrorCode.NONE, base]);
  expect((await produce(['d'], { baseSequence: 3 }))?.baseOffset).toBe(base + 3);
  expect((await produce(['e'], { baseSequence: 9 }))?.errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
});

test('a fetch from the middle of a batch returns the whole batch', async () => {
  const produced = await produce(['a', 'b', 'c']);
  const base = produced?.baseOffset ?? -1;
  const response = await fetch(fetchTopics({ 0: base + 2 }));
  const records = response?.responses[0]?.partitions[0]?.records ?? Chunks.empty;
  const [first] = [...batchesOf(records)];
  expect([first?.header.baseOffset, first?.header.recordCount]).toEqual([base, 3]);
});

test('an incremental fetch omits unchanged partitions', async () => {
  await produce(['x'], { index: 1 });
  const latest = (await fetch(fetchTopics({ 0: 0, 1: 0 })))?.responses[0]?.partitions;
  const ends = latest?.map(({ highWatermark }) => highWatermark) ?? [];
  const full = await fetch(fetchTopics({ 0: ends[0] ?? 0, 1: ends[1] ?? 0 }), { sessionEpoch: 0 });
  expect(full?.responses[0]?.partitions.length).toBe(2);
  const sessionId = full?.sessionId ?? 0;
  expect(sessionId).toBeGreaterThan(0);
  expect((await fetch([], { sessionId, sessionEpoch: 1 }))?.responses).toEqual([]);
  await produce(['news'], { index: 1 });
  const news = await fetch([], { sessionId, sessionEpoch: 2 });
  expect(news?.responses.flatMap(({ partitions }) => partitions.map((one) => one.partitionIndex))).toEqual([1]);
  const stale = await fetch([], { sessionId, sessionEpoch: 2 });
  expect(stale?.errorCode).toBe(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
  const unknown = await fetch([], { sessionId: sessionId === 1 ? 2 : sessionId - 1, sessionEpoch: 1 });
  expect(unknown?.errorCode).toBe(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
});

test('an empty Metadata topic list means all topics in v0 and no topics from v1', async () => {
  const names = async (version: number, topics: [] | null): Promise<string[]> => {
    const request = version < 4 ? { topics } : { topics, allowAutoTopicCreation: false };
    const response = await client.request(Metadata, version, request);
    return (response?.topics ?? []).map(({ name }) => name ?? '').toSorted();
  };
  expect(await names(0, [])).toEqual(['other', 'wire']);
  for (const version of [1, 9, 12]) {
    expect(await names(version, null)).toEqual(['other', 'wire']);
    expect(await names(version, [])).toEqual([]);
  }
});

test('an unsupported API version closes the connection without a response', async () => {
  for (const [api, version] of [
    [Metadata, 99],
    [Produce, 2],
    [Fetch, 3],
  ] as const) {
    const other = new RawClient(cluster.node(1).port);
    await other.opened();
    const header = Buffer.alloc(10);
    header.writeInt16BE(api.key, 0);
    header.writeInt16BE(version, 2);
    header.writeInt16BE(-1, 8);
    other.send(framed(Buffer.concat([header, Buffer.alloc(40)])));
    await other.whenClosed();
    expect(other.frames).toEqual([]);
  }
  expect(await client.request(Metadata, 9, { topics: [], allowAutoTopicCreation: false })).toBeDefined();
});
