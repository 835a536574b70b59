import { must } from '@tidelog/base';
import { remoteStorageFeature, RemoteOwnerState } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { BackupFixture, intervalMs } from '../testing/backup-fixture.ts';
import { testPartition } from '../testing/segments.ts';
import { BackupConflictError } from './backup-context.ts';
import { listClaims, tryClaim } from './claims.ts';
import { PrefixClaimer } from './prefix-claimer.ts';

/** Returns a cluster that was restored from the only checkpoint in its bucket. */
async function restoredCluster() {
  const fixture = new BackupFixture();
  const context = await fixture.claim();
  const checkpoint = await fixture.store();
  fixture.apply({ type: 'remoteOwner', ...must(fixture.image.remoteOwner), state: RemoteOwnerState.READ_ONLY });
  context.ownership.onMetadata(fixture.image);
  const claimer = new PrefixClaimer(context);
  const promote = async (options: { isForced: boolean }, meanwhile?: () => unknown): Promise<number | string> => {
    const result = claimer.promote(options);
    await fixture.advance(0);
    await meanwhile?.();
    await fixture.advance(10 * intervalMs);
    return result;
  };
  return { fixture, checkpoint, promote };
}

/** Runs a new cluster on the bucket's present content, until it has had time to claim the prefix. */
async function startCluster(fixture: BackupFixture): Promise<void> {
  const context = fixture.createContext();
  fixture.apply({ type: 'featureLevel', name: remoteStorageFeature, featureLevel: 1 });
  void new PrefixClaimer(context);
  for (let step = 0; step < 4; step++) {
    context.ownership.onMetadata(fixture.image);
    await fixture.advance(0);
  }
}

test('the owner ID is committed before its claim is written, and the ownership after it', async () => {
  const fixture = new BackupFixture();
  const statesAtUpload: unknown[] = [];
  fixture.bucket.intercept = ({ operation }) => {
    if (operation === 'put') statesAtUpload.push(fixture.image.remoteOwner?.state);
  };
  await startCluster(fixture);
  expect(statesAtUpload).toEqual([RemoteOwnerState.CLAIMING]);
  const { generation, ownerId } = must((await listClaims(fixture.bucket))[0]);
  expect(fixture.image.remoteOwner).toMatchObject({ generation, ownerId, state: RemoteOwnerState.OWNER });
});

test('a cluster whose claim meets a rival does not become the owner', async () => {
  const fixture = new BackupFixture();
  const { bucket, world } = fixture;
  bucket.intercept = async ({ operation }) => {
    if (operation !== 'put') return;
    bucket.intercept = undefined;
    await tryClaim(bucket, { generation: 1, ownerId: testPartition.topicId }, world.random);
  };
  await startCluster(fixture);
  expect(fixture.image.remoteOwner?.state).toBe(RemoteOwnerState.CLAIMING);
});

test('a cluster that starts empty instead of being restored stops', async () => {
  const former = new BackupFixture();
  await former.claim();
  await former.store();
  const fixture = new BackupFixture();
  for (const [key, object] of former.bucket.objects) fixture.bucket.objects.set(key, object);
  await startCluster(fixture);
  expect([fixture.fatalErrors, fixture.image.remoteOwner]).toEqual([[expect.any(BackupConflictError)], undefined]);
});

test('a promotion claims the next generation', async () => {
  const { fixture, promote } = await restoredCluster();
  expect(await promote({ isForced: false })).toBe(2);
  expect(fixture.image.remoteOwner).toMatchObject({ generation: 2, state: RemoteOwnerState.OWNER });
});

test('a promotion is rejected while the former cluster is writing', async () => {
  const { fixture, promote } = await restoredCluster();
  expect(await promote({ isForced: false }, () => fixture.store())).toMatch('still writing');
  expect(await listClaims(fixture.bucket)).toHaveLength(1);
});

test('only a forced promotion continues without the last checkpoint', async () => {
  const { fixture, checkpoint, promote } = await restoredCluster();
  fixture.lose(checkpoint.key);
  expect(await promote({ isForced: false })).toMatch('last checkpoint');
  expect(await promote({ isForced: true })).toBe(2);
});

test('not even a forced promotion takes over the backup of an unrelated cluster', async () => {
  const { fixture, promote } = await restoredCluster();
  const unrelated = new BackupFixture();
  await unrelated.store({ sequence: 7 });
  fixture.bucket.objects.clear();
  for (const [key, object] of unrelated.bucket.objects) fixture.bucket.objects.set(key, object);
  expect(await promote({ isForced: true })).toMatch('unrelated cluster');
});
