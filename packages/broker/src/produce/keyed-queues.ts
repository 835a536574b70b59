import { getOrCreate, type Steps } from '@tidelog/base';
import { Semaphore } from '@tidelog/log';
import type { RequestContext } from '@tidelog/net';

/** Runs the tasks with the same key one at a time, in order. */
export class KeyedQueues {
  readonly #queues = new Map<string, { readonly turn: Semaphore; tasks: number }>();

  /** With a `context`, returns undefined if its connection closes before the task's turn. */
  *run<Result>(
    key: string,
    steps: Steps<Result, Promise<void>>,
    context?: RequestContext,
  ): Steps<Result | undefined, Promise<void>> {
    const queue = getOrCreate(this.#queues, key, () => ({ turn: new Semaphore(1), tasks: 0 }));
    queue.tasks++;
    try {
      return yield* queue.turn.runSteps(steps, (cancel) => context?.onClose(cancel));
    } finally {
      queue.tasks--;
      if (queue.tasks === 0) this.#queues.delete(key);
    }
  }
}
