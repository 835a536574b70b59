/**
 * Deletes the checkpoints that have left the history, and the objects that only they refer to. It runs on the active
 * controller, and no other node deletes objects.
 *
 * A pass lists the whole prefix, so it also finds objects that nothing ever referred to: those of stale leaders and of
 * requests that arrived after their timeout.
 */
import { BucketError, Scheduler, type Counter, type Millis, type PeriodicTask } from '@tidelog/base';
import { listAll } from '../bucket/list-all.ts';
import { loadAhead } from '../bucket/load-ahead.ts';
import { readCheckpoint, type Checkpoint } from '../format/checkpoint.ts';
import { objectFault } from '../format/copies.ts';
import {
  areConsecutive,
  checkpointCopiesPrefix,
  checkpointsPrefix,
  metadataPrefix,
  tailsPrefix,
  topicsPrefix,
  type CheckpointName,
} from '../format/keys.ts';
import { Manifests } from '../manifests.ts';
import { createBackupTask } from './backup-context.ts';
import { checkpointsUpToHorizon, Garbage } from './core/garbage.ts';
import type { ControllerContext } from './prefix-ownership.ts';
import { consistentAncestors, listCheckpoints, readFirstCheckpoint, readLastBackup } from './stored-backup.ts';

const concurrentRequests = 16;
const keysPerBatch = 1000;
const maxRetryMs = 60_000;

export class GarbageCollector {
  readonly #context: ControllerContext;
  readonly #task: PeriodicTask;
  readonly #deleted: Counter;
  #collectedAt: Millis = -Infinity;
  #restorableFrom: Millis | undefined;
  #historyStartKey: string | undefined;

  constructor(context: ControllerContext) {
    const { metrics, settings } = context;
    this.#context = context;
    this.#deleted = metrics.counter({
      name: 'tidelog_remote_deleted_objects_total',
      help: 'Unreferenced objects that this controller has deleted from the bucket.',
    });
    this.#task = createBackupTask(context, {
      step: () => this.#step(),
      retryMs: Math.min(settings.current['remote.gc.delay.ms'], maxRetryMs),
      onBucketError: (error) => context.onBucketError('collect', error),
    });
    this.#task.start(0);
  }

  /** The time of the oldest consistent checkpoint in the history. Only the active controller knows it. */
  get restorableFrom(): Millis | undefined {
    return this.#restorableFrom;
  }

  /** No checkpoint before this key is in the history. Undefined until this node's first pass has listed them. */
  get historyStartKey(): string | undefined {
    return this.#historyStartKey;
  }

  stop(): void {
    this.#task.stop();
  }

  async #step(): Promise<Millis> {
    const { world, settings, ownership, controller } = this.#context;
    if (this.#generation === undefined) {
      // Another controller may shorten the history.
      this.#restorableFrom = undefined;
      this.#collectedAt = -Infinity;
    } else if (world.clock.monotonic() - this.#collectedAt < settings.current['remote.gc.delay.ms']) {
      // The first pass of a new cluster finds no checkpoint.
      this.#restorableFrom ??= controller.image.remoteCheckpoint?.consistentAt || undefined;
    } else {
      await ownership.check();
      await this.#collect();
      this.#collectedAt = world.clock.monotonic();
    }
    return settings.current['remote.tail.interval.ms'];
  }

  /** Undefined while this node must not delete. */
  get #generation(): number | undefined {
    const { controller, ownership } = this.#context;
    return this.#task.isStopped || controller.activeEpoch === undefined ? undefined : ownership.generation;
  }

  async #collect(): Promise<void> {
    const { bucket, controller, settings } = this.#context;
    const all = await listCheckpoints(bucket);
    const historyMs = settings.current['remote.history.ms'] + settings.current['remote.gc.delay.ms'];
    const expired = checkpointsUpToHorizon(all, historyMs, settings.current['remote.tail.interval.ms']).reverse();
    this.#restorableFrom = [...expired, ...all].find(({ isConsistent }) => isConsistent)?.time;
    this.#historyStartKey = (expired.find(({ isConsistent }) => isConsistent) ?? all[0])?.key;
    const newest = all.at(-1);
    // Otherwise another cluster, or another copy of this one, has written the newest checkpoint.
    if (newest === undefined || newest.generation !== this.#generation) return;
    if (newest.sequence > (controller.image.remoteCheckpoint?.sequence ?? 0)) return;
    const garbage = await this.#findGarbage(all, expired);
    if (garbage === undefined) return;
    // The checkpoints go first, so that an interrupted pass leaves none without its objects.
    for (const prefix of [checkpointsPrefix, checkpointCopiesPrefix, topicsPrefix, tailsPrefix(), metadataPrefix]) {
      const keys: string[] = [];
      for await (const { key } of listAll(bucket, prefix)) {
        if (garbage.isInHistory(key)) break;
        if (garbage.has(key)) keys.push(key);
        if (keys.length === keysPerBatch) await this.#delete(keys.splice(0), newest.generation);
      }
      await this.#delete(keys, newest.generation);
    }
  }

  /** `expired` has the checkpoints up to the horizon, newest first. */
  async #findGarbage(all: readonly CheckpointName[], expired: readonly CheckpointName[]): Promise<Garbage | undefined> {
    const { world, bucket, controller } = this.#context;
    const scheduler = Scheduler.of(world);
    const horizon = await readFirstCheckpoint(bucket, expired, scheduler);
    if (horizon === undefined) return undefined;
    const garbage = new Garbage(horizon);
    await this.#keep(garbage, horizon, { mayGrow: true });
    // Each list has a checkpoint to keep, followed by those that stand in for it if it is unreadable.
    const roots = all.entries().filter(([index, name]) => {
      // The checkpoint before a gap in the sequence numbers may have been a root that is now lost.
      return name.key > horizon.key && (name.isRoot || !areConsecutive(all[index - 1], name));
    });
    const lists = [
      expired.filter(({ isConsistent }) => isConsistent),
      // After an undone promotion, this is not the last consistent one.
      expired.filter(({ isConsistent, time }) => isConsistent && time === horizon.consistentAt),
      all.toReversed(),
      ...roots.map(([index]) => all.values().drop(index)),
    ];
    for (const names of lists) {
      const checkpoint = await readFirstCheckpoint(bucket, names, scheduler);
      if (checkpoint !== undefined) await this.#keep(garbage, checkpoint, { mayGrow: false });
    }
    // A restore falls back to an earlier checkpoint if a later one or its image is lost.
    const restored = await readLastBackup(bucket, await consistentAncestors(bucket, all, scheduler), scheduler);
    if (restored !== undefined) await this.#keep(garbage, restored.checkpoint, { mayGrow: false });
    const { remoteTopics, topics } = controller.image;
    for (const key of new Set(Array.from(remoteTopics.values(), ({ originKey }) => originKey).filter(Boolean))) {
      const origin = await readCheckpoint(bucket, key, scheduler).catch(objectFault);
      if (!(origin instanceof BucketError)) await this.#keep(garbage, origin, { mayGrow: false });
    }
    const pointers = [...topics].flatMap(({ partitions }) =>
      Array.from(partitions, ([partition, { remote }]) => ({ partition, pointer: remote })),
    );
    await this.#keepManifests(garbage, pointers);
    return garbage;
  }

  async #keep(garbage: Garbage, checkpoint: Checkpoint, growth: { readonly mayGrow: boolean }): Promise<void> {
    garbage.keep(checkpoint.key);
    garbage.keep(checkpoint.imageKey);
    for (const entry of checkpoint.partitions.values()) garbage.keepTails(entry, growth);
    await this.#keepManifests(garbage, checkpoint.partitions.values());
  }

  async #keepManifests(
    garbage: Garbage,
    partitions: Iterable<{ readonly partition: number; readonly pointer: { readonly manifest: string } | undefined }>,
  ): Promise<void> {
    const { bucket, onBucketError } = this.#context;
    const manifests = new Manifests(bucket);
    const loads = loadAhead(partitions, concurrentRequests, async ({ partition, pointer }) => {
      if (!pointer?.manifest || !garbage.keep(pointer.manifest)) return;
      try {
        for await (const key of manifests.referencedKeys(await manifests.load(pointer.manifest))) garbage.keep(key);
      } catch (error) {
        onBucketError('collect', objectFault(error));
        garbage.keepPartitionIndex(partition);
      }
    });
    await Array.fromAsync(loads);
  }

  /** An object that cannot be deleted stays until the next pass. The pass fails if the whole batch does. */
  async #delete(keys: readonly string[], generation: number): Promise<void> {
    const { bucket, onBucketError } = this.#context;
    let failures = 0;
    const deletions = loadAhead(keys, concurrentRequests, async (key) => {
      if (this.#generation !== generation) return;
      try {
        await bucket.delete(key);
        this.#deleted.add();
      } catch (error) {
        if (!(error instanceof BucketError)) throw error;
        failures++;
        if (failures === keysPerBatch) throw error;
        onBucketError('collect', error);
      }
    });
    await Array.fromAsync(deletions);
  }
}
