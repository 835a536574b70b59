/**
 * Runs a `Core` state machine. Once per event loop iteration, it applies all queued inputs and then performs the
 * resulting effects as one batch.
 *
 *   submit(input) ─┐
 *   submit(input) ─┼─▶ end of iteration: step, step, tick? ─▶ perform(effects in order) ─▶ re-arm the deadline
 *   timer ─────────┘
 *
 * Higher load produces larger batches rather than more of them. An input submitted while effects are being performed
 * waits for the next batch, so an effect never re-enters the state machine.
 */
import type { Core } from './core.ts';
import type { Timer, World } from '../world/world.ts';

export interface DriverOptions<Input, Effect> {
  readonly world: World;
  readonly core: Core<Input, Effect>;
  /** The input to apply when the state machine's deadline has passed. */
  readonly tick: Input;
  /** Performs one batch of effects, in order. */
  readonly perform: (effects: readonly Effect[]) => void;
}

export class Driver<Input, Effect> {
  readonly #options: DriverOptions<Input, Effect>;
  #mailbox: Input[] = [];
  #scheduled = false;
  #stopped = false;
  #timer: Timer | undefined;
  #timerAt = Infinity;

  constructor(options: DriverOptions<Input, Effect>) {
    this.#options = options;
    this.#arm();
  }

  /** Queues an input for the end of the current event loop iteration. Does nothing after `stop()`. */
  submit(input: Input): void {
    if (this.#stopped) return;
    this.#mailbox.push(input);
    this.#schedule();
  }

  /** Discards the queued inputs and stops the driver permanently. */
  stop(): void {
    this.#stopped = true;
    this.#mailbox = [];
    this.#timer?.cancel();
  }

  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#options.world.timers.endOfTurn(() => this.#runBatch());
  }

  #runBatch(): void {
    this.#scheduled = false;
    if (this.#stopped) return;
    const { world, core, tick, perform } = this.#options;
    const inputs = this.#mailbox;
    this.#mailbox = [];
    const now = world.clock.monotonic();
    const effects: Effect[] = [];
    for (const input of inputs) core.step(input, now, effects);
    if (core.nextDeadline() <= now) core.step(tick, now, effects);
    if (effects.length > 0) perform(effects);
    this.#arm();
  }

  #arm(): void {
    if (this.#stopped) return;
    const at = this.#options.core.nextDeadline();
    if (at === this.#timerAt) return;
    this.#timer?.cancel();
    this.#timerAt = at;
    if (at === Infinity) return;
    const { timers, clock } = this.#options.world;
    this.#timer = timers.after(Math.max(0, at - clock.monotonic()), () => {
      this.#timerAt = Infinity;
      this.#schedule();
    });
  }
}
