/**
 * A pure, synchronous state machine that turns inputs into effects and performs no I/O.
 *
 * Inputs are named in the past tense (`voted`, `appended`) and effects in the imperative (`append`, `persistVote`,
 * `send`). The caller (the "shell") must perform the effects in the order of `out`, which is how rules such as "persist
 * before send" are enforced. The shell reports a completed effect as another input.
 */
import type { Millis } from '../world/world.ts';

export interface Core<Input, Effect> {
  /** Applies one input and appends the resulting effects to `out`, in the order in which they must be performed. */
  step(input: Input, now: Millis, out: Effect[]): void;
  /** Returns the monotonic time at which the state machine next needs a tick input, or Infinity if it needs none. */
  nextDeadline(): Millis;
}
