/**
 * An iterator that splits a long task into short steps so that the task does not block the event loop. Each `next()`
 * call runs one step, and the caller can yield to the event loop between calls.
 */
export type Steps = Iterator<void, void>;

/**
 * Like `Steps`, but returns the task's result. If it yields a promise, `Scheduler.run` awaits that promise before the
 * next step. The promise must not reject.
 */
export type StepsTo<Result> = Iterator<unknown, Result, undefined>;

/** A computation that yields between its steps. `yield*` composes it, and `runSteps` or `Scheduler.run` runs it. */
export type Stepped<Result> = Generator<undefined, Result, undefined>;

/** Runs the first step. Returns the remaining steps, or undefined if the task is complete. */
export function firstStepOf(steps: Steps): Steps | undefined {
  return steps.next().done === true ? undefined : steps;
}

/** Runs all steps at once, and returns their result. */
export function runSteps<Result>(steps: Iterator<undefined, Result, undefined>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}
