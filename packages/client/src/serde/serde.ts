/** Serializers and deserializers. The built-in ones are byte-compatible with their Java counterparts. */
import { inspect } from 'node:util';
import { stringifyExactJson } from '@tidelog/base';
import { adoptThenable, andThen, type MaybePromise } from '../thenable.ts';
import { InvalidRecordError } from './invalid-record.ts';
import { jsonReader, parseJson } from './json-reader.ts';
import { stringifyKey, writeChecked, writeFitted } from './json-writer.ts';
import { declaresRevived, declaresTransform } from './revive.ts';
import { inputSchemaOf, isStandardSchema, validatorOf, type StandardSchema } from './standard-schema.ts';

/** Tells a serde what it is processing, for example to derive a schema registry subject. */
export interface SerdeContext {
  /** The topic name. */
  readonly topic: string;
  /** Whether the data is the record's key or its value. */
  readonly part: 'key' | 'value';
  /**
   * True if the caller retries a temporary failure, as consumers do. A deserializer should then reject instead of
   * waiting for a retry of its own, because it takes a part of `concurrency` while it runs.
   */
  readonly isRetried?: boolean | undefined;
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
type TextFormat<T> = (value: T, context: SerdeContext) => MaybePromise<string | Buffer>;
type TextParser<T> = (text: string) => T | Promise<T>;

/**
 * Maps a serde's `deserialize` function to a faster parser that takes a string instead of a Buffer. The map is keyed by
 * the function, so a copy of a serde that overrides `deserialize` does not inherit the parser.
 */
const textParsers = new WeakMap<object, TextParser<unknown>>();
/** Likewise maps a serde's `serialize` function to one that returns a string instead of a Buffer. */
const textFormats = new WeakMap<object, (value: never, context: SerdeContext) => unknown>();

/** A serde for UTF-8 strings. Writing a value with a lone surrogate, such as half of an emoji, throws a `TypeError`. */
export const string: Serde<string> = ofText(checkedString, (text) => text);

function checkedString(value: string, { part }: SerdeContext): string | Buffer {
  // A JavaScript caller can pass anything. This copies bytes, and throws for null or a number.
  return typeof value === 'string' ? encodableText(part, value) : Buffer.from(value);
}

/** Returns the text, or throws if UTF-8 would change it. A key is not checked, because it must keep its bytes. */
export function encodableText(part: SerdeContext['part'], text: string): string {
  if (part === 'key' || text.isWellFormed()) return text;
  throw new TypeError('Invalid value: UTF-8 cannot encode a lone surrogate. To replace it, call toWellFormed()');
}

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
 * exactly the values that a consumer would reject. With a schema, it writes only the schema's fields, and its defaults.
 *
 * An integer beyond `Number.MAX_SAFE_INTEGER` is read as a `bigint`, unless the validator expects a `number`. Writing a
 * value that JSON cannot represent, such as `NaN` or a `Map`, throws a `TypeError` with its path. A key is written as
 * by `JSON.stringify`, with all its fields and without defaults, because its bytes select its partition.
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
  if (validator === undefined) {
    const options = { marksLargeNumbers: true, usesBigintToJson: true };
    const format: TextFormat<T> = (value, { part }) =>
      part === 'key' ? stringifyKey(value) : stringifyExactJson(value, options);
    return ofText(format, (text) => parseJson(text) as T);
  }
  // A recursive schema may refer to constants that are not initialized yet.
  let codec: JsonCodec<T> | undefined;
  return ofText(
    (value, context) => (codec ??= jsonCodecOf(validator)).format(value, context),
    (text) => (codec ??= jsonCodecOf(validator)).parse(text),
  );
}

interface JsonCodec<T> {
  readonly format: TextFormat<T>;
  readonly parse: TextParser<T>;
}

function jsonCodecOf<T>(validator: StandardSchema<T, unknown> | ((value: unknown) => MaybePromise<T>)): JsonCodec<T> {
  // An ArkType schema is also a function, so check for a schema first.
  const isSchema = isStandardSchema(validator);
  const schema = isSchema ? inputSchemaOf(validator) : {};
  const parse = jsonReader(isSchema ? validatorOf(validator) : (value) => adoptThenable(validator(value)), schema);
  const options = { usesBigintToJson: !declaresRevived(schema), hasTransform: declaresTransform(schema) };
  const format: TextFormat<T> = (value, { part }) => {
    if (part === 'key') {
      const text = stringifyKey(value);
      return andThen(parse(text), () => text);
    }
    if (isSchema) return writeFitted(value, parse, schema, options);
    return andThen(writeChecked(value, parse, options), ({ text }) => text);
  };
  return { format, parse };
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
  const serialize: Serde<T, Input | null>['serialize'] = (value, context) =>
    value === null ? null : serde.serialize(value, context);
  textFormats.set(serialize, (value: Input | null, context) =>
    value === null ? null : serializeWith(serde, value, context),
  );
  return { serialize, deserialize, usesRegistry: serde.usesRegistry };
}

/** Returns the parser of a text-based serde, which lets the consumer decode a string without allocating a Buffer. */
export function textParserOf({ deserialize }: { readonly deserialize: object }): TextParser<unknown> | undefined {
  return textParsers.get(deserialize);
}

/** Serializes a key or value. A text-based serde returns a string, which the producer encodes directly into a batch. */
export function serializeWith<Input>(serde: Serde<unknown, Input>, value: Input, context: SerdeContext): unknown {
  const format = textFormats.get((serde as { readonly serialize: object }).serialize);
  return format === undefined ? serde.serialize(value, context) : format(value as never, context);
}

function ofText<T>(format: TextFormat<T>, parse: TextParser<T>): Serde<T> {
  const deserialize: Deserialize<T> = (bytes, context) => parse(present(bytes, context).toString('utf8'));
  const serialize: Serde<T>['serialize'] = (value, context) => andThen(format(value, context), toBytes);
  textParsers.set(deserialize, parse);
  textFormats.set(serialize, format);
  return { serialize, deserialize };
}

function toBytes(text: string | Buffer): Buffer {
  return typeof text === 'string' ? Buffer.from(text, 'utf8') : text;
}

function fixed<T>(size: number, write: (buffer: Buffer, value: T) => void, read: (buffer: Buffer) => T): Serde<T> {
  return {
    serialize(value, { part }) {
      const buffer = Buffer.allocUnsafe(size);
      write(buffer, value);
      // Node.js writes 1.5 as the integer 1, and null as 0. A key must keep its bytes.
      if (part === 'key' || read(buffer) === value || Object.is(read(buffer), value)) return buffer;
      throw new TypeError(`Invalid value: a consumer would read ${inspect(value)} as ${inspect(read(buffer))}`);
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
