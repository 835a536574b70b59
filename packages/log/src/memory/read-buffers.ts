/**
 * The large buffers that files are read into, used again once what was read has been sent. New ones of a mebibyte for
 * every read would cost the pages of each, and garbage collections to get rid of them.
 *
 * A buffer comes back only from a reader who says that it is done with it, which is an offer: whoever keeps what was
 * read, or loses it, leaves it to the garbage collector.
 */
import type { Millis, Timer, World } from '@tidelog/core';

/** Below this a new one costs little. */
const minPooledBytes = 256 * 1024;
const roundedTo = 64 * 1024;
/** Unused for so long: nobody reads files any more. */
const idleTimeoutMs: Millis = 5000;

export class ReadBufferPool {
  readonly #timers: World['timers'];
  readonly #maxBytes: number;
  #free: Buffer[] = [];
  #freeBytes = 0;
  #timer: Timer | undefined;
  #isUsed = false;

  constructor({ timers }: Pick<World, 'timers'>, maxBytes: number) {
    this.#timers = timers;
    this.#maxBytes = maxBytes;
  }

  /** One of at least that length, and not much more; undefined where it would not be worth it. */
  acquire(length: number): Buffer | undefined {
    if (length < minPooledBytes) return undefined;
    this.#isUsed = true;
    const index = this.#free.findIndex((buffer) => buffer.length >= length && buffer.length <= 2 * length);
    const [buffer] = index < 0 ? [] : this.#free.splice(index, 1);
    if (buffer === undefined) return Buffer.allocUnsafeSlow(Math.ceil(length / roundedTo) * roundedTo);
    this.#freeBytes -= buffer.length;
    return buffer;
  }

  /** Nobody reads what is in it any more. */
  release(buffer: Buffer): void {
    if (this.#freeBytes + buffer.length > this.#maxBytes) return;
    this.#free.push(buffer);
    this.#freeBytes += buffer.length;
    this.#timer ??= this.#timers.after(idleTimeoutMs, () => this.#review());
  }

  close(): void {
    this.#timer?.cancel();
    this.#free = [];
    this.#freeBytes = 0;
  }

  #review(): void {
    this.#timer = undefined;
    if (!this.#isUsed) return this.close();
    this.#isUsed = false;
    this.#timer = this.#timers.after(idleTimeoutMs, () => this.#review());
  }
}
