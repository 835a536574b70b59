/**
 * Ends hanging transactions: those that are open in a partition although no coordinator will send their marker. They
 * remain when a power cut or a lost disk removes a marker or a coordinator's latest state. The leader repeats the
 * decision if a coordinator's log or the newest checkpoint still has it, and otherwise aborts the transaction.
 */
import type { PartitionMarkers } from '@tidelog/coordinator';
import {
  logEvent,
  PeriodicTask,
  RateLimitedLog,
  Scheduler,
  sleep,
  transactionTopic,
  type Logger,
  type World,
} from '@tidelog/base';
import type { ProducerState } from '@tidelog/log';
import { ErrorCode } from '@tidelog/protocol';
import { partitionId, readCheckpoint } from '@tidelog/remote';
import type { RemoteStorage } from '../replication/remote-tier.ts';
import type { Replica } from '../replication/replica.ts';
import type { Replicas } from '../replication/replicas.ts';
import {
  checkpointWaitMs,
  logUndecidedAbort,
  resolveTransactions,
  type LostTransactionsDeps,
} from './lost-transactions.ts';

interface HangingTransactionsDeps extends LostTransactionsDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly remote?: RemoteStorage | undefined;
  readonly markers: PartitionMarkers;
  readonly replicas: Replicas;
}

interface OpenTransaction extends ProducerState, Pick<Replica, 'topic' | 'partition'> {
  readonly replica: Replica;
  /** Changes with the leader epoch, and whenever the producer writes to the partition. */
  readonly key: string;
  readonly startedAt: number;
}

export class HangingTransactions {
  readonly #deps: HangingTransactionsDeps;
  readonly #task: PeriodicTask;
  /** The keys of the transactions that were open at the previous check. */
  #previous = new Set<string>();

  constructor(deps: HangingTransactionsDeps) {
    const log = new RateLimitedLog(deps.world, deps.logger);
    this.#deps = deps;
    this.#task = new PeriodicTask(deps.world, {
      // It takes two checks to find a hanging transaction.
      intervalMs: deps.settings.current['transaction.abort.timed.out.transaction.cleanup.interval.ms'] / 2,
      run: () => this.#check(),
      onError: (error) =>
        log.write('info', 'failed', { reason: String(error) }, 'cannot check for hanging transactions; retrying'),
    });
  }

  /** Starts the checks once the cluster uses transactions. */
  onMetadata(): void {
    if (this.#deps.replicas.image.topics.get(transactionTopic) !== undefined) this.#task.startIfIdle(0);
  }

  close(): void {
    this.#task.stop();
  }

  async #check(): Promise<void> {
    // Verification guarantees that the coordinator in this broker's metadata has known each open transaction.
    // Otherwise, a deposed coordinator could report an ongoing one as hanging.
    if (!this.#deps.settings.current['transaction.partition.verification.enable']) return;
    const open = this.#listOpen();
    const transactions = open.filter(({ key }) => this.#previous.has(key));
    this.#previous = new Set(open.map(({ key }) => key));
    const { activeProducerIds, progress } = await resolveTransactions(this.#deps, { transactions, skipsDeleted: true });
    const hanging = this.#unchanged(
      transactions.filter((one) => !activeProducerIds.has(one.producerId) || progress.get(one) === 'completed'),
    );
    if (hanging.length > 0) await this.#end(hanging);
  }

  async #end(hanging: readonly OpenTransaction[]): Promise<void> {
    const { world, logger, remote, replicas, markers } = this.#deps;
    const key = replicas.image.remoteCheckpoint?.key ?? '';
    const read = remote && key !== '' ? readCheckpoint(remote.bucket, key, Scheduler.of(world)) : undefined;
    const timeout = read && sleep(world, checkpointWaitMs).then(() => undefined);
    const checkpoint = await Promise.race([read, timeout]).catch(() => undefined);
    const transactions = hanging.map((open) => {
      const { replica, producerId, currentTxnStartOffset: firstOffset } = open;
      const listed = checkpoint?.partitions
        .get(partitionId(replica))
        ?.transactions.find((one) => one.producerId === producerId && one.firstOffset === firstOffset);
      return { ...open, firstOffset, startedAt: listed?.startedAt ?? -1, isCommitting: listed?.isCommitting === true };
    });
    const { decisions } = await resolveTransactions(this.#deps, { transactions });
    const writes = this.#unchanged(transactions).map(async (transaction) => {
      const { replica, topic, partition, producerId, producerEpoch, isCommitting } = transaction;
      const isCommit = isCommitting || decisions.get(transaction);
      const coordinatorEpoch = Math.max(0, transaction.coordinatorEpoch);
      const marker = { producerId, producerEpoch, coordinatorEpoch, transactionResult: isCommit ?? false };
      const [errorCode] = await Promise.all(markers.write({ ...marker, transactionVersion: 0 }, [replica]));
      // The next check retries a rejected append. A deposed leader, which only lacks the real marker, never commits.
      if (errorCode === ErrorCode.NONE) {
        const message = 'ended a hanging transaction';
        logEvent(logger, { event: 'transaction-ended', message, topic, partition, producerId, isCommit });
      }
      const hasFailed = errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.NOT_ENOUGH_REPLICAS;
      if (isCommit === undefined && !hasFailed) logUndecidedAbort(logger, transaction);
    });
    await Promise.all(writes);
  }

  /** Omits the transactions that have received a marker or more records during a request. */
  #unchanged<T extends OpenTransaction>(transactions: readonly T[]): T[] {
    if (transactions.length === 0 || this.#task.isStopped) return [];
    const keys = new Set(this.#listOpen().map(({ key }) => key));
    return transactions.filter(({ key }) => keys.has(key));
  }

  #listOpen(): OpenTransaction[] {
    const open: OpenTransaction[] = [];
    for (const replica of this.#deps.replicas.all()) {
      const { topic, partition, role, log, leaderEpoch } = replica;
      if (role !== 'leader' || replica.lastStableOffset === replica.highWatermark) continue;
      for (const producer of log?.producers.describe() ?? []) {
        if (producer.currentTxnStartOffset < 0) continue;
        const key = JSON.stringify([partitionId(replica), leaderEpoch, producer]);
        open.push({ ...producer, replica, topic, partition, key, startedAt: -1 });
      }
    }
    return open;
  }
}
