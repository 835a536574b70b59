/**
 * Drives the Raft state machine. It applies each input immediately, runs the resulting I/O commands (effects) in order
 * at the end of the event loop iteration, and sets a timer for the state machine's next deadline.
 *
 *   step(input) ──▶ core ──▶ [ queued effects ] ── end of iteration ──▶ perform in order
 *
 * The Driver in @tidelog/base queues inputs instead, which does not work here because `append` must return the assigned
 * offsets synchronously.
 *
 * An effect that waits for the disk, such as a `quorum-state` write or a truncation, blocks the effects after it, so
 * that no message is sent before the state that it depends on is persisted. An effect that fails with a disk error
 * keeps blocking the queue and is retried until it succeeds. The node sends nothing in the meantime.
 */
import { DiskError, sleep, type Millis, type Timer, type World } from '@tidelog/base';
import type { RaftEffect, RaftInput } from './core/events.ts';
import type { LogBatch } from './core/log-batch.ts';
import type { RaftCore } from './core/raft-core.ts';

const diskRetryMs = 500;

export interface EffectLoopOptions {
  readonly world: World;
  readonly core: RaftCore;
  readonly perform: (effect: RaftEffect) => Promise<void> | undefined;
  /** Called when an effect fails with a new error. The loop retries the effect unless the callback stops the loop. */
  readonly onDiskError: (error: DiskError) => void;
  readonly onError: (error: unknown) => void;
}

export class EffectLoop {
  readonly #options: EffectLoopOptions;
  #queue: RaftEffect[] = [];
  #scheduled = false;
  #isWaiting = false;
  #isSuspended = false;
  #diskError: DiskError | undefined;
  #attempt: Promise<void> | undefined;
  #stopped = false;
  #timer: Timer | undefined;
  #timerAt = Infinity;
  #clockReadAt: Millis = 0;
  #pausedMs: Millis = 0;

  constructor(options: EffectLoopOptions) {
    this.#options = options;
  }

  /** True while effects cannot run, so that the node sends no requests and no responses. */
  get isBlocked(): boolean {
    return this.#isWaiting || this.#isSuspended;
  }

  /** The error of the effect that is being retried, if any. */
  get diskError(): DiskError | undefined {
    return this.#diskError;
  }

  step(input: RaftInput): void {
    if (this.#stopped) return;
    this.#guard(() => this.#options.core.step(input, this.#now(), this.#queue));
    this.#schedule();
  }

  propose(proposal: { values: readonly Buffer[]; epoch: number }): LogBatch | undefined {
    if (this.#stopped) return undefined;
    let batch: LogBatch | undefined;
    this.#guard(() => {
      batch = this.#options.core.propose(proposal, this.#now(), this.#queue);
    });
    this.#schedule();
    return batch;
  }

  /** Blocks the effects permanently. To the other members this is a crash, but the core still accepts inputs. */
  suspend(): void {
    this.#now();
    this.#isSuspended = true;
    this.#schedule();
  }

  stop(): void {
    this.#stopped = true;
    this.#queue = [];
    this.#timer?.cancel();
  }

  /** Resolves when no effect is using the disk. Call it after `stop`. */
  async settled(): Promise<void> {
    await Promise.allSettled([this.#attempt]);
  }

  /**
   * Returns the time for the core, which pauses while effects are blocked. A timeout then measures the peers and not
   * the local disk: a candidate, for example, cannot time out before it has sent its requests. A leader's time never
   * pauses, because fresh-voter.ts depends on the check-quorum timeout.
   */
  #now(): Millis {
    const { world, core } = this.#options;
    const now = world.clock.monotonic();
    if (this.isBlocked && core.role.role !== 'leader') this.#pausedMs += now - this.#clockReadAt;
    this.#clockReadAt = now;
    return now - this.#pausedMs;
  }

  #schedule(): void {
    if (this.#scheduled || this.#stopped) return;
    this.#scheduled = true;
    this.#options.world.timers.endOfTurn(() => {
      this.#scheduled = false;
      this.#drain();
    });
  }

  #drain(): void {
    this.#guard(() => {
      while (!this.isBlocked && !this.#stopped) {
        const effect = this.#queue.shift();
        if (effect === undefined) break;
        const attempt = this.#options.perform(effect);
        if (attempt !== undefined) this.#waitFor(effect, attempt).catch((error: unknown) => this.#fail(error));
      }
      if (this.isBlocked) this.#announceOtherLeader();
    });
    this.#arm();
  }

  async #waitFor(effect: RaftEffect, firstAttempt: Promise<void>): Promise<void> {
    const { world, perform, onDiskError } = this.#options;
    this.#now();
    this.#isWaiting = true;
    for (this.#attempt = firstAttempt; ; this.#attempt = perform(effect)) {
      try {
        await this.#attempt;
        break;
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        const isNew = error.code !== this.#diskError?.code;
        this.#diskError = error;
        if (isNew && !this.#stopped) onDiskError(error);
      }
      if (!this.#stopped) await sleep(world, diskRetryMs);
      if (this.#stopped || this.#isSuspended) return;
    }
    this.#now();
    this.#isWaiting = false;
    this.#diskError = undefined;
    this.#drain();
  }

  /**
   * Notifies the listeners ahead of the blocked effects that this node is not the leader. That depends on nothing
   * durable, and a deposed controller must not stay active while its disk hangs.
   */
  #announceOtherLeader(): void {
    const latest = this.#queue.findLast((effect) => effect.kind === 'announceLeader');
    if (latest === undefined || latest.isLeader) return;
    this.#queue = this.#queue.filter((effect) => effect.kind !== 'announceLeader');
    void this.#options.perform(latest);
  }

  #arm(): void {
    if (this.#stopped) return;
    const { core, world } = this.#options;
    const isPaused = this.isBlocked && core.role.role !== 'leader';
    const at = isPaused ? Infinity : core.nextDeadline() + this.#pausedMs;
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

  /** Stops the loop after an invariant violation. The node sends no further messages. */
  #fail(error: unknown): void {
    if (this.#stopped) return;
    this.stop();
    this.#options.onError(error);
  }
}
