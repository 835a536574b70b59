/** Applies single fetch responses to a real log, and checks which records it keeps. */
import { Chunks, must } from '@tidelog/base';
import { addHole } from '@tidelog/log/testing';
import { initialRemotePointer } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, test, vi } from 'vitest';
import { batchOf, valuesIn } from '../testing/records.ts';
import { VirtualBroker } from '../testing/virtual-broker.ts';
import { FollowedPartition } from './core/followed-partition.ts';
import { applyFetched, fetchOffsetOf, wholeBatches, type ApplyContext, type Fetched } from './follower-append.ts';
import type { RemoteTier } from './remote-tier.ts';

const { NONE, OFFSET_OUT_OF_RANGE, OFFSET_MOVED_TO_TIERED_STORAGE, NOT_LEADER_OR_FOLLOWER } = ErrorCode;
const earliestTimestamp = -2;
const emptyResponse = {
  errorCode: NONE,
  highWatermark: 0,
  logStartOffset: 0,
  records: null,
  divergingEpoch: { epoch: -1, endOffset: -1 },
  compactionEnd: 0,
  reservedBytes: 0,
};
const recordsAt = (baseOffset: number, partitionLeaderEpoch = 1) => ({
  records: batchOf(['x', 'y'], { baseOffset, partitionLeaderEpoch }),
});
const divergedAt = (endOffset: number) => ({ divergingEpoch: { epoch: 0, endOffset } });
const compacted = { config: { cleanupPolicy: ['compact'] }, highWatermark: 3 };

/** Returns a follower in leader epoch 1. By default, it has the uncommitted offsets 0-2 from epoch 0. */
async function setUp({ count = 3, epoch = 0, highWatermark = 0, isTransactional = false, config = {} } = {}) {
  const virtual = await VirtualBroker.start();
  const replica = await virtual.createTopic('t');
  await virtual.elect(replica, 2, [1, 2]);
  const log = must(replica.log);
  log.reconfigure({ ...log.config, ...config });
  for (let baseOffset = 0; baseOffset < count; baseOffset++) {
    const producer = isTransactional && { isTransactional, producerId: 7, producerEpoch: 0, baseSequence: baseOffset };
    const batch = batchOf(['a'], { baseOffset, partitionLeaderEpoch: epoch, ...producer });
    log.append(batch, { origin: 'replication', leaderEpoch: 1, wallNow: 0 });
  }
  await log.flush();
  log.updateHighWatermark(highWatermark);
  const followed = new FollowedPartition(replica);
  const fetchOffset = (): number => {
    followed.sentOffset = log.logEndOffset;
    followed.sentLogStartOffset = log.logStartOffset;
    return fetchOffsetOf(followed);
  };
  /** Returns the kind of the result, and the log's start and end offsets afterward. */
  const apply = async (fields: Partial<Fetched>, context: Partial<ApplyContext> = {}): Promise<string> => {
    fetchOffset();
    const data = { ...emptyResponse, ...fields } as Fetched;
    const result = applyFetched(followed, data, { wallNow: 0, sendToLeader: () => expect.unreachable(), ...context });
    await Promise.all([virtual.settle(), 'done' in result && result.done]);
    return `${result.kind} ${log.logStartOffset}-${log.logEndOffset}`;
  };
  return { replica, log, followed, fetchOffset, apply };
}

/** Returns a leader that responds to ListOffsets, which must name the follower's leader epoch. */
function leaderWith(start: number, end: number, errorCode: number = NONE): Partial<ApplyContext> {
  return {
    sendToLeader: ({ request }) => {
      const { timestamp, currentLeaderEpoch } = must(request.topics[0]?.partitions[0]);
      expect(currentLeaderEpoch).toBe(1);
      const offset = timestamp === earliestTimestamp ? start : end;
      return Promise.resolve({ topics: [{ partitions: [{ errorCode, offset }] }] } as never);
    },
  };
}

type Follower = Parameters<typeof setUp>[0];

test.each<[string, Follower, Partial<Fetched>, string]>([
  ['the next records', {}, recordsAt(3), 'appended 0-5'],
  ['records that the log has', {}, recordsAt(2), 'failed 0-3'],
  ['records of a later leader epoch', {}, recordsAt(3, 2), 'appended 0-3'],
  ['an error', {}, { ...recordsAt(3), errorCode: NOT_LEADER_OR_FOLLOWER }, 'failed 0-3'],
  ['a diverging epoch', {}, divergedAt(1), 'repairing 0-1'],
  ["a divergence at the leader's start", {}, { ...divergedAt(1), logStartOffset: 1 }, 'repairing 1-1'],
  ['the same at the high watermark', { highWatermark: 1 }, { ...divergedAt(1), logStartOffset: 1 }, 'repairing 0-1'],
  ['a divergence in compacted records', compacted, divergedAt(1), 'refetching 0-0'],
  ['the same from a leader with a hole', compacted, { ...divergedAt(1), hasLostSegment: true }, 'failed 0-3'],
  ['a gap that may hide a tombstone', {}, { ...recordsAt(5), logStartOffset: 1 }, 'refetching 1-1'],
  ['a gap without tombstones', {}, { ...recordsAt(5), hasAllTombstones: true, compactionEnd: 3 }, 'appended 0-7'],
  ['a gap for an empty log', { count: 0 }, recordsAt(5), 'appended 0-7'],
  ['a start after uncommitted records', {}, { logStartOffset: 3 }, 'repairing 3-3'],
  ['a start after records of this leader', { epoch: 1 }, { logStartOffset: 3, highWatermark: 3 }, 'idle 3-3'],
  ['a start after committed records', { highWatermark: 3 }, { ...recordsAt(3), logStartOffset: 3 }, 'appended 3-5'],
  ['a start within a transaction', { highWatermark: 3, isTransactional: true }, { logStartOffset: 3 }, 'repairing 3-3'],
  ['a start within a different batch', { highWatermark: 3 }, { ...recordsAt(2), logStartOffset: 3 }, 'repairing 3-3'],
])(
  'a follower keeps only records that match the leader after a response with %s',
  async (_, follower, response, expected) => {
    const { log, apply } = await setUp(follower);
    expect([await apply(response), log.corruption]).toEqual([expected, undefined]);
  },
);

test.each<[string, Follower, Partial<Fetched>]>([
  ["a divergence at the leader's start", {}, { ...divergedAt(1), logStartOffset: 1 }],
  ['a divergence in compacted records', compacted, divergedAt(1)],
  ['a start after uncommitted records', {}, { logStartOffset: 3 }],
])('a replica that no longer follows the leader keeps its log after %s', async (_, follower, response) => {
  const { followed, apply } = await setUp(follower);
  followed.removed = true;
  expect(await apply(response)).toMatch(/ 0-3$/);
});

test('a follower does not acknowledge a record before it is written', async () => {
  const { log, fetchOffset } = await setUp();
  log.append(recordsAt(3).records, { origin: 'replication', leaderEpoch: 1, wallNow: 0 });
  expect([log.nextOffset, fetchOffset()]).toEqual([5, 3]);
});

test('a follower with a full disk appends nothing, but adopts the high watermark', async () => {
  const { replica, log, apply } = await setUp();
  vi.spyOn(replica, 'hasDiskSpace', 'get').mockReturnValue(false);
  expect([await apply({ ...recordsAt(3), highWatermark: 2 }), log.highWatermark]).toEqual(['diskFull 0-3', 2]);
});

describe('OFFSET_OUT_OF_RANGE', () => {
  const outOfRange = { errorCode: OFFSET_OUT_OF_RANGE };

  test.each<[number, number, string, Follower]>([
    [0, 2, '0-2', {}],
    [0, 2, '0-0', compacted],
    [5, 9, '5-5', {}],
    [0, 9, '0-3', {}],
  ])('from a leader with %i-%i leaves %s (%j)', async (start, end, expected, follower) => {
    const { apply } = await setUp(follower);
    expect(await apply(outOfRange, leaderWith(start, end))).toBe(`repairing ${expected}`);
  });

  test('truncates nothing if ListOffsets fails', async () => {
    const { log, apply } = await setUp();
    await expect(apply(outOfRange, leaderWith(0, 0, NOT_LEADER_OR_FOLLOWER))).rejects.toThrow('NOT_LEADER_OR_FOLLOWER');
    expect(log.logEndOffset).toBe(3);
  });
});

describe('a full copy', () => {
  test.each<[string, Partial<Fetched>, string]>([
    ['continues below the high watermark', { ...recordsAt(2), highWatermark: 5 }, 'appended 0-11'],
    ['continues in an earlier epoch', recordsAt(2, 0), 'appended 0-11'],
    ['ends when it has caught up', recordsAt(2), 'refetching 0-0'],
    ['ends with a truncation', divergedAt(2), 'refetching 0-0'],
  ])('accepts gaps, and %s', async (_, response, expected) => {
    const { apply } = await setUp({ count: 0 });
    await apply(recordsAt(0, 0));
    await apply(response);
    expect(await apply(recordsAt(9))).toBe(expected);
  });

  test('does not start from an empty log that still needs a transaction marker', async () => {
    const { log, apply } = await setUp({ highWatermark: 3, isTransactional: true });
    log.incrementLogStartOffset(3, 'retention');
    expect(await apply(recordsAt(5))).toBe('refetching 0-0');
  });

  test.each([
    [{}, true],
    [compacted.config, false],
    [{ remoteStorageEnable: true }, false],
  ])('of a log with %j keeps the old files, which may be the only copy: %s', async (config, setsAside) => {
    const { log, apply } = await setUp({ config });
    const restart = vi.spyOn(log, 'truncateFullyAndStartAt');
    await apply(recordsAt(5));
    expect(restart.mock.calls).toMatchObject([[0, { setsAside }]]);
  });
});

describe("the leader's compaction end", () => {
  const afterGap = { ...recordsAt(5), hasAllTombstones: true, compactionEnd: 9 };

  test('is stored before the records after a gap', async () => {
    const { log, fetchOffset, apply } = await setUp();
    vi.spyOn(log, 'raiseCompactionEnd').mockRejectedValueOnce(new Error('EIO'));
    await expect(apply(afterGap)).rejects.toThrow('EIO');
    expect([await apply(afterGap), log.compactionEnd]).toEqual(['deferred 0-3', 9]);
    expect([await apply(afterGap), fetchOffset()]).toEqual(['appended 0-7', 7]);
  });

  test('makes a log that has not reached it start over once the next leader can serve it', async () => {
    const { log, fetchOffset, apply } = await setUp();
    await log.raiseCompactionEnd(9);
    expect(fetchOffset()).toBe(0);
    expect(await apply({ errorCode: NOT_LEADER_OR_FOLLOWER })).toBe('failed 0-3');
    expect(await apply({ ...divergedAt(1), hasLostSegment: true })).toBe('failed 0-3');
    expect(await apply({})).toBe('refetching 0-0');
  });
});

test('a corrupt log with a hole acknowledges nothing, and is not truncated', async () => {
  const { log, fetchOffset, apply } = await setUp();
  addHole(log, { from: 1, to: 2 });
  expect(fetchOffset()).toBe(3);
  log.losses.markCorrupt();
  expect(fetchOffset()).toBe(0);
  expect(await apply({ errorCode: NOT_LEADER_OR_FOLLOWER })).toBe('failed 0-3');
  expect(await apply(divergedAt(1))).toBe('replaceable 0-3');
});

test('an unconfirmed last batch is not acknowledged, but fetched again', async () => {
  const { log, fetchOffset, apply } = await setUp();
  vi.spyOn(log.losses, 'list').mockReturnValue([{ kind: 'lastBatch', from: 2, to: 3 }]);
  expect([fetchOffset(), await apply({})]).toEqual([2, 'repairing 0-2']);
});

describe('a tiered follower', () => {
  const moved = OFFSET_MOVED_TO_TIERED_STORAGE;

  test.each([
    { name: 'needs uploaded records', count: 3, errorCode: moved, restarts: true },
    { name: 'has all uploaded records', count: 5, errorCode: moved, restarts: false },
    { name: 'finds no uploaded records', count: 3, errorCode: moved, startOffset: 5, restarts: false },
    { name: 'can continue', count: 3, restarts: false },
    { name: 'is empty', count: 0, restarts: true },
    { name: 'has no leader', count: 0, errorCode: NOT_LEADER_OR_FOLLOWER, restarts: false },
    { name: 'must keep the whole log', count: 0, keepsWholeLog: true, restarts: false },
    { name: 'cannot reach the bucket', count: 0, failures: 8, restarts: false },
  ])('that $name restarts at the remote end: $restarts', async (row) => {
    const { count, errorCode = NONE, startOffset = 0, keepsWholeLog = false, failures = 0 } = row;
    const { log, followed, apply } = await setUp({ count, config: { remoteStorageEnable: true, keepsWholeLog } });
    log.tier.setRemote({ ...initialRemotePointer, manifest: 'm', startOffset, endOffset: 5 });
    followed.failures = failures;
    const tier: Partial<RemoteTier> = { restartAtRemoteEnd: () => Promise.resolve(true) };
    expect((await apply({ errorCode }, { tier: tier as RemoteTier })).startsWith('repairing')).toBe(row.restarts);
  });

  test('cancels its restart at the remote end once it no longer follows that leader', async () => {
    const { followed, log, apply } = await setUp({ config: { remoteStorageEnable: true } });
    log.tier.setRemote({ ...initialRemotePointer, manifest: 'm', endOffset: 5 });
    const restartAtRemoteEnd = vi.fn<RemoteTier['restartAtRemoteEnd']>(() => Promise.resolve(true));
    const tier: Partial<RemoteTier> = { restartAtRemoteEnd };
    await apply({ errorCode: OFFSET_MOVED_TO_TIERED_STORAGE }, { tier: tier as RemoteTier });
    const [, , isCanceled] = must(restartAtRemoteEnd.mock.lastCall);
    expect(isCanceled()).toBe(false);
    followed.removed = true;
    expect(isCanceled()).toBe(true);
  });

  test.each([
    { count: 3, isTransactional: false, endOffset: 4, expected: 'appended' },
    { count: 4, isTransactional: false, endOffset: 4, expected: 'refetching' },
    { count: 3, isTransactional: true, endOffset: 3, expected: 'appended' },
    { count: 3, isTransactional: true, endOffset: 4, expected: 'refetching' },
  ])(
    'whose disk starts at 3 skips a gap only if a new copy would gain nothing: %j',
    async ({ endOffset, expected, ...follower }) => {
      const { log, apply } = await setUp({ ...follower, config: { remoteStorageEnable: true } });
      log.tier.setRemote({ ...initialRemotePointer, manifest: 'm', endOffset });
      vi.spyOn(log, 'localLogStartOffset', 'get').mockReturnValue(3);
      expect(await apply({ ...recordsAt(6), compactionEnd: endOffset })).toContain(expected);
    },
  );
});

test('a partial or zeroed batch at the end of a response is dropped', () => {
  const { records } = recordsAt(0);
  for (const rest of [records.slice(0, records.byteLength - 1), Chunks.of(Buffer.alloc(100))]) {
    const whole = must(wholeBatches(Chunks.join([records, rest]), 0).records);
    expect([valuesIn(whole), whole.byteLength]).toEqual([['0:x', '1:y'], records.byteLength]);
    expect(wholeBatches(rest, 0).records).toBeUndefined();
  }
});
