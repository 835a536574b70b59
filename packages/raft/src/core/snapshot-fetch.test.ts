import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { defaultRaftConfig } from '../raft-config.ts';
import { memberIn, votersOf, type ScriptedMember } from '../testing/scripted-member.ts';
import type { FetchSnapshotResponse } from './messages.ts';

const id = { offset: 20, epoch: 5 };
const fetchAgain = 'send fetch epoch=5 10@3 to 2';

/** Returns a follower that has 4 of the snapshot's 10 bytes from an earlier attempt. */
function transferring(): ScriptedMember {
  const follower = memberIn('follower');
  expect(follower.receiveFetch({ snapshotId: id })).toBe('openSnapshotPart');
  expect(follower.step({ kind: 'snapshotPartOpened', id, position: 4 })).toBe('send fetchSnapshot 20@5 from 4 to 2');
  return follower;
}

const receiveChunk = (follower: ScriptedMember, response: Partial<FetchSnapshotResponse> = {}): string =>
  follower.receive(2, {
    kind: 'fetchSnapshot',
    ...follower.leaderInfo(2),
    id,
    size: 10,
    position: 4,
    bytes: Buffer.alloc(6),
    ...response,
  });
const install = (member: ScriptedMember, snapshot = id): string =>
  member.step({ kind: 'snapshotInstalled', id: snapshot, voters: votersOf([1, 2, 4]), kraftVersion: 1 });

test.for([{ offset: -1 }, { epoch: -1 }, { epoch: 6 }])('a snapshot with %o is not fetched', (changes) => {
  const trace = memberIn('follower').receiveFetch({ snapshotId: { ...id, ...changes } });
  expect(trace).not.toMatch(/openSnapshotPart|stopOnConflict/);
});

test.for([{ offset: 19 }, { epoch: 4 }])('the results for another snapshot, with %o, are ignored', (changes) => {
  const follower = memberIn('follower');
  const other = { ...id, ...changes };
  follower.receiveFetch({ snapshotId: id });
  expect(follower.step({ kind: 'snapshotPartOpened', id: other, position: 4 })).toBe('');
  expect(follower.step({ kind: 'snapshotRejected', id: other, detail: '' })).toBe('');
});

test.for(['follower', 'leader'] as const)('a %s without a transfer ignores the results of an earlier one', (role) => {
  expect(memberIn(role).step({ kind: 'snapshotPartOpened', id, position: 4 })).toBe('');
});

test('a repeated opening of the file does not move the position', () => {
  const follower = transferring();
  follower.step({ kind: 'snapshotPartOpened', id, position: 0 });
  expect(receiveChunk(follower)).toContain('installSnapshot');
});

test.for([
  ['has a part of the rest', { bytes: Buffer.alloc(5) }, 'writeSnapshotPart, send fetchSnapshot 20@5 from 9 to 2'],
  ['has the rest', {}, 'writeSnapshotPart, installSnapshot'],
  ['is too long', { bytes: Buffer.alloc(7) }, `discardSnapshotPart, ${fetchAgain}`],
  ['is empty', { bytes: Buffer.alloc(0) }, `discardSnapshotPart, ${fetchAgain}`],
  ['has another position', { position: 3 }, `discardSnapshotPart, ${fetchAgain}`],
  ['rejects the position', { error: ErrorCode.POSITION_OUT_OF_RANGE }, `discardSnapshotPart, ${fetchAgain}`],
  ['lacks the snapshot', { error: ErrorCode.SNAPSHOT_NOT_FOUND }, fetchAgain],
] as const)('a response that %s', ([, response, trace]) => expect(receiveChunk(transferring(), response)).toBe(trace));

test('a response from a later epoch ends the transfer', () => {
  expect(receiveChunk(transferring(), { leaderId: 3, leaderEpoch: 6 })).not.toContain('writeSnapshotPart');
});

test('a chunk that arrives after the follower has lost its leader is not written', () => {
  const follower = transferring();
  follower.serveVote(3, { epoch: 6 });
  expect(receiveChunk(follower, { leaderId: 2, leaderEpoch: 5 })).toBe('');
});

test('each chunk counts as contact with the leader, so a long transfer causes no election', () => {
  const follower = transferring();
  for (const position of [4, 5]) {
    follower.wait(defaultRaftConfig.fetchTimeoutMs - 1);
    receiveChunk(follower, { position, bytes: Buffer.alloc(1) });
  }
  expect(follower.role).toBe('follower');
});

test('a snapshot that lacks committed records is not fetched', () => {
  const follower = memberIn('follower', { log: { committedOffset: 10 } });
  expect(follower.receiveFetch({ snapshotId: { offset: 8, epoch: 2 } })).toMatch(
    /^stopOnConflict(?!.*openSnapshotPart)/,
  );
});

test('the log restarts with the voters of the snapshot, however long its verification takes', () => {
  const follower = transferring();
  receiveChunk(follower);
  expect(follower.wait(60_000)).toBe('');
  expect(install(follower)).toBe('restart log at 20@5, commit 20, send fetch epoch=5 20@5 to 2');
  expect(follower.core.log.voters).toEqual(votersOf([1, 2, 4]));
  follower.wait(defaultRaftConfig.fetchTimeoutMs);
  expect(follower.role).toBe('prospective');
});

test('a corrupt snapshot leaves the log unchanged', () => {
  const follower = transferring();
  receiveChunk(follower);
  expect(follower.step({ kind: 'snapshotRejected', id, detail: '' })).toBe(fetchAgain);
});

test.for([
  { role: 'follower', offset: 10, epoch: 3, restarts: false },
  { role: 'follower', offset: 5, epoch: 1, restarts: false },
  { role: 'follower', offset: 8, epoch: 2, restarts: true },
  { role: 'unattached', offset: 11, epoch: 3, restarts: true },
  { role: 'leader', offset: 8, epoch: 2, restarts: false },
] as const)('a snapshot replaces only a log that lacks its records: %o', ({ role, restarts, ...snapshot }) => {
  const member = memberIn(role);
  expect(install(member, snapshot).includes('restart log')).toBe(restarts);
  expect(member.core.log.latestSnapshot).toEqual(snapshot);
});
