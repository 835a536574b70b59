/** Changes a partition while a Fetch or ListOffsets request waits for the disk. */
import { must } from '@tidelog/base';
import { delayNext } from '@tidelog/base/testing';
import { ErrorCode, Fetch, ListOffsets } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { valuesIn } from '../testing/records.ts';
import { VirtualBroker } from '../testing/virtual-broker.ts';

async function setUp() {
  const virtual = await VirtualBroker.start();
  const replica = await virtual.createTopic('t');
  await virtual.append(replica, 'a');
  const fetch = (fields: { maxWaitMs?: number; minBytes?: number } = {}, replicas = [replica]) => {
    const partitions = [{ partition: 0, fetchOffset: 0, currentLeaderEpoch: 0, partitionMaxBytes: 1000 }];
    const topics = replicas.map(({ topicId }) => ({ topicId, partitions }));
    const request = { maxWaitMs: 0, minBytes: 1, topics, forgottenTopicsData: [], ...fields };
    return virtual.standalone.request(Fetch, request).then(({ responses }) => must(responses[0]?.partitions[0]));
  };
  return { virtual, replica, fetch };
}

test.each([
  ['a leader change', ErrorCode.FENCED_LEADER_EPOCH],
  ['a topic deletion', ErrorCode.UNKNOWN_TOPIC_ID],
])('a fetch discards the records that it read during %s', async (change, error) => {
  const { virtual, replica, fetch } = await setUp();
  const resume = delayNext(replica, 'read');
  const response = fetch();
  await (change === 'a leader change' ? virtual.elect(replica, 2) : virtual.deleteTopic(replica));
  resume();
  const { errorCode, records } = await response;
  expect([errorCode, valuesIn(records)]).toEqual([error, []]);
});

test('a fetch returns the high watermark from the start of its read', async () => {
  const { virtual, replica, fetch } = await setUp();
  const resume = delayNext(replica, 'read');
  const response = fetch();
  await virtual.append(replica, 'b');
  resume();
  expect((await response).highWatermark).toBe(1);
});

test('a waiting fetch notices the records that were appended while it read another partition', async () => {
  const { virtual, replica, fetch } = await setUp();
  const empty = await virtual.createTopic('empty');
  const resume = delayNext(replica, 'read');
  const values = fetch({ maxWaitMs: 60_000, minBytes: 100 }, [empty, replica]).then(({ records }) => valuesIn(records));
  await virtual.append(empty, 'b');
  resume();
  expect(await Promise.race([values, virtual.settle()])).toEqual(['0:b']);
});

test('a fetch that expires during its read does not start a second read', async () => {
  const { virtual, replica, fetch } = await setUp();
  const read = vi.spyOn(replica, 'read');
  const resume = delayNext(replica, 'read');
  const response = fetch({ maxWaitMs: 100 });
  await virtual.settle(200);
  resume();
  await response;
  expect(read).toHaveBeenCalledOnce();
});

test('ListOffsets discards an offset that it found during a leader change', async () => {
  const { virtual, replica } = await setUp();
  const resume = delayNext(must(replica.log), 'offsetForTimestamp');
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: 0 }] }];
  const response = virtual.standalone.request(ListOffsets, { replicaId: -1, isolationLevel: 0, topics });
  await virtual.settle();
  await virtual.elect(replica, 2);
  resume();
  expect((await response).topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

test.each(['the cache', 'the disk'])(
  'a woken fetch does not read again after it has begun its final read from %s',
  async (source) => {
    const { virtual, replica } = await setUp();
    const partitions = [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1000 }];
    const request = {
      maxWaitMs: 60_000,
      minBytes: 1,
      topics: [{ topicId: replica.topicId, partitions }],
      forgottenTopicsData: [],
    };
    // The connection closes in the same event loop iteration in which the append wakes the fetch.
    const onClose = (close: () => void): void =>
      void replica.watch({ onReplicaChanged: () => void (replica.highWatermark > 1 && close()) });
    void virtual.standalone.request(Fetch, request, { onClose });
    const read = vi.spyOn(replica, 'read');
    if (source === 'the disk') delayNext(replica, 'read');
    await virtual.append(replica, 'b');
    expect(read).toHaveBeenCalledOnce();
  },
);
