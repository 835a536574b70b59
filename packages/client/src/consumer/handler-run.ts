/**
 * Gives messages to a handler, several at once where that keeps their order: by default one of a partition at a time,
 * or one of a key. It ends when the consumer is closed, the signal aborts, or a handler has failed for good.
 */
import type { Millis } from '@tidelog/core';
import type { Cluster } from '../cluster/cluster.ts';
import { backoffMs } from '../cluster/core/backoff.ts';
import { sleep } from '../cluster/retry-deadline.ts';
import { callHandler } from '../telemetry/tracing.ts';
import type { ConsumerRuntime } from './consumer-runtime.ts';
import { DeadLetters, type FailedMessage } from './dead-letters.ts';
import { bytesOf, messageOf } from './message.ts';
import type { HandedOut } from './partition-buffer.ts';
import { RunLoop } from './run-loop.ts';

export interface RunOptions {
  /** How many messages are handled at once; default 1. */
  readonly concurrency?: number | undefined;
  /**
   * What stays in order: messages of one partition (the default), of one key, or nothing. Offsets are committed only up
   * to the first message that is not finished, whatever the order.
   */
  readonly orderBy?: 'partition' | 'key' | 'none' | undefined;
  /**
   * How often a message is tried again, with growing waits, after its handler or an asynchronous serde has failed;
   * default 0.
   */
  readonly retry?: number | undefined;
  /** Ends the run when it aborts: handlers that have begun finish, and the run resolves. */
  readonly signal?: AbortSignal | undefined;
  /**
   * The topic for messages whose handler has failed for good, or that cannot be deserialized: as they came, with
   * headers that say where they stood and what went wrong. What was written there counts as processed.
   */
  readonly deadLetter?: string | undefined;
  /**
   * Called for such a message, before it goes to `deadLetter`. When it resolves the message counts as processed.
   * Without either the run rejects with the error, and the message comes again.
   */
  readonly onFailed?: ((error: unknown, failed: FailedMessage) => void | Promise<void>) | undefined;
}

export type MessageHandler<M> = (message: M) => unknown;
type AnyHandler = MessageHandler<never>;

const backoff = { baseMs: 100, maxMs: 10_000 };
/** Messages whose key is being handled wait here; so many of them at most, so that memory is bounded. */
const maxWaiting = 1000;

export class HandlerRun {
  readonly #cluster: Cluster;
  readonly #intake: ConsumerRuntime;
  readonly #handler: AnyHandler;
  readonly #options: RunOptions;
  readonly #lanes = new Map<string, HandedOut[]>();
  /** Lanes whose messages wait for `resume`. They do not count as waiting: other partitions go on. */
  readonly #paused = new Set<string>();
  readonly #loop: RunLoop;
  readonly #deadLetters: DeadLetters | undefined;
  /** Aborts when the run ends: nobody waits for another attempt then. */
  readonly #ending = new AbortController();
  #waiting = 0;

  constructor(cluster: Cluster, intake: ConsumerRuntime, handler: AnyHandler, options: RunOptions) {
    this.#cluster = cluster;
    this.#intake = intake;
    this.#handler = handler;
    this.#options = options;
    const { deadLetter, concurrency = 1, signal } = options;
    this.#loop = new RunLoop({ logger: cluster.logger, intake, concurrency, signal });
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

  /** Starts the next message whose lane is free; false when there is none. */
  #startNext(): boolean {
    if (this.#startResumed()) return true;
    const { orderBy = 'partition' } = this.#options;
    const isFree = (feed: HandedOut['feed']): boolean => orderBy !== 'partition' || !this.#lanes.has(feed.name);
    while (this.#waiting < maxWaiting) {
      const next = this.#intake.feeds.take(1, isFree);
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

  /** Messages of one lane come one after the other; undefined for one that has no order to keep. */
  #laneOf({ feed, records: [record] }: HandedOut, orderBy: 'partition' | 'key' | 'none'): string | undefined {
    if (orderBy === 'partition') return feed.name;
    const { key } = record;
    return orderBy === 'none' || key === null ? undefined : `${feed.name} ${key.toString('latin1')}`;
  }

  #start(handedOut: HandedOut, lane: string | undefined): void {
    this.#loop.begun();
    if (lane !== undefined && !this.#lanes.has(lane)) this.#lanes.set(lane, []);
    void this.#finish(handedOut, lane);
  }

  async #finish(handedOut: HandedOut, lane: string | undefined): Promise<void> {
    try {
      if (await this.#handle(handedOut)) handedOut.finish();
      else handedOut.abandon();
    } catch (error) {
      this.#loop.fail(error, handedOut);
      handedOut.abandon();
    }
    this.#startWaiting(lane);
    this.#loop.ended();
  }

  /** The next message of a lane, without those that are another member's, or that a seek has led away from. */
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

  /** False when it was given up between two attempts: it is stale, or the run ends. Rejects when it failed. */
  async #handle(handedOut: HandedOut): Promise<boolean> {
    const { feed, records } = handedOut;
    const [record] = records;
    const { retry = 0, onFailed } = this.#options;
    const { world, logger } = this.#cluster;
    for (let attempts = 1; ; attempts++) {
      let isReadable = false;
      let mayPass = false;
      try {
        const reading = messageOf(feed, record);
        // Who looks up a schema, for instance, may not get it just now. Other serdes say the same the next time.
        mayPass = reading instanceof Promise;
        const message = await reading;
        isReadable = mayPass = true;
        await callHandler(this.#handler, message as never, this.#intake.groupId);
        return true;
      } catch (error) {
        if (mayPass && attempts <= retry) {
          const waitMs: Millis = backoffMs(attempts, backoff, () => world.random.next());
          logger.warn({ partition: feed.name, offset: record.offset, error }, 'a handler failed; once more');
          await sleep(world, waitMs, this.#ending.signal).catch(() => undefined);
          if (handedOut.isStale || this.#loop.mustEnd) return false;
          continue;
        }
        const report = onFailed ?? (isReadable ? undefined : this.#intake.onInvalid);
        if (report === undefined && this.#deadLetters === undefined) throw error;
        const failed = { ...bytesOf(feed, record), attempts };
        await report?.(error, failed);
        await this.#deadLetters?.write(error, failed);
        return true;
      }
    }
  }
}

function isHeld(next: HandedOut | undefined): boolean {
  return next !== undefined && next.feed.isPaused && !next.isStale;
}
