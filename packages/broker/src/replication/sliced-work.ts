/**
 * A FIFO work queue that runs for only a short time in each event loop iteration, so that a metadata delta with
 * thousands of partitions does not block the event loop. Work starts synchronously and continues in later iterations.
 * New tasks run after all queued tasks.
 */
import type { Millis, World } from '@tidelog/core';

const sliceMs: Millis = 10;

export class SlicedWork {
  readonly #world: Pick<World, 'clock' | 'timers'>;
  /** Each entry does one unit of work per call, and returns true if it needs to be called again. */
  #queue: (() => boolean)[] = [];
  #next = 0;
  #scheduled = false;

  constructor(world: Pick<World, 'clock' | 'timers'>) {
    this.#world = world;
  }

  add(task: () => void): void {
    this.addEach([task], (only) => only());
  }

  /** Queues `task` for each item, in order. The iterable is consumed lazily. */
  addEach<T>(items: Iterable<T>, task: (item: T) => void): void {
    const iterator = items[Symbol.iterator]();
    this.#queue.push(() => {
      const next = iterator.next();
      if (next.done === true) return false;
      task(next.value);
      return true;
    });
  }

  /**
   * Runs queued work until the time budget for this event loop iteration is used up. Does nothing if a later run is
   * already scheduled.
   */
  run(): void {
    if (!this.#scheduled) this.#slice();
  }

  /** True if all queued work has completed. */
  get isDone(): boolean {
    return this.#next >= this.#queue.length;
  }

  close(): void {
    this.#queue = [];
    this.#next = 0;
  }

  #slice(): void {
    const { clock, timers } = this.#world;
    const until = clock.monotonic() + sliceMs;
    try {
      while (this.#next < this.#queue.length && clock.monotonic() < until) {
        if (this.#queue[this.#next]?.() !== true) this.#next++;
      }
    } finally {
      this.#scheduled = this.#next < this.#queue.length;
      if (!this.#scheduled) this.close();
      else {
        timers.after(0, () => {
          this.#scheduled = false;
          this.#slice();
        });
      }
    }
  }
}
