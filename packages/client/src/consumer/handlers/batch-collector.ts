/**
 * Takes batches from the partition buffers, by count or by time. While a batch fills, its records stay in the buffer,
 * so waiting for it never delays a rebalance or `close`.
 */
import { getOrCreate, type Millis, type Timer, type World } from '@tidelog/base';
import { checkAtLeast, type OptionNames } from '../../check-options.ts';
import { maxLeaseBytes } from '../batch-queue.ts';
import type { ConsumerRuntime } from '../consumer-runtime.ts';
import type { PartitionBuffer, RecordLease } from '../partition-buffer.ts';

/** Options for `Consumer.batches`, `Consumer.runBatches` and `Consumer.transform`. */
export interface BatchOptions {
  /**
   * The maximum number of messages in a batch. A batch also ends after about 1 MiB of fetched data.
   * @defaultValue 500
   */
  readonly maxMessages?: number | undefined;
  /**
   * How long a partition's messages may wait for their batch to fill, in milliseconds. A full batch is delivered
   * immediately. In `transform`, the incomplete batches of other partitions are delivered with it.
   * @defaultValue 0, or 100 for `transform`
   */
  readonly maxWaitMs?: Millis | undefined;
  /** Stops reading after the current batches. */
  readonly signal?: AbortSignal | undefined;
}

export const batchOptionNames: OptionNames<BatchOptions> = { maxMessages: true, maxWaitMs: true, signal: true };

const defaultMaxMessages = 500;

export class BatchCollector {
  readonly #world: World;
  readonly #runtime: ConsumerRuntime;
  readonly #maxMessages: number;
  readonly #maxWaitMs: Millis;
  /** The timer of each incomplete batch that is still waiting for records. */
  readonly #timers = new Map<PartitionBuffer, Timer>();
  /** The partitions whose batch is due, however small it is. */
  readonly #due = new WeakSet<PartitionBuffer>();

  constructor(world: World, runtime: ConsumerRuntime, options: BatchOptions) {
    const { maxMessages = defaultMaxMessages, maxWaitMs = 0 } = options;
    checkAtLeast('maxMessages', maxMessages, 1);
    checkAtLeast('maxWaitMs', maxWaitMs, 0);
    this.#world = world;
    this.#runtime = runtime;
    this.#maxMessages = maxMessages;
    this.#maxWaitMs = maxWaitMs;
  }

  /** Takes a batch that is due, as `AssignedPartitions.take` does. Returns undefined if there is none. */
  take(isFree: (buffer: PartitionBuffer) => boolean): RecordLease | undefined {
    return this.takeNow((buffer) => this.#isDue(buffer) && isFree(buffer));
  }

  /** Like `take`, but does not wait for the batch to fill. A batch that is already waiting must be offered first. */
  takeNow(isFree: (buffer: PartitionBuffer) => boolean): RecordLease | undefined {
    return this.#runtime.buffers.take(this.#maxMessages, (buffer) => {
      if (!isFree(buffer)) return false;
      this.#timers.get(buffer)?.cancel();
      this.#timers.delete(buffer);
      this.#due.delete(buffer);
      return true;
    });
  }

  stop(): void {
    for (const timer of this.#timers.values()) timer.cancel();
  }

  /** Returns true if the partition's batch must be delivered now. Otherwise offers it again at its deadline. */
  #isDue(buffer: PartitionBuffer): boolean {
    if (this.#maxWaitMs === 0 || this.#due.has(buffer) || !this.#canGrow(buffer)) return true;
    if (this.#maxWaitMs === Infinity) return false;
    getOrCreate(this.#timers, buffer, () => this.#world.timers.after(this.#maxWaitMs, () => this.#onDeadline(buffer)));
    return false;
  }

  #canGrow(buffer: PartitionBuffer): boolean {
    const { bufferedRecords, bufferedBytes, position = 0, fetch } = buffer;
    if (bufferedRecords <= 0 || bufferedRecords >= this.#maxMessages || bufferedBytes >= maxLeaseBytes) return false;
    return this.#runtime.buffers.hasSpace(buffer) && position < (fetch.stopOffset ?? Infinity);
  }

  #onDeadline(buffer: PartitionBuffer): void {
    const { buffers } = this.#runtime;
    this.#timers.delete(buffer);
    this.#due.add(buffer);
    buffers.offer(buffer);
    buffers.filled.wake();
  }
}
