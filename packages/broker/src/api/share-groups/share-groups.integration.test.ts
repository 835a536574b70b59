/** Tests share group membership and state on three brokers, so that most calls between coordinators are remote. */
import { Kafka, routeTo } from '@tidelog/client';
import { DeliveryState } from '@tidelog/coordinator';
import { coordinatorPartition, must } from '@tidelog/base';
import {
  DeleteShareGroupState,
  ErrorCode,
  errorName,
  FindCoordinator,
  Metadata,
  ReadShareGroupState,
  ShareGroupHeartbeat,
  WriteShareGroupState,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';

const inTime = { timeout: 60_000, interval: 5 };
const stateTopic = '__share_group_state';
let cluster: TestCluster;
let kafka: Kafka;
let topicId: string;

beforeAll(async () => {
  const settings = {
    'share.coordinator.state.topic.num.partitions': 3,
    'share.coordinator.state.topic.prune.interval.ms': 50,
    'log.retention.check.interval.ms': 50,
  };
  cluster = await createCluster({ brokers: 3, settings, topics: { jobs: { partitions: 3 } } });
  kafka = new Kafka(cluster.bootstrap);
  await cluster.produce(
    'jobs',
    Array.from({ length: 10 }, () => ({ value: 'job', partition: 0 })),
  );
  const request = { topics: [{ name: 'jobs' }], allowAutoTopicCreation: false };
  topicId = must((await kafka.cluster.request(routeTo.broker(1), Metadata, request)).topics[0]).topicId;
});

afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

const moving = new Set<number>([
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
]);

/** Sends a request to the coordinator of a key, and retries while the coordinator is changing. */
function toCoordinator<Result extends { errorCode: number }>(
  keyType: number,
  key: string,
  send: (nodeId: number) => Promise<Result | undefined>,
): Promise<Result> {
  return vi.waitUntil(async () => {
    const { coordinators } = await kafka.cluster.request(routeTo.broker(1), FindCoordinator, {
      keyType,
      coordinatorKeys: [key],
    });
    const { errorCode, nodeId } = must(coordinators[0]);
    const result = errorCode === ErrorCode.NONE ? await send(nodeId) : undefined;
    return result !== undefined && !moving.has(result.errorCode) && result;
  }, inTime);
}

function heartbeat(groupId: string, memberEpoch: number): Promise<ResponseOf<typeof ShareGroupHeartbeat>> {
  const request = { groupId, memberId: 'm', memberEpoch, subscribedTopicNames: ['jobs'] };
  return toCoordinator(0, groupId, (id) => kafka.cluster.request(routeTo.broker(id), ShareGroupHeartbeat, request));
}

async function joinUntilAssigned(groupId: string): Promise<void> {
  const assigned = async (): Promise<unknown> => (await heartbeat(groupId, 0)).assignment?.topicPartitions;
  await expect.poll(assigned, inTime).toEqual([{ topicId, partitions: [0, 1, 2] }]);
}

function read(groupId: string) {
  const request = { groupId, topics: [{ topicId, partitions: [{ partition: 0, leaderEpoch: 0 }] }] };
  return toCoordinator(2, `${groupId}:${topicId}:0`, async (id) => {
    return (await kafka.cluster.request(routeTo.broker(id), ReadShareGroupState, request)).results[0]?.partitions[0];
  });
}

type Written = RequestInputOf<typeof WriteShareGroupState>['topics'][number]['partitions'][number];

async function write(
  groupId: string,
  fields: Pick<Written, 'stateEpoch' | 'startOffset' | 'stateBatches'>,
): Promise<string> {
  const request = { groupId, topics: [{ topicId, partitions: [{ partition: 0, leaderEpoch: 0, ...fields }] }] };
  const { errorCode } = await toCoordinator(2, `${groupId}:${topicId}:0`, async (id) => {
    return (await kafka.cluster.request(routeTo.broker(id), WriteShareGroupState, request)).results[0]?.partitions[0];
  });
  return errorName(errorCode);
}

function accepted(firstOffset: number, lastOffset: number): Written['stateBatches'][number] {
  return { firstOffset, lastOffset, deliveryState: DeliveryState.ACKNOWLEDGED, deliveryCount: 1 };
}

test('looking up the coordinator of a configured share group also creates the share state topic', async () => {
  await kafka.admin.alterConfig({ group: 'first' }, { 'share.auto.offset.reset': 'earliest' });
  const request = { topics: null, allowAutoTopicCreation: false };
  const topicsAfterLookup = async (): Promise<unknown> => {
    await toCoordinator(0, 'first', () => Promise.resolve({ errorCode: ErrorCode.NONE }));
    return (await kafka.cluster.request(routeTo.broker(1), Metadata, request)).topics.map(({ name }) => name);
  };
  await expect.poll(topicsAfterLookup, inTime).toContain(stateTopic);
});

test('a group with colons in its ID is initialized, and its lag excludes finished records (KAFKA-20183)', async () => {
  const groupId = 'team:mail:1';
  await joinUntilAssigned(groupId);
  const { stateEpoch, startOffset } = await read(groupId);
  expect(startOffset).toBe(-1);
  expect(await write(groupId, { stateEpoch, startOffset: 2, stateBatches: [accepted(5, 7)] })).toBe('NONE');
  const offsets = await kafka.admin.listShareGroupOffsets([groupId]);
  expect(offsets[groupId]?.['jobs']?.[0]).toMatchObject({ startOffset: 2, lag: 5 });
  expect(await kafka.admin.describeShareGroups([groupId])).toMatchObject({
    [groupId]: { state: 'Stable', assignor: 'simple' },
  });
});

test('altering offsets twice in a row fences the state in between (KAFKA-20910)', async () => {
  await kafka.admin.alterShareGroupOffsets('altered', { jobs: { 0: 4 } });
  const { stateEpoch } = await read('altered');
  await write('altered', { stateEpoch, startOffset: 6, stateBatches: [accepted(8, 9)] });
  await kafka.admin.alterShareGroupOffsets('altered', { jobs: { 0: 1 } });
  expect(await write('altered', { stateEpoch, startOffset: 7, stateBatches: [] })).toBe('FENCED_STATE_EPOCH');
  await joinUntilAssigned('altered');
  expect(await read('altered')).toMatchObject({ startOffset: 1, stateBatches: [] });
});

test('only an empty group can be changed or deleted, and deleting it deletes its state', async () => {
  const { admin } = kafka;
  await joinUntilAssigned('deleted');
  const notEmpty = { code: 'NON_EMPTY_GROUP' };
  await expect(admin.alterShareGroupOffsets('deleted', { jobs: { 0: 1 } })).rejects.toMatchObject(notEmpty);
  await expect(admin.deleteShareGroupOffsets('deleted', ['jobs'])).rejects.toMatchObject(notEmpty);
  await expect(admin.deleteShareGroups(['deleted'])).rejects.toMatchObject(notEmpty);
  await heartbeat('deleted', -1);
  await admin.deleteShareGroupOffsets('deleted', ['jobs']);
  expect((await read('deleted')).errorCode).toBe(ErrorCode.INVALID_REQUEST);
  await admin.alterShareGroupOffsets('deleted', { jobs: { 0: 1 } });
  await admin.deleteShareGroups(['deleted']);
  expect((await read('deleted')).errorCode).toBe(ErrorCode.INVALID_REQUEST);
  expect(JSON.stringify(await admin.listGroups({ types: ['share'] }))).not.toContain('deleted');
});

test('a partition whose state was lost restarts at the log start, and the others keep their state', async () => {
  const groupId = 'lost';
  await kafka.admin.alterShareGroupOffsets(groupId, { jobs: { 0: 9, 1: 5 } });
  const request = { groupId, topics: [{ topicId, partitions: [{ partition: 0 }] }] };
  await toCoordinator(2, `${groupId}:${topicId}:0`, async (id) => {
    return (await kafka.cluster.request(routeTo.broker(id), DeleteShareGroupState, request)).results[0]?.partitions[0];
  });
  await using consumer = kafka.shareConsumer({ group: groupId, topics: ['jobs'] });
  const offsets: number[] = [];
  for await (const { offset } of consumer) if (offsets.push(offset) === 10) break;
  expect(offsets).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  expect((await kafka.admin.listShareGroupOffsets([groupId]))[groupId]?.['jobs']?.[1]?.startOffset).toBe(5);
});

test('a new share coordinator loads the state from a pruned log', async () => {
  await kafka.admin.alterShareGroupOffsets('moved', { jobs: { 0: 0 } });
  const { stateEpoch } = await read('moved');
  await write('moved', { stateEpoch, startOffset: 1, stateBatches: [accepted(3, 4)] });
  const partition = coordinatorPartition(`moved:${topicId}:0`, 3);
  const offsetAt = async (at: 'earliest' | 'latest'): Promise<number> =>
    (await kafka.admin.listOffsets({ [stateTopic]: at }))[stateTopic]?.[partition] ?? -1;
  const end = await offsetAt('latest');
  await write('moved', { stateEpoch, startOffset: 1, stateBatches: [accepted(5, 5)] });
  await expect.poll(() => offsetAt('earliest'), inTime).toBeGreaterThan(end);
  await cluster.moveLeader(stateTopic, partition);
  expect(await read('moved')).toMatchObject({ stateEpoch, startOffset: 1, stateBatches: [accepted(3, 5)] });
});

test("retention deletes only the records below a share group's start offset", async () => {
  const { admin } = kafka;
  const config = { 'retention.bytes': 1, 'internal.segment.bytes': 200, 'retention.waits.for.groups': 'waited' };
  await admin.createTopics({ held: { config } });
  for (let n = 0; n < 6; n++) await cluster.produce('held', [{ value: 'x'.repeat(100) }]);
  await admin.alterShareGroupOffsets('waited', { held: { 0: 3 } });
  await expect.poll(async () => (await admin.listOffsets({ held: 'earliest' }))['held']?.[0], inTime).toBe(3);
});

test('new records at offsets that the state has finished count as lag and are retained', async () => {
  const { admin } = kafka;
  const config = { 'retention.bytes': 1, 'internal.segment.bytes': 200, 'retention.waits.for.groups': 'ahead' };
  await admin.createTopics({ reused: { config, replicationFactor: 3 } });
  const produce = async (count: number): Promise<void> => {
    for (let n = 0; n < count; n++) await cluster.produce('reused', [{ value: 'x'.repeat(100) }]);
  };
  await produce(2);
  // An unclean election that has lost the offsets 2 to 4 leaves the same state.
  await admin.alterShareGroupOffsets('ahead', { reused: { 0: 5 } });
  await cluster.moveLeader('reused', 0);
  await produce(4);
  const lag = async () => (await admin.listShareGroupOffsets(['ahead']))['ahead']?.['reused']?.[0]?.lag;
  await expect.poll(lag, inTime).toBe(4);
  await cluster.clock.advance({ minutes: 1 });
  expect((await admin.listOffsets({ reused: 'earliest' }))['reused']?.[0]).toBe(2);
});

test('share groups are rejected while share.version is 0', async () => {
  await kafka.admin.updateFeatures({ 'share.version': 0 }, { downgrade: 'safe' });
  await expect.poll(async () => errorName((await heartbeat('off', 0)).errorCode), inTime).toBe('UNSUPPORTED_VERSION');
});
