/** Uploads the committed metadata from the active controller, within one remote.tail.interval.ms of a change. */
import type { Millis, PeriodicTask } from '@tidelog/core';
import {
  emptyMetadataImage,
  initialRemotePointer,
  samePartition,
  type MetadataImage,
  type PartitionImage,
  type TopicsImage,
} from '@tidelog/metadata';
import { metadataKey } from '../format/keys.ts';
import { encodeMetadataObject } from '../format/metadata-object.ts';
import { Stamps } from '../format/stamp.ts';
import { createBackupTask, type BackupContext, type BackupController } from './backup-context.ts';
import type { StoredImage } from './core/garbage.ts';
import { isRestoreFinished, restoreFinishedRecord } from './core/pending-restore.ts';
import type { PrefixOwnership } from './prefix-ownership.ts';

export interface ImageUploaderOptions extends BackupContext {
  readonly clusterId: string;
  readonly controller: BackupController;
  readonly ownership: PrefixOwnership;
}

export interface UploadedImage extends StoredImage {
  /** The monotonic time at which the upload finished. */
  readonly at: Millis;
}

/** How long an upload may be delayed if only remote pointers have changed, in units of remote.tail.interval.ms. */
const intervalsPerPointerUpload = 12;

export class ImageUploader {
  readonly #options: ImageUploaderOptions;
  readonly #stamps: Stamps;
  readonly #task: PeriodicTask;
  #uploaded: UploadedImage | undefined;
  /**
   * All metadata that was committed at this monotonic time is in the bucket. A standby controller assumes that the
   * active controller's uploads do not lag.
   */
  #coveredAt: Millis;

  constructor(options: ImageUploaderOptions) {
    const { world, settings, ownership } = options;
    this.#options = options;
    this.#stamps = new Stamps(world.random);
    this.#coveredAt = ownership.blockedSince ?? world.clock.monotonic();
    this.#task = createBackupTask(options, {
      step: () => this.#step(),
      retryMs: settings.current['remote.tail.interval.ms'],
      onBucketError: (error) => options.onBucketError('metadata', error),
    });
    ownership.onChange(() => this.#task.wake());
    this.#task.start(0);
  }

  /** The latest image that this controller has uploaded. */
  get uploaded(): UploadedImage | undefined {
    return this.#uploaded;
  }

  /** The monotonic time of the metadata in the bucket, or undefined if it is current or this node is a standby. */
  get recoveryPoint(): Millis | undefined {
    return this.#options.controller.isActive && this.#change() === 'content' ? this.#coveredAt : undefined;
  }

  /** Uploads a pending change, waiting at most `timeoutMs`, and stops. */
  finish(timeoutMs: Millis): Promise<void> {
    return this.#task.finish(timeoutMs);
  }

  async #step(): Promise<Millis> {
    const { world, settings, controller, ownership } = this.#options;
    const intervalMs = settings.current['remote.tail.interval.ms'];
    const now = world.clock.monotonic();
    if (!controller.isActive) {
      this.#coveredAt = ownership.blockedSince ?? now;
      return intervalMs;
    }
    const change = this.#change();
    if (change !== 'content') this.#coveredAt = now;
    const waitedMs = now - (this.#uploaded?.at ?? now);
    if (change === 'content' || (change === 'pointers' && waitedMs >= intervalsPerPointerUpload * intervalMs)) {
      await this.#upload(now);
    }
    if (isRestoreFinished(controller.image)) await controller.commit(() => [restoreFinishedRecord]);
    return now + intervalMs - world.clock.monotonic();
  }

  async #upload(now: Millis): Promise<void> {
    const { world, bucket, clusterId, controller, ownership } = this.#options;
    const { image } = controller;
    const { generation } = ownership;
    if (generation === undefined || generation !== image.remoteOwner?.generation) return;
    const stamp = this.#stamps.next({ generation, offset: image.offset });
    const body = await encodeMetadataObject(world, { clusterId, capturedAt: world.clock.wall(), image });
    await bucket.put(metadataKey(stamp), body);
    this.#uploaded = { image, stamp, at: world.clock.monotonic() };
    this.#coveredAt = now;
  }

  #change(): MetadataChangeKind {
    const { image } = this.#options.controller;
    return metadataChangeOf(this.#uploaded?.image ?? emptyMetadataImage, image);
  }
}

/**
 * `pointers` means that only remote pointers changed. Losing such a change loses no records, because each tail entry
 * also contains its partition's pointer.
 */
type MetadataChangeKind = 'none' | 'pointers' | 'content';

/** Classifies the difference between two metadata images by how much of it a restore could lose. */
function metadataChangeOf(before: MetadataImage, after: MetadataImage): MetadataChangeKind {
  const { offset: _offset, epoch: _epoch, topics, ...parts } = after;
  const names = Object.keys(parts) as (keyof typeof parts)[];
  if (names.some((name) => before[name] !== after[name])) return 'content';
  if (before.topics === topics) return 'none';
  return differOnlyInPointers(before.topics, topics) ? 'pointers' : 'content';
}

function differOnlyInPointers(before: TopicsImage, after: TopicsImage): boolean {
  if (before.size !== after.size) return false;
  for (const topic of after) {
    const former = before.getById(topic.id);
    if (former === topic) continue;
    if (former?.partitions.size !== topic.partitions.size) return false;
    for (const [index, partition] of topic.partitions) {
      const old = former.partitions.get(index);
      if (old === partition) continue;
      if (old === undefined || !samePartition(withoutPointer(old), withoutPointer(partition))) return false;
    }
  }
  return true;
}

function withoutPointer(partition: PartitionImage): PartitionImage {
  return { ...partition, remote: initialRemotePointer };
}
