/**
 * The transaction coordinator's state machine for one partition of __transaction_state. It commits a PrepareCommit or
 * PrepareAbort record before it responds to the client or writes the markers. After a failover, the new coordinator
 * finds the prepared transactions and writes their markers again.
 *
 * With transaction.version 2 (KIP-890), EndTxn bumps the producer epoch, so a delayed record or marker cannot be
 * mistaken for part of the next transaction.
 *
 * A producer ID and epoch must never be issued twice, because a partition would acknowledge the second producer's
 * batches as duplicates of the first's. If the log may have lost its end, the loaded producer IDs may have had higher
 * epochs. The coordinator then replaces each of them when its producer needs the next epoch.
 */
import type { Settings } from '@tidelog/config';
import {
  assert,
  must,
  partitionName,
  type LogEvent,
  type Millis,
  type StateLimit,
  type TopicPartition,
} from '@tidelog/base';
import type { ExpiryClock } from '@tidelog/log';
import { checkNameLength, ErrorCode } from '@tidelog/protocol';
import { noCapacity } from '../../runtime/core/no-capacity.ts';
import type { EncodedRecord, LoadedRecord, ShardCore } from '../../runtime/core/shard-core.ts';
import type { Requester, StepContext } from '../../runtime/core/step-context.ts';
import { Timeline } from '../../runtime/core/timeline.ts';
import type {
  AddPartitionsInput,
  EndInput,
  InitInput,
  ListedTransaction,
  PreparedTransaction,
  ProducerIdentity,
  ProducerResult,
  TransactionInput,
} from './transaction-inputs.ts';
import { decodeTransaction, encodeTransaction, type TransactionRecord } from './transaction-record-codec.ts';
import {
  bumped,
  epochBumpVersion,
  fenced,
  holdsEpoch,
  isExhausted,
  isHolder,
  isIdle,
  isPrepared,
  isRetry,
  lastClientEpoch,
  noPartitions,
  noProducerId,
  partitionsBytes,
  transactionalIdBytes,
  withPartitions,
  wrapped,
  type Transaction,
} from './transaction.ts';

export interface TransactionsCoreOptions {
  readonly settings: Settings;
  /**
   * Writes the markers of a transaction whose prepare record is committed. Must submit `markersWritten` when done, or
   * `markerOutdated` if a partition has a newer producer epoch.
   */
  readonly writeMarkers: (ending: PreparedTransaction) => void;
  /** Reads the clock by which transactional IDs expire. */
  readonly expiryClock: () => ExpiryClock;
  /** Returns true if the log may ever have lost committed records, as in a power cut. Defaults to false. */
  readonly mayHaveLostRecords?: () => boolean;
  /** The broker's limit on the memory of transactional IDs, in bytes. Defaults to no limit. */
  readonly limit?: StateLimit;
  /** Called with the number of transactional IDs that were removed early because `limit` is nearly reached. */
  readonly onEvicted?: (count: number) => void;
  /** The broker's limit on the memory of the partitions of open transactions, in bytes. Defaults to no limit. */
  readonly partitionsLimit?: StateLimit;
}

type TransactionContext = StepContext<TransactionRecord>;

/** The delay before prepared transactions are retried after a failed append, for example while the ISR is too small. */
const completionRetryMs: Millis = 500;
/**
 * How long AddPartitionsToTxn waits for the previous transaction to complete. Waiting is faster than a client retry.
 */
const maxDeferMs: Millis = 100;

/** AddPartitionsToTxn requests that are waiting for the previous transaction of the same ID to complete. */
interface DeferredRequests {
  readonly until: Millis;
  readonly inputs: AddPartitionsInput[];
}

export class TransactionsCore implements ShardCore<TransactionInput, TransactionRecord> {
  readonly timeline = new Timeline();
  readonly transactions = new Map<string, Transaction>();
  readonly #options: TransactionsCoreOptions;
  /** The deferred requests by transactional ID, in deadline order. */
  readonly #deferred = new Map<string, DeferredRequests>();
  /**
   * Transactions whose markers are in flight. They are tracked so that no marker is sent twice, because before
   * transaction version 2 a duplicate marker could end the producer's next transaction.
   */
  readonly #markersInFlight = new WeakSet<Transaction>();
  /** Prepared transactions for which a deferred request has already timed out. */
  readonly #overdue = new WeakSet<Transaction>();
  readonly #loadedCommits = new WeakSet<Transaction>();
  /** The loaded producer IDs whose latest epoch is unknown, because the log may have lost it. */
  readonly #staleProducerIds = new Set<number>();
  #abortAt: Millis = Infinity;
  #expireAt: Millis = Infinity;
  /** The monotonic time at which to retry prepared transactions, or Infinity if no retry is scheduled. */
  #endAt: Millis = Infinity;

  constructor(options: TransactionsCoreOptions) {
    this.#options = options;
  }

  step(input: TransactionInput, ctx: TransactionContext): void {
    switch (input.type) {
      case 'init':
        return this.#init(input, ctx);
      case 'addPartitions':
        return this.#addPartitions(input, ctx);
      case 'end':
        return this.#end(input, ctx);
      case 'markersWritten':
        this.#markersInFlight.delete(input.ending);
        return this.#complete(input.transactionalId, input.ending, ctx);
      case 'markerOutdated':
        this.#markersInFlight.delete(input.ending);
        return this.#retire(input.transactionalId, input.ending, ctx);
      case 'describe':
        return ctx.reply(input.to, this.transactions.get(input.transactionalId) ?? null);
      case 'list':
        return ctx.reply(input.to, this.#list());
      case 'resolve': {
        this.#abortIncluding(input.lostPartitions, ctx);
        const states = this.transactions.values().filter(({ producerId }) => input.producerIds.has(producerId));
        return ctx.reply(input.to, states.toArray());
      }
      case 'expire':
        for (const [transactionalId, known] of this.transactions) {
          if (known.status !== 'Ongoing') continue;
          this.timeline.set(this.transactions, transactionalId, {
            ...known,
            timeoutAt: known.timeoutAt - input.skippedMs,
          });
        }
        this.#abortTimedOut(ctx);
        this.#expireIdleIds(ctx);
        return ctx.reply(input.to, undefined);
    }
  }

  /** Starts writing a transaction's markers once its prepare record is committed. */
  appended(token: unknown, error: ErrorCode, ctx: TransactionContext): void {
    const { transactionalId, ending } = token as { readonly transactionalId: string; readonly ending: Transaction };
    if (error !== ErrorCode.NONE || this.transactions.get(transactionalId) !== ending) return;
    const { partitions, status } = ending;
    assert(isPrepared(ending), () => `cannot write the markers of a transaction in the state ${status}`);
    if (partitions.size === 0) return this.#complete(transactionalId, ending, ctx);
    if (this.#markersInFlight.has(ending)) return;
    this.#markersInFlight.add(ending);
    this.#options.writeMarkers({ transactionalId, ending, partitions, isCommit: status === 'PrepareCommit' });
  }

  tick(ctx: TransactionContext): void {
    const { current } = this.#options.settings;
    this.#expireDeferred(ctx);
    if (ctx.now >= this.#abortAt) {
      this.#abortAt = ctx.now + current['transaction.abort.timed.out.transaction.cleanup.interval.ms'];
      this.#abortTimedOut(ctx);
    }
    if (ctx.now >= this.#endAt) {
      this.#endAt = Infinity;
      this.#endPrepared(ctx);
    }
    if (ctx.now >= this.#expireAt) {
      this.#expireAt = ctx.now + current['transaction.remove.expired.transaction.cleanup.interval.ms'];
      this.#expireIdleIds(ctx);
    }
  }

  nextDeadline(): Millis {
    const [early] = this.#deferred.values();
    return Math.min(this.#abortAt, this.#expireAt, this.#endAt, early?.until ?? Infinity);
  }

  encode(record: TransactionRecord): EncodedRecord {
    return encodeTransaction(record);
  }

  load({ key, value }: LoadedRecord): void {
    const record = decodeTransaction(key, value);
    if (record === undefined) return;
    if (record.value === null) this.transactions.delete(record.transactionalId);
    else this.transactions.set(record.transactionalId, record.value);
  }

  /** Does nothing, because writes to __transaction_state are never transactional. */
  loadMarker(): void {}

  loaded(ctx: TransactionContext): void {
    const { current } = this.#options.settings;
    this.#abortAt = ctx.now + current['transaction.abort.timed.out.transaction.cleanup.interval.ms'];
    this.#expireAt = ctx.now + current['transaction.remove.expired.transaction.cleanup.interval.ms'];
    this.#endPrepared(ctx);
    const isStale = this.#options.mayHaveLostRecords?.() === true;
    for (const [transactionalId, known] of this.transactions) {
      if (isStale) this.#staleProducerIds.add(known.producerId);
      if (isStale && known.nextProducerId >= 0) this.#staleProducerIds.add(known.nextProducerId);
      if (known.status === 'PrepareCommit') this.#loadedCommits.add(known);
      if (known.status !== 'Ongoing') continue;
      const leftMs = Math.min(known.timeoutMs, Math.max(0, known.startedAt + known.timeoutMs - ctx.wall));
      this.transactions.set(transactionalId, { ...known, timeoutAt: ctx.now + leftMs });
    }
  }

  /** Returns true for an earlier coordinator's PrepareCommit. It is outdated if the log has lost later records. */
  isLoadedCommit(transaction: Transaction): boolean {
    return this.#loadedCommits.has(transaction);
  }

  /** Schedules a retry of prepared transactions, because the rollback may have undone a completion record. */
  reverted(ctx: TransactionContext): void {
    this.#endAt = ctx.now + completionRetryMs;
  }

  unload(): Iterable<Requester> {
    return Array.from(this.#deferred.values()).flatMap(({ inputs }) => inputs.map(({ to }) => to));
  }

  #init(input: InitInput, ctx: TransactionContext): void {
    const { to, transactionalId, timeoutMs, freshProducerId } = input;
    const tooLong = checkNameLength('transactional ID', transactionalId);
    if (tooLong !== undefined) return ctx.replyNow(to, rejected(tooLong.errorCode));
    if (timeoutMs <= 0 || timeoutMs > this.#options.settings.current['transaction.max.timeout.ms']) {
      return ctx.replyNow(to, rejected(ErrorCode.INVALID_TRANSACTION_TIMEOUT));
    }
    const known = this.transactions.get(transactionalId);
    if (known !== undefined && isPrepared(known)) return ctx.replyNow(to, rejected(ErrorCode.CONCURRENT_TRANSACTIONS));
    const retries = known !== undefined && isRetry(known, input);
    if (retries && known.status === 'Empty') return ctx.reply(to, accepted(known));
    const isKnown = known === undefined || retries || isHolder(known, input);
    if (!isKnown) return this.#confirm(input, rejected(ErrorCode.PRODUCER_FENCED), ctx);
    const { producerId: previousProducerId } = input;
    if (known?.status === 'Ongoing') {
      const reason = `${input.client?.principal ?? 'A client'} terminated it or started a producer with the same ID.`;
      ctx.report({ ...abortEvent(transactionalId, known, reason), ...input.client });
      // Fence the previous producer and abort its transaction. The new producer retries until the abort completes.
      this.#prepare(transactionalId, { ...fenced(known), previousProducerId, status: 'PrepareAbort' }, ctx);
      return ctx.replyNow(to, rejected(ErrorCode.CONCURRENT_TRANSACTIONS));
    }
    // Bump the epoch unless this is a retry. A retry gets the epoch that the original request already assigned.
    // The epochs continue after the transactional ID has expired, so that a retry differs from a fenced producer.
    const producerEpoch = (known?.producerEpoch ?? Math.max(input.producerEpoch, -1)) + (retries ? 0 : 1);
    const needsId = known === undefined || producerEpoch > lastClientEpoch || this.#isStale(known);
    if (needsId && freshProducerId === undefined) return ctx.replyNow(to, needsProducerId);
    const growth = known === undefined ? transactionalIdBytes(transactionalId) : 0;
    if (this.#options.limit?.admit(growth, ctx.now) === false) {
      return ctx.replyNow(to, rejected(noCapacity));
    }
    const next: Transaction = {
      producerId: needsId ? (freshProducerId ?? noProducerId) : known.producerId,
      producerEpoch: wrapped(producerEpoch),
      previousProducerId,
      nextProducerId: noProducerId,
      timeoutMs,
      status: 'Empty',
      partitions: noPartitions,
      startedAt: -1,
      timeoutAt: Infinity,
      updatedAt: ctx.wall,
      clientVersion: known?.clientVersion ?? 0,
    };
    this.#write(transactionalId, next, ctx);
    ctx.reply(to, accepted(next));
  }

  #addPartitions(input: AddPartitionsInput, ctx: TransactionContext): void {
    const { to, transactionalId, topics, verifyOnly, clientVersion } = input;
    const known = this.transactions.get(transactionalId);
    const reject = (errorCode: ErrorCode): void => this.#confirm(input, errorCode, ctx);
    if (known === undefined) return reject(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    // A deferred response delays the later ones on its connection, so the retries for a stuck transaction do not wait.
    if (this.#overdue.has(known)) return ctx.replyNow(to, ErrorCode.CONCURRENT_TRANSACTIONS);
    // Defer the request before validating the producer ID and epoch. The producer may already be using the ID and epoch
    // of its next transaction, so validating now would fence it instead of letting it wait for the markers.
    if (isPrepared(known)) return this.#defer(input, ctx);
    if (known.producerId !== input.producerId) return reject(this.#otherProducerError(input));
    if (!holdsEpoch(known, input)) return reject(ErrorCode.PRODUCER_FENCED);
    const isOpen = known.status === 'Ongoing';
    const partitions = withPartitions(isOpen ? known.partitions : noPartitions, topics);
    if (isOpen && partitions === undefined) return this.#confirm(input, ErrorCode.NONE, ctx);
    if (verifyOnly) return reject(ErrorCode.TRANSACTION_ABORTABLE);
    const growth = partitionsBytes(partitions ?? noPartitions) - partitionsBytes(known.partitions);
    if (this.#options.partitionsLimit?.admit(growth, ctx.now) === false) return reject(noCapacity);
    const next: Transaction = {
      ...known,
      previousProducerId: noProducerId,
      status: 'Ongoing',
      partitions: partitions ?? noPartitions,
      startedAt: isOpen ? known.startedAt : ctx.wall,
      timeoutAt: isOpen ? known.timeoutAt : ctx.now + known.timeoutMs,
      updatedAt: ctx.wall,
      clientVersion,
    };
    this.#write(transactionalId, next, ctx);
    ctx.reply(to, ErrorCode.NONE);
  }

  #defer(input: AddPartitionsInput, { now }: TransactionContext): void {
    const deferred = this.#deferred.get(input.transactionalId);
    if (deferred !== undefined) deferred.inputs.push(input);
    else this.#deferred.set(input.transactionalId, { until: now + maxDeferMs, inputs: [input] });
  }

  /** Responds to the deferred requests that have timed out. They get CONCURRENT_TRANSACTIONS, which is retriable. */
  #expireDeferred(ctx: TransactionContext): void {
    for (const [transactionalId, { until, inputs }] of this.#deferred) {
      if (ctx.now < until) return;
      this.#deferred.delete(transactionalId);
      const known = this.transactions.get(transactionalId);
      if (known !== undefined && isPrepared(known)) this.#overdue.add(known);
      for (const { to } of inputs) ctx.replyNow(to, ErrorCode.CONCURRENT_TRANSACTIONS);
    }
  }

  #end(input: EndInput, ctx: TransactionContext): void {
    const { to, transactionalId, isCommit, bumpsEpoch, freshProducerId } = input;
    const known = this.transactions.get(transactionalId);
    const reject = (errorCode: ErrorCode): void => this.#confirm(input, rejected(errorCode), ctx);
    if (known === undefined) return reject(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    const isOpen = known.status === 'Ongoing';
    const isRepeated = bumpsEpoch && !isOpen && known.status !== 'Empty' && isRetry(known, input);
    if (!isRepeated) {
      // The client is ending its next transaction before the previous one has completed.
      if (bumpsEpoch && isPrepared(known)) return ctx.replyNow(to, rejected(ErrorCode.CONCURRENT_TRANSACTIONS));
      if (known.producerId !== input.producerId) return reject(this.#otherProducerError(input));
      if (!holdsEpoch(known, input)) return reject(ErrorCode.PRODUCER_FENCED);
    }
    if (isPrepared(known)) {
      const isSame = isCommit === (known.status === 'PrepareCommit');
      if (!isSame) return reject(ErrorCode.INVALID_TXN_STATE);
      return ctx.replyNow(to, rejected(ErrorCode.CONCURRENT_TRANSACTIONS));
    }
    // With an epoch per transaction (KIP-890), only a retry carries the epoch of a completed transaction.
    const isOver = bumpsEpoch ? isRepeated : !isOpen;
    if (isOver) {
      const isSame = known.status === (isCommit ? 'CompleteCommit' : 'CompleteAbort');
      if (!isSame) return reject(ErrorCode.INVALID_TXN_STATE);
      // An abort may have been a timeout, which bumps the epoch without assigning a new producer ID.
      const needsId = known.producerEpoch > lastClientEpoch || (bumpsEpoch && !isCommit && this.#isStale(known));
      return needsId ? this.#rotate(input, known, ctx) : ctx.reply(to, accepted(known));
    }
    if (!isOpen && isCommit) return reject(ErrorCode.INVALID_TXN_STATE);
    const status = isCommit ? 'PrepareCommit' : 'PrepareAbort';
    const partitions = isOpen ? known.partitions : noPartitions;
    if (!bumpsEpoch) {
      // Use transaction version 0, because partitions reject a version 2 marker whose epoch was not bumped.
      this.#prepare(transactionalId, { ...known, status, partitions, updatedAt: ctx.wall, clientVersion: 0 }, ctx);
      return ctx.reply(to, accepted(known));
    }
    const rotates = isExhausted(known) || this.#isStale(known);
    if (rotates && freshProducerId === undefined) return ctx.replyNow(to, needsProducerId);
    const next = {
      ...bumped(known),
      status,
      partitions,
      updatedAt: ctx.wall,
      clientVersion: epochBumpVersion,
    } as const;
    const producerId = rotates ? must(freshProducerId) : known.producerId;
    this.#prepare(transactionalId, rotates ? { ...next, nextProducerId: producerId } : next, ctx);
    ctx.reply(to, accepted({ producerId, producerEpoch: wrapped(next.producerEpoch) }));
  }

  #isStale({ producerId }: Pick<Transaction, 'producerId'>): boolean {
    return this.#staleProducerIds.has(producerId);
  }

  /** A producer whose ID was replaced for being stale gets the error that a bumped epoch would have caused. */
  #otherProducerError(input: ProducerIdentity): ErrorCode {
    return this.#isStale(input) ? ErrorCode.PRODUCER_FENCED : ErrorCode.INVALID_PRODUCER_ID_MAPPING;
  }

  /**
   * Writes the transaction's unchanged state to the log again, and responds only after that record commits. The commit
   * proves that this broker is still the coordinator. A response from a stale coordinator could make the producer fail
   * fatally, treat a committed transaction as aborted, or write to a completed transaction.
   */
  #confirm(
    { to, transactionalId }: InitInput | AddPartitionsInput | EndInput,
    response: ProducerResult | ErrorCode,
    ctx: TransactionContext,
  ): void {
    if (checkNameLength('transactional ID', transactionalId) !== undefined) return ctx.replyNow(to, response);
    ctx.append({ transactionalId, value: this.transactions.get(transactionalId) ?? null });
    ctx.reply(to, response);
  }

  /**
   * Assigns a new producer ID after a transaction timeout has bumped the epoch of a stale producer ID, or has bumped
   * an epoch to the reserved value 32767.
   */
  #rotate({ to, transactionalId, freshProducerId }: EndInput, known: Transaction, ctx: TransactionContext): void {
    if (freshProducerId === undefined) return ctx.replyNow(to, needsProducerId);
    const producerEpoch = wrapped(known.producerEpoch);
    const next = { ...known, producerId: freshProducerId, producerEpoch, updatedAt: ctx.wall };
    this.#write(transactionalId, next, ctx);
    ctx.reply(to, accepted(next));
  }

  /** Writes the PrepareCommit or PrepareAbort record. `appended()` continues once it is committed. */
  #prepare(transactionalId: string, ending: Transaction, ctx: TransactionContext): void {
    this.#write(transactionalId, ending, ctx);
    ctx.settle({ transactionalId, ending });
  }

  /** Resumes all prepared transactions, including those that a previous coordinator prepared. */
  #endPrepared(ctx: TransactionContext): void {
    for (const [transactionalId, known] of this.transactions) {
      if (isPrepared(known)) ctx.settle({ transactionalId, ending: known });
    }
  }

  #complete(transactionalId: string, ending: Transaction, ctx: TransactionContext): void {
    // Ignore the completion if the markers were requested by a previous coordinator or before the state was reloaded.
    // This state machine writes those markers again and waits for its own completion.
    if (this.transactions.get(transactionalId) !== ending) return;
    assert(isPrepared(ending), () => `cannot complete a transaction in the state ${ending.status}`);
    const isRotated = ending.nextProducerId >= 0;
    const next: Transaction = {
      ...ending,
      ...(isRotated && {
        producerId: ending.nextProducerId,
        producerEpoch: wrapped(ending.producerEpoch),
        previousProducerId: ending.producerId,
        nextProducerId: noProducerId,
      }),
      status: ending.status === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
      partitions: noPartitions,
      timeoutAt: Infinity,
      updatedAt: ctx.wall,
    };
    this.timeline.set(this.transactions, transactionalId, next);
    ctx.appendLater({ transactionalId, value: next });
    for (const deferred of this.#deferred.get(transactionalId)?.inputs ?? []) this.#addPartitions(deferred, ctx);
    this.#deferred.delete(transactionalId);
  }

  /**
   * Deletes a transactional ID whose later transactions this log has lost. Otherwise the backup would take the
   * outdated transaction for a later one that is still open. A replaced coordinator cannot commit the deletion.
   */
  #retire(transactionalId: string, ending: Transaction, ctx: TransactionContext): void {
    if (this.transactions.get(transactionalId) !== ending) return;
    this.timeline.delete(this.transactions, transactionalId);
    ctx.append({ transactionalId, value: null });
  }

  #abortTimedOut(ctx: TransactionContext): void {
    this.#abortOngoing(({ timeoutAt }) => ctx.now > timeoutAt, 'It exceeded transaction.timeout.ms.', ctx);
  }

  #abortIncluding(lost: readonly TopicPartition[], ctx: TransactionContext): void {
    if (lost.length === 0) return;
    const keys = new Set(lost.map(partitionName));
    const includesLost = ({ partitions }: Transaction): boolean =>
      partitions.entries().some(([topic, indexes]) => indexes.some((index) => keys.has(`${topic}-${index}`)));
    this.#abortOngoing(includesLost, 'One of its partitions has lost records.', ctx);
  }

  #abortOngoing(matches: (transaction: Transaction) => boolean, reason: string, ctx: TransactionContext): void {
    for (const [transactionalId, known] of this.transactions) {
      if (known.status !== 'Ongoing' || !matches(known)) continue;
      ctx.report(abortEvent(transactionalId, known, reason));
      this.#prepare(transactionalId, { ...bumped(known), status: 'PrepareAbort', updatedAt: ctx.wall }, ctx);
    }
  }

  #expireIdleIds(ctx: TransactionContext): void {
    const { settings, expiryClock, limit, onEvicted } = this.#options;
    const expirationMs = settings.current['transactional.id.expiration.ms'];
    // Eviction is early expiration, for applications that use a new transactional ID for every transaction.
    const evictionMs = limit?.isNearlyFull(ctx.now) ? settings.current['transactional.id.eviction.idle.ms'] : Infinity;
    const clock = expiryClock();
    let evicted = 0;
    for (const [transactionalId, known] of this.transactions) {
      const idleMs = clock.ageOf(known.updatedAt);
      if (!isIdle(known) || idleMs <= Math.min(expirationMs, evictionMs)) continue;
      if (idleMs <= expirationMs) evicted++;
      const message = `transactional ID ${transactionalId} expired after ${Math.round(idleMs)} ms without use`;
      ctx.report({ event: 'transactional-id-expired', message, transactionalId });
      this.timeline.delete(this.transactions, transactionalId);
      ctx.append({ transactionalId, value: null });
    }
    if (evicted > 0) onEvicted?.(evicted);
  }

  #list(): ListedTransaction[] {
    return Array.from(this.transactions, ([transactionalId, transaction]) => ({ transactionalId, transaction }));
  }

  #write(transactionalId: string, value: Transaction, ctx: TransactionContext): void {
    assertTransition(this.transactions.get(transactionalId), value);
    this.timeline.set(this.transactions, transactionalId, value);
    ctx.append({ transactionalId, value });
  }
}

const maxTopicsPerEvent = 20;

function abortEvent(transactionalId: string, transaction: Transaction, reason: string): LogEvent {
  const { producerId, startedAt, timeoutMs, partitions } = transaction;
  const message = `aborted the transaction of ${transactionalId}`;
  const details = partitions.keys().take(maxTopicsPerEvent).toArray();
  return { event: 'transaction-ended', message, reason, transactionalId, producerId, startedAt, timeoutMs, details };
}

/** Checks the rules that make a transaction atomic. They hold for any previous state, including one that was loaded. */
function assertTransition(from: Transaction | undefined, to: Transaction): void {
  const wasOpen = from?.status === 'Ongoing';
  assert(from === undefined || !isPrepared(from), 'a prepared transaction must not change until it completes');
  assert(wasOpen || to.status !== 'PrepareCommit', 'only an open transaction can commit');
  if (!wasOpen) return;
  assert(to.status === 'Ongoing' || isPrepared(to), () => `an open transaction cannot become ${to.status}`);
  assert(to.producerId === from.producerId, 'the producer ID must not change during a transaction');
  assert(to.partitions.size >= from.partitions.size, 'a transaction must not lose partitions before it completes');
}

const needsProducerId: ProducerResult = {
  errorCode: ErrorCode.NONE,
  producerId: noProducerId,
  producerEpoch: -1,
  needsProducerId: true,
};

function rejected(errorCode: ErrorCode): ProducerResult {
  return { errorCode, producerId: noProducerId, producerEpoch: -1 };
}

function accepted({ producerId, producerEpoch }: Pick<Transaction, 'producerId' | 'producerEpoch'>): ProducerResult {
  return { errorCode: ErrorCode.NONE, producerId, producerEpoch };
}
