/**
 * The transaction coordinator's state machine for one partition of __transaction_state. It commits a PrepareCommit or
 * PrepareAbort record before it responds to the client or writes the markers. After a failover, the new coordinator
 * finds the prepared transactions and writes their markers again.
 *
 * With transaction.version 2 (KIP-890), EndTxn bumps the producer epoch, so a delayed record or marker cannot be
 * mistaken for part of the next transaction.
 */
import type { Millis } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import { fitsWire } from '../../group/core/text-limit.ts';
import type { EncodedRecord, LoadedRecord, ShardCore } from '../../runtime/core/shard-core.ts';
import { Timeline } from '../../runtime/core/timeline.ts';
import type { Requester, Turn } from '../../runtime/core/turn.ts';
import type {
  AddPartitionsInput,
  EndInput,
  Ending,
  InitInput,
  ListedTransaction,
  ProducerAnswer,
  TransactionInput,
} from './transaction-inputs.ts';
import { decodeTransaction, encodeTransaction, type TransactionRecord } from './transaction-record-codec.ts';
import {
  fenced,
  holdsEpoch,
  isAskingAgain,
  isEnding,
  isExhausted,
  isHolder,
  isIdle,
  lastClientEpoch,
  noPartitions,
  raised,
  withPartitions,
  type Transaction,
} from './transaction.ts';

export interface TransactionsConfig {
  /** transaction.max.timeout.ms */
  readonly maxTimeoutMs: Millis;
  /** transactional.id.expiration.ms */
  readonly idExpirationMs: Millis;
  /** transaction.abort.timed.out.transaction.cleanup.interval.ms */
  readonly abortIntervalMs: Millis;
  /** transaction.remove.expired.transaction.cleanup.interval.ms */
  readonly expiryIntervalMs: Millis;
}

export interface TransactionsCoreOptions {
  readonly config: TransactionsConfig;
  /** Writes the markers of a transaction whose prepare record is committed. Must submit `markersWritten` when done. */
  readonly writeMarkers: (ending: Ending) => void;
  /** Returns how far the wall clock has jumped forward. Transactional ID expiration subtracts this amount. */
  readonly clockLeadMs: () => Millis;
}

type TransactionTurn = Turn<TransactionRecord>;

/** The delay before prepared transactions are retried after a failed append, for example while the ISR is too small. */
const endAgainMs: Millis = 500;
/**
 * How long AddPartitionsToTxn waits for the previous transaction to complete. Waiting is faster than a client retry.
 */
const earlyMs: Millis = 100;

/** AddPartitionsToTxn requests that are waiting for the previous transaction of the same ID to complete. */
interface Early {
  readonly until: Millis;
  readonly inputs: AddPartitionsInput[];
}

export class TransactionsCore implements ShardCore<TransactionInput, TransactionRecord> {
  readonly timeline = new Timeline();
  readonly transactions = new Map<string, Transaction>();
  readonly #options: TransactionsCoreOptions;
  /** The deferred requests by transactional ID, in deadline order. */
  readonly #early = new Map<string, Early>();
  /** Transactions whose markers are in flight. Duplicate markers could end an older client's next transaction. */
  readonly #marking = new WeakSet<Transaction>();
  #abortAt: Millis = Infinity;
  #expireAt: Millis = Infinity;
  /** The monotonic time at which to retry prepared transactions, or Infinity if no retry is scheduled. */
  #endAt: Millis = Infinity;

  constructor(options: TransactionsCoreOptions) {
    this.#options = options;
  }

  step(input: TransactionInput, turn: TransactionTurn): void {
    switch (input.type) {
      case 'init':
        return this.#init(input, turn);
      case 'addPartitions':
        return this.#addPartitions(input, turn);
      case 'end':
        return this.#end(input, turn);
      case 'markersWritten':
        this.#marking.delete(input.ending);
        return this.#complete(input.transactionalId, input.ending, turn);
      case 'describe':
        return turn.reply(input.to, this.transactions.get(input.transactionalId) ?? null);
      case 'list':
        return turn.reply(input.to, this.#list());
    }
  }

  /** Starts writing a transaction's markers once its prepare record is committed. */
  appended(token: unknown, error: ErrorCode, turn: TransactionTurn): void {
    const { transactionalId, ending } = token as { readonly transactionalId: string; readonly ending: Transaction };
    if (error !== ErrorCode.NONE || this.transactions.get(transactionalId) !== ending) return;
    const { partitions, status } = ending;
    if (partitions.size === 0) return this.#complete(transactionalId, ending, turn);
    if (this.#marking.has(ending)) return;
    this.#marking.add(ending);
    this.#options.writeMarkers({ transactionalId, ending, partitions, isCommit: status === 'PrepareCommit' });
  }

  tick(turn: TransactionTurn): void {
    const { abortIntervalMs, expiryIntervalMs } = this.#options.config;
    this.#sendEarlyAway(turn);
    if (turn.now >= this.#abortAt) {
      this.#abortAt = turn.now + abortIntervalMs;
      this.#abortLate(turn);
    }
    if (turn.now >= this.#endAt) {
      this.#endAt = Infinity;
      this.#endPrepared(turn);
    }
    if (turn.now >= this.#expireAt) {
      this.#expireAt = turn.now + expiryIntervalMs;
      this.#forgetIdle(turn);
    }
  }

  nextDeadline(): Millis {
    const [early] = this.#early.values();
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

  loaded(turn: TransactionTurn): void {
    const { abortIntervalMs, expiryIntervalMs } = this.#options.config;
    this.#abortAt = turn.now + abortIntervalMs;
    this.#expireAt = turn.now + expiryIntervalMs;
    this.#endPrepared(turn);
    for (const [transactionalId, known] of this.transactions) {
      if (known.status !== 'Ongoing') continue;
      const leftMs = Math.min(known.timeoutMs, Math.max(0, known.startedAt + known.timeoutMs - turn.wall));
      this.transactions.set(transactionalId, { ...known, lateAt: turn.now + leftMs });
    }
  }

  /** Schedules a retry of prepared transactions, because the rollback may have undone a completion record. */
  reverted(turn: TransactionTurn): void {
    this.#endAt = turn.now + endAgainMs;
  }

  unload(): Iterable<Requester> {
    return Array.from(this.#early.values()).flatMap(({ inputs }) => inputs.map(({ to }) => to));
  }

  #init(input: InitInput, turn: TransactionTurn): void {
    const { to, transactionalId, timeoutMs, freshProducerId } = input;
    if (!fitsWire(transactionalId)) return turn.answer(to, rejected(ErrorCode.INVALID_REQUEST));
    if (timeoutMs <= 0 || timeoutMs > this.#options.config.maxTimeoutMs) {
      return turn.answer(to, rejected(ErrorCode.INVALID_TRANSACTION_TIMEOUT));
    }
    const known = this.transactions.get(transactionalId);
    if (known !== undefined && isEnding(known)) return turn.answer(to, rejected(ErrorCode.CONCURRENT_TRANSACTIONS));
    const asksAgain = known !== undefined && isAskingAgain(known, input);
    if (asksAgain && known.status === 'Empty') return turn.reply(to, accepted(known));
    const isKnown = known === undefined || asksAgain || isHolder(known, input);
    if (!isKnown) return this.#confirm(input, rejected(ErrorCode.PRODUCER_FENCED), turn);
    const { producerId: previousProducerId } = input;
    if (known?.status === 'Ongoing') {
      // Fence the previous producer and abort its transaction. The new producer retries until the abort completes.
      this.#prepare(transactionalId, { ...fenced(known), previousProducerId, status: 'PrepareAbort' }, turn);
      return turn.answer(to, rejected(ErrorCode.CONCURRENT_TRANSACTIONS));
    }
    // A retry gets the epoch that the original request already bumped to.
    const producerEpoch = (known?.producerEpoch ?? -1) + (asksAgain ? 0 : 1);
    const needsId = known === undefined || producerEpoch > lastClientEpoch;
    if (needsId && freshProducerId === undefined) return turn.answer(to, needsProducerId);
    const next: Transaction = {
      producerId: needsId ? (freshProducerId ?? -1) : known.producerId,
      producerEpoch: needsId ? 0 : producerEpoch,
      previousProducerId,
      nextProducerId: -1,
      timeoutMs,
      status: 'Empty',
      partitions: noPartitions,
      startedAt: -1,
      lateAt: Infinity,
      updatedAt: turn.wall,
      clientVersion: known?.clientVersion ?? 0,
    };
    this.#write(transactionalId, next, turn);
    turn.reply(to, accepted(next));
  }

  #addPartitions(input: AddPartitionsInput, turn: TransactionTurn): void {
    const { to, transactionalId, topics, verifyOnly, clientVersion } = input;
    const known = this.transactions.get(transactionalId);
    const reject = (errorCode: ErrorCode): void => this.#confirm(input, errorCode, turn);
    if (known === undefined) return reject(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    // Check this before the ID and epoch: a producer that already has the next ones must wait, not be fenced.
    if (isEnding(known)) return this.#putOff(input, turn);
    if (known.producerId !== input.producerId) return reject(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    if (!holdsEpoch(known, input)) return reject(ErrorCode.PRODUCER_FENCED);
    const isOpen = known.status === 'Ongoing';
    const partitions = withPartitions(isOpen ? known.partitions : noPartitions, topics);
    if (isOpen && partitions === undefined) return this.#confirm(input, ErrorCode.NONE, turn);
    if (verifyOnly) return reject(ErrorCode.TRANSACTION_ABORTABLE);
    const next: Transaction = {
      ...known,
      previousProducerId: -1,
      status: 'Ongoing',
      partitions: partitions ?? noPartitions,
      startedAt: isOpen ? known.startedAt : turn.wall,
      lateAt: isOpen ? known.lateAt : turn.now + known.timeoutMs,
      updatedAt: turn.wall,
      clientVersion,
    };
    this.#write(transactionalId, next, turn);
    turn.reply(to, ErrorCode.NONE);
  }

  #putOff(input: AddPartitionsInput, { now }: TransactionTurn): void {
    const early = this.#early.get(input.transactionalId);
    if (early !== undefined) early.inputs.push(input);
    else this.#early.set(input.transactionalId, { until: now + earlyMs, inputs: [input] });
  }

  /** Fails the deferred requests that have timed out with the retriable CONCURRENT_TRANSACTIONS. */
  #sendEarlyAway(turn: TransactionTurn): void {
    for (const [transactionalId, { until, inputs }] of this.#early) {
      if (turn.now < until) return;
      this.#early.delete(transactionalId);
      for (const { to } of inputs) turn.answer(to, ErrorCode.CONCURRENT_TRANSACTIONS);
    }
  }

  #end(input: EndInput, turn: TransactionTurn): void {
    const { to, transactionalId, isCommit, bumpsEpoch, freshProducerId } = input;
    const known = this.transactions.get(transactionalId);
    const reject = (errorCode: ErrorCode): void => this.#confirm(input, rejected(errorCode), turn);
    if (known === undefined) return reject(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    const isOpen = known.status === 'Ongoing';
    const isRepeated = bumpsEpoch && !isOpen && known.status !== 'Empty' && isAskingAgain(known, input);
    if (!isRepeated) {
      // The client is ending its next transaction before the previous one has completed.
      if (bumpsEpoch && isEnding(known)) return turn.answer(to, rejected(ErrorCode.CONCURRENT_TRANSACTIONS));
      if (known.producerId !== input.producerId) return reject(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
      if (!holdsEpoch(known, input)) return reject(ErrorCode.PRODUCER_FENCED);
    }
    if (isEnding(known)) {
      const isSame = isCommit === (known.status === 'PrepareCommit');
      if (!isSame) return reject(ErrorCode.INVALID_TXN_STATE);
      return turn.answer(to, rejected(ErrorCode.CONCURRENT_TRANSACTIONS));
    }
    // With an epoch per transaction (KIP-890), only a retry carries the epoch of a completed transaction.
    const isOver = bumpsEpoch ? isRepeated : !isOpen;
    if (isOver) {
      const isSame = known.status === (isCommit ? 'CompleteCommit' : 'CompleteAbort');
      if (!isSame) return reject(ErrorCode.INVALID_TXN_STATE);
      return known.producerEpoch > lastClientEpoch ? this.#rotate(input, known, turn) : turn.reply(to, accepted(known));
    }
    if (!isOpen && isCommit) return reject(ErrorCode.INVALID_TXN_STATE);
    const status = isCommit ? 'PrepareCommit' : 'PrepareAbort';
    const partitions = isOpen ? known.partitions : noPartitions;
    if (!bumpsEpoch) {
      // Use transaction version 0, because partitions reject a version 2 marker whose epoch was not bumped.
      this.#prepare(transactionalId, { ...known, status, partitions, updatedAt: turn.wall, clientVersion: 0 }, turn);
      return turn.reply(to, accepted(known));
    }
    const rotates = isExhausted(known);
    if (rotates && freshProducerId === undefined) return turn.answer(to, needsProducerId);
    const next = { ...raised(known), status, partitions, updatedAt: turn.wall, clientVersion: 2 } as const;
    this.#prepare(transactionalId, rotates ? { ...next, nextProducerId: freshProducerId ?? -1 } : next, turn);
    turn.reply(to, rotates ? accepted({ producerId: freshProducerId ?? -1, producerEpoch: 0 }) : accepted(next));
  }

  /**
   * Rewrites the transaction's current state and responds only after that record commits, which proves that this broker
   * is still the coordinator. A response from a stale coordinator could make the producer fail fatally, treat a
   * committed transaction as aborted, or write to a completed transaction.
   */
  #confirm(
    { to, transactionalId }: InitInput | AddPartitionsInput | EndInput,
    response: ProducerAnswer | ErrorCode,
    turn: TransactionTurn,
  ): void {
    if (!fitsWire(transactionalId)) return turn.answer(to, response);
    turn.append({ transactionalId, value: this.transactions.get(transactionalId) ?? null });
    turn.reply(to, response);
  }

  /** Assigns a new producer ID to a producer whose transaction timed out and bumped it to the reserved epoch 32767. */
  #rotate({ to, transactionalId, freshProducerId }: EndInput, known: Transaction, turn: TransactionTurn): void {
    if (freshProducerId === undefined) return turn.answer(to, needsProducerId);
    const { producerId: previousProducerId } = known;
    const next = { ...known, producerId: freshProducerId, producerEpoch: 0, previousProducerId, updatedAt: turn.wall };
    this.#write(transactionalId, next, turn);
    turn.reply(to, accepted(next));
  }

  /** Writes the PrepareCommit or PrepareAbort record. `appended()` continues once it is committed. */
  #prepare(transactionalId: string, ending: Transaction, turn: TransactionTurn): void {
    this.#write(transactionalId, ending, turn);
    turn.settle({ transactionalId, ending });
  }

  /** Resumes all prepared transactions, including those that a previous coordinator prepared. */
  #endPrepared(turn: TransactionTurn): void {
    for (const [transactionalId, known] of this.transactions) {
      if (isEnding(known)) turn.settle({ transactionalId, ending: known });
    }
  }

  #complete(transactionalId: string, ending: Transaction, turn: TransactionTurn): void {
    // Ignore markers from a previous coordinator or from before a reload. This shard writes its own.
    if (this.transactions.get(transactionalId) !== ending) return;
    const isRotated = ending.nextProducerId >= 0;
    const next: Transaction = {
      ...ending,
      ...(isRotated && {
        producerId: ending.nextProducerId,
        producerEpoch: 0,
        previousProducerId: ending.producerId,
        nextProducerId: -1,
      }),
      status: ending.status === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
      partitions: noPartitions,
      lateAt: Infinity,
      updatedAt: turn.wall,
    };
    this.timeline.set(this.transactions, transactionalId, next);
    turn.appendLater({ transactionalId, value: next });
    for (const early of this.#early.get(transactionalId)?.inputs ?? []) this.#addPartitions(early, turn);
    this.#early.delete(transactionalId);
  }

  #abortLate(turn: TransactionTurn): void {
    for (const [transactionalId, known] of this.transactions) {
      if (known.status !== 'Ongoing' || turn.now <= known.lateAt) continue;
      this.#prepare(transactionalId, { ...raised(known), status: 'PrepareAbort', updatedAt: turn.wall }, turn);
    }
  }

  #forgetIdle(turn: TransactionTurn): void {
    const { config, clockLeadMs } = this.#options;
    const before = turn.wall - clockLeadMs() - config.idExpirationMs;
    for (const [transactionalId, known] of this.transactions) {
      if (!isIdle(known) || known.updatedAt >= before) continue;
      this.timeline.delete(this.transactions, transactionalId);
      turn.append({ transactionalId, value: null });
    }
  }

  #list(): ListedTransaction[] {
    return Array.from(this.transactions, ([transactionalId, transaction]) => ({ transactionalId, transaction }));
  }

  #write(transactionalId: string, value: Transaction, turn: TransactionTurn): void {
    this.timeline.set(this.transactions, transactionalId, value);
    turn.append({ transactionalId, value });
  }
}

const needsProducerId: ProducerAnswer = {
  errorCode: ErrorCode.NONE,
  producerId: -1,
  producerEpoch: -1,
  needsProducerId: true,
};

function rejected(errorCode: ErrorCode): ProducerAnswer {
  return { errorCode, producerId: -1, producerEpoch: -1 };
}

function accepted({ producerId, producerEpoch }: Pick<Transaction, 'producerId' | 'producerEpoch'>): ProducerAnswer {
  return { errorCode: ErrorCode.NONE, producerId, producerEpoch };
}
