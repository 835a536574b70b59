/** Reads JSON text for a validator. The client's `json()` and the schema registry's share it. */
import { mayHaveUnsafeInteger, parseExactJson } from '@tidelog/base';
import type { MaybePromise } from '../thenable.ts';
import { invalidRecord, orIfInvalid } from './invalid-record.ts';
import { declaresRevived, revive, type SchemaNode } from './revive.ts';

export type JsonReader<T> = (text: string) => MaybePromise<T>;

/** Returns a reader that passes integers and dates to `validate` in the types that its JSON Schema expects. */
export function jsonReader<T>(validate: (value: unknown) => MaybePromise<T>, expected: SchemaNode): JsonReader<T> {
  const needsReviving = declaresRevived(expected);
  return (text) => {
    if (!needsReviving && !mayHaveUnsafeInteger(text)) return validate(parseJson(text, JSON.parse));
    const revived = revive(parseJson(text), expected);
    // The schema may not describe the validator's input. A function, for example, may insist on a `number`.
    const withJsonTypes = (error: unknown): MaybePromise<T> =>
      orIfInvalid(
        () => validate(JSON.parse(text)),
        () => {
          throw error;
        },
      );
    return orIfInvalid(() => validate(revived), withJsonTypes);
  };
}

export function parseJson(text: string, parse: (text: string) => unknown = parseExactJson): unknown {
  try {
    return parse(text);
  } catch (error) {
    throw invalidRecord(error);
  }
}
