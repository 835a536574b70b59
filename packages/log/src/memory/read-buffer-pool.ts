/**
 * The buffers for file reads. Allocating one for every read would cause page faults and garbage collections. Releasing
 * a buffer is optional: the garbage collector frees any buffer that is not released.
 */
import { PeriodicTask, type Millis, type NextRun, type World } from '@tidelog/base';
import { BufferPool } from './buffer-pool.ts';

/** The pool is emptied after it has been unused for this long. */
const idleTimeoutMs: Millis = 5000;

export class ReadBufferPool {
  readonly #pool: BufferPool;
  readonly #idleCheck: PeriodicTask;
  #isUsed = false;

  constructor(world: Pick<World, 'timers'>, maxBytes: number) {
    this.#idleCheck = new PeriodicTask(world, { intervalMs: idleTimeoutMs, run: () => this.#clearIfUnused() });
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
    this.#idleCheck.startIfIdle(idleTimeoutMs);
  }

  close(): void {
    this.#idleCheck.stop();
    this.#pool.clear();
  }

  #clearIfUnused(): NextRun {
    const wasUsed = this.#isUsed;
    this.#isUsed = false;
    if (!wasUsed) this.#pool.clear();
    return { delayMs: wasUsed ? idleTimeoutMs : Infinity };
  }
}
