/**
 * Checks the objects of offline partitions whose uploads are disabled. No leader audits them, and they do not stall the
 * recovery point, so `RecoveryPointAudit` does not either. It runs on the active controller.
 */
import { Scheduler, type PeriodicTask } from '@tidelog/core';
import { readCheckpoint } from '../format/checkpoint.ts';
import { partitionId } from '../format/keys.ts';
import { startAudit } from './backup-context.ts';
import { isBackedUp, isTiered } from './core/partitions.ts';
import { findFault } from './find-fault.ts';
import type { ControllerContext } from './prefix-ownership.ts';
import { checkObjectsExist } from './verify-backup.ts';

export class OfflineAudit {
  readonly #context: ControllerContext;
  readonly #task: PeriodicTask;
  #hasLoss = false;

  constructor(context: ControllerContext) {
    this.#context = context;
    this.#task = startAudit(context, () => this.#audit());
  }

  /** True if the last audit has found a lost object or a gap. */
  get hasLoss(): boolean {
    return this.#hasLoss;
  }

  stop(): void {
    this.#task.stop();
  }

  /** Returns false if there is nothing to audit. */
  async #audit(): Promise<boolean> {
    const { world, bucket, controller, ownership, onBucketError } = this.#context;
    const { activeEpoch, image } = controller;
    const key = activeEpoch === undefined || ownership.generation === undefined ? '' : image.remoteCheckpoint?.key;
    const scheduler = Scheduler.of(world);
    const offline = new Set<string>();
    for (const topic of key ? image.topics : []) {
      if (scheduler.mustYield) await scheduler.yield();
      if (!isTiered(image, topic) || isBackedUp(image, topic)) continue;
      for (const [partition, { leader }] of topic.partitions)
        if (leader < 0) offline.add(partitionId({ topicId: topic.id, partition }));
    }
    if (!key || offline.size === 0) return (this.#hasLoss = false);
    const checkpoint = await readCheckpoint(bucket, key, scheduler);
    const partitions = new Map(checkpoint.partitions.entries().filter(([id]) => offline.has(id)));
    const fault = await findFault(bucket, key, () => checkObjectsExist(bucket, { partitions }, scheduler));
    if (fault !== undefined) onBucketError('audit', fault);
    this.#hasLoss = fault !== undefined || partitions.values().some(({ gaps }) => gaps.length > 0);
    return true;
  }
}
