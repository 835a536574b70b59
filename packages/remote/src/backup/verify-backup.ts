/** Checks that every object that a restore or a consumer could need exists, for `tidelog remote verify`. */
import { BucketError, type Bucket, type Millis } from '@tidelog/core';
import { listAll } from '../bucket/list-all.ts';
import { loadAhead } from '../bucket/load-ahead.ts';
import { generationsPrefix, partitionPrefix } from '../format/keys.ts';
import { manifestRange } from '../format/manifest.ts';
import { objectSizeOf, type RemoteSegment } from '../format/segment-format.ts';
import { readProducerSnapshot, readSegment } from '../format/segment-reader.ts';
import { BackupReader } from './backup-reader.ts';
import { listClaims } from './claims.ts';
import { isBackedUp } from './core/partitions.ts';
import { objectFault } from './stamped-objects.ts';
import { damageOf, readBackup, type Damage, type StoredPartition } from './stored-backup.ts';

export interface VerifyOptions {
  /** Also downloads all records and checks their checksums. */
  readonly checksums?: boolean | undefined;
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
}

interface VerifiedPartition {
  readonly topic: string;
  readonly partition: number;
  /** A restore would recover the offsets from `startOffset` to before `endOffset`. */
  readonly startOffset: number;
  readonly endOffset: number;
  readonly segments: number;
  readonly segmentBytes: number;
  readonly tailBytes: number;
}

export interface Verification {
  readonly clusterId: string;
  readonly generation: number;
  /** The wall-clock time of the newest metadata image, and that of the newest image or tail. */
  readonly metadataTime: Millis;
  readonly recoveryPoint: Millis;
  /** The wall-clock time of each broker's newest tail. */
  readonly tailTimes: Readonly<Record<number, Millis>>;
  readonly partitions: readonly VerifiedPartition[];
  readonly topicsWithoutBackup: readonly string[];
  readonly damage: readonly Damage[];
}

const concurrentPartitions = 8;

/** Returns undefined if the prefix has no backup. It only reads, so the cluster may be running. */
export async function verifyBackup(bucket: Bucket, options: VerifyOptions = {}): Promise<Verification | undefined> {
  const backup = await readBackup(bucket);
  if (backup === undefined) return undefined;
  const { image, imageStamp, clusterId } = backup;
  const damage = [...backup.damage];
  if (!(await listClaims(bucket)).some(({ ownerId }) => ownerId === image.remoteOwner?.ownerId)) {
    damage.push({ key: generationsPrefix, problem: `the claim to generation ${imageStamp.generation} is missing` });
  }
  const reader = new BackupReader(bucket, (error) => damage.push(damageOf(error)));
  const partitions: VerifiedPartition[] = [];
  const verify = (one: StoredPartition): Promise<VerifiedPartition> =>
    verifyPartition(reader, one, { ...options, damage });
  for await (const partition of loadAhead(backup.partitions, concurrentPartitions, verify)) {
    partitions.push(partition);
    options.onProgress?.(partitions.length, backup.partitions.length);
  }
  if (options.checksums === true) await drain(reader.tails(backup.partitions.map(({ pieces }) => pieces)));
  return {
    clusterId,
    generation: imageStamp.generation,
    metadataTime: backup.capturedAt,
    recoveryPoint: backup.lastWrittenAt,
    tailTimes: Object.fromEntries(backup.tailTimes),
    partitions: partitions.sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition),
    topicsWithoutBackup: [...image.topics].flatMap((topic) => (isBackedUp(image, topic) ? [] : topic.name)).sort(),
    damage: damage.sort((a, b) => a.key.localeCompare(b.key)),
  };
}

async function verifyPartition(
  reader: BackupReader,
  stored: StoredPartition,
  { checksums, damage }: VerifyOptions & { readonly damage: Damage[] },
): Promise<VerifiedPartition> {
  const { bucket } = reader;
  const { topic, partition, startOffset, endOffset, pieces } = stored;
  const listed = await segmentsOf(reader, stored).catch(objectFault);
  if (listed instanceof BucketError) damage.push(damageOf(listed));
  const segments = listed instanceof BucketError ? [] : listed;
  const sizes = new Map<string, number>();
  if (segments.length > 0) {
    const prefix = partitionPrefix({ topicId: topic.id, partition });
    for await (const { key, size } of listAll(bucket, prefix)) sizes.set(key, size);
  }
  for (const segment of segments) {
    const { key, baseOffset, nextOffset } = segment;
    const problem =
      sizeProblem(segment, sizes.get(key)) ?? (checksums ? await contentProblem(bucket, segment) : undefined);
    const range = `offsets ${baseOffset} to ${nextOffset - 1} of ${topic.name}-${partition}`;
    if (problem !== undefined) damage.push({ key, problem: `${problem} (${range})` });
  }
  const segmentBytes = segments.reduce((sum, segment) => sum + objectSizeOf(segment), 0);
  const tailBytes = pieces.reduce((sum, { entry }) => sum + entry.size, 0);
  return { topic: topic.name, partition, startOffset, endOffset, segments: segments.length, segmentBytes, tailBytes };
}

async function segmentsOf({ manifests }: BackupReader, { pointer }: StoredPartition): Promise<RemoteSegment[]> {
  if (pointer.startOffset === pointer.endOffset) return [];
  const manifest = await manifests.load(pointer.manifest);
  const end = manifestRange(manifest)?.nextOffset;
  if (end !== pointer.endOffset) {
    const problem = `the manifest ends at offset ${end}, but the metadata expects ${pointer.endOffset}`;
    throw new BucketError('corrupt', manifest.key, problem);
  }
  const segments: RemoteSegment[] = [];
  for await (const segment of manifests.segments(manifest, pointer.startOffset)) segments.push(segment);
  return segments;
}

function sizeProblem(segment: RemoteSegment, size: number | undefined): string | undefined {
  if (size === undefined) return 'the object is missing';
  const expected = objectSizeOf(segment);
  return size === expected ? undefined : `the object has ${size} bytes, but the manifest expects ${expected}`;
}

async function contentProblem(bucket: Bucket, segment: RemoteSegment): Promise<string | undefined> {
  try {
    await drain(readSegment(bucket, segment));
    await readProducerSnapshot(bucket, segment);
    return undefined;
  } catch (error) {
    return damageOf(objectFault(error)).problem;
  }
}

async function drain(items: AsyncIterator<unknown>): Promise<void> {
  while ((await items.next()).done !== true);
}
