/**
 * Recovers the transaction markers that an uncleanly elected replica may have lost, for example in a rollback to a
 * volume snapshot. If those markers are newer than the backup, the replica has nothing to download. It still stays
 * offline until the coordinators have responded, because each producer's next marker would otherwise decide the earlier
 * transaction too. See docs/design/backup.md.
 */
import type { TransactionIdentity } from '@tidelog/coordinator';
import { backoffMs, PeriodicTask, RateLimitedLog, Scheduler, type NextRun } from '@tidelog/core';
import type { PartitionLog } from '@tidelog/log';
import { isElrEnabled, LeaderRecoveryState, type PartitionImage } from '@tidelog/metadata';
import { partitionId, readCheckpoint, type Checkpoint } from '@tidelog/remote';
import type { Replica } from '../replication/replica.ts';
import { tieringBackoff } from './core/backoff.ts';
import type { LeaderDownloadsDeps } from './leader-downloads.ts';
import {
  outcomeWithoutMarker,
  resolveTransactions,
  UnknownOutcomeError,
  type Resolution,
} from './lost-transactions.ts';
import { RestoredLog } from './restored-log.ts';

interface Recovery {
  readonly replica: Replica;
  readonly restored: RestoredLog;
  readonly leaderEpoch: number;
}

interface OpenTransaction extends TransactionIdentity {
  readonly firstOffset: number;
  readonly isCommitting: boolean;
}

export class TransactionRecovery {
  readonly #deps: LeaderDownloadsDeps;
  readonly #log: RateLimitedLog;
  readonly #task: PeriodicTask;
  readonly #waiting = new Map<Replica, Recovery>();
  /** The leader epoch for which each replica has completed a recovery. */
  readonly #recoveredIn = new WeakMap<Replica, number>();
  #attempts = 0;

  constructor(deps: LeaderDownloadsDeps) {
    this.#deps = deps;
    this.#log = new RateLimitedLog(deps.world, deps.logger);
    this.#task = new PeriodicTask(deps.world, { intervalMs: Infinity, run: () => this.#run() });
  }

  /** Returns true if an elected replica may lead now. Otherwise it is assigned again after the recovery. */
  mayLead(replica: Replica, { leaderEpoch, leaderRecoveryState, isr }: PartitionImage): boolean {
    const { replicas, logger } = this.#deps;
    const { log } = replica;
    if (log?.config.remoteStorageEnable !== true || replica.role === 'leader') return true;
    if (this.#waiting.get(replica)?.leaderEpoch === leaderEpoch) return false;
    // Without eligible leader replicas, the election of the last ISR member counts as clean even after a crash.
    const isUnclean =
      leaderRecoveryState === LeaderRecoveryState.RECOVERING || (isr.length === 1 && !isElrEnabled(replicas.image));
    if (!isUnclean || this.#recoveredIn.get(replica) === leaderEpoch) return true;
    // The caller assigns `leaderEpoch` after this method, so the replica's epoch can still be lower.
    const restored = new RestoredLog(log, () => replica.isClosed || replica.leaderEpoch > leaderEpoch, logger);
    if (hasProducerState(log) && restored.openTransactions.length === 0) return true;
    this.#waiting.set(replica, { replica, restored, leaderEpoch });
    this.#attempts = 0;
    this.#task.wake();
    return false;
  }

  /** The elected replicas that do not lead yet. */
  get pending(): Replica[] {
    return [...this.#waiting.values()].flatMap(({ replica, restored }) => (restored.isCanceled() ? [] : replica));
  }

  close(): void {
    this.#task.stop();
  }

  async #run(): Promise<NextRun> {
    const ready = [...this.#waiting.values()].filter(({ restored }) => hasProducerState(restored.log));
    // Most transactions have begun after the last checkpoint, so their partitions can lead while the bucket is down.
    const groups = Map.groupBy(ready, (recovery) => this.#needsCheckpoint(recovery));
    await Promise.all(Array.from(groups, ([needsCheckpoint, group]) => this.#recoverAll(group, { needsCheckpoint })));
    for (const { replica, restored } of this.#waiting.values())
      if (restored.isCanceled()) this.#waiting.delete(replica);
    return { delayMs: this.#waiting.size === 0 ? Infinity : backoffMs(++this.#attempts, tieringBackoff) };
  }

  #needsCheckpoint({ replica: { topicId, partition }, restored }: Recovery): boolean {
    const backupEnd = this.#deps.replicas.image.remoteTopics.get(topicId)?.endOffsets[partition] ?? 0;
    return restored.openTransactions.some(({ currentTxnStartOffset }) => currentTxnStartOffset < backupEnd);
  }

  async #recoverAll(group: readonly Recovery[], { needsCheckpoint }: { needsCheckpoint: boolean }): Promise<void> {
    const { world, storage, replicas } = this.#deps;
    const key = needsCheckpoint ? (replicas.image.remoteCheckpoint?.key ?? '') : '';
    try {
      const checkpoint = key === '' ? undefined : await readCheckpoint(storage.bucket, key, Scheduler.of(world));
      const open = new Map(group.map((recovery) => [recovery, openTransactionsOf(recovery, checkpoint)]));
      const resolution = await resolveTransactions(this.#deps, { transactions: [...open.values()].flat() });
      for (const [recovery, transactions] of open)
        await this.#recover(recovery, transactions, resolution).catch((error) => this.#onFailed(error, recovery));
    } catch (error) {
      for (const recovery of group) this.#onFailed(error, recovery);
    }
  }

  async #recover(
    recovery: Recovery,
    transactions: readonly OpenTransaction[],
    { idleProducerIds, decisions }: Resolution<OpenTransaction>,
  ): Promise<void> {
    const { replica, restored, leaderEpoch } = recovery;
    if (restored.isCanceled() || this.#task.isStopped) return;
    // By first offset.
    const outcomes = new Map<number, boolean>();
    for (const transaction of transactions) {
      const { producerId, firstOffset, isCommitting } = transaction;
      const decision = isCommitting || decisions.get(transaction);
      if (decision !== undefined) outcomes.set(firstOffset, decision);
      else if (idleProducerIds.has(producerId)) {
        outcomes.set(firstOffset, outcomeWithoutMarker(transaction, { skipsCorrupt: this.#skipsCorrupt }));
        this.#deps.logger.warn(
          { topic: replica.topic, partition: replica.partition, producerId, firstOffset },
          'aborting a transaction whose marker is lost and whose outcome is unknown. If it has committed, read its ' +
            'records with isolation.level=read_uncommitted and produce them again',
        );
      }
    }
    const stamp = { partitionLeaderEpoch: leaderEpoch, timestamp: Math.floor(this.#deps.world.clock.wall()) };
    await restored.endTransactions((_, firstOffset) => outcomes.get(firstOffset), stamp);
    this.#lead(recovery);
  }

  #lead({ replica, restored, leaderEpoch }: Recovery): void {
    if (restored.isCanceled() || this.#task.isStopped) return;
    this.#waiting.delete(replica);
    this.#recoveredIn.set(replica, leaderEpoch);
    this.#deps.reassign(replica);
  }

  #onFailed(error: unknown, recovery: Recovery): void {
    if (recovery.restored.isCanceled()) return;
    const { topic, partition } = recovery.replica;
    const fields = { topic, partition, reason: String(error) };
    if (this.#skipsCorrupt) {
      this.#log.write('warn', 'skipped', fields, 'leading without checking for lost transaction markers');
      return this.#lead(recovery);
    }
    this.#log.write(
      error instanceof UnknownOutcomeError ? 'error' : 'warn',
      'failed',
      fields,
      'the partition is offline until its leader has checked for lost transaction markers; retrying. To lead without ' +
        'the check, set remote.skip.corrupt=true (docs/backup.md#transactions-after-a-crash-or-a-rollback)',
    );
  }

  /** Unlike a download, a recovery skips no object, so the setting applies even if the bucket is unreachable. */
  get #skipsCorrupt(): boolean {
    return this.#deps.settings.current['remote.skip.corrupt'];
  }
}

/** Returns false while the log rebuilds its producer state, as it can after a truncation. */
function hasProducerState({ tier }: PartitionLog): boolean {
  return tier.unstableTransactions !== undefined;
}

function openTransactionsOf({ replica, restored }: Recovery, checkpoint: Checkpoint | undefined): OpenTransaction[] {
  const entry = checkpoint?.partitions.get(partitionId(replica));
  return restored.openTransactions.map(({ producerId, producerEpoch, currentTxnStartOffset: firstOffset }) => {
    const backedUp = entry !== undefined && firstOffset < entry.endOffset ? entry.transactions : [];
    const { startedAt = -1, isCommitting = false } = backedUp.find((one) => one.producerId === producerId) ?? {};
    return { producerId, producerEpoch, firstOffset, startedAt, isCommitting };
  });
}
