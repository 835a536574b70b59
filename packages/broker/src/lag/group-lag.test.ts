import { commitOffset, GroupHarness } from '@tidelog/coordinator/testing';
import { Chunks, silentLogger } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import { NetworkError, type PeerConnections } from '@tidelog/net';
import {
  buildEndTxnMarker,
  DeleteRecords,
  DescribeRecordAges,
  ErrorCode,
  ListOffsets,
  type Api,
} from '@tidelog/protocol';
import { afterEach, expect, test } from 'vitest';
import { produce } from '../testing/client.ts';
import { batchOf } from '../testing/records.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';
import { RecordAges } from './describe-record-ages.ts';
import { GroupLags, type PartitionLag } from './group-lag.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const hourMs = 3_600_000;
let cluster: ScriptedCluster;

afterEach(() => cluster.stop());

/**
 * Makes broker 1 the coordinator of a group that has committed offset N in partition N. Each partition has three
 * records, which are three, two and one hours old. `onRequest` runs before each request to a leader.
 */
async function start(onRequest: (api: Api, brokerId: number) => unknown = () => undefined) {
  cluster = await ScriptedCluster.start({ brokers: 2 });
  cluster.controller.createTopic({ name: 't', topicId, replicas: [[1], [2], [2]] });
  const groups = new GroupHarness();
  groups.createTopic('t', 3, topicId);
  const commit = (partition: number, offset: number): unknown =>
    commitOffset(groups, { groupId: 'g', memberId: '', generationId: -1, partition, offset });
  for (const partition of [0, 1, 2]) {
    for (const hours of [3, 2, 1]) {
      const records = batchOf([], { records: [{ key: null, value: null, timestamp: Date.now() - hours * hourMs }] });
      await produce(cluster.broker(partition === 0 ? 1 : 2), { topicId, partition, records });
    }
    commit(partition, partition);
  }
  const peers: PeerConnections = {
    to: (brokerId) => ({
      send: async (api, request) => {
        await onRequest(api, brokerId);
        return cluster.broker(brokerId).request(api, request);
      },
      close: () => undefined,
    }),
  };
  const { replicas, world, recordAges } = cluster.broker(1);
  const cores = () => [groups.core];
  const lags = new GroupLags({ world, logger: silentLogger, replicas, peers, nodeId: 1, recordAges, cores });
  const read = async (): Promise<readonly PartitionLag[]> => {
    const steps = lags.read();
    for (let step = steps.next(); ; step = steps.next()) {
      if (step.done === true) return step.value[0]?.partitions ?? [];
      await step.value;
    }
  };
  const records = async (): Promise<unknown[]> => (await read()).map(({ lag }) => lag);
  const hours = async (): Promise<unknown[]> => (await read()).map(({ lagMs }) => lagMs && Math.round(lagMs / hourMs));
  return { commit, records, hours };
}

test('the coordinator reads the high watermarks of remote partitions with one request per leader', async () => {
  const queried: number[] = [];
  const { records } = await start((api, brokerId) => api === ListOffsets && queried.push(brokerId));
  expect(await records()).toEqual([3, 2, 1]);
  expect(queried).toEqual([2]);
});

test('the lag in time is the age of the first unread record, even right after a start', async () => {
  const { commit, hours } = await start();
  await expect.poll(hours).toEqual([3, 2, 1]);
  commit(0, 3);
  commit(1, 2);
  await expect.poll(hours).toEqual([0, 1, 1]);
});

test('a reader does not wait for the timestamps, and the lag in time is unknown until they arrive', async () => {
  const disk = Promise.withResolvers<void>();
  const { hours } = await start((api) => api === DescribeRecordAges && disk.promise);
  expect(await hours()).toEqual([undefined, undefined, undefined]);
  disk.resolve();
  await expect.poll(hours).toEqual([3, 2, 1]);
});

test('the sample of a later offset is not used after an offset reset', async () => {
  const { commit, hours } = await start();
  commit(0, 3);
  expect((await hours())[0]).toBe(0);
  commit(0, 0);
  expect((await hours())[0]).toBeUndefined();
  await expect.poll(hours).toEqual([3, 2, 1]);
});

test('a group that had no lag has an unknown lag while the leader is unreachable', async () => {
  let isReachable = true;
  const { commit, records, hours } = await start(() => {
    if (!isReachable) throw new NetworkError('closed', 'broker 2 is unreachable');
  });
  commit(1, 3);
  expect(await records()).toEqual([3, 0, 1]);
  isReachable = false;
  expect(await records()).toEqual([3, undefined, undefined]);
  expect((await hours()).slice(1)).toEqual([undefined, undefined]);
});

test('the leader reports the age of its first record for an earlier offset, and none at the end', async () => {
  await start();
  const records = [-5, 3].map((offset) => ({ topic: 't', partition: 0, offset }));
  const [first, atEnd] = (await cluster.broker(1).request(DescribeRecordAges, { records })).results;
  expect(Math.round((first?.ageMs ?? 0) / hourMs)).toBe(3);
  expect(atEnd).toMatchObject({ errorCode: ErrorCode.OFFSET_NOT_AVAILABLE });
});

test('the lag in time is 0 if all unread records have been deleted', async () => {
  const { records, hours } = await start();
  const topics = [{ name: 't', partitions: [{ partitionIndex: 1, offset: 3 }] }];
  await cluster.broker(2).request(DeleteRecords, { topics, timeoutMs: 5000 });
  expect(await records()).toEqual([3, 2, 1]);
  await expect.poll(hours).toEqual([3, 0, 1]);
});

test('a transaction marker is not an unread record', async () => {
  const { commit, hours } = await start();
  const producer = { producerId: 7, producerEpoch: 0, coordinatorEpoch: 0 };
  const marker = buildEndTxnMarker({ ...producer, committed: true, timestamp: Date.now() - 5 * hourMs });
  const append = { topic: 't', partition: 1, records: Chunks.of(marker), timeoutMs: 5000, transactionVersion: 0 };
  expect(await cluster.broker(2).replicas.appendAndCommit(append).committed).toBe(ErrorCode.NONE);
  commit(1, 3);
  await expect.poll(hours).toEqual([3, 0, 1]);
  const records = batchOf([], { records: [{ key: null, value: null, timestamp: Date.now() - 4 * hourMs }] });
  await produce(cluster.broker(2), { topicId, partition: 1, records });
  await expect.poll(hours).toEqual([3, 4, 1]);
});

test('a broker that cannot reach its own advertised address knows the lag of its partitions', async () => {
  const { hours } = await start((_, brokerId) => {
    if (brokerId === 1) throw new NetworkError('connect', 'connection refused');
  });
  await expect.poll(hours).toEqual([3, 2, 1]);
});

test('the lag in time of a record without a timestamp counts from when the leader first read it', async () => {
  const { commit, hours } = await start();
  const records = batchOf([], { records: [{ key: null, value: null, timestamp: -1 }] });
  await produce(cluster.broker(2), { topicId, partition: 1, records });
  commit(1, 3);
  await expect.poll(hours).toEqual([3, 0, 1]);
  const { world, replicas, remoteReads } = cluster.broker(2);
  const time = new VirtualTime();
  const ages = new RecordAges({ world: { ...world, clock: time.clock }, replicas, remoteReads });
  const describe = () => ages.describe([{ topic: 't', partition: 1, offset: 3 }]);
  expect(await describe()).toMatchObject([{ ageMs: 0 }]);
  time.stepWallClock(hourMs);
  expect(await describe()).toMatchObject([{ ageMs: hourMs }]);
});

test('the leader does not report the age of a record that compaction has removed', async () => {
  cluster = await ScriptedCluster.start({ brokers: 1, log: { cleanupPolicy: ['compact'], segmentBytes: 100 } });
  cluster.controller.createTopic({ name: 't', topicId, replicas: [[1]] });
  const broker = cluster.broker(1);
  for (const hours of [3, 2, 1]) {
    const record = { key: Buffer.from('k'), value: Buffer.from('v'), timestamp: Date.now() - hours * hourMs };
    await produce(broker, { topicId, records: batchOf([], { records: [record] }) });
  }
  const hours = async (): Promise<number> => {
    const [result] = await broker.recordAges.describe([{ topic: 't', partition: 0, offset: 0 }]);
    return Math.round((result?.ageMs ?? 0) / hourMs);
  };
  expect(await hours()).toBe(3);
  expect(await broker.store.cleaner.cleanFilthiest()).toBe(true);
  expect(await hours()).toBe(2);
});
