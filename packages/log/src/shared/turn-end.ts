/**
 * Runs what has to happen at the end of a turn, for the whole store. Of many logs it takes as many as fit in a slice;
 * the rest goes on in later turns, and what is added meanwhile waits behind it. After the death of a broker a thousand
 * logs write a file for their new leader epoch, each with its first batch.
 */
import type { Millis, World } from '@tidelog/core';

export interface DeferredTask {
  runDeferred(): void;
}

const sliceMs: Millis = 10;
/** The clock is looked at after so many. */
const tasksPerClockCheck = 32;

export class DeferredTaskQueue {
  readonly #world: Pick<World, 'clock' | 'timers'>;
  #tasks: DeferredTask[] = [];
  #backlog: DeferredTask[] = [];

  constructor(world: Pick<World, 'clock' | 'timers'>) {
    this.#world = world;
  }

  add(task: DeferredTask): void {
    this.#tasks.push(task);
    if (this.#tasks.length === 1) this.#world.timers.endOfTurn(() => this.#run());
  }

  #run(): void {
    const tasks = this.#tasks;
    this.#tasks = [];
    if (this.#backlog.length > 0) for (const task of tasks) this.#backlog.push(task);
    else this.#slice(tasks);
  }

  #slice(tasks: readonly DeferredTask[]): void {
    const { clock, timers } = this.#world;
    const until = tasks.length > tasksPerClockCheck ? clock.monotonic() + sliceMs : Infinity;
    let done = 0;
    for (const task of tasks) {
      if (done > 0 && done % tasksPerClockCheck === 0 && clock.monotonic() >= until) break;
      task.runDeferred();
      done++;
    }
    this.#backlog = tasks.slice(done);
    if (this.#backlog.length > 0) timers.after(0, () => this.#slice(this.#backlog));
  }
}
