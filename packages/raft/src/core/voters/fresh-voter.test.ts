import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { batchAt, endpointsOf, keyOf, memberIn } from '../../testing/scripted-member.ts';
import { provisionalVoteError } from './fresh-voter.ts';
import { supportedKraftVersions } from './voter-set.ts';

const fresh = { state: { isFresh: true } } as const;
const empty = { ...fresh, isStatic: true, log: { endOffset: 0, epochs: [] } };
const authoritative = { isStatic: true, state: { isAuthoritative: true } };

test.each([
  [false, 'prospective'],
  [true, 'candidate'],
])(
  'a candidate with an empty log needs all voters, unless majority bootstrap is enabled: %s',
  (majorityBootstrap, role) => {
    const member = memberIn('prospective', { ...empty, config: { majorityBootstrap } });
    member.receiveVote(2);
    expect(member.role).toBe(role);
  },
);

test('a fresh voter that has only a part of the log cannot be elected', () => {
  const member = memberIn('prospective', fresh);
  member.receiveVote(2);
  member.receiveVote(3);
  expect(member.role).toBe('prospective');
});

test('a fresh voter gives a candidate with records a provisional vote, and persists it', () => {
  const member = memberIn('unattached', empty);
  expect(member.serveVote(3)).toBe(
    `persist epoch=5 leader=-1 voted=3 fresh, respond vote rejected leader=-1@5 error=${provisionalVoteError}`,
  );
  expect(member.restarted().core.isFreshVoter).toBe(true);
});

test.each([true, false])('a voter of a new cluster stays fresh only after a pre-vote: %s', (preVote) => {
  const member = memberIn('unattached', empty);
  expect(member.serveVote(3, { preVote, lastEpoch: 0, lastOffset: 0 })).toContain('granted');
  expect(member.restarted().core.isFreshVoter).toBe(preVote);
});

test.each([
  { isAuthoritative: false, error: provisionalVoteError, role: 'candidate' },
  { isAuthoritative: true, error: ErrorCode.NONE, role: 'candidate' },
  { isAuthoritative: true, error: provisionalVoteError, role: 'leader' },
])(
  'a rejection counts only as a provisional vote for an authoritative candidate: %j',
  ({ isAuthoritative, error, role }) => {
    const member = memberIn('candidate', { isStatic: true, state: { isAuthoritative } });
    member.receiveVote(2, { granted: false, error });
    expect(member.role).toBe(role);
  },
);

test.each([
  [-1, true],
  [10, true],
  [11, false],
  [12, true],
])(
  "a voter is fresh until it has synced up to a high watermark of its leader's epoch: %i",
  (highWatermark, isFresh) => {
    const member = memberIn('follower', fresh);
    member.receiveFetch({ highWatermark, batches: [batchAt(10, 5)] });
    expect(member.core.isFreshVoter).toBe(true);
    member.sync();
    expect(member.restarted().core.isFreshVoter).toBe(isFresh);
  },
);

test('an observer is fresh only while its log is empty', () => {
  const member = memberIn('follower', { ...empty, voters: [2, 3] });
  expect(member.persisted.isFresh).toBe(true);
  member.receiveFetch({ batches: [batchAt(0, 1)] });
  member.sync();
  expect(member.persisted.isFresh).toBeUndefined();
});

test.each(['isFresh', 'isAuthoritative'] as const)(
  'a static voter keeps %s until the leader has accepted it as a voter',
  (flag) => {
    const member = memberIn('follower', { isStatic: true, state: { [flag]: true } });
    member.receiveFetch({ highWatermark: 11, batches: [batchAt(10, 5)] });
    member.sync();
    expect(member.persisted[flag]).toBe(true);
    member.receive(2, { kind: 'updateVoter', ...member.leaderInfo(2), detail: undefined });
    expect(member.persisted[flag]).toBeFalsy();
  },
);

test('a leader is authoritative until a majority of accepted voters has its current high watermark', () => {
  const leader = memberIn('leader', { ...authoritative, voters: [1, 2, 3, 4, 5] });
  for (const id of [2, 3]) {
    leader.serve({
      kind: 'updateVoter',
      currentLeaderEpoch: 5,
      voter: keyOf(id),
      endpoints: endpointsOf(id),
      kraftVersions: supportedKraftVersions,
    });
    leader.serveFetch(id, 10, { highWatermark: 10 });
  }
  leader.propose();
  leader.sync();
  for (const id of [4, 5, 9, 2]) leader.serveFetch(id, 12, { highWatermark: 12 });
  leader.serveFetch(3, 12, { highWatermark: 11 });
  expect(leader.persisted.isAuthoritative).toBe(true);
  leader.serveFetch(3, 12, { highWatermark: 12 });
  expect(leader.persisted.isAuthoritative).toBe(false);
});
