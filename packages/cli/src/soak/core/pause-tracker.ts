/** Finds the periods in which at least one of several streams, such as the writers of a topic, made no progress. */
import type { Millis } from '@tidelog/base';

export interface PauseTotals {
  readonly count: number;
  readonly longestMs: Millis;
  readonly totalMs: Millis;
}

/** A shorter wait is ordinary latency. */
const minPauseMs: Millis = 1000;
/** The time of progress of a stream that has nothing left to do, and so cannot pause. */
const finished: Millis = Infinity;

export class PauseTracker {
  readonly #progressAt: Millis[];
  #pausedAt: Millis | undefined;
  #totals: PauseTotals = { count: 0, longestMs: 0, totalMs: 0 };

  /** All times are monotonic. */
  constructor(streams: number, now: Millis) {
    this.#progressAt = Array.from({ length: streams }, () => now);
  }

  /** The pauses that have ended. */
  get totals(): PauseTotals {
    return this.#totals;
  }

  /** Returns the duration of the current pause, or 0. */
  pausedMs(now: Millis): Millis {
    const since = this.#pausedAt ?? Math.min(...this.#progressAt);
    return now - since >= minPauseMs ? Math.round(now - since) : 0;
  }

  /** Returns the duration of the pause that this progress ends, or 0. */
  onProgress(stream: number, now: Millis): Millis {
    const pausedMs = this.pausedMs(now);
    if (pausedMs > 0) this.#pausedAt ??= Math.min(...this.#progressAt);
    if (this.#progressAt[stream] !== finished) this.#progressAt[stream] = now;
    return now - Math.min(...this.#progressAt) >= minPauseMs ? 0 : this.#endPause(pausedMs);
  }

  /** Stops tracking a stream. Call it after the stream's last progress. */
  onFinished(stream: number): void {
    this.#progressAt[stream] = finished;
  }

  /** Ends the current pause, because the streams have finished. Returns its duration, or 0. */
  onEnd(now: Millis): Millis {
    const pausedMs = this.pausedMs(now);
    this.#progressAt.fill(finished);
    return this.#endPause(pausedMs);
  }

  #endPause(pausedMs: Millis): Millis {
    if (pausedMs === 0) return 0;
    this.#pausedAt = undefined;
    const { count, longestMs, totalMs } = this.#totals;
    this.#totals = { count: count + 1, longestMs: Math.max(longestMs, pausedMs), totalMs: totalMs + pausedMs };
    return pausedMs;
  }
}
