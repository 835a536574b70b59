import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { FetchSession, type ReadPartition } from './fetch-session.ts';

interface Reader extends ReadPartition {
  position: number;
  leaderEpoch: number;
  topicId: string;
}

const read = (partition: number, position = 0): Reader => {
  return { topic: { name: 'orders' }, topicId: 'one', partition, position, leaderEpoch: 0 };
};

/** Drives a FetchSession, rendering each request as text and supplying the broker's response. */
class SessionHarness {
  readonly session = new FetchSession<Reader>();

  send(wanted: readonly Reader[]): string {
    for (const partition of this.session.requested) this.session.delete(partition);
    for (const partition of wanted) this.session.set(partition);
    const { sessionId, sessionEpoch, updated, forgotten } = this.session.next();
    const positions = updated.map(({ partition, position }) => `${partition}@${position}`);
    const gone = forgotten.map(({ partition }) => `-${partition}`);
    return [`${sessionId}/${sessionEpoch}`, ...positions, ...gone].join(' ');
  }

  response(sessionId: number, errorCode: number = ErrorCode.NONE): boolean {
    return this.session.onResponse({ errorCode, sessionId });
  }
}

test('an incremental fetch lists only added, changed and removed partitions', () => {
  const harness = new SessionHarness();
  const zero = read(0);
  const one = read(1);
  const two = read(2);
  expect(harness.send([zero, one])).toBe('0/0 0@0 1@0');
  harness.response(7);
  expect(harness.send([zero, one])).toBe('7/1');
  harness.response(7);
  zero.position = 5;
  expect(harness.send([zero, one, two])).toBe('7/2 0@5 2@0');
  harness.response(7);
  one.leaderEpoch++;
  expect(harness.send([one, two])).toBe('7/3 1@0 -0');
  harness.response(7);
  expect(harness.send([zero, one, two])).toBe('7/4 0@5');
});

test('sends a full fetch when the broker creates no session or closes it', () => {
  const harness = new SessionHarness();
  const partitions = [read(0), read(1)];
  for (const sessionId of [0, 0, 7]) {
    expect(harness.send(partitions)).toBe('0/0 0@0 1@0');
    harness.response(sessionId);
  }
  expect(harness.send(partitions)).toBe('7/1');
  harness.response(0);
  expect(harness.send(partitions)).toBe('0/0 0@0 1@0');
});

test('after a failed request, a full fetch replaces the existing session', () => {
  const harness = new SessionHarness();
  const partitions = [read(0)];
  harness.send(partitions);
  harness.response(7);
  harness.send(partitions);
  harness.session.failed();
  expect(harness.send(partitions)).toBe('7/0 0@0');
  harness.response(8);
  expect(harness.send(partitions)).toBe('8/1');
  expect(harness.session.end()).toEqual({ sessionId: 8, sessionEpoch: -1 });
  expect(harness.session.end()).toBeUndefined();
});

test.each([
  [ErrorCode.FETCH_SESSION_ID_NOT_FOUND, '0/0 0@0'],
  [ErrorCode.INVALID_FETCH_SESSION_EPOCH, '7/0 0@0'],
  [ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR, '7/0 0@0'],
])('error %i resets the session, and is returned only for a full fetch', (errorCode, next) => {
  const harness = new SessionHarness();
  const partitions = [read(0)];
  harness.send(partitions);
  harness.response(7);
  harness.send(partitions);
  expect(harness.response(0, errorCode)).toBe(false);
  expect(harness.send(partitions)).toBe(next);
  expect(harness.response(0, errorCode)).toBe(true);
});

test('sends a full fetch when a partition is reassigned or its topic is recreated', () => {
  const harness = new SessionHarness();
  const zero = read(0);
  const one = read(1);
  harness.send([zero, one]);
  harness.response(7);
  const again = read(0);
  expect(harness.send([again, one])).toBe('7/0 0@0 1@0');
  harness.response(8);
  again.topicId = one.topicId = 'another';
  expect(harness.send([again, one])).toBe('8/0 0@0 1@0');
  harness.response(9);
  one.topicId = 'third';
  expect(harness.send([again])).toBe('9/0 0@0');
});

test('isAt is true only while the position matches the last requested offset', () => {
  const { session } = new SessionHarness();
  const zero = read(0);
  const one = read(1);
  session.set(zero);
  session.next();
  expect([zero, one].map((each) => session.isAt(each))).toEqual([true, false]);
  zero.position++;
  expect(session.isAt(zero)).toBe(false);
});

test('only a new partition limit makes the next fetch a full one', () => {
  const harness = new SessionHarness();
  const partitions = [read(0)];
  for (const [bytes, request] of [
    [100, '0/0 0@0'],
    [100, '7/1'],
    [200, '7/0 0@0'],
  ] as const) {
    harness.session.setPartitionMaxBytes(bytes);
    expect(harness.send(partitions)).toBe(request);
    expect(harness.response(7)).toBe(true);
  }
});

test('a partition that is removed before its first request is never listed', () => {
  const harness = new SessionHarness();
  const { session } = harness;
  expect(session.isEmpty).toBe(true);
  harness.send([read(0)]);
  harness.response(7);
  const brief = read(1);
  session.set(brief);
  session.delete(brief);
  expect([session.next(), session.size, session.isEmpty]).toMatchObject([{ updated: [], forgotten: [] }, 1, false]);
});

test('one reassigned partition among other changes needs a full fetch', () => {
  const harness = new SessionHarness();
  harness.send([read(0)]);
  harness.response(7);
  expect(harness.send([read(0), read(1)])).toBe('7/0 0@0 1@0');
});

test('no response applies to a partition without a position', () => {
  expect(new FetchSession().isAt({ ...read(0), position: undefined })).toBe(false);
});
