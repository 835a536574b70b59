/**
 * The FIFO queue of the tasks that apply metadata to a broker's replicas. It runs with high priority on the
 * `Scheduler`, so that a delta with thousands of partitions does not block the event loop. Tasks start synchronously
 * and continue in later iterations. A task never starts inside another task.
 */
import { Scheduler, type Steps, type World } from '@tidelog/base';

export class MetadataTaskQueue {
  readonly #scheduler: Scheduler;
  /** Each entry does one unit of work per call, and returns true if it needs to be called again. */
  #queue: (() => boolean)[] = [];
  #next = 0;
  #isRunning = false;

  constructor(world: Pick<World, 'clock' | 'timers'>) {
    this.#scheduler = Scheduler.of(world);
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

  /** Starts the queued tasks, unless the queue is already running. */
  run(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    void this.#scheduler.run(this.#steps(), 'high');
  }

  /** True if all queued work has completed. */
  get isDone(): boolean {
    return this.#next >= this.#queue.length;
  }

  close(): void {
    this.#queue = [];
    this.#next = 0;
  }

  *#steps(): Steps {
    try {
      while (!this.isDone) {
        if (this.#queue[this.#next]?.() !== true) this.#next++;
        if (!this.isDone) yield;
      }
    } finally {
      this.#isRunning = false;
      if (this.isDone) this.close();
      // A task has thrown. The error propagates, and the remaining tasks run later.
      else void this.#scheduler.yield('high').then(() => this.run());
    }
  }
}
