/** Reads JSON text for a validator. The client's `json()` and the schema registry's share it. */
import { mayHaveUnsafeInteger, parseExactJson } from '@tidelog/base';
import type { MaybePromise } from '../thenable.ts';
import { invalidRecord, orIfInvalid } from './invalid-record.ts';
import { declaresRevived, revive, type SchemaNode } from './revive.ts';

/** If the reader converts integers, `onInput` receives each value that the validator is about to receive. */
export type JsonReader<T> = (text: string, onInput?: (input: unknown) => void) => MaybePromise<T>;

/** Returns a reader that passes integers and dates to `validate` in the types that its JSON Schema expects. */
export function jsonReader<T>(validate: (value: unknown) => MaybePromise<T>, expected: SchemaNode): JsonReader<T> {
  const needsReviving = declaresRevived(expected);
  const conversions: readonly ((text: string) => unknown)[] = [
    (text) => revive(parseJson(text), expected, 'number'),
    // The number in a union may have a constraint, such as a maximum, that the bigint lacks.
    ...(needsReviving ? [(text: string) => revive(parseJson(text), expected, 'bigint')] : []),
    // The schema may not describe the validator's input. A function, for example, may insist on a `number`.
    (text) => parseJson(text, JSON.parse),
  ];
  function readConverted([text, onInput]: Parameters<JsonReader<T>>, errors: readonly unknown[]): MaybePromise<T> {
    const convert = conversions[errors.length];
    if (convert === undefined) throw errors[0];
    const input = convert(text);
    onInput?.(input);
    return orIfInvalid(
      () => validate(input),
      (error) => readConverted([text, onInput], [...errors, error]),
    );
  }
  return (text, onInput) =>
    needsReviving || mayHaveUnsafeInteger(text)
      ? readConverted([text, onInput], [])
      : validate(parseJson(text, JSON.parse));
}

export function parseJson(text: string, parse: (text: string) => unknown = parseExactJson): unknown {
  try {
    return parse(text);
  } catch (error) {
    throw invalidRecord(error);
  }
}
