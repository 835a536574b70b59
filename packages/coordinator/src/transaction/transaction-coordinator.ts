/**
 * This broker's transaction coordinator. For each `__transaction_state` partition that the broker leads, it runs a
 * state machine (a shard) that holds the partition's transactions. It supplies the shards with producer IDs and writes
 * their transaction markers.
 */
import type { Settings } from '@tidelog/config';
import {
  monitoredLimit,
  must,
  transactionTopic,
  type Counter,
  type Logger,
  type Metrics,
  type Millis,
  type StateLimit,
  type World,
} from '@tidelog/base';
import type { ExpiryClock } from '@tidelog/log';
import { isElrEnabled, type MetadataImage } from '@tidelog/metadata';
import type { PeerConnections } from '@tidelog/net';
import { ErrorCode, type RequestOf, type ResolveTransactions, type ResponseInputOf } from '@tidelog/protocol';
import { CoordinatorRuntime } from '../runtime/coordinator-runtime.ts';
import type { Requester } from '../runtime/core/step-context.ts';
import type { LocalReplicas } from '../runtime/local-replicas.ts';
import { loadShard } from '../runtime/shard-loader.ts';
import { CommitHold } from './commit-hold.ts';
import { CommitSearch, progressOf, transactionKey, type TransactionIdentity } from './core/commit-search.ts';
import type {
  AddPartitionsInput,
  EndInput,
  InitInput,
  ListedTransaction,
  ProducerIdentity,
  ProducerResult,
  TransactionInput,
} from './core/transaction-inputs.ts';
import type { TransactionRecord } from './core/transaction-record-codec.ts';
import {
  epochBumpVersion,
  partitionsBytes,
  recordEpochOf,
  transactionalIdBytes,
  type Transaction,
} from './core/transaction.ts';
import { TransactionsCore } from './core/transactions-core.ts';
import { MarkerWriter, type MarkerWriterDeps } from './marker-writer.ts';
import type { ProducerIds } from './producer-ids.ts';
import { exposeTransactions } from './transaction-metrics.ts';

export interface TransactionCoordinatorDeps extends Pick<MarkerWriterDeps, 'here'> {
  readonly world: World;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly replicas: LocalReplicas;
  readonly peers: PeerConnections;
  readonly producerIds: ProducerIds;
  readonly settings: Settings;
  /** Reads the clock by which transactional IDs expire. */
  readonly expiryClock: () => ExpiryClock;
}

type RequestFields<Input> = Omit<Input, 'type' | 'to' | 'freshProducerId'>;

/** How long to wait for a producer ID block: enough for a controller failover, within a client's request timeout. */
const producerIdWaitMs: Millis = 5000;

export class TransactionCoordinator {
  readonly #deps: TransactionCoordinatorDeps;
  readonly #runtime: CoordinatorRuntime<TransactionInput, TransactionRecord, TransactionsCore>;
  readonly #markers: MarkerWriter;
  readonly #limit: StateLimit;
  readonly #partitionsLimit: StateLimit;
  readonly #evicted: Counter;
  #hold: CommitHold | undefined;

  constructor(deps: TransactionCoordinatorDeps) {
    const { world, logger, metrics, replicas, peers, settings, here } = deps;
    this.#deps = deps;
    this.#limit = monitoredLimit(deps, {
      ...settings.stateLimit('transactional_ids'),
      measure: () => this.#sum(transactionalIdBytes),
    });
    this.#partitionsLimit = monitoredLimit(deps, {
      ...settings.stateLimit('transaction_partitions'),
      measure: () => this.#sum((_id, { partitions }) => partitionsBytes(partitions)),
    });
    this.#evicted = metrics.counter({
      name: 'tidelog_state_transactional_ids_evicted_total',
      help: 'Idle transactional IDs that were evicted before transactional.id.expiration.ms.',
    });
    const timeoutMs = settings.current['request.timeout.ms'];
    this.#markers = new MarkerWriter({ world, logger, peers, timeoutMs, here, image: () => replicas.image });
    this.#runtime = new CoordinatorRuntime({
      world,
      logger,
      replicas,
      topic: transactionTopic,
      timings: {
        commitTimeoutMs: timeoutMs,
        loadBufferBytes: settings.current['transaction.state.log.load.buffer.size'],
        codec: 'none',
      },
      makeCore: (partition, leaderEpoch) => this.#makeCore(partition, leaderEpoch),
    });
    const { clock } = world;
    const maxTimeoutMs = settings.current['transaction.max.timeout.ms'];
    exposeTransactions({ metrics, clock, cores: () => this.#runtime.cores(), replicas, maxTimeoutMs });
  }

  /** Returns true if this broker leads the given partition of __transaction_state and has finished loading it. */
  serves(partition: number): boolean {
    return this.#runtime.serves(partition);
  }

  /** Returns the partitions of __transaction_state that this broker coordinates. It may have been replaced since. */
  epochs(): { readonly partition: number; readonly leaderEpoch: number }[] {
    return this.#runtime.epochs();
  }

  init(request: RequestFields<InitInput>): Promise<ProducerResult> {
    return this.#withProducerId(request.transactionalId, (to, freshProducerId) => {
      return { ...request, type: 'init', to, freshProducerId };
    });
  }

  end(request: RequestFields<EndInput>): Promise<ProducerResult> {
    const input = (to: Requester, freshProducerId: number | undefined): TransactionInput => {
      return { ...request, type: 'end', to, freshProducerId };
    };
    return this.#withProducerId(request.transactionalId, input, request);
  }

  /**
   * Keeps transactions from entering or leaving PrepareCommit, for at most `maxMs`. Call the result to end the hold.
   * It resolves with the producers in that state, or with undefined if they are unknown, may have changed or may
   * be outdated.
   */
  holdCommits(maxMs: Millis): () => Promise<number[] | undefined> {
    const hold = new CommitHold(this.#deps.world.timers, maxMs);
    this.#hold = hold;
    const cores = [...this.#runtime.cores()];
    // A shard responds only when the state that it has listed is committed.
    const listing = this.#runtime.callAll<readonly ListedTransaction[] | undefined>({
      input: (to) => ({ type: 'list', to }),
      failed: () => undefined,
    });
    return async () => {
      if (this.#hold === hold) this.#hold = undefined;
      if (!hold.release()) return undefined;
      const lists = await listing;
      if (!lists.every((list) => list !== undefined)) return undefined;
      const commits = lists.flat().flatMap(({ transaction: one }) => (one.status === 'PrepareCommit' ? one : []));
      if (commits.some((one) => cores.some((core) => core.isLoadedCommit(one)))) return undefined;
      return commits.map(({ producerId }) => producerId);
    };
  }

  /**
   * Call the result to get the transactions that are unfinished at either call. `startedAt` is -1 unless a transaction
   * is unfinished at both, because its producer may have had another one in between.
   */
  watchUnfinished(): () => TransactionIdentity[] {
    const list = (): Transaction[] => Array.from(this.unfinished(), ([, transaction]) => transaction);
    const before = list();
    return () => {
      const found = new Map(before.map(({ producerId }) => [producerId, { producerEpoch: -1, startedAt: -1 }]));
      const keys = new Set(before.map(transactionKey));
      for (const one of list()) {
        const startedAt = keys.has(transactionKey(one)) ? one.startedAt : -1;
        found.set(one.producerId, { producerEpoch: recordEpochOf(one), startedAt });
      }
      return Array.from(found, ([producerId, one]) => ({ producerId, ...one }));
    };
  }

  /**
   * Aborts the ongoing transactions that may have lost records, and then finds the outcomes of earlier ones. If the
   * producer has started another transaction since, that requires a search of the whole log.
   */
  async resolve(
    request: RequestOf<typeof ResolveTransactions>,
    isAbandoned: () => boolean,
  ): Promise<ResponseInputOf<typeof ResolveTransactions>> {
    const { world, logger, replicas, settings } = this.#deps;
    const { lostPartitions } = request;
    const producerIds = new Set([...request.producerIds, ...request.transactions.map((one) => one.producerId)]);
    const search = new CommitSearch(request.transactions);
    const states = new Map<number, Transaction>();
    const bufferBytes = settings.current['transaction.state.log.load.buffer.size'];
    for (const partition of new Set(request.coordinatorPartitions)) {
      // The shard responds when its records are committed, so the search cannot find a commit that is later reverted.
      const active = await this.#runtime.callPartition<readonly Transaction[] | ErrorCode>(partition, {
        input: (to) => ({ type: 'resolve', to, lostPartitions, producerIds }),
        failed: (code) => code,
      });
      if (typeof active === 'number') return { errorCode: active, activeProducerIds: [], decisions: [] };
      for (const state of active) {
        states.set(state.producerId, state);
        search.loadCurrent(state);
      }
      if (!search.needsLog(request.skipsDeleted ? active.map(({ producerId }) => producerId) : undefined)) continue;
      const replica = replicas.get(transactionTopic, partition);
      const isCancelled = (): boolean => !this.serves(partition) || isAbandoned();
      const loaded = await (replica && loadShard({ world, replica, core: search, bufferBytes, isCancelled }))?.catch(
        (error: unknown) =>
          logger.warn({ partition, reason: String(error) }, `cannot search ${transactionTopic} for commits`),
      );
      if (loaded === undefined)
        return { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, activeProducerIds: [], decisions: [] };
    }
    const decisions = request.transactions.flatMap((transaction, index) => {
      const isCommit = search.hasCommitted(transaction);
      return isCommit === undefined ? [] : { index, isCommit };
    });
    const { completed = [], ongoing = [] } = Object.groupBy(request.transactions.keys(), (index) => {
      const open = must(request.transactions[index]);
      const state = states.get(open.producerId);
      return (state !== undefined && open.topic !== '' ? progressOf(open, state) : undefined) ?? 'unknown';
    });
    return { errorCode: ErrorCode.NONE, activeProducerIds: [...states.keys()], decisions, completed, ongoing };
  }

  addPartitions(request: RequestFields<AddPartitionsInput>): Promise<ErrorCode> {
    return this.#runtime.call<ErrorCode>(request.transactionalId, {
      input: (to) => ({ ...request, type: 'addPartitions', to }),
      failed: (errorCode) => errorCode,
    });
  }

  /**
   * Adds partitions to a transaction, or verifies that they are in it. A partition leader calls this before the
   * transaction's first append (KIP-890). Returns a retriable error if this broker's metadata lacks one of the
   * partitions, because the coordinator would treat that partition as deleted and write no marker to it.
   */
  admit(admission: Admission): Promise<ErrorCode> {
    const { topics } = this.#deps.replicas.image;
    const isKnown = admission.topics.every(({ name, partitions }) =>
      partitions.every((partition) => topics.get(name)?.partitions.has(partition)),
    );
    if (!isKnown) return Promise.resolve(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    return this.addPartitions({ ...admission, clientVersion: admission.verifyOnly ? 0 : epochBumpVersion });
  }

  /** Returns the state of a transactional ID, null if it is unknown, or an error code such as NOT_COORDINATOR. */
  describe(transactionalId: string): Promise<Transaction | ErrorCode | null> {
    return this.#runtime.call<Transaction | ErrorCode | null>(transactionalId, {
      input: (to) => ({ type: 'describe', to, transactionalId }),
      failed: (errorCode) => errorCode,
    });
  }

  /** Lists this broker's transactional IDs. `error` is set if a shard failed to respond, for example while loading. */
  async list(): Promise<{ readonly transactions: readonly ListedTransaction[]; readonly error: ErrorCode }> {
    let error: ErrorCode = ErrorCode.NONE;
    const lists = await this.#runtime.callAll<readonly ListedTransaction[]>({
      input: (to) => ({ type: 'list', to }),
      failed: (code) => {
        if (code !== ErrorCode.NOT_COORDINATOR) error = code;
        return [];
      },
    });
    return { transactions: lists.flat(), error };
  }

  /**
   * Aborts the timed-out transactions and deletes the expired transactional IDs without waiting for the next check.
   * `skippedMs` is added to the age of every open transaction first. Resolves before the markers are written.
   */
  async expire(skippedMs: Millis): Promise<void> {
    await this.#runtime.callAll({ input: (to) => ({ type: 'expire', to, skippedMs }), failed: () => undefined });
  }

  /** Returns the transactions that are open or whose markers are still being written, for monitoring. */
  *unfinished(): Generator<readonly [transactionalId: string, transaction: Transaction]> {
    for (const { transactions } of this.#runtime.cores()) {
      for (const entry of transactions) {
        const { status } = entry[1];
        if (status === 'Ongoing' || status.startsWith('Prepare')) yield entry;
      }
    }
  }

  onBrokerChanged(brokerId: number): void {
    this.#markers.onBrokerChanged(brokerId);
  }

  close(): void {
    this.#runtime.close();
    this.#markers.close();
  }

  #sum(bytesOf: (transactionalId: string, transaction: Transaction) => number): number {
    let bytes = 0;
    for (const { transactions } of this.#runtime.cores()) {
      for (const [transactionalId, transaction] of transactions) bytes += bytesOf(transactionalId, transaction);
    }
    return bytes;
  }

  #onEvicted(evicted: number): void {
    this.#evicted.add(evicted);
    this.#deps.logger.warn(
      { evicted },
      'evicted transactional IDs that were idle for transactional.id.eviction.idle.ms because more than 90% of ' +
        'transactional_ids in max.state.bytes is in use. Reuse transactional IDs, or raise the limit',
    );
  }

  #makeCore(partition: number, coordinatorEpoch: number): TransactionsCore {
    const { replicas, producerIds } = this.#deps;
    // A commit that replaces a stale producer ID must not have to wait for a controller that has failed since.
    if (mayHaveLostRecords(replicas.image, partition)) producerIds.prefetch();
    const core: TransactionsCore = new TransactionsCore({
      settings: this.#deps.settings,
      expiryClock: this.#deps.expiryClock,
      mayHaveLostRecords: () => mayHaveLostRecords(replicas.image, partition),
      limit: this.#limit,
      onEvicted: (count) => this.#onEvicted(count),
      partitionsLimit: this.#partitionsLimit,
      writeMarkers: (ending) => {
        const { transactionalId, ending: transaction } = ending;
        this.#markers.write({
          ...ending,
          coordinatorEpoch,
          isCancelled: () => !this.#runtime.isServedBy(partition, core),
          onWritten: ({ isOutdated }) =>
            this.#afterHold(() => {
              if (!this.#runtime.isServedBy(partition, core)) return;
              const type = isOutdated ? 'markerOutdated' : 'markersWritten';
              this.#runtime.submit(partition, { type, transactionalId, ending: transaction });
            }),
        });
      },
    });
    return core;
  }

  #afterHold(action: () => void): void {
    if (this.#hold === undefined) action();
    else this.#hold.defer(action);
  }

  /** Submits a request, and resubmits it with a new producer ID in the rare case that the state machine needs one. */
  async #withProducerId(
    transactionalId: string,
    input: (to: Requester, freshProducerId: number | undefined) => TransactionInput,
    { isCommit } = { isCommit: false },
  ): Promise<ProducerResult> {
    const call = (freshProducerId: number | undefined): Promise<ProducerResult> =>
      this.#runtime.call<ProducerResult>(transactionalId, {
        input: (to) => input(to, freshProducerId),
        failed: (errorCode) => ({ errorCode, producerId: -1, producerEpoch: -1 }),
      });
    const submit: typeof call = (id) =>
      isCommit ? new Promise((resolve) => this.#afterHold(() => resolve(call(id)))) : call(id);
    const result = await submit(undefined);
    if (result.needsProducerId !== true) return result;
    const freshProducerId = await this.#deps.producerIds.generate(producerIdWaitMs);
    if (freshProducerId !== undefined) return await submit(freshProducerId);
    return { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, producerId: -1, producerEpoch: -1 };
  }
}

/** Without eligible leader replicas, the election of the last ISR member counts as clean even after a power cut. */
function mayHaveLostRecords(image: MetadataImage, partition: number): boolean {
  const uncleanEpoch = image.topics.get(transactionTopic)?.partitions.get(partition)?.uncleanEpoch;
  return uncleanEpoch !== undefined || !isElrEnabled(image);
}

export interface Admission extends ProducerIdentity {
  readonly topics: readonly { readonly name: string; readonly partitions: readonly number[] }[];
  readonly verifyOnly: boolean;
}
