import { BucketError, must, Scheduler } from '@tidelog/base';
import { expect, test } from 'vitest';
import { partitionId } from '../format/keys.ts';
import { BackupFixture } from '../testing/backup-fixture.ts';
import { readBackup } from './stored-backup.ts';
import { findLostObjects, verifyBackup, verifyCheckpoint } from './verify-backup.ts';

async function backedUp(configs: Readonly<Record<string, string>> = {}) {
  const fixture = new BackupFixture();
  const { entry, keys } = await fixture.storeRecords(configs);
  const { bucket } = fixture;
  const keyAt = (offset: number): string => must(keys[offset]);
  const corrupt = (offset: number): void => void must(bucket.objects.get(keyAt(offset))).fill(0xff, 62, 63);
  return { fixture, bucket, entry, keyAt, corrupt };
}

test('an intact backup has no damage, and reports the offsets that a restore would recover', async () => {
  const { bucket } = await backedUp();
  const partitions = [{ topic: 'orders', startOffset: 0, endOffset: 4, segments: 2 }];
  expect(await verifyBackup(bucket)).toMatchObject({ partitions, damage: [], lostObjects: [] });
});

test.for([0, 1, 2, 3])('the loss of the object with offset %i is found', async (from) => {
  const { fixture, bucket, entry, keyAt } = await backedUp();
  const key = keyAt(from);
  fixture.lose(key);
  const lostObjects = [{ key, from, to: from + 1, isAccepted: false }];
  expect(await verifyBackup(bucket, { checksums: false })).toMatchObject({ damage: [{ key }], lostObjects });
  expect(await findLostObjects(bucket, entry, fixture.image, Scheduler.of(fixture.world))).toMatchObject(lostObjects);
});

test('a corrupt batch in a segment is found by reading its checksums', async () => {
  const { fixture, bucket, entry, keyAt, corrupt } = await backedUp();
  corrupt(0);
  const found = [{ key: keyAt(0) }];
  expect((await verifyBackup(bucket))?.damage).toMatchObject(found);
  expect((await verifyBackup(bucket, { checksums: false }))?.damage).toEqual([]);
  expect(await findLostObjects(bucket, entry, fixture.image, Scheduler.of(fixture.world))).toMatchObject(found);
});

test.for([
  { policy: 'delete', offset: 1, fault: 'missing', isFound: true },
  { policy: 'delete', offset: 0, fault: 'missing', isFound: false },
  { policy: 'compact', offset: 0, fault: 'corrupt', isFound: true },
])('a restore checks the segments that its leaders will download: %o', async ({ policy, offset, fault, isFound }) => {
  const { fixture, bucket, keyAt, corrupt } = await backedUp({ 'cleanup.policy': policy });
  if (fault === 'missing') fixture.lose(keyAt(offset));
  else corrupt(offset);
  const { damage } = await verifyCheckpoint(bucket, must(await readBackup(bucket)), { depth: 'last' });
  expect(damage).toHaveLength(Number(isFound));
});

test('a lost manifest loses all uploaded segments', async () => {
  const { fixture, bucket, entry } = await backedUp();
  const key = entry.pointer.manifest;
  fixture.lose(key);
  expect((await verifyBackup(bucket))?.lostObjects).toMatchObject([{ key, from: 0, to: 2 }]);
});

test('a manifest that does not end at the remote end is corrupt', async () => {
  const { fixture, bucket, entry } = await backedUp();
  const pointer = { ...entry.pointer, endOffset: 3 };
  await fixture.store({ partitions: new Map([[partitionId(entry), { ...entry, pointer }]]) });
  expect((await verifyBackup(bucket))?.damage).toMatchObject([{ key: pointer.manifest }]);
});

test('an accepted loss is listed, but does not stop a restore', async () => {
  const { fixture, bucket, entry, keyAt } = await backedUp();
  const lost = { partition: 0, key: keyAt(0), from: 0, to: 1 };
  fixture.lose(lost.key);
  fixture.apply({ type: 'acceptedLoss', topicId: entry.topicId, objects: [lost] });
  await fixture.store({ partitions: new Map([[partitionId(entry), entry]]) });
  expect(await verifyBackup(bucket)).toMatchObject({ damage: [], lostObjects: [{ ...lost, isAccepted: true }] });
});

test.for([0, 2])('an outage while offset %i is read is not reported as a loss', async (offset) => {
  const { bucket, keyAt } = await backedUp();
  bucket.intercept = ({ key }) => {
    if (key === keyAt(offset)) throw new BucketError('unavailable', key, 'the bucket is down');
  };
  await expect(verifyBackup(bucket)).rejects.toThrow(BucketError);
});
