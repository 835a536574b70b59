/**
 * A step generator: a long task that yields between short steps, so that it does not block the event loop. `yield*`
 * composes it, and `Scheduler.run` or `runSteps` runs it. See "Step generators" in ARCHITECTURE.md.
 *
 * A task that must also wait declares `Wait`, and yields that promise. `Scheduler.run` awaits it before the next step.
 * The promise must not reject.
 */
export type Steps<Result = void, Wait extends Promise<unknown> = never> = Generator<
  Wait | undefined,
  Result,
  undefined
>;

/** Runs the first step. Returns the remaining steps, or undefined if the task is complete. */
export function firstStepOf(steps: Steps): Steps | undefined {
  return steps.next().done === true ? undefined : steps;
}

/** Runs all steps at once, and returns their result. */
export function runSteps<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}
