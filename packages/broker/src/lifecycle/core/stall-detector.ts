/**
 * Detects that this process was paused, for example by a long garbage collection, for longer than its session timeout.
 * The controller may have elected other leaders in the meantime. The broker therefore must not act as a leader until
 * the response to a heartbeat sent after the stall confirms that it is unfenced and caught up.
 *
 * An unreachable controller does not count as a stall, because no leader can be elected without one. All times are
 * monotonic.
 */
import type { Millis } from '@tidelog/base';

const checksPerSession = 4;

export class StallDetector {
  readonly #sessionTimeoutMs: Millis;
  #lastCheckAt: Millis;
  /**
   * The time at which the latest stall was detected. Undefined if there was none, or if a later heartbeat response has
   * reported the broker as unfenced and caught up.
   */
  #noticedAt: Millis | undefined;

  constructor(sessionTimeoutMs: Millis, now: Millis) {
    this.#sessionTimeoutMs = sessionTimeoutMs;
    this.#lastCheckAt = now;
  }

  /** The interval at which the caller must call `check`, so that an idle period is not mistaken for a stall. */
  get intervalMs(): Millis {
    return this.#sessionTimeoutMs / checksPerSession;
  }

  /** Records that the process is running. Returns true while the broker's leadership is in doubt after a stall. */
  check(now: Millis): boolean {
    if (now - this.#lastCheckAt > this.#sessionTimeoutMs) this.#noticedAt = now;
    this.#lastCheckAt = now;
    return this.#noticedAt !== undefined;
  }

  /** Called when the response to the heartbeat sent at `sentAt` reports the broker as unfenced and caught up. */
  onConfirmed(sentAt: Millis): void {
    if (this.#noticedAt !== undefined && sentAt >= this.#noticedAt) this.#noticedAt = undefined;
  }
}
