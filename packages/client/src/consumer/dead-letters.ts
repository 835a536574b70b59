/** Writes messages that could not be processed to a dead-letter topic, so that consumption continues without loss. */
import type { Cluster } from '../cluster/cluster.ts';
import { Producer } from '../producer/producer.ts';
import type { Message } from './message.ts';

/**
 * The maximum number of headers copied to the dead-letter record. The limit is needed because a compressed record can
 * contain more headers than would fit in memory once decoded.
 */
const maxCopiedHeaders = 100_000;

export class DeadLetters {
  readonly #topic: string;
  readonly #producer: Producer;

  constructor(cluster: Cluster, topic: string) {
    this.#topic = topic;
    this.#producer = new Producer(cluster);
  }

  /** Writes the message with `dead-letter-*` headers. Resolves when all in-sync replicas have acknowledged it. */
  async write(error: unknown, { topic, partition, offset, timestamp, ...message }: FailedMessage): Promise<void> {
    const { key, value } = message;
    const facts = {
      topic,
      partition: String(partition),
      offset: String(offset),
      attempts: String(message.attempts),
      error: error instanceof Error ? error.message : String(error),
    };
    const headers = [
      ...message.headers.slice(0, maxCopiedHeaders).map((header) => [header.key.toString(), header.value] as const),
      ...Object.entries(facts).map(([name, fact]) => [`dead-letter-${name}`, fact] as const),
    ];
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
