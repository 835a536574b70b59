import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { defaultRaftConfig } from '../../raft-config.ts';
import {
  endpointsOf,
  keyOf,
  memberIn,
  type ScriptedMember,
  type ScriptedOptions,
} from '../../testing/scripted-member.ts';
import type { AddVoterRequest, UpdateVoterRequest } from '../messages.ts';
import { supportedKraftVersions } from './voter-set.ts';

/** Returns a leader of the voters 1 to 3 that has committed its first record, at offset 10. */
function establishedLeader(options?: ScriptedOptions): ScriptedMember {
  const leader = memberIn('leader', options);
  leader.sync();
  leader.serveFetch(2, 11);
  return leader;
}

const add = (leader: ScriptedMember, request: Partial<AddVoterRequest> = {}): string =>
  leader.serve({
    kind: 'addVoter',
    voter: keyOf(0),
    endpoints: endpointsOf(0),
    timeoutMs: 100,
    ackWhenCommitted: true,
    ...request,
  });
const remove = (leader: ScriptedMember, voter = keyOf(3)): string => leader.serve({ kind: 'removeVoter', voter });
const update = (leader: ScriptedMember, request: Partial<UpdateVoterRequest> = {}): string =>
  leader.serve({
    kind: 'updateVoter',
    currentLeaderEpoch: 5,
    voter: keyOf(2),
    endpoints: endpointsOf(9),
    kraftVersions: supportedKraftVersions,
    ...request,
  });
const receiveVersions = (leader: ScriptedMember, response = {}): string =>
  leader.receive(0, { kind: 'apiVersions', error: ErrorCode.NONE, kraftVersions: { min: 1, max: 1 }, ...response });
const voterIds = ({ core }: ScriptedMember): number[] => core.log.voters.voters.map(({ id }) => id);
/** Matches a trace that has no effect besides the response. */
const rejection = (error: ErrorCode): RegExp => new RegExp(`^respond [^,]+ error=${error}$`);

describe.for([
  ['AddRaftVoter', add],
  ['RemoveRaftVoter', remove],
  ['UpdateRaftVoter', update],
] as const)('%s is rejected', ([, change]) => {
  test('by a follower', () =>
    expect(change(memberIn('follower'))).toMatch(rejection(ErrorCode.NOT_LEADER_OR_FOLLOWER)));

  test('until the leader has committed a record of its own epoch', () => {
    const member = memberIn('follower', { state: { leaderEpoch: 4 } });
    member.receiveFetch({ highWatermark: 10 });
    member.wait(defaultRaftConfig.fetchTimeoutMs);
    member.receiveVote(3);
    member.receiveVote(3);
    expect(change(member)).toMatch(rejection(ErrorCode.REQUEST_TIMED_OUT));
  });

  test.for([
    ['waits for a new voter', add],
    ['is uncommitted', update],
  ] as const)('while another change %s', ([, first]) => {
    const leader = establishedLeader();
    first(leader);
    expect(change(leader)).toMatch(rejection(ErrorCode.REQUEST_TIMED_OUT));
  });
});

const otherDisk = { id: 2, directoryId: 'other' };

test.for<readonly [string, (leader: ScriptedMember) => string, ErrorCode]>([
  ['add a voter without an ID', (leader) => add(leader, { voter: keyOf(-1) }), ErrorCode.INVALID_REQUEST],
  ['add an unreachable voter', (leader) => add(leader, { endpoints: [] }), ErrorCode.INVALID_REQUEST],
  ['add a second disk of a voter', (leader) => add(leader, { voter: otherDisk }), ErrorCode.DUPLICATE_VOTER],
  ['remove an observer', (leader) => remove(leader, keyOf(9)), ErrorCode.VOTER_NOT_FOUND],
  ['remove another disk', (leader) => remove(leader, otherDisk), ErrorCode.VOTER_NOT_FOUND],
  ['update an observer', (leader) => update(leader, { voter: keyOf(9) }), ErrorCode.VOTER_NOT_FOUND],
  ['update a voter to another disk', (leader) => update(leader, { voter: otherDisk }), ErrorCode.VOTER_NOT_FOUND],
  ['update in an earlier epoch', (leader) => update(leader, { currentLeaderEpoch: 4 }), ErrorCode.FENCED_LEADER_EPOCH],
  ['make a voter unreachable', (leader) => update(leader, { endpoints: [] }), ErrorCode.INVALID_REQUEST],
  ['downgrade a voter', (leader) => update(leader, { kraftVersions: { min: 0, max: 0 } }), ErrorCode.INVALID_REQUEST],
])('the leader does not %s', ([, change, error]) => expect(change(establishedLeader())).toMatch(rejection(error)));

test('the last voter cannot be removed', () => {
  expect(remove(establishedLeader({ voters: [1] }), keyOf(1))).toMatch(rejection(ErrorCode.INVALID_REQUEST));
});

test('a voter is added once it has caught up, and the new majority commits the change', () => {
  const leader = establishedLeader();
  expect(add(leader)).toBe('send apiVersions to 0');
  leader.serveFetch(0, 10);
  expect(receiveVersions(leader)).toBe('');
  expect(leader.serveFetch(0, 11)).toContain('append 11@5 voters');
  leader.sync();
  expect(leader.serveFetch(2, 12)).toBe('respond fetch hw=11');
  expect(leader.serveFetch(0, 12).split(', ')).toContain('respond addVoter leader=1@5');
  expect(voterIds(leader)).toEqual([0, 1, 2, 3]);
});

test('a voter that adds itself gets its response before the commit', () => {
  const leader = establishedLeader();
  leader.serveFetch(0, 11);
  add(leader, { ackWhenCommitted: false });
  expect(receiveVersions(leader).split(', ')).toContain('respond addVoter leader=1@5');
});

test.for([
  { error: ErrorCode.UNSUPPORTED_VERSION },
  { kraftVersions: { min: 0, max: 0 } },
  { kraftVersions: { min: 2, max: 2 } },
])('a node is not added after the ApiVersions response %j', (response) => {
  const leader = establishedLeader();
  leader.serveFetch(0, 11);
  add(leader);
  expect(receiveVersions(leader, response)).toMatch(rejection(ErrorCode.INVALID_REQUEST));
});

test('a late ApiVersions response adds neither its sender nor the next node', () => {
  for (const isFollowed of [false, true]) {
    const leader = establishedLeader();
    for (const id of [0, 4]) leader.serveFetch(id, 11);
    add(leader);
    expect(leader.wait(99)).toBe('');
    expect(leader.wait(1)).toMatch(rejection(ErrorCode.REQUEST_TIMED_OUT));
    if (isFollowed) add(leader, { voter: keyOf(4) });
    expect(receiveVersions(leader)).toBe('');
  }
});

test('a removed voter does not help to commit its removal, which times out', () => {
  const leader = establishedLeader({ config: { requestTimeoutMs: 100 } });
  expect(remove(leader)).toBe('append 11@5 voters');
  leader.sync();
  expect(leader.serveFetch(3, 12)).toBe('respond fetch hw=11');
  expect(leader.wait(100)).toMatch(rejection(ErrorCode.REQUEST_TIMED_OUT));
});

test('a leader that removes itself leads until the other voters have committed that', () => {
  const leader = establishedLeader();
  remove(leader, keyOf(1));
  leader.sync();
  leader.serveFetch(2, 12);
  expect(leader.role).toBe('leader');
  leader.serveFetch(3, 12);
  expect(leader.role).toBe('resigned');
});

test('an update replaces the endpoints of one voter', () => {
  const leader = establishedLeader();
  expect(update(leader)).toBe('append 11@5 voters, respond updateVoter leader=1@5');
  expect(leader.core.log.voters.voters.map(({ endpoints }) => endpoints)).toEqual([1, 9, 3].map(endpointsOf));
});

describe('a static quorum', () => {
  const upgrade = { kind: 'kraftVersionProposed', epoch: 5, version: 1 } as const;

  test('cannot change its voters', () => {
    expect(add(establishedLeader({ isStatic: true }))).toMatch(rejection(ErrorCode.UNSUPPORTED_VERSION));
  });

  test('becomes dynamic once every voter has reported its directory and its support', () => {
    const leader = establishedLeader({ isStatic: true });
    expect(update(leader)).toBe('respond updateVoter leader=1@5');
    expect(leader.step(upgrade)).toBe('');
    expect(update(leader, { voter: keyOf(3), kraftVersions: { min: 2, max: 1 } })).toMatch(
      rejection(ErrorCode.INVALID_REQUEST),
    );
    update(leader, { voter: keyOf(3), kraftVersions: { min: 0, max: 0 } });
    expect(leader.step(upgrade)).toBe('');
    update(leader, { voter: keyOf(3) });
    expect(leader.step({ ...upgrade, epoch: 4 })).toBe('');
    expect(leader.step(upgrade)).toBe('append 11@5 kraftVersion voters');
    expect(leader.core.log.voterSets.latest).toMatchObject({ offset: 12, value: { voters: [1, 2, 3].map(keyOf) } });
  });

  test('keeps the progress of its voters when it becomes dynamic', () => {
    const leader = memberIn('leader', { isStatic: true, voters: [1, 2] });
    leader.step({ kind: 'written', endOffset: 11 });
    leader.serveFetch(2, 11);
    update(leader);
    leader.step(upgrade);
    expect(leader.sync()).toContain('commit 11');
  });
});

test.for([
  { epoch: 5, version: 0, isRejected: true },
  { epoch: 5, version: 1, isRejected: false },
  { epoch: 5, version: 2, isRejected: true },
  { epoch: 4, version: 1, isRejected: true },
])('a dynamic quorum keeps its kraft.version: %o', ({ isRejected, ...proposal }) => {
  const leader = establishedLeader({ voters: [1], state: { leaderEpoch: 4 } });
  expect(leader.core.rejectKraftVersion(proposal) !== undefined).toBe(isRejected);
  expect(leader.step({ kind: 'kraftVersionProposed', ...proposal })).toBe('');
});
