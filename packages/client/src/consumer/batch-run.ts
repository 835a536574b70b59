/** Gives handlers many messages at a time: one batch of a partition after the other, several partitions at once. */
import type { Cluster } from '../cluster/cluster.ts';
import { callHandler } from '../telemetry/tracing.ts';
import type { ConsumerRuntime } from './consumer-runtime.ts';
import { batchOf, messagesOf, type MessageBatch } from './message-batch.ts';
import type { Message } from './message.ts';
import type { HandedOut, PartitionBuffer } from './partition-buffer.ts';
import { RunLoop } from './run-loop.ts';

export interface BatchRunOptions {
  /** How many partitions are handled at once; default 1. */
  readonly concurrency?: number | undefined;
  /** Default 500. A batch has what is there, and does not wait for more. */
  readonly maxMessages?: number | undefined;
  /** Ends the run when it aborts: handlers that have begun finish, and the run resolves. */
  readonly signal?: AbortSignal | undefined;
}

export type BatchHandler<M> = (batch: ConsumerBatch<M>) => unknown;

/** When the handler returns all of it counts as processed; when it throws, what it has finished before. */
export class ConsumerBatch<M> implements MessageBatch<M> {
  readonly topic: string;
  readonly partition: number;
  readonly messages: readonly M[];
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

  [Symbol.iterator](): Iterator<M> {
    return this.messages[Symbol.iterator]();
  }

  /** The partition is going to another member, or `seek` leads elsewhere: leave what is not begun. */
  get isStale(): boolean {
    return this.#handedOut.isStale;
  }

  /** The messages up to this offset are processed, whatever becomes of the others. */
  markProcessed(offset: number): void {
    this.#handedOut.finish(offset);
  }

  /** What is not finished when the handler returns comes again. */
  redeliverUnprocessed(): void {
    this.#isLeft = true;
  }

  /** @internal The handler has returned. */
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
