/** Reads what a restore would start from: the newest metadata image, and the tails that continue each partition. */
import { BucketError, type Bucket, type Millis } from '@tidelog/core';
import { initialRemotePointer, type MetadataImage, type TopicImage } from '@tidelog/metadata';
import { metadataPrefix, parseKey, tailsPrefix } from '../format/keys.ts';
import { readMetadataObject, type MetadataObject } from '../format/metadata-object.ts';
import type { Stamp } from '../format/stamp.ts';
import { TailIndex, type StampedObject, type TailChain } from './core/tail-index.ts';
import { listStamped, objectFault, readTailHeaders } from './stamped-objects.ts';

/** An object that is missing or corrupt. */
export interface Damage {
  /** The object's key, or a prefix if the key is unknown. */
  readonly key: string;
  readonly problem: string;
}

export interface StoredPartition extends TailChain {
  readonly topic: TopicImage;
  readonly partition: number;
}

export interface StoredBackup extends MetadataObject {
  readonly imageStamp: Stamp;
  readonly partitions: readonly StoredPartition[];
  /** The keys of all images and tails that were listed. */
  readonly listedKeys: ReadonlySet<string>;
  /** The wall-clock time of each broker's newest tail in the newest generation that has tails. */
  readonly tailTimes: ReadonlyMap<number, Millis>;
  /** The wall-clock time of the newest image or tail. */
  readonly lastWrittenAt: Millis;
  /** True if all partitions end at the same instant, so that no transaction is restored in part. */
  readonly isConsistent: boolean;
  readonly damage: readonly Damage[];
}

export function damageOf({ key, kind, detail }: BucketError): Damage {
  return { key, problem: kind === 'notFound' ? 'the object is missing' : detail };
}

/** Returns undefined if the prefix has no metadata image. Rejects with a BucketError if none of them is readable. */
export async function readBackup(
  bucket: Bucket,
  onProgress: (done: number, total: number) => void = () => undefined,
): Promise<StoredBackup | undefined> {
  const damage: Damage[] = [];
  const images = await listStamped(bucket, metadataPrefix);
  const newest = await readNewestImage(bucket, images, damage);
  if (newest === undefined) return undefined;
  const { image, imageStamp } = newest;
  const tails = await listStamped(bucket, tailsPrefix());
  const index = new TailIndex(image, imageStamp);
  const tailTimes = new Map<number, Millis>();
  let isConsistent = false;
  let done = 0;
  for await (const { tail, header } of readTailHeaders(bucket, tails)) {
    onProgress(++done, tails.length);
    if (header instanceof BucketError) {
      // A tail that was deleted after the listing is assumed to be garbage. If it was needed, its partitions have a
      // gap.
      if (header.kind !== 'notFound') damage.push(damageOf(header));
      continue;
    }
    index.add(tail, header);
    isConsistent = header.isConsistent;
    const parsed = parseKey(tail.key);
    const isCurrent = tail.stamp.generation === tails.at(-1)?.stamp.generation;
    if (isCurrent && parsed?.kind === 'tail') tailTimes.set(parsed.brokerId, header.capturedAt);
  }
  const partitions = partitionsOf(image, index);
  damage.push(...partitions.flatMap(holeOf));
  const endsWithItsTail = ({ newest: last, endOffset }: TailChain): boolean =>
    last === undefined || last.entry.nextOffset === endOffset;
  return {
    ...newest,
    partitions,
    listedKeys: new Set([...images, ...tails].map(({ key }) => key)),
    tailTimes,
    lastWrittenAt: Math.max(newest.capturedAt, ...tailTimes.values()),
    isConsistent: isConsistent && damage.length === 0 && partitions.every(endsWithItsTail),
    damage,
  };
}

/** Returns true if an image or a tail has been added since the backup was read. */
export async function hasGrown(bucket: Bucket, { listedKeys }: StoredBackup): Promise<boolean> {
  const objects = [...(await listStamped(bucket, metadataPrefix)), ...(await listStamped(bucket, tailsPrefix()))];
  return objects.some(({ key }) => !listedKeys.has(key));
}

async function readNewestImage(
  bucket: Bucket,
  images: readonly StampedObject[],
  damage: Damage[],
): Promise<(MetadataObject & { readonly imageStamp: Stamp }) | undefined> {
  let failure: BucketError | undefined;
  for (const { key, stamp } of images.toReversed()) {
    const object = await readMetadataObject(bucket, key).catch(objectFault);
    if (!(object instanceof BucketError)) return { ...object, imageStamp: stamp };
    damage.push(damageOf(object));
    failure ??= object;
  }
  if (failure !== undefined) throw failure;
  return undefined;
}

function partitionsOf(image: MetadataImage, index: TailIndex): StoredPartition[] {
  return [...image.topics].flatMap((topic) =>
    Array.from(topic.partitions, ([partition, { remote = initialRemotePointer }]) => {
      return { topic, partition, ...index.chainOf({ topicId: topic.id, partition }, remote) };
    }),
  );
}

function holeOf({ topic, partition, endOffset, highestOffset }: StoredPartition): Damage[] {
  if (highestOffset <= endOffset) return [];
  const lost = `the offsets ${endOffset} to ${highestOffset - 1} cannot be restored`;
  return [{ key: tailsPrefix(), problem: `no tail has offset ${endOffset} of ${topic.name}-${partition}, so ${lost}` }];
}
