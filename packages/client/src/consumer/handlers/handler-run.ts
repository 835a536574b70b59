/** Implements `Consumer.run`: calls the handler concurrently while preserving order per partition or key. */
import { backoffMs, must, type Millis } from '@tidelog/base';
import type { BatchRecord } from '@tidelog/protocol';
import { checkChoice, checkOptions } from '../../check-options.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { unresponsiveAfterMs } from '../../problem-list.ts';
import { callHandler } from '../../telemetry/tracing.ts';
import type { ConsumerRuntime } from '../consumer-runtime.ts';
import { defaultBackoff, FailurePolicy } from './failure-policy.ts';
import type { HandlerCall, HandlerContext } from './handler-calls.ts';
import { maxReportedHandlers } from '../health.ts';
import { KeyLanes, type Lane } from './key-lanes.ts';
import type { Message } from '../message.ts';
import type { PartitionBuffer, RecordLease } from '../partition-buffer.ts';
import { ReadAhead } from './read-ahead.ts';
import type { RecordDecoder } from '../record-decoder.ts';
import { commonRunOptionNames, RunLoop, type CommonRunOptions } from './run-loop.ts';

/** Options for `Consumer.run`. */
export interface RunOptions extends CommonRunOptions {
  /**
   * Which messages are processed in order: those of a partition, those with the same key in a partition, or none. With
   * `'key'`, messages without a key are unordered.
   *
   * The committed offset never passes the first unprocessed message. The commit also stores which later messages have
   * finished, so that a restart or rebalance does not repeat them (see the consumer's `storeFinishedRanges`). A
   * partition stops reading ahead, and `health()` reports it, once 2,000 to 12,000 of its messages are unfinished or
   * the waiting ones fill `maxBufferedBytes`.
   * @defaultValue `'partition'`
   */
  readonly orderBy?: 'partition' | 'key' | 'none' | undefined;
}

/** Processes one message. If it returns a promise, the message counts as processed when that resolves. */
export type MessageHandler<M> = (message: M, context: HandlerContext) => unknown;
type AnyMessage = Message<unknown, unknown>;

export class HandlerRun {
  readonly #cluster: Cluster;
  readonly #runtime: ConsumerRuntime;
  readonly #handler: MessageHandler<AnyMessage>;
  readonly #orderBy: NonNullable<RunOptions['orderBy']>;
  /** With order by partition, the names of the partitions that have a message in progress. */
  readonly #busy = new Set<string>();
  readonly #lanes = new KeyLanes((lease) => this.#release(lease));
  /** Undefined with order by partition. */
  readonly #readAhead: ReadAhead | undefined;
  readonly #loop: RunLoop;
  readonly #failures: FailurePolicy;
  readonly #decoder: RecordDecoder<RecordLease>;
  /** The calls that apply the processing timeout to asynchronous deserializers. */
  readonly #deserializing = new Map<RecordLease, HandlerCall>();
  #isLaneNext = false;

  constructor(cluster: Cluster, runtime: ConsumerRuntime, handler: MessageHandler<never>, options: RunOptions) {
    checkOptions<RunOptions>('run', options, { ...commonRunOptionNames, orderBy: true });
    checkChoice('orderBy', options.orderBy, ['partition', 'key', 'none']);
    this.#cluster = cluster;
    this.#runtime = runtime;
    this.#handler = handler as MessageHandler<AnyMessage>;
    this.#orderBy = options.orderBy ?? 'partition';
    const now = (): Millis => cluster.world.clock.monotonic();
    this.#readAhead = this.#orderBy === 'partition' ? undefined : new ReadAhead(runtime.buffers, now);
    this.#loop = new RunLoop(cluster, runtime, options);
    this.#failures = new FailurePolicy(cluster, runtime, this.#loop, options);
    this.#decoder = runtime.createDecoder(() => this.#loop.mustEnd, this.#backOffDeserializer);
  }

  async run(): Promise<void> {
    const runtime = this.#runtime;
    runtime.isReadingAhead = this.#readAhead !== undefined;
    runtime.dependsOnKeyOrder ||= this.#orderBy === 'key';
    runtime.problems.set(this, (now) => this.#problems(now));
    try {
      await this.#loop.run(
        () => this.#startNext(),
        () => this.#lanes.dropWaiting(),
      );
    } finally {
      runtime.isReadingAhead = false;
      runtime.problems.delete(this);
      await this.#failures.close();
    }
  }

  /** `AssignedPartitions` calls it only for a partition that is not paused, and always after a resumption. */
  readonly #isFree = (buffer: PartitionBuffer): boolean => {
    if (this.#readAhead === undefined) return !this.#busy.has(buffer.name);
    this.#lanes.onReadable(buffer);
    return this.#readAhead.admits(buffer);
  };

  /** Waiting and new messages take turns, so that the backlog of a few keys cannot occupy every handler. */
  #startNext(): boolean {
    if (this.#orderBy !== 'key') return this.#takeNew();
    this.#isLaneNext = !this.#isLaneNext;
    return (this.#isLaneNext && this.#startWaiting()) || this.#takeNew() || this.#startWaiting();
  }

  #startWaiting(): boolean {
    const lane = this.#lanes.takeReady();
    if (lane !== undefined) void this.#handle(must(lane.running), lane);
    return lane !== undefined;
  }

  /** Starts the next fetched message, or lets it wait for its key. Returns false if there is none. */
  #takeNew(): boolean {
    const lease = this.#runtime.buffers.take(1, this.#isFree);
    if (lease === undefined) return false;
    const { memory, keyAt, keyLength } = lease.records[0];
    const hasLane = this.#orderBy === 'key' && keyLength >= 0;
    const lane = hasLane ? this.#lanes.add(lease, memory.toString('latin1', keyAt, keyAt + keyLength)) : undefined;
    if (this.#orderBy === 'partition') this.#busy.add(lease.buffer.name);
    if (lane === undefined || lane.running === lease) void this.#handle(lease, lane);
    else this.#readAhead?.hold(lease);
    return true;
  }

  async #handle(lease: RecordLease, lane: Lane | undefined): Promise<void> {
    this.#loop.onStarted();
    try {
      await this.#attempt(lease, 1);
      lease.markProcessed();
    } catch (error) {
      await this.#recover(lease, error).catch((failure: unknown) => this.#loop.fail(failure, lease));
    }
    if (lane !== undefined) this.#lanes.onEnded(lane);
    this.#release(lease);
    this.#loop.onEnded();
  }

  #attempt(lease: RecordLease, attempt: number): Promise<unknown> {
    const message = this.#decoder.decode(lease.source, lease.records[0], lease);
    if (!(message instanceof Promise)) return this.#call(lease, message, attempt);
    return this.#awaitDeserializer(lease, message).then((value) => this.#call(lease, value, attempt));
  }

  async #awaitDeserializer(lease: RecordLease, message: Promise<AnyMessage>): Promise<AnyMessage> {
    this.#deserializing.set(lease, this.#runtime.handlers.begin(lease));
    try {
      return await message;
    } finally {
      this.#deserializing.get(lease)?.end();
      this.#deserializing.delete(lease);
    }
  }

  /** Like a handler's backoff, a deserializer's takes no slot and has no processing timeout. */
  readonly #backOffDeserializer = async (lease: RecordLease, failures: number): Promise<BatchRecord> => {
    const { backoff, world } = this.#cluster;
    // With read-ahead, thousands of keys can be retrying.
    const delayMs = backoffMs(failures, this.#readAhead === undefined ? backoff : defaultBackoff, world.random);
    this.#readAhead?.hold(lease);
    this.#deserializing.get(lease)?.end();
    if (await this.#loop.backOff(lease, delayMs)) this.#deserializing.set(lease, this.#runtime.handlers.begin(lease));
    return lease.records[0];
  };

  #call(lease: RecordLease, message: AnyMessage, attempt: number): Promise<unknown> {
    const { handlers, traceScope } = this.#runtime;
    return callHandler(handlers.begin(lease, attempt), this.#handler, message, traceScope);
  }

  async #recover(lease: RecordLease, error: unknown): Promise<void> {
    this.#readAhead?.hold(lease);
    const retry = (attempt: number): Promise<unknown> => this.#attempt(lease, attempt);
    const failure = await this.#failures.retry(lease, { error, attempts: 1 }, retry);
    if (failure !== undefined)
      await this.#failures.recover(lease, lease.records[0], failure, (write) => this.#loop.withoutSlot(write));
    lease.markProcessed();
  }

  #release(lease: RecordLease): void {
    lease.release();
    if (this.#readAhead === undefined) this.#busy.delete(lease.buffer.name);
    else this.#readAhead.onEnded(lease);
    this.#runtime.buffers.offer(lease.buffer);
  }

  /** A key that is merely busy also reaches the limit, but its partition then advances with each of its messages. */
  #problems(now: Millis): string[] {
    const stopped = this.#readAhead?.stopped.slice(0, maxReportedHandlers) ?? [];
    return stopped.flatMap(([buffer, since]) => {
      const offset = this.#lanes.firstOfLongest(buffer)?.from ?? buffer.committable ?? -1;
      if (now - since <= unresponsiveAfterMs && !this.#failures.isRetrying(buffer, offset)) return [];
      const state = `Reading ${buffer.name} has stopped at its read-ahead limit`;
      return `${state}, until the message at offset ${offset} finishes`;
    });
  }
}
