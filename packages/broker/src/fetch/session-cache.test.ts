import { expect, test } from 'vitest';
import { SeededRandom } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { openFetch, type FetchParams, type OpenedFetch } from './open-fetch.ts';
import { sessionEvictionMs, SessionCache } from './session-cache.ts';

const consumer = { usesTopicIds: true, isFollower: false, wakesForHighWatermark: false };
const follower = { ...consumer, isFollower: true };

test('a full fetch session cache does not evict a recent session to make room for a new one', () => {
  const cache = new SessionCache(() => 1, new SeededRandom(1));
  expect(cache.create(5, { ...consumer, now: 0 })).toBeDefined();
  expect(cache.create(5, { ...consumer, now: 1 })).toBeUndefined();
});

test('an idle session can be evicted by any new session', () => {
  const cache = new SessionCache(() => 1, new SeededRandom(1));
  const idle = cache.create(5, { ...follower, now: 0 });
  expect(cache.create(1, { ...consumer, now: sessionEvictionMs + 1 })).toBeDefined();
  expect(cache.get(idle?.id ?? 0)).toBeUndefined();
  expect(cache.evictions).toBe(1);
});

test('a follower can evict an old but active consumer session, and a consumer cannot evict a follower', () => {
  const cache = new SessionCache(() => 2, new SeededRandom(1));
  const sessions = [cache.create(0, { ...consumer, now: 0 }), cache.create(0, { ...follower, now: 0 })];
  const now = sessionEvictionMs + 1;
  for (const session of sessions) if (session !== undefined) session.lastUsedMs = now;
  expect(cache.create(0, { ...consumer, now })).toBeUndefined();
  expect(cache.create(0, { ...follower, now })).toBeDefined();
  expect(cache.get(sessions[0]?.id ?? 0)).toBeUndefined();
  expect(cache.get(sessions[1]?.id ?? 0)).toBe(sessions[1]);
});

/** Opens a fetch for partitions of a nonexistent topic. */
function open(cache: SessionCache, params: Partial<FetchParams>, ...numbers: number[]): OpenedFetch {
  const position = {
    fetchOffset: 0,
    lastFetchedEpoch: -1,
    currentLeaderEpoch: -1,
    logStartOffset: -1,
    partitionMaxBytes: 1,
  };
  const partitions = numbers.map((partition) => ({ topic: 'none', topicId: '', partition, position }));
  const whole = {
    ...consumer,
    sessionId: 0,
    sessionEpoch: 0,
    usesTopicIds: false,
    forgotten: [],
    partitions,
    ...params,
  };
  return openFetch(cache, whole, 0, () => undefined);
}

test('a session that exceeds the partition limit is closed, and its client falls back to full fetches', () => {
  const cache = new SessionCache(() => 10, new SeededRandom(1), { perSession: 3, total: 4 });
  const opened = open(cache, {}, 1, 2);
  const sessionId = opened.kind === 'full' ? opened.session?.id : undefined;
  expect(open(cache, { sessionId: sessionId ?? 0, sessionEpoch: 1 }, 1, 2, 3).kind).toBe('incremental');
  const overfull = open(cache, { sessionId: sessionId ?? 0, sessionEpoch: 2 }, 4);
  expect(overfull).toEqual({ kind: 'rejected', errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND });
  expect([cache.size, cache.partitions]).toEqual([0, 0]);
  expect(open(cache, {}, 1, 2, 3, 4)).toMatchObject({ kind: 'full', session: undefined });
});

test('the total number of partitions across all sessions is limited', () => {
  const cache = new SessionCache(() => 10, new SeededRandom(1), { perSession: 3, total: 4 });
  expect(open(cache, {}, 1, 2, 3)).toMatchObject({ session: { size: 3 } });
  expect(open(cache, {}, 1, 2)).toMatchObject({ kind: 'full', session: undefined });
  expect(open(cache, {}, 1)).toMatchObject({ session: { size: 1 } });
});

test('idle sessions are evicted when the total partition limit is reached', () => {
  const cache = new SessionCache(() => 10, new SeededRandom(1), { perSession: 3, total: 4 });
  open(cache, {}, 1, 2);
  open(cache, {}, 1, 2);
  expect(cache.create(3, { ...follower, now: sessionEvictionMs + 1 })).toBeDefined();
});

test('a raised limit applies immediately, and abandoned sessions do not count as active', () => {
  let slots = 1;
  const cache = new SessionCache(() => slots, new SeededRandom(1));
  cache.create(5, { ...consumer, now: 0 });
  slots = 2;
  cache.create(5, { ...consumer, now: 1 });
  expect([cache.countActive(1), cache.countActive(sessionEvictionMs + 1)]).toEqual([2, 1]);
});
