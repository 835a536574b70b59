/**
 * Reads topics, alone or as a member of a group. Three ways lead to the messages, one at a time:
 *
 *   await consumer.run(handler, { concurrency })          handlers, retries
 *   for await (const message of consumer)                 the next turn of the loop says that the last one is processed
 *   for await (const batch of consumer.batches())         the same with many messages of one partition
 *
 * Nothing is connected before the first message is wanted. An offset is committed when its message was processed. The
 * loops end when the consumer or its client is closed, throw when it cannot go on, and stop for no other reason.
 */
import type { Millis } from '@tidelog/core';
import type { Cluster } from '../cluster/cluster.ts';
import { sleep } from '../cluster/retry-deadline.ts';
import { KafkaError } from '../kafka-error.ts';
import type { Producer } from '../producer/producer.ts';
import type { Transaction } from '../producer/transaction.ts';
import type { OffsetToCommit } from '../producer/transactional-id.ts';
import { callHandler } from '../telemetry/tracing.ts';
import { BatchRun, type BatchHandler, type BatchRunOptions } from './batch-run.ts';
import { ConsumerRuntime, type CommitsBy } from './consumer-runtime.ts';
import type { Assignment } from './core/assignment.ts';
import { HandlerRun, type MessageHandler, type RunOptions } from './handler-run.ts';
import type { ConsumerHealth } from './health.ts';
import { batchOf, messagesOf, type MessageBatch } from './message-batch.ts';
import { MessageLoop } from './message-loop.ts';
import type { Message } from './message.ts';
import type { ConsumerOptions } from './options.ts';
import type { HandedOut } from './partition-buffer.ts';

export interface BatchOptions {
  /** Default 500. A batch has what is there, and does not wait for more. */
  readonly maxMessages?: number | undefined;
  /** Ends the loop when it aborts, after the batch that is in hand. */
  readonly signal?: AbortSignal | undefined;
}

export type TransformHandler<M> = (batch: MessageBatch<M>, transaction: Transaction) => unknown;

const retryMs = 100;
const batchMessages = 500;
/** A loop over messages takes so many from their partition at a time. */
const recordsAtOnce = 100;

export interface PartitionLag {
  readonly topic: string;
  readonly partition: number;
  /** Records that are not processed yet; undefined until the partition was asked. */
  readonly lag: number | undefined;
  /**
   * For how long no broker has said how many there are: under a second as a rule, more while the partition is paused,
   * its messages wait for their handler, or its broker is silent.
   */
  readonly ageMs: Millis;
  /** The offset of the first record that is not processed; undefined while nobody knows where to begin. */
  readonly processed: number | undefined;
  /** What the group has committed; -1 for nothing. */
  readonly committed: number;
  /** Where `commit()` would take the group: to `processed`, unless more was committed since the last seek. */
  readonly nextCommit: number | undefined;
}

export class Consumer<M extends Message<unknown, unknown> = Message> implements AsyncIterable<M>, AsyncDisposable {
  readonly #cluster: Cluster;
  readonly #intake: ConsumerRuntime;
  readonly #onClosed: () => void;
  #isRead = false;

  constructor(cluster: Cluster, options: ConsumerOptions, onClosed: () => void) {
    // Plain JavaScript may leave them out, or give one name alone.
    if (!Array.isArray(options.topics) || options.topics.length === 0) {
      throw new KafkaError(
        'INVALID_ARGUMENT',
        "Name the topics in a list: consumer({ group: 'audit', topics: ['orders'] })",
      );
    }
    this.#cluster = cluster;
    this.#intake = new ConsumerRuntime(cluster, options);
    this.#onClosed = onClosed;
  }

  /**
   * Calls the handler for every message. Resolves when the consumer is closed or the signal aborts; rejects when a
   * handler has failed for good or the consumer cannot go on. To stop from inside a handler abort the signal.
   */
  async run(handler: MessageHandler<M>, options: RunOptions = {}): Promise<void> {
    await this.#alone(() => new HandlerRun(this.#cluster, this.#intake, handler, options).run());
  }

  /** The same with many messages of one partition at a time. */
  async runBatches(handler: BatchHandler<M>, options: BatchRunOptions = {}): Promise<void> {
    await this.#alone(() => new BatchRun(this.#cluster, this.#intake, handler, options).run());
  }

  /** A message that the loop was left with, by `break` or an error, does not count as processed and comes again. */
  [Symbol.asyncIterator](): AsyncIterator<M, void, undefined> {
    const { onInvalid } = this.#intake;
    const isEnded = (): boolean => this.#intake.isEnded;
    return new MessageLoop<M>(this.#read({ maxMessages: recordsAtOnce }, 'processed'), { isEnded, onInvalid });
  }

  async *batches(options: BatchOptions = {}): AsyncGenerator<MessageBatch<M>, void, undefined> {
    for await (const open of this.#read(options, 'processed')) {
      const messages = (await messagesOf(open, this.#intake.onInvalid)) as M[];
      if (messages.length > 0) yield batchOf(open.feed, messages);
      open.finish();
    }
  }

  /** What is not finished when the next one is asked for, or the loop is left, comes again. */
  async *#read(options: BatchOptions, commits: CommitsBy): AsyncGenerator<HandedOut, void, undefined> {
    this.#take(commits);
    const stop = (): void => this.#intake.feeds.filled.wake();
    options.signal?.addEventListener('abort', stop, { once: true });
    try {
      for (let open = await this.#next(options); open !== undefined; open = await this.#next(options)) {
        try {
          yield open;
        } finally {
          open.abandon();
          this.#intake.feeds.rewind(open.feed);
        }
      }
    } finally {
      options.signal?.removeEventListener('abort', stop);
      this.#isRead = false;
    }
  }

  /**
   * Reads, processes and writes exactly once: what the handler writes and how far the group has read are committed
   * together, or not at all. A batch whose transaction was aborted comes again; a handler's own error ends it.
   *
   * @example await consumer.transform(producer, (batch, tx) => { for (const each of batch) tx.send(invoices, each); });
   */
  async transform(producer: Producer, handler: TransformHandler<M>, options: BatchOptions = {}): Promise<void> {
    const { groupId } = this.#intake;
    if (groupId === undefined) throw new KafkaError('INVALID_ARGUMENT', 'Only a consumer with a group can transform');
    for (;;) {
      // Who has to stop tries once more to leave nothing open, not for as long as the coordinator is away.
      const isLast = this.#intake.isEnded || options.signal?.aborted === true;
      try {
        // Ends what the process or the attempt before has left open, so that the group can say how far it is.
        await producer.transaction(() => undefined);
        for await (const open of this.#read(options, 'transaction')) {
          const batch = batchOf(open.feed, (await messagesOf(open, this.#intake.onInvalid)) as M[]);
          await this.#transform(producer, handler, { batch, open, groupId });
          open.finish();
        }
        return;
      } catch (error) {
        if (isLast || !passes(error)) throw error;
        this.#cluster.logger.warn(
          { err: error },
          'a transaction has failed; its messages come again unless they count',
        );
        await sleep(this.#cluster.world, retryMs);
      }
    }
  }

  async #transform(
    producer: Producer,
    handler: TransformHandler<M>,
    { batch, open, groupId }: { readonly batch: MessageBatch<M>; readonly open: HandedOut; readonly groupId: string },
  ): Promise<void> {
    const { topic, partition, messages } = batch;
    const { feed, end } = open;
    const { topicId } = feed;
    const commitAt = async (offset: number, transaction: Transaction): Promise<void> => {
      // Whoever has lost the partition may be a member again, whose word for it would count.
      if (!this.#intake.feeds.has(feed) || feed.topicId !== topicId) {
        const text = `${feed.name} went to another member, or was made anew, while it was processed`;
        throw new KafkaError('STALE_MEMBER_EPOCH', text);
      }
      const place = { topic, partition, offset, leaderEpoch: feed.positionEpoch };
      await transaction.commitOffsets(groupId, [place], this.#intake.place);
    };
    if (feed.isSought) {
      // The group follows a seek first: else its offset from before could be taken for the commit of this batch.
      await producer.transaction((transaction) => commitAt(open.from, transaction));
      feed.isSought = open.isStale;
    }
    let mayCount = false;
    try {
      await producer.transaction(async (transaction) => {
        if (messages.length > 0) await callHandler((input) => handler(input, transaction), batch, groupId);
        await commitAt(end, transaction);
        mayCount = true;
      });
    } catch (error) {
      // The commit may have succeeded: only the group's offset says whether these messages are still to come.
      if (mayCount && !feed.isSought) this.#intake.findAgain(feed);
      throw error;
    } finally {
      // Lost and given again while the offset was on its way, the partition may be read from the offset before it. The
      // group need not reject that commit: it may have counted this member as the owner all along (seed 25002263).
      const again = this.#intake.feeds.get(topic, partition) ?? feed;
      const isSameTopic = this.#cluster.metadata.image.topics.get(topic)?.topicId === topicId;
      const unprocessed = isSameTopic ? open.from : undefined;
      if (mayCount && again !== feed && !again.isSought) this.#intake.findAgain(again, unprocessed);
    }
    this.#intake.committed({ topic, partition, offset: end });
  }

  /**
   * Commits what is processed, or exactly these offsets, now. Rejects when the group does not take it, since the
   * partitions went to others.
   */
  commit(offsets?: readonly OffsetToCommit[]): Promise<void> {
    return this.#intake.commit(offsets);
  }

  /** Reads on from an offset; the partition must be one that this consumer has. */
  seek(topic: string, partition: number, offset: number): void {
    const feed = this.#intake.feeds.mine({ topic, partition, offset });
    feed.seek(offset);
    feed.isSought = true;
    this.#intake.feeds.onHungry();
  }

  /**
   * Hands out nothing of a topic, or of one partition, until `resume`: also when the partition goes to another member
   * meanwhile and comes back. The place in the group is kept.
   */
  pause(topic: string, partition?: number): void {
    this.#intake.feeds.setPaused(true, topic, partition);
  }

  resume(topic: string, partition?: number): void {
    this.#intake.feeds.setPaused(false, topic, partition);
  }

  /** The partitions that it has now. */
  get assignment(): Assignment {
    return this.#intake.feeds.assignment;
  }

  lag(): PartitionLag[] {
    const now = this.#cluster.world.clock.monotonic();
    return this.#intake.feeds.all.map((feed) => {
      const { topic, partition, lag, heardAt, committable: processed, committed, nextCommit } = feed;
      return { topic: topic.name, partition, lag, ageMs: now - heardAt, processed, committed, nextCommit };
    });
  }

  /** Whether it reads, or what keeps it from that while it goes on trying. */
  health(): ConsumerHealth {
    return this.#intake.health;
  }

  /**
   * Waits for the handlers (30 s at most), commits, and leaves the group. Who awaits it inside of a handler or a loop
   * waits for himself.
   */
  async close(): Promise<void> {
    await this.#intake.close();
    this.#onClosed();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** What is there of one partition; waits for the first message. Undefined when the consumer or the loop has ended. */
  async #next({ maxMessages = batchMessages, signal }: BatchOptions): Promise<HandedOut | undefined> {
    const { feeds } = this.#intake;
    for (;;) {
      if (this.#intake.failure !== undefined) throw this.#intake.failure;
      if (this.#intake.isEnded || signal?.aborted === true) return undefined;
      const open = feeds.take(maxMessages);
      if (open !== undefined || this.#intake.isDone) return open;
      await feeds.filled.wait();
    }
  }

  #take(commits: CommitsBy): void {
    if (this.#isRead)
      throw new KafkaError('INVALID_ARGUMENT', 'Somebody reads from this consumer already; make another one');
    this.#intake.commitsBy = commits;
    this.#intake.start();
    this.#isRead = true;
  }

  async #alone(read: () => Promise<void>): Promise<void> {
    this.#take('processed');
    try {
      await read();
    } finally {
      this.#isRead = false;
    }
  }
}

/** Whether the next transaction may succeed. */
function passes(error: unknown): boolean {
  if (!(error instanceof KafkaError) || error.fatal) return false;
  return error.abortable || error.retriable || error.code === 'COMMIT_UNKNOWN';
}
