/**
 * Decides how many bytes a follower's lagging partitions get per Fetch response. They share the connection with the
 * in-sync partitions, so every commit waits for these bytes (see docs/design/replication.md#catching-up).
 *
 * The window is what the link delivers in one round-trip time plus 50 ms. The rate is measured from the first to the
 * last byte of a response, which excludes the time that the leader waits for records or for its disk.
 */
import type { Millis } from '@tidelog/base';

const minBytes = 16 * 1024;
const maxGrowth = 4;
const minExtraMs: Millis = 50;
/** A commit waits for up to two fetches, which must stay well below self.healing.timeout.ms. */
const maxFetchMs: Millis = 1000;
/** Measurements expire after this time, and the lag is checked at this interval. */
const periodMs: Millis = 3000;

export class CatchUpWindow {
  readonly #readLag: () => number;
  #bytes = minBytes;
  #extraMs = minExtraMs;
  #roundTripMs: Millis = Infinity;
  #firstByteAt: Millis = Infinity;
  #measuredAt: Millis = -Infinity;
  #lag = { offsets: 0, checkedAt: -Infinity };

  constructor(readLag: () => number) {
    this.#readLag = readLag;
  }

  /** Returns the window for a request. After a pause it starts small again, as TCP's does. */
  bytesAt(now: Millis): number {
    if (now - this.#measuredAt > periodMs) {
      this.#bytes = minBytes;
      this.#roundTripMs = Infinity;
    }
    return this.#bytes;
  }

  /** Called when a part of a response has arrived. */
  onProgress(now: Millis): void {
    this.#firstByteAt = Math.min(this.#firstByteAt, now);
  }

  onResponse(bytes: number, sentAt: Millis, now: Millis): void {
    // Bytes from before the request belong to a response that failed.
    const firstByteAt = this.#firstByteAt < sentAt ? now : Math.min(this.#firstByteAt, now);
    this.#firstByteAt = Infinity;
    if (now - this.#lag.checkedAt >= periodMs) this.#checkLag(now);
    if (bytes < minBytes / maxGrowth) return;
    this.#measuredAt = now;
    this.#roundTripMs = Math.min(this.#roundTripMs, firstByteAt - sentAt);
    const factor = Math.min((this.#roundTripMs + this.#extraMs) / (now - firstByteAt), maxFetchMs / (now - sentAt));
    this.#bytes = Math.max(minBytes, Math.min(bytes * factor, Math.max(this.#bytes, bytes * maxGrowth)));
  }

  /** Appending a response blocks the event loop. With tiny batches or a busy CPU, that outlasts its transfer. */
  onAppended(bytes: number, tookMs: Millis): void {
    if (bytes < minBytes) return;
    this.#bytes = Math.max(minBytes, Math.min(this.#bytes, (bytes * this.#extraMs) / tookMs));
  }

  /** The link idles for a round trip per fetch. A follower whose lag grows needs that capacity, so it fetches more. */
  #checkLag(now: Millis): void {
    const offsets = this.#readLag();
    const laggingFactor = offsets > this.#lag.offsets ? 2 : 0.95;
    const factor = this.#lag.offsets === 0 ? 0 : laggingFactor;
    this.#extraMs = Math.max(minExtraMs, Math.min(maxFetchMs, this.#extraMs * factor));
    this.#lag = { offsets, checkedAt: now };
  }
}
