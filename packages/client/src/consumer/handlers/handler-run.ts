/** Implements `Consumer.run`: calls the handler concurrently while preserving order per partition or key. */
import { checkChoice, checkOptions } from '../../check-options.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { callHandler } from '../../telemetry/tracing.ts';
import type { ConsumerRuntime } from '../consumer-runtime.ts';
import { FailurePolicy } from './failure-policy.ts';
import type { HandlerContext } from './handler-calls.ts';
import { HeldRecords } from '../held-records.ts';
import type { Message } from '../message.ts';
import type { PartitionBuffer, RecordLease } from '../partition-buffer.ts';
import type { RecordDecoder } from '../record-decoder.ts';
import { commonRunOptionNames, RunLoop, type CommonRunOptions } from './run-loop.ts';

/** Options for `Consumer.run`. */
export interface RunOptions extends CommonRunOptions {
  /**
   * Which messages are processed in order: those of a partition, those with the same key in a partition, or none. With
   * `'key'`, messages without a key are unordered. Commits never pass the first unprocessed message.
   * @defaultValue `'partition'`
   */
  readonly orderBy?: 'partition' | 'key' | 'none' | undefined;
}

/** Processes one message. If it returns a promise, the message counts as processed when that resolves. */
export type MessageHandler<M> = (message: M, context: HandlerContext) => unknown;
type AnyMessage = Message<unknown, unknown>;

/** The maximum number of messages that may wait for an earlier message with the same key to finish. */
const maxWaiting = 1000;

export class HandlerRun {
  readonly #runtime: ConsumerRuntime;
  readonly #handler: MessageHandler<AnyMessage>;
  readonly #orderBy: NonNullable<RunOptions['orderBy']>;
  readonly #lanes = new Map<string, RecordLease[]>();
  /**
   * Identifies the per-key message queues (lanes, see `#laneOf`) that have no running handler, because their partition
   * is paused or the time slice is over. Their messages do not count toward `#waiting`, so that a paused partition
   * cannot block the others.
   */
  readonly #parked = new Set<string>();
  readonly #waiting: HeldRecords;
  readonly #loop: RunLoop;
  readonly #failures: FailurePolicy;
  readonly #decoder: RecordDecoder<RecordLease>;

  constructor(cluster: Cluster, runtime: ConsumerRuntime, handler: MessageHandler<never>, options: RunOptions) {
    checkOptions<RunOptions>('run', options, { ...commonRunOptionNames, orderBy: true });
    checkChoice('orderBy', options.orderBy, ['partition', 'key', 'none']);
    this.#runtime = runtime;
    this.#handler = handler as MessageHandler<AnyMessage>;
    this.#orderBy = options.orderBy ?? 'partition';
    this.#waiting = new HeldRecords(runtime.buffers.limits.maxBufferedBytes);
    this.#loop = new RunLoop(cluster.logger, runtime, options);
    this.#failures = new FailurePolicy(cluster, runtime, options);
    this.#decoder = runtime.createDecoder(() => this.#loop.mustEnd);
  }

  async run(): Promise<void> {
    try {
      await this.#loop.run(
        () => this.#startNext(),
        () => {
          this.#failures.cancelRetries();
          this.#dropWaiting();
        },
      );
    } finally {
      await this.#failures.close();
    }
  }

  readonly #isFree = (buffer: PartitionBuffer): boolean => {
    return this.#orderBy !== 'partition' || !this.#lanes.has(buffer.name);
  };

  /**
   * Starts the next message that does not have to wait for an earlier one of its partition or key. Returns false if
   * there is none.
   */
  #startNext(): boolean {
    if (this.#parked.size > 0 && this.#startParked()) return true;
    while (this.#waiting.count < maxWaiting && !this.#waiting.isFull) {
      const next = this.#runtime.buffers.take(1, this.#isFree);
      if (next === undefined) return false;
      const lane = this.#laneOf(next);
      const before = lane === undefined ? undefined : this.#lanes.get(lane);
      if (before === undefined) {
        this.#start(next, lane);
        return true;
      }
      before.push(next);
      this.#waiting.add(next);
    }
    return false;
  }

  #startParked(): boolean {
    for (const lane of this.#parked) {
      const waiting = this.#lanes.get(lane) ?? [];
      if (isPaused(waiting[0])) continue;
      this.#parked.delete(lane);
      for (const lease of waiting) this.#waiting.add(lease);
      if (this.#startWaiting(lane, waiting)) return true;
    }
    return false;
  }

  /**
   * Returns the message's lane, which identifies its partition or its key, depending on `orderBy`. Messages in the same
   * lane run one at a time. Returns undefined if the message is unordered.
   */
  #laneOf({ buffer, records }: RecordLease): string | undefined {
    if (this.#orderBy === 'partition') return buffer.name;
    const key = this.#orderBy === 'none' ? null : records[0].key;
    return key === null ? undefined : `${buffer.name} ${key.toString('latin1')}`;
  }

  #start(lease: RecordLease, lane: string | undefined): void {
    this.#loop.onStarted();
    if (lane !== undefined && !this.#lanes.has(lane)) this.#lanes.set(lane, []);
    void this.#handle(lease, lane);
  }

  async #handle(lease: RecordLease, lane: string | undefined): Promise<void> {
    try {
      await this.#attempt(lease);
      lease.markProcessed();
    } catch (error) {
      await this.#recover(lease, error).catch((failure: unknown) => this.#loop.fail(failure, lease));
    }
    lease.release();
    if (lane !== undefined) this.#continueLane(lane);
    this.#runtime.buffers.offer(lease.buffer);
    this.#loop.onEnded();
  }

  #attempt(lease: RecordLease): Promise<unknown> {
    const message = this.#decoder.decode(lease.source, lease.records[0], lease);
    if (!(message instanceof Promise)) return this.#call(lease, message);
    const deserialized = this.#runtime.handlers.begin(lease).invoke(() => message, undefined);
    return deserialized.then((value) => this.#call(lease, value as AnyMessage));
  }

  #call(lease: RecordLease, message: AnyMessage): Promise<unknown> {
    const { handlers, traceScope } = this.#runtime;
    return callHandler(handlers.begin(lease), this.#handler, message, traceScope);
  }

  async #recover(lease: RecordLease, error: unknown): Promise<void> {
    const failure = await this.#failures.retry(lease, error, () => this.#attempt(lease));
    if (failure !== undefined) await this.#failures.recover(lease, lease.records[0], failure);
    lease.markProcessed();
  }

  #continueLane(lane: string): void {
    const waiting = this.#lanes.get(lane) ?? [];
    if (waiting.length > 0 && this.#runtime.slice.isOver) this.#park(lane, waiting);
    else this.#startWaiting(lane, waiting);
  }

  /**
   * Starts the next message that is waiting for this partition or key. Drops any waiting messages that a rebalance or
   * seek has made stale.
   */
  #startWaiting(lane: string, waiting: RecordLease[]): boolean {
    for (let next = waiting[0]; next !== undefined; next = waiting[0]) {
      if (isPaused(next)) {
        this.#park(lane, waiting);
        return false;
      }
      waiting.shift();
      this.#waiting.remove(next);
      if (!next.isStale && !this.#loop.mustEnd) {
        this.#start(next, lane);
        return true;
      }
      next.release();
    }
    this.#lanes.delete(lane);
    return false;
  }

  #park(lane: string, waiting: readonly RecordLease[]): void {
    this.#parked.add(lane);
    for (const lease of waiting) this.#waiting.remove(lease);
  }

  #dropWaiting(): void {
    for (const waiting of this.#lanes.values()) for (const each of waiting.splice(0)) each.release();
  }
}

function isPaused(next: RecordLease | undefined): boolean {
  return next !== undefined && !next.buffer.isReadable && !next.isStale;
}
