/**
 * Runs what has to happen at the end of a turn, for the whole store. Of many logs it takes as many as fit in a slice;
 * the rest goes on in later turns, and what is added meanwhile waits behind it. After the death of a broker a thousand
 * logs write a file for their new leader epoch, each with its first batch.
 */
import type { Millis, World } from '@tidelog/core';

export interface TurnTask {
  endOfTurn(): void;
}

const sliceMs: Millis = 10;
/** The clock is looked at after so many. */
const tasksAtOnce = 32;

export class TurnEnd {
  readonly #world: Pick<World, 'clock' | 'timers'>;
  #tasks: TurnTask[] = [];
  #late: TurnTask[] = [];

  constructor(world: Pick<World, 'clock' | 'timers'>) {
    this.#world = world;
  }

  add(task: TurnTask): void {
    this.#tasks.push(task);
    if (this.#tasks.length === 1) this.#world.timers.endOfTurn(() => this.#run());
  }

  #run(): void {
    const tasks = this.#tasks;
    this.#tasks = [];
    if (this.#late.length > 0) for (const task of tasks) this.#late.push(task);
    else this.#slice(tasks);
  }

  #slice(tasks: readonly TurnTask[]): void {
    const { clock, timers } = this.#world;
    const until = tasks.length > tasksAtOnce ? clock.monotonic() + sliceMs : Infinity;
    let done = 0;
    for (const task of tasks) {
      if (done > 0 && done % tasksAtOnce === 0 && clock.monotonic() >= until) break;
      task.endOfTurn();
      done++;
    }
    this.#late = tasks.slice(done);
    if (this.#late.length > 0) timers.after(0, () => this.#slice(this.#late));
  }
}
