/**
 * A pool of large buffers for file reads. Allocating 1 MiB for every read would cause page faults and garbage
 * collections. Releasing a buffer is optional: the garbage collector frees any buffer that is not released.
 */
import type { Millis, Timer, World } from '@tidelog/core';

/** Smaller buffers are cheap to allocate and are not pooled. */
const minPooledBytes = 256 * 1024;
const roundedTo = 64 * 1024;
/** The pool is emptied after it has been unused for this long. */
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

  /** Returns a buffer of at least `length` bytes, or undefined if the length is too small to pool. */
  acquire(length: number): Buffer | undefined {
    if (length < minPooledBytes) return undefined;
    this.#isUsed = true;
    const index = this.#free.findIndex((buffer) => buffer.length >= length && buffer.length <= 2 * length);
    const [buffer] = index < 0 ? [] : this.#free.splice(index, 1);
    if (buffer === undefined) return Buffer.allocUnsafeSlow(Math.ceil(length / roundedTo) * roundedTo);
    this.#freeBytes -= buffer.length;
    return buffer;
  }

  /** Returns a buffer to the pool. The caller must not access it afterward. */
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
