/**
 * Manages a producer's transactional ID. It obtains the producer ID and epoch, and ends each transaction. Every EndTxn
 * response supplies a new epoch for the next transaction (KIP-890).
 *
 * If EndTxn gets no response, the next transaction begins by sending an abort under the old epoch. The coordinator's
 * response to that abort shows whether the earlier transaction had committed. It also shows whether the producer was
 * fenced in the meantime, in which case the producer must not reclaim the transactional ID. All requests are safe to
 * repeat, even after a coordinator failover.
 *
 * Clusters below transaction.version 2 reuse one epoch across transactions and require the producer to register each
 * partition explicitly (see `TransactionScope`).
 *
 * Each step of a transaction blocks its connection until it is replicated, so the producer has its own connections.
 * Records and coordinator requests use separate ones, so that an abort does not wait for a stuck Produce request.
 */
import { must, zeroUuid, type Millis, type TopicPartition, type Uuid } from '@tidelog/base';
import { EndTxn, ErrorCode, InitProducerId, Metadata, TxnOffsetCommit } from '@tidelog/protocol';
import { describeFeatures } from '../admin/features.ts';
import { acceptErrorCodes } from '../admin/items.ts';
import type { Cluster, RequestOptions } from '../cluster/cluster.ts';
import type { ConnectionPurpose } from '../cluster/connection-pool.ts';
import { routeTo, type RequestTarget } from '../cluster/target.ts';
import { hasCode, throwIfError, isRetriableError, KafkaError, brokerError } from '../kafka-error.ts';
import { blockedText, type ProblemList } from '../problem-list.ts';
import type { ProducerIdAndEpoch } from './core/batch.ts';
import { TransactionScope } from './transaction-scope.ts';

/** A consumer offset to commit. */
export interface OffsetToCommit {
  /** The topic name. */
  readonly topic: string;
  /** The partition number. */
  readonly partition: number;
  /** The offset of the next record to consume: the last processed offset plus one. */
  readonly offset: number;
  /**
   * The leader epoch of the last consumed record, for truncation detection (KIP-320). If it is omitted,
   * `Consumer.commit` uses the epoch of the last fetched record, or none for an offset after that record.
   */
  readonly leaderEpoch?: number | undefined;
  /** An application-defined string that is stored with the offset. */
  readonly metadata?: string | undefined;
  /** @internal The ID of the topic that was consumed. A transaction does not commit the offset for another topic. */
  readonly topicId?: string | undefined;
}

/** Identifies the group member that commits offsets, so that the coordinator can fence a stale member (KIP-447). */
export interface ConsumerGroupMetadata {
  /** The member ID. */
  readonly memberId: string;
  /** The member epoch, or the generation ID with the classic protocol. */
  readonly epoch: number;
}

export interface TransactionManagerOptions {
  readonly cluster: Cluster;
  readonly problems: ProblemList;
  readonly transactionalId: string;
  /** The time in milliseconds after which the coordinator aborts an open transaction (transaction.timeout.ms). */
  readonly timeoutMs: Millis;
  /** Cancels all requests except those of `end`. A retry after `close` could fence the ID's next producer. */
  readonly abandoned: AbortSignal;
}

/** The transaction.version that introduced per-transaction epochs and implicit partition registration (KIP-890). */
const ownEpochsSince = 2;
/** The highest request versions that use the older transaction protocol. */
const older = { produce: 11, end: 4, commitOffsets: 4 };
/** The TxnOffsetCommit version that identifies topics by ID instead of by name. */
const topicIdsSince = 6;
/** The client cannot read transactional.id.expiration.ms (default seven days), so this value is far below it. */
const knownForMs: Millis = 60_000;

export class TransactionManager {
  readonly id: string;
  /** Selects the connections for the transactions' records. */
  readonly producePurpose: ConnectionPurpose;
  readonly #cluster: Cluster;
  readonly #timeoutMs: Millis;
  readonly #coordinator: RequestTarget;
  readonly #problems: ProblemList;
  readonly #requestOptions: RequestOptions & { readonly signal: AbortSignal; readonly purpose: ConnectionPurpose };
  /** Why a request was last retried, for the health check. */
  #lastFailure: unknown;
  /** True if the current transaction has records or offsets, and therefore needs an EndTxn request. */
  isUsed = false;
  #identity: ProducerIdAndEpoch | undefined;
  /** When the coordinator last confirmed the ID. This is wall-clock time, because the machine may sleep. */
  #confirmedAt: Millis | undefined;
  /** The wall-clock time at which the current transaction began. */
  #begunAt: Millis = 0;
  #keepingAlive: Promise<void> | undefined;
  /** The producer remembers that it was fenced, because the coordinator forgets that when the ID expires. */
  #fenced: KafkaError | undefined;
  /** The producer ID and epoch of a transaction whose EndTxn has not succeeded yet. */
  #unresolved: ProducerIdAndEpoch | undefined;
  /** The previous producer ID and epoch. InitProducerId sends them so that a fenced producer is rejected (KIP-360). */
  #former: ProducerIdAndEpoch | undefined;
  /**
   * Registers partitions with the coordinator. Set only for clusters below transaction.version 2, where the producer
   * keeps its epoch until it aborts a transaction.
   */
  #scope: TransactionScope | undefined;

  constructor({ cluster, problems, transactionalId, timeoutMs, abandoned }: TransactionManagerOptions) {
    this.id = transactionalId;
    this.#cluster = cluster;
    this.#timeoutMs = timeoutMs;
    this.#coordinator = routeTo.transactionCoordinator(transactionalId);
    this.#problems = problems;
    this.producePurpose = cluster.exclusivePurpose('produce');
    this.#requestOptions = {
      purpose: cluster.exclusivePurpose('transaction'),
      signal: abandoned,
      onRetry: (failure) => (this.#lastFailure = failure),
    };
  }

  /** Call it only after the last transaction has ended, because it would fail that transaction's EndTxn request. */
  closeConnections(): void {
    this.#cluster.closeConnections(this.producePurpose);
    this.#cluster.closeConnections(this.#requestOptions.purpose);
  }

  get fenced(): KafkaError | undefined {
    return this.#fenced;
  }

  /** Returns the producer ID and epoch for the next transaction. The first call fences older producers with this ID. */
  begin(): Promise<ProducerIdAndEpoch> {
    this.#begunAt = this.#cluster.world.clock.wall();
    const identity = this.#keepingAlive?.then(() => this.#confirmedIdentity()) ?? this.#confirmedIdentity();
    return this.#monitor('begin', identity);
  }

  /** Reports a step to the health check while it is blocked or keeps failing. */
  #monitor<T>(step: string, work: Promise<T>): Promise<T> {
    const action = `The ${step} of a transaction of ${this.id}`;
    this.#lastFailure = undefined;
    const watched = this.#problems.during(work, () => blockedText(action, this.#lastFailure));
    return this.#problems.track(action, watched);
  }

  /**
   * Keeps the ID from expiring, or detects that the producer was fenced before the coordinator forgets it. Call it only
   * between transactions. It does not claim an ID that the producer has never held.
   */
  keepAlive(): void {
    if (this.#confirmedAt === undefined) return;
    const onSettled = (): void => (this.#keepingAlive = undefined);
    this.#keepingAlive ??= this.#confirmedIdentity().then(onSettled, onSettled);
  }

  #confirmedIdentity(): Promise<ProducerIdAndEpoch> {
    const now = this.#cluster.world.clock.wall();
    if (this.#confirmedAt !== undefined && now - this.#confirmedAt >= knownForMs) this.renew();
    return this.#currentIdentity();
  }

  /** Makes the next transaction begin with InitProducerId, which also registers an expired transactional ID again. */
  renew(): void {
    this.#former = this.#identity ?? this.#former;
    this.#identity = undefined;
  }

  #checkResponse(what: string, errorCode: number): void {
    if (errorCode === ErrorCode.PRODUCER_FENCED) this.#fenced = brokerError(what, errorCode);
    throwIfError(what, errorCode);
    this.#confirmedAt = this.#cluster.world.clock.wall();
  }

  async #currentIdentity(): Promise<ProducerIdAndEpoch> {
    if (this.#fenced !== undefined) throw this.#fenced;
    if (this.#unresolved !== undefined) await this.#endUnresolved(this.#unresolved);
    if (this.#identity !== undefined) return this.#identity;
    const { signal, purpose } = this.#requestOptions;
    const { 'transaction.version': feature } = await describeFeatures(this.#cluster, { signal });
    const isOlder = (feature?.level ?? 0) < ownEpochsSince;
    this.#scope = isOlder ? new TransactionScope(this.#cluster, this.id, { signal, purpose }) : undefined;
    const { producerId = -1, epoch: producerEpoch = -1 } = this.#former ?? {};
    const request = { transactionalId: this.id, transactionTimeoutMs: this.#timeoutMs, producerId, producerEpoch };
    const response = await this.#cluster.request(this.#coordinator, InitProducerId, request, this.#requestOptions);
    this.#checkResponse(`Cannot initialize transactional ID ${this.id}`, response.errorCode);
    this.#identity = { producerId: response.producerId, epoch: response.producerEpoch };
    return this.#identity;
  }

  /**
   * Commits or aborts, and resolves once the decision is durable. Rejects with COMMIT_UNKNOWN for an unconfirmed
   * commit.
   */
  async end(outcome: 'commit' | 'abort', signal: AbortSignal): Promise<void> {
    const committed = outcome === 'commit';
    const identity = await this.#currentIdentity();
    this.isUsed = false;
    this.#identity = undefined;
    this.#unresolved = identity;
    const wasClosed = this.#cluster.isClosed;
    let attempts = 1;
    const onRetry = (failure: unknown): void => {
      attempts++;
      this.#lastFailure = failure;
    };
    try {
      await this.#monitor(outcome, this.#end(identity, committed, { signal, onRetry }));
    } catch (error) {
      if (!committed) throw error;
      if (error instanceof KafkaError && error.code === 'INVALID_TXN_STATE') throw this.#aborted(error);
      // The commit has certainly failed only if the first attempt was rejected. If a retry was rejected, an earlier
      // attempt may have committed, so the outcome is unknown. The same holds if the producer was closed meanwhile.
      const isInterrupted = !wasClosed && hasCode(error, 'CLOSED');
      if (attempts === 1 && !isRetriableError(error) && !isInterrupted) throw error;
      const text = `The outcome of the transaction commit for ${this.id} is unknown`;
      const advice = "Check the transaction's records or committed offsets before retrying it";
      throw new KafkaError('COMMIT_UNKNOWN', `${text}: ${(error as Error).message}. ${advice}`, { cause: error });
    }
  }

  /** True if partitions must be added to the transaction before records are sent to them. */
  get mustAddPartitions(): boolean {
    return this.#scope !== undefined;
  }

  /** The highest Produce version that the transaction protocol in use allows, or undefined for no limit. */
  get maxProduceVersion(): number | undefined {
    return this.#scope && older.produce;
  }

  async addPartitions(partitions: readonly TopicPartition[]): Promise<void> {
    await this.#scope?.addPartitions(must(this.#identity), partitions);
  }

  /**
   * Converts INVALID_PRODUCER_EPOCH to an abortable error. Once fencing has been ruled out, that code means that the
   * coordinator has aborted the transaction.
   */
  translateError(error: unknown): unknown {
    return error instanceof KafkaError && error.code === 'INVALID_PRODUCER_EPOCH' ? this.#aborted(error) : error;
  }

  #aborted(cause: KafkaError): KafkaError {
    const elapsedMs = this.#cluster.world.clock.wall() - this.#begunAt;
    const timeout = `its timeout of ${this.#timeoutMs} ms`;
    const reason =
      elapsedMs >= this.#timeoutMs
        ? `because it exceeded ${timeout}. Shorten the transaction or raise transactionTimeoutMs`
        : `before ${timeout}, for example because a broker lost state or its clock jumped. Retry the transaction`;
    return new KafkaError('TRANSACTION_ABORTABLE', `The transaction of ${this.id} was aborted ${reason}`, { cause });
  }

  async #endUnresolved(identity: ProducerIdAndEpoch): Promise<void> {
    try {
      await this.#end(identity, false);
    } catch (error) {
      const code = error instanceof KafkaError ? error.code : undefined;
      if (code === 'INVALID_TXN_STATE') {
        // The abort was rejected because the transaction had committed. Repeat the commit to get the next epoch.
        // InitProducerId cannot be used for that, because it rejects the old epoch after a coordinator change
        // (KAFKA-20357).
        await this.#end(identity, true).catch((failure: unknown) => this.#neverBegun(failure));
      } else if (code === 'INVALID_PRODUCER_ID_MAPPING') {
        // The transactional ID has expired on the coordinator.
        this.#former = identity;
        this.#unresolved = undefined;
      } else throw error;
    }
    // With the older transaction protocol, force a new epoch. Otherwise a delayed EndTxn request could end the next
    // transaction.
    if (this.#scope === undefined) return;
    this.#former = identity;
    this.#identity = undefined;
  }

  /** Ignores the error that older coordinators return for a transaction that never registered a partition. */
  #neverBegun(failure: unknown): void {
    const isOpenNowhere = failure instanceof KafkaError && failure.code === 'INVALID_TXN_STATE';
    if (this.#scope === undefined || !isOpenNowhere) throw failure;
    this.#unresolved = undefined;
  }

  async #end(identity: ProducerIdAndEpoch, committed: boolean, how: RequestOptions = {}): Promise<void> {
    const { producerId, epoch: producerEpoch } = identity;
    const request = { transactionalId: this.id, producerId, producerEpoch, committed };
    const options = { ...this.#requestOptions, ...how, maxVersion: this.#scope && older.end };
    const response = await this.#cluster.request(this.#coordinator, EndTxn, request, options);
    this.#checkResponse(`Cannot ${committed ? 'commit' : 'abort'} the transaction of ${this.id}`, response.errorCode);
    this.#unresolved = undefined;
    if (this.#scope === undefined) this.#identity = { producerId: response.producerId, epoch: response.producerEpoch };
    else if (committed) this.#identity = identity;
    // Force a new epoch after an abort, so that in-flight requests cannot join the next transaction.
    else this.#former = identity;
    this.#scope?.clear();
  }

  async commitOffsets(
    groupId: string,
    offsets: readonly OffsetToCommit[],
    member?: ConsumerGroupMetadata,
  ): Promise<void> {
    // If there are no offsets, return without marking the transaction as used. Otherwise the producer would send EndTxn
    // for a transaction that the coordinator never started, which would fail.
    if (offsets.length === 0) return;
    this.#requestOptions.signal.throwIfAborted();
    this.isUsed = true;
    await this.#monitor('offset commit', this.#commitOffsets(groupId, offsets, member));
  }

  async #commitOffsets(
    groupId: string,
    offsets: readonly OffsetToCommit[],
    member?: ConsumerGroupMetadata,
  ): Promise<void> {
    const { producerId, epoch: producerEpoch } = await this.#currentIdentity();
    const byTopic = Map.groupBy(offsets, ({ topic }) => topic);
    const topics = await Promise.all(
      Array.from(byTopic, async ([name, of]) => ({
        name,
        topicId: await this.#topicIdOf(name, of),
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
    const options = { ...this.#requestOptions, maxVersion: this.#scope && older.commitOffsets };
    const coordinator = routeTo.groupCoordinator(groupId);
    let isByName = false;
    const requestFor = (version: number): typeof request => {
      isByName ||= version < topicIdsSince;
      return request;
    };
    const response = await this.#cluster.request(coordinator, TxnOffsetCommit, requestFor, options);
    for (const { partitions } of response.topics) {
      for (const { errorCode } of partitions) {
        if (errorCode === ErrorCode.UNKNOWN_TOPIC_ID) await this.#cluster.metadata.refresh(byTopic.keys());
        if (errorCode !== ErrorCode.NONE) throw brokerError(`Cannot commit offsets of group ${groupId}`, errorCode);
      }
    }
    if (isByName) await this.#checkNotRecreated(coordinator, topics);
  }

  /**
   * A request without topic IDs stores an offset for whichever topic has the name. If that is a successor of the
   * consumed topic, the transaction must be aborted. The check reads the coordinator's metadata, because another
   * broker's may be older. If the topic is recreated after the check, the offset does not apply to the successor.
   */
  async #checkNotRecreated(
    coordinator: RequestTarget,
    topics: readonly { name: string; topicId: Uuid }[],
  ): Promise<void> {
    const request = { topics: topics.map(({ name }) => ({ name, topicId: zeroUuid })), allowAutoTopicCreation: false };
    // The topic ID is valid even if a partition has no leader.
    const response = await this.#cluster.request(coordinator, Metadata, request, acceptErrorCodes);
    const ids = new Map(response.topics.map(({ name, topicId }) => [name, topicId]));
    const changed = topics.find(({ name, topicId }) => topicId !== zeroUuid && topicId !== ids.get(name));
    if (changed !== undefined) await this.#rejectRecreated(changed.name);
  }

  /** Prefers the ID of the consumed topic, because the lookup of a deleted topic takes seconds. */
  async #topicIdOf(name: string, offsets: readonly OffsetToCommit[]): Promise<string> {
    const topicId = offsets[0]?.topicId ?? (await this.#cluster.topicMetadata(name)).topicId;
    if (offsets.every((offset) => (offset.topicId ?? topicId) === topicId)) return topicId;
    return await this.#rejectRecreated(name);
  }

  async #rejectRecreated(name: string): Promise<never> {
    await this.#cluster.metadata.refresh([name]);
    throw brokerError(`Cannot commit offsets of topic ${name}, because it was recreated`, ErrorCode.UNKNOWN_TOPIC_ID);
  }
}
