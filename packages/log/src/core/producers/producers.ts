/**
 * The producer state of one partition, like Kafka's ProducerStateManager: the last batches of each producer, the open
 * transactions and the first unstable offset. It does no I/O. The log saves a snapshot at each roll and clean shutdown.
 *
 *   first transactional batch ─▶ open ─▶ marker ─▶ ended ─▶ high watermark passes the marker ─▶ removed
 *                                └─── both states limit the last stable offset ───┘
 *
 * A batch updates the state when it is accepted, before it is written. `revertTo` undoes batches after a failed write
 * or a truncation. If it cannot, the state is marked as lost and must be rebuilt from the log.
 */
import type { Millis } from '@tidelog/base';
import { ErrorCode, type BatchHeader } from '@tidelog/protocol';
import {
  decideSequenceGap,
  overtakes,
  type GapDecision,
  type GapFacts,
  type RejectedStart,
} from './compacted-sequences.ts';
import type { ExpiryClock } from '../expiry-clock.ts';
import type { AppendOrigin, ProducerState, VerificationGuard } from '../outcomes.ts';
import { PendingVerifications, type VerificationLimit, type VerificationStart } from './pending-verifications.ts';
import { checkDataBatch, checkEpoch, checkMarker, type Rejection } from './producer-checks.ts';
import { ProducerHistory } from './producer-history.ts';
import {
  findDuplicate,
  lastOffsetOf,
  lastSequenceOf,
  withBatch,
  withMarker,
  type CachedBatch,
  type ProducerEntry,
  type TransactionMarker,
} from './producer-entry.ts';

/** An eviction finds the newest producers from about this many of them, because sorting all would take too long. */
const keptSamples = 64;
const producersPerStep = 1024;

export interface OpenTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

export interface UnstableTransaction extends OpenTransaction {
  /** The epoch of its records, or -1 if its marker is in the log. */
  readonly producerEpoch: number;
}

/** A transaction whose marker is in the log. */
export interface EndedTransaction extends OpenTransaction {
  /** The marker's offset. */
  readonly lastOffset: number;
  readonly aborted: boolean;
  /** The last stable offset after this transaction ends. It is stored in the transaction index. */
  readonly lastStableOffset: number;
}

export interface ProducerChecks {
  readonly origin: AppendOrigin;
  readonly verificationGuard: VerificationGuard | undefined;
  /** If true, the first batch of a transaction must present its verification guard. */
  readonly verificationRequired: boolean;
  readonly transactionVersion: number;
  /** The marker, if the batch is a transaction marker. */
  readonly marker: TransactionMarker | undefined;
  /** The batches below this offset were produced to another topic, so their sequence numbers do not apply. */
  readonly inheritedBelow?: number;
}

export class Producers {
  readonly #entries = new Map<number, ProducerEntry>();
  readonly #verifications = new PendingVerifications();
  /**
   * The entries whose timestamps had expired at the last `expire` call. The next call removes those whose producer has
   * not written since.
   */
  #expiryCandidates = new Set<ProducerEntry>();
  /** A stored batch replaces the producer's entry, and thereby clears its rejection. */
  readonly #rejected = new WeakMap<ProducerEntry, RejectedStart>();
  /** The open transactions, sorted by first offset. */
  #open: OpenTransaction[] = [];
  /** Ended transactions whose marker is not yet below the high watermark, sorted by first offset. */
  #ended: EndedTransaction[] = [];
  #history = new ProducerHistory(0);
  /** An upper bound for the last offset of any batch that changed this state, or -1 if none did. */
  #lastChange = -1;
  #lost = false;
  /** The high watermark at the last `evictIdle` call. */
  #idleBelow = 0;
  /** Counts the changes after which offsets are used again. */
  #rewinds = 0;

  /** True if the state must be rebuilt from the log. Until then, appends are rejected and no offset is stable. */
  get isLost(): boolean {
    return this.#lost;
  }

  get size(): number {
    return this.#entries.size;
  }

  entries(): Iterable<ProducerEntry> {
    return this.#entries.values();
  }

  /** The producer of the oldest open transaction, which blocks read_committed consumers. */
  get oldestOpen(): ProducerEntry | undefined {
    const open = this.#open[0];
    return open === undefined ? undefined : this.#entries.get(open.producerId);
  }

  /** The first offset that read_committed consumers must not read, or undefined if no transaction limits them. */
  get firstUnstableOffset(): number | undefined {
    if (this.#lost) return 0;
    const open = this.#open[0]?.firstOffset;
    const ended = this.#ended[0]?.firstOffset;
    if (open === undefined || ended === undefined) return open ?? ended;
    return Math.min(open, ended);
  }

  /** The transactions that have no marker below the high watermark, or undefined while the state is lost. */
  get unstable(): readonly UnstableTransaction[] | undefined {
    if (this.#lost) return undefined;
    return [...this.#ended, ...this.#open].map(({ producerId, firstOffset }) => {
      const entry = this.#entries.get(producerId);
      const producerEpoch = entry?.currentTxnFirstOffset === firstOffset ? entry.producerEpoch : -1;
      return { producerId, producerEpoch, firstOffset };
    });
  }

  has(producerId: number): boolean {
    return this.#entries.has(producerId);
  }

  /** See `ProducerChecks.inheritedBelow`. */
  duplicateOf(header: BatchHeader, inheritedBelow = 0): CachedBatch | undefined {
    const entry = this.#entries.get(header.producerId);
    return entry && findDuplicate(entry, header, inheritedBelow);
  }

  check(header: BatchHeader, checks: ProducerChecks): Rejection | undefined {
    const entry = this.#entries.get(header.producerId);
    if (checks.marker !== undefined) return checkMarker(header, checks.marker, { entry, ...checks });
    const outdated = checkEpoch(header, entry);
    if (outdated !== undefined) return outdated;
    const verification = this.#verifications.find(header, checks.verificationGuard);
    const needsVerification = checks.verificationRequired && header.isTransactional;
    if (needsVerification && verification === undefined && !this.#hasOpenTransaction(header)) {
      // Every producer retries this error.
      if (checks.verificationGuard?.isEvicted === true)
        return { error: ErrorCode.NOT_ENOUGH_REPLICAS, detail: 'the broker is verifying too many transactions' };
      const detail =
        `producer ${header.producerId} epoch ${header.producerEpoch}: the coordinator has not confirmed that ` +
        'this partition is in the transaction';
      return { error: ErrorCode.INVALID_TXN_STATE, detail };
    }
    const lastOffset = entry === undefined ? -1 : lastOffsetOf(entry);
    const isInherited = lastOffset >= 0 && lastOffset < (checks.inheritedBelow ?? 0);
    return checkDataBatch(header, {
      entry: isInherited ? undefined : entry,
      verification,
      checkSequence: checks.origin === 'client',
    });
  }

  /** Decides about a batch that `check` has found out of sequence. See `decideSequenceGap`. */
  decideGap(header: BatchHeader, facts: Omit<GapFacts, 'entry' | 'rejected'>): GapDecision {
    const entry = this.#entries.get(header.producerId);
    // A producer that bumps its epoch for each transaction starts it with sequence 0.
    if (entry === undefined || this.#verifications.supportsEpochBump(header)) return 'outOfOrder';
    return decideSequenceGap(header, { ...facts, entry, rejected: this.#rejected.get(entry) });
  }

  /** Records the rejection of a known producer's batch, so that `decideGap` recognizes its retry. */
  onRejected(header: BatchHeader, error: number, now: Millis): void {
    const { producerId, producerEpoch, baseSequence } = header;
    const entry = this.#entries.get(producerId);
    if (entry === undefined) return;
    const earlier = this.#rejected.get(entry);
    if (earlier !== undefined && overtakes(header, earlier, now)) return;
    this.#rejected.set(entry, { producerEpoch, baseSequence, error, at: now });
  }

  /** Updates the state for a data batch that was accepted at `firstOffset`. */
  onBatch(header: BatchHeader, firstOffset: number): void {
    const before = this.#entries.get(header.producerId);
    const after = withBatch(before, header, firstOffset);
    this.#put(after, before, firstOffset + header.lastOffsetDelta);
    if (after.currentTxnFirstOffset === firstOffset && (before?.currentTxnFirstOffset ?? -1) < 0) {
      this.#open.push({ producerId: header.producerId, firstOffset });
      this.#verifications.onOpened(header);
    }
  }

  /** Updates the state for a transaction marker. Returns the transaction that it ended, if one was open. */
  onMarker(header: BatchHeader, marker: TransactionMarker, offset: number): EndedTransaction | undefined {
    const before = this.#entries.get(header.producerId);
    this.#put(withMarker(before, header, marker), before, offset);
    this.#verifications.onMarker(header);
    const firstOffset = before?.currentTxnFirstOffset ?? -1;
    if (firstOffset < 0) return undefined;
    this.#open = this.#open.filter((transaction) => transaction.firstOffset !== firstOffset);
    const ended: EndedTransaction = {
      producerId: header.producerId,
      firstOffset,
      lastOffset: offset,
      aborted: marker.type === 'abort',
      lastStableOffset: this.#open[0]?.firstOffset ?? offset + 1,
    };
    // Search from the end, because a stalled high watermark leaves many transactions here.
    this.#ended.splice(this.#ended.findLastIndex((other) => other.firstOffset < firstOffset) + 1, 0, ended);
    return ended;
  }

  /** Removes ended transactions whose marker is replicated, which lets the last stable offset advance. */
  onHighWatermark(highWatermark: number): void {
    this.#history.forgetBelow(highWatermark);
    if (this.#ended.length === 0) return;
    this.#ended = this.#ended.filter((transaction) => transaction.lastOffset >= highWatermark);
  }

  /** Reports that all batches below the offset are written. */
  onWritten(offset: number): void {
    this.#history.onWritten(offset);
  }

  /**
   * Undoes every batch at or above the offset. This always succeeds for batches that are neither written nor
   * replicated. For other batches it may mark the state as lost.
   */
  revertTo(offset: number): void {
    this.#rewinds++;
    this.#idleBelow = Math.min(this.#idleBelow, offset);
    if (this.#lastChange < offset) {
      // The offsets will be used again, and a failed write must be able to undo those batches.
      if (!this.#history.reaches(offset)) this.#history = new ProducerHistory(offset);
      return;
    }
    this.#lastChange = offset - 1;
    this.#lost ||= !this.#history.reaches(offset);
    if (this.#lost) return;
    for (let last = this.#history.popChange(offset); last !== undefined; last = this.#history.popChange(offset)) {
      if (last.before === undefined) this.#entries.delete(last.producerId);
      else this.#entries.set(last.producerId, last.before);
    }
    this.#ended = this.#ended.filter((transaction) => transaction.lastOffset < offset);
    this.#findOpen();
  }

  /** Replaces the state with the entries of a snapshot taken at `offset`. */
  load(entries: Iterable<ProducerEntry>, offset: number): void {
    this.clear();
    this.#history = new ProducerHistory(offset);
    for (const entry of entries) this.#entries.set(entry.producerId, entry);
    // A snapshot does not record the offset of the last marker, so assume the latest possible one. That applies to an
    // empty snapshot too, because the marker's producer may have expired.
    this.#lastChange = offset - 1;
    this.#findOpen();
  }

  clear(): void {
    this.#rewinds++;
    this.#entries.clear();
    this.#verifications.clear();
    this.#open = [];
    this.#ended = [];
    this.#history = new ProducerHistory(0);
    this.#lastChange = -1;
    this.#lost = false;
    this.#idleBelow = 0;
  }

  /**
   * Removes producers that have been idle for `expirationMs` and have no open transaction. A producer that has written
   * since the previous call is kept, even if its record timestamps are older than that.
   */
  expire(clock: ExpiryClock, expirationMs: number): void {
    const before = this.#expiryCandidates;
    this.#expiryCandidates = new Set();
    for (const entry of this.#entries.values()) {
      if (entry.currentTxnFirstOffset >= 0 || clock.ageOf(entry.lastTimestamp) < expirationMs) continue;
      if (before.has(entry)) this.#entries.delete(entry.producerId);
      else this.#expiryCandidates.add(entry);
    }
    this.#verifications.expire(clock, expirationMs);
  }

  /**
   * Removes the producers that have no open transaction and whose last batch was already committed at the previous
   * call. Record timestamps are not used, because clients choose them. Returns the number of removed producers.
   */
  evictIdle(highWatermark: number, { shouldEvict, idleSince }: EvictionPass): number {
    const idleBelow = this.#idleBelow;
    this.#idleBelow = highWatermark;
    if (!shouldEvict) return 0;
    const { size } = this.#entries;
    for (const entry of this.#entries.values()) {
      // An entry without batches was last changed by a marker, whose timestamp comes from a broker.
      const isIdle = entry.batches.length > 0 ? lastOffsetOf(entry) < idleBelow : entry.lastTimestamp <= idleSince;
      if (isIdle && entry.currentTxnFirstOffset < 0) this.#entries.delete(entry.producerId);
    }
    return size - this.#entries.size;
  }

  /**
   * Removes the producers that match the predicate, except for those with an open transaction and about `kept` with the
   * highest last offsets. Each step yields the number that it has removed. The state may change between steps.
   */
  *evictOldest(kept: number, mayEvict: (entry: ProducerEntry) => boolean): Generator<number, void> {
    let candidates = this.size - kept;
    if (candidates <= 0) return;
    const rewinds = this.#rewinds;
    const highestEvicted = yield* this.#offsetBelowNewest(kept);
    const entries = this.#entries.values();
    while (candidates > 0 && this.size > kept && rewinds === this.#rewinds) {
      const { size } = this;
      for (let visited = 0; visited < producersPerStep && candidates > 0; visited++) {
        const entry = entries.next().value;
        if (entry === undefined) candidates = 0;
        else if (lastOffsetOf(entry) <= highestEvicted) {
          candidates--;
          if (entry.currentTxnFirstOffset < 0 && mayEvict(entry)) this.#entries.delete(entry.producerId);
        }
      }
      yield size - this.size;
    }
  }

  /** Estimates the last offset of the producer that precedes the newest `count`. */
  *#offsetBelowNewest(count: number): Generator<0, number> {
    const stride = Math.max(1, Math.floor(count / keptSamples));
    const offsets: number[] = [];
    let index = 0;
    for (const entry of this.#entries.values()) {
      if (index % stride === 0) offsets.push(lastOffsetOf(entry));
      index++;
      if (index % producersPerStep === 0) yield 0;
    }
    return Float64Array.from(offsets).sort()[Math.ceil((index - count - 1) / stride)] ?? -Infinity;
  }

  /**
   * Returns a verification guard for the first batch of a transaction (KIP-890), or undefined if the transaction is
   * already open in this partition.
   */
  startVerification(batch: VerificationStart, limit: VerificationLimit): VerificationGuard | undefined {
    return this.#hasOpenTransaction(batch) ? undefined : this.#verifications.start(batch, limit);
  }

  describe(): ProducerState[] {
    return [...this.#entries.values()].map((entry) => ({
      producerId: entry.producerId,
      producerEpoch: entry.producerEpoch,
      lastSequence: lastSequenceOf(entry),
      lastTimestamp: entry.lastTimestamp,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTxnStartOffset: entry.currentTxnFirstOffset,
    }));
  }

  #hasOpenTransaction(header: Pick<BatchHeader, 'producerId' | 'producerEpoch'>): boolean {
    const entry = this.#entries.get(header.producerId);
    return entry?.producerEpoch === header.producerEpoch && entry.currentTxnFirstOffset >= 0;
  }

  #put(entry: ProducerEntry, before: ProducerEntry | undefined, lastOffset: number): void {
    this.#history.add({ lastOffset, producerId: entry.producerId, before });
    this.#entries.set(entry.producerId, entry);
    this.#lastChange = lastOffset;
  }

  #findOpen(): void {
    this.#open = [];
    for (const { producerId, currentTxnFirstOffset: firstOffset } of this.#entries.values()) {
      if (firstOffset >= 0) this.#open.push({ producerId, firstOffset });
    }
    this.#open.sort((a, b) => a.firstOffset - b.firstOffset);
  }
}

export interface EvictionPass {
  /** If false, the pass only starts the next idle period. */
  readonly shouldEvict: boolean;
  /** The wall-clock time at which the idle period started. */
  readonly idleSince: number;
}
