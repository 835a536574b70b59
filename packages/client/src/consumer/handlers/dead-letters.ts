/** Writes messages that could not be processed to a dead-letter topic, so that consumption continues without loss. */
import { RateLimitedLog } from '@tidelog/base';
import type { Cluster } from '../../cluster/cluster.ts';
import { Producer } from '../../producer/producer.ts';
import { errorText } from '../../queue/core/error-text.ts';
import type { Message } from '../message.ts';

/**
 * The maximum number of headers copied to the dead-letter record. The limit is needed because a compressed record can
 * contain more headers than would fit in memory once decoded.
 */
const maxCopiedHeaders = 100_000;
/** Records of at least this size are compressed, so that one near max.message.bytes still fits with the new headers. */
const compressedFromBytes = 64 * 1024;

export class DeadLetters {
  readonly #cluster: Cluster;
  readonly #group: string | undefined;
  readonly #producer: Producer;
  readonly #log: RateLimitedLog;
  readonly topic: string;

  constructor(cluster: Cluster, topic: string, group: string | undefined) {
    this.#cluster = cluster;
    this.#group = group;
    this.#log = new RateLimitedLog(cluster.world, cluster.logger);
    this.topic = topic;
    // Leave the size limit to the dead-letter topic's max.message.bytes.
    this.#producer = new Producer(cluster, { maxRequestBytes: Number.MAX_SAFE_INTEGER, closeTimeoutMs: 0 });
  }

  /** Writes the message with `dead-letter-*` headers. Resolves when all in-sync replicas have acknowledged it. */
  async write(error: unknown, { topic, partition, offset, timestamp, ...message }: FailedMessage): Promise<void> {
    const { key, value } = message;
    const group = this.#group;
    const facts = {
      topic,
      partition: String(partition),
      offset: String(offset),
      timestamp: String(timestamp),
      ...(group !== undefined && { group }),
      attempts: String(message.attempts),
      error: errorText(error),
    };
    const headers = [
      ...message.headers.entries(maxCopiedHeaders),
      ...Object.entries(facts).map(([name, fact]) => [`dead-letter-${name}`, fact] as const),
    ];
    this.#producer.setCompression((key?.length ?? 0) + (value?.length ?? 0) >= compressedFromBytes ? 'gzip' : 'none');
    // With the original timestamp, retention could delete the dead letter at once.
    const send = () => this.#producer.send(this.topic, { key, value, headers });
    // The active span is that of the call that started the consumer.
    await (this.#cluster.tracing?.inRootContext(send) ?? send());
    this.#cluster.onDeadLetter(group, topic);
    const fields = { group, partition: `${topic}-${partition}`, offset, deadLetter: this.topic, err: error };
    this.#log.write('warn', 'written', fields, 'wrote a failed message to the dead-letter topic');
  }

  async close(): Promise<void> {
    // A write is pending only if the consumer has closed without it. Its message will be delivered again.
    await this.#producer.close().catch(() => undefined);
  }
}

/** A message that could not be processed. Its key and value are the original bytes. */
export interface FailedMessage extends Message {
  /** The number of processing attempts, including the first. */
  readonly attempts: number;
}
