/** Moves a job to another topic of its queue. It writes the copy first, so a failure can duplicate but not lose it. */
import { setMaxListeners } from 'node:events';
import type { Cluster } from '../cluster/cluster.ts';
import { sleep } from '../cluster/retry-deadline.ts';
import { KafkaError } from '../kafka-error.ts';
import type { HeadersInput } from '../message-headers.ts';
import type { ProducerOptions } from '../producer/options.ts';
import { Producer } from '../producer/producer.ts';
import type { AcquiredMessage } from '../share/share-message.ts';

export const maxJobBytes: number = 16 * 1024 * 1024;

/**
 * The options of every producer that writes jobs. Batches are small, because a worker receives the whole batch of each
 * job that it acquires. The size of a job is limited by the topic's max.message.bytes.
 */
export const jobProducerOptions: ProducerOptions = {
  batchBytes: 16 * 1024,
  maxRequestBytes: maxJobBytes,
  allowAutoTopicCreation: false,
};

export interface Destination {
  readonly topic: string;
  readonly headers: HeadersInput;
  readonly timestamp?: number | undefined;
}

const retryMs = 1000;
/** The errors that concern the record itself, so that writing it again cannot succeed. */
const recordErrors: ReadonlySet<string> = new Set(['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE', 'INVALID_RECORD']);

export class JobForwarder {
  readonly #cluster: Cluster;
  readonly #producer: Producer;
  readonly #onError: (error: unknown) => void;
  readonly #closed = new AbortController();

  constructor(cluster: Cluster, onError: (error: unknown) => void) {
    this.#cluster = cluster;
    this.#producer = new Producer(cluster, { ...jobProducerOptions, closeTimeoutMs: 0 });
    this.#onError = onError;
    setMaxListeners(0, this.#closed.signal);
  }

  /**
   * Writes the copy and accepts the original. Retries for as long as the job is locked, because releasing it would run
   * it again without a backoff. If the copy is invalid, rejects the original, which the broker then dead-letters.
   */
  async forward(message: AcquiredMessage, { topic, ...copy }: Destination): Promise<'written' | 'rejected' | 'lost'> {
    const { key, value } = message;
    while (message.isHeld) {
      try {
        await this.#producer.send(topic, { key, value, ...copy });
        void message.accept();
        return 'written';
      } catch (error) {
        if (this.#closed.signal.aborted) break;
        this.#onError(error);
        if (error instanceof KafkaError && recordErrors.has(error.code)) {
          void message.reject();
          return 'rejected';
        }
        await sleep(this.#cluster.world, retryMs, this.#closed.signal).catch(() => undefined);
      }
    }
    return 'lost';
  }

  /** Abandons the copies that are not written yet. Their originals are not accepted, so they are delivered again. */
  async close(): Promise<void> {
    this.#closed.abort();
    await this.#producer.close().catch(() => undefined);
  }
}
