import { Chunks, must } from '@tidelog/base';
import { batchesOf, buildEndTxnMarker, DeleteRecords } from '@tidelog/protocol';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { until } from '../testing/client.ts';
import { batchOf } from '../testing/records.ts';
import { ShareBroker, type TestQueue } from '../testing/share-broker.ts';
import { acknowledgement, summaryOf, type ShareFetchResponse } from '../testing/share-member.ts';

let broker: ShareBroker;
beforeAll(async () => void (broker = await ShareBroker.start()));
afterEach(() => broker.disconnectAll());
afterAll(() => broker.stop());

const dayMs = 86_400_000;

function baseOffsetsIn({ responses }: ShareFetchResponse): number[] {
  return [...batchesOf(responses[0]?.partitions[0]?.records ?? Chunks.empty)].map(({ header }) => header.baseOffset);
}

/** Fails if the fetch completes before the event, and returns its result. The clock does not reach its max wait. */
async function wokenBy(fetch: Promise<string>, event: () => unknown): Promise<string> {
  expect(await Promise.race([fetch, broker.time.settle().then(() => 'parked')])).toBe('parked');
  await event();
  return fetch;
}

describe('acquisition', () => {
  test('members of a group get different records, with only the batches that contain them', async () => {
    const queue = await broker.createQueue();
    for (let batch = 0; batch < 3; batch++) await queue.add(10);
    const first = await queue.member('a').send({ maxRecords: 15 });
    expect([summaryOf(first), baseOffsetsIn(first), first.acquisitionLockTimeoutMs]).toEqual([
      '0-14#1',
      [0, 10],
      30_000,
    ]);
    const second = await queue.member('b').send({ maxRecords: 2, shareAcquireMode: 0 });
    expect([summaryOf(second), baseOffsetsIn(second)]).toEqual(['15-19#1', [10]]);
  });

  test('an acknowledgement in a ShareFetch is persisted before the response', async () => {
    const queue = await broker.createQueue();
    await queue.add(4);
    const member = queue.member('a');
    await member.fetch({ maxRecords: 2 });
    expect(await member.fetch({ acknowledge: [acknowledgement('ACCEPT', 0, 1)] })).toBe('2-3#1');
    expect(await queue.persisted()).toMatchObject({ startOffset: 2, stateBatches: [] });
  });

  test('one response combines released records from distant batches', async () => {
    const queue = await broker.createQueue();
    for (let batch = 0; batch < 5; batch++) await queue.add(10);
    const member = queue.member('a');
    await member.fetch();
    await member.acknowledge(
      acknowledgement('RELEASE', 3),
      acknowledgement('RELEASE', 7),
      acknowledgement('RELEASE', 45),
    );
    const response = await member.send({ maxRecords: 3 });
    expect([summaryOf(response), baseOffsetsIn(response)]).toEqual(['3-3#2 7-7#2 45-45#2', [0, 40]]);
  });

  test('KAFKA-19823: a fetch with fewer MaxBytes than partitions makes progress on all of them', async () => {
    const queue = await broker.createQueue({ partitions: 3 });
    for (let partition = 0; partition < 3; partition++) await queue.add(partition + 1, { partition });
    const member = queue.member('a');
    const results: string[] = [];
    for (let round = 0; round < 3; round++) results.push(await member.fetch({ maxBytes: 2 }));
    expect(results.toSorted()).toEqual(['0-0#1', '0-1#1', '0-2#1']);
  });

  test('a partition with a backlog does not starve another if fetches alternate with acknowledgements', async () => {
    const queue = await broker.createQueue({ partitions: 2 });
    for (let partition = 0; partition < 2; partition++) await queue.add(10, { partition });
    const member = queue.member('a');
    const served: (number | undefined)[] = [];
    for (let round = 0; round < 6; round++) {
      served.push((await member.send({ maxRecords: 1 })).responses[0]?.partitions[0]?.partitionIndex);
      await member.acknowledge();
    }
    expect(new Set(served.slice(-2))).toEqual(new Set([0, 1]));
  });

  test('a fetch acquires nothing until MinBytes are available or its max wait time has passed', async () => {
    const queue = await broker.createQueue();
    const member = queue.member('a');
    await queue.add(1);
    await member.fetch();
    await queue.add(1);
    const large = [{ value: Buffer.alloc(100_000) }];
    expect(await wokenBy(member.fetch({ minBytes: 10_000 }), () => queue.add(large))).toBe('1-2#1');
    await queue.add(1);
    expect(await wokenBy(member.fetch({ minBytes: 500_000, maxWaitMs: 500 }), () => broker.time.jump(500))).toBe(
      '3-3#1',
    );
  });

  test('a consumer above its byte rate quota is throttled, but can still acknowledge', async () => {
    const queue = await broker.createQueue();
    const entity = [{ entityType: 'client-id', entityName: 'greedy' }];
    broker.standalone.commit({ type: 'clientQuota', entity, key: 'consumer_byte_rate', value: 1000, remove: false });
    for (let batch = 0; batch < 2; batch++) await queue.add([{ value: Buffer.alloc(50_000) }]);
    const member = queue.member('a');
    const throttled: number[] = [];
    Object.assign(member.context, { clientId: 'greedy', throttle: (ms: number) => throttled.push(ms) });
    expect(await member.fetch()).toBe('0-0#1');
    expect(await member.fetch({ acknowledge: [acknowledgement('ACCEPT', 0)] })).toBe('');
    expect(throttled.map((ms) => ms > 0)).toEqual([true, true]);
    expect(queue.stats).toMatchObject({ startOffset: 1, acquired: 0 });
  });
});

describe('share.auto.offset.reset', () => {
  test.each([
    ['earliest', '0-2#1', 0],
    ['by_duration:PT1H', '1-2#1', 1],
    ['latest', '2-2#1', 2],
  ])('%s is applied once and persisted', async (reset, expected, startOffset) => {
    const queue = await broker.createQueue({ startOffset: -1, group: { 'share.auto.offset.reset': reset } });
    await queue.add([{ timestamp: broker.time.clock.wall() - dayMs }, {}]);
    await queue.member('a').fetch({ maxRecords: 0 });
    await until(() => queue.stats !== undefined, 'the state');
    await queue.add(1);
    expect(await queue.member('b').fetch()).toBe(expected);
    expect((await queue.persisted()).startOffset).toBe(startOffset);
  });

  test('by_duration is not applied while the log has lost a segment that another replica may have', async () => {
    const group = { 'share.auto.offset.reset': 'by_duration:PT1H' };
    const queue = await broker.createQueue({ startOffset: -1, group });
    await queue.add([{ timestamp: broker.time.clock.wall() - dayMs }, {}]);
    using _loss = vi.spyOn(queue.replica, 'recoverableLoss', 'get').mockReturnValue({ from: 0, to: 1 });
    using lookups = vi.spyOn(must(queue.replica.log), 'offsetForTimestamp');
    await queue.member('a').fetch({ maxRecords: 0 });
    await broker.time.settle();
    expect(lookups).not.toHaveBeenCalled();
  });
});

describe('a parked fetch is woken', () => {
  async function withLockedRecords(count: number, group = {}) {
    const queue = await broker.createQueue({ group });
    await queue.add(count);
    const holder = queue.member('holder');
    await holder.fetch();
    return { queue, holder, parked: queue.member('parked').fetch() };
  }

  test('by new records', async () => {
    const { queue, parked } = await withLockedRecords(1);
    expect(await wokenBy(parked, () => queue.add(1))).toBe('1-1#1');
  });

  test('by a release', async () => {
    const { holder, parked } = await withLockedRecords(1);
    expect(await wokenBy(parked, () => holder.acknowledge(acknowledgement('RELEASE', 0)))).toBe('0-0#2');
  });

  test('by an expired lock, which a renewal postpones', async () => {
    const { holder, parked } = await withLockedRecords(2);
    broker.time.jump(20_000);
    expect(await holder.acknowledge(acknowledgement('RENEW', 0))).toBe('NONE');
    expect(await wokenBy(parked, () => broker.time.jump(10_000))).toBe('1-1#2');
    expect(await holder.acknowledge(acknowledgement('ACCEPT', 0))).toBe('NONE');
  });

  test('by an acknowledgement that frees a lock (KAFKA-19227)', async () => {
    const { holder, parked } = await withLockedRecords(150, { 'share.partition.max.record.locks': 100 });
    expect(await wokenBy(parked, () => holder.acknowledge(acknowledgement('ACCEPT', 50, 59)))).toBe('100-109#1');
  });

  test('by a higher lock limit', async () => {
    const { queue, parked } = await withLockedRecords(150, { 'share.partition.max.record.locks': 100 });
    const raise = (): void => broker.configure('GROUP', queue.name, { 'share.partition.max.record.locks': 120 });
    expect(await wokenBy(parked, raise)).toBe('100-119#1');
  });

  test('by the end of a backoff', async () => {
    const { holder, parked } = await withLockedRecords(1, { 'share.retry.backoff.ms': 500 });
    await holder.acknowledge(acknowledgement('RELEASE', 0));
    expect(await wokenBy(parked, () => broker.time.jump(600))).toBe('0-0#2');
  });

  test('by the next request of its session', async () => {
    const { holder } = await withLockedRecords(1);
    expect(await wokenBy(holder.fetch(), () => holder.acknowledge(acknowledgement('ACCEPT', 0)))).toBe('');
  });

  test('when another fetch has finished reading from disk', async () => {
    const queue = await broker.createQueue();
    await queue.add(4);
    const { replica } = queue;
    const read = replica.read.bind(replica);
    let reads = 0;
    replica.read = (options) => (reads++, broker.time.settle().then(() => read(options)));
    const fetches = ['a', 'b'].map((id) => queue.member(id).fetch({ maxRecords: 2 }));
    expect([await Promise.all(fetches), reads]).toEqual([['0-1#1', '2-3#1'], 2]);
  });

  test('when records that were missing have arrived from remote storage', async () => {
    const queue = await broker.createQueue();
    await queue.add(1);
    const { remoteReads } = broker.standalone.broker;
    const miss = { kind: 'data', records: Chunks.empty, firstOffset: 0, logStartOffset: 0, fromMemory: false } as const;
    const read = vi.spyOn(remoteReads, 'read').mockReturnValueOnce(miss);
    const parked = queue.member('a').fetch();
    await until(() => read.mock.calls.length > 0, 'the first read');
    expect(await wokenBy(parked, () => read.mock.calls[0]?.[2].wake())).toBe('0-0#1');
    read.mockRestore();
  });

  test('KAFKA-19567: by the loss of leadership, with the new leader as a hint', async () => {
    const { queue, holder } = await withLockedRecords(1);
    const parked = holder.send();
    const { topicId } = queue;
    broker.standalone.commit({
      type: 'partitionChange',
      topicId,
      partitionId: 0,
      replicas: [1, 2],
      isr: [2],
      leader: 2,
    });
    const response = await parked;
    expect(summaryOf(response)).toBe('NOT_LEADER_OR_FOLLOWER');
    expect(response.responses[0]?.partitions[0]?.currentLeader).toEqual({ leaderId: 2, leaderEpoch: 1 });
    expect(await holder.acknowledge(acknowledgement('ACCEPT', 0))).toBe('NOT_LEADER_OR_FOLLOWER');
    expect(queue.stats).toBeUndefined();
  });

  test('KAFKA-20533: by the deletion of its topic, with UNKNOWN_TOPIC_ID', async () => {
    const { queue, holder, parked } = await withLockedRecords(1);
    const remove = (): unknown => broker.standalone.commit({ type: 'removeTopic', topicId: queue.topicId });
    expect(await wokenBy(parked, remove)).toBe('UNKNOWN_TOPIC_ID');
    expect(await holder.acknowledge(acknowledgement('ACCEPT', 0))).toBe('UNKNOWN_TOPIC_ID');
    expect(queue.stats).toBeUndefined();
  });
});

describe('a fetch that is reading from disk acquires nothing after the next request of its session', () => {
  /** The member holds offset 1. Its next fetch reads offsets 0 and 1, which takes until `finishRead` is called. */
  async function withSlowFetch() {
    const queue = await broker.createQueue();
    await queue.add(2);
    const member = queue.member('a');
    await member.fetch();
    await member.acknowledge(acknowledgement('RELEASE', 0));
    const { replica } = queue;
    const read = replica.read.bind(replica);
    const disk = Promise.withResolvers<void>();
    const slowRead = vi.spyOn(replica, 'read').mockImplementationOnce((one) => disk.promise.then(() => read(one)));
    const fetch = member.fetch();
    await until(() => slowRead.mock.calls.length > 0, 'the read');
    return { queue, member, fetch, finishRead: disk.resolve };
  }

  test('if that request releases a record', async () => {
    const { member, fetch, finishRead } = await withSlowFetch();
    expect(await member.acknowledge(acknowledgement('RELEASE', 1))).toBe('NONE');
    finishRead();
    expect(await fetch).toBe('');
    expect(await member.fetch()).toBe('0-1#2');
  });

  test('if that request is rejected because a lock has expired', async () => {
    const { member, fetch, finishRead } = await withSlowFetch();
    broker.time.jump(30_000);
    expect(await member.acknowledge(acknowledgement('ACCEPT', 1))).toBe('INVALID_RECORD_STATE');
    finishRead();
    expect(await fetch).toBe('');
    expect(await member.fetch()).toBe('0-1#2');
  });

  test('if that request removes the partition from the session', async () => {
    const { queue, member, fetch, finishRead } = await withSlowFetch();
    await member.poll({ topics: [], forgottenTopicsData: [{ topicId: queue.topicId, partitions: [0] }] });
    finishRead();
    expect(await fetch).toBe('');
    expect(await queue.member('b').fetch()).toBe('0-0#2');
  });
});

test('the waiting records of all share-partitions are limited by max.share.waiting.records', async () => {
  const group = { 'share.retry.backoff.ms': 60_000 };
  const queues = [await broker.createQueue({ group }), await broker.createQueue({ group })];
  const remove = ({ topicId }: TestQueue): unknown => broker.standalone.commit({ type: 'removeTopic', topicId });
  for (const queue of queues) {
    const member = queue.member('a');
    for (let first = 0; queue.stats?.isReadAheadStopped !== true; first += 1000) {
      await queue.add(1000);
      await member.fetch({ maxRecords: 1000 });
      await member.acknowledge(acknowledgement('RELEASE', first, first + 999));
      await broker.time.settle();
    }
  }
  expect(queues.map(({ stats }) => stats?.waiting)).toEqual([10_000, 1000]);
  remove(queues[0] as TestQueue);
  await until(() => queues[1]?.stats?.isReadAheadStopped === false, 'read-ahead to resume');
  remove(queues[1] as TestQueue);
});

describe('records that are never delivered', () => {
  async function appendTransactional(
    queue: TestQueue,
    producerId: number,
    end?: { committed: boolean },
  ): Promise<void> {
    const producer = { producerId, producerEpoch: 0 };
    const records =
      end === undefined
        ? batchOf(['x', 'y'], { ...producer, isTransactional: true, baseSequence: 0 })
        : Chunks.of(buildEndTxnMarker({ ...producer, ...end, coordinatorEpoch: 0, timestamp: 0 }));
    const append = { topic: queue.name, partition: 0, records, timeoutMs: 5000 };
    expect(await broker.standalone.broker.replicas.appendAndCommit(append).committed).toBe(0);
  }

  test('read_committed skips aborted records and markers, and counts them as finished', async () => {
    const queue = await broker.createQueue({ group: { 'share.isolation.level': 'read_committed' } });
    Object.assign(broker.standalone.store.producerRules, { transactionVerification: false });
    await appendTransactional(queue, 1);
    await appendTransactional(queue, 2);
    await appendTransactional(queue, 1, { committed: false });
    const member = queue.member('a');
    expect(await wokenBy(member.fetch(), () => appendTransactional(queue, 2, { committed: true }))).toBe('2-3#1');
    await member.acknowledge(acknowledgement('ACCEPT', 2, 3));
    await member.poll();
    await until(() => queue.stats?.startOffset === 6, 'the markers to be archived');
  });

  test('deleted records are archived, and their acknowledgements are ignored', async () => {
    const queue = await broker.createQueue();
    await queue.add(10);
    const member = queue.member('a');
    await member.fetch({ maxRecords: 2 });
    const topics = [{ name: queue.name, partitions: [{ partitionIndex: 0, offset: 6 }] }];
    await broker.standalone.request(DeleteRecords, { topics, timeoutMs: 5000 });
    expect(await member.fetch({ acknowledge: [acknowledgement('RELEASE', 0, 1)] })).toBe('6-9#1');
    expect(queue.stats).toMatchObject({ startOffset: 6, acquired: 4 });
  });
});
