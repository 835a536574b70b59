/** Writes messages that could not be processed to a dead-letter topic, so that consumption continues without loss. */
import { errorMessage } from '@tidelog/base';
import type { Cluster } from '../cluster/cluster.ts';
import { Producer } from '../producer/producer.ts';
import type { Message } from './message.ts';

/**
 * The maximum number of headers copied to the dead-letter record. The limit is needed because a compressed record can
 * contain more headers than would fit in memory once decoded.
 */
const maxCopiedHeaders = 100_000;
/** Error messages are truncated to this length, because they can quote the whole record. */
const maxErrorLength = 1000;
/** Records of at least this size are compressed, so that one near max.message.bytes still fits with the new headers. */
const compressedFromBytes = 64 * 1024;

export class DeadLetters {
  readonly #topic: string;
  readonly #producer: Producer;

  constructor(cluster: Cluster, topic: string) {
    this.#topic = topic;
    // Leave the size limit to the dead-letter topic's max.message.bytes.
    this.#producer = new Producer(cluster, { maxRequestBytes: Number.MAX_SAFE_INTEGER });
  }

  /** Writes the message with `dead-letter-*` headers. Resolves when all in-sync replicas have acknowledged it. */
  async write(error: unknown, { topic, partition, offset, timestamp, ...message }: FailedMessage): Promise<void> {
    const { key, value } = message;
    const facts = {
      topic,
      partition: String(partition),
      offset: String(offset),
      attempts: String(message.attempts),
      error: errorMessage(error).slice(0, maxErrorLength),
    };
    const headers = [
      ...message.headers.entries(maxCopiedHeaders),
      ...Object.entries(facts).map(([name, fact]) => [`dead-letter-${name}`, fact] as const),
    ];
    this.#producer.setCompression((key?.length ?? 0) + (value?.length ?? 0) >= compressedFromBytes ? 'gzip' : 'none');
    await this.#producer.send(this.#topic, { key, value, headers, timestamp });
  }

  async close(): Promise<void> {
    await this.#producer.close();
  }
}

/** A message that could not be processed. Its key and value are the original bytes. */
export interface FailedMessage extends Message {
  /** The number of processing attempts, including the first. */
  readonly attempts: number;
}
