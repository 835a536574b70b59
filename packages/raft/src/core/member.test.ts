/** Tests what a member learns about the leader, and what it persists and reports about it. */
import { zeroUuid } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { defaultRaftConfig } from '../raft-config.ts';
import { endpointsOf, keyOf, memberIn, type ScriptedMember } from '../testing/scripted-member.ts';
import type { RaftEffect, RaftInput } from './events.ts';
import type { BeginQuorumEpochRequest, EndQuorumEpochRequest } from './messages.ts';

const begin = (member: ScriptedMember, request: Partial<BeginQuorumEpochRequest>): string =>
  member.serve({ kind: 'beginQuorumEpoch', voter: keyOf(1), leaderId: 3, epoch: 5, endpoints: [], ...request });
const end = (member: ScriptedMember, request: Partial<EndQuorumEpochRequest>): string =>
  member.serve({ kind: 'endQuorumEpoch', leaderId: 3, epoch: 5, preferredCandidates: [], endpoints: [], ...request });

describe.for([
  ['BeginQuorumEpoch', begin],
  ['EndQuorumEpoch', end],
] as const)('%s', ([, serve]) => {
  test.for([
    ['of an earlier epoch', { epoch: 4, leaderId: 0 }, ErrorCode.FENCED_LEADER_EPOCH],
    ['from a second leader of the epoch', {}, ErrorCode.INVALID_REQUEST],
    ['without a leader', { epoch: 6, leaderId: -1 }, ErrorCode.INVALID_REQUEST],
    ["with the member's own ID", { epoch: 6, leaderId: 1 }, ErrorCode.INVALID_REQUEST],
  ] as const)('%s changes nothing', ([, request, error]) => {
    const follower = memberIn('follower', { voters: [0, 1, 3], state: { leaderId: 0 } });
    expect(serve(follower, request)).toMatch(new RegExp(`^respond \\w+ leader=0@5 error=${error}$`));
  });

  test.for([
    ['a voter', 0],
    ['a node without a known address', 9],
  ] as const)('of a later epoch from %s is persisted before the response', ([, leaderId]) => {
    const trace = serve(memberIn('follower', { voters: [0, 1, 2] }), { epoch: 6, leaderId });
    expect(trace).toMatch(new RegExp(`^persist epoch=6 leader=${leaderId} .*respond \\w+ leader=${leaderId}@6(,|$)`));
  });
});

test.for([
  { voter: undefined, isRejected: false },
  { voter: { id: 1, directoryId: zeroUuid }, isRejected: false },
  { voter: { id: 1, directoryId: 'former disk' }, isRejected: true },
])(
  'a member follows a leader, but acknowledges it only as the voter that it addresses: %j',
  ({ voter, isRejected }) => {
    const member = memberIn('unattached');
    const trace = begin(member, { voter });
    expect([member.role, trace.includes(`error=${ErrorCode.INVALID_VOTER_KEY}`)]).toEqual(['follower', isRejected]);
  },
);

test('a repeated BeginQuorumEpoch does not interrupt a follower', () => {
  expect(begin(memberIn('follower'), { leaderId: 2 })).toBe('respond beginQuorumEpoch leader=2@5');
});

test.for([
  { successors: [1, 2], role: 'prospective' },
  { successors: [2, 1], role: 'unattached' },
  { successors: [2], role: 'unattached' },
])('only the first successor of a resigned leader runs at once: %j', ({ successors, role }) => {
  const member = memberIn('unattached');
  end(member, { preferredCandidates: successors.map(keyOf) });
  expect(member.role).toBe(role);
});

describe('a new leader', () => {
  const respond = (leader: ScriptedMember, voter: number, response = {}): string =>
    leader.receive(voter, { kind: 'beginQuorumEpoch', ...leader.leaderInfo(1), ...response });

  test('repeats BeginQuorumEpoch only to the voters that have rejected it', () => {
    const leader = memberIn('leader');
    respond(leader, 2);
    respond(leader, 3, { error: ErrorCode.INVALID_VOTER_KEY });
    expect(leader.wait(defaultRaftConfig.retryBackoffMs - 1)).toBe('');
    expect(leader.wait(1)).toBe('send beginQuorumEpoch to 3');
  });

  test('steps down if a voter responds with a later epoch', () => {
    const leader = memberIn('leader');
    respond(leader, 2, { error: ErrorCode.FENCED_LEADER_EPOCH, leaderId: 3, leaderEpoch: 6 });
    expect(leader.persisted).toMatchObject({ leaderId: 3, leaderEpoch: 6 });
  });

  test('ignores an acknowledgment after it has resigned', () => {
    const leader = memberIn('leader');
    leader.step({ kind: 'resigned', epoch: 5, reason: '' });
    expect(respond(leader, 2)).toBe('');
  });

  test('learns of its successor from a response to EndQuorumEpoch', () => {
    const leader = memberIn('leader');
    leader.step({ kind: 'resigned', epoch: 5, reason: '' });
    leader.receive(2, { kind: 'endQuorumEpoch', ...leader.leaderInfo(3), leaderEpoch: 6 });
    expect(leader.persisted).toMatchObject({ leaderId: 3, leaderEpoch: 6 });
  });

  test('completes its shutdown once each voter has responded or failed', () => {
    const leader = memberIn('leader');
    leader.step({ kind: 'shutdownRequested' });
    leader.failRequest('beginQuorumEpoch', 3);
    expect(leader.receive(2, { kind: 'endQuorumEpoch', ...leader.leaderInfo(1) })).toBe('');
    expect(leader.failRequest('endQuorumEpoch', 3)).toBe('finishShutdown');
  });
});

describe('the listeners', () => {
  function announcement({ core }: ScriptedMember, input: RaftInput): RaftEffect | undefined {
    const effects: RaftEffect[] = [];
    core.step(input, 10_001, effects);
    return effects.find(({ kind }) => kind === 'announceLeader');
  }

  test('of a new leader learn the offset up to which they must replay the log', () => {
    const candidate = memberIn('candidate');
    const response = { kind: 'vote', ...candidate.leaderInfo(-1), granted: true } as const;
    const input = { kind: 'responseReceived', correlation: candidate.correlationOf('vote', 2), response } as const;
    expect(announcement(candidate, input)).toMatchObject({ leaderId: 1, isLeader: true, epochStartOffset: 10 });
  });

  test.for([
    { leaderId: 3, announced: 3 },
    { leaderId: 9, announced: -1 },
  ])('of a deposed leader learn of its successor if that has an address: %o', ({ leaderId, announced }) => {
    const request = { kind: 'beginQuorumEpoch', voter: keyOf(1), leaderId, epoch: 6, endpoints: [] } as const;
    expect(announcement(memberIn('leader'), { kind: 'requestReceived', token: 0, request })).toMatchObject({
      leaderId: announced,
      epoch: 6,
      isLeader: false,
    });
  });
});

test("a member reports only the leader's address on the requested listener", () => {
  const hostsOf = ({ core }: ScriptedMember): (string | undefined)[] =>
    ['CONTROLLER', 'SECURE', 'UNKNOWN'].map((listener) => core.leaderAddressOn(listener)?.host);
  const follower = memberIn('unattached');
  expect(hostsOf(follower)).toEqual([undefined, undefined, undefined]);
  begin(follower, { endpoints: [{ name: 'SECURE', host: 'secure', port: 9094 }, ...endpointsOf(7)] });
  expect(hostsOf(follower)).toEqual(['n7', 'secure', undefined]);
  expect(hostsOf(memberIn('leader'))).toEqual(['n1', undefined, undefined]);
});

test.for([
  { isStatic: true, endOffset: 10, isAuthoritative: true },
  { isStatic: true, endOffset: 0, isAuthoritative: false },
  { isStatic: false, endOffset: 10, isAuthoritative: false },
])('only a static voter that still has its log stays authoritative: %o', ({ isStatic, endOffset, isAuthoritative }) => {
  const log = endOffset === 0 ? { endOffset, epochs: [] } : {};
  const member = memberIn('unattached', { isStatic, log, state: { isAuthoritative: true } });
  expect(member.persisted.isAuthoritative).toBe(isAuthoritative);
});
