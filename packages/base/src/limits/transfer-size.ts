import type { Millis } from '../world/world.ts';

/** Takes four seconds at 128 kbit/s. */
const minBytes = 65_536;

/** Sizes the transfers to or from one peer, so that each takes about `targetMs` on a slow link. */
export class TransferSize {
  readonly #targetMs: Millis;
  #bytes = minBytes;

  constructor(targetMs: Millis) {
    this.#targetMs = targetMs;
  }

  /** The size of the next transfer. The caller applies its own upper limit. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Records a transfer. One that ended in time never lowers the size, because the sender may have had no more data. */
  record(bytes: number, elapsedMs: Millis): void {
    const fitting = Math.floor((bytes * this.#targetMs) / Math.max(1, elapsedMs));
    this.#bytes = Math.max(fitting, elapsedMs > this.#targetMs ? minBytes : this.#bytes);
  }
}
