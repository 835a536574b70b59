/** Which records each kind of reader may see. */
import { Chunks, must } from '@tidelog/base';
import { addHole } from '@tidelog/log/testing';
import { batchesOf, buildEndTxnMarker, errorName, Fetch, ListOffsets } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ShareLog } from '../share/share-log.ts';
import { batchOf } from '../testing/records.ts';
import { VirtualBroker } from '../testing/virtual-broker.ts';

const readCommitted = { isolationLevel: 1 };
const follower = { replicaId: 2 };

/** Offset 0 is aborted by the marker at 1, 2 is plain, 3 is in an open transaction, and broker 2 lacks 4. */
async function setUp() {
  const virtual = await VirtualBroker.start();
  const { standalone } = virtual;
  const replica = await virtual.createTopic('t');
  const log = must(replica.log);
  const producer = { producerId: 7, producerEpoch: 0, isTransactional: true };
  const append = (records: Chunks) =>
    replica.append(records, {
      acks: 1,
      origin: 'coordinator',
      verificationGuard: log.startVerification({ ...producer, baseSequence: -1, supportsEpochBump: false }),
    });
  append(batchOf(['aborted'], producer));
  append(Chunks.of(buildEndTxnMarker({ ...producer, coordinatorEpoch: 0, committed: false, timestamp: 0 })));
  append(batchOf(['plain']));
  append(batchOf(['open'], producer));
  await virtual.settle();
  await virtual.elect(replica, 1, [1, 2]);
  await virtual.append(replica, 'uncommitted');
  const fetch = async ({
    replicaId = -1,
    isolationLevel = 0,
    apiVersion = 12,
    fetchOffset = 0,
    lastFetchedEpoch = -1,
  }) => {
    const topics = [
      { topic: 't', partitions: [{ partition: 0, fetchOffset, lastFetchedEpoch, partitionMaxBytes: 1000 }] },
    ];
    const request = { replicaId, isolationLevel, maxWaitMs: 0, minBytes: 0, topics, forgottenTopicsData: [] };
    const { responses } = await standalone.request(Fetch, request, { apiVersion });
    const result = must(responses[0]?.partitions[0]);
    const offsets = Array.from(batchesOf(result.records ?? Chunks.empty), ({ header }) => header.baseOffset);
    return { ...result, error: errorName(result.errorCode), offsets };
  };
  return { virtual, replica, log, fetch };
}

test.each([
  ['a read_committed consumer', readCommitted, 3],
  ['a consumer', {}, 4],
  ['a follower', follower, 5],
])('%s (%j) fetches and lists the offsets below %i', async (_, reader, end) => {
  const { virtual, fetch } = await setUp();
  expect(await fetch(reader)).toMatchObject({
    offsets: [0, 1, 2, 3, 4].slice(0, end),
    lastStableOffset: 3,
    highWatermark: 4,
  });
  const latest = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: -1 }] }];
  const { topics } = await virtual.standalone.request(ListOffsets, {
    replicaId: -1,
    isolationLevel: 0,
    ...reader,
    topics: latest,
  });
  expect(topics[0]?.partitions[0]?.offset).toBe(end);
});

test.each([
  [readCommitted, [{ producerId: 7, firstOffset: 0 }]],
  [{ ...readCommitted, fetchOffset: 2 }, []],
  [{ ...readCommitted, fetchOffset: 3 }, []],
  [{}, null],
])('a fetch with %j lists the aborted transactions %j', async (request, expected) => {
  const { fetch } = await setUp();
  expect((await fetch(request)).abortedTransactions).toEqual(expected);
});

test.each([
  [true, [2]],
  [false, [0, 2, 3]],
])('a share group with readCommitted=%s can acquire the offsets %j', async (isReadCommitted, expected) => {
  const { virtual, replica } = await setUp();
  const { replicas, remoteReads } = virtual.broker;
  const deps = { world: virtual.world, replicas, remoteReads };
  const { batches } = await new ShareLog(deps, replica, () => undefined).read(0, 1000, {
    readCommitted: isReadCommitted,
  });
  expect(batches.filter(({ isVisible }) => isVisible).map(({ firstOffset }) => firstOffset)).toEqual(expected);
});

test.each([
  ['matches the log', {}, { error: 'NONE' }, 5],
  ['has diverged', { lastFetchedEpoch: 0 }, { divergingEpoch: { epoch: 0, endOffset: 4 } }, 4],
  ['has a future epoch', { lastFetchedEpoch: 9 }, { error: 'OFFSET_OUT_OF_RANGE' }, 4],
  ['is beyond the log end', { fetchOffset: 6, lastFetchedEpoch: -1 }, { error: 'OFFSET_OUT_OF_RANGE' }, 4],
  ['is not from a replica', { replicaId: 0 }, { error: 'NOT_LEADER_OR_FOLLOWER' }, 4],
])(
  "only a valid position commits records: a follower's fetch that %s",
  async (_, position, expected, highWatermark) => {
    const { replica, fetch } = await setUp();
    expect(await fetch({ ...follower, fetchOffset: 5, lastFetchedEpoch: 1, ...position })).toMatchObject(expected);
    expect(replica.highWatermark).toBe(highWatermark);
  },
);

test.each([
  [{}, [0, 1, 2, 3]],
  [{ apiVersion: 10 }, []],
  [follower, []],
])('a follower serves a fetch with %j the offsets %j', async (request, offsets) => {
  const { virtual, replica, fetch } = await setUp();
  await virtual.elect(replica, 2, [1, 2]);
  expect(await fetch(request)).toMatchObject({ offsets });
});

test('deleted records are not served', async () => {
  const { replica, fetch } = await setUp();
  replica.applyDeletion({ offset: 3, leaderEpoch: 1 });
  expect(await fetch({ ...follower, fetchOffset: 2 })).toMatchObject({
    error: 'OFFSET_OUT_OF_RANGE',
    logStartOffset: 3,
    offsets: [],
  });
});

test.each([
  ['no consumer skip it', 3, { fetchOffset: 2 }, { error: 'KAFKA_STORAGE_ERROR' }],
  ['no follower skip it', 3, { ...follower, fetchOffset: 2 }, { error: 'KAFKA_STORAGE_ERROR' }],
  ['a follower continue after it', 3, { ...follower, fetchOffset: 3, lastFetchedEpoch: 0 }, { offsets: [3, 4] }],
  ['a follower truncate above it', 3, { ...follower, fetchOffset: 5, lastFetchedEpoch: 0 }, { hasLostSegment: true }],
  [
    'no follower truncate at its end',
    4,
    { ...follower, fetchOffset: 5, lastFetchedEpoch: 0 },
    { error: 'KAFKA_STORAGE_ERROR' },
  ],
])('a leader with a hole that another replica may fill lets %s', async (_, to, request, expected) => {
  const { log, fetch } = await setUp();
  addHole(log, { from: 2, to });
  expect(await fetch(request)).toMatchObject(expected);
});
