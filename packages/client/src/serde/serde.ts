/**
 * How keys and values become bytes and come back. The built-in ones write what Java's serializers of the same kind
 * write, so that programs in other languages read them.
 */

/** Where a record is going, or where it came from: what a schema registry, for instance, needs to know. */
export interface SerdeContext {
  readonly topic: string;
  readonly part: 'key' | 'value';
}

/** Both directions may be asynchronous, to look up a schema; then records of a partition still stay in order. */
export interface Serde<T> {
  serialize(value: T, context: SerdeContext): Buffer | null | Promise<Buffer | null>;
  /** Throws when the bytes, or their absence, are nothing that it writes. */
  deserialize(bytes: Buffer | null, context: SerdeContext): T | Promise<T>;
}

type Deserialize<T> = (bytes: Buffer | null, context: SerdeContext) => T | Promise<T>;
type TextParser<T> = (text: string) => T;

/** By `deserialize` and not by serde: who makes one of another's parts, and replaces this one, means it. */
const textParsers = new WeakMap<object, TextParser<unknown>>();

/** UTF-8. */
export const string: Serde<string> = ofText(
  (value) => value,
  (text) => text,
);

/** The bytes as they are. They share the memory of the whole answer they came in: copy what you keep for long. */
export const bytes: Serde<Buffer> = {
  serialize: (value) => value,
  deserialize: present,
};

/**
 * JSON text. The type is a promise that nobody checks; pass `check` to have each value looked at (Zod's `parse`
 * fits).
 */
export function json<T = unknown>(validate: (value: unknown) => T = (value) => value as T): Serde<T> {
  return ofText(
    (value) => JSON.stringify(value),
    (text) => validate(JSON.parse(text)),
  );
}

/** Four bytes, big-endian: Java's Integer. */
export const int32: Serde<number> = fixed(
  4,
  (buffer, value) => buffer.writeInt32BE(value),
  (buffer) => buffer.readInt32BE(),
);

/** Eight bytes, big-endian: Java's Long. */
export const int64: Serde<bigint> = fixed(
  8,
  (buffer, value) => buffer.writeBigInt64BE(value),
  (buffer) => buffer.readBigInt64BE(),
);

/** Eight bytes, big-endian: Java's Double. */
export const double: Serde<number> = fixed(
  8,
  (buffer, value) => buffer.writeDoubleBE(value),
  (buffer) => buffer.readDoubleBE(),
);

/** Also takes null: for records without a key, and for the tombstones of a compacted topic. */
export function nullable<T>(serde: Serde<T>): Serde<T | null> {
  const deserialize: Deserialize<T | null> = (bytes, context) => {
    return bytes === null ? null : serde.deserialize(bytes, context);
  };
  const parse = textParserOf(serde);
  if (parse !== undefined) textParsers.set(deserialize, parse);
  return {
    serialize: (value, context) => (value === null ? null : serde.serialize(value, context)),
    deserialize,
  };
}

/** What makes the value of its text, for a serde that wants nothing else of the bytes: they need no Buffer then. */
export function textParserOf({ deserialize }: { readonly deserialize: object }): TextParser<unknown> | undefined {
  return textParsers.get(deserialize);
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
      if (buffer.length !== size) throw new TypeError(`The ${context.part} has ${buffer.length} bytes and not ${size}`);
      return read(buffer);
    },
  };
}

export function present(bytes: Buffer | null, { part }: SerdeContext): Buffer {
  if (bytes !== null) return bytes;
  throw new TypeError(`The record has no ${part}. Where that is allowed, wrap the serde: nullable(...)`);
}
