/**
 * A long task split into steps so that it does not block the event loop. Each `next()` call runs one step, and the
 * caller can yield between steps.
 */
export type Steps = Iterator<void, void>;

/** Runs the first step. Returns the remaining steps, or undefined if the task is complete. */
export function firstStepOf(steps: Steps): Steps | undefined {
  return steps.next().done === true ? undefined : steps;
}
