/**
 * Makes a confirmation apply only to the state that was shown. Kafka's protocol has no such conditions, so a caller
 * reads the state again immediately before its change.
 */
import { isDeepStrictEqual } from 'node:util';

/** The parts of a resource's state, by name. The values are JSON. */
export type Facts = Readonly<Record<string, unknown>>;

export class StateChangedError extends Error {}

const changes: Readonly<Record<string, string>> = {
  topicId: 'was deleted and created again',
  sourceId: 'was deleted and created again',
  isFinished: 'already exists as a dead or completed job',
  createdAt: 'was replaced by another job with the same ID',
  transaction: 'has ended',
};

/**
 * `subject` starts the error's message, as in `Topic orders`. The message has no values, which the caller may not be
 * authorized to read.
 *
 * @throws {StateChangedError} if a fact in `expected` now has another value.
 */
export function checkUnchanged(subject: string, expected: Facts, current: Facts): void {
  const changed = Object.keys(expected).find(
    (name) => !isDeepStrictEqual(asJson(expected[name]), asJson(current[name])),
  );
  if (changed === undefined) return;
  const existence = current['exists'] === true ? 'already exists' : 'no longer exists';
  const isAboutExistence = changed === 'exists' || current['exists'] === false;
  const reason = isAboutExistence ? existence : (changes[changed] ?? `has changed since it was shown (${changed})`);
  throw new StateChangedError(`${subject} ${reason}. This request changed nothing`);
}

/** Removes undefined fields, which a request cannot carry. */
function asJson(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value ?? null));
}
