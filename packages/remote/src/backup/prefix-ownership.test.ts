import { RemoteOwnerState } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { BackupFixture, intervalMs } from '../testing/backup-fixture.ts';
import { testPartition } from '../testing/segments.ts';
import { tryClaim } from './claims.ts';

const successor = { generation: 2, ownerId: testPartition.topicId };

test.for([
  { found: 1, owned: 1 },
  { found: 2, owned: undefined },
])('a checkpoint ends the ownership of earlier generations, even without its claim: %o', async ({ found, owned }) => {
  const fixture = new BackupFixture();
  const { ownership } = await fixture.claim();
  await fixture.store({ generation: found });
  await ownership.check();
  expect(ownership.generation).toBe(owned);
});

test('a slow check does not restore the ownership that a later one has ended', async () => {
  const fixture = new BackupFixture();
  const { ownership } = await fixture.claim();
  const { bucket, world } = fixture;
  bucket.intercept = async ({ key }) => {
    if (key !== 'checkpoints/') return;
    bucket.intercept = undefined;
    await tryClaim(bucket, successor, world.random);
    await ownership.check();
  };
  await ownership.check();
  expect(ownership.generation).toBeUndefined();
});

test.for([true, false])(
  'a prefix without the claim is recognized if it has the last checkpoint: %s',
  async (hasCheckpoint) => {
    const fixture = new BackupFixture();
    const { ownership } = await fixture.claim();
    fixture.bucket.objects.clear();
    await fixture.store();
    if (hasCheckpoint) ownership.onMetadata(fixture.image);
    await ownership.check();
    expect([ownership.isRecognized, ownership.generation]).toEqual([hasCheckpoint, undefined]);
  },
);

test.for([
  { isOwnClaim: true, states: ['checking', 'owner', 'checking'] },
  { isOwnClaim: false, states: ['checking', 'foreign'] },
])('a node stops writing at a later claim, and judges it once it has caught up: %o', async ({ isOwnClaim, states }) => {
  const fixture = new BackupFixture();
  const { ownership } = await fixture.claim();
  const { bucket, world } = fixture;
  const seen: string[] = [];
  ownership.onChange(() => seen.push(ownership.status.state));
  fixture.metadataAsOf = world.clock.monotonic();
  await tryClaim(bucket, successor, world.random);
  await fixture.advance(20 * intervalMs);
  expect([seen, ownership.generation]).toEqual([['checking'], undefined]);

  if (isOwnClaim) {
    fixture.apply({ type: 'remoteOwner', ...successor, state: RemoteOwnerState.OWNER });
    ownership.onMetadata(fixture.image);
  }
  fixture.metadataAsOf = world.clock.monotonic();
  await fixture.advance(intervalMs);
  expect(ownership.status.state).toBe(states[1]);
  // The node loses the quorum again, so its verdict remains, and it cannot judge a new conflict.
  await tryClaim(bucket, { ...successor, generation: 3 }, world.random);
  await fixture.advance(20 * intervalMs);
  expect(seen.filter((state, index) => state !== seen[index - 1])).toEqual(states);
});
