import { Chunks } from '@tidelog/base';
import { initialRemotePointer } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { partitionId } from '../format/keys.ts';
import { BackupFixture, intervalMs } from '../testing/backup-fixture.ts';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { testPartition } from '../testing/segments.ts';
import { entryAt } from './core/entries.ts';
import {
  isBackupLive,
  listCheckpoints,
  listRecentCheckpoints,
  NoCheckpointError,
  readBackup,
  readHistory,
} from './stored-backup.ts';

test('the checkpoints from before a clock was set back are listed separately and can be selected', async () => {
  const bucket = new MemoryBucket();
  const start = 1_800_000_000_000;
  const keys = [10_000, 15_000, 1000, 6000].map(
    (time, sequence) => `checkpoints/000001-00000000000${sequence}-${start + time}-3-consistent`,
  );
  for (const key of keys) await bucket.put(key, Chunks.empty);
  expect((await readHistory(bucket)).periods).toMatchObject([
    { from: start + 10_000, to: start + 15_000 },
    { from: start + 1000, to: start + 6000 },
  ]);
  // The objects are empty, so the error names the checkpoint that was selected.
  await expect(readBackup(bucket, { at: start + 15_000 })).rejects.toThrow(keys[1]);
});

const partial = { isConsistent: false };

test.for([
  ['the last consistent checkpoint', {}, 2],
  ['a partial checkpoint on request', { acceptsPartial: true }, 3],
  ['a checkpoint by its exact time', { at: intervalMs }, 1],
  ['no checkpoint whose round ends after the time', { at: 2 * intervalMs + 4 }, 1],
  ['a checkpoint whose round ends at the time', { at: 2 * intervalMs + 5 }, 2],
] as const)('a restore chooses %s', async ([, choice, sequence]) => {
  const fixture = new BackupFixture();
  for (const changes of [{}, {}, partial]) await fixture.store(changes);
  expect((await readBackup(fixture.bucket, choice))?.checkpoint.sequence).toBe(sequence);
});

test.for(['key', 'imageKey'] as const)(
  'a restore reports a checkpoint whose %s is lost, and uses the previous one',
  async (lost) => {
    const fixture = new BackupFixture();
    const first = await fixture.store();
    const second = await fixture.store();
    fixture.lose(second[lost]);
    expect(await readBackup(fixture.bucket, { among: [first, second] })).toMatchObject({
      checkpoint: first,
      consistentAt: first.time,
      latestTime: second.time,
      skipped: [{ key: second[lost] }],
    });
  },
);

test.for([1, 2 * intervalMs])(
  'a restore skips a checkpoint from the time %i that the newest generation does not continue',
  async (time) => {
    const fixture = new BackupFixture();
    const ancestor = await fixture.store();
    await fixture.store({ generation: 2, time });
    await fixture.store({ ...partial, generation: 3, consistentAt: ancestor.time });
    expect((await readBackup(fixture.bucket))?.checkpoint.key).toBe(ancestor.key);
  },
);

test.for([
  { rounds: 13, stepMs: 30_000, mustChoose: true },
  { rounds: 12, stepMs: 30_000, mustChoose: false },
  { rounds: 15, stepMs: 20_000, mustChoose: false },
])('a restore does not silently drop many partial rounds: %o', async ({ rounds, stepMs, mustChoose }) => {
  const fixture = new BackupFixture();
  const { time } = await fixture.store();
  for (let round = 1; round <= rounds; round++) await fixture.store({ ...partial, time: time + round * stepMs });
  const outcome = await readBackup(fixture.bucket).catch((error: unknown) => error);
  expect(outcome instanceof NoCheckpointError).toBe(mustChoose);
});

test('a prefix counts as empty only if it has no data', async () => {
  const fixture = new BackupFixture();
  await fixture.claim();
  await fixture.bucket.put('dry-runs/1', Chunks.empty);
  expect(await readBackup(fixture.bucket)).toBeUndefined();
  const { key } = await fixture.store(partial);
  for (const choice of [{}, { at: 1 }])
    await expect(readBackup(fixture.bucket, choice)).rejects.toThrow(NoCheckpointError);
  fixture.lose(key);
  await expect(readBackup(fixture.bucket)).rejects.toThrow(NoCheckpointError);
});

test("a listing ignores other programs' files, but not a checkpoint of an unknown format", async () => {
  const bucket = new MemoryBucket();
  for (const name of ['.DS_Store', '000001-1.partial']) await bucket.put(`checkpoints/${name}`, Chunks.empty);
  expect(await listCheckpoints(bucket)).toEqual([]);
  await bucket.put('checkpoints/000001-newer', Chunks.empty);
  await expect(listCheckpoints(bucket)).rejects.toMatchObject({ kind: 'unknownFormat' });
});

test('the recent checkpoints include the earlier ones if the named one is lost', async () => {
  const fixture = new BackupFixture();
  await fixture.store();
  const { key } = await fixture.store();
  expect(await listRecentCheckpoints(fixture.bucket, key)).toMatchObject([{ sequence: 2 }]);
  fixture.lose(key);
  expect(await listRecentCheckpoints(fixture.bucket, key)).toMatchObject([{ sequence: 1 }]);
});

test.for([
  { ageMs: 0, silentMs: 12_000, isLive: true },
  { ageMs: 0, silentMs: 13_000, isLive: false },
  { ageMs: 8000, silentMs: 6000, isLive: true },
  { ageMs: 8000, silentMs: 7000, isLive: false },
  { ageMs: 60_000, silentMs: 2000, isLive: true },
  { ageMs: 60_000, silentMs: 3000, isLive: false },
])('a cluster counts as running until its next round has timed out: %o', async ({ ageMs, silentMs, isLive }) => {
  const fixture = new BackupFixture();
  const { world, bucket } = fixture;
  const time = world.clock.wall() - ageMs;
  const listed = [await fixture.store({ time: time - 3000 }), await fixture.store({ time, intervalMs: 1000 })];
  const result = isBackupLive(world, bucket, listed);
  for (const ms of [0, silentMs]) await fixture.advance(ms);
  await fixture.store();
  await fixture.advance(1000);
  expect(await world.run(result)).toBe(isLive);
});

test.for([{ dropsTopic: true }, { isRoot: true }, { sequence: 9 }])(
  'the last checkpoint of a deleted topic is found before one with %o',
  async (changes) => {
    const fixture = new BackupFixture();
    const { topicId } = testPartition;
    const entry = entryAt({ topicId, partition: 0 }, initialRemotePointer);
    const partitions = new Map([[partitionId(entry), entry]]);
    fixture.apply({ type: 'topic', name: 'orders', topicId });
    await fixture.store({ partitions });
    const { time } = await fixture.store({ partitions, isRoot: true });
    expect((await readHistory(fixture.bucket)).deletedTopics).toEqual([]);
    fixture.apply({ type: 'removeTopic', topicId });
    await fixture.store(changes);
    expect((await readHistory(fixture.bucket)).deletedTopics).toEqual([{ topic: 'orders', topicId, lastSeenAt: time }]);
  },
);

test('the history has a new period after a partial round, a restore or downtime', async () => {
  const fixture = new BackupFixture();
  const restored = { ...partial, generation: 2 };
  for (const changes of [{}, {}, partial, restored, { ...restored, time: 10 * intervalMs }])
    await fixture.store(changes);
  expect((await readHistory(fixture.bucket)).periods.map(({ checkpoints }) => checkpoints)).toEqual([2, 1, 1, 1]);
});
