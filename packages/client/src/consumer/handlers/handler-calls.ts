/**
 * Tracks the application code that the consumer is waiting for: handlers, loop bodies, rebalance listeners and
 * unacknowledged stream messages. Aborts their signals, and detects those that exceed `processingTimeoutMs`.
 *
 *   running ─(no progress for the timeout)─▶ overdue: signal aborted ─(one more check)─▶ stuck: leave the group
 *
 * A call costs no timer and no clock read. One periodic check notes when it first sees each call instead.
 */
import type { Logger, Millis, Timer, World } from '@tidelog/base';
import { bindCallbacks } from '../../async-context.ts';
import { KafkaError } from '../../kafka-error.ts';
import type { PartitionBuffer } from '../partition-buffer.ts';
import type { TimeSlice } from './time-slice.ts';

/** Lets a handler react to the consumer's state. It is the second argument of a `run` handler and part of a batch. */
export interface HandlerContext {
  /**
   * The number of this attempt, starting at 1. Only the retries of `run` and `runBatches` count, so it starts again
   * when a message is redelivered, for example after a restart.
   */
  readonly attempt: number;
  /**
   * Aborts when the partition is revoked or lost, `processingTimeoutMs` is exceeded, or the consumer closes. The reason
   * is a `KafkaError` with the code `REBALANCE_IN_PROGRESS`, `TIMED_OUT` or `CLOSED`.
   *
   * To stop early, throw. If the handler returns normally, its messages count as processed.
   */
  readonly signal: AbortSignal;
  /**
   * Reports progress, which restarts `processingTimeoutMs`. Also yields to the event loop if the consumer has not done
   * so for a few milliseconds. Await it regularly in a handler that runs for a long time.
   */
  readonly heartbeat: () => Promise<void>;
}

/** The records or partitions that a call holds. */
export interface Work {
  /** Names the work in log lines and health problems. */
  readonly description: string;
  /** Returns true if the work belongs to this partition and, if an offset is given, includes it. */
  includes(buffer: PartitionBuffer, offset?: number): boolean;
  /** Marks exactly these messages as processed. */
  markMessages(offsets: readonly number[]): void;
}

/** Ends processing without a failure, because of a revocation, a seek or `close`. The messages are redelivered. */
export class Interrupted extends Error {
  constructor(cause: unknown) {
    super('Processing was interrupted; the messages will be redelivered', { cause });
  }
}

type Handler<Input> = (input: Input, context: HandlerContext) => unknown;

const notSeen = -1;
const maxCheckIntervalMs: Millis = 1000;
const done = Promise.resolve();

export class HandlerCall implements HandlerContext {
  readonly #calls: HandlerCalls;
  #controller: AbortController | undefined;
  #reason: KafkaError | undefined;
  #isInterrupted = false;
  #seenAt: Millis = notSeen;
  #overdueChecks = 0;
  #release: (() => void) | undefined;
  readonly work: Work;
  readonly slot: number;
  readonly attempt: number;

  constructor(calls: HandlerCalls, work: Work, slot: number, attempt: number) {
    this.#calls = calls;
    this.work = work;
    this.slot = slot;
    this.attempt = attempt;
  }

  /** The signal is created on first use, because an AbortController costs more than delivering a message. */
  get signal(): AbortSignal {
    this.#controller ??= bindCallbacks(new AbortController());
    if (this.#reason !== undefined) this.#controller.abort(this.#reason);
    return this.#controller.signal;
  }

  get heartbeat(): () => Promise<void> {
    return () => {
      this.onProgress();
      const { slice } = this.#calls;
      return slice.isOver ? slice.next() : done;
    };
  }

  /** True if the consumer no longer waits for this call. */
  get isDetached(): boolean {
    return this.#release !== undefined;
  }

  /** How many consecutive checks have found the call over its time limit. */
  get overdueChecks(): number {
    return this.#overdueChecks;
  }

  /** Runs a handler, and ends this call when the handler has finished. */
  async invoke<Input>(handler: Handler<Input>, input: Input): Promise<unknown> {
    try {
      return await handler(input, this);
    } catch (error) {
      // If the handler uses its signal and was told to stop, its error is not a failure of the message.
      throw this.#isInterrupted && this.#controller !== undefined ? new Interrupted(error) : error;
    } finally {
      this.end();
    }
  }

  /** Makes the consumer call `release` when it needs the partition, instead of waiting for this call to end. */
  detach(release: () => void): void {
    this.#release = release;
  }

  releaseIfDetached(): void {
    this.#release?.();
  }

  onProgress(): void {
    this.#seenAt = notSeen;
    this.#overdueChecks = 0;
  }

  onCheck(now: Millis, timeoutMs: Millis): void {
    if (this.#seenAt === notSeen) this.#seenAt = now;
    else if (now - this.#seenAt >= timeoutMs) this.#overdueChecks++;
  }

  abort(reason: KafkaError): void {
    this.#reason ??= reason;
    this.#isInterrupted ||= reason.code !== 'TIMED_OUT';
    this.#controller?.abort(reason);
  }

  /** Ends the call. Later calls of this method do nothing. */
  end(): void {
    this.#calls.remove(this);
  }
}

export interface HandlerCallsOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly slice: TimeSlice;
  readonly timeoutMs: Millis;
  /** Called when `isStuck` has changed. */
  readonly onStuckChanged: () => void;
}

export class HandlerCalls {
  readonly slice: TimeSlice;
  readonly #options: HandlerCallsOptions;
  readonly #slots: (HandlerCall | undefined)[] = [];
  readonly #freeSlots: number[] = [];
  #timer: Timer | undefined;
  #isStopped = false;
  #isStuck = false;
  #stuck = Promise.withResolvers<void>();
  #idle: PromiseWithResolvers<void> | undefined;

  constructor(options: HandlerCallsOptions) {
    this.#options = options;
    this.slice = options.slice;
  }

  /** True while a call is over its time limit and has not reacted to its signal. */
  get isStuck(): boolean {
    return this.#isStuck;
  }

  /** Resolves when a call is stuck. */
  get stuck(): Promise<void> {
    return this.#stuck.promise;
  }

  /** Describes each call that is over its time limit. */
  get problems(): string[] {
    return this.#all.filter(({ overdueChecks }) => overdueChecks > 0).map((call) => this.#problemOf(call));
  }

  get #all(): HandlerCall[] {
    return this.#slots.filter((call) => call !== undefined);
  }

  begin(work: Work, attempt = 1): HandlerCall {
    const call = new HandlerCall(this, work, this.#freeSlots.pop() ?? this.#slots.length, attempt);
    this.#slots[call.slot] = call;
    if (this.#timer === undefined) this.#scheduleCheck();
    return call;
  }

  remove(call: HandlerCall): void {
    if (this.#slots[call.slot] !== call) return;
    this.#slots[call.slot] = undefined;
    this.#freeSlots.push(call.slot);
    if (this.#idle === undefined || this.#freeSlots.length < this.#slots.length) return;
    this.#idle.resolve();
    this.#idle = undefined;
  }

  /** Resolves when no call is running. Returns undefined if that is already the case. */
  idle(): Promise<void> | undefined {
    if (this.#freeSlots.length === this.#slots.length) return undefined;
    return (this.#idle ??= Promise.withResolvers()).promise;
  }

  /** Aborts the signals of the calls that hold these partitions, or by default of all calls. */
  interrupt(reason: KafkaError, buffers?: readonly PartitionBuffer[]): void {
    for (const call of this.#all) {
      if (buffers?.some((buffer) => call.work.includes(buffer)) === false) continue;
      call.abort(reason);
      call.releaseIfDetached();
    }
  }

  releaseDetached(): void {
    for (const call of this.#all) call.releaseIfDetached();
  }

  /** Marks exactly these messages as processed, in the calls that hold them. */
  markMessages(buffer: PartitionBuffer, offsets: readonly number[]): void {
    for (const { work } of this.#all) {
      if (offsets.some((offset) => work.includes(buffer, offset))) work.markMessages(offsets);
    }
  }

  /** Restarts the processing timeout of the calls that hold this work. */
  onProgress(work: Work): void {
    for (const call of this.#all) if (call.work === work) call.onProgress();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #scheduleCheck(): void {
    if (this.#isStopped) return;
    const { world, timeoutMs } = this.#options;
    this.#timer = world.timers.after(Math.min(maxCheckIntervalMs, timeoutMs / 4), () => this.#check());
  }

  #check(): void {
    const { world, logger, timeoutMs, onStuckChanged } = this.#options;
    const now = world.clock.monotonic();
    const calls = this.#all.filter(({ isDetached }) => !isDetached);
    this.#timer = undefined;
    if (calls.length > 0) this.#scheduleCheck();
    for (const call of calls) call.onCheck(now, timeoutMs);
    const late = calls.filter(({ overdueChecks }) => overdueChecks === 1);
    if (late[0] !== undefined) {
      const fields = { processing: late[0].work.description, processingTimeoutMs: timeoutMs, handlers: late.length };
      logger.warn(fields, 'a handler exceeded the processing timeout; aborting its signal');
    }
    for (const call of late) call.abort(new KafkaError('TIMED_OUT', this.#problemOf(call)));
    const isStuck = calls.some(({ overdueChecks }) => overdueChecks > 1);
    if (isStuck === this.#isStuck) return;
    this.#isStuck = isStuck;
    if (isStuck) this.#stuck.resolve();
    else this.#stuck = Promise.withResolvers();
    onStuckChanged();
  }

  #problemOf({ work }: HandlerCall): string {
    return `Processing ${work.description} has exceeded processingTimeoutMs (${this.#options.timeoutMs} ms)`;
  }
}
