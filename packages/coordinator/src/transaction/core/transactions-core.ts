/**
 * The transactional ids of one partition of __transaction_state: a ShardCore. A decision is in the log before anybody
 * hears of it, and its markers are written after that; whoever takes over finds what is decided and writes them again.
 *
 * Since transaction.version 2 each transaction has an epoch of its own (KIP-890): EndTxn raises it, so that neither a
 * late record nor a late marker of this transaction is taken for one of the next.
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
  /** The decision is committed: its markers can be written. `markersWritten` is to follow. */
  readonly writeMarkers: (ending: Ending) => void;
  /** How far the wall clock has jumped ahead: no id counts as older by that. */
  readonly clockLeadMs: () => Millis;
}

type TransactionTurn = Turn<TransactionRecord>;

/** After an append that has failed, as while too few replicas are in sync. */
const endAgainMs: Millis = 500;
/** So long the first request of a transaction waits for the end of the last one: it is sooner than a retry. */
const earlyMs: Millis = 100;

/** Requests for the next transaction of an id, while its last one is being ended. */
interface Early {
  readonly until: Millis;
  readonly inputs: AddPartitionsInput[];
}

export class TransactionsCore implements ShardCore<TransactionInput, TransactionRecord> {
  readonly timeline = new Timeline();
  readonly transactions = new Map<string, Transaction>();
  readonly #options: TransactionsCoreOptions;
  /** In the order of their time. */
  readonly #early = new Map<string, Early>();
  /** Their markers are under way. A second set could come after the end, into an older client's next transaction. */
  readonly #marking = new WeakSet<Transaction>();
  #abortAt: Millis = Infinity;
  #expireAt: Millis = Infinity;
  /** What is being ended is taken up again then. */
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

  /** Only `#prepare` waits for its records: they are committed now. */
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

  /** Nobody writes to __transaction_state in a transaction. */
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

  /** That the markers of a transaction are written may not have been taken down: then they are written again. */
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
      // The former producer is fenced, and what it had open is aborted; the new one asks again until that is over.
      this.#prepare(transactionalId, { ...fenced(known), previousProducerId, status: 'PrepareAbort' }, turn);
      return turn.answer(to, rejected(ErrorCode.CONCURRENT_TRANSACTIONS));
    }
    // Whoever asks again gets the epoch that was raised for it.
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
    // What is being ended comes first: a producer that was given the next id or epoch must only wait.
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

  /** They have to come again. */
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
      // The next transaction, which is given up before the last one is over.
      if (bumpsEpoch && isEnding(known)) return turn.answer(to, rejected(ErrorCode.CONCURRENT_TRANSACTIONS));
      if (known.producerId !== input.producerId) return reject(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
      if (!holdsEpoch(known, input)) return reject(ErrorCode.PRODUCER_FENCED);
    }
    if (isEnding(known)) {
      const isSame = isCommit === (known.status === 'PrepareCommit');
      if (!isSame) return reject(ErrorCode.INVALID_TXN_STATE);
      return turn.answer(to, rejected(ErrorCode.CONCURRENT_TRANSACTIONS));
    }
    // Since each transaction has its own epoch, only a repetition comes with the one of a transaction that is over.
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
      // However it was begun: logs reject markers of version 2 whose epoch was not raised.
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
   * A producer may end for this answer, take what it has committed for aborted, or write to a transaction that is over.
   * So no coordinator may give it that was replaced and has not heard of it: the answer waits until what it stands on
   * is committed once more.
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

  /** A timeout has fenced the producer with the epoch that nobody may hold: it goes on under a new id. */
  #rotate({ to, transactionalId, freshProducerId }: EndInput, known: Transaction, turn: TransactionTurn): void {
    if (freshProducerId === undefined) return turn.answer(to, needsProducerId);
    const { producerId: previousProducerId } = known;
    const next = { ...known, producerId: freshProducerId, producerEpoch: 0, previousProducerId, updatedAt: turn.wall };
    this.#write(transactionalId, next, turn);
    turn.reply(to, accepted(next));
  }

  /** Decides how a transaction ends; what follows waits until the decision is committed. */
  #prepare(transactionalId: string, ending: Transaction, turn: TransactionTurn): void {
    this.#write(transactionalId, ending, turn);
    turn.settle({ transactionalId, ending });
  }

  /** What was decided, by whomever, and is not complete. */
  #endPrepared(turn: TransactionTurn): void {
    for (const [transactionalId, known] of this.transactions) {
      if (isEnding(known)) turn.settle({ transactionalId, ending: known });
    }
  }

  #complete(transactionalId: string, ending: Transaction, turn: TransactionTurn): void {
    // A former coordinator's markers, or a shard that was loaded anew meanwhile: its own will come.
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
