/**
 * Runs the tasks of all logs at the end of the current event loop iteration. If they take too long, the remaining tasks
 * run in later iterations, ahead of newer tasks. This keeps the event loop responsive after a broker fails, when a
 * thousand logs may each write a leader epoch checkpoint with their first batch.
 */
import type { Millis, World } from '@tidelog/base';

export interface DeferredTask {
  runDeferred(): void;
}

const sliceMs: Millis = 10;
/** The number of tasks to run before checking whether it is time to yield to the event loop. */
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
