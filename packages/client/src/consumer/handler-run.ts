/**
 * Implements `Consumer.run`: calls the handler concurrently while preserving order per partition or key, with retries
 * and a dead-letter topic.
 */
import type { Millis } from '@tidelog/core';
import type { Cluster } from '../cluster/cluster.ts';
import { backoffMs } from '../cluster/core/backoff.ts';
import { sleep } from '../cluster/retry-deadline.ts';
import { callHandler } from '../telemetry/tracing.ts';
import type { ConsumerRuntime } from './consumer-runtime.ts';
import { DeadLetters, type FailedMessage } from './dead-letters.ts';
import { bytesOf, messageOf } from './message.ts';
import type { RecordLease } from './partition-buffer.ts';
import { RunLoop } from './run-loop.ts';

/** Options for `Consumer.run`. */
export interface RunOptions {
  /**
   * The maximum number of messages processed concurrently.
   * @defaultValue 1
   */
  readonly concurrency?: number | undefined;
  /**
   * Which messages are processed in order: those of a partition, those with the same key in a partition, or none. With
   * `'key'`, messages without a key are unordered. Commits never pass the first unprocessed message.
   * @defaultValue `'partition'`
   */
  readonly orderBy?: 'partition' | 'key' | 'none' | undefined;
  /**
   * How many times to retry a message after its handler or an asynchronous deserializer fails. The backoff grows from
   * 100 ms to 10 s.
   * @defaultValue 0
   */
  readonly retry?: number | undefined;
  /** Stops the run. Running handlers finish, and the returned promise then resolves. */
  readonly signal?: AbortSignal | undefined;
  /**
   * The dead-letter topic for messages that exhaust their retries or cannot be deserialized. The consumer writes the
   * original bytes with the headers `dead-letter-topic`, `-partition`, `-offset`, `-attempts` and `-error`. The message
   * then counts as processed.
   */
  readonly deadLetter?: string | undefined;
  /**
   * Called for a message that exhausts its retries or cannot be deserialized, before it is written to `deadLetter`. If
   * the callback succeeds, the message counts as processed. If neither option is set, `run` rejects with the error and
   * the message stays unprocessed.
   */
  readonly onFailed?: ((error: unknown, failed: FailedMessage) => void | Promise<void>) | undefined;
}

/** Processes one message. If it returns a promise, the message counts as processed when that resolves. */
export type MessageHandler<M> = (message: M) => unknown;
type AnyHandler = MessageHandler<never>;

const backoff = { baseMs: 100, maxMs: 10_000 };
/**
 * The maximum number of messages that may wait for an earlier message with the same key to finish. The limit bounds
 * memory use.
 */
const maxWaiting = 1000;

export class HandlerRun {
  readonly #cluster: Cluster;
  readonly #runtime: ConsumerRuntime;
  readonly #handler: AnyHandler;
  readonly #options: RunOptions;
  readonly #lanes = new Map<string, RecordLease[]>();
  /**
   * Identifies the per-key message queues (lanes, see `#laneOf`) that belong to paused partitions. Their messages do
   * not count toward `maxWaiting`, so that a paused partition cannot block the others.
   */
  readonly #paused = new Set<string>();
  readonly #loop: RunLoop;
  readonly #deadLetters: DeadLetters | undefined;
  /** Aborted when the run ends, which cancels retry backoffs. */
  readonly #ending = new AbortController();
  #waiting = 0;

  constructor(cluster: Cluster, runtime: ConsumerRuntime, handler: AnyHandler, options: RunOptions) {
    this.#cluster = cluster;
    this.#runtime = runtime;
    this.#handler = handler;
    this.#options = options;
    const { deadLetter, concurrency = 1, signal } = options;
    this.#loop = new RunLoop({ logger: cluster.logger, runtime, concurrency, signal });
    this.#deadLetters = deadLetter === undefined ? undefined : new DeadLetters(cluster, deadLetter);
  }

  async run(): Promise<void> {
    try {
      await this.#loop.run(
        () => this.#startNext(),
        () => {
          this.#ending.abort();
          this.#dropWaiting();
        },
      );
    } finally {
      await this.#deadLetters?.close();
    }
  }

  /**
   * Starts the next message that does not have to wait for an earlier one of its partition or key. Returns false if
   * there is none.
   */
  #startNext(): boolean {
    if (this.#startResumed()) return true;
    const { orderBy = 'partition' } = this.#options;
    const isFree = (buffer: RecordLease['buffer']): boolean => orderBy !== 'partition' || !this.#lanes.has(buffer.name);
    while (this.#waiting < maxWaiting) {
      const next = this.#runtime.buffers.take(1, isFree);
      if (next === undefined) return false;
      const lane = this.#laneOf(next, orderBy);
      const before = lane === undefined ? undefined : this.#lanes.get(lane);
      if (before === undefined) {
        this.#start(next, lane);
        return true;
      }
      before.push(next);
      this.#waiting++;
    }
    return false;
  }

  #startResumed(): boolean {
    for (const lane of this.#paused) {
      const waiting = this.#lanes.get(lane) ?? [];
      if (isHeld(waiting[0])) continue;
      this.#paused.delete(lane);
      this.#waiting += waiting.length;
      if (this.#startWaiting(lane)) return true;
    }
    return false;
  }

  /**
   * Returns the message's lane, which identifies its partition or its key, depending on `orderBy`. Messages in the same
   * lane run one at a time. Returns undefined if the message is unordered.
   */
  #laneOf({ buffer, records: [record] }: RecordLease, orderBy: 'partition' | 'key' | 'none'): string | undefined {
    if (orderBy === 'partition') return buffer.name;
    const { key } = record;
    return orderBy === 'none' || key === null ? undefined : `${buffer.name} ${key.toString('latin1')}`;
  }

  #start(lease: RecordLease, lane: string | undefined): void {
    this.#loop.onStarted();
    if (lane !== undefined && !this.#lanes.has(lane)) this.#lanes.set(lane, []);
    void this.#finish(lease, lane);
  }

  async #finish(lease: RecordLease, lane: string | undefined): Promise<void> {
    try {
      if (await this.#handle(lease)) lease.finish();
      else lease.abandon();
    } catch (error) {
      this.#loop.fail(error, lease);
      lease.abandon();
    }
    this.#startWaiting(lane);
    this.#loop.onEnded();
  }

  /**
   * Starts the next message that is waiting for this partition or key. Drops any waiting messages that a rebalance or
   * seek has made stale.
   */
  #startWaiting(lane: string | undefined): boolean {
    if (lane === undefined) return false;
    const waiting = this.#lanes.get(lane) ?? [];
    for (let next = waiting[0]; next !== undefined; next = waiting[0]) {
      if (isHeld(next)) {
        this.#paused.add(lane);
        this.#waiting -= waiting.length;
        return false;
      }
      waiting.shift();
      this.#waiting--;
      if (!next.isStale && !this.#loop.mustEnd) {
        this.#start(next, lane);
        return true;
      }
      next.abandon();
    }
    this.#lanes.delete(lane);
    return false;
  }

  #dropWaiting(): void {
    for (const waiting of this.#lanes.values()) for (const each of waiting.splice(0)) each.abandon();
    this.#waiting = 0;
  }

  /**
   * Processes a message with retries. Returns false if it became stale or the run ended between attempts. Rejects if it
   * failed permanently.
   */
  async #handle(lease: RecordLease): Promise<boolean> {
    const { buffer, records } = lease;
    const [record] = records;
    const { retry = 0, onFailed } = this.#options;
    const { world, logger } = this.#cluster;
    for (let attempts = 1; ; attempts++) {
      let isReadable = false;
      let isRetriable = false;
      try {
        const reading = messageOf(buffer, record);
        // Retry only asynchronous deserializers, such as a schema lookup. Synchronous ones would fail again.
        isRetriable = reading instanceof Promise;
        const message = await reading;
        isReadable = isRetriable = true;
        await callHandler(this.#handler, message as never, this.#runtime.groupId);
        return true;
      } catch (error) {
        if (isRetriable && attempts <= retry) {
          const waitMs: Millis = backoffMs(attempts, backoff, () => world.random.next());
          logger.warn({ partition: buffer.name, offset: record.offset, error }, 'message handler failed; retrying');
          await sleep(world, waitMs, this.#ending.signal).catch(() => undefined);
          if (lease.isStale || this.#loop.mustEnd) return false;
          continue;
        }
        const report = onFailed ?? (isReadable ? undefined : this.#runtime.onInvalid);
        if (report === undefined && this.#deadLetters === undefined) throw error;
        const failed = { ...bytesOf(buffer, record), attempts };
        await report?.(error, failed);
        await this.#deadLetters?.write(error, failed);
        return true;
      }
    }
  }
}

function isHeld(next: RecordLease | undefined): boolean {
  return next !== undefined && !next.buffer.isReadable && !next.isStale;
}
