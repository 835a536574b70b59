/**
 * Drives the Raft state machine. It applies each input immediately, runs the resulting I/O commands (effects) in order
 * at the end of the event loop iteration, and sets a timer for the state machine's next deadline.
 *
 *   step(input) ──▶ core ──▶ [ queued effects ] ── end of iteration ──▶ perform in order
 *
 * The Driver in @tidelog/core queues inputs instead, which does not work here because `append` must return the assigned
 * offsets synchronously.
 *
 * An asynchronous effect, such as a truncation, blocks the effects after it, so that no message is sent before the
 * state that it depends on is persisted. An effect that fails for lack of disk space or file descriptors also blocks
 * the queue and is retried until it succeeds. The node sends nothing in the meantime.
 */
import { DiskError, type Timer, type World } from '@tidelog/core';
import type { RaftEffect, RaftInput } from './core/events.ts';
import type { LogBatch } from './core/log-batch.ts';
import type { RaftCore } from './core/raft-core.ts';

const resourceRetryMs = 500;

export interface EffectLoopOptions {
  readonly world: World;
  readonly core: RaftCore;
  readonly perform: (effect: RaftEffect) => Promise<void> | undefined;
  readonly onResourceExhausted: (error: DiskError) => void;
  readonly onError: (error: unknown) => void;
}

export class EffectLoop {
  readonly #options: EffectLoopOptions;
  readonly #queue: RaftEffect[] = [];
  #scheduled = false;
  #waiting = false;
  #isResourceExhausted = false;
  #hasReportedExhaustion = false;
  #stopped = false;
  #timer: Timer | undefined;
  #timerAt = Infinity;

  constructor(options: EffectLoopOptions) {
    this.#options = options;
  }

  /** True while effects are blocked by a lack of disk space or file descriptors. Callers should reject requests. */
  get isResourceExhausted(): boolean {
    return this.#isResourceExhausted;
  }

  step(input: RaftInput): void {
    if (this.#stopped || (this.#isResourceExhausted && input.kind === 'tick')) return;
    const { core, world } = this.#options;
    this.#guard(() => core.step(input, world.clock.monotonic(), this.#queue));
    this.#schedule();
  }

  propose(proposal: { values: readonly Buffer[]; epoch: number }): LogBatch | undefined {
    if (this.#stopped) return undefined;
    const { core, world } = this.#options;
    let batch: LogBatch | undefined;
    this.#guard(() => {
      batch = core.propose(proposal, world.clock.monotonic(), this.#queue);
    });
    this.#schedule();
    return batch;
  }

  stop(): void {
    this.#stopped = true;
    this.#queue.length = 0;
    this.#timer?.cancel();
  }

  #schedule(): void {
    if (this.#scheduled || this.#stopped) return;
    this.#scheduled = true;
    this.#options.world.timers.endOfTurn(() => {
      this.#scheduled = false;
      this.#drain();
      this.#arm();
    });
  }

  #drain(): void {
    while (!this.#waiting && !this.#stopped) {
      const effect = this.#queue[0];
      if (effect === undefined) return;
      try {
        const pending = this.#options.perform(effect);
        this.#queue.shift();
        this.#hasReportedExhaustion = false;
        if (pending !== undefined) this.#wait(pending);
      } catch (error) {
        if (error instanceof DiskError && error.isResourceExhausted) this.#waitForResources(error);
        else this.#fail(error);
      }
    }
  }

  #waitForResources(error: DiskError): void {
    this.#waiting = true;
    this.#isResourceExhausted = true;
    if (!this.#hasReportedExhaustion) this.#options.onResourceExhausted(error);
    this.#hasReportedExhaustion = true;
    this.#options.world.timers.after(resourceRetryMs, () => {
      this.#waiting = false;
      this.#isResourceExhausted = false;
      this.#drain();
      this.#arm();
    });
  }

  #wait(pending: Promise<void>): void {
    this.#waiting = true;
    void this.#resume(pending);
  }

  async #resume(pending: Promise<void>): Promise<void> {
    try {
      await pending;
    } catch (error) {
      this.#fail(error);
      return;
    }
    this.#waiting = false;
    this.#drain();
  }

  #arm(): void {
    if (this.#stopped || this.#isResourceExhausted) return;
    const { core, world } = this.#options;
    const at = core.nextDeadline();
    if (at === this.#timerAt) return;
    this.#timer?.cancel();
    this.#timerAt = at;
    if (at === Infinity) return;
    // Round up, because a timer can fire slightly early by the monotonic clock and cause a useless tick.
    this.#timer = world.timers.after(Math.max(0, Math.ceil(at - world.clock.monotonic())), () => {
      this.#timerAt = Infinity;
      this.step({ kind: 'tick' });
    });
  }

  #guard(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Stops the loop after an invariant violation or a disk failure. The node sends no further messages. */
  #fail(error: unknown): void {
    if (this.#stopped) return;
    this.stop();
    this.#options.onError(error);
  }
}
