/** Implements `Consumer.runBatches`: one batch at a time per partition, several partitions concurrently. */
import type { Cluster } from '../cluster/cluster.ts';
import { callHandler } from '../telemetry/tracing.ts';
import type { ConsumerRuntime } from './consumer-runtime.ts';
import { batchOf, messagesOf, type MessageBatch } from './message-batch.ts';
import type { Message } from './message.ts';
import type { HandedOut, PartitionBuffer } from './partition-buffer.ts';
import { RunLoop } from './run-loop.ts';

/** Options for `Consumer.runBatches`. */
export interface BatchRunOptions {
  /**
   * The maximum number of partitions processed concurrently.
   * @defaultValue 1
   */
  readonly concurrency?: number | undefined;
  /**
   * The maximum number of messages in a batch. The consumer does not wait for a batch to fill.
   * @defaultValue 500
   */
  readonly maxMessages?: number | undefined;
  /** Stops the run. Running handlers finish, and the returned promise then resolves. */
  readonly signal?: AbortSignal | undefined;
}

/** Processes one batch. If it returns a promise, the consumer awaits it before the partition's next batch. */
export type BatchHandler<M> = (batch: ConsumerBatch<M>) => unknown;

/**
 * The batch passed to a `Consumer.runBatches` handler. If the handler returns, the whole batch counts as processed. If
 * it throws, only the messages covered by {@link markProcessed} do.
 */
export class ConsumerBatch<M> implements MessageBatch<M> {
  /** The topic name. */
  readonly topic: string;
  /** The partition number. */
  readonly partition: number;
  /** The messages in offset order. */
  readonly messages: readonly M[];
  /** The consumer lag after this batch: how many records follow its last message, as of the last fetch. */
  readonly lag: number;
  readonly #handedOut: HandedOut;
  #isLeft = false;

  /** @internal */
  constructor({ topic, partition, messages, lag }: MessageBatch<M>, handedOut: HandedOut) {
    this.topic = topic;
    this.partition = partition;
    this.messages = messages;
    this.lag = lag;
    this.#handedOut = handedOut;
  }

  /** Iterates over {@link messages}. */
  [Symbol.iterator](): Iterator<M> {
    return this.messages[Symbol.iterator]();
  }

  /** True if the partition was revoked or a seek moved its position. The handler should skip the remaining messages. */
  get isStale(): boolean {
    return this.#handedOut.isStale;
  }

  /** Marks all messages up to and including `offset` as processed, even if the handler later throws. */
  markProcessed(offset: number): void {
    this.#handedOut.finish(offset);
  }

  /** Makes the consumer redeliver the messages not covered by {@link markProcessed} when the handler returns. */
  redeliverUnprocessed(): void {
    this.#isLeft = true;
  }

  /** @internal Called after the handler returns. */
  end(): void {
    if (this.#isLeft) this.#handedOut.abandon();
    else this.#handedOut.finish();
  }
}

export class BatchRun {
  readonly #intake: ConsumerRuntime;
  readonly #handler: BatchHandler<Message<unknown, unknown>>;
  readonly #maxMessages: number;
  readonly #loop: RunLoop;
  readonly #busy = new Set<PartitionBuffer>();

  constructor({ logger }: Cluster, intake: ConsumerRuntime, handler: BatchHandler<never>, options: BatchRunOptions) {
    const { concurrency = 1, maxMessages = 500, signal } = options;
    this.#intake = intake;
    this.#handler = handler as BatchHandler<unknown>;
    this.#maxMessages = maxMessages;
    this.#loop = new RunLoop({ logger, intake, concurrency, signal });
  }

  run(): Promise<void> {
    return this.#loop.run(() => this.#startNext());
  }

  #startNext(): boolean {
    const handedOut = this.#intake.feeds.take(this.#maxMessages, (feed) => !this.#busy.has(feed));
    if (handedOut === undefined) return false;
    this.#busy.add(handedOut.feed);
    this.#loop.begun();
    void this.#handle(handedOut);
    return true;
  }

  async #handle(handedOut: HandedOut): Promise<void> {
    const { feed } = handedOut;
    try {
      const batch = new ConsumerBatch(batchOf(feed, await messagesOf(handedOut, this.#intake.onInvalid)), handedOut);
      if (batch.messages.length > 0) await callHandler(this.#handler, batch, this.#intake.groupId);
      batch.end();
    } catch (error) {
      this.#loop.fail(error, handedOut);
      handedOut.abandon();
    }
    this.#intake.feeds.rewind(feed);
    this.#busy.delete(feed);
    this.#loop.ended();
  }
}
