/** Settles the promise that `send` returned for one record. */
import type { BatchPlace } from './core/batch.ts';
import type { RecordMetadata } from './record.ts';
import type { PlacedReceipt } from './topic-lane.ts';

export class DeliveryReceipt implements PlacedReceipt {
  readonly #topic: string;
  readonly #resolve: (delivery: RecordMetadata) => void;
  readonly #reject: (error: Error) => void;
  #partition = -1;
  #timestamp = -1;

  constructor(topic: string, resolve: (delivery: RecordMetadata) => void, reject: (error: Error) => void) {
    this.#topic = topic;
    this.#resolve = resolve;
    this.#reject = reject;
  }

  onPlaced(partition: number, timestamp: number): void {
    this.#partition = partition;
    this.#timestamp = timestamp;
  }

  onDelivered(offset: number, { logAppendTimeMs, logStartOffset }: BatchPlace): void {
    const timestamp = logAppendTimeMs < 0 ? this.#timestamp : logAppendTimeMs;
    this.#resolve({ topic: this.#topic, partition: this.#partition, offset, timestamp, logStartOffset });
  }

  onFailed(error: Error): void {
    this.#reject(error);
  }
}
