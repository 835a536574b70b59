/**
 * Implements `Consumer.runBatches`. Each partition's batches are processed one at a time, and several partitions can be
 * processed concurrently.
 */
import { must } from '@tidelog/base';
import type { BatchRecord } from '@tidelog/protocol';
import { checkOptions } from '../../check-options.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { callHandler } from '../../telemetry/tracing.ts';
import { BatchCollector, batchOptionNames, type BatchOptions } from './batch-collector.ts';
import { heapBytesOf } from '../batch-queue.ts';
import type { ConsumerRuntime } from '../consumer-runtime.ts';
import { FailurePolicy, type Failure } from './failure-policy.ts';
import type { HandlerCall } from './handler-calls.ts';
import { messagesOf, ReceivedBatch, type MessageBatch } from '../message-batch.ts';
import type { Message } from '../message.ts';
import type { RecordLease, PartitionBuffer } from '../partition-buffer.ts';
import type { RecordDecoder } from '../record-decoder.ts';
import { commonRunOptionNames, RunLoop, type CommonRunOptions } from './run-loop.ts';

/** Options for `Consumer.runBatches`. */
export interface BatchRunOptions extends CommonRunOptions, BatchOptions {}

/** Processes one batch. If it returns a promise, the consumer awaits it before the partition's next batch. */
export type BatchHandler<M> = (batch: M extends unknown ? ConsumerBatch<M> : never) => unknown;

/**
 * The batch passed to a `Consumer.runBatches` handler. If the handler returns, the whole batch counts as processed. If
 * it throws, only the messages covered by {@link markProcessed} do.
 */
export interface ConsumerBatch<M> extends MessageBatch<M> {
  /** The partition's end offset as of the last fetch. With read_committed, this is the last stable offset. */
  readonly endOffset: number;
  /** @internal The partition's high watermark as of the last fetch. */
  readonly highWatermark: number;
  /** True if the partition was revoked or a seek moved its position. The handler should skip the remaining messages. */
  readonly isStale: boolean;
  /**
   * Marks all messages up to and including `offset` as processed, even if the handler later throws, and restarts
   * `processingTimeoutMs`.
   */
  markProcessed(offset: number): void;
  /** Makes the consumer redeliver the messages not covered by {@link markProcessed} when the handler returns. */
  redeliverUnprocessed(): void;
}

type AnyMessage = Message<unknown, unknown>;

/**
 * Once the failed batches hold this many bytes, their backoffs count toward `concurrency`. An outage would otherwise
 * keep a decoded batch of every partition in memory.
 */
const maxFailedBytes = 64 * 1024 * 1024;

/** Without a failure, messages are unprocessed only if the handler has asked for their redelivery. */
interface Outcome {
  readonly isProcessed: boolean;
  readonly failure?: Failure | undefined;
}

class HandledBatch extends ReceivedBatch<AnyMessage> implements ConsumerBatch<AnyMessage> {
  readonly endOffset: number;
  readonly highWatermark: number;
  readonly #call: HandlerCall;
  readonly #lease: RecordLease;
  readonly #lastOffset: number;
  #redelivers = false;

  constructor(call: HandlerCall, lease: RecordLease, messages: readonly AnyMessage[]) {
    // The handler may sort or drain its array. Retries and dead-lettering need the original.
    super(call, lease, [...messages]);
    this.endOffset = Math.max(lease.end, lease.buffer.fetch.endOffset ?? 0);
    this.highWatermark = Math.max(this.endOffset, lease.buffer.fetch.highWatermark);
    this.#call = call;
    this.#lease = lease;
    this.#lastOffset = messages.at(-1)?.offset ?? -1;
  }

  get isStale(): boolean {
    return this.#lease.isStale;
  }

  get redelivers(): boolean {
    return this.#redelivers;
  }

  markProcessed(offset: number): void {
    this.#call.onProgress();
    this.#lease.markProcessed(Math.min(offset, this.#lastOffset));
  }

  redeliverUnprocessed(): void {
    this.#redelivers = true;
  }
}

export class BatchRun {
  readonly #runtime: ConsumerRuntime;
  readonly #handler: BatchHandler<AnyMessage>;
  readonly #collector: BatchCollector;
  readonly #loop: RunLoop;
  readonly #failures: FailurePolicy;
  readonly #decoder: RecordDecoder<RecordLease>;
  readonly #concurrency: number;
  #failedBytes = 0;
  readonly #busy = new Set<PartitionBuffer>();

  constructor(cluster: Cluster, runtime: ConsumerRuntime, handler: BatchHandler<never>, options: BatchRunOptions) {
    checkOptions<BatchRunOptions>('runBatches', options, { ...commonRunOptionNames, ...batchOptionNames });
    this.#runtime = runtime;
    this.#handler = handler as BatchHandler<unknown>;
    this.#collector = new BatchCollector(cluster.world, runtime, options);
    this.#loop = new RunLoop(cluster, runtime, options);
    this.#concurrency = options.concurrency ?? 1;
    this.#failures = new FailurePolicy(cluster, runtime, this.#loop, options);
    this.#decoder = runtime.createDecoder(() => this.#loop.mustEnd);
  }

  async run(): Promise<void> {
    try {
      await this.#loop.run(() => this.#startNext());
    } finally {
      this.#collector.stop();
      await this.#failures.close();
    }
  }

  #startNext(): boolean {
    if (this.#failedBytes >= maxFailedBytes && this.#busy.size >= this.#concurrency) return false;
    const lease = this.#collector.take((buffer) => !this.#busy.has(buffer));
    if (lease === undefined) return false;
    this.#busy.add(lease.buffer);
    this.#loop.onStarted();
    void this.#handle(lease);
    return true;
  }

  async #handle(lease: RecordLease): Promise<void> {
    const { buffer } = lease;
    try {
      if (await this.#process(lease)) lease.markProcessed();
    } catch (error) {
      this.#loop.fail(error, lease);
    }
    lease.release();
    this.#runtime.buffers.rewind(buffer);
    this.#busy.delete(buffer);
    this.#loop.onEnded();
  }

  /** Returns true if all records of the lease are processed. Rejects if one of them failed permanently. */
  async #process(lease: RecordLease): Promise<boolean> {
    const { slice } = this.#runtime;
    const messages = await this.#deserialize(lease);
    while (slice.isOver) await slice.next();
    if (!this.#canContinue(lease)) return false;
    let failedBytes = 0;
    try {
      return await this.#call(lease, messages, 1);
    } catch (error) {
      failedBytes = lease.records.reduce((sum, record) => sum + heapBytesOf(record), 0);
      this.#failedBytes += failedBytes;
      const unprocessed = (): AnyMessage[] => messages.filter(({ offset }) => offset >= lease.from);
      const { isProcessed, failure } = await this.#retry(lease, { error, attempts: 1 }, unprocessed);
      if (failure === undefined) return isProcessed;
      if (!this.#failures.recovers) throw failure.error;
      return await this.#isolate(lease, unprocessed(), failure);
    } finally {
      this.#failedBytes -= failedBytes;
    }
  }

  async #retry(lease: RecordLease, first: Failure, messages: () => readonly AnyMessage[]): Promise<Outcome> {
    let isProcessed = false;
    const failure = await this.#failures.retry(lease, first, async (attempt) => {
      isProcessed = await this.#call(lease, messages(), attempt);
    });
    return { isProcessed, failure };
  }

  async #deserialize(lease: RecordLease): Promise<AnyMessage[]> {
    const { handlers, slice } = this.#runtime;
    const call = handlers.begin(lease);
    const onInvalid = async (error: unknown, record: BatchRecord): Promise<void> => {
      await this.#failures.recover(lease, record, { error, attempts: 1 });
      call.onProgress();
    };
    const delivery = { lease, call, decoder: this.#decoder };
    return (await call.invoke(() => messagesOf(delivery, slice, onInvalid), undefined)) as AnyMessage[];
  }

  /** Calls the handler. Returns false if it asked for its unprocessed messages to be redelivered. */
  async #call(lease: RecordLease, messages: readonly AnyMessage[], attempt: number): Promise<boolean> {
    if (messages.length === 0) return true;
    const call = this.#runtime.handlers.begin(lease, attempt);
    const batch = new HandledBatch(call, lease, messages);
    await callHandler(call, (input) => this.#handler(input), batch, this.#runtime.traceScope);
    return !batch.redelivers;
  }

  /** Passes each message of a failed batch to the handler on its own, so that only the failing ones are set aside. */
  async #isolate(lease: RecordLease, messages: readonly AnyMessage[], batchFailure: Failure): Promise<boolean> {
    const { slice } = this.#runtime;
    const records = new Map(lease.records.map((record) => [record.offset, record]));
    for (const message of messages) {
      if (slice.isOver) await slice.next();
      if (!this.#canContinue(lease)) return false;
      const { isProcessed, failure } =
        messages.length === 1
          ? { isProcessed: false, failure: batchFailure }
          : await this.#callAlone(lease, message, batchFailure.attempts + 1);
      if (failure === undefined && !isProcessed) return false;
      if (failure !== undefined) await this.#failures.recover(lease, must(records.get(message.offset)), failure);
      lease.markProcessed(message.offset);
    }
    return true;
  }

  /** The message keeps its remaining attempts, because another one's error may have ended those of the batch. */
  async #callAlone(lease: RecordLease, message: AnyMessage, attempt: number): Promise<Outcome> {
    try {
      return { isProcessed: await this.#call(lease, [message], attempt) };
    } catch (error) {
      return await this.#retry(lease, { error, attempts: attempt }, () => [message]);
    }
  }

  #canContinue(lease: RecordLease): boolean {
    return !lease.isStale && lease.buffer.isReadable && !this.#loop.mustEnd;
  }
}
