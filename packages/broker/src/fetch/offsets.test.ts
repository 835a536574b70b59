import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  DescribeLogDirs,
  DescribeProducers,
  ErrorCode,
  ListOffsets,
  OffsetForLeaderEpoch,
  type RequestInputOf,
} from '@tidelog/protocol';
import { produce, until } from '../testing/client.ts';
import { batchOf } from '../testing/records.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';
import type { TestBroker } from '../testing/test-broker.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
let cluster: ScriptedCluster;
let broker: TestBroker;

/**
 * Writes offsets 0-1 (timestamp 1000) in epoch 0, then offsets 2 (timestamp 3000) and 3 (timestamp 2000) in epoch 1.
 */
beforeAll(async () => {
  cluster = await ScriptedCluster.start({ brokers: 1 });
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1], [1]] });
  broker = cluster.broker(1);
  const at = (timestamp: number, count = 1): ReturnType<typeof batchOf> => {
    const records = Array.from({ length: count }, () => ({ key: null, value: Buffer.from('v'), timestamp }));
    return batchOf([], { records });
  };
  await produce(broker, { topicId, records: at(1000, 2) });
  cluster.controller.elect(topicId, 0, { leader: 1 });
  await produce(broker, { topicId, records: at(3000) });
  const producer = { producerId: 7, producerEpoch: 2, baseSequence: 0 };
  await produce(broker, {
    topicId,
    records: batchOf([], { records: [{ key: null, value: Buffer.from('v'), timestamp: 2000 }], ...producer }),
  });
});

afterAll(() => cluster.stop());

type RequestPartition = RequestInputOf<typeof ListOffsets>['topics'][number]['partitions'][number];

async function offsetOf(requested: Partial<RequestPartition>, version?: number): Promise<readonly number[]> {
  const partitions = [{ partitionIndex: 0, timestamp: -1, ...requested }];
  const request = { replicaId: -1, isolationLevel: 0, topics: [{ name: 'events', partitions }] };
  const response = await broker.request(ListOffsets, request, version === undefined ? {} : { version });
  const result = response.topics[0]?.partitions[0];
  return [result?.errorCode ?? -99, result?.offset ?? -99, result?.timestamp ?? -99, result?.leaderEpoch ?? -99];
}

const none = ErrorCode.NONE;

test.each([
  ['latest', -1, [none, 4, -1, 1]],
  ['earliest', -2, [none, 0, -1, 0]],
  ['max timestamp', -3, [none, 2, 3000, 1]],
  ['earliest local', -4, [none, 0, -1, 0]],
  ['latest tiered', -5, [none, -1, -1, -1]],
  ['earliest pending upload', -6, [none, -1, -1, -1]],
  ['a timestamp between two records', 1500, [none, 2, 3000, 1]],
  ['a timestamp before the first record', 1, [none, 0, 1000, 0]],
  ['a timestamp after the last record', 9999, [none, -1, -1, -1]],
] as const)('ListOffsets: %s', async (_, timestamp, expected) => {
  expect(await offsetOf({ timestamp })).toEqual(expected);
});

test('ListOffsets rejects unsupported special timestamps, stale epochs and unknown partitions', async () => {
  expect((await offsetOf({ timestamp: -3 }, 6))[0]).toBe(ErrorCode.UNSUPPORTED_VERSION);
  expect((await offsetOf({ timestamp: -7 }))[0]).toBe(ErrorCode.UNSUPPORTED_VERSION);
  expect((await offsetOf({ currentLeaderEpoch: 0 }))[0]).toBe(ErrorCode.FENCED_LEADER_EPOCH);
  expect((await offsetOf({ partitionIndex: 5 }))[0]).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
});

test('ListOffsets returns KAFKA_STORAGE_ERROR only for the partition with a corrupt batch', async () => {
  const id = 'DDDDDDDDDDDDDDDDDDDDDQ';
  cluster.controller.createTopic({ name: 'corrupt', topicId: id, replicas: [[1]] });
  await produce(broker, { topicId: id, records: batchOf(['a'.repeat(100)], { codec: 'gzip' }) });
  const file = broker.world.disk.open(`${broker.directory}/corrupt-0/00000000000000000000.log`, 'write');
  file.write([Buffer.alloc(16)], 65);
  file.close();
  const requested = { partitionIndex: 0, timestamp: 1 };
  const topics = ['corrupt', 'events'].map((name) => ({ name, partitions: [requested] }));
  const response = await broker.request(ListOffsets, { replicaId: -1, isolationLevel: 0, topics });
  const errors = response.topics.map(({ partitions }) => partitions[0]?.errorCode);
  expect(errors).toEqual([ErrorCode.KAFKA_STORAGE_ERROR, none]);
});

test.each([
  [0, [none, 0, 2]],
  [1, [none, 1, 4]],
  [2, [none, -1, -1]],
] as const)('OffsetForLeaderEpoch looks up the end offset of epoch %i', async (leaderEpoch, expected) => {
  const topics = [{ topic: 'events', partitions: [{ partition: 0, leaderEpoch }] }];
  const response = await broker.request(OffsetForLeaderEpoch, { topics });
  const result = response.topics[0]?.partitions[0];
  expect([result?.errorCode, result?.leaderEpoch, result?.endOffset]).toEqual(expected);
});

test('DescribeProducers returns the producer and its last sequence number', async () => {
  const response = await broker.request(DescribeProducers, { topics: [{ name: 'events', partitionIndexes: [0, 8] }] });
  const [known, unknown] = response.topics[0]?.partitions ?? [];
  expect(known?.activeProducers).toMatchObject([{ producerId: 7, producerEpoch: 2, lastSequence: 0 }]);
  expect(unknown?.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
});

test('a follower serves DescribeProducers from its replicated producer state', async () => {
  const pair = await ScriptedCluster.start({ brokers: 2 });
  try {
    pair.controller.createTopic({ name: 'events', topicId, replicas: [[1, 2]] });
    const records = batchOf(['v'], { producerId: 7, producerEpoch: 2, baseSequence: 0 });
    await produce(pair.broker(1), { topicId, records });
    const requested = { topics: [{ name: 'events', partitionIndexes: [0] }] };
    const { topics } = await pair.broker(2).request(DescribeProducers, requested);
    expect(topics[0]?.partitions).toMatchObject([{ errorCode: ErrorCode.NONE, activeProducers: [{ producerId: 7 }] }]);
  } finally {
    await pair.stop();
  }
});

test('DescribeLogDirs returns the sizes of all partitions or of the requested ones', async () => {
  const all = await broker.request(DescribeLogDirs, { topics: null });
  const directory = all.results[0];
  expect(directory?.logDir).toBe(broker.directory);
  expect(directory?.totalBytes).toBeGreaterThan(0);
  const sizes = directory?.topics[0]?.partitions.map((partition) => [
    partition.partitionIndex,
    partition.partitionSize > 0,
  ]);
  expect(sizes).toEqual([
    [0, true],
    [1, false],
  ]);
  const one = await broker.request(DescribeLogDirs, { topics: [{ topic: 'events', partitions: [1] }] });
  expect(one.results[0]?.topics[0]?.partitions.map((partition) => partition.partitionIndex)).toEqual([1]);
});

test('the latest offset is unavailable until the high watermark reaches the new leader epoch', async () => {
  const pair = await ScriptedCluster.start({ brokers: 2 });
  try {
    pair.controller.createTopic({ name: 'events', topicId, replicas: [[1, 2]] });
    const leader = pair.broker(1);
    await produce(leader, { topicId, values: ['committed'] });
    pair.disconnect(2, 1);
    await produce(leader, { topicId, values: ['not committed'], acks: 1 });
    pair.controller.elect(topicId, 0, { leader: 1 });
    const errorOf = async (timestamp: number, version: number): Promise<number | undefined> => {
      const topics = [{ name: 'events', partitions: [{ partitionIndex: 0, timestamp }] }];
      const result = await leader.request(ListOffsets, { replicaId: -1, isolationLevel: 0, topics }, { version });
      return result.topics[0]?.partitions[0]?.errorCode;
    };
    expect(await errorOf(-1, 5)).toBe(ErrorCode.OFFSET_NOT_AVAILABLE);
    expect(await errorOf(-1, 4)).toBe(ErrorCode.LEADER_NOT_AVAILABLE);
    expect(await errorOf(-2, 5)).toBe(ErrorCode.NONE);
    pair.reconnect(2, 1);
    await until(() => leader.replicas.get('events', 0)?.highWatermark === 2, 'the follower to catch up');
    expect(await errorOf(-1, 5)).toBe(ErrorCode.NONE);
  } finally {
    await pair.stop();
  }
});

test('ListOffsets returns NOT_LEADER_OR_FOLLOWER if the replica is removed during the search', async () => {
  const id = 'MMMMMMMMMMMMMMMMMMMMMQ';
  cluster.controller.createTopic({ name: 'moved', topicId: id, replicas: [[1]] });
  await produce(broker, { topicId: id, values: ['v'] });
  const topics = [{ name: 'moved', partitions: [{ partitionIndex: 0, timestamp: 1 }] }];
  const result = broker.request(ListOffsets, { replicaId: -1, isolationLevel: 0, topics });
  const moved = { topicId: id, partitionId: 0, leader: 2, replicas: [2], isr: [2] };
  cluster.controller.commit({ type: 'partitionChange', ...moved });
  expect((await result).topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

test.each([1000, -3])(
  'ListOffsets skips the search for timestamp %i if its connection has closed',
  async (timestamp) => {
    const topics = [{ name: 'events', partitions: [{ partitionIndex: 0, timestamp }] }];
    const request = { replicaId: -1, isolationLevel: 0, topics };
    const response = await broker.request(ListOffsets, request, { closed: AbortSignal.abort() });
    expect(response.topics[0]?.partitions[0]?.offset).toBe(-1);
  },
);
