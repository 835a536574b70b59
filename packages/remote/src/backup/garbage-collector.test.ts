import { BucketError, Chunks, must } from '@tidelog/base';
import { atEachStep } from '@tidelog/log/testing';
import { initialRemotePointer } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import type { Checkpoint } from '../format/checkpoint.ts';
import { partitionId, tailKey } from '../format/keys.ts';
import { Manifests } from '../manifests.ts';
import { BackupFixture, intervalMs } from '../testing/backup-fixture.ts';
import { nextStamp, testPartition, uploadSegment } from '../testing/segments.ts';
import { tryClaim } from './claims.ts';
import { entryAt, remoteTopicRecord, withTail } from './core/entries.ts';
import { GarbageCollector } from './garbage-collector.ts';

/** Stores five checkpoints, of which the third is the horizon. Only the one at `index` has a segment and a tail. */
async function history(index = 0, changes: readonly Partial<Checkpoint>[] = []) {
  const fixture = new BackupFixture();
  const { bucket } = fixture;
  const context = await fixture.claim();
  const segment = await uploadSegment(bucket, [0, 1]);
  const manifest = await new Manifests(bucket).write({
    partition: testPartition,
    append: [segment],
    epochs: [],
    nextStamp,
  });
  const tail = {
    key: tailKey(1, nextStamp()),
    nextOffset: 2,
    segmentOffset: 1,
    lastEpoch: 0,
    epochs: [],
    mayExtendRun: true,
  };
  await bucket.put(tail.key, Chunks.empty);
  const pointer = { ...initialRemotePointer, manifest: manifest.key, manifestOffset: 50, endOffset: 1 };
  const entry = { ...withTail(entryAt(testPartition, pointer), tail), isComplete: true };
  const checkpoints: Checkpoint[] = [];
  for (let at = 0; at < 5; at++) {
    const partitions = new Map(at === index ? [[partitionId(entry), entry]] : []);
    checkpoints.push(await fixture.store({ partitions, ...changes[at] }));
  }
  const collect = async (): Promise<void> => {
    const collector = new GarbageCollector(context);
    await fixture.advance(0);
    collector.stop();
    expect(fixture.fatalErrors).toEqual([]);
  };
  const isStored = ({ key }: { readonly key: string }): boolean => bucket.objects.has(key);
  return {
    fixture,
    bucket,
    context,
    checkpoints,
    segment,
    manifest,
    objects: [segment, manifest, tail],
    collect,
    isStored,
  };
}

const partial = { isConsistent: false };

test('the checkpoints before the horizon are deleted with their objects', async () => {
  const { checkpoints, objects, collect, isStored } = await history(1);
  await collect();
  expect([...checkpoints, ...objects].filter(isStored)).toEqual(checkpoints.slice(2));
});

test.for([
  ['the horizon', 2, []],
  ['the last consistent checkpoint before the horizon', 0, [{}, partial, partial]],
  ["the horizon's ancestor after an undone promotion", 0, [{}, {}, { ...partial, consistentAt: intervalMs }]],
  ['a root', 3, [{}, {}, {}, { isRoot: true }]],
  ['a checkpoint after a gap', 3, [{}, {}, {}, { sequence: 5 }]],
  ['the last consistent checkpoint', 3, [{}, {}, {}, {}, partial]],
  ['the newest checkpoint', 4, [{}, {}, {}, {}, partial]],
] as const)('the objects of %s are kept', async ([, index, changes]) => {
  const { checkpoints, objects, collect, isStored } = await history(index, changes);
  await collect();
  const checkpoint = must(checkpoints[index]);
  const needed = [...objects, checkpoint, { key: checkpoint.imageKey }];
  expect(needed.filter(isStored)).toEqual(needed);
});

test("a tail that can extend the horizon's last run is kept", async () => {
  const { bucket, collect, isStored } = await history(2);
  const key = tailKey(1, nextStamp());
  await bucket.put(key, Chunks.empty);
  await collect();
  expect(isStored({ key })).toBe(true);
});

test("the objects of a restored topic's origin are kept", async () => {
  const { fixture, checkpoints, objects, collect, isStored } = await history();
  const { topicId } = testPartition;
  fixture.apply(
    { type: 'topic', name: 'orders', topicId },
    remoteTopicRecord(topicId, [], { originKey: must(checkpoints[0]).key }),
  );
  await collect();
  expect(objects.filter(isStored)).toEqual(objects);
});

test('the segments of a lost manifest are kept', async () => {
  const { fixture, manifest, segment, collect, isStored } = await history(2);
  fixture.lose(manifest.key);
  await collect();
  expect(isStored(segment)).toBe(true);
});

test.for<readonly [string, (fixture: BackupFixture) => unknown]>([
  ['on a standby controller', (fixture) => (fixture.activeEpoch = undefined)],
  [
    'after another cluster has claimed the prefix',
    ({ bucket, world }) => tryClaim(bucket, { generation: 2, ownerId: testPartition.topicId }, world.random),
  ],
  [
    'if the metadata is older than the backup',
    (fixture) => fixture.apply({ type: 'remoteCheckpoint', sequence: 4, key: '', consistentAt: 0 }),
  ],
])('nothing is deleted %s', async ([, change]) => {
  const { fixture, bucket, collect } = await history();
  await change(fixture);
  await collect();
  expect(bucket.requests.filter(({ operation }) => operation === 'delete')).toEqual([]);
});

test('a controller that is replaced at any deletion stops, and leaves no checkpoint without its objects', () =>
  atEachStep(async (step) => {
    const { fixture, bucket, checkpoints, objects, collect, isStored } = await history(1);
    let deletions = 0;
    bucket.intercept = ({ operation }) => {
      if (operation === 'delete') deletions++;
      if (deletions > step) fixture.activeEpoch = undefined;
    };
    await collect();
    const expired = must(checkpoints[1]);
    if (isStored(expired)) expect([...objects, { key: expired.imageKey }].every(isStored)).toBe(true);
    expect(deletions).toBeLessThanOrEqual(step + 1);
    return deletions > step;
  }));

test('an object that cannot be deleted does not stop the pass', async () => {
  const { bucket, segment, objects, collect, isStored } = await history();
  bucket.intercept = ({ key }) => {
    if (key === segment.key) throw new BucketError('denied', key, 'locked');
  };
  await collect();
  expect(objects.filter(isStored)).toEqual([segment]);
});

test('the horizon advances with each pass, and only the active controller reports it', async () => {
  const { fixture, context, checkpoints } = await history();
  const collector = new GarbageCollector(context);
  await fixture.advance(0);
  await fixture.store();
  await fixture.advance(intervalMs);
  const { time, key } = must(checkpoints[3]);
  expect([collector.restorableFrom, collector.historyStartKey]).toEqual([time, key]);
  fixture.activeEpoch = undefined;
  await fixture.advance(intervalMs);
  expect(collector.restorableFrom).toBeUndefined();
});
