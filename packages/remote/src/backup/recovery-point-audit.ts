/**
 * Keeps the reported recovery point at the checkpoint that a restore would use. While it does not advance, no round
 * replaces that checkpoint, and the brokers audit only the newest one. It runs on the active controller.
 */
import { Scheduler, type Millis, type PeriodicTask } from '@tidelog/core';
import type { Checkpoint } from '../format/checkpoint.ts';
import { checkTail } from '../format/tail.ts';
import { startAudit } from './backup-context.ts';
import { findFault } from './find-fault.ts';
import type { ControllerContext } from './prefix-ownership.ts';
import { consistentAncestors, listCheckpoints, readLastBackup } from './stored-backup.ts';
import { listTails } from './tail-reader.ts';
import { checkObjectsExist } from './verify-backup.ts';

/** A whole day of checkpoints can share one lost image, and reading them all would delay the report. */
const maxFallbacks = 1000;
const tailBytesPerAudit = 32 * 1024 * 1024;
/** Limits the number of requests for small tails. */
const minChargedBytes = 256 * 1024;
/** The earliest possible time. 0 would mean that the backup is only starting, which nodes report as a small age. */
const lostRecoveryPoint: Millis = 1;

export class RecoveryPointAudit {
  readonly #context: ControllerContext;
  readonly #task: PeriodicTask;
  /** The recovery point at the previous poll. */
  #polled: Millis | undefined;
  /** The index of the next tail to read. It stays at a corrupt tail, so that every audit finds that one again. */
  #nextTail = 0;
  /** The epoch and the checkpoint to which that index belongs. */
  #scope = '';
  /** The key that the store has denied in the previous attempt. */
  #deniedKey: string | undefined;

  constructor(context: ControllerContext) {
    this.#context = context;
    this.#task = startAudit(context, () => this.#audit());
  }

  stop(): void {
    this.#task.stop();
  }

  /** Returns false if there is nothing to audit. */
  async #audit(): Promise<boolean> {
    const { controller, ownership, logger } = this.#context;
    const { activeEpoch, image } = controller;
    const { key = '', recoveryPoint: reported = 0 } = image.remoteCheckpoint ?? {};
    const isStalled = reported !== 0 && reported === this.#polled;
    this.#polled = reported;
    if (!isStalled || activeEpoch === undefined || ownership.generation === undefined) return false;
    const recoveryPoint = await this.#findRecoveryPoint(key, reported);
    if (recoveryPoint === reported || this.#task.isStopped) return true;
    if (recoveryPoint < reported) {
      const message = 'the checkpoint of the recovery point cannot be restored; run "tidelog remote verify"';
      logger.error({ reported, recoveryPoint }, message);
    }
    this.#polled = recoveryPoint;
    // A consistent round may have finished in the meantime.
    return await controller.commit(activeEpoch, ({ remoteCheckpoint: latest }) =>
      latest?.recoveryPoint === reported ? [{ type: 'remoteCheckpoint', ...latest, recoveryPoint }] : [],
    );
  }

  async #findRecoveryPoint(newestKey: string, reported: Millis): Promise<Millis> {
    const { world, bucket, onBucketError } = this.#context;
    const scheduler = Scheduler.of(world);
    const names = (await listCheckpoints(bucket)).filter(({ key }) => key <= newestKey);
    const deniedBefore = this.#deniedKey;
    this.#deniedKey = undefined;
    let recoveryPoint = lostRecoveryPoint;
    const fault = await findFault(bucket, newestKey, async () => {
      const candidates = await consistentAncestors(bucket, names, scheduler);
      const backup = await readLastBackup(bucket, candidates.slice(-maxFallbacks), scheduler);
      if (backup === undefined || backup.checkpoint.partitions.values().some(({ gaps }) => gaps.length > 0)) return;
      await checkObjectsExist(bucket, backup.checkpoint, scheduler);
      // A sample cannot raise the recovery point, because it may omit the fault that another controller has found.
      await this.#readNextTails(backup.checkpoint, backup.checkpoint.time > reported ? Infinity : tailBytesPerAudit);
      recoveryPoint = backup.checkpoint.time;
    });
    if (fault === undefined) return recoveryPoint;
    if (fault.kind === 'denied') this.#deniedKey = fault.key;
    // The credentials may have expired. Only a retry that can list the checkpoints proves a fault of the object.
    if (this.#deniedKey !== undefined && this.#deniedKey !== deniedBefore) throw fault;
    onBucketError('audit', fault);
    return lostRecoveryPoint;
  }

  /** Rejects with a BucketError if one of them is corrupt. No segment replaces the tails of this checkpoint. */
  async #readNextTails({ key, partitions }: Checkpoint, maxBytes: number): Promise<void> {
    const { world, bucket, controller } = this.#context;
    const scope = `${controller.activeEpoch} ${key}`;
    if (scope !== this.#scope) [this.#scope, this.#nextTail] = [scope, 0];
    let leftBytes = maxBytes;
    const tails = await listTails(bucket, [...partitions.values()], Scheduler.of(world));
    for (const tail of tails.slice(this.#nextTail)) {
      if (leftBytes <= 0) return;
      await checkTail(bucket, tail);
      leftBytes -= Math.max(tail.size, minChargedBytes);
      this.#nextTail++;
    }
    this.#nextTail = 0;
  }
}
