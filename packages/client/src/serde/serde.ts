/** Serializers and deserializers. The built-in ones are byte-compatible with their Java counterparts. */
import { adoptThenable } from '../thenable.ts';
import { invalidRecord, InvalidRecordError } from './invalid-record.ts';
import { isStandardSchema, validatorOf, type StandardSchema } from './standard-schema.ts';

/** Tells a serde what it is processing, for example to derive a schema registry subject. */
export interface SerdeContext {
  /** The topic name. */
  readonly topic: string;
  /** Whether the data is the record's key or its value. */
  readonly part: 'key' | 'value';
}

/**
 * A serializer and deserializer for keys or values. Either may be asynchronous; record order is still preserved.
 * Consumers receive `T`, and producers pass `Input`. The two differ for a schema with defaults or transformations.
 */
export interface Serde<T, Input = T> {
  /** Converts a value to bytes. Returning `null` produces a null key or a tombstone. */
  serialize(value: Input, context: SerdeContext): Buffer | null | Promise<Buffer | null>;
  /**
   * Converts bytes to a value. To report invalid bytes, throw synchronously or reject with an `InvalidRecordError`. Any
   * other rejection, and any error with `retriable: true`, is a temporary failure: the consumer retries the record
   * indefinitely and never skips or dead-letters it.
   */
  deserialize(bytes: Buffer | null, context: SerdeContext): T | Promise<T>;
  /**
   * True if the bytes contain the ID of a registered schema, so that equal values can have different bytes. A table
   * with such keys needs `keyBy`. A serde that wraps another one must copy this property.
   */
  readonly usesRegistry?: boolean | undefined;
}

type Deserialize<T> = (bytes: Buffer | null, context: SerdeContext) => T | Promise<T>;
type TextParser<T> = (text: string) => T | Promise<T>;

/**
 * Maps a serde's `deserialize` function to a faster parser that takes a string instead of a Buffer. The map is keyed by
 * the function, so a copy of a serde that overrides `deserialize` does not inherit the parser.
 */
const textParsers = new WeakMap<object, TextParser<unknown>>();

/** A serde for UTF-8 strings. */
export const string: Serde<string> = ofText(
  (value) => value,
  (text) => text,
);

/** A serde for raw bytes. A consumed buffer shares memory with its whole fetch response, so copy it to retain it. */
export const bytes: Serde<Buffer> = {
  serialize: (value) => value,
  deserialize: present,
};

/**
 * Creates a serde for JSON. The type `T` is not checked at runtime unless you pass a validator: a Standard Schema, such
 * as one from Zod, Valibot or ArkType, or a function that throws for an invalid value.
 *
 * The consumer returns the validator's output. The producer validates the JSON that it is about to write, so it rejects
 * exactly the values that a consumer would reject.
 *
 * @example
 * ```ts
 * const orders = topic('orders', { value: json(z.object({ item: z.string(), amount: z.number().positive() })) });
 * ```
 */
export function json<T = unknown, Input = T>(validator?: StandardSchema<T, Input>): Serde<T, Input>;
/**
 * Creates a serde for JSON that passes each parsed value through `validate`, both when producing and consuming. An
 * asynchronous function must reject with `InvalidRecordError` for an invalid value, because other rejections are
 * retried.
 */
export function json<T>(validate: (value: unknown) => T | Promise<T>): Serde<T>;
export function json<T>(validator?: StandardSchema<T, unknown> | ((value: unknown) => T | Promise<T>)): Serde<T> {
  const format = (value: T): string => {
    const text = JSON.stringify(value) as string | undefined;
    if (text === undefined) throw new TypeError(`Cannot serialize a value of type ${typeof value} as JSON`);
    return text;
  };
  if (validator === undefined) return ofText(format, (text) => parseJson(text) as T);
  // An ArkType schema is also a function, so check for a schema first.
  const validate = isStandardSchema(validator) ? validatorOf(validator) : validator;
  const parse: TextParser<T> = (text) => validate(parseJson(text));
  return {
    ...ofText(format, parse),
    serialize(value) {
      const text = format(value);
      const checked = adoptThenable(parse(text));
      return checked instanceof Promise ? checked.then(() => Buffer.from(text)) : Buffer.from(text);
    },
  };
}

/** A serde for 32-bit big-endian integers, compatible with Java's `IntegerSerializer`. */
export const int32: Serde<number> = fixed(
  4,
  (buffer, value) => buffer.writeInt32BE(value),
  (buffer) => buffer.readInt32BE(),
);

/** A serde for 64-bit big-endian integers, compatible with Java's `LongSerializer`. */
export const int64: Serde<bigint> = fixed(
  8,
  (buffer, value) => buffer.writeBigInt64BE(value),
  (buffer) => buffer.readBigInt64BE(),
);

/** A serde for 64-bit big-endian floats, compatible with Java's `DoubleSerializer`. */
export const double: Serde<number> = fixed(
  8,
  (buffer, value) => buffer.writeDoubleBE(value),
  (buffer) => buffer.readDoubleBE(),
);

/** Wraps a serde to allow `null`, for records without a key and for tombstones. */
export function nullable<T, Input = T>(serde: Serde<T, Input>): Serde<T | null, Input | null> {
  const deserialize: Deserialize<T | null> = (bytes, context) => {
    return bytes === null ? null : serde.deserialize(bytes, context);
  };
  const parse = textParserOf(serde);
  if (parse !== undefined) textParsers.set(deserialize, parse);
  return {
    serialize: (value, context) => (value === null ? null : serde.serialize(value, context)),
    deserialize,
    usesRegistry: serde.usesRegistry,
  };
}

/** Returns the parser of a text-based serde, which lets the consumer decode a string without allocating a Buffer. */
export function textParserOf({ deserialize }: { readonly deserialize: object }): TextParser<unknown> | undefined {
  return textParsers.get(deserialize);
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw invalidRecord(error);
  }
}

function ofText<T>(format: (value: T) => string, parse: TextParser<T>): Serde<T> {
  const deserialize: Deserialize<T> = (bytes, context) => parse(present(bytes, context).toString('utf8'));
  textParsers.set(deserialize, parse);
  return { serialize: (value) => Buffer.from(format(value), 'utf8'), deserialize };
}

function fixed<T>(size: number, write: (buffer: Buffer, value: T) => void, read: (buffer: Buffer) => T): Serde<T> {
  return {
    serialize(value) {
      const buffer = Buffer.allocUnsafe(size);
      write(buffer, value);
      return buffer;
    },
    deserialize(bytes, context) {
      const buffer = present(bytes, context);
      if (buffer.length !== size)
        throw new InvalidRecordError(`Invalid ${context.part} length: expected ${size} bytes, got ${buffer.length}`);
      return read(buffer);
    },
  };
}

export function present(bytes: Buffer | null, { part }: SerdeContext): Buffer {
  if (bytes !== null) return bytes;
  throw new InvalidRecordError(`The record has no ${part}. To allow null, wrap the serde in nullable(...)`);
}
