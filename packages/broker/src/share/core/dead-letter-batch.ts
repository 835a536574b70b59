/** Builds one record batch of dead letters (KIP-1191) that fits into the dead-letter topic's max.message.bytes. */
import type { Millis, TopicPartition } from '@tidelog/base';
import {
  batchHeaderLength,
  buildBatch,
  maxSizeOfRecord,
  type BatchInput,
  type BatchRecord,
  type Codec,
  type HeaderInput,
  type RecordInput,
} from '@tidelog/protocol';

export interface DeadLetterBatchOptions extends TopicPartition {
  readonly groupId: string;
  readonly deliveryCountLimit: number;
  /** If true, a record that has reached that limit must be copied, unless it has been deleted. */
  readonly isLimitImplicit?: boolean;
  /** The dead-letter topic's max.message.bytes. */
  readonly maxBytes: number;
  /** The size of the largest record that the topic stores in compressed form, or 0 if it would recompress it. */
  readonly maxDecompressedBytes: number;
  readonly timestamp: Millis;
}

export interface FailedRecord {
  readonly offset: number;
  readonly deliveryCount: number;
  /** The record to copy, the reason why it cannot be copied, or undefined if the group does not copy records. */
  readonly original: BatchRecord | string | undefined;
  /** The codec of the original's batch. */
  readonly codec?: Codec;
}

/** The reason why a record that retention or compaction has removed cannot be copied. */
export const deletedReason = 'it has been deleted from the log';

const headerPrefix = '__dlq.errors.';
/** A batch of several dead letters does not grow beyond this size, even if the topic allows larger batches. */
const preferredBytes = 256 * 1024;
/** A record with more headers is not copied, because each header becomes an object on the heap. */
const maxHeaders = 10_000;

export class DeadLetterBatch {
  readonly #options: DeadLetterBatchOptions;
  readonly #letters: RecordInput[] = [];
  readonly #offsets: number[] = [];
  #bytes = batchHeaderLength;
  #oversized: FailedRecord | undefined;
  #omitted = 0;
  #uncopyable: string | undefined;

  constructor(options: DeadLetterBatchOptions) {
    this.#options = options;
  }

  /** The offsets of the failed records in the source partition. */
  get offsets(): readonly number[] {
    return this.#offsets;
  }

  /** The number of dead letters that should contain a copy of their record but do not. */
  get omitted(): number {
    return this.#omitted;
  }

  /** The batch to pass to `build` in compressed form, if its only dead letter is too large without compression. */
  get toCompress(): BatchInput | undefined {
    if (this.#oversized === undefined || this.#bytes - batchHeaderLength > this.#options.maxDecompressedBytes)
      return undefined;
    const { codec = 'none' } = this.#oversized;
    return { records: this.#letters, codec: codec === 'none' ? 'gzip' : codec };
  }

  /** Returns false if the batch is full. If the first dead letter cannot be written, `build` returns the reason. */
  add(failed: FailedRecord): boolean {
    const { maxBytes } = this.#options;
    const { original } = failed;
    const isCopy = typeof original === 'object';
    if (isCopy && original.headerCount > maxHeaders)
      return this.add({ ...failed, original: `it has more than ${maxHeaders} headers` });
    if (typeof original === 'string' && original !== deletedReason && this.#needsCopy(failed)) {
      if (this.#letters.length === 0) {
        this.#uncopyable ??=
          `offset ${failed.offset} cannot be copied because ${original}. ` +
          "To finish it without a copy, set the group's share.delivery.count.limit";
      }
      return false;
    }
    const letter = this.#letterOf(failed);
    const bytes = this.#bytes + maxSizeOfRecord(letter);
    if (this.#letters.length > 0 && bytes > Math.min(maxBytes, preferredBytes)) return false;
    // `bytes` is an upper bound, so a dead letter near the limit needs its exact size.
    if (isCopy && bytes > maxBytes && (bytes > 2 * maxBytes || buildBatch({ records: [letter] }).length > maxBytes)) {
      this.#oversized = failed;
    }
    if (typeof original === 'string') this.#omitted++;
    this.#letters.push(letter);
    this.#offsets.push(failed.offset);
    this.#bytes = bytes;
    return true;
  }

  /**
   * Returns the batch to write, or the reason why it does not fit. It can be called only once. `compressed` is the
   * encoded form of `toCompress`.
   */
  build(compressed?: Buffer): Buffer | string {
    if (this.#uncopyable !== undefined) return this.#uncopyable;
    // Release the records, which keep their whole decompressed batch in memory while the write is in flight.
    const records = this.#letters.splice(0);
    const oversized = this.#oversized;
    this.#oversized = undefined;
    if (oversized === undefined) return buildBatch({ records });
    if (compressed !== undefined && compressed.length <= this.#options.maxBytes) return compressed;
    const limit = `the dead-letter topic's max.message.bytes (${this.#options.maxBytes})`;
    return `the dead letter for offset ${oversized.offset} exceeds ${limit}. Raise that setting`;
  }

  #needsCopy({ deliveryCount }: FailedRecord): boolean {
    return this.#options.isLimitImplicit === true && deliveryCount >= this.#options.deliveryCountLimit;
  }

  #letterOf({ offset, deliveryCount, original }: FailedRecord): RecordInput {
    const { topic, partition, groupId, deliveryCountLimit, timestamp } = this.#options;
    // The cause is not persisted, so it is derived from the delivery count. A record that was rejected in its last
    // allowed delivery is therefore reported as having reached the limit.
    const cause =
      deliveryCount >= deliveryCountLimit
        ? `The record reached the delivery count limit of ${deliveryCountLimit}.`
        : 'The record was rejected by a consumer.';
    const message = typeof original === 'string' ? `${cause} It was not copied because ${original}.` : cause;
    const fields = { topic, partition, offset, group: groupId, 'delivery.count': deliveryCount, message };
    const headers: HeaderInput[] = Object.entries(fields).map(([name, value]) => ({
      key: headerPrefix + name,
      value: Buffer.from(String(value)),
    }));
    if (typeof original !== 'object') return { key: null, value: null, timestamp, headers };
    // A record that was copied back from a dead-letter topic still has the headers of its previous failure.
    const kept = Array.from(original.headers).filter(({ key }) => !key.toString().startsWith(headerPrefix));
    // A copy is never older than its record. Otherwise a broker whose clock is behind would make it expire early.
    const copiedAt = timestamp < 0 ? timestamp : Math.max(timestamp, original.timestamp);
    return { key: original.key, value: original.value, timestamp: copiedAt, headers: [...kept, ...headers] };
  }
}
