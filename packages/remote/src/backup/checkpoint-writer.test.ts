import { BucketError, must } from '@tidelog/base';
import { atEachStep } from '@tidelog/log/testing';
import { describe, expect, test } from 'vitest';
import { readCheckpoint } from '../format/checkpoint.ts';
import { BackupFixture, intervalMs } from '../testing/backup-fixture.ts';
import { testPartition } from '../testing/segments.ts';
import { BackupConflictError } from './backup-context.ts';
import { CheckpointWriter } from './checkpoint-writer.ts';
import { listCheckpoints, readBackup } from './stored-backup.ts';

/** Runs the first round of a new controller. */
async function runRound(fixture: BackupFixture): Promise<void> {
  const writer = new CheckpointWriter(await fixture.claim());
  await fixture.advance(0);
  writer.stop();
}

describe.for(['the bucket fails', 'the controller is replaced'])('if %s at any upload', (fault) => {
  test('a committed checkpoint is readable, and a listed one is committed', () =>
    atEachStep(async (step) => {
      const fixture = new BackupFixture();
      const { bucket } = fixture;
      const writer = new CheckpointWriter(await fixture.claim());
      let uploads = 0;
      bucket.intercept = ({ operation, key }) => {
        if (operation !== 'put') return;
        uploads++;
        if (uploads <= step) return;
        if (fault === 'the bucket fails') throw new BucketError('denied', key, 'failed');
        fixture.activeEpoch = undefined;
      };
      await fixture.advance(0);
      writer.stop();
      const { key, consistentAt } = must(fixture.image.remoteCheckpoint);
      if (key !== '') expect(bucket.objects.has((await readCheckpoint(bucket, key)).imageKey)).toBe(true);
      for (const listed of await listCheckpoints(bucket)) expect(listed.key).toBe(key);
      const isInterrupted = uploads > step;
      expect(consistentAt).toBe(isInterrupted ? 0 : (await readBackup(bucket))?.checkpoint.time);
      return isInterrupted;
    }));
});

test('a successor completes the upload of a committed checkpoint, and continues with a root', async () => {
  const fixture = new BackupFixture();
  const { key } = await fixture.store();
  fixture.bucket.objects.delete(key);
  await runRound(fixture);
  expect(await listCheckpoints(fixture.bucket)).toMatchObject([{ key }, { sequence: 2, isRoot: true }]);
});

test('a controller whose metadata is older than the backup stops without writing', async () => {
  const fixture = new BackupFixture();
  const { key } = await fixture.store();
  fixture.apply({ type: 'remoteCheckpoint', sequence: 0, key: '', consistentAt: 0 });
  await runRound(fixture);
  expect(fixture.fatalErrors).toEqual([expect.any(BackupConflictError)]);
  expect(await listCheckpoints(fixture.bucket)).toMatchObject([{ key }]);
});

test('an idle cluster repeats its checkpoint until the metadata changes', async () => {
  const fixture = new BackupFixture();
  const writer = new CheckpointWriter(await fixture.claim());
  for (const ms of [0, intervalMs, intervalMs]) await fixture.advance(ms);
  fixture.apply({ type: 'topic', name: 'orders', topicId: testPartition.topicId });
  await fixture.advance(intervalMs);
  writer.stop();
  expect((await listCheckpoints(fixture.bucket)).map(({ sequence }) => sequence)).toEqual([1, 2, 2, 3]);
  expect((await readBackup(fixture.bucket))?.image.topics.size).toBe(1);
});
