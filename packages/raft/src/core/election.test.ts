import { zeroUuid } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { batchAt, endpointsOf, keyOf, memberIn, ScriptedMember, votersOf } from '../testing/scripted-member.ts';
import type { VoteRequest } from './messages.ts';
import type { RoleName } from './states.ts';

const roles: RoleName[] = ['unattached', 'prospective', 'candidate', 'leader', 'resigned', 'follower'];
const grants = (member: ScriptedMember, candidate: number, request: Partial<VoteRequest> = {}): boolean =>
  member.serveVote(candidate, request).includes('vote granted');
const announce = (member: ScriptedMember, leaderId: number, epoch: number): string =>
  member.serve({ kind: 'beginQuorumEpoch', voter: keyOf(1), leaderId, epoch, endpoints: endpointsOf(leaderId) });

describe('a voter', () => {
  test.each<[string, Partial<VoteRequest>, RoleName[]]>([
    ['a vote in its own epoch', {}, ['unattached', 'prospective']],
    ['a vote in a newer epoch', { epoch: 6 }, roles],
    ['a pre-vote', { preVote: true }, roles.filter((role) => role !== 'leader')],
  ])('grants %s only in some roles, and only if the log of the candidate is up to date', (_, request, granting) => {
    const rolesThatGrant = (lastEpoch: number, lastOffset: number): RoleName[] =>
      roles.filter((role) => grants(memberIn(role), 3, { ...request, lastEpoch, lastOffset }));
    // The leader has appended a record in epoch 5.
    const others = granting.filter((role) => role !== 'leader');
    expect([rolesThatGrant(3, 10), rolesThatGrant(3, 11), rolesThatGrant(4, 6)]).toEqual([others, others, others]);
    expect([rolesThatGrant(3, 9), rolesThatGrant(2, 99)]).toEqual([[], []]);
    expect(grants(memberIn('leader'), 3, { ...request, lastEpoch: 5, lastOffset: 11 })).toBe(
      granting.includes('leader'),
    );
  });

  test.each<[string, Partial<VoteRequest>, ErrorCode]>([
    ['an older epoch', { epoch: 4 }, ErrorCode.FENCED_LEADER_EPOCH],
    ['records of the epoch that it runs for', { lastEpoch: 5 }, ErrorCode.INVALID_REQUEST],
    ['records of a future epoch', { lastEpoch: 6, preVote: true }, ErrorCode.INVALID_REQUEST],
    ['a negative ID', { candidate: keyOf(-1) }, ErrorCode.INVALID_REQUEST],
    ['a negative log end offset', { lastOffset: -1 }, ErrorCode.INVALID_REQUEST],
    ['a request for another node', { voter: { id: 2, directoryId: zeroUuid } }, ErrorCode.INVALID_VOTER_KEY],
    ['a request for a replaced disk', { voter: { id: 1, directoryId: 'old' } }, ErrorCode.INVALID_VOTER_KEY],
  ])('rejects a candidate that has %s', (_, request, error) => {
    expect(memberIn('unattached').serveVote(3, request)).toBe(`respond vote rejected leader=-1@5 error=${error}`);
  });

  test('votes for any node ID except its own', () => {
    expect([0, 1].map((id) => grants(memberIn('unattached'), id, { voter: undefined }))).toEqual([true, false]);
  });

  test.each(['unattached', 'prospective'] as const)(
    'that is %s persists a vote before it responds, but no pre-vote',
    (role) => {
      const member = memberIn(role);
      expect(member.serveVote(2, { preVote: true })).toBe('respond vote granted leader=-1@5');
      expect(member.serveVote(3)).toBe('persist epoch=5 leader=-1 voted=3, respond vote granted leader=-1@5');
    },
  );

  test('votes for one replica in each epoch, across restarts and role changes', () => {
    const first = memberIn('unattached');
    first.serveVote(3);
    const member = first.restarted();
    for (const role of ['unattached', 'prospective', 'unattached']) {
      expect(member.role).toBe(role);
      expect(grants(member, 2)).toBe(false);
      expect(grants(member, 3, { candidate: { id: 3, directoryId: 'new' } })).toBe(false);
      expect(grants(member, 3)).toBe(true);
      member.wait(2000);
    }
    expect(grants(member, 2, { epoch: 6 })).toBe(true);
  });

  test.each([
    [5, keyOf(3)],
    [6, undefined],
  ])('that follows a leader of epoch %i keeps only a vote of that epoch', (epoch, voted) => {
    const member = memberIn('unattached', { state: { voted: keyOf(3) } });
    announce(member, 2, epoch);
    expect(member.persisted).toMatchObject({ leaderEpoch: epoch, voted });
  });

  test.each(['candidate', 'leader'] as const)('that was a %s does not vote again in that epoch', (role) => {
    const member = memberIn(role);
    const newerLog = { lastEpoch: 4, lastOffset: 99 };
    expect(grants(member.restarted(), 3, newerLog)).toBe(false);
    member.wait(3000);
    expect(grants(member, 3, newerLog)).toBe(false);
    expect(member.persisted.voted).toEqual(keyOf(1));
  });

  test('whose quorum state is older than its log assumes that it has voted in the epoch of the log', () => {
    const member = new ScriptedMember({ state: { leaderEpoch: 2, leaderId: 2 } });
    expect(member.persisted).toMatchObject({ leaderEpoch: 3, leaderId: -1, voted: keyOf(1) });
  });

  test('does not vote in an epoch whose leader it knows', () => {
    expect(grants(memberIn('unattached', { state: { leaderId: 0 } }), 3)).toBe(false);
    const member = memberIn('follower');
    member.wait(2000);
    expect([member.role, grants(member, 3)]).toEqual(['prospective', false]);
  });

  test('rejects pre-votes while it has a leader, until that leader requests one', () => {
    const member = memberIn('follower');
    member.receiveFetch();
    member.serveVote(2);
    expect([3, 2, 3].map((id) => grants(member, id, { preVote: true }))).toEqual([false, true, true]);
  });

  test('postpones its own election when it votes', () => {
    const member = memberIn('unattached');
    member.serveVote(3);
    member.wait(999);
    expect(member.role).toBe('unattached');
  });

  test.each([
    ['of an older epoch', 3, 4, ErrorCode.FENCED_LEADER_EPOCH],
    ['of an epoch that has another leader', 3, 5, ErrorCode.INVALID_REQUEST],
    ['with its own ID', 1, 6, ErrorCode.INVALID_REQUEST],
  ])('does not follow a leader %s', (_, leaderId, epoch, error) => {
    expect(announce(memberIn('follower'), leaderId, epoch)).toBe(`respond beginQuorumEpoch leader=2@5 error=${error}`);
  });
});

describe('a candidate', () => {
  test.each([
    [2, 2],
    [3, 2],
    [4, 3],
    [5, 3],
  ])('among %i voters needs %i pre-votes, and then as many votes', (size, majority) => {
    const member = memberIn('prospective', { voters: [1, 2, 3, 4, 5].slice(0, size) });
    for (const round of [
      { role: 'prospective', epoch: 5 },
      { role: 'candidate', epoch: 6 },
    ]) {
      for (let voter = 2; voter <= majority; voter++) {
        expect(member.core.role).toMatchObject(round);
        member.receiveVote(voter);
      }
    }
    expect(member.core.role).toMatchObject({ role: 'leader', epoch: 6, epochStartOffset: 10 });
  });

  test('persists its vote before it requests the others', () => {
    expect(memberIn('prospective').receiveVote(2)).toMatch(
      /^persist epoch=6 leader=-1 voted=1, send vote epoch=6 log=10@3 to 2/,
    );
  });

  test('does not count a late pre-vote as a vote', () => {
    const member = memberIn('prospective');
    const correlation = member.correlationOf('vote', 3);
    const response = { kind: 'vote', ...member.leaderInfo(-1), granted: true } as const;
    member.receiveVote(2);
    member.step({ kind: 'responseReceived', correlation, response });
    expect(member.role).toBe('candidate');
  });

  test.each([
    ['a rejection', { granted: false }, 'candidate', -1, 5],
    ['an error', { error: ErrorCode.INVALID_VOTER_KEY }, 'candidate', -1, 5],
    ['an older leader', { granted: false, leaderEpoch: 4, leaderId: 3 }, 'candidate', -1, 5],
    ['a leader without an address', { granted: false, leaderId: 9 }, 'candidate', -1, 5],
    ['the leader of its epoch', { leaderId: 3 }, 'follower', 3, 5],
    ['a newer epoch', { leaderEpoch: 6 }, 'unattached', -1, 6],
    ['a newer leader', { leaderEpoch: 6, leaderId: 0, leader: { nodeId: 0, host: 'n0', port: 1 } }, 'follower', 0, 6],
    ['a newer leader without an address', { leaderEpoch: 6, leaderId: 9 }, 'unattached', 9, 6],
    ['its own ID as a newer leader', { leaderEpoch: 6, leaderId: 1 }, 'unattached', -1, 6],
  ])('is not elected by a response with %s', (_, response, ...expected) => {
    const member = memberIn('candidate');
    member.receiveVote(2, response);
    expect([member.role, member.core.leaderId, member.persisted.leaderEpoch]).toEqual(expected);
  });

  test('ends a pre-vote as soon as it cannot get a majority', () => {
    const member = memberIn('prospective');
    member.receiveVote(2, { granted: false });
    expect(member.role).toBe('prospective');
    member.receiveVote(3, { granted: false });
    expect(member.role).toBe('unattached');
  });

  test.each([
    { rejecting: [2], unreachable: [], role: 'candidate' },
    { rejecting: [], unreachable: [2, 3], role: 'candidate' },
    { rejecting: [2], unreachable: [3], role: 'prospective' },
    { rejecting: [2, 3], unreachable: [], role: 'prospective' },
  ])(
    'is $role after a backoff if $rejecting reject it and $unreachable are unreachable',
    ({ rejecting, unreachable, role }) => {
      const member = memberIn('candidate');
      for (const voter of rejecting) member.receiveVote(voter, { granted: false });
      for (const voter of unreachable) member.failRequest('vote', voter);
      expect(member.role).toBe('candidate');
      member.wait(100);
      expect(member.role).toBe(role);
    },
  );
});

test.each([
  { highWatermark: 10, canBeVoter: true, voters: [1, 2, 3], role: 'prospective' },
  { highWatermark: 11, canBeVoter: true, voters: [1, 2, 3], role: 'unattached' },
  { highWatermark: 10, canBeVoter: false, voters: [1, 2, 3], role: 'unattached' },
  { highWatermark: 10, canBeVoter: true, voters: [2, 3, 4], role: 'unattached' },
])(
  'a non-voter runs for election only while its own removal is uncommitted: %j',
  ({ highWatermark, role, ...options }) => {
    const member = memberIn('follower', options);
    member.receiveFetch({
      highWatermark,
      batches: [batchAt(10, 5, [{ kind: 'voters', offset: 10, voters: votersOf([2, 3]) }])],
    });
    member.sync();
    member.wait(2000);
    expect(member.role).toBe(role);
  },
);

test('a removed voter does not count its own vote', () => {
  const voterSets = [
    { offset: 2, value: votersOf([1, 2, 3]) },
    { offset: 9, value: votersOf([2, 3]) },
  ];
  const member = memberIn('candidate', { log: { voterSets } });
  member.receiveVote(2);
  expect(member.role).toBe('candidate');
  member.receiveVote(3);
  expect(member.role).toBe('leader');
});

test('a prospective voter follows a leader that it did not know', () => {
  const member = memberIn('prospective');
  member.receiveVote(2, { granted: false, leaderId: 3 });
  expect([member.role, member.core.leaderId]).toEqual(['follower', 3]);
});

test('a leader never follows another node in its own epoch, even after it has resigned', () => {
  const member = memberIn('leader');
  member.receive(2, { kind: 'beginQuorumEpoch', ...member.leaderInfo(3) });
  member.step({ kind: 'resigned', epoch: 5, reason: '' });
  member.receive(2, { kind: 'endQuorumEpoch', ...member.leaderInfo(3) });
  expect(member.role).toBe('resigned');
});

test('a member abandons its election if a failed write loses the record that made it a voter', () => {
  const member = memberIn('follower', { voters: [2, 3] });
  member.receiveFetch({ batches: [batchAt(10, 5, [{ kind: 'voters', offset: 10, voters: votersOf([1, 2, 3]) }])] });
  member.wait(2000);
  expect(member.role).toBe('prospective');
  member.step({ kind: 'appendFailed', endOffset: 10, detail: '' });
  expect(member.role).toBe('unattached');
});

test('a follower that has lost a pre-vote grants pre-votes until its leader responds again', () => {
  const member = memberIn('follower');
  member.receiveFetch();
  member.wait(2000);
  member.wait(2000);
  expect([member.role, grants(member, 3, { preVote: true })]).toEqual(['follower', true]);
});
