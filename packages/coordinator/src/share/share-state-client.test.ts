import { createNodeWorld, shareStateTopic, silentLogger } from '@tidelog/base';
import { MetadataDelta, emptyMetadataImage, newPartition } from '@tidelog/metadata';
import type { PeerConnection } from '@tidelog/net';
import { ErrorCode, type RequestOf, type WriteShareGroupState } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { idOf } from '../testing/group-harness.ts';
import { ShareStateClient } from './share-state-client.ts';

const topicId = idOf('t');
const write = { stateEpoch: 2, leaderEpoch: 0, startOffset: 0, stateBatches: [] };

/** Returns a client on broker 1 whose share coordinator is broker 2, and the partitions of each request it sends. */
function setUp(errorOf: (partition: number, attempt: number) => ErrorCode) {
  const delta = new MetadataDelta(emptyMetadataImage);
  for (const name of ['t', shareStateTopic]) {
    delta.replay({ type: 'topic', name, topicId: idOf(name) });
    delta.replay(newPartition({ topicId: idOf(name), partitionId: 0, replicas: [2] }));
  }
  const image = delta.apply({ offset: 1, epoch: 1 });
  const requests: number[][] = [];
  const send = async (_: unknown, { topics }: RequestOf<typeof WriteShareGroupState>): Promise<object> => {
    const partitions = topics.flatMap((topic) => topic.partitions.map(({ partition }) => partition));
    const attempt = await Promise.resolve(requests.push(partitions));
    return { results: [{ partitions: partitions.map((partition) => ({ errorCode: errorOf(partition, attempt) })) }] };
  };
  const world = createNodeWorld();
  const client = new ShareStateClient({
    world,
    logger: silentLogger,
    peers: { to: () => ({ send, close: () => undefined }) as PeerConnection },
    image: () => image,
    here: { nodeId: 1, coordinator: { call: () => Promise.reject(new Error('unexpected local call')) } },
    createStateTopic: () => Promise.reject(new Error('unexpected topic creation')),
    writeTimeoutMs: 30_000,
  });
  return { client, requests, world };
}

test('the writes of one event loop iteration share a request, and each gets its own result', async () => {
  const errors = [ErrorCode.NONE, ErrorCode.FENCED_LEADER_EPOCH, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION];
  const { client, requests } = setUp((partition) => errors[partition] ?? ErrorCode.NONE);
  const writes = [0, 1, 2].map((partition) => client.write({ groupId: 'g', topicId, partition }, write));
  expect(await Promise.all(writes)).toEqual(errors);
  expect(requests).toEqual([[0, 1, 2]]);
});

test('a write is retried after a lost connection, a coordinator change and lagging metadata', async () => {
  const errors = [ErrorCode.NOT_COORDINATOR, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION];
  const { client, requests } = setUp((_, attempt) => {
    if (attempt === 1) throw new Error('connection closed');
    return errors[attempt - 2] ?? ErrorCode.NONE;
  });
  expect(await client.write({ groupId: 'g', topicId, partition: 0 }, write)).toBe(ErrorCode.NONE);
  expect(requests).toHaveLength(4);
});

test('the backoff stays short while a new coordinator loads', async () => {
  const { client, world } = setUp((_, attempt) => (attempt <= 6 ? ErrorCode.NOT_COORDINATOR : ErrorCode.NONE));
  const after = vi.spyOn(world.timers, 'after');
  await client.write({ groupId: 'g', topicId, partition: 0 }, write);
  expect(after).toHaveBeenCalledTimes(6);
  expect(Math.max(...after.mock.calls.map(([delayMs]) => delayMs))).toBeLessThan(20);
});

test('retries end with COORDINATOR_NOT_AVAILABLE', async () => {
  const { client } = setUp(() => ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  const { error } = await client.call({ operation: 'read', key: { groupId: 'g', topicId, partition: 0 } }, 10);
  expect(error).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
});

test('writes with many ranges are split into requests that the coordinator accepts', async () => {
  const { client, requests } = setUp(() => ErrorCode.NONE);
  const stateBatches = Array.from({ length: 1000 }, (_, i) => ({
    firstOffset: 2 * i,
    lastOffset: 2 * i,
    deliveryState: 0,
    deliveryCount: 1,
  }));
  const keys = Array.from({ length: 60 }, (_, partition) => ({ groupId: 'g', topicId, partition }));
  await Promise.all(keys.map((key) => client.write(key, { ...write, stateBatches })));
  expect(requests.map(({ length }) => length)).toEqual(Array.from({ length: 30 }, () => 2));
});

test('one write with 60,000 ranges is sent in parts, and ends at the first error', async () => {
  const { client, requests } = setUp((_, attempt) => (attempt === 8 ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.NONE));
  const stateBatches = Array.from({ length: 60_000 }, (_, i) => {
    return { firstOffset: 2 * i, lastOffset: 2 * i, deliveryState: 4, deliveryCount: 0 };
  });
  const send = () => client.write({ groupId: 'g', topicId, partition: 0 }, { ...write, stateBatches });
  expect([await send(), requests.length]).toEqual([ErrorCode.NONE, 6]);
  expect([await send(), requests.length]).toEqual([ErrorCode.FENCED_LEADER_EPOCH, 8]);
});

test('a client that is closed during a request does not retry it', async () => {
  const { client, world } = setUp(() => {
    client.close();
    return ErrorCode.NOT_COORDINATOR;
  });
  const after = vi.spyOn(world.timers, 'after');
  const { error } = await client.call({ operation: 'read', key: { groupId: 'g', topicId, partition: 0 } });
  expect([error, after.mock.calls]).toEqual([ErrorCode.COORDINATOR_NOT_AVAILABLE, []]);
});
