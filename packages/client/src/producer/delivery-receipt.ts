/** Settles the promise that `send` returned for one record. */
import type { AppendInfo } from './core/batch.ts';
import type { RecordMetadata } from './record.ts';
import type { RecordReceipt } from './topic-appender.ts';

export class DeliveryReceipt implements RecordReceipt {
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

  onPartitioned(partition: number, timestamp: number): void {
    this.#partition = partition;
    this.#timestamp = timestamp;
  }

  onDelivered(offset: number, { logAppendTimeMs, logStartOffset }: AppendInfo): void {
    const timestamp = logAppendTimeMs < 0 ? this.#timestamp : logAppendTimeMs;
    this.#resolve({ topic: this.#topic, partition: this.#partition, offset, timestamp, logStartOffset });
  }

  onFailed(error: Error): void {
    this.#reject(error);
  }
}
