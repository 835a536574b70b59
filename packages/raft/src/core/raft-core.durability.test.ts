import { expect, test } from 'vitest';
import { batchAt, keyOf, memberIn } from '../testing/scripted-member.ts';

test('a leader appends only the proposals of its own epoch', () => {
  expect([memberIn('leader').propose(5), memberIn('leader').propose(4), memberIn('follower').propose(5)]).toEqual([
    'append 11@5 x',
    '',
    '',
  ]);
});

test.for([
  { epoch: 4, role: 'leader' },
  { epoch: 5, role: 'resigned' },
])('a request to resign from epoch $epoch leaves the role $role', ({ epoch, role }) => {
  const leader = memberIn('leader');
  leader.step({ kind: 'resigned', epoch, reason: '' });
  expect(leader.role).toBe(role);
});

test('a paused leader resigns before it appends', () => {
  const { core } = memberIn('leader');
  const muchLater = 1_000_000;
  expect(core.propose({ values: [Buffer.from('x')], epoch: 5 }, muchLater, [])).toBeUndefined();
});

test('a node that has shut down neither appends nor votes', () => {
  const leader = memberIn('leader', { voters: [1] });
  expect(leader.step({ kind: 'shutdownRequested' })).toBe('finishShutdown');
  expect([leader.propose(), leader.serveVote(2, { epoch: 6 }), leader.core.nextDeadline()]).toEqual(['', '', Infinity]);
});

test.for([
  { kind: 'written', endOffset: 99, readableOffset: 11, syncedOffset: 10 },
  { kind: 'appended', endOffset: 99, readableOffset: 11, syncedOffset: 11 },
  { kind: 'written', endOffset: 5, readableOffset: 10, syncedOffset: 10 },
  { kind: 'appended', endOffset: 5, readableOffset: 10, syncedOffset: 10 },
] as const)(
  'a late report of the disk neither passes the log end nor goes back: %o',
  ({ kind, endOffset, ...offsets }) => {
    const leader = memberIn('leader');
    leader.step({ kind, endOffset });
    expect(leader.core.log).toMatchObject(offsets);
  },
);

test('a leader whose write has failed resigns, so that it does not reuse the offsets', () => {
  const leader = memberIn('leader');
  leader.step({ kind: 'appendFailed', endOffset: 10, detail: '' });
  expect([leader.role, leader.core.log.endOffset]).toEqual(['resigned', 10]);
});

test('a follower fetches the records of a failed write again, but stops if they were committed', () => {
  const follower = memberIn('follower');
  follower.receiveFetch({ highWatermark: 10, batches: [batchAt(10, 5)] });
  expect(follower.step({ kind: 'appendFailed', endOffset: 10, detail: '' })).toBe('');
  expect(follower.wait(1000)).toBe('send fetch epoch=5 10@3 to 2');
  expect(follower.step({ kind: 'appendFailed', endOffset: 9, detail: '' })).toBe('fail');
});

test("a voter whose quorum-state is older than its log does not vote again in the log's epoch", () => {
  const member = memberIn('unattached', { state: { leaderEpoch: 2, leaderId: 2 } });
  expect(member.persisted).toMatchObject({ leaderEpoch: 3, leaderId: -1, voted: keyOf(1) });
  expect(member.serveVote(3, { epoch: 3 })).toContain('vote rejected');
});

test('a restarted leader neither resumes its epoch nor votes in it', () => {
  const member = memberIn('leader').restarted();
  expect(member.propose(5)).toBe('');
  expect(member.serveVote(2)).toContain('vote rejected');
});
