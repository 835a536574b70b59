/** Moves a job to another topic of its queue. It writes the copy first, so a failure can duplicate but not lose it. */
import { setMaxListeners } from 'node:events';
import { sleep, type Millis } from '@tidelog/core';
import type { Cluster } from '../cluster/cluster.ts';
import { KafkaError } from '../kafka-error.ts';
import type { HeadersInput } from '../message-headers.ts';
import type { ProducerOptions } from '../producer/options.ts';
import { Producer } from '../producer/producer.ts';
import type { AcquiredMessage } from '../share/share-message.ts';
import { errorText } from './core/error-text.ts';
import { jobStateOf, nextHeaders } from './core/job-headers.ts';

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
  /** The error of the job's last failed attempt. */
  readonly reason?: string | undefined;
}

export interface JobForwarderOptions {
  readonly cluster: Cluster;
  readonly deadTopic: string;
  /** Awaits a write, and recreates its topic if that was deleted. */
  readonly awaitWrite: (topic: string, write: Promise<unknown>) => Promise<unknown>;
  readonly onError: (error: unknown) => void;
}

interface PendingCopy {
  readonly topic: string;
  readonly startedAt: Millis;
  /** The error of the last write. */
  failure?: string;
}

const retryMs = 1000;
/** A copy that takes longer than this is a health problem, even if its write has not failed yet. */
const overdueMs: Millis = 10_000;
/** The errors that concern the record itself, so that writing it again cannot succeed. */
const recordErrors: ReadonlySet<string> = new Set(['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE', 'INVALID_RECORD']);

export class JobForwarder {
  readonly #options: JobForwarderOptions;
  readonly #producer: Producer;
  readonly #pending = new Set<PendingCopy>();
  readonly #closed = new AbortController();

  constructor(options: JobForwarderOptions) {
    this.#options = options;
    this.#producer = new Producer(options.cluster, { ...jobProducerOptions, closeTimeoutMs: 0 });
    setMaxListeners(0, this.#closed.signal);
  }

  /**
   * Writes the copy and accepts the original. Retries for as long as the job is locked, because releasing it would run
   * it again without a backoff. If the destination rejects the copy itself, for example as too large, the job is dead.
   */
  async forward(message: AcquiredMessage, destination: Destination): Promise<'written' | 'rejected' | 'lost'> {
    const { cluster, awaitWrite, onError } = this.#options;
    const { topic, headers, timestamp } = destination;
    const { key, value } = message;
    const pending: PendingCopy = { topic, startedAt: cluster.world.clock.monotonic() };
    this.#pending.add(pending);
    try {
      while (message.isHeld) {
        try {
          await awaitWrite(topic, this.#producer.send(topic, { key, value, headers, timestamp }));
          void message.accept();
          return 'written';
        } catch (error) {
          if (this.#closed.signal.aborted) break;
          onError(error);
          if (error instanceof KafkaError && recordErrors.has(error.code))
            return await this.#deadLetter(message, destination, error);
          pending.failure = errorText(error);
          await sleep(cluster.world, retryMs, this.#closed.signal).catch(() => undefined);
        }
      }
      return 'lost';
    } finally {
      this.#pending.delete(pending);
    }
  }

  /** Describes the copies that are failing or overdue. Each of them occupies a slot of the worker. */
  problems(): string[] {
    const now = this.#options.cluster.world.clock.monotonic();
    return [...this.#pending]
      .filter(({ failure, startedAt }) => failure !== undefined || now - startedAt > overdueMs)
      .map(({ topic, failure = `not written within ${overdueMs} ms` }) => `Cannot move a job to ${topic}: ${failure}`);
  }

  /** Abandons the copies that are not written yet. Their originals are not accepted, so they are delivered again. */
  async close(): Promise<void> {
    this.#closed.abort();
    await this.#producer.close().catch(() => undefined);
  }

  /**
   * Dead-letters a job whose copy was rejected. If the dead-letter topic itself rejected the copy, rejects the message
   * so that the broker writes the dead letter. That is the last resort, because the broker's dead letter lacks the
   * job's error.
   */
  async #deadLetter(message: AcquiredMessage, failed: Destination, error: KafkaError): Promise<'rejected' | 'lost'> {
    const { deadTopic: topic } = this.#options;
    if (failed.topic === topic) {
      void message.reject();
      return 'rejected';
    }
    const reason = failed.reason === undefined ? error.message : `${failed.reason} (not retried: ${error.message})`;
    const headers = nextHeaders(message, jobStateOf(message).attempt, reason);
    return (await this.forward(message, { topic, headers })) === 'lost' ? 'lost' : 'rejected';
  }
}
