import { zeroUuid } from '@tidelog/base';
import { atEachStep, TestWorld } from '@tidelog/log/testing';
import { expect, test } from 'vitest';
import { recoveryEpochGap } from '../core/log-conflict.ts';
import { VoterSet } from '../core/voters/voter-set.ts';
import { votersOf } from '../testing/scripted-member.ts';
import { openStoredLog } from '../testing/stored-log.ts';
import { ConflictMarker, LogConflictError } from './conflict-marker.ts';
import { formatMetadataDirectory } from './format.ts';
import { inspectMetadataLog } from './inspect-log.ts';
import { loadLog } from './load-log.ts';
import { QuorumStateFile } from './quorum-state-file.ts';
import { recoverMetadataLog } from './recover-log.ts';
import { SnapshotStore } from './snapshot-store.ts';

const local = { id: 1, directoryId: zeroUuid };
const record = Buffer.from('record');

test('a node is authoritative, and free of its conflict, only once the new epoch is durable', () =>
  atEachStep(async (step) => {
    const world = new TestWorld();
    const log = await openStoredLog(world);
    const conflict = new ConflictMarker(world.disk, log.path);
    await conflict.write('diverged');
    const isInterrupted = await world.interrupt(step, () =>
      recoverMetadataLog({ world, log, local, voters: undefined, records: [record] }),
    );
    await world.disk.syncDirectory(log.path);
    world.disk.crash(world.random);
    const { endOffset, lastEpoch } = inspectMetadataLog(world, log.path);
    const state = new QuorumStateFile(world.disk, log.path, local.id).read();
    if (endOffset < 2) expect(() => conflict.check()).toThrow(LogConflictError);
    if (state === undefined && isInterrupted) return true;
    expect(state).toEqual({ leaderId: 1, leaderEpoch: lastEpoch, voted: local, isAuthoritative: true });
    expect(() => conflict.check()).not.toThrow();
    return isInterrupted;
  }));

test('a recovery appends each record once, and replaces the voters in a much later epoch', async () => {
  const world = new TestWorld();
  const log = await openStoredLog(world);
  const former = votersOf([1, 2, 3], { directoryId: zeroUuid });
  const sole = votersOf([1], local);
  await formatMetadataDirectory({ world, metadataDir: log.path, voters: former.voters, isDynamic: true, records: [] });
  expect(inspectMetadataLog(world, log.path)).toMatchObject({ endOffset: 0, kraftVersion: 1, voters: former.voters });
  const records = Array.from({ length: 2000 }, () => record);
  const formerEpoch = 10 * recoveryEpochGap;
  const epoch = await world.run(recoverMetadataLog({ world, log, local, voters: sole.voters, records, formerEpoch }));
  expect(epoch).toBeGreaterThanOrEqual(formerEpoch + 2 * recoveryEpochGap);
  expect(inspectMetadataLog(world, log.path)).toEqual({
    endOffset: 2002,
    lastEpoch: epoch,
    kraftVersion: 1,
    voters: sole.voters,
    lastElectionVoterIds: [1],
  });
  expect(new QuorumStateFile(world.disk, log.path, local.id).read()?.isAuthoritative).toBe(false);
  expect(JSON.parse(world.disk.readFile(`${log.path}/quorum-state`).toString())).toMatchObject({ data_version: 1 });
  const snapshots = new SnapshotStore(world, log.path);
  const { initial } = await world.run(loadLog({ log, snapshots, configuredVoters: VoterSet.none, committedOffset: 5 }));
  expect(initial).toMatchObject({
    committedOffset: 5,
    voterSets: [
      { offset: -1, value: former },
      { offset: 2001, value: sole },
    ],
    kraftVersions: [{ offset: -1, value: 1 }],
  });
});

test('a recovery whose records do not fit on the disk fails', async () => {
  const world = new TestWorld();
  const log = await openStoredLog(world);
  world.disk.capacityBytes = world.disk.usedBytes() + 1000;
  const recovery = recoverMetadataLog({ world, log, local, voters: undefined, records: [Buffer.alloc(2000)] });
  await expect(world.run(recovery)).rejects.toThrow(log.path);
});
