/** Implements `resolveOffset`, which in kafkajs sets the position of a partition: the last call wins. */
import type { Consumer, ConsumerBatch, Message, TopicPartition } from '@tidelog/client';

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
  }

  beginBatch(): void {
    this.#isInBatch = true;
    this.#next = undefined;
  }

  /** Between batches, this moves the partition immediately. */
  resolve(offset: number): void {
    const next = Math.max(0, offset + 1);
    if (next === this.#next) return;
    this.#next = next;
    if (!this.#isInBatch && this.isValid) this.#seek(next);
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

  #seek(offset: number): void {
    const { topic, partition } = this.#partition;
    this.#consumer.seek(topic, partition, offset);
    this.#source = this.#consumer.sourceOf(topic, partition);
  }
}
