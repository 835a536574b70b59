/** Computes a node's CPU use from periodic readings of its counters. */
import type { CpuReading, Millis } from '@tidelog/base';
import type { CpuReport, CpuUsage } from '@tidelog/operations';

interface Sample extends CpuReading {
  readonly at: Millis;
}

/** The recent use covers at least this part of the window. */
const recentFraction = 1 / 10;
/** Bounds the history, however often reports are requested. */
const maxSamples = 30;

export class CpuHistory {
  readonly #windowMs: Millis;
  /** Oldest first. Only the first one can be older than the window. */
  #samples: readonly Sample[] = [];

  /** `windowMs` is the period of the sustained use. */
  constructor(windowMs: Millis) {
    this.#windowMs = windowMs;
  }

  /** Adds a reading at a monotonic time. Returns undefined until the readings cover the recent period. */
  observe(reading: CpuReading, at: Millis): CpuReport | undefined {
    const now = { ...reading, at };
    const before = (ms: Millis): Sample | undefined => this.#samples.findLast((one) => at - one.at >= ms);
    const windowStart = before(this.#windowMs);
    const recentStart = before(recentFraction * this.#windowMs);
    this.#samples = this.#samples.filter((one) => one.at >= (windowStart?.at ?? -Infinity));
    const latestAt = this.#samples.at(-1)?.at ?? -Infinity;
    if (at - latestAt >= this.#windowMs / maxSamples) this.#samples = [...this.#samples, now];
    if (recentStart === undefined) return undefined;
    return {
      sustained: windowStart && usageBetween(windowStart, now),
      recent: usageBetween(recentStart, now),
      waitingShare: (now.waitedMs - recentStart.waitedMs) / (at - recentStart.at),
    };
  }
}

/** Returns the use of the limit that is closer to being reached: the quota, or the one core of the event loop. */
function usageBetween(first: Sample, last: Sample): CpuUsage {
  const elapsedMs = last.at - first.at;
  const ofEventLoop = (last.eventLoopMs - first.eventLoopMs) / elapsedMs;
  // The use before a change of the quota must not be compared with a lower one.
  const ofProcess = (last.processMs - first.processMs) / elapsedMs / Math.max(first.quotaCores, last.quotaCores);
  // Other processes can take a part of the quota, as `tidelog doctor` does when it runs in the node's container.
  const throttled = first.quotaCores === last.quotaCores ? (last.throttledMs - first.throttledMs) / elapsedMs : 0;
  const ofQuota = throttled > ofProcess ? throttled : ofProcess;
  return ofQuota > ofEventLoop ? { share: ofQuota, quotaCores: last.quotaCores } : { share: ofEventLoop };
}
