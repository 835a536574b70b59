/**
 * Limits how far `run` reads past the unfinished messages of a partition. A partition stops at either of two limits,
 * and never stops another:
 *
 * - Its unfinished offsets must fit in a commit's metadata.
 * - The messages that wait for their key or for a retry share `maxBufferedBytes`. Once that is used up, each partition
 *   may still fill an equal share of it, so the total stays below twice the limit plus the running messages.
 */
import type { Millis } from '@tidelog/base';
import type { AssignedPartitions } from '../assigned-partitions.ts';
import type { PartitionBuffer, RecordLease } from '../partition-buffer.ts';

/** The heap that a waiting message takes in addition to its bytes. */
const overheadBytes = 600;
/** A full budget counts as full until it drops to this fraction, because that visits every stopped partition. */
const refillFraction = 0.75;

export class ReadAhead {
  readonly #buffers: AssignedPartitions;
  readonly #now: () => Millis;
  readonly #held = new Set<RecordLease>();
  readonly #heldBytes = new Map<PartitionBuffer, number>();
  /** When each partition reached its limit. */
  readonly #stoppedAt = new Map<PartitionBuffer, Millis>();
  #totalBytes = 0;
  #isBudgetFull = false;

  constructor(buffers: AssignedPartitions, now: () => Millis) {
    this.#buffers = buffers;
    this.#now = now;
  }

  /** The partitions that are at their limit, and since when. */
  get stopped(): [PartitionBuffer, Millis][] {
    return [...this.#stoppedAt].filter(([buffer]) => buffer.isReadable && this.#isAtLimit(buffer));
  }

  /** Returns true if the partition may deliver another message. Otherwise it is offered again once it may. */
  admits(buffer: PartitionBuffer): boolean {
    const isAdmitted = !this.#isAtLimit(buffer);
    if (isAdmitted) this.#stoppedAt.delete(buffer);
    else if (!this.#stoppedAt.has(buffer)) this.#stoppedAt.set(buffer, this.#now());
    return isAdmitted;
  }

  /** Counts a message that has to wait, until it has ended. */
  hold(lease: RecordLease): void {
    if (this.#held.has(lease)) return;
    lease.copyRecords();
    this.#held.add(lease);
    this.#addBytes(lease.buffer, bytesOf(lease));
  }

  onEnded(lease: RecordLease): void {
    const { buffer } = lease;
    if (this.#held.delete(lease)) this.#addBytes(buffer, -bytesOf(lease));
    if (lease.isStale) this.#stoppedAt.delete(buffer);
  }

  #isAtLimit(buffer: PartitionBuffer): boolean {
    if (!buffer.canReadAhead) return true;
    const { limits, all } = this.#buffers;
    return this.#isBudgetFull && (this.#heldBytes.get(buffer) ?? 0) >= limits.maxBufferedBytes / all.length;
  }

  #addBytes(buffer: PartitionBuffer, bytes: number): void {
    const heldBytes = (this.#heldBytes.get(buffer) ?? 0) + bytes;
    if (heldBytes === 0) this.#heldBytes.delete(buffer);
    else this.#heldBytes.set(buffer, heldBytes);
    this.#totalBytes += bytes;
    const wasFull = this.#isBudgetFull;
    this.#isBudgetFull = this.#totalBytes >= this.#buffers.limits.maxBufferedBytes * (wasFull ? refillFraction : 1);
    if (wasFull && !this.#isBudgetFull) for (const stopped of this.#stoppedAt.keys()) this.#buffers.offer(stopped);
  }
}

/** The key counts twice, because its lane is named after it. */
function bytesOf({ records: [{ size, keyLength }] }: RecordLease): number {
  return size + keyLength + overheadBytes;
}
