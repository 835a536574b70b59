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
class Dialogue {
  readonly session = new FetchSession<Reader>();

  ask(wanted: readonly Reader[]): string {
    const { sessionId, sessionEpoch, named, forgotten } = this.session.next(wanted);
    const places = named.map(({ partition, position }) => `${partition}@${position}`);
    const gone = forgotten.map(({ partition }) => `-${partition}`);
    return [`${sessionId}/${sessionEpoch}`, ...places, ...gone].join(' ');
  }

  answer(sessionId: number, errorCode: number = ErrorCode.NONE): boolean {
    return this.session.answered({ errorCode, sessionId });
  }
}

test('an incremental fetch lists only added, changed and removed partitions', () => {
  const dialogue = new Dialogue();
  const [zero, one, two] = [read(0), read(1), read(2)];
  expect(dialogue.ask([zero, one])).toBe('0/0 0@0 1@0');
  dialogue.answer(7);
  expect(dialogue.ask([zero, one])).toBe('7/1');
  dialogue.answer(7);
  zero.position = 5;
  expect(dialogue.ask([zero, one, two])).toBe('7/2 0@5 2@0');
  dialogue.answer(7);
  one.leaderEpoch++;
  expect(dialogue.ask([one, two])).toBe('7/3 1@0 -0');
  dialogue.answer(7);
  expect(dialogue.ask([zero, one, two])).toBe('7/4 0@5');
});

test('sends a full fetch when the broker creates no session or closes it', () => {
  const dialogue = new Dialogue();
  const partitions = [read(0), read(1)];
  for (const sessionId of [0, 0, 7]) {
    expect(dialogue.ask(partitions)).toBe('0/0 0@0 1@0');
    dialogue.answer(sessionId);
  }
  expect(dialogue.ask(partitions)).toBe('7/1');
  dialogue.answer(0);
  expect(dialogue.ask(partitions)).toBe('0/0 0@0 1@0');
});

test('after a failed request, a full fetch replaces the existing session', () => {
  const dialogue = new Dialogue();
  const partitions = [read(0)];
  dialogue.ask(partitions);
  dialogue.answer(7);
  dialogue.ask(partitions);
  dialogue.session.failed();
  expect(dialogue.ask(partitions)).toBe('7/0 0@0');
  dialogue.answer(8);
  expect(dialogue.ask(partitions)).toBe('8/1');
  expect(dialogue.session.end()).toEqual({ sessionId: 8, sessionEpoch: -1 });
  expect(dialogue.session.end()).toBeUndefined();
});

test.each([
  [ErrorCode.FETCH_SESSION_ID_NOT_FOUND, '0/0 0@0'],
  [ErrorCode.INVALID_FETCH_SESSION_EPOCH, '7/0 0@0'],
  [ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR, '7/0 0@0'],
])('error %i resets the session, and is returned only for a full fetch', (errorCode, next) => {
  const dialogue = new Dialogue();
  const partitions = [read(0)];
  dialogue.ask(partitions);
  dialogue.answer(7);
  dialogue.ask(partitions);
  expect(dialogue.answer(0, errorCode)).toBe(false);
  expect(dialogue.ask(partitions)).toBe(next);
  expect(dialogue.answer(0, errorCode)).toBe(true);
});

test('sends a full fetch when a partition is reassigned or its topic is recreated', () => {
  const dialogue = new Dialogue();
  const [zero, one] = [read(0), read(1)];
  dialogue.ask([zero, one]);
  dialogue.answer(7);
  const again = read(0);
  expect(dialogue.ask([again, one])).toBe('7/0 0@0 1@0');
  dialogue.answer(8);
  again.topicId = one.topicId = 'another';
  expect(dialogue.ask([again, one])).toBe('8/0 0@0 1@0');
  dialogue.answer(9);
  one.topicId = 'third';
  expect(dialogue.ask([again])).toBe('9/0 0@0');
});

test('isAt is true only while the position matches the last requested offset', () => {
  const { session } = new Dialogue();
  const [zero, one] = [read(0), read(1)];
  session.next([zero]);
  expect([zero, one].map((each) => session.isAt(each))).toEqual([true, false]);
  zero.position++;
  expect(session.isAt(zero)).toBe(false);
});
