/** Writes JSON text, and reads it back as a consumer would. */
import { isDeepStrictEqual } from 'node:util';
import { mayHaveUnsafeInteger, parseExactJson, stringifyExactJson, type ExactJsonOptions } from '@tidelog/base';
import { andThen, type MaybePromise } from '../thenable.ts';
import { orIfInvalid } from './invalid-record.ts';
import type { JsonReader } from './json-reader.ts';
import { afterToJson, fitToSchema, hasSameFields } from './schema-fields.ts';
import { revive, type SchemaNode } from './revive.ts';
import { rejectedNamesOf } from './standard-schema.ts';

export interface Written<T> {
  readonly text: string;
  /** The value that a consumer receives. */
  readonly read: T;
}

/** The bytes of a key select its partition and identify it in a table, so they are always those of `JSON.stringify`. */
export function stringifyKey(key: unknown): string {
  let text: string | undefined;
  try {
    text = JSON.stringify(key);
  } catch {
    // The key has a bigint, or fails again with a better message.
  }
  return text ?? stringifyExactJson(key);
}

/** Writes a value that a consumer accepts, and whose large integers keep their type and their digits. */
export function writeChecked<T>(
  value: unknown,
  reader: JsonReader<T>,
  options: ExactJsonOptions,
): MaybePromise<Written<T>> {
  const text = stringifyExactJson(value, options);
  let hasUnsafeInteger = false;
  let changedInInput: string[] | undefined;
  // A transform can rename or convert a rounded integer, so that the output does not show it.
  const checkInput = (input: unknown): void => {
    hasUnsafeInteger = mayHaveUnsafeInteger(text);
    if (hasUnsafeInteger) changedInInput = findChangedInteger(value, input);
  };
  return andThen(reader(text, checkInput), (read) => {
    const path = changedInInput ?? (hasUnsafeInteger ? findChangedInteger(value, read) : undefined);
    if (path === undefined) return { text, read };
    // Digits come first, because other languages do not read a number with an exponent as an integer.
    if (options.marksLargeNumbers !== true) return writeChecked(value, reader, { ...options, marksLargeNumbers: true });
    throw new TypeError(
      `Invalid ${path.join('.') || 'value'}: a consumer would round this bigint, because the schema declares a number`,
    );
  });
}

/** Returns the path of a large integer that is sent as a `number` and read as a `bigint`, or the reverse. */
function findChangedInteger(given: unknown, read: unknown): string[] | undefined {
  const sent = afterToJson(given);
  if (typeof sent === 'bigint' || typeof sent === 'number') {
    const other = typeof sent === 'bigint' ? 'number' : 'bigint';
    return typeof read === other && Math.abs(Number(sent)) > Number.MAX_SAFE_INTEGER ? [] : undefined;
  }
  if (typeof sent !== 'object' || sent === null || typeof read !== 'object' || read === null) return undefined;
  for (const [key, child] of Object.entries(sent)) {
    const path = findChangedInteger(child, Reflect.get(read, key));
    if (path !== undefined) return [key, ...path];
  }
  return undefined;
}

/**
 * Writes a schema's input, so that its transforms take effect once, in the consumer. Omits the fields that the schema
 * removes, and adds its defaults, unless that would change the value that a consumer receives.
 */
export function writeFitted<T>(
  value: unknown,
  reader: JsonReader<T>,
  schema: SchemaNode,
  options: ExactJsonOptions & { readonly hasTransform: boolean },
): MaybePromise<string> {
  let first: MaybePromise<Written<T>>;
  try {
    first = writeChecked(value, reader, options);
  } catch (error) {
    // The cause may be a field that is not written anyway.
    const declared = fitToSchema(value, schema);
    if (declared === value) throw error;
    return writeFitted(declared, reader, schema, options);
  }
  return andThen(first, ({ text, read }) => {
    // A transform can output a field with the name of one that the schema has removed.
    if (!options.hasTransform && hasSameFields(value, read)) return text;
    // The caller may have changed its value while an asynchronous schema ran.
    const sent = first instanceof Promise ? revive(parseExactJson(text), schema, 'number') : value;
    const writeDeclared = (): MaybePromise<string> =>
      andThen(writeChecked(fitToSchema(sent, schema), reader, options), (written) => written.text);
    /** Returns undefined if a consumer would not receive the same value. */
    const writeWithDefaults = (rejectedDefaults: readonly string[]): MaybePromise<string | undefined> => {
      const fitted = fitToSchema(sent, schema, { output: read, rejectedDefaults });
      if (fitted === sent) return text;
      const write = (): MaybePromise<string | undefined> =>
        andThen(writeChecked(fitted, reader, options), (again) =>
          isDeepStrictEqual(again.read, read) ? again.text : undefined,
        );
      // A default need not be valid, as in `z.url().default('')`. The other defaults are still written.
      return orIfInvalid(write, (error) => {
        const names = rejectedDefaults.length === 0 ? rejectedNamesOf(error) : [];
        return names.length === 0 ? undefined : writeWithDefaults(names);
      });
    };
    const second = writeWithDefaults([]);
    if (first instanceof Promise || !(second instanceof Promise))
      return andThen(second, (fittedText) => fittedText ?? writeDeclared());
    // Zod reports the exception of a synchronous check as a rejection. The write must stay synchronous.
    second.catch(() => undefined);
    return writeDeclared();
  });
}
