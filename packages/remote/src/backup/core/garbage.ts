/**
 * Decides which objects are safe to delete, by comparing them with a metadata image that is in the bucket.
 *
 * An object can be garbage only if its stamp is not newer than that image. Once a rule applies to an object, it always
 * will, so a controller that applies it late, or after it has lost leadership, does no harm.
 */
import { initialRemotePointer, type MetadataImage } from '@tidelog/metadata';
import type { RemotePartition } from '../../format/keys.ts';
import type { Stamp } from '../../format/stamp.ts';
import { isTiered, pointerOf } from './partitions.ts';
import type { TailIndex } from './tail-index.ts';

export interface StoredImage {
  readonly image: MetadataImage;
  readonly stamp: Stamp;
}

/** Returns true if the object's writer had not applied the metadata at `offset` in the image's generation. */
function precedes(stamp: Stamp, { generation }: Stamp, offset: number): boolean {
  return stamp.generation < generation || (stamp.generation === generation && stamp.offset < offset);
}

/** Returns true if the image includes all metadata that the object's writer had applied. */
export function isSettled(stamp: Stamp, stored: StoredImage): boolean {
  return precedes(stamp, stored.stamp, stored.stamp.offset + 1);
}

/**
 * Returns true if a segment, page or manifest can never be committed after the image, because its topic was deleted or
 * the pointer has moved since its stamp. It is garbage unless the image references it.
 */
export function isUncommittable(object: RemotePartition & { readonly stamp: Stamp }, stored: StoredImage): boolean {
  const pointer = pointerOf(stored.image, object);
  if (pointer === undefined) return isSettled(object.stamp, stored);
  return precedes(object.stamp, stored.stamp, pointer.manifestOffset);
}

/**
 * Returns the keys of the tails in `index` that are still needed. A topic's tails are needed only if the topic is
 * tiered in the stored image or in the `latest` image.
 */
export function neededTails(index: TailIndex, { image }: StoredImage, latest: MetadataImage): Set<string> {
  const needed = new Set(image.remoteRestore?.tails);
  for (const topic of image.topics) {
    if (!isTiered(image, topic) && !isTiered(latest, topic)) continue;
    for (const [partition, { remote = initialRemotePointer }] of topic.partitions) {
      for (const key of index.chainOf({ topicId: topic.id, partition }, remote).neededKeys) needed.add(key);
    }
  }
  return needed;
}
