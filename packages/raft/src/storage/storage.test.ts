import { expect, test } from 'vitest';
import { zeroUuid } from '@tidelog/base';
import { TestWorld } from '@tidelog/log/testing';
import { memoryWorld } from '../testing/node-fixture.ts';
import { VoterSet } from '../core/voters/voter-set.ts';
import { CommittedOffsetFile } from './committed-offset-file.ts';
import { QuorumStateFile } from './quorum-state-file.ts';
import { SnapshotStore } from './snapshot-store.ts';

const directory = '/a';
const voter = { id: 1, directoryId: `${'A'.repeat(19)}B1A` };

function emptyDisk(): ReturnType<typeof memoryWorld> {
  const world = memoryWorld();
  world.disk.makeDirectory(directory);
  return world;
}

test('quorum-state round-trips through the JSON format of Kafka in versions 0 and 1', async () => {
  const { disk } = emptyDisk();
  const file = new QuorumStateFile(disk, directory, 1);
  expect(file.read()).toBeUndefined();
  const state = { leaderId: 3, leaderEpoch: 7, voted: voter, isAuthoritative: false };
  await file.write(state, { kraftVersion: 1, voterIds: [1, 3] });
  expect(JSON.parse(disk.readFile('/a/quorum-state').toString())).toEqual({
    leaderId: 3,
    leaderEpoch: 7,
    votedId: 1,
    votedDirectoryId: voter.directoryId,
    data_version: 1,
  });
  expect(file.read()).toEqual(state);
  await file.write(state, { kraftVersion: 0, voterIds: [1, 3] });
  expect(JSON.parse(disk.readFile('/a/quorum-state').toString())).toEqual({
    clusterId: '',
    leaderId: 3,
    leaderEpoch: 7,
    votedId: 1,
    appliedOffset: 0,
    currentVoters: [{ voterId: 1 }, { voterId: 3 }],
    data_version: 0,
  });
  expect(file.read()).toEqual({ ...state, voted: { id: 1, directoryId: zeroUuid } });
});

test.each([
  ['', 'is not valid JSON'],
  ['[]', 'data_version'],
  ['null', 'quorum-state'],
  ['{"votedId":-2,"data_version":1}', 'votedId'],
  ['{"votedId":1.5,"data_version":1}', 'votedId'],
  ['{"leaderEpoch":1,"data_version":9}', 'unknown format version 9'],
  ['{"leaderEpoch":"x","data_version":1}', 'leaderEpoch'],
  ['{"votedId":1,"votedDirectoryId":"?","data_version":1}', 'votedDirectoryId'],
])('a corrupt quorum-state file %j is rejected', (text, expected) => {
  const { disk } = emptyDisk();
  disk.replaceFile('/a/quorum-state', Buffer.from(text));
  expect(() => new QuorumStateFile(disk, directory, 1).read()).toThrow(expected);
});

async function someSnapshot(): Promise<{ bytes: Buffer; id: { offset: number; epoch: number } }> {
  const world = emptyDisk();
  const id = { offset: 12, epoch: 3 };
  const voters = new VoterSet([{ ...voter, endpoints: [], kraftVersions: { min: 0, max: 1 } }]);
  const records = Array.from({ length: 5 }, (_, i) => Buffer.alloc(100_000, i));
  const input = { id, lastContainedLogTimestamp: 99, kraftVersion: 1, voters, records };
  const store = new SnapshotStore(world, directory);
  await store.create(input);
  expect(store.load()).toEqual([id]);
  expect(store.content(id)).toMatchObject({ kraftVersion: 1, lastContainedLogTimestamp: 99 });
  expect([...(await store.reader(id)).records()]).toEqual(records);
  return { id, bytes: world.disk.readFile('/a/00000000000000000012-0000000003.checkpoint') };
}

test('a snapshot transfer resumes after a restart and the snapshot is installed', async () => {
  const { id, bytes } = await someSnapshot();
  const world = emptyDisk();
  const first = new SnapshotStore(world, directory);
  expect(await first.openPart(id)).toBe(0);
  await first.writePart(id, 0, bytes.subarray(0, 1000));
  const second = new SnapshotStore(world, directory);
  expect(second.load()).toEqual([]);
  expect(await second.openPart(id)).toBe(1000);
  await second.writePart(id, 1000, bytes.subarray(1000));
  expect(await second.install(id, bytes.length)).toMatchObject({ sizeInBytes: bytes.length });
  expect(second.load()).toEqual([id]);
});

test('a truncated, modified or overlong snapshot is rejected and deleted', async () => {
  const { id, bytes } = await someSnapshot();
  const world = emptyDisk();
  const store = new SnapshotStore(world, directory);
  const install = async (content: Buffer): Promise<unknown> => {
    await store.discardPart(id);
    await store.writePart(id, 0, content);
    return store.install(id, content.length);
  };
  for (const length of [1, 60, 61, 1000, bytes.length - 80, bytes.length - 1]) {
    await expect(install(bytes.subarray(0, length)), `truncated to ${length} bytes`).rejects.toThrow('/a/');
  }
  for (let at = 17; at < bytes.length; at += 9973) {
    const changed = Buffer.from(bytes);
    changed[at] = (changed[at] ?? 0) ^ 0x10;
    await expect(install(changed), `modified at byte ${at}`).rejects.toThrow('/a/');
  }
  await expect(install(Buffer.concat([bytes, bytes]))).rejects.toThrow('after the snapshot footer');
  expect(world.disk.list(directory)).toEqual([]);
});

test('a slow write of quorum-state does not overwrite a later one', async () => {
  const world = new TestWorld();
  world.disk.makeDirectory(directory);
  const file = new QuorumStateFile(world.disk, directory, 1);
  const write = (leaderEpoch: number) => () =>
    file.write({ leaderId: 1, leaderEpoch, voted: voter, isAuthoritative: false }, { kraftVersion: 1, voterIds: [1] });
  await world.interleave(0, write(1), write(2));
  expect(file.read()?.leaderEpoch).toBe(2);
});

test('an offset that is committed during a write of committed-offset is written next', async () => {
  const file = new CommittedOffsetFile(emptyDisk().disk, directory);
  file.write(1);
  file.write(2);
  await file.settled();
  expect(file.read()).toBe(2);
});

test.each([{ voted: { id: 0, directoryId: zeroUuid } }, { isAuthoritative: true }, { isFresh: true }] as const)(
  'quorum-state keeps %j across a power failure',
  async (changes) => {
    const { disk, random } = emptyDisk();
    const state = { leaderId: -1, leaderEpoch: 7, voted: undefined, isAuthoritative: false, ...changes };
    await new QuorumStateFile(disk, directory, 1).write(state, { kraftVersion: 0, voterIds: [0, 1] });
    disk.crash(random);
    const file = new QuorumStateFile(disk, directory, 1);
    expect([file.read(), file.durableEpoch]).toEqual([state, 7]);
  },
);

test('an unreadable quorum-state file does not count as a missing vote', () => {
  const { disk } = emptyDisk();
  disk.fault = () => 'EIO';
  expect(() => new QuorumStateFile(disk, directory, 1).read()).toThrow('EIO');
});

test('a missing or torn committed-offset file proves no commit', async () => {
  const { disk } = emptyDisk();
  const file = new CommittedOffsetFile(disk, directory);
  expect(file.read()).toBe(0);
  disk.fault = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
  file.write(1_000_000_000);
  await file.settled();
  expect(file.read()).toBe(0);
});
