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

const timedOut = new KafkaError('REQUEST_TIMED_OUT', 'no response');

/** Returns a scenario in which the member holds the offsets 0, 1 and 2. */
function holding() {
  const scenario = new Scenario();
  const [first, second, third] = scenario.acquire([batchOf(0, 1, 2)], 0, 2);
  const { session, out } = scenario;
  out.length = 0;
  /** Takes the effects since the last call. */
  const effects = (): string[] => out.splice(0).map(describeEffect);
  return { scenario, session, out, effects, first: must(first), second: must(second), third: must(third) };
}

function describeEffect(effect: SessionEffect): string {
  if ('locks' in effect) return `${effect.kind} ${effect.locks.map(({ record }) => record.offset).join()}`;
  if (effect.kind !== 'settle') return effect.kind;
  return `${effect.error === undefined ? 'confirm' : 'fail'} ${[...effect.acknowledgements.types.keys()].join()}`;
}

test.each([
  ['a ShareAcknowledge', {}, ['confirm 0']],
  ['a ShareFetch', {}, ['confirm 0']],
  ['a ShareAcknowledge', { errorCode: ErrorCode.INVALID_RECORD_STATE }, ['fail 0']],
  ['a ShareFetch', { acknowledgeErrorCode: ErrorCode.INVALID_RECORD_STATE }, ['fail 0']],
  ['a ShareFetch', { errorCode: ErrorCode.KAFKA_STORAGE_ERROR }, ['confirm 0', 'report']],
  ['a ShareFetch', { partitionIndex: 9 }, ['fail 0']],
  ['a ShareAcknowledge', { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }, ['fail 0', 'lose 1,2']],
])('an acknowledgement in %s with the result %j leads to %j', (api, result, expected) => {
  const { scenario, session, effects, first } = holding();
  session.acknowledge(first, 'accept');
  scenario.respond(session.nextRequest(api === 'a ShareFetch' ? quota : undefined), result);
  expect(effects()).toEqual(expected);
  expect(session.acknowledge(first, 'release')).toMatchObject({ code: 'INVALID_ARGUMENT' });
});

test.each(['no response', 'an error'])(
  '%s to a request ends the session with all its locks and acknowledgements',
  (failure) => {
    const { scenario, session, out, effects, first, second } = holding();
    session.acknowledge(first, 'accept');
    const request = must(session.nextRequest(quota));
    session.acknowledge(second, 'accept');
    if (failure === 'no response') session.onFailure(request, timedOut, 0, out);
    else session.onResponse(request, { errorCode: ErrorCode.SHARE_SESSION_NOT_FOUND } as ShareResponse, 0, out);
    expect(effects()).toEqual(['fail 0', 'lose 2', 'fail 1', 'disconnect', 'report']);
    scenario.respond(request);
    session.onFailure(request, timedOut, 0, out);
    expect(effects()).toEqual([]);
    const retryAt = session.nextDeadline(0);
    expect([session.candidate(0), session.candidate(retryAt)]).toMatchObject([
      { canFetch: false, hasBacklog: false },
      { canFetch: true },
    ]);
    expect(retryAt).toBeLessThan(1000);
    expect([session.heldCount, scenario.acquire([batchOf(0)], 0, 0).length]).toEqual([0, 1]);
  },
);

test('a failed renewal loses only its own lock', () => {
  const { scenario, session, effects, second } = holding();
  session.acknowledge(second, 'renew');
  scenario.respond(session.nextRequest(undefined), { errorCode: ErrorCode.INVALID_RECORD_STATE });
  expect([effects(), session.heldCount]).toEqual([['lose 1', 'fail 1'], 2]);
});

test('a late acknowledgement ends the lock of a record that was acquired again meanwhile', () => {
  const { scenario, session, effects, first } = holding();
  const poll = session.nextRequest(quota);
  session.acknowledge(first, 'release');
  scenario.respond(poll, { records: Chunks.of(batchOf(0)), acquiredRecords: [{ firstOffset: 0, lastOffset: 0 }] });
  scenario.respond(session.nextRequest(undefined));
  expect(effects()).toEqual(['deliver 0', 'lose 0', 'confirm 0']);
});

test('a closing session sends its last acknowledgements, and delivers nothing more', () => {
  const { scenario, session, out, effects, first } = holding();
  const poll = session.nextRequest(quota);
  session.acknowledge(first, 'accept');
  session.close(out);
  const last = session.nextRequest(undefined);
  scenario.respond(poll, { records: Chunks.of(batchOf(3)), acquiredRecords: [{ firstOffset: 3, lastOffset: 3 }] });
  scenario.respond(last);
  expect(effects()).toEqual(['lose 1,2', 'confirm 0', 'disconnect']);
  expect([last?.epoch, session.candidate(0), session.nextRequest(quota)]).toEqual([-1, undefined, undefined]);
});

test('a revoked partition is acknowledged without a fetch, and the next fetch forgets it', () => {
  const { scenario, session, first } = holding();
  session.assign([{ topic: 't', topicId, partition: 1 }]);
  session.acknowledge(first, 'accept');
  const acknowledgement = session.nextRequest(quota);
  expect(acknowledgement).toMatchObject({ fetch: undefined, fetched: [], forgotten: [] });
  scenario.respond(acknowledgement);
  const { fetched, forgotten } = must(session.nextRequest(quota));
  expect([[...fetched], forgotten]).toMatchObject([[{ name: 't-1' }], [{ partition: 0 }]]);
});

test('only a returned record is reported as undelivered', () => {
  const { session, first, second, third } = holding();
  session.acknowledge(first, 'release');
  for (const lock of [second, third]) session.acknowledge(lock, 'return');
  expect(first.partition.unsent?.toBatches()).toEqual([
    { firstOffset: 0, lastOffset: 0, acknowledgeTypes: [release] },
    { firstOffset: 1, lastOffset: 2, acknowledgeTypes: [release], isUndelivered: true },
  ]);
});

test('the records between acquired ranges belong to other members', () => {
  const { scenario, session, effects } = holding();
  const acquiredRecords = [7, 3, 5].map((offset) => ({ firstOffset: offset, lastOffset: offset }));
  scenario.respond(session.nextRequest(quota), { records: Chunks.of(batchOf(3, 4, 5, 6, 7)), acquiredRecords });
  expect([effects(), session.nextRequest(undefined)]).toEqual([['deliver 3,5,7'], undefined]);
});

test('a lock is renewed once, when it is due or almost due', () => {
  const { scenario, session, out, first } = holding();
  for (const [offset, now] of [
    [3, 100],
    [4, 101],
  ] as const) {
    const acquiredRecords = [{ firstOffset: offset, lastOffset: offset }];
    scenario.respond(session.nextRequest(quota), { records: Chunks.of(batchOf(offset)), acquiredRecords }, now);
  }
  expect([9999, 10_000].map((now) => session.needsRenewal(first, now))).toEqual([false, true]);
  session.checkLocks(10_000, out);
  expect([acknowledgementsOf(session.nextRequest(quota)), session.nextDeadline(10_000)]).toEqual([
    [[0, 3, renew]],
    10_101,
  ]);
});

test('a session reports its backlog and its fetch in flight', () => {
  const { scenario, session } = holding();
  const poll = session.nextRequest(quota);
  expect(session.candidate(0)).toEqual({ canFetch: false, hasBacklog: true, requested: 10 });
  scenario.respond(poll);
  expect(session.candidate(0)).toEqual({ canFetch: true, hasBacklog: false, requested: 0 });
  session.assign([]);
  expect(session.candidate(0)).toBeUndefined();
});

test('a record whose checksum is wrong is not delivered, even if it can be parsed', () => {
  const batch = buildBatch({ records: [{ key: null, value: Buffer.from('right'), timestamp: 0 }] });
  batch.write('wrong', batch.indexOf('right'));
  expect(new Scenario().acquire([batch], 0, 0)).toEqual([]);
});

test('a new partition neither displaces the others nor delays the expiry of their locks', () => {
  const { scenario, session, out } = holding();
  session.assign([0, 1].map((partition) => ({ topic: 't', topicId, partition })));
  const request = session.nextRequest(quota);
  scenario.respond(request, { partitionIndex: 1 });
  session.checkLocks(10_000, out);
  expect([request?.forgotten, session.nextDeadline(10_000)]).toEqual([[], 30_000]);
});

test('a response without a lock duration keeps the last one', () => {
  const { session, out, first } = holding();
  session.acknowledge(first, 'renew');
  const responses = [{ topicId, partitions: [{ partitionIndex: 0, errorCode: ErrorCode.NONE }] }];
  const response = { errorCode: ErrorCode.NONE, acquisitionLockTimeoutMs: 0, responses } as unknown as ShareResponse;
  session.onResponse(must(session.nextRequest(undefined)), response, 5, out);
  expect(first.expiresAt).toBe(30_005);
});

test('a session without partitions stays open while a fetch can still acquire records', () => {
  const { session, out } = new Scenario();
  session.nextRequest(quota);
  session.assign([]);
  expect(session.nextRequest(undefined)).toBeUndefined();
  session.abort(timedOut, out);
  expect(out).toEqual([{ kind: 'disconnect' }]);
});
