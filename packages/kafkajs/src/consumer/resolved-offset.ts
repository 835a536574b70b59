/** Implements `resolveOffset`, which in kafkajs sets the position of a partition: the last call wins. */
import type { Consumer, ConsumerBatch, Message, TopicPartition } from '@tidelog/client';
import { setTimeout, type Timer } from '../timers.ts';

/**
 * The offset that the handlers of one partition have resolved. The client learns it only when a batch ends, because a
 * handler can still step back, and the client could commit it before then.
 *
 * An instance is valid until the partition is revoked or lost, or something else moves its position.
 */
export class ResolvedOffset {
  readonly #consumer: Consumer;
  readonly #partition: TopicPartition;
  #source: object | undefined;
  #isInBatch = false;
  #next: number | undefined;
  /** Set while `resolveAfter` waits. `position` is where the partition continues meanwhile. */
  #deferred: { readonly position: number; readonly timer: Timer } | undefined;

  constructor(consumer: Consumer, { topic, partition }: TopicPartition) {
    this.#consumer = consumer;
    this.#partition = { topic, partition };
    this.#source = consumer.sourceOf(topic, partition);
  }

  get isValid(): boolean {
    const { topic, partition } = this.#partition;
    return this.#source !== undefined && this.#source === this.#consumer.sourceOf(topic, partition);
  }

  get isInBatch(): boolean {
    return this.#isInBatch;
  }

  /** The offset after the last resolved one, since the start of the latest batch. */
  get next(): number | undefined {
    return this.#next;
  }

  /** The next offset to read, if the running handler has resolved one. */
  get pending(): number | undefined {
    return this.#isInBatch && this.isValid ? this.#next : undefined;
  }

  /** Ignores all later calls of `resolve`. */
  invalidate(): void {
    this.#source = undefined;
    this.#cancelDeferred();
  }

  beginBatch(): void {
    this.#isInBatch = true;
    if (this.#deferred === undefined) this.#next = undefined;
    this.#cancelDeferred();
  }

  /** Between batches, this moves the partition immediately. */
  resolve(offset: number): void {
    const next = Math.max(0, offset + 1);
    const position = this.#deferred?.position ?? this.#next;
    this.#cancelDeferred();
    this.#next = next;
    if (next !== position && !this.#isInBatch && this.isValid) this.#seek(next);
  }

  /**
   * Like `resolve`, but moves the partition backward only if no batch begins within `delayMs`. kafkajs applies a late
   * call to its next fetch, so it does not repeat messages that background work resolves one by one.
   */
  resolveAfter(offset: number, delayMs: number): void {
    if (!this.isValid) return;
    const position = this.#deferred?.position ?? this.#next;
    if (this.#isInBatch || position === undefined || offset + 1 >= position) return this.resolve(offset);
    this.#next = Math.max(0, offset + 1);
    this.#deferred ??= { position, timer: setTimeout(() => this.applyDeferred(), delayMs) };
  }

  /** Moves the partition now if `resolveAfter` is waiting. */
  applyDeferred(): void {
    if (this.#deferred !== undefined && this.#next !== undefined) this.resolve(this.#next - 1);
  }

  /** Makes the partition continue after the resolved offset. `offsets` are the first and the last of the batch. */
  endBatch(batch: ConsumerBatch<Message>, offsets: { readonly first: number; readonly last: number }): void {
    const next = this.pending;
    this.#isInBatch = false;
    batch.redeliverUnprocessed();
    if (next === undefined) return;
    if (next < offsets.first || next > offsets.last + 1) this.#seek(next);
    else batch.markProcessed(next - 1);
  }

  #cancelDeferred(): void {
    this.#deferred?.timer.cancel();
    this.#deferred = undefined;
  }

  #seek(offset: number): void {
    const { topic, partition } = this.#partition;
    this.#consumer.seek(topic, partition, offset);
    this.#source = this.#consumer.sourceOf(topic, partition);
  }
}
