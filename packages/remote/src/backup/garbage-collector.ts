/**
 * Deletes unreferenced objects from the bucket. It runs only on the active controller, and no other node deletes them.
 * Each pass compares the objects with a metadata image that has been in the bucket for remote.gc.delay.ms, which gives
 * readers and restores time to finish.
 *
 * A pass lists the whole prefix, so it also finds objects that no manifest lists: those of deleted topics, of stale
 * leaders and of requests that arrived after their timeout.
 */
import { BucketError, type Counter, type Millis, type PeriodicTask } from '@tidelog/core';
import { listAll } from '../bucket/list-all.ts';
import { loadAhead } from '../bucket/load-ahead.ts';
import { metadataKey, metadataPrefix, parseKey, topicsPrefix } from '../format/keys.ts';
import { compareStamps } from '../format/stamp.ts';
import { Manifests } from '../manifests.ts';
import { createBackupTask, type BackupContext, type BackupController } from './backup-context.ts';
import { isUncommittable, type StoredImage } from './core/garbage.ts';
import { partitionId, pointerOf } from './core/partitions.ts';
import type { PrefixOwnership } from './prefix-ownership.ts';
import { listStamped, objectFault } from './stamped-objects.ts';
import { findUnneededTails } from './unneeded-tails.ts';

export interface GarbageCollectorOptions extends BackupContext {
  readonly controller: BackupController;
  readonly ownership: PrefixOwnership;
  readonly uploaded: () => StoredImage | undefined;
}

/** The uncommittable objects of one partition, and the manifest that may reference some of them. */
interface Candidates {
  readonly id: string;
  readonly manifest: string;
  readonly keys: Set<string>;
}

const concurrentDeletes = 8;

export class GarbageCollector {
  readonly #options: GarbageCollectorOptions;
  readonly #task: PeriodicTask;
  readonly #deleted: Counter;
  /** The image for the next pass. */
  #next: StoredImage | undefined;
  /** The number of candidates that each manifest referenced in the previous pass, to avoid loading it again. */
  #referencedCounts = new Map<string, number>();

  constructor(options: GarbageCollectorOptions) {
    const { metrics, settings } = options;
    this.#options = options;
    this.#deleted = metrics.counter({
      name: 'tidelog_remote_deleted_objects_total',
      help: 'Unreferenced objects that this controller has deleted from the bucket.',
    });
    this.#task = createBackupTask(options, {
      step: () => this.#step(),
      retryMs: Math.min(settings.current['remote.gc.delay.ms'], 60_000),
      onBucketError: (error) => options.onBucketError('collect', error),
    });
    // The first step deletes nothing. It only selects the image for the pass that follows after remote.gc.delay.ms.
    this.#task.start(0);
  }

  stop(): void {
    this.#task.stop();
  }

  async #step(): Promise<Millis> {
    const { settings, controller, uploaded } = this.#options;
    if (this.#next !== undefined && controller.isActive) await this.#collect(this.#next);
    this.#next = controller.isActive ? uploaded() : undefined;
    const delayMs = settings.current['remote.gc.delay.ms'];
    return this.#next === undefined ? Math.min(settings.current['remote.tail.interval.ms'], delayMs) : delayMs;
  }

  async #collect(stored: StoredImage): Promise<void> {
    const { bucket, ownership } = this.#options;
    await ownership.check();
    if (!this.#mayDelete(stored)) return;
    const images = await listStamped(bucket, metadataPrefix);
    if (!images.some(({ stamp }) => compareStamps(stamp, stored.stamp) >= 0)) {
      throw new BucketError('notFound', metadataKey(stored.stamp), 'another program has deleted the metadata image');
    }
    const older = images.filter(({ stamp }) => compareStamps(stamp, stored.stamp) < 0);
    await this.#delete(
      stored,
      older.map(({ key }) => key),
    );
    await this.#collectTails(stored);
    const counts = new Map<string, number>();
    for await (const candidates of this.#candidates(stored)) await this.#collectPartition(stored, candidates, counts);
    this.#referencedCounts = counts;
  }

  async #collectTails(stored: StoredImage): Promise<void> {
    const { bucket, controller, onBucketError } = this.#options;
    const onFault = (error: BucketError): void => onBucketError('collect', error);
    await this.#delete(stored, await findUnneededTails(bucket, { stored, latest: controller.image, onFault }));
  }

  async *#candidates(stored: StoredImage): AsyncGenerator<Candidates> {
    let current: Candidates | undefined;
    for await (const { key } of listAll(this.#options.bucket, topicsPrefix)) {
      const object = parseKey(key);
      if (object === undefined || !('topicId' in object) || !isUncommittable(object, stored)) continue;
      if (current?.id !== partitionId(object)) {
        if (current !== undefined) yield current;
        const manifest = pointerOf(stored.image, object)?.manifest ?? '';
        current = { id: partitionId(object), manifest, keys: new Set() };
      }
      current.keys.add(key);
    }
    if (current !== undefined) yield current;
  }

  /** Deletes nothing of a partition whose manifest is corrupt, because any of its objects may be referenced. */
  async #collectPartition(
    stored: StoredImage,
    { manifest, keys }: Candidates,
    counts: Map<string, number>,
  ): Promise<void> {
    const { bucket, onBucketError } = this.#options;
    const listed = keys.size;
    if (this.#referencedCounts.get(manifest) === listed) keys.clear();
    else if (manifest !== '') {
      try {
        const manifests = new Manifests(bucket);
        for await (const key of manifests.referencedKeys(await manifests.load(manifest))) keys.delete(key);
      } catch (error) {
        return onBucketError('collect', objectFault(error));
      }
    }
    if (manifest !== '') counts.set(manifest, listed - keys.size);
    await this.#delete(stored, keys);
  }

  async #delete(stored: StoredImage, keys: Iterable<string>): Promise<void> {
    const deletions = loadAhead(keys, concurrentDeletes, async (key) => {
      if (!this.#mayDelete(stored)) return false;
      await this.#options.bucket.delete(key);
      return true;
    });
    for await (const isDeleted of deletions) {
      if (!isDeleted) return;
      this.#deleted.add();
    }
  }

  #mayDelete({ stamp }: StoredImage): boolean {
    const { controller, ownership } = this.#options;
    return !this.#task.isStopped && controller.isActive && ownership.generation === stamp.generation;
  }
}
