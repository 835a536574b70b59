/**
 * A producer's place with its transaction coordinator: the id and epoch under which it writes, and the end of each
 * transaction. Every transaction has an epoch of its own, which its predecessor's end brings (KIP-890).
 *
 * Where an end was not answered, the next transaction begins by aborting that one, under its own epoch: then it is
 * over, one way or the other. A producer that was replaced meanwhile finds out, and does not take the place back.
 * Everything is said in a way in which it can be said again, also to a coordinator that knows only what is in its log.
 *
 * Older clusters have one epoch for many transactions, and are told where each of them writes (TransactionScope).
 */
import { must, type Millis, type TopicPartition } from '@tidelog/core';
import { EndTxn, ErrorCode, InitProducerId, TxnOffsetCommit } from '@tidelog/protocol';
import { describeFeatures } from '../admin/features.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo, type RequestTarget } from '../cluster/target.ts';
import { throwIfError, isRetriableError, KafkaError, brokerError } from '../kafka-error.ts';
import type { Identity } from './core/batch.ts';
import { TransactionScope } from './transaction-scope.ts';

/** Where a group goes on reading. */
export interface OffsetToCommit {
  readonly topic: string;
  readonly partition: number;
  /** Of the next record to read. */
  readonly offset: number;
  /** Of the last record that was read before it, by which a leader that is behind is noticed (KIP-320). */
  readonly leaderEpoch?: number | undefined;
  /** A text that is kept with it. */
  readonly metadata?: string | undefined;
}

/** Says for which member of the group the offsets are committed, so that one that was replaced cannot (KIP-447). */
export interface ConsumerGroupMetadata {
  readonly memberId: string;
  readonly epoch: number;
}

export interface TransactionalIdOptions {
  readonly cluster: Cluster;
  readonly transactionalId: string;
  /** transaction.timeout.ms */
  readonly timeoutMs: Millis;
}

/** The level of transaction.version at which transactions have epochs of their own, and partitions add themselves. */
const ownEpochsSince = 2;
/** The last versions of requests that say nothing of that. */
const older = { produce: 11, end: 4, commitOffsets: 4 };

export class TransactionalId {
  readonly id: string;
  readonly #cluster: Cluster;
  readonly #timeoutMs: Millis;
  readonly #coordinator: RequestTarget;
  /** Something was written or committed since the last transaction ended: there is one to end. */
  isUsed = false;
  #identity: Identity | undefined;
  /** Of a transaction whose end was not answered. */
  #unanswered: Identity | undefined;
  /** Of an id that was forgotten: whoever names it is rejected where another producer has the place by now (KIP-360). */
  #former: Identity | undefined;
  /** Of clusters that want to be told where a transaction writes. One epoch lasts there until something is aborted. */
  #scope: TransactionScope | undefined;

  constructor({ cluster, transactionalId, timeoutMs }: TransactionalIdOptions) {
    this.id = transactionalId;
    this.#cluster = cluster;
    this.#timeoutMs = timeoutMs;
    this.#coordinator = routeTo.transactionCoordinator(transactionalId);
  }

  /**
   * The id and epoch of the next transaction. Taking them fences every other producer with the same transactional id.
   */
  async begin(): Promise<Identity> {
    if (this.#unanswered !== undefined) await this.#endUnanswered(this.#unanswered);
    if (this.#identity !== undefined) return this.#identity;
    const { 'transaction.version': feature } = await describeFeatures(this.#cluster, {});
    const isOlder = (feature?.level ?? 0) < ownEpochsSince;
    this.#scope = isOlder ? new TransactionScope(this.#cluster, this.id) : undefined;
    const { producerId = -1, epoch: producerEpoch = -1 } = this.#former ?? {};
    const request = { transactionalId: this.id, transactionTimeoutMs: this.#timeoutMs, producerId, producerEpoch };
    const answer = await this.#cluster.request(this.#coordinator, InitProducerId, request);
    throwIfError(`Cannot begin transactions as ${this.id}`, answer.errorCode);
    this.#identity = { producerId: answer.producerId, epoch: answer.producerEpoch };
    return this.#identity;
  }

  /** Resolves when the decision is safe. Rejects with COMMIT_UNKNOWN where a commit was not answered. */
  async end(committed: boolean): Promise<void> {
    const identity = await this.begin();
    this.isUsed = false;
    this.#identity = undefined;
    this.#unanswered = identity;
    let attempts = 1;
    try {
      await this.#end(identity, committed, () => attempts++);
    } catch (error) {
      if (!committed) throw error;
      if (error instanceof KafkaError && error.code === 'INVALID_TXN_STATE') throw this.#tooLate(error);
      // That a repetition is rejected, as when another producer has the place by now, says nothing of the first attempt.
      if (attempts === 1 && !isRetriableError(error)) throw error;
      const text = `Nobody knows yet whether the transaction of ${this.id} was committed`;
      const todo = 'Look at what it has written, or at the offsets of its group, before you do it again';
      throw new KafkaError('COMMIT_UNKNOWN', `${text}: ${(error as Error).message}. ${todo}`, { cause: error });
    }
  }

  /** Whether the cluster has to be told before records are sent to a partition. */
  get mustEnter(): boolean {
    return this.#scope !== undefined;
  }

  /** Of Produce, in its transactions. */
  get maxProduceVersion(): number | undefined {
    return this.#scope && older.produce;
  }

  async enter(partitions: readonly TopicPartition[]): Promise<void> {
    await this.#scope?.addPartitions(must(this.#identity), partitions);
  }

  /** What a transaction failed with. The epoch was raised by the cluster if nobody else has the place. */
  explain(error: unknown): unknown {
    return error instanceof KafkaError && error.code === 'INVALID_PRODUCER_EPOCH' ? this.#tooLate(error) : error;
  }

  #tooLate(cause: KafkaError): KafkaError {
    const text = `The transaction of ${this.id} was aborted, since it was open for longer than ${this.#timeoutMs} ms`;
    return new KafkaError('TRANSACTION_ABORTABLE', `${text}. Do less in one, or raise transactionTimeoutMs`, { cause });
  }

  async #endUnanswered(identity: Identity): Promise<void> {
    try {
      await this.#end(identity, false);
    } catch (error) {
      const code = error instanceof KafkaError ? error.code : undefined;
      if (code === 'INVALID_TXN_STATE') {
        // It was committed. Who says so once more is told the next epoch; InitProducerId would reject an epoch that is
        // over where the coordinator was replaced since (KAFKA-20357).
        await this.#end(identity, true).catch((failure: unknown) => this.#neverBegun(failure));
      } else if (code === 'INVALID_PRODUCER_ID_MAPPING') {
        // The coordinator has forgotten the id since.
        this.#former = identity;
        this.#unanswered = undefined;
      } else throw error;
    }
    // Without an epoch for each, what was sent and not answered could still end the next transaction.
    if (this.#scope === undefined) return;
    this.#former = identity;
    this.#identity = undefined;
  }

  /** Older coordinators can neither abort nor commit what failed before they were told of a partition. */
  #neverBegun(failure: unknown): void {
    const isOpenNowhere = failure instanceof KafkaError && failure.code === 'INVALID_TXN_STATE';
    if (this.#scope === undefined || !isOpenNowhere) throw failure;
    this.#unanswered = undefined;
  }

  async #end(identity: Identity, committed: boolean, onRetry?: () => void): Promise<void> {
    const { producerId, epoch: producerEpoch } = identity;
    const request = { transactionalId: this.id, producerId, producerEpoch, committed };
    const options = { maxVersion: this.#scope && older.end, onRetry };
    const answer = await this.#cluster.request(this.#coordinator, EndTxn, request, options);
    throwIfError(`Cannot ${committed ? 'commit' : 'abort'} the transaction of ${this.id}`, answer.errorCode);
    this.#unanswered = undefined;
    if (this.#scope === undefined) this.#identity = { producerId: answer.producerId, epoch: answer.producerEpoch };
    else if (committed) this.#identity = identity;
    // What is still under way must not be taken for the next transaction's.
    else this.#former = identity;
    this.#scope?.clear();
  }

  async commitOffsets(
    groupId: string,
    offsets: readonly OffsetToCommit[],
    member?: ConsumerGroupMetadata,
  ): Promise<void> {
    // A transaction that has nothing else was never begun, and cannot be committed.
    if (offsets.length === 0) return;
    this.isUsed = true;
    const { producerId, epoch: producerEpoch } = await this.begin();
    const byTopic = Map.groupBy(offsets, ({ topic }) => topic);
    const topics = await Promise.all(
      Array.from(byTopic, async ([name, of]) => ({
        name,
        // It may be one that this producer does not write to.
        topicId: (await this.#cluster.topicMetadata(name)).topicId,
        partitions: of.map(
          ({ partition: partitionIndex, offset: committedOffset, leaderEpoch = -1, metadata = '' }) => {
            return { partitionIndex, committedOffset, committedLeaderEpoch: leaderEpoch, committedMetadata: metadata };
          },
        ),
      })),
    );
    await this.#scope?.addGroup({ producerId, epoch: producerEpoch }, groupId);
    const { memberId = '', epoch: generationIdOrMemberEpoch = -1 } = member ?? {};
    const producer = { transactionalId: this.id, producerId, producerEpoch };
    const request = { ...producer, groupId, memberId, generationIdOrMemberEpoch, topics };
    const options = { maxVersion: this.#scope && older.commitOffsets };
    const answer = await this.#cluster.request(routeTo.groupCoordinator(groupId), TxnOffsetCommit, request, options);
    for (const { partitions } of answer.topics) {
      for (const { errorCode } of partitions) {
        if (errorCode !== ErrorCode.NONE) throw brokerError(`Cannot commit offsets of group ${groupId}`, errorCode);
      }
    }
  }
}
