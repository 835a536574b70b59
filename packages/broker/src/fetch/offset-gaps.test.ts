import { Chunks, must } from '@tidelog/base';
import { addHole } from '@tidelog/log/testing';
import { batchesOf, ErrorCode, Fetch, recordsOf } from '@tidelog/protocol';
import { gapBatches, sparseBatch } from '@tidelog/protocol/testing';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fetch, pause, produce, until, type FetchOptions } from '../testing/client.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const oneBatch = { position: { partitionMaxBytes: 1 } };
let cluster: ScriptedCluster;

beforeEach(async () => {
  cluster = await ScriptedCluster.start({ brokers: 2, log: { allowsOffsetGaps: true, cleanupPolicy: ['compact'] } });
  cluster.controller.createTopic({ name: 'copy', topicId, replicas: [[1, 2]] });
  await until(() => cluster.isSettled, 'the logs to open');
});
afterEach(() => cluster.stop());

const logOn = (id: number) => must(cluster.broker(id).replicas.get('copy', 0)?.log);

async function append(batches: Buffer[], acks = -1): Promise<void> {
  for (const batch of batches) {
    const { errorCode } = await produce(cluster.broker(1), { topicId, acks, records: Chunks.of(batch) });
    expect(errorCode).toBe(ErrorCode.NONE);
  }
}

/** Describes each batch by the offsets of its records. */
function summaryOf(records: Chunks | null | undefined): string[] {
  return Array.from(batchesOf(records ?? Chunks.empty), ({ header, bytes }) => {
    const offsets = Array.from(recordsOf(bytes), ({ offset }) => offset).join();
    return header.isControl ? `marker ${offsets}` : offsets;
  });
}

async function read(offset: number, options: Partial<FetchOptions> = {}, broker = 1): Promise<string[]> {
  return summaryOf((await fetch(cluster.broker(broker), { topicId, offset, ...options })).records);
}

test('a consumer receives no gap batch, and a marker only if no record advances it', async () => {
  await append([...gapBatches(5), ...gapBatches(5), sparseBatch({ 0: 'a', 9: 'b' }), ...gapBatches(10)]);
  await until(() => logOn(2).highWatermark === 30, 'the high watermark to propagate');
  for (const broker of [1, 2]) {
    expect(await read(0, {}, broker)).toEqual(['10,19']);
    expect(await read(3, oneBatch, broker)).toEqual(['10,19']);
    expect(await read(25, {}, broker)).toEqual(['marker 29']);
    expect(await read(30, {}, broker)).toEqual([]);
  }
});

test('the oldest Fetch version receives the marker, and a follower stores the gap batch', async () => {
  await append(gapBatches(10));
  const topics = [{ topic: 'copy', partitions: [{ partition: 0, fetchOffset: 3, partitionMaxBytes: 1000 }] }];
  const { responses } = await cluster.broker(1).request(Fetch, { maxWaitMs: 0, minBytes: 1, topics }, { version: 4 });
  expect(summaryOf(responses[0]?.partitions[0]?.records)).toEqual(['marker 9']);
  expect(logOn(2).sizeInBytes).toBe(61);
});

test('the marker stays below the high watermark', async () => {
  await append(gapBatches(10));
  cluster.disconnect(2, 1);
  await append(gapBatches(10), 1);
  expect([await read(0), await read(10)]).toEqual([['marker 9'], []]);
});

test('a fetch in a gap waits for its min bytes', async () => {
  await append(gapBatches(10));
  const waiting = read(0, { minBytes: 500, maxWaitMs: 60_000 });
  await pause(50);
  await append([sparseBatch(['a'.repeat(500)])]);
  expect(await waiting).toEqual(['10']);
});

test('a consumer passes the compacted end of a sparse batch with one fetch', async () => {
  await append([sparseBatch({ 0: 'a', 999: 'b=0' }), ...gapBatches(1000), sparseBatch(['b=1'])]);
  logOn(1).roll();
  await append([sparseBatch(['c'])]);
  await expect.poll(() => cluster.broker(1).store.cleaner.cleanFilthiest()).toBe(true);
  expect(await read(0, oneBatch)).toEqual(['0']);
  expect(await read(1, oneBatch)).toEqual(['0', '2000']);
});

test('the message rate counts records, not offsets', async () => {
  await append([...gapBatches(10), sparseBatch({ 5: 'a', 9: 'b' })]);
  expect(cluster.broker(1).replicas.topicMetrics.of('copy').messagesIn).toBe(2);
});

test('a read that ends inside the batch after a gap does not skip that batch', async () => {
  const waiting = read(0, { position: { partitionMaxBytes: 150 }, maxWaitMs: 60_000 });
  await pause(10);
  // The tail cache returns a partial batch only from an append of several batches, as replication makes them.
  const batches = [10, 11].map((baseOffset) => sparseBatch(['a'.repeat(50)], { baseOffset, partitionLeaderEpoch: 0 }));
  logOn(1).append(Chunks.of(...gapBatches(10), ...batches), { origin: 'replication', leaderEpoch: 0, wallNow: 0 });
  expect(await waiting).toEqual(['10']);
});

test.each([
  { name: 'a gap batch', batches: gapBatches(100), expected: ['marker 99'] },
  { name: 'a sparse batch', batches: [sparseBatch({ 0: 'a', 99: 'b' })], expected: ['0,99'] },
])('a read from a tiered follower does not continue from $name into a hole', async ({ batches, expected }) => {
  await append([...batches, sparseBatch(['lost']), sparseBatch(['c'])]);
  const log = logOn(2);
  await until(() => log.highWatermark === 102, 'the high watermark to propagate');
  cluster.disconnect(2, 1);
  log.reconfigure({ ...log.config, remoteStorageEnable: true });
  addHole(log, { from: 100, to: 101 });
  expect(await read(1, oneBatch, 2)).toEqual(expected);
  expect((await fetch(cluster.broker(2), { topicId, offset: 100 })).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect(await read(101, oneBatch, 2)).toEqual(['101']);
});
