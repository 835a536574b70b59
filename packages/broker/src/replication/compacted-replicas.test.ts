/**
 * Tests that once compaction has removed a tombstone or an abort marker from the leader's log, no replica still holds
 * the deleted or aborted records.
 */
import { Chunks, must, silentLogger } from '@tidelog/base';
import { batchesOf, buildBatch, buildEndTxnMarker, ErrorCode, Fetch, recordsOf } from '@tidelog/protocol';
import { afterEach, expect, test } from 'vitest';
import { until } from '../testing/client.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';
import type { Replica } from './replica.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const producer = { producerId: 7, producerEpoch: 0 };
let cluster: ScriptedCluster;
let refetches: number;

afterEach(() => cluster.stop());

/** Starts a cluster in which every batch has its own segment and every fetch returns one batch. */
async function start(replicas: number[], name = 'table', deleteRetentionMs = 0): Promise<void> {
  refetches = 0;
  cluster = await ScriptedCluster.start({
    brokers: 3,
    log: { cleanupPolicy: ['compact'], segmentBytes: 139, deleteRetentionMs, minCleanableDirtyRatio: 0 },
    settings: { 'replica.fetch.max.bytes': 1, 'replica.fetch.backoff.ms': 20, 'replica.fetch.wait.max.ms': 20 },
    logger: { ...silentLogger, info: (_, message) => void (message.includes('has compacted') && refetches++) },
  });
  cluster.controller.createTopic({ name, topicId, replicas: [replicas] });
  await until(() => replicas.every((id) => cluster.broker(id).replicas.isSettled), 'the logs to open');
}

const replicaOn = (id: number): Replica => must(cluster.broker(id).replicas.getById(topicId, 0));
const partition = (): { leader: number; isr: readonly number[] } =>
  must(cluster.controller.image.topics.partition(topicId, 0));

async function append(batch: Buffer): Promise<void> {
  const { leader, isr } = partition();
  const { topic, log } = replicaOn(leader);
  const verificationGuard = log?.startVerification({ ...producer, baseSequence: 0, supportsEpochBump: false });
  const target = { topic, partition: 0, records: Chunks.of(batch), verificationGuard, timeoutMs: 20_000 };
  expect(await cluster.broker(leader).replicas.appendAndCommit(target).committed).toBe(ErrorCode.NONE);
  const end = replicaOn(leader).logEndOffset;
  await until(() => isr.every((id) => replicaOn(id).highWatermark === end), 'the high watermark to propagate');
}

/** Appends one batch. An entry is `key=value`, or only `key` for a tombstone. */
function put(entries: string[], transaction?: { readonly baseSequence: number }): Promise<void> {
  const records = entries.map((entry) => {
    const [key = '', value] = entry.split('=');
    return { key: Buffer.from(key), value: value === undefined ? null : Buffer.from(value), timestamp: Date.now() };
  });
  return append(buildBatch({ records, ...(transaction && { ...producer, ...transaction, isTransactional: true }) }));
}

function endTransaction({ committed }: { readonly committed: boolean }): Promise<void> {
  return append(buildEndTxnMarker({ ...producer, coordinatorEpoch: 0, committed, timestamp: Date.now() }));
}

/**
 * Runs the cleaner four times. The passes empty an aborted batch, remove that batch, set the delete horizon of its
 * marker, and remove the marker.
 */
async function compact(...brokers: number[]): Promise<void> {
  for (let round = 0; round < 4; round++) {
    await put(['filler=x']);
    await put(['filler=x']);
    for (const id of brokers) expect(await cluster.broker(id).store.cleaner.cleanFilthiest()).toBe(true);
  }
}

/** Returns a replica's records in the format of `put`, and its markers as `marker`. Fillers are omitted. */
async function contentOf(id: number): Promise<string[]> {
  const replica = replicaOn(id);
  const content: string[] = [];
  for (let offset = replica.logStartOffset; offset < replica.logEndOffset;) {
    const outcome = await replica.read({ offset, maxBytes: 1e6, minOneBatch: true, upTo: 'logEnd' });
    if (outcome.kind !== 'data') throw new Error(`the read at offset ${offset} failed`);
    for (const { header, bytes } of batchesOf(outcome.records)) {
      offset = header.nextOffset;
      for (const { key, value } of recordsOf(bytes)) {
        content.push(header.isControl ? 'marker' : [key, value].filter((part) => part !== null).join('='));
      }
    }
  }
  return content.filter((entry) => entry !== 'filler=x');
}

/** Stops broker 3, runs `meanwhile`, restarts the broker and waits until it is in the ISR. */
async function whileBroker3IsDown(meanwhile: () => Promise<void>): Promise<void> {
  const stopped = await cluster.stopBroker(3);
  cluster.controller.fence(3, true);
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, isr: [1, 2] });
  await meanwhile();
  await cluster.startBroker(3, stopped);
  cluster.controller.fence(3, false);
  await broker3InSync();
}

const broker3InSync = (): Promise<void> => until(() => partition().isr.includes(3), 'broker 3 to join the ISR');

test.each(['table', '__consumer_offsets', '__transaction_state'])(
  'a replica of %s that missed a removed tombstone does not keep the deleted key',
  async (topic) => {
    await start([1, 2, 3], topic);
    await put(['kept=1', 'deleted=1']);
    await whileBroker3IsDown(async () => {
      await put(['deleted']);
      await compact(1);
      expect(await contentOf(1)).toEqual(['kept=1']);
    });
    expect([await contentOf(3), refetches]).toEqual([['kept=1'], 1]);
  },
);

test('a returning replica detects that compaction removed a tombstone from the middle of a batch', async () => {
  await start([1, 2, 3]);
  await put(['deleted=1']);
  await whileBroker3IsDown(async () => {
    await put(['a=1', 'deleted', 'b=1']);
    // Use distinct keys, so that removing the tombstone creates the only offset gap.
    for (const key of ['c', 'd']) {
      await put([`${key}=1`]);
      await cluster.broker(1).store.cleaner.cleanFilthiest();
    }
  });
  expect(await contentOf(3)).toEqual(['a=1', 'b=1', 'c=1', 'd=1']);
});

test('a replica that missed a removed abort marker does not keep the aborted records', async () => {
  await start([1, 2, 3]);
  await put(['aborted=1'], { baseSequence: 0 });
  await whileBroker3IsDown(async () => {
    await endTransaction({ committed: false });
    await put(['committed=1'], { baseSequence: 1 });
    await endTransaction({ committed: true });
    await compact(1);
  });
  expect(await contentOf(3)).toEqual(['committed=1', 'marker']);
});

test('a returning replica learns of a removed marker even if its transaction has no records left', async () => {
  await start([1, 2, 3]);
  await put(['aborted=1'], { baseSequence: 0 });
  for (const id of [1, 2, 3]) replicaOn(id).log?.incrementLogStartOffset(1, 'test');
  await whileBroker3IsDown(async () => {
    await endTransaction({ committed: false });
    // Expire the producer, because the cleaner keeps a producer's last marker until the producer expires. Expiry takes
    // two checks.
    for (let check = 0; check < 2; check++) replicaOn(1).log?.expireProducers({ ageOf: () => Infinity });
    await compact(1);
    expect(await contentOf(1)).toEqual([]);
  });
  expect(replicaOn(3).log?.producers.oldestOpen).toBeUndefined();
});

test('a returning replica detects a tombstone that the new leader removed while it was a follower', async () => {
  await start([1, 2, 3]);
  await put(['deleted=1']);
  await whileBroker3IsDown(async () => {
    await put(['deleted']);
    await compact(2);
    cluster.controller.elect(topicId, 0, { leader: 2 });
  });
  expect(await contentOf(3)).toEqual([]);
});

test('a running follower that was partitioned from the leader does not keep a deleted key', async () => {
  await start([1, 2, 3]);
  await put(['deleted=1']);
  cluster.disconnect(3, 1);
  cluster.controller.fence(3, true);
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, isr: [1, 2] });
  await put(['deleted']);
  await compact(1);
  cluster.controller.fence(3, false);
  cluster.reconnect(3, 1);
  await broker3InSync();
  expect([await contentOf(3), refetches]).toEqual([[], 1]);
});

test('a replica keeps its log if the leader compacted only records that the replica already has', async () => {
  await start([1, 2, 3]);
  await put(['a=1']);
  await compact(1);
  await whileBroker3IsDown(() => put(['b=1']));
  expect([await contentOf(3), refetches]).toEqual([['a=1', 'b=1'], 0]);
});

test('a replica keeps its log if the leader removed only superseded and aborted records', async () => {
  await start([1, 2, 3], 'table', 86_400_000);
  await put(['a=1', 'deleted=1']);
  await put(['aborted=1'], { baseSequence: 0 });
  await whileBroker3IsDown(async () => {
    await put(['aborted=2'], { baseSequence: 1 });
    await endTransaction({ committed: false });
    for (const entry of ['a=2', 'deleted', 'a=3']) await put([entry]);
    await compact(1);
  });
  const content = ['a=1', 'deleted=1', 'aborted=1', 'marker', 'deleted', 'a=3'];
  expect([await contentOf(3), refetches]).toEqual([content, 0]);
  expect(replicaOn(3).log?.abortedTransactions({ from: 0, to: 3 })).toEqual([{ producerId: 7, firstOffset: 2 }]);
});

test('a replica keeps its log if it has fetched every tombstone that the leader removed', async () => {
  await start([1, 2, 3]);
  await put(['deleted=1']);
  await put(['deleted']);
  await whileBroker3IsDown(() => compact(1));
  expect([await contentOf(1), await contentOf(3), refetches]).toEqual([[], ['deleted=1', 'deleted'], 0]);
});

test('a returning replica detects a tombstone that the leader removed before it restarted', async () => {
  await start([1, 2, 3]);
  await put(['deleted=1']);
  await whileBroker3IsDown(async () => {
    await put(['deleted']);
    await compact(1);
    await cluster.startBroker(1, await cluster.stopBroker(1));
    cluster.controller.elect(topicId, 0, { leader: 1 });
  });
  expect([await contentOf(3), refetches]).toEqual([[], 1]);
});

test('a returning replica detects a tombstone that the leader never received', async () => {
  await start([1, 3]);
  await put(['deleted=1']);
  const stopped = await cluster.stopBroker(3);
  cluster.controller.fence(3, true);
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, isr: [1] });
  await put(['deleted']);
  await compact(1);
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, replicas: [1, 3, 2] });
  await until(() => partition().isr.includes(2), 'broker 2 to join the ISR');
  cluster.controller.elect(topicId, 0, { leader: 2 });
  await cluster.startBroker(3, stopped);
  cluster.controller.fence(3, false);
  await broker3InSync();
  expect([await contentOf(3), refetches]).toEqual([[], 1]);
});

test.each([1, 2])(
  'a leader that copied across the start of an epoch removes %i diverged records from a follower',
  async (count) => {
    await start([3, 1]);
    // Fill the segment, so that the cleaner does not keep the next batch as the last one of a merged segment.
    await put(['a=1', 'c=1']);
    const stopped1 = await cluster.stopBroker(1);
    for (let i = 0; i < count; i++) {
      const record = { key: Buffer.from('diverged'), value: Buffer.from('1'), timestamp: Date.now() };
      const records = Chunks.of(buildBatch({ records: [record] }));
      cluster.broker(3).replicas.appendAndCommit({ topic: 'table', partition: 0, records, timeoutMs: 20_000 });
    }
    await until(() => replicaOn(3).logEndOffset === 2 + count, 'broker 3 to write the uncommitted records');
    const stopped3 = await cluster.stopBroker(3);
    cluster.controller.fence(3, true);
    await cluster.startBroker(1, stopped1);
    cluster.controller.elect(topicId, 0, { leader: 1, isr: [1] });
    await until(() => cluster.broker(1).replicas.isSettled && replicaOn(1).leaderId === 1, 'broker 1 to lead');
    for (const entry of ['b=1', 'b=2']) await put([entry]);
    // Use distinct keys, because a later offset gap would make broker 3 copy the whole partition.
    for (const key of ['d', 'e', 'f']) {
      await put([`${key}=1`]);
      await cluster.broker(1).store.cleaner.cleanFilthiest();
    }
    cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, replicas: [3, 1, 2] });
    await until(() => partition().isr.includes(2), 'broker 2 to join the ISR');
    expect([1, 2].map((id) => replicaOn(id).log?.epochAt(2))).toEqual([1, 1]);
    cluster.controller.elect(topicId, 0, { leader: 2 });
    await cluster.startBroker(3, stopped3);
    cluster.controller.fence(3, false);
    await broker3InSync();
    expect(await contentOf(3)).toEqual(['a=1', 'c=1', 'b=2', 'd=1', 'e=1', 'f=1']);
  },
);

test.each([
  { removed: 'the first batch of an epoch', isWholeEpoch: false },
  { removed: 'a whole epoch', isWholeEpoch: true },
])('a former leader discards uncommitted records if the new leader skipped $removed', async ({ isWholeEpoch }) => {
  await start([1, 2, 3], 'table', 86_400_000);
  await put(['kept=1234567890123456']);
  const stopped3 = await cluster.stopBroker(3);
  cluster.controller.fence(3, true);
  const stopped2 = await cluster.stopBroker(2);
  const record = { key: Buffer.from('uncommitted'), value: Buffer.from('1'), timestamp: Date.now() };
  const records = Chunks.of(buildBatch({ records: [record] }));
  cluster.broker(1).replicas.appendAndCommit({ topic: 'table', partition: 0, records, timeoutMs: 20_000 });
  await until(() => replicaOn(1).logEndOffset === 2, 'broker 1 to write the uncommitted record');
  const stopped1 = await cluster.stopBroker(1);
  cluster.controller.fence(1, true);
  cluster.controller.elect(topicId, 0, { leader: 2, isr: [2] });
  await cluster.startBroker(2, stopped2);
  await until(() => cluster.broker(2).replicas.isSettled, 'the log to open');
  await put(['a=1']);
  if (isWholeEpoch) cluster.controller.elect(topicId, 0, { leader: 2 });
  for (const entry of ['a=2', 'b=1', 'c=1', 'd=1']) {
    await put([entry]);
    await cluster.broker(2).store.cleaner.cleanFilthiest();
  }
  await cluster.startBroker(3, stopped3);
  cluster.controller.fence(3, false);
  await broker3InSync();
  expect([2, 3].map((id) => replicaOn(id).log?.epochAt(1))).toEqual([1, 1]);
  expect(replicaOn(3).log?.epochAt(2)).toBe(isWholeEpoch ? 2 : 1);
  cluster.controller.elect(topicId, 0, { leader: 3 });
  await cluster.startBroker(1, stopped1);
  cluster.controller.fence(1, false);
  await until(() => partition().isr.includes(1), 'broker 1 to join the ISR');
  expect(await contentOf(1)).toEqual(['kept=1234567890123456', 'a=2', 'b=1', 'c=1', 'd=1']);
});

test('a new replica restarts its copy if it truncates a tombstone that the leader has removed', async () => {
  await start([1]);
  await put(['deleted=1', 'kept=1234567890123456']);
  await put(['deleted']);
  cluster.controller.elect(topicId, 0, { leader: 1 });
  await put(['filler=x']);
  // After a restart, the leader no longer knows that the second epoch started exactly after the tombstone.
  await cluster.startBroker(1, await cluster.stopBroker(1));
  await until(() => cluster.broker(1).replicas.isSettled, 'the log to open');
  // The fetch that follows the tombstone reaches the leader, but its response is lost.
  let hasTombstone = false;
  cluster.beforeRequest = (from, api) => {
    if (from !== 3 || api !== Fetch || replicaOn(3).logEndOffset < 3) return;
    hasTombstone = true;
    queueMicrotask(() => cluster.disconnect(3, 1));
  };
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, replicas: [1, 3] });
  await until(() => hasTombstone, 'broker 3 to copy the tombstone');
  await compact(1);
  expect(await contentOf(1)).toEqual(['kept=1234567890123456']);
  cluster.beforeRequest = undefined;
  cluster.reconnect(3, 1);
  await broker3InSync();
  expect([await contentOf(3), refetches]).toEqual([['kept=1234567890123456'], 1]);
});

/** Adds broker 3 as a replica, and disconnects it from broker 1 as soon as it has fetched the first batch. */
async function copyFirstBatchToBroker3(): Promise<void> {
  cluster.beforeRequest = (from, api) => {
    if (from === 3 && api === Fetch && replicaOn(3).logEndOffset > 0) cluster.disconnect(3, 1);
  };
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, replicas: [1, 2, 3] });
  await until(() => (cluster.broker(3).replicas.getById(topicId, 0)?.logEndOffset ?? 0) > 0, 'the first batch');
}

test('the leader keeps tombstones and markers until a new replica has copied them', async () => {
  await start([1, 2]);
  await put(['deleted=1']);
  await put(['deleted']);
  await endTransaction({ committed: false });
  await copyFirstBatchToBroker3();
  await compact(1);
  expect(await contentOf(1)).toEqual(['deleted', 'marker']);
  cluster.beforeRequest = undefined;
  cluster.reconnect(3, 1);
  await broker3InSync();
  expect([await contentOf(3), refetches]).toEqual([['deleted=1', 'deleted', 'marker'], 0]);
  await compact(1);
  expect(await contentOf(1)).toEqual([]);
});

test('a new replica restarts its copy if the next leader has compacted further than the previous one', async () => {
  await start([1, 2]);
  await put(['deleted=1']);
  await put(['deleted']);
  await compact(2);
  await copyFirstBatchToBroker3();
  cluster.controller.elect(topicId, 0, { leader: 2 });
  await broker3InSync();
  expect([await contentOf(3), refetches]).toEqual([[], 1]);
});

test("a new replica finishes copying a compacted log while the leader's high watermark is outdated", async () => {
  await start([1, 2]);
  await put(['a=1']);
  await compact(1);
  const stopped = await cluster.stopBroker(1);
  stopped.world.disk.remove(`${stopped.directory}/replication-offset-checkpoint`);
  // Broker 2 stays in the ISR but cannot fetch, so the high watermark stays at the log start offset.
  cluster.disconnect(2, 1);
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, replicas: [1, 2, 3], leader: 1 });
  await cluster.startBroker(1, stopped);
  await broker3InSync();
  expect([replicaOn(1).highWatermark, refetches]).toEqual([0, 0]);
});

test('a replica restores a record that it compacted if an unclean election loses the newer value', async () => {
  await start([1, 3]);
  for (const entry of ['a=1', 'b=1']) await put([entry]);
  const stopped = await cluster.stopBroker(3);
  cluster.controller.fence(3, true);
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, isr: [1] });
  await put(['a=2']);
  await compact(1);
  expect(await contentOf(1)).toEqual(['b=1', 'a=2']);
  cluster.controller.elect(topicId, 0, { leader: 3, isr: [3] });
  await cluster.startBroker(3, stopped);
  cluster.controller.fence(3, false);
  await until(() => partition().isr.includes(1), 'broker 1 to join the ISR');
  expect(await contentOf(1)).toEqual(['a=1', 'b=1']);
});

test('a replica with a stale high watermark also restores a compacted record after an unclean election', async () => {
  await start([1, 3]);
  for (const entry of ['a=1', 'b=1']) await put([entry]);
  const stopped = await cluster.stopBroker(3);
  cluster.controller.fence(3, true);
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, isr: [1] });
  await put(['a=2']);
  await compact(1);
  const formerLeader = await cluster.stopBroker(1);
  formerLeader.world.disk.remove(`${formerLeader.directory}/replication-offset-checkpoint`);
  cluster.controller.elect(topicId, 0, { leader: 3, isr: [3] });
  await cluster.startBroker(3, stopped);
  cluster.controller.fence(3, false);
  await cluster.startBroker(1, formerLeader);
  await until(() => partition().isr.includes(1), 'broker 1 to join the ISR');
  expect(await contentOf(1)).toEqual(['a=1', 'b=1']);
});
