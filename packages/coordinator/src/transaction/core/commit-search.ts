/** Searches the records of __transaction_state for the decisions to commit or abort some earlier transactions. */
import type { TopicPartition } from '@tidelog/base';
import type { LoadedRecord } from '../../runtime/core/shard-core.ts';
import { decodeTransaction } from './transaction-record-codec.ts';
import { epochBumpVersion, isIdle, type Transaction } from './transaction.ts';

/** Identifies one transaction. The producer epoch would not, because older clients keep it between transactions. */
type TransactionStart = Pick<Transaction, 'producerId' | 'startedAt'>;

/** A transaction as a partition knows it. `producerEpoch` is that of its records. A field is -1 if it is unknown. */
export type TransactionIdentity = Pick<Transaction, 'producerId' | 'producerEpoch' | 'startedAt'> &
  Partial<TopicPartition>;

export function transactionKey({ producerId, startedAt }: TransactionStart): string {
  return `${producerId}/${startedAt}`;
}

/**
 * Compares a transaction that is open in a partition with the current state of its producer. Returns undefined if it
 * may be the producer's unfinished transaction, but its epoch does not prove that.
 */
export function progressOf(
  open: TransactionIdentity & TopicPartition,
  state: Transaction,
): 'completed' | 'ongoing' | undefined {
  const includesPartition = state.partitions.get(open.topic)?.includes(open.partition) === true;
  const hasOtherStart = open.startedAt >= 0 && open.startedAt !== state.startedAt;
  if (isIdle(state) || !includesPartition || hasOtherStart) return 'completed';
  if (state.status !== 'Ongoing') return undefined;
  if (state.producerEpoch > open.producerEpoch) return 'completed';
  return state.clientVersion >= epochBumpVersion && state.producerEpoch === open.producerEpoch ? 'ongoing' : undefined;
}

function epochKey(producerId: number, producerEpoch: number): string {
  return `${producerId} epoch ${producerEpoch}`;
}

export class CommitSearch {
  readonly #wanted: ReadonlyMap<number, readonly TransactionIdentity[]>;
  /** Has a key for each known field of each wanted transaction. */
  readonly #decisions = new Map<string, boolean | undefined>();
  /** The keys that the log cannot change, because the coordinator's current state has settled them. */
  readonly #settled = new Set<string>();
  /** The partitions of each wanted start time. A completed transaction no longer lists them. */
  readonly #partitions = new Map<string, Transaction['partitions']>();

  constructor(wanted: readonly TransactionIdentity[]) {
    this.#wanted = Map.groupBy(wanted, ({ producerId }) => producerId);
    for (const key of wanted.flatMap(keysOf)) this.#decisions.set(key, undefined);
  }

  /** Returns undefined if the log has no decision, for example because that record is lost or compacted. */
  hasCommitted(wanted: TransactionIdentity): boolean | undefined {
    const byEpoch = this.#decisions.get(epochKey(wanted.producerId, wanted.producerEpoch));
    const key = transactionKey(wanted);
    const { topic = '', partition = 0 } = wanted;
    // Without KIP-890, a checkpoint can give a hanging transaction the start time of a later one in other partitions.
    const included = topic === '' ? undefined : this.#partitions.get(key);
    const isOther = included !== undefined && included.get(topic)?.includes(partition) !== true;
    return byEpoch ?? (isOther ? undefined : this.#decisions.get(key));
  }

  /**
   * Applies the committed state of a producer before the log is read. An ongoing transaction then stays undecided,
   * because a decision that the log receives during the search may never be committed.
   */
  loadCurrent(state: Transaction): void {
    // Without KIP-890, a commit counts only for its partitions, and only the log still lists those.
    if (state.status !== 'CompleteCommit' || state.clientVersion >= epochBumpVersion) this.#apply(state);
    if (state.status === 'Ongoing') this.#settled.add(transactionKey(state));
    for (const { producerId, producerEpoch } of this.#wanted.get(state.producerId) ?? [])
      if (producerEpoch >= state.producerEpoch) this.#settled.add(epochKey(producerId, producerEpoch));
  }

  /** Returns true if the log may have a decision that is still missing for one of the producers, by default any. */
  needsLog(producerIds: Iterable<number> = this.#wanted.keys()): boolean {
    return Array.from(producerIds)
      .flatMap((producerId) => this.#wanted.get(producerId) ?? [])
      .some((one) => this.hasCommitted(one) === undefined && keysOf(one).some((key) => !this.#settled.has(key)));
  }

  load({ key, value }: LoadedRecord): void {
    const state = decodeTransaction(key, value)?.value ?? undefined;
    if (state !== undefined) this.#apply(state);
  }

  /** Does nothing, because writes to __transaction_state are never transactional. */
  loadMarker(): void {}

  #apply(state: Transaction): void {
    const { status, partitions, clientVersion, producerId, producerEpoch } = state;
    if (partitions.size > 0 && this.#decisions.has(transactionKey(state)))
      this.#partitions.set(transactionKey(state), partitions);
    // The decided transaction was an earlier one that started in the same millisecond.
    if (status === 'Ongoing') return this.#set(transactionKey(state), undefined);
    const isCommit = status === 'PrepareCommit' || status === 'CompleteCommit';
    // An abort without partitions repeats the start time of the previous transaction, which may have committed.
    if (!isCommit && (status !== 'PrepareAbort' || partitions.size === 0)) return;
    // After a rollback of the coordinator, a checkpoint can give an outdated start time to a later transaction.
    const lastEpoch = clientVersion >= epochBumpVersion ? producerEpoch - 1 : producerEpoch;
    const isLater = (one: TransactionIdentity) => one.startedAt === state.startedAt && one.producerEpoch > lastEpoch;
    if (this.#wanted.get(producerId)?.some(isLater) !== true) this.#set(transactionKey(state), isCommit);
    // With KIP-890, the decision bumps the epoch.
    if (clientVersion >= epochBumpVersion) this.#set(epochKey(producerId, producerEpoch - 1), isCommit);
  }

  #set(key: string, isCommit: boolean | undefined): void {
    if (this.#decisions.has(key) && !this.#settled.has(key)) this.#decisions.set(key, isCommit);
  }
}

function keysOf(wanted: TransactionIdentity): string[] {
  const byStart = wanted.startedAt >= 0 ? [transactionKey(wanted)] : [];
  return wanted.producerEpoch >= 0 ? [...byStart, epochKey(wanted.producerId, wanted.producerEpoch)] : byStart;
}
