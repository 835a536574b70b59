/**
 * The producers of one partition: who has appended what, which transactions are open, and how far a reader of committed
 * data may read. Owns no file; a snapshot of it is written at each roll and each clean stop.
 *
 *   batch ─▶ entry (last five batches)        lastStableOffset = first offset of the oldest transaction that is open,
 *   first transactional batch ─▶ open ─▶ marker ─▶ ended ─▶ high watermark passes the marker ─▶ forgotten
 *                                └─────── both hold the last stable offset back ───────┘
 *
 * Accepted batches are remembered before they are written. `revertTo` takes back those whose write has failed, and
 * those that a truncation removes; where it cannot, the producers are lost and have to be read from the log again.
 */
import { must } from '@tidelog/core';
import { ErrorCode, type BatchHeader } from '@tidelog/protocol';
import type { AppendOrigin, ProducerState, VerificationGuard } from './outcomes.ts';
import { checkDataBatch, checkEpoch, checkMarker, type Rejection, type Verification } from './producer-checks.ts';
import { ProducerHistory } from './producer-history.ts';
import {
  findDuplicate,
  lastSequenceOf,
  withBatch,
  withMarker,
  type CachedBatch,
  type ProducerEntry,
  type TransactionMarker,
} from './producer-entry.ts';

/** No batch follows one that the coordinator rejects, and a client can invent any number of producer ids. */
const verificationsMax = 10_000;

export interface OpenTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

/** A transaction whose marker is in the log. */
export interface EndedTransaction extends OpenTransaction {
  /** The marker's offset. */
  readonly lastOffset: number;
  readonly aborted: boolean;
  /** The last stable offset once this transaction is over, for the transaction index. */
  readonly lastStableOffset: number;
}

export interface ProducerChecks {
  readonly origin: AppendOrigin;
  readonly verificationGuard: VerificationGuard | undefined;
  /** The first batch of a transaction needs the guard. */
  readonly verificationRequired: boolean;
  readonly transactionVersion: number;
  /** Present for a transaction marker. */
  readonly marker: TransactionMarker | undefined;
}

export class Producers {
  readonly #entries = new Map<number, ProducerEntry>();
  /** The one that was asked for last is the last. */
  readonly #verifications = new Map<number, Verification>();
  /** As they were at the last `expire`, which would have forgotten them by their timestamps. */
  #expiryCandidates = new Set<ProducerEntry>();
  /** By first offset, ascending. */
  #open: OpenTransaction[] = [];
  /** Ended, but the high watermark has not passed the marker; by first offset, ascending. */
  #ended: EndedTransaction[] = [];
  #history = new ProducerHistory(0);
  /** No batch above it has changed anything here; -1 when none has. */
  #lastChange = -1;
  #lost = false;

  /** Nobody knows who has sent what: nothing may be appended, and nothing counts as committed by a transaction. */
  get isLost(): boolean {
    return this.#lost;
  }

  get size(): number {
    return this.#entries.size;
  }

  entries(): Iterable<ProducerEntry> {
    return this.#entries.values();
  }

  /** Who has the oldest transaction open, behind which readers of committed data wait. */
  get oldestOpen(): ProducerEntry | undefined {
    const open = this.#open[0];
    return open === undefined ? undefined : this.#entries.get(open.producerId);
  }

  /** The first offset that a reader of committed data must not see; undefined when no transaction holds it back. */
  get firstUnstableOffset(): number | undefined {
    if (this.#lost) return 0;
    const open = this.#open[0]?.firstOffset;
    const ended = this.#ended[0]?.firstOffset;
    if (open === undefined || ended === undefined) return open ?? ended;
    return Math.min(open, ended);
  }

  duplicateOf(header: BatchHeader): CachedBatch | undefined {
    const entry = this.#entries.get(header.producerId);
    return entry && findDuplicate(entry, header);
  }

  check(header: BatchHeader, checks: ProducerChecks): Rejection | undefined {
    const entry = this.#entries.get(header.producerId);
    if (checks.marker !== undefined) return checkMarker(header, checks.marker, { entry, ...checks });
    const outdated = checkEpoch(header, entry);
    if (outdated !== undefined) return outdated;
    const verification = this.#verifications.get(header.producerId);
    if (checks.verificationRequired && header.isTransactional && !this.#hasOpenTransaction(header)) {
      if (verification === undefined || verification.guard !== checks.verificationGuard) {
        const detail = `producer ${header.producerId} epoch ${header.producerEpoch}: the transaction is not verified`;
        return { error: ErrorCode.INVALID_TXN_STATE, detail };
      }
    }
    return checkDataBatch(header, { entry, verification, checkSequence: checks.origin === 'client' });
  }

  /** Takes note of a data batch that was accepted at an offset. */
  onBatch(header: BatchHeader, firstOffset: number): void {
    const before = this.#entries.get(header.producerId);
    const after = withBatch(before, header, firstOffset);
    this.#put(after, before, firstOffset + header.lastOffsetDelta);
    if (after.currentTxnFirstOffset === firstOffset && (before?.currentTxnFirstOffset ?? -1) < 0) {
      this.#open.push({ producerId: header.producerId, firstOffset });
      this.#verifications.delete(header.producerId);
    }
  }

  /** Takes note of a marker; answers the transaction it ended, if one was open. */
  onMarker(header: BatchHeader, marker: TransactionMarker, offset: number): EndedTransaction | undefined {
    const before = this.#entries.get(header.producerId);
    this.#put(withMarker(before, header, marker), before, offset);
    this.#endVerification(header);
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
    const at = this.#ended.findIndex((other) => other.firstOffset > firstOffset);
    this.#ended.splice(at < 0 ? this.#ended.length : at, 0, ended);
    return ended;
  }

  /** Ended transactions whose marker is replicated no longer hold the last stable offset back. */
  onHighWatermark(highWatermark: number): void {
    this.#history.forgetBelow(highWatermark);
    if (this.#ended.length === 0) return;
    this.#ended = this.#ended.filter((transaction) => transaction.lastOffset >= highWatermark);
  }

  /** Batches below the offset are written. */
  onWritten(offset: number): void {
    this.#history.onWritten(offset);
  }

  /**
   * Takes back every batch at and above the offset. Such as are neither written nor replicated can be taken back for
   * certain; after others the producers may be lost.
   */
  revertTo(offset: number): void {
    if (this.#lastChange < offset) return;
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

  /** Replaces everything by what a snapshot of that offset holds. */
  load(entries: Iterable<ProducerEntry>, offset: number): void {
    this.clear();
    this.#history = new ProducerHistory(offset);
    for (const entry of entries) this.#entries.set(entry.producerId, entry);
    // Where the last marker was a snapshot does not say.
    if (this.#entries.size > 0) this.#lastChange = offset - 1;
    this.#findOpen();
  }

  clear(): void {
    this.#entries.clear();
    this.#verifications.clear();
    this.#open = [];
    this.#ended = [];
    this.#history = new ProducerHistory(0);
    this.#lastChange = -1;
    this.#lost = false;
  }

  /**
   * Forgets producers that were silent for so long, unless a transaction of theirs is open. Who writes records that are
   * older than that is not silent: whoever has written since the last call stays.
   */
  expire(wallNow: number, expirationMs: number): void {
    const before = this.#expiryCandidates;
    this.#expiryCandidates = new Set();
    for (const entry of this.#entries.values()) {
      if (entry.currentTxnFirstOffset >= 0 || wallNow - entry.lastTimestamp < expirationMs) continue;
      if (before.has(entry)) this.#entries.delete(entry.producerId);
      else this.#expiryCandidates.add(entry);
    }
    for (const [producerId, verification] of this.#verifications) {
      if (wallNow - verification.startedAt >= expirationMs) this.#verifications.delete(producerId);
    }
  }

  /** A guard for the first batch of a transaction; undefined when one of this producer is open already (KIP-890). */
  startVerification(batch: VerificationStart): VerificationGuard | undefined {
    const { producerId, producerEpoch, baseSequence, supportsEpochBump, wallNow } = batch;
    const entry = this.#entries.get(producerId);
    if (entry?.producerEpoch === producerEpoch && entry.currentTxnFirstOffset >= 0) return undefined;
    const known = this.#verifications.get(producerId);
    // A producer that was replaced takes nothing away from its successor: this guard opens nothing.
    if (known !== undefined && known.producerEpoch > producerEpoch) return { producerId };
    const same = known?.producerEpoch === producerEpoch ? known : undefined;
    const verification: Verification = {
      guard: same?.guard ?? { producerId },
      lowestSequence: Math.min(baseSequence, same?.lowestSequence ?? Infinity),
      producerEpoch,
      supportsEpochBump,
      startedAt: same?.startedAt ?? wallNow,
    };
    this.#verifications.delete(producerId);
    this.#verifications.set(producerId, verification);
    if (this.#verifications.size > verificationsMax)
      this.#verifications.delete(must(this.#verifications.keys().next().value));
    return verification.guard;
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

  /**
   * What was verified for the transaction that a marker ends is worth nothing any more. Where each transaction has an
   * epoch of its own (KIP-890), the marker comes with that of the next one, which may be verified already. One that
   * is repeated may find a later one still.
   */
  #endVerification({ producerId, producerEpoch }: BatchHeader): void {
    const verification = this.#verifications.get(producerId);
    if (verification === undefined || verification.producerEpoch > producerEpoch) return;
    const isNext = verification.supportsEpochBump && verification.producerEpoch === producerEpoch;
    if (!isNext) this.#verifications.delete(producerId);
  }

  #hasOpenTransaction(header: BatchHeader): boolean {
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

export interface VerificationStart {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly supportsEpochBump: boolean;
  readonly wallNow: number;
}
