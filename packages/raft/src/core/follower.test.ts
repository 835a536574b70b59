import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { batchAt, memberIn } from '../testing/scripted-member.ts';
import type { FetchResponse } from './messages.ts';

test('a follower commits only written records, and acknowledges only synced records', () => {
  const follower = memberIn('follower');
  expect(follower.receiveFetch({ highWatermark: 11, batches: [batchAt(10, 3), batchAt(11, 5)] })).toBe(
    'append 10@3 x, append 11@5 x, commit 10',
  );
  expect(follower.step({ kind: 'written', endOffset: 12 })).toBe('commit 11');
  expect(follower.sync(11)).toBe('');
  expect(follower.sync(12)).toBe('send fetch epoch=5 12@5 to 2');
});

test('a member that searches for the leader does not acknowledge unsynced records either', () => {
  const member = memberIn('follower');
  member.receiveFetch({ batches: [batchAt(10, 5)] });
  expect(member.serveVote(3, { epoch: 6 })).not.toContain('send fetch');
  expect(member.sync()).toBe('send fetch epoch=6 11@5 to 2');
});

test.each<[string, Partial<FetchResponse>]>([
  ['leave a gap', { batches: [batchAt(11, 5), batchAt(10, 5)] }],
  ['overlap its log', { batches: [batchAt(9, 5)] }],
  ['have an older epoch than its log', { batches: [batchAt(10, 2)] }],
  ['have a newer epoch than the leader', { batches: [batchAt(10, 6)] }],
  ['come with an error', { error: ErrorCode.UNKNOWN_LEADER_EPOCH, highWatermark: 10 }],
  ['come with a newer leader epoch', { leaderEpoch: 6, highWatermark: 10 }],
])('a follower ignores records that %s', (_, response) => {
  expect(memberIn('follower').receiveFetch({ batches: [batchAt(10, 5)], ...response })).not.toMatch(/append|commit/);
});

test('a follower ignores the response to a fetch from before its log changed', () => {
  const follower = memberIn('follower');
  follower.step({ kind: 'appendFailed', endOffset: 8, detail: '' });
  expect(follower.receiveFetch({ highWatermark: 10 })).toBe('');
});

test("a diverged follower truncates, and adopts the leader's high watermark only when the logs match", () => {
  const follower = memberIn('follower');
  expect(follower.receiveFetch({ highWatermark: 9, diverging: { epoch: 2, offset: 8 } })).toBe(
    'truncate to 5, send fetch epoch=5 5@1 to 2',
  );
  expect(follower.receiveFetch({ highWatermark: 9, diverging: { epoch: 1, offset: 4 } })).toBe(
    'truncate to 4, send fetch epoch=5 4@1 to 2',
  );
  expect(follower.receiveFetch({ highWatermark: 9 })).toBe('commit 4, send fetch epoch=5 4@1 to 2');
});

test.each([
  [8, 'truncate to 8', 8],
  [7, 'stopOnConflict', 10],
])('a follower never truncates committed records: offset %i gives %s', (offset, effect, endOffset) => {
  const running = memberIn('follower');
  running.receiveFetch({ highWatermark: 8 });
  for (const follower of [running, memberIn('follower', { log: { committedOffset: 8 } })]) {
    expect(follower.receiveFetch({ diverging: { epoch: 3, offset } })).toContain(effect);
    expect(follower.core.log.endOffset).toBe(endOffset);
  }
});

test.each([
  [{ error: ErrorCode.NOT_LEADER_OR_FOLLOWER }, 'prospective'],
  [{ error: ErrorCode.NOT_LEADER_OR_FOLLOWER, leaderEpoch: 4 }, 'follower'],
  [{ error: ErrorCode.UNKNOWN_SERVER_ERROR }, 'follower'],
])('a follower starts an early election only if its leader has resigned: %j', (response, role) => {
  const follower = memberIn('follower');
  expect(follower.receiveFetch({ leaderId: -1, ...response })).toBe('');
  follower.wait(20);
  expect(follower.role).toBe(role);
});

test('a follower starts an election after three failed fetches in a row', () => {
  const follower = memberIn('follower', { isStatic: true });
  follower.receiveFetch();
  follower.failRequest('updateVoter', 2);
  for (const role of ['follower', 'follower', 'prospective']) {
    follower.failRequest('fetch', 2);
    follower.wait(20);
    expect(follower.role).toBe(role);
  }
});

test('the fetch timeout restarts while a response is arriving', () => {
  const follower = memberIn('follower');
  follower.wait(1500);
  follower.step({ kind: 'responseProgressed', correlation: follower.correlationOf('fetch', 2) });
  expect(follower.wait(1000) + follower.wait(999)).toBe('');
  follower.step({ kind: 'responseProgressed', correlation: -1 });
  expect(follower.wait(1)).toContain('send preVote');
});

test('a member that searches for the leader backs off when no peer knows it', () => {
  const member = memberIn('unattached', { voters: [2] });
  expect(member.receiveFetch({ error: ErrorCode.NOT_LEADER_OR_FOLLOWER, leaderId: -1 })).toBe('');
  expect(member.wait(20)).toBe('send fetch epoch=5 10@3 to 2');
});

test("a follower knows the high watermark since a time only from a later fetch that reaches the leader's epoch", () => {
  const follower = memberIn('follower');
  const known = () => [10_000, 10_001].map((time) => follower.core.highWatermarkSince(time));
  follower.receiveFetch({ highWatermark: 10, batches: [batchAt(10, 5)] });
  expect(known()).toEqual([undefined, undefined]);
  follower.sync();
  follower.wait(1);
  follower.receiveFetch({ highWatermark: 11 });
  expect(known()).toEqual([11, undefined]);
  follower.receiveFetch({ highWatermark: 11 });
  expect(known()).toEqual([11, 11]);
  follower.receiveFetch({ highWatermark: 12 });
  expect(known()).toEqual([undefined, undefined]);
});
