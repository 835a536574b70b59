/**
 * Learns how much time uploads need. Socket buffers hide an upload's progress, so a slow link looks like a hung
 * request, and only a longer timeout distinguishes the two. Each size class learns separately, because a small object
 * is fast on any link.
 */
import type { Millis } from '@tidelog/base';

/** With a factor of 1, an upload may be as slow as 1 MiB/s, on top of the request timeout. */
const bytesPerMs = (1024 * 1024) / 1000;
/** Allows for 4 KiB/s. */
const maxFactor = 256;
/** Limits how long a small request keeps hanging after an outage has ended. */
const maxLatencyFactor = 4;
/** How much slower than the last upload the next one may be, at most. */
const maxMargin = 8;

export class UploadTimeouts {
  readonly #requestTimeoutMs: Millis;
  readonly #factors = new Map<number, number>();

  constructor(requestTimeoutMs: Millis) {
    this.#requestTimeoutMs = requestTimeoutMs;
  }

  /** Returns the factor for the timeouts of an object of this size. It is 1 on a fast link. */
  factorOf(size: number): number {
    return this.#factors.get(sizeClassOf(size)) ?? 1;
  }

  /** Returns the time for sending `bytes` and receiving a response. */
  timeoutMs(factor: number, bytes: number): Millis {
    return Math.ceil(Math.min(factor, maxLatencyFactor) * this.#requestTimeoutMs + (factor * bytes) / bytesPerMs);
  }

  /** `factor` is that of the failed attempt, so concurrent uploads double the timeouts only once. */
  onTimedOut(size: number, factor: number): void {
    this.#factors.set(sizeClassOf(size), Math.max(this.factorOf(size), Math.min(2 * factor, maxFactor)));
  }

  onSucceeded(size: number, elapsedMs: Millis): void {
    const fastMs = size / bytesPerMs;
    const isFast = elapsedMs <= fastMs + this.#requestTimeoutMs / 4;
    this.#factors.set(sizeClassOf(size), isFast ? 1 : Math.min(this.factorOf(size), (maxMargin * elapsedMs) / fastMs));
  }
}

/** The sizes in one class differ by less than a factor of four. */
function sizeClassOf(size: number): number {
  return Math.floor(Math.log2(size) / 2);
}
