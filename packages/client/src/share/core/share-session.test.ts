import { Chunks, must, SeededRandom, type Uuid } from '@tidelog/base';
import { buildBatch, buildEndTxnMarker, ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { defaultBackoff } from '../../cluster/core/backoff.ts';
import { KafkaError } from '../../kafka-error.ts';
import { withoutZstd } from '../../testing/without-zstd.ts';
import { planFetches } from './fetch-quotas.ts';
import type { RecordLock } from './partition-locks.ts';
import { ShareSession, type SessionEffect, type ShareRequest, type ShareResponse } from './share-session.ts';

const topicId = 'topic-id' as Uuid;
const quota = { maxRecords: 10, mayWait: true };
const gap = 0;
const accept = 1;
const release = 2;
const renew = 4;

const batchOf = (...offsets: number[]): Buffer =>
  buildBatch({
    baseOffset: offsets[0],
    records: offsets.map((offset) => ({ offset, key: null, value: null, timestamp: 0 })),
  });

/** A session with partition 0 assigned, whose broker grants locks of 30 seconds. */
class Scenario {
  readonly session = new ShareSession({
    nodeId: 1,
    autoRenew: true,
    random: new SeededRandom(1),
    backoff: defaultBackoff,
  });
  readonly out: SessionEffect[] = [];

  constructor() {
    this.session.assign([{ topic: 't', topicId, partition: 0 }]);
  }

  respond(request: ShareRequest | undefined, fields: object = {}, now = 0): void {
    const fetched = must(request).fetch && { acknowledgeErrorCode: 0, records: null, acquiredRecords: [] };
    const partitions = [{ partitionIndex: 0, errorCode: 0, ...fetched, ...fields }];
    const response = { errorCode: 0, acquisitionLockTimeoutMs: 30_000, responses: [{ topicId, partitions }] };
    this.session.onResponse(must(request), response as unknown as ShareResponse, now, this.out);
  }

  acquire(batches: Buffer[], firstOffset: number, lastOffset: number): readonly RecordLock[] {
    const acquiredRecords = [{ firstOffset, lastOffset, deliveryCount: 1 }];
    this.respond(this.session.nextRequest(quota), { records: Chunks.of(Buffer.concat(batches)), acquiredRecords });
    return this.out.findLast((effect) => effect.kind === 'deliver')?.locks ?? [];
  }
}

function acknowledgementsOf(request: ShareRequest | undefined): number[][] {
  const batches = [...must(request).partitions.values()].flatMap((sent) => sent?.toBatches() ?? []);
  return batches.map((one) => [one.firstOffset, one.lastOffset, ...one.acknowledgeTypes]);
}

test('a fetch lists only the partitions that are new to the session or have acknowledgements', () => {
  const scenario = new Scenario();
  const { session } = scenario;
  const assign = (...all: number[]) => session.assign(all.map((partition) => ({ topic: 't', topicId, partition })));
  const fetch = (): number[] => {
    const request = must(session.nextRequest(quota));
    scenario.respond(request);
    return Array.from(request.partitions.keys(), ({ id }) => id.partition);
  };
  assign(0, 1);
  expect([fetch(), fetch()]).toEqual([[0, 1], []]);
  session.acknowledge(must(scenario.acquire([batchOf(0)], 0, 0)[0]), 'accept');
  assign(0, 1, 2);
  expect(fetch()).toEqual([2, 0]);
  session.abort(new KafkaError('REQUEST_TIMED_OUT', 'no response'), scenario.out);
  expect(fetch()).toEqual([0, 1, 2]);
});

test('delivers only acquired records, and reports markers and compacted offsets as gaps', () => {
  const scenario = new Scenario();
  const marker = { baseOffset: 4, producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, committed: true, timestamp: 0 };
  const locks = scenario.acquire([batchOf(0, 1, 3), buildEndTxnMarker(marker), batchOf(6, 7, 8)], 1, 7);
  expect(locks.map(({ record }) => record.offset)).toEqual([1, 3, 6, 7]);
  for (const lock of locks.toReversed()) scenario.session.acknowledge(lock, 'accept');
  const request = scenario.session.nextRequest(quota);
  expect(request).toMatchObject({ epoch: 1, fetch: { mayWait: false } });
  expect(acknowledgementsOf(request)).toEqual([
    [1, 1, accept],
    [2, 2, gap],
    [3, 3, accept],
    [4, 5, gap],
    [6, 7, accept],
  ]);
});

test('releases the records of a corrupt or missing batch instead of discarding them as gaps', () => {
  const scenario = new Scenario();
  const corrupt = batchOf(0, 1);
  corrupt[corrupt.length - 1] = 0xff;
  expect(scenario.acquire([corrupt, batchOf(2)], 0, 3)).toHaveLength(1);
  expect(scenario.out.at(-1)).toMatchObject({ kind: 'report', error: { code: 'CORRUPT_MESSAGE' } });
  expect(acknowledgementsOf(scenario.session.nextRequest(undefined))).toEqual([
    [0, 1, release],
    [3, 3, release],
  ]);
});

test('acknowledges the offsets after the last batch as gaps, because compaction has removed them', () => {
  const scenario = new Scenario();
  expect(scenario.acquire([batchOf(0, 1)], 0, 3)).toHaveLength(2);
  expect(scenario.out.filter(({ kind }) => kind === 'report')).toEqual([]);
  expect(acknowledgementsOf(scenario.session.nextRequest(undefined))).toEqual([[2, 3, gap]]);
});

test('releases the records of a truncated last batch', () => {
  const scenario = new Scenario();
  expect(scenario.acquire([batchOf(0, 1), batchOf(2, 3).subarray(0, -1)], 0, 3)).toHaveLength(2);
  expect(acknowledgementsOf(scenario.session.nextRequest(undefined))).toEqual([[2, 3, release]]);
});

test('sends one acknowledgement request behind a long poll, and nothing behind any other request', () => {
  const scenario = new Scenario();
  const { session } = scenario;
  const [first, second] = scenario.acquire([batchOf(0, 1)], 0, 1);
  const poll = session.nextRequest(quota);
  session.acknowledge(must(first), 'accept');
  const behind = session.nextRequest(undefined);
  expect([poll, behind]).toMatchObject([
    { epoch: 1, fetch: quota },
    { epoch: 2, fetch: undefined },
  ]);
  session.acknowledge(must(second), 'accept');
  expect(session.nextRequest(undefined)).toBeUndefined();
  scenario.respond(poll);
  expect(session.nextRequest(undefined)).toBeUndefined();
  scenario.respond(behind);
  expect(acknowledgementsOf(session.nextRequest(undefined))).toEqual([[1, 1, accept]]);
});

test('renews a lock after a third of its duration, and loses it if the renewal is not confirmed in time', () => {
  const scenario = new Scenario();
  const { session, out } = scenario;
  const [lock] = scenario.acquire([batchOf(0)], 0, 0);
  expect(session.nextDeadline(0)).toBe(10_000);
  session.checkLocks(10_000, out);
  const renewal = session.nextRequest(quota);
  expect([renewal?.fetch, acknowledgementsOf(renewal)]).toEqual([undefined, [[0, 0, renew]]]);
  scenario.respond(renewal, {}, 10_000);
  session.checkLocks(20_000, out);
  session.checkLocks(39_999, out);
  expect(lock?.state).toBe('held');
  session.checkLocks(40_000, out);
  expect(session.acknowledge(must(lock), 'accept')).toMatchObject({ code: 'INVALID_RECORD_STATE' });
});

test('an earlier delivery cannot acknowledge a record that the member has acquired again', () => {
  const scenario = new Scenario();
  const [earlier] = scenario.acquire([batchOf(0)], 0, 0);
  const [later] = scenario.acquire([batchOf(0)], 0, 0);
  expect([earlier?.state, later?.state]).toMatchObject([{ code: 'INVALID_RECORD_STATE' }, 'held']);
});

test('loses the locks of a partition whose leader has changed, and backs off', () => {
  const scenario = new Scenario();
  const [lock] = scenario.acquire([batchOf(0)], 0, 0);
  scenario.respond(scenario.session.nextRequest(quota), { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
  expect(lock?.state).toMatchObject({ code: 'NOT_LEADER_OR_FOLLOWER' });
  expect([0, 200].map((now) => scenario.session.candidate(now)?.canFetch)).toEqual([false, true]);
});

test('keeps the session of an unassigned partition until its records are acknowledged', () => {
  const scenario = new Scenario();
  const { session } = scenario;
  const [lock] = scenario.acquire([batchOf(0)], 0, 0);
  session.assign([]);
  expect(session.nextRequest(undefined)).toBeUndefined();
  session.acknowledge(must(lock), 'accept');
  const last = session.nextRequest(undefined);
  expect([last?.epoch, acknowledgementsOf(last)]).toEqual([-1, [[0, 0, accept]]]);
  scenario.respond(last);
  expect(session.isOpen).toBe(false);
});

test('leaders with a backlog divide the free capacity, and idle leaders wait for one record', () => {
  const busy = { canFetch: true, hasBacklog: true, requested: 0 };
  const idle = { ...busy, hasBacklog: false };
  const half = { maxRecords: 40, mayWait: false };
  const fetching = { ...busy, canFetch: false, requested: 20 };
  expect(planFetches(100, [busy, idle, busy, fetching])).toEqual([
    half,
    { maxRecords: 1, mayWait: true },
    half,
    undefined,
  ]);
  expect(planFetches(100, [idle])).toEqual([{ maxRecords: 100, mayWait: true }]);
  expect(planFetches(0, [busy, idle])).toEqual([undefined, undefined]);
});

test('a batch whose codec the runtime lacks is not reported as corrupt', () => {
  const scenario = new Scenario();
  const batch = buildBatch({ codec: 'zstd', records: [{ key: null, value: Buffer.alloc(1000), timestamp: 0 }] });
  withoutZstd(() => scenario.acquire([batch], 0, 0));
  expect(scenario.out.at(-1)).toMatchObject({ kind: 'report', error: { code: 'UNSUPPORTED_COMPRESSION_TYPE' } });
});
