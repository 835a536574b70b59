/** The consumer's assigned partitions. Holds their buffers and pause state, and delivers from them round-robin. */
import { KafkaError } from '../kafka-error.ts';
import type { OffsetToCommit } from '../producer/transaction-manager.ts';
import { assignmentOf, pairsOf, type Assignment } from './core/assignment.ts';
import type { RecordLease, PartitionBuffer } from './partition-buffer.ts';
import { Wakeup } from './wakeup.ts';

/** How many consecutive records one partition may deliver before the next partition is served. */
const maxConsecutiveRecords = 500;

export class AssignedPartitions {
  /** Signaled when new records may be deliverable or the consumer has stopped. */
  readonly filled = new Wakeup();
  /** Called when a partition may have become fetchable. */
  onFetchable: () => void = () => undefined;
  readonly #buffers = new Map<string, PartitionBuffer>();
  /**
   * The pause state of each topic, which survives rebalances. `isPaused` applies to all partitions of the topic except
   * those in `others`, which have the opposite state.
   */
  readonly #pauses = new Map<string, { readonly isPaused: boolean; readonly others: Set<number> }>();
  #order: PartitionBuffer[] = [];
  #current = 0;
  #consecutive = 0;

  get all(): readonly PartitionBuffer[] {
    return this.#order;
  }

  get assignment(): Assignment {
    return assignmentOf(this.#order.map(({ topic, partition }) => [topic.name, partition] as const));
  }

  get bufferedBytes(): number {
    let bytes = 0;
    for (const buffer of this.#order) bytes += buffer.bufferedBytes;
    return bytes;
  }

  get(topic: string, partition: number): PartitionBuffer | undefined {
    return this.#buffers.get(keyOf(topic, partition));
  }

  /** Returns the buffer for a seek or commit. Throws INVALID_ARGUMENT for an unassigned partition or invalid offset. */
  getAssigned({ topic, partition, offset }: Pick<OffsetToCommit, 'topic' | 'partition' | 'offset'>): PartitionBuffer {
    if (!Number.isSafeInteger(offset) || offset < 0) {
      throw new KafkaError('INVALID_ARGUMENT', `Invalid offset ${offset}: expected a non-negative integer`);
    }
    const buffer = this.get(topic, partition);
    if (buffer !== undefined) return buffer;
    const text = `Partition ${topic}-${partition} is not assigned to this consumer`;
    throw new KafkaError('INVALID_ARGUMENT', text);
  }

  of(partitions: Assignment): PartitionBuffer[] {
    return [...pairsOf(partitions)].flatMap(([topic, partition]) => this.get(topic, partition) ?? []);
  }

  add(buffers: readonly PartitionBuffer[]): void {
    for (const buffer of buffers) {
      buffer.setPaused(this.#isPaused(buffer));
      this.#buffers.set(keyOf(buffer.topic.name, buffer.partition), buffer);
    }
    this.#order = [...this.#buffers.values()];
  }

  /**
   * Returns true if this buffer still belongs to an assigned partition. A partition that was revoked or lost gets a new
   * buffer if it is assigned again.
   */
  has(buffer: PartitionBuffer): boolean {
    return this.get(buffer.topic.name, buffer.partition) === buffer;
  }

  remove(buffers: readonly PartitionBuffer[]): void {
    for (const buffer of buffers)
      if (this.has(buffer)) this.#buffers.delete(keyOf(buffer.topic.name, buffer.partition));
    this.#order = [...this.#buffers.values()];
  }

  /**
   * Rewinds a partition to the first record that a handler left unprocessed. Also wakes the fetcher, which is idle if
   * the buffer was full.
   */
  rewind(buffer: PartitionBuffer): void {
    if (buffer.rewind()) this.onFetchable();
  }

  /** Pauses or resumes one partition, or a whole topic including partitions that are assigned later. */
  setPaused(isPaused: boolean, topic: string, partition?: number): void {
    const before = this.#pauses.get(topic) ?? { isPaused: false, others: new Set() };
    if (partition === undefined) this.#pauses.set(topic, { isPaused, others: new Set() });
    else {
      if (before.isPaused === isPaused) before.others.delete(partition);
      else before.others.add(partition);
      this.#pauses.set(topic, before);
    }
    for (const buffer of this.#order) buffer.setPaused(this.#isPaused(buffer));
    this.onFetchable();
    this.filled.wake();
  }

  #isPaused({ topic, partition }: PartitionBuffer): boolean {
    const pause = this.#pauses.get(topic.name);
    return pause !== undefined && pause.isPaused !== pause.others.has(partition);
  }

  /**
   * Takes up to `maxRecords` buffered records from one partition for which `isFree` is true. Returns undefined if none
   * are buffered.
   */
  take(maxRecords: number, isFree: (buffer: PartitionBuffer) => boolean = () => true): RecordLease | undefined {
    const buffers = this.#order;
    // Use one more iteration than there are partitions, so that the loop comes back to the current partition. If no
    // other partition has records, it may then exceed `maxConsecutiveRecords`.
    for (let tried = 0; tried <= buffers.length; tried++) {
      const buffer = buffers[this.#current % buffers.length];
      if (buffer !== undefined && this.#consecutive < maxConsecutiveRecords && buffer.isReadable && isFree(buffer)) {
        const before = buffer.bufferedBytes;
        const lease = buffer.take(maxRecords);
        if (buffer.bufferedBytes < before) this.onFetchable();
        if (lease !== undefined) {
          this.#consecutive += lease.records.length;
          return lease;
        }
      }
      this.#current++;
      this.#consecutive = 0;
    }
    return undefined;
  }
}

function keyOf(topic: string, partition: number): string {
  return `${partition} ${topic}`;
}
