import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { endpointsOf, keyOf, memberIn, ScriptedMember, type ScriptedOptions } from '../testing/scripted-member.ts';
import type { FetchRequest, FetchSnapshotRequest } from './messages.ts';
import { supportedKraftVersions } from './voters/voter-set.ts';

/** Returns a leader that has synced offsets 10 to 12 in its own epoch, and has committed nothing. */
function syncedLeader(options?: ScriptedOptions): ScriptedMember {
  const leader = memberIn('leader', options);
  leader.propose();
  leader.propose();
  leader.sync();
  return leader;
}

const snapshot = { offset: 5, epoch: 1 };
const withSnapshot = { log: { snapshots: [{ offset: 0, epoch: 0 }, snapshot] } };
const fetchSnapshot = (leader: ScriptedMember, request: Partial<FetchSnapshotRequest> = {}): string =>
  leader.serve({
    kind: 'fetchSnapshot',
    replica: keyOf(2),
    currentLeaderEpoch: 5,
    id: snapshot,
    position: 0,
    maxBytes: 100,
    ...request,
  });

describe('the high watermark', () => {
  test.each([
    { followers: [12], committed: 12 },
    { followers: [11, 12], committed: 12 },
    { followers: [13, 9, 11], committed: 11 },
    { followers: [11, 13, 9, 12], committed: 12 },
    { followers: [13, 0, 0, 0], committed: -1 },
    // Records of earlier epochs can still be overwritten (Raft 5.4.2).
    { followers: [10, 10], committed: -1 },
  ])('is $committed if the followers have synced up to $followers', ({ followers, committed }) => {
    for (const isStatic of [false, true]) {
      const leader = syncedLeader({ isStatic, voters: [1, ...followers.map((_, i) => i + 2)] });
      for (const [i, offset] of followers.entries()) leader.serveFetch(i + 2, offset);
      expect(leader.core.log.highWatermark).toBe(committed);
    }
  });

  test("counts the leader's records only once they are synced", () => {
    const leader = memberIn('leader');
    leader.step({ kind: 'written', endOffset: 11 });
    expect(leader.serveFetch(2, 11)).toBe('respond fetch hw=-1');
    expect(leader.sync()).toBe('commit 11');
  });

  test('does not decrease, and does not count records that a voter has lost', () => {
    const leader = syncedLeader({ voters: [1, 2, 3, 4, 5] });
    leader.serveFetch(2, 13);
    expect(leader.serveFetch(3, 12)).toContain('commit 12');
    leader.serveFetch(2, 11);
    expect(leader.serveFetch(3, 13)).toBe('respond fetch hw=12');
  });

  test.each<[string, Partial<FetchRequest>, string]>([
    ['from an observer', { replica: keyOf(9) }, ''],
    ['from a voter with a replaced disk', { replica: { id: 2, directoryId: 'new' } }, ''],
    ['in an older epoch', { currentLeaderEpoch: 4 }, ` error=${ErrorCode.FENCED_LEADER_EPOCH}`],
    ['in epoch 0', { currentLeaderEpoch: 0 }, ` error=${ErrorCode.FENCED_LEADER_EPOCH}`],
    ['in a newer epoch', { currentLeaderEpoch: 6 }, ` error=${ErrorCode.UNKNOWN_LEADER_EPOCH}`],
    ['with a negative offset', { fetchOffset: -1 }, ` error=${ErrorCode.INVALID_REQUEST}`],
    ['without a last epoch', { lastFetchedEpoch: -1 }, ` error=${ErrorCode.INVALID_REQUEST}`],
    ['with records of a newer epoch', { lastFetchedEpoch: 6 }, ` error=${ErrorCode.INVALID_REQUEST}`],
    ['from a diverged log', { lastFetchedEpoch: 3 }, ' diverging 10@3'],
    ['from a longer log', { fetchOffset: 14 }, ' diverging 13@5'],
  ])('ignores a fetch %s', (_, request, response) => {
    expect(syncedLeader().serveFetch(2, 13, request)).toBe(`respond fetch hw=-1${response}`);
  });
});

describe('a fetch', () => {
  test('returns written records to a replica, but only committed records to a client', () => {
    const leader = syncedLeader();
    const readAsClient = (): string => leader.serveFetch(-1, 0, { currentLeaderEpoch: -1 });
    leader.propose();
    expect(readAsClient()).toBe('respond fetch hw=-1');
    leader.serveFetch(2, 11);
    expect(readAsClient()).toBe('respond fetch hw=11 records 0..11');
    expect(leader.serveFetch(0, 0)).toBe('respond fetch hw=11 records 0..13');
  });

  test.each<[string, (leader: ScriptedMember) => string, string]>([
    ['a record is written', (leader) => leader.propose() + leader.sync(), 'hw=-1 records 13..14'],
    ['a record is committed', (leader) => leader.serveFetch(2, 11), 'hw=11'],
    ['it times out', (leader) => leader.wait(1), 'hw=-1'],
    [
      'the leader resigns',
      (leader) => leader.step({ kind: 'resigned', epoch: 5, reason: '' }),
      `hw=-1 error=${ErrorCode.NOT_LEADER_OR_FOLLOWER}`,
    ],
  ])('at the log end offset waits until %s', (_, event, response) => {
    const leader = syncedLeader();
    expect(leader.serveFetch(9, 13, { maxWaitMs: 100 }) + leader.wait(99)).toBe('');
    expect(event(leader)).toMatch(new RegExp(`respond fetch ${response}(,|$)`));
  });

  test.each(['follower', 'candidate', 'resigned'] as const)('is rejected in the role %s', (role) => {
    const member = memberIn(role, withSnapshot);
    expect(member.serveFetch(3, 5)).toBe(`respond fetch hw=5 error=${ErrorCode.NOT_LEADER_OR_FOLLOWER}`);
    expect(fetchSnapshot(member)).toContain(`error=${ErrorCode.NOT_LEADER_OR_FOLLOWER}`);
  });

  test.each([
    [{ id: { offset: 0, epoch: 0 } }, ErrorCode.SNAPSHOT_NOT_FOUND],
    [{ id: { offset: 5, epoch: 2 } }, ErrorCode.SNAPSHOT_NOT_FOUND],
    [{ id: { offset: 4, epoch: 1 } }, ErrorCode.SNAPSHOT_NOT_FOUND],
    [{ position: -1 }, ErrorCode.POSITION_OUT_OF_RANGE],
    [{ currentLeaderEpoch: 4, id: { offset: 4, epoch: 1 }, position: -1 }, ErrorCode.FENCED_LEADER_EPOCH],
  ])('of a snapshot with %j is rejected', (request, error) => {
    expect(fetchSnapshot(syncedLeader(withSnapshot), request)).toBe(`respond fetchSnapshot leader=1@5 error=${error}`);
  });
});

describe('a leader', () => {
  test.each<[string, (leader: ScriptedMember) => string, string]>([
    ['a second voter fetches', (leader) => leader.serveFetch(2, 10), 'leader'],
    ['a second voter needs a snapshot', (leader) => leader.serveFetch(2, 0), 'leader'],
    ['a second voter fetches a snapshot', (leader) => fetchSnapshot(leader), 'leader'],
    ['a second voter has an older epoch', (leader) => fetchSnapshot(leader, { currentLeaderEpoch: 4 }), 'resigned'],
    ['the same voter fetches twice', (leader) => leader.serveFetch(3, 10), 'resigned'],
    ["a node with the leader's ID fetches", (leader) => leader.serveFetch(1, 10), 'resigned'],
    [
      'a replaced disk fetches',
      (leader) => leader.serveFetch(2, 10, { replica: { id: 2, directoryId: 'new' } }),
      'resigned',
    ],
  ])('needs a majority in each check-quorum period: %s', (_, contact, role) => {
    const leader = syncedLeader({ ...withSnapshot, voters: [1, 2, 3, 4, 5] });
    leader.serveFetch(4, 10);
    leader.serveFetch(5, 10);
    leader.wait(2999);
    leader.serveFetch(3, 10);
    contact(leader);
    leader.wait(1);
    expect(leader.role).toBe(role);
  });

  test('appends only in its own epoch, and does not reuse the offsets of a failed write', () => {
    const leader = syncedLeader();
    expect([leader.propose(4), leader.propose(5)]).toEqual(['', 'append 13@5 x']);
    leader.step({ kind: 'appendFailed', endOffset: 13, detail: '' });
    expect([leader.propose(), leader.role, leader.core.log.endOffset]).toEqual(['', 'resigned', 13]);
  });

  test('stops if a failed write loses committed records', () => {
    const leader = syncedLeader();
    leader.serveFetch(2, 13);
    expect(leader.step({ kind: 'appendFailed', endOffset: 12, detail: '' })).toBe('fail');
  });

  test('prefers the voters with the longest logs as its successors', () => {
    const leader = syncedLeader();
    leader.serveFetch(2, 11);
    leader.serveFetch(3, 12);
    leader.serveFetch(9, 13);
    leader.step({ kind: 'resigned', epoch: 5, reason: '' });
    expect(leader.core.role).toMatchObject({ preferredCandidates: [keyOf(3), keyOf(2)] });
  });
});

describe('a voter change', () => {
  const remove = (leader: ScriptedMember, id: number): string =>
    leader.serve({ kind: 'removeVoter', voter: keyOf(id) });
  const postponed = `respond removeVoter leader=1@5 error=${ErrorCode.REQUEST_TIMED_OUT}`;

  test("waits for a commit in the leader's epoch, and for the commit of the previous change", () => {
    const leader = syncedLeader({ log: { snapshots: [{ offset: 10, epoch: 3 }] } });
    expect(remove(leader, 3)).toBe(postponed);
    leader.serveFetch(2, 13);
    expect(remove(leader, 3)).toBe('append 13@5 voters');
    expect(leader.wait(2000)).toContain(postponed);
    expect(remove(leader, 2)).toBe(postponed);
  });

  test('that removes the leader needs a majority of the other voters', () => {
    const leader = syncedLeader();
    leader.serveFetch(2, 13);
    remove(leader, 1);
    leader.sync();
    expect(leader.serveFetch(2, 14)).toBe('respond fetch hw=13');
    expect(leader.serveFetch(3, 14)).toContain('commit 14, respond fetch hw=14, respond removeVoter leader=1@5,');
    expect(leader.role).toBe('resigned');
  });

  test('fails if the leader resigns before the commit', () => {
    const leader = syncedLeader();
    leader.serveFetch(2, 13);
    remove(leader, 3);
    expect(leader.step({ kind: 'resigned', epoch: 5, reason: '' })).toContain(
      `respond removeVoter leader=-1@5 error=${ErrorCode.NOT_LEADER_OR_FOLLOWER}`,
    );
  });

  test.each([
    { fetches: [], idleMs: 0, isAdded: false },
    { fetches: [12, 12], idleMs: 0, isAdded: false },
    { fetches: [12, 13], idleMs: 0, isAdded: true },
    { fetches: [13], idleMs: 2000, isAdded: true },
    { fetches: [13], idleMs: 2001, isAdded: false },
  ])('adds only an observer that keeps up with a growing log: %j', ({ fetches, idleMs, isAdded }) => {
    const leader = syncedLeader();
    leader.serveFetch(2, 13);
    for (const offset of fetches) {
      leader.serveFetch(4, offset);
      leader.propose();
    }
    leader.wait(idleMs);
    leader.serve({
      kind: 'addVoter',
      voter: keyOf(4),
      endpoints: endpointsOf(4),
      timeoutMs: 100,
      ackWhenCommitted: true,
    });
    leader.receive(4, { kind: 'apiVersions', error: ErrorCode.NONE, kraftVersions: supportedKraftVersions });
    expect(leader.core.log.voters.has(keyOf(4))).toBe(isAdded);
  });
});

test('the earlier fetch of a removed voter does not count for check-quorum', () => {
  const leader = syncedLeader({ voters: [1, 2, 3, 4, 5] });
  for (const voter of [2, 3, 5]) leader.serveFetch(voter, 13);
  leader.serve({ kind: 'removeVoter', voter: keyOf(5) });
  leader.wait(2999);
  leader.serveFetch(2, 13);
  leader.wait(1);
  expect(leader.role).toBe('resigned');
});

test('a leader tracks every replica, including node 0, and forgets an observer after five minutes', () => {
  const leader = new ScriptedMember({ voters: [1] });
  const { role } = leader.core;
  const tracked = (): number[] => (role.role === 'leader' ? [...role.replicas.values()].map(({ key }) => key.id) : []);
  for (const id of [-1, 0]) leader.serveFetch(id, 10);
  leader.wait(300_000);
  expect(tracked()).toEqual([1, 0]);
  leader.wait(2000);
  expect(tracked()).toEqual([1]);
});

test('a leader knows the high watermark only after it has committed a record of its epoch', () => {
  const leader = memberIn('leader', { log: { committedOffset: 8 } });
  leader.sync();
  expect(leader.core.highWatermarkSince(0)).toBeUndefined();
  leader.serveFetch(2, leader.core.log.endOffset);
  expect(leader.core.highWatermarkSince(Infinity)).toBe(leader.core.log.endOffset);
});
