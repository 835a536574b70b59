import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { Chunks, must, Scheduler } from '@tidelog/base';
import { batchesOf, buildBatch, ErrorCode, Fetch, type EncodeOf, type ResponseOf } from '@tidelog/protocol';
import { fetch, produce, until } from '../testing/client.ts';
import { batchOf, valuesIn } from '../testing/records.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';
import type { TestBroker } from '../testing/test-broker.ts';
import { sessionEvictionMs } from './session-cache.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
let cluster: ScriptedCluster;
let broker: TestBroker;

beforeEach(async () => {
  cluster = await ScriptedCluster.start({ brokers: 1 });
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1], [1], [1]] });
  broker = cluster.broker(1);
});

afterEach(() => cluster.stop());

type RequestPartition = EncodeOf<(typeof Fetch)['request']>['topics'][number]['partitions'][number];

interface SessionFetch {
  readonly sessionId?: number;
  readonly sessionEpoch?: number;
  readonly maxWaitMs?: number;
  readonly partitions?: readonly (Partial<RequestPartition> & {
    readonly partition: number;
    readonly fetchOffset: number;
  })[];
  readonly forgotten?: readonly number[];
  readonly maxBytes?: number;
  readonly replicaState?: { readonly replicaId: number; readonly replicaEpoch: number };
}

function sendFetch(options: SessionFetch): Promise<ResponseOf<typeof Fetch>> {
  const { partitions = [], forgotten = [], sessionId = 0, sessionEpoch = -1, maxWaitMs = 0, ...rest } = options;
  const requested = partitions.map((partition) => ({ partitionMaxBytes: 1_048_576, ...partition }));
  return broker.request(Fetch, {
    sessionId,
    sessionEpoch,
    maxWaitMs,
    minBytes: 1,
    ...rest,
    topics:
      requested.length === 0
        ? []
        : [
            {
              topicId,
              partitions: requested,
            },
          ],
    forgottenTopicsData:
      forgotten.length === 0
        ? []
        : [
            {
              topicId,
              partitions: [...forgotten],
            },
          ],
  });
}

function partitionsOf(response: ResponseOf<typeof Fetch>): number[] {
  return response.responses.flatMap((topic) => topic.partitions.map((partition) => partition.partitionIndex));
}

test('a waiting fetch completes as soon as data arrives', async () => {
  const waiting = fetch(broker, { topicId, offset: 0, maxWaitMs: 3_600_000 });
  await produce(broker, { topicId, values: ['late'] });
  expect(valuesIn((await waiting).records)).toEqual(['0:late']);
});

test('a fetch without data returns an empty response after max wait', async () => {
  const start = broker.world.clock.monotonic();
  const response = await fetch(broker, { topicId, offset: 0, maxWaitMs: 60 });
  expect(broker.world.clock.monotonic() - start).toBeGreaterThan(50);
  expect([response.errorCode, response.records?.byteLength]).toEqual([ErrorCode.NONE, 0]);
});

test('a fetch waits across several appends until min bytes are available', async () => {
  const size = batchOf(['0123456789']).byteLength;
  const waiting = fetch(broker, { topicId, offset: 0, maxWaitMs: 10_000, minBytes: size * 3 });
  for (let i = 0; i < 3; i++) await produce(broker, { topicId, values: ['0123456789'] });
  expect(valuesIn((await waiting).records)).toHaveLength(3);
});

test('a client disconnect completes its waiting fetch and cancels the timer', async () => {
  const client = new AbortController();
  await until(() => broker.replicas.isSettled, 'the logs to be open');
  await until(() => broker.replicas.isSettled, 'the logs to be open');
  const waiting = fetch(broker, { topicId, offset: 0, maxWaitMs: 60_000, closed: client.signal });
  client.abort();
  await waiting;
  expect(broker.replicas.deadlines.size).toBe(0);
});

test('an offset beyond the log end is out of range, but the log end offset is valid', async () => {
  await produce(broker, { topicId });
  expect((await fetch(broker, { topicId, offset: 1 })).errorCode).toBe(ErrorCode.NONE);
  expect((await fetch(broker, { topicId, offset: 2 })).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
});

test('the fetch of a consumer skips empty batches, except at the end of the log', async () => {
  await produce(broker, { topicId });
  const log = must(broker.replicas.get('events', 0)?.log);
  for (const [index, count] of [0, 0, 1, 0].entries()) {
    const records = Array.from({ length: count }, () => ({ key: null, value: Buffer.from('x'), timestamp: 0 }));
    const batch = buildBatch({ baseOffset: index + 1, lastOffset: index + 1, partitionLeaderEpoch: 0, records });
    log.append(Chunks.of(batch), { origin: 'replication', leaderEpoch: 0, wallNow: 0 });
  }
  await until(() => log.highWatermark === 5, 'the batches to be committed');
  const baseOffsetsAt = async (offset: number): Promise<number[]> => {
    const { records } = await fetch(broker, { topicId, offset, position: { partitionMaxBytes: 1 } });
    return Array.from(batchesOf(must(records)), ({ header }) => header.baseOffset);
  };
  expect([await baseOffsetsAt(1), await baseOffsetsAt(4)]).toEqual([[3], [4]]);
});

test('a fetch with a wrong leader epoch or an unknown topic ID fails', async () => {
  const errorOf = async (position: Partial<RequestPartition>, id = topicId): Promise<number> =>
    (await fetch(broker, { topicId: id, offset: 0, position })).errorCode;
  expect(await errorOf({ currentLeaderEpoch: 0 })).toBe(ErrorCode.NONE);
  expect(await errorOf({ currentLeaderEpoch: 1 })).toBe(ErrorCode.UNKNOWN_LEADER_EPOCH);
  cluster.controller.elect(topicId, 0, { leader: 1 });
  expect(await errorOf({ currentLeaderEpoch: 0 })).toBe(ErrorCode.FENCED_LEADER_EPOCH);
  expect(await errorOf({}, 'UUUUUUUUUUUUUUUUUUUUUQ')).toBe(ErrorCode.UNKNOWN_TOPIC_ID);
});

test('a recreated topic has none of the records of the deleted topic', async () => {
  await produce(broker, { topicId, values: ['old'] });
  cluster.controller.commit({ type: 'removeTopic', topicId });
  const newId = 'NNNNNNNNNNNNNNNNNNNNNQ';
  cluster.controller.createTopic({ name: 'events', topicId: newId, replicas: [[1]] });
  expect((await fetch(broker, { topicId, offset: 0 })).errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_ID);
  const response = await fetch(broker, { topicId: newId, offset: 0 });
  expect([response.highWatermark, valuesIn(response.records)]).toEqual([0, []]);
});

test('the first batch of a fetch may exceed max bytes, and later partitions get only what remains', async () => {
  const big = 'x'.repeat(1000);
  for (const partition of [0, 1]) await produce(broker, { topicId, partition, values: [big] });
  const response = await sendFetch({
    maxBytes: 100,
    partitions: [
      { partition: 0, fetchOffset: 0, partitionMaxBytes: 10 },
      { partition: 1, fetchOffset: 0 },
    ],
  });
  const sizes = response.responses[0]?.partitions.map((partition) => partition.records?.byteLength ?? 0);
  expect(sizes?.[0]).toBeGreaterThan(1000);
  expect(sizes?.[1]).toBe(0);
});

test('an incremental fetch response lists only the partitions that changed', async () => {
  const partitions = [0, 1, 2].map((partition) => ({ partition, fetchOffset: 0 }));
  const opened = await sendFetch({ sessionEpoch: 0, partitions });
  expect(partitionsOf(opened)).toEqual([0, 1, 2]);
  const { sessionId } = opened;
  expect(sessionId).toBeGreaterThan(0);
  expect(partitionsOf(await sendFetch({ sessionId, sessionEpoch: 1 }))).toEqual([]);
  await produce(broker, { topicId, partition: 1 });
  expect(partitionsOf(await sendFetch({ sessionId, sessionEpoch: 2 }))).toEqual([1]);
  // The request does not advance the fetch offset, so the same data is returned again.
  expect(partitionsOf(await sendFetch({ sessionId, sessionEpoch: 3 }))).toEqual([1]);
  const moved = [{ partition: 1, fetchOffset: 1 }];
  expect(partitionsOf(await sendFetch({ sessionId, sessionEpoch: 4, partitions: moved }))).toEqual([]);
});

test('a waiting incremental fetch wakes for any partition of its session', async () => {
  const partitions = [0, 1, 2].map((partition) => ({ partition, fetchOffset: 0 }));
  const { sessionId } = await sendFetch({ sessionEpoch: 0, partitions });
  const waiting = sendFetch({ sessionId, sessionEpoch: 1, maxWaitMs: 10_000 });
  await produce(broker, { topicId, partition: 2 });
  expect(partitionsOf(await waiting)).toEqual([2]);
});

test("a new request in a fetch session completes the session's waiting fetch", async () => {
  const { sessionId } = await sendFetch({ sessionEpoch: 0, partitions: [{ partition: 0, fetchOffset: 0 }] });
  const waiting = sendFetch({ sessionId, sessionEpoch: 1, maxWaitMs: 60_000 });
  const next = sendFetch({ sessionId, sessionEpoch: 2, partitions: [{ partition: 1, fetchOffset: 0 }] });
  expect(partitionsOf(await waiting)).toEqual([]);
  expect(partitionsOf(await next)).toEqual([1]);
});

test("a request that closes a fetch session completes the session's waiting fetch", async () => {
  const { sessionId } = await sendFetch({ sessionEpoch: 0, partitions: [{ partition: 0, fetchOffset: 0 }] });
  const waiting = sendFetch({ sessionId, sessionEpoch: 1, maxWaitMs: 60_000 });
  await sendFetch({ sessionId, sessionEpoch: -1 });
  expect(partitionsOf(await waiting)).toEqual([]);
});

test("a follower can evict an idle consumer's fetch session even if that session has a waiting fetch", async () => {
  const begin = { sessionEpoch: 0, partitions: [{ partition: 0, fetchOffset: 0 }] };
  const ids: number[] = [];
  for (let id = (await sendFetch(begin)).sessionId; id !== 0; id = (await sendFetch(begin)).sessionId) ids.push(id);
  const { clock } = broker.world;
  const monotonic = clock.monotonic.bind(clock);
  clock.monotonic = () => monotonic() + sessionEvictionMs + 1;
  onTestFinished(() => void (clock.monotonic = monotonic));
  const waiting = ids.map((sessionId) => sendFetch({ sessionId, sessionEpoch: 1, maxWaitMs: 3_600_000 }));
  expect((await sendFetch(begin)).sessionId).toBe(0);
  expect((await sendFetch({ ...begin, replicaState: { replicaId: 2, replicaEpoch: 200 } })).sessionId).not.toBe(0);
  const { errorCode, sessionId } = await Promise.race(waiting);
  expect(errorCode).toBe(ErrorCode.NONE);
  expect((await sendFetch({ sessionId, sessionEpoch: 2 })).errorCode).toBe(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
});

test('an unknown session ID or a wrong epoch is rejected, and an empty session is closed', async () => {
  expect((await sendFetch({ sessionId: 77, sessionEpoch: 1 })).errorCode).toBe(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
  const { sessionId } = await sendFetch({ sessionEpoch: 0, partitions: [{ partition: 0, fetchOffset: 0 }] });
  expect((await sendFetch({ sessionId, sessionEpoch: 5 })).errorCode).toBe(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
  expect((await sendFetch({ sessionId, sessionEpoch: 1, forgotten: [0] })).sessionId).toBe(0);
  expect((await sendFetch({ sessionId, sessionEpoch: 2 })).errorCode).toBe(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
});

test('a partition error is repeated in incremental responses while it persists', async () => {
  const { sessionId } = await sendFetch({ sessionEpoch: 0, partitions: [{ partition: 0, fetchOffset: 9 }] });
  const again = await sendFetch({ sessionId, sessionEpoch: 1, maxWaitMs: 10_000 });
  expect(again.responses[0]?.partitions[0]?.errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
});

test('a consumer at the log end is served without disk reads', async () => {
  for (let i = 0; i < 20; i++) {
    await produce(broker, { topicId, values: [`${i}`] });
    expect(valuesIn((await fetch(broker, { topicId, offset: i })).records)).toEqual([`${i}:${i}`]);
  }
  expect(broker.store.stats.fileReads).toBe(0);
});

test('partitions of a session are served round-robin when the data exceeds max bytes', async () => {
  const rounds = 3;
  for (const partition of [0, 1, 2]) {
    for (let i = 0; i < rounds; i++) await produce(broker, { topicId, partition, values: ['x'.repeat(1000)] });
  }
  const offsets = [0, 0, 0];
  const positions = (): { partition: number; fetchOffset: number }[] => {
    return offsets.map((fetchOffset, partition) => ({ partition, fetchOffset }));
  };
  const order: number[] = [];
  let sessionId = 0;
  for (let epoch = 0; epoch < 3 * rounds; epoch++) {
    const response = await sendFetch({ sessionId, sessionEpoch: epoch, maxBytes: 1, partitions: positions() });
    sessionId = response.sessionId;
    const read = response.responses
      .flatMap(({ partitions }) => partitions)
      .filter(({ records }) => records?.byteLength);
    for (const { partitionIndex } of read) {
      offsets[partitionIndex] = (offsets[partitionIndex] ?? 0) + 1;
      order.push(partitionIndex);
    }
  }
  expect(order).toEqual([0, 1, 2, 0, 1, 2, 0, 1, 2]);
});

test('a fetch returns NOT_LEADER_OR_FOLLOWER if its replica is removed during a disk read', async () => {
  await produce(broker, { topicId, values: ['x'.repeat(20_000)] });
  broker = await cluster.startBroker(1, await cluster.stopBroker(1));
  await until(() => broker.replicas.isSettled, 'the logs to be open');
  const response = fetch(broker, { topicId, offset: 0, position: { partitionMaxBytes: 100 } });
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, leader: 2, replicas: [2], isr: [2] });
  expect((await response).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

test('a consumer cannot use the session of a follower to bypass client quotas', async () => {
  const topics = [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }];
  const request = { maxWaitMs: 0, minBytes: 1, sessionEpoch: 0, topics, forgottenTopicsData: [] };
  const { sessionId } = await broker.request(Fetch, { ...request, replicaState: { replicaId: 9, replicaEpoch: -1 } });
  expect((await sendFetch({ sessionId, sessionEpoch: 1 })).errorCode).toBe(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
});

test('a delayed fetch from an old connection does not reset the progress of the follower', async () => {
  const pair = await ScriptedCluster.start({ brokers: 2 });
  onTestFinished(() => pair.stop());
  await pair.stopBroker(2);
  pair.controller.createTopic({ name: 'events', topicId, replicas: [[1, 2]] });
  const leader = pair.broker(1);
  await produce(leader, { topicId, values: ['a'], acks: 1 });
  const follow = ({ fetchOffset, connectionId }: Record<'fetchOffset' | 'connectionId', number>): Promise<unknown> => {
    const topics = [{ topicId, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1000 }] }];
    const replicaState = { replicaId: 2, replicaEpoch: -1 };
    return leader.request(Fetch, { replicaState, maxWaitMs: 0, minBytes: 1, topics }, { connectionId });
  };
  await follow({ fetchOffset: 1, connectionId: 8 });
  await expect(follow({ fetchOffset: 0, connectionId: 7 })).rejects.toThrow('a newer connection');
  expect(leader.replicas.get('events', 0)?.core.leader?.followers.get(2)?.logEndOffset).toBe(1);
});

test('requests that arrive during a disk read of their session are served in order', async () => {
  await produce(broker, { topicId, values: ['x'.repeat(20_000)] });
  broker = await cluster.startBroker(1, await cluster.stopBroker(1));
  const { sessionId } = await sendFetch({ sessionEpoch: 0, partitions: [{ partition: 0, fetchOffset: 1 }] });
  const responses = await Promise.all([
    sendFetch({ sessionId, sessionEpoch: 1, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 100 }] }),
    sendFetch({ sessionId, sessionEpoch: 2, partitions: [{ partition: 0, fetchOffset: 1 }], maxWaitMs: 3_600_000 }),
    sendFetch({ sessionId, sessionEpoch: 3 }),
  ]);
  expect(responses.map(partitionsOf)).toEqual([[0], [], []]);
});

test('a topic name above the maximum length is rejected without creating a session', async () => {
  const topics = [{ topic: 'x'.repeat(250), partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }] }];
  const request = { maxWaitMs: 0, minBytes: 1, sessionEpoch: 0, topics, forgottenTopicsData: [] };
  const response = await broker.request(Fetch, request, { version: 12 });
  expect(response).toMatchObject({ errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, sessionId: 0 });
});

test('a partition with more data than its max bytes counts its full max bytes toward fetch.min.bytes', async () => {
  const limit = batchOf(['0123456789']).byteLength * 2 + 10;
  const requested = {
    topicId,
    offset: 0,
    maxWaitMs: 3_600_000,
    minBytes: limit,
    position: { partitionMaxBytes: limit },
  };
  const waiting = fetch(broker, requested);
  for (let i = 0; i < 3; i++) await produce(broker, { topicId, values: ['0123456789'] });
  expect(valuesIn((await waiting).records)).toHaveLength(2);
});

test('a read_committed fetch searches the aborted transactions only up to the end of its records', async () => {
  for (const value of ['a', 'b', 'c']) await produce(broker, { topicId, values: [value] });
  const search = vi.spyOn(must(broker.replicas.get('events', 0)?.log), 'abortedTransactions');
  await fetch(broker, { topicId, offset: 1, isolationLevel: 1, position: { partitionMaxBytes: 1 } });
  expect(search).toHaveBeenLastCalledWith({ from: 1, to: 2 });
});

test('a fetch delays later requests while it reads from disk, but not while it waits for records', async () => {
  await produce(broker, { topicId });
  const log = must(broker.replicas.get('events', 0)?.log);
  const read = log.read.bind(log);
  const disk = Promise.withResolvers<void>();
  vi.spyOn(log, 'read').mockImplementationOnce((options) => disk.promise.then(() => read(options)));
  const steps = vi.spyOn(Scheduler.prototype, 'run');
  onTestFinished(() => steps.mockRestore());
  const connection = new AbortController();
  const response = fetch(broker, { topicId, offset: 0, minBytes: 1000, maxWaitMs: 600_000, closed: connection.signal });
  expect(steps).toHaveBeenCalledTimes(1);
  disk.resolve();
  await steps.mock.results[0]?.value;
  connection.abort();
  expect(valuesIn((await response).records)).toEqual(['0:x']);
});
