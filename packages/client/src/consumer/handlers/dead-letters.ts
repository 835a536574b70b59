/** Writes messages that could not be processed to a dead-letter topic, so that consumption continues without loss. */
import { RateLimitedLog } from '@tidelog/base';
import { createTopics } from '../../admin/topics.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { Producer } from '../../producer/producer.ts';
import { anyRecordSize, codecForCopies } from '../../producer/tool-options.ts';
import { errorText } from '../../queue/core/error-text.ts';
import type { Message } from '../message.ts';

/**
 * The maximum number of headers copied to the dead-letter record. The limit is needed because a compressed record can
 * contain more headers than would fit in memory once decoded.
 */
const maxCopiedHeaders = 100_000;

/** Tidelog keeps the records of a topic with this setting forever, unless a retention time is set explicitly. */
const config = { 'errors.deadletterqueue.group.enable': true };

export class DeadLetters {
  readonly #cluster: Cluster;
  readonly #group: string | undefined;
  readonly #producer: Producer;
  readonly #log: RateLimitedLog;
  readonly #closing = new AbortController();
  #creation: Promise<void> | undefined;
  readonly topic: string;

  constructor(cluster: Cluster, topic: string, group: string | undefined) {
    this.#cluster = cluster;
    this.#group = group;
    this.#log = new RateLimitedLog(cluster.world, cluster.logger);
    this.topic = topic;
    this.#producer = new Producer(cluster, { ...anyRecordSize, closeTimeoutMs: 0 });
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
    if (this.#cluster.metadata.topic(this.topic) === undefined) {
      this.#creation ??= this.#createIfMissing();
      await this.#creation;
      this.#creation = undefined;
    }
    // With compression, a record near max.message.bytes still fits with the new headers.
    this.#producer.setCompression(codecForCopies([message]));
    // With the original timestamp, retention could delete the dead letter at once.
    const send = () => this.#producer.send(this.topic, { key, value, headers });
    // The active span is that of the call that started the consumer.
    await (this.#cluster.tracing?.inRootContext(send) ?? send());
    this.#cluster.onDeadLetter(group, topic);
    const fields = { group, partition: `${topic}-${partition}`, offset, deadLetter: this.topic, err: error };
    this.#log.write('warn', 'written', fields, 'wrote a failed message to the dead-letter topic');
  }

  /** Never rejects: the producer may still be able to create the topic, and otherwise reports why it cannot write. */
  async #createIfMissing(): Promise<void> {
    const { signal } = this.#closing;
    try {
      await this.#cluster.connect({ topics: [this.topic], signal });
      if (this.#cluster.metadata.topic(this.topic) !== undefined) return;
      await createTopics(this.#cluster, { [this.topic]: { config } }, { signal, ifNotExists: true });
    } catch (error) {
      if (signal.aborted) return;
      const message = 'failed to create the dead-letter topic; if it is created automatically, set its retention.ms';
      this.#log.write('warn', 'not-created', { deadLetter: this.topic, err: error }, message);
    }
  }

  async close(): Promise<void> {
    this.#closing.abort();
    // A write is pending only if the consumer has closed without it. Its message will be delivered again.
    await this.#producer.close().catch(() => undefined);
  }
}

/** A message that could not be processed. Its key and value are the original bytes. */
export interface FailedMessage extends Message {
  /** The number of processing attempts, including the first. */
  readonly attempts: number;
}
