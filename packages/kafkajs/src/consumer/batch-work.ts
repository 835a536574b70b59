/**
 * Gives the messages of a batch to the program's handler. One that throws is called again with the same messages after
 * a growing pause, while other partitions go on; after the last attempt the consumer crashes, as it is called.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConsumerBatch, Message } from '@tidelog/client';
import { KafkaJSError, KafkaJSNonRetriableError, KafkaJSNumberOfRetriesExceeded } from '../errors.ts';
import type { Logger } from '../logger.ts';
import type { Offsets } from '../producer/transaction.ts';
import { retryOf, type RetryOptions } from '../settings.ts';
import { kafkaBatch, type Batch } from './batch.ts';
import { kafkaMessage, type KafkaMessage } from './kafka-message.ts';

export interface EachMessagePayload {
  topic: string;
  partition: number;
  message: KafkaMessage;
  /** Needs not be called: heartbeats do not depend on handlers here. */
  heartbeat: () => Promise<void>;
  /** Pauses the partition; the result resumes it. */
  pause: () => () => void;
}

export interface EachBatchPayload {
  batch: Batch;
  resolveOffset: (offset: string) => void;
  heartbeat: () => Promise<void>;
  pause: () => () => void;
  commitOffsetsIfNecessary: (offsets?: Offsets) => Promise<void>;
  uncommittedOffsets: () => Offsets;
  isRunning: () => boolean;
  isStale: () => boolean;
}

export type EachBatchHandler = (payload: EachBatchPayload) => Promise<void>;
export type EachMessageHandler = (payload: EachMessagePayload) => Promise<void>;

/** The consumer around the batches. */
export interface BatchHost {
  readonly logger: Logger;
  readonly retry: RetryOptions | undefined;
  readonly eachMessage: EachMessageHandler | undefined;
  readonly eachBatch: EachBatchHandler | undefined;
  readonly eachBatchAutoResolve: boolean;
  /** Aborts when the consumer stops. */
  readonly stopping: AbortSignal;
  isPaused(topic: string, partition: number): boolean;
  pause(topic: string, partition: number): () => void;
  /** So many messages more are processed. */
  resolved(count: number): void;
  /** A handler has failed: what was processed before it is safe first. */
  failed(): void;
  commit(offsets?: Offsets): Promise<void>;
  uncommittedOffsets(): Offsets;
}

const neverMended: readonly string[] = ['RangeError', 'ReferenceError', 'SyntaxError', 'TypeError'];
const done = Promise.resolve();
const heartbeat = (): Promise<void> => done;

export class BatchWork {
  readonly #host: BatchHost;
  readonly #batch: ConsumerBatch<Message>;

  constructor(host: BatchHost, batch: ConsumerBatch<Message>) {
    this.#host = host;
    this.#batch = batch;
  }

  async run(): Promise<void> {
    const { eachMessage, eachBatch } = this.#host;
    if (eachMessage !== undefined) await this.#eachMessage(eachMessage);
    else if (eachBatch !== undefined) await this.#eachBatch(eachBatch);
    else this.#batch.redeliverUnprocessed();
  }

  /** What is not begun is left when the program has paused the partition, or it is read elsewhere. */
  get #mayGoOn(): boolean {
    const { topic, partition, isStale } = this.#batch;
    return !isStale && !this.#host.stopping.aborted && !this.#host.isPaused(topic, partition);
  }

  async #eachMessage(eachMessage: EachMessageHandler): Promise<void> {
    const { topic, partition, messages } = this.#batch;
    const pause = this.#pause;
    for (const one of messages) {
      if (!this.#mayGoOn) return this.#batch.redeliverUnprocessed();
      const handle = (): Promise<void> => {
        return eachMessage({ topic, partition, message: kafkaMessage(one), heartbeat, pause });
      };
      if (!(await this.#attempt(handle, one.offset))) return this.#batch.redeliverUnprocessed();
      this.#batch.markProcessed(one.offset);
      this.#host.resolved(1);
    }
  }

  async #eachBatch(eachBatch: EachBatchHandler): Promise<void> {
    const { messages, topic, partition } = this.#batch;
    let isTold = false;
    let next = 0;
    const resolveOffset = (offset: string): void => {
      const from = next;
      while (next < messages.length && (messages[next]?.offset ?? 0) <= Number(offset)) next++;
      this.#batch.markProcessed(Number(offset));
      this.#host.resolved(next - from);
    };
    const told = (mustStop: boolean): boolean => {
      isTold ||= mustStop;
      return mustStop;
    };
    const handle = async (): Promise<void> => {
      const rest = next === 0 ? messages : messages.slice(next);
      if (rest.length === 0) return;
      await eachBatch({
        batch: kafkaBatch({ topic, partition, messages: rest, lag: this.#batch.lag }),
        resolveOffset,
        heartbeat,
        pause: this.#pause,
        commitOffsetsIfNecessary: (offsets) => this.#host.commit(offsets),
        uncommittedOffsets: () => this.#host.uncommittedOffsets(),
        isRunning: () => !told(this.#host.stopping.aborted),
        isStale: () => told(this.#batch.isStale),
      });
    };
    const isDone = await this.#attempt(handle, messages[0]?.offset ?? -1);
    // Who was told to stop has processed what it has resolved, and nothing else.
    if (!isDone || isTold || !this.#host.eachBatchAutoResolve) this.#batch.redeliverUnprocessed();
    else this.#host.resolved(messages.length - next);
  }

  readonly #pause = (): (() => void) => this.#host.pause(this.#batch.topic, this.#batch.partition);

  /** False when the messages are to come again later. Rejects after the last attempt. */
  async #attempt(handle: () => Promise<void>, offset: number): Promise<boolean> {
    const { retries, initialRetryTime, multiplier, maxRetryTime } = retryOf(this.#host.retry);
    let retryTime = initialRetryTime;
    for (let retryCount = 0; ; retryCount++) {
      try {
        await handle();
        return true;
      } catch (thrown) {
        const error = thrown instanceof Error ? thrown : new Error(String(thrown));
        this.#report(error, offset);
        this.#host.failed();
        if (!this.#mayGoOn) return false;
        if (neverMended.includes(error.name) || (error as Partial<KafkaJSError>).retriable === false) {
          throw new KafkaJSNonRetriableError(error, { cause: error });
        }
        if (retryCount >= retries) throw new KafkaJSNumberOfRetriesExceeded(error, { retryCount, retryTime });
        await sleep(retryTime, undefined, { signal: this.#host.stopping }).catch(() => undefined);
        if (!this.#mayGoOn) return false;
        retryTime = Math.min(retryTime * multiplier, maxRetryTime);
      }
    }
  }

  #report(error: Error, offset: number): void {
    if (error instanceof KafkaJSError) return;
    const { topic, partition } = this.#batch;
    const name = this.#host.eachMessage === undefined ? 'eachBatch' : 'eachMessage';
    const place = { topic, partition, offset: String(offset) };
    this.#host.logger.error(`Error when calling ${name}`, { ...place, stack: error.stack, error });
  }
}
