/**
 * Restarts the log of a newly elected leader at the remote end if the log ends or diverges below that offset. This can
 * happen after an unclean election or the loss of the only disk. The replica stays offline until the restart is
 * complete. Otherwise it would give new records offsets that are already used in the bucket.
 */
import { backoffMs, RateLimitedLog, type Deadlines, type Logger, type World } from '@tidelog/core';
import { Semaphore, type PartitionLog } from '@tidelog/log';
import { LeaderRecoveryState, type PartitionImage, type RemotePointer } from '@tidelog/metadata';
import type { Replica } from '../replication/replica.ts';
import { tieringBackoff } from './core/backoff.ts';
import { restartAtRemoteEnd } from './remote-restart.ts';
import type { RemoteStorage } from './tiering-deps.ts';

export interface LeaderRestartsDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly storage: RemoteStorage;
  readonly replicas: { readonly deadlines: Deadlines };
  /** Applies the replica's current metadata again. */
  readonly reassign: (replica: Replica) => void;
}

interface Election {
  readonly log: PartitionLog;
  readonly leaderEpoch: number;
  readonly pointer: RemotePointer;
}

/** Each restart holds up to 12 MiB of downloaded records. */
const maxConcurrentRestarts = 8;

export class LeaderRestarts {
  readonly #deps: LeaderRestartsDeps;
  readonly #log: RateLimitedLog;
  readonly #slots = new Semaphore(maxConcurrentRestarts);
  readonly #restarting = new WeakSet<Replica>();
  /** The leader epoch for which each replica has completed a restart. */
  readonly #restartedIn = new WeakMap<Replica, number>();

  constructor(deps: LeaderRestartsDeps) {
    this.#deps = deps;
    this.#log = new RateLimitedLog(deps.world, deps.logger);
  }

  /** Returns true if an elected replica may lead now. Otherwise it restarts its log, and is then assigned again. */
  mayLead(replica: Replica, { leaderEpoch, leaderRecoveryState, remote }: PartitionImage): boolean {
    const { log } = replica;
    if (log === undefined || remote === undefined || replica.role === 'leader') return true;
    if (this.#restarting.has(replica)) return false;
    const comparison = log.tier.compareWithRemote();
    // Only an unclean election can choose a diverged replica. After a clean election, compaction can make the leader
    // epochs appear to differ, and the replica must not discard acknowledged records because of that.
    const isUnclean =
      leaderRecoveryState === LeaderRecoveryState.RECOVERING && this.#restartedIn.get(replica) !== leaderEpoch;
    if (comparison === 'incomplete' || (comparison === 'diverged' && isUnclean)) {
      void this.#restart(replica, { log, leaderEpoch, pointer: remote });
      return false;
    }
    // Uploaded records are committed, so raise the high watermark to the remote end. `setRemote` can then apply the
    // committed log start offset immediately.
    log.updateHighWatermark(remote.endOffset);
    log.tier.setRemote(remote);
    return true;
  }

  async #restart(replica: Replica, { log, leaderEpoch, pointer }: Election): Promise<void> {
    const { logger, storage, replicas, reassign } = this.#deps;
    const { topic, partition } = replica;
    const fields = { topic, partition, logEndOffset: log.logEndOffset, remoteEndOffset: pointer.endOffset };
    logger.warn(
      fields,
      'the elected replica lacks records that are in remote storage; restarting it at the remote end',
    );
    this.#restarting.add(replica);
    // The caller assigns `leaderEpoch` after this method has started, so the replica's epoch can still be lower.
    const unless = (): boolean => replica.isClosed || replica.leaderEpoch > leaderEpoch || log.tier.remote !== pointer;
    for (let failures = 1; !unless(); failures++) {
      try {
        const isDone = await this.#slots.run(
          async () => !unless() && restartAtRemoteEnd(log, { ...storage, pointer, unless }),
        );
        if (isDone) this.#restartedIn.set(replica, leaderEpoch);
        break;
      } catch (error) {
        const message =
          'failed to restart the leader at the remote end; the partition is unavailable until this succeeds';
        this.#log.write('error', 'failed', { topic, partition, reason: String(error) }, message);
        await replicas.deadlines.wait(backoffMs(failures, tieringBackoff));
      }
    }
    this.#restarting.delete(replica);
    if (!replica.isClosed) reassign(replica);
  }
}
