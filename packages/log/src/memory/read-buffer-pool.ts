/**
 * The buffers for file reads. Allocating one for every read would cause page faults and garbage collections. Releasing
 * a buffer is optional: the garbage collector frees any buffer that is not released.
 */
import type { Millis, Timer, World } from '@tidelog/core';
import { BufferPool } from './buffer-pool.ts';

/** The pool is emptied after it has been unused for this long. */
const idleTimeoutMs: Millis = 5000;

export class ReadBufferPool {
  readonly #timers: World['timers'];
  readonly #pool: BufferPool;
  #timer: Timer | undefined;
  #isUsed = false;

  constructor({ timers }: Pick<World, 'timers'>, maxBytes: number) {
    this.#timers = timers;
    this.#pool = new BufferPool(maxBytes);
  }

  /** Returns a buffer of at least `length` bytes. */
  acquire(length: number): Buffer {
    this.#isUsed = true;
    return this.#pool.acquire(length);
  }

  /** Returns a buffer to the pool. The caller must not access it afterward. */
  release(buffer: Buffer): void {
    this.#pool.release(buffer);
    this.#timer ??= this.#timers.after(idleTimeoutMs, () => this.#review());
  }

  close(): void {
    this.#timer?.cancel();
    this.#pool.clear();
  }

  #review(): void {
    this.#timer = undefined;
    if (!this.#isUsed) return this.close();
    this.#isUsed = false;
    this.#timer = this.#timers.after(idleTimeoutMs, () => this.#review());
  }
}
