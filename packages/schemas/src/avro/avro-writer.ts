/** Checks a value against an Avro type and encodes it. Fills in defaults and selects union branches. */
import { types } from 'node:util';
import { isOpaque, parseExactJson } from '@tidelog/client/serde';
import { excerpt, rawJson } from '../untrusted-json.ts';
import { describeValue } from '../values.ts';
import { encodeWith, readBytes, type BinaryEncoder } from './avro-binary.ts';
import { branchName, type AvroType, type Field, type RecordType, type UnionType } from './avro-types.ts';
import { impliedBranch, isWrapped, jsKindOf, jsKindOfValue, type Representation } from './avro-values.ts';
import { logicalTypeOf } from './logical-types.ts';

/** A default is JSON in which a union's value is not wrapped, and a logical type has its underlying value. */
type Source = Representation | 'default';

type Write = (encoder: BinaryEncoder, value: unknown) => void;
type Options = { readonly acceptsOlder?: boolean };
type Properties = Readonly<Record<string, unknown>>;

/** An invalid value. Each enclosing value adds its step to the path, so that valid values build no paths. */
class Mismatch extends Error {
  path = '';
}

function within(step: string, error: unknown): unknown {
  if (error instanceof Mismatch) error.path = step + error.path;
  return error;
}

/**
 * Returns a function that encodes a payload. A number of JSON can be raw JSON. With `acceptsOlder`, a value can have
 * the form of an earlier version: an int for a long, a field under its alias, or null for a removed field.
 */
export function avroWriter(type: AvroType, source: Representation, options?: Options): (value: unknown) => Buffer {
  const write = new Compiler(source, options).compile(type);
  const name = 'fullName' in type ? type.fullName : 'value';
  return (value) => {
    const bytes = encode(write, value, name);
    // Confluent's serializers omit the length of a top-level `bytes` value.
    return type.kind === 'bytes' ? readBytes({ bytes, offset: 0 }) : bytes;
  };
}

/** Returns the encoding of the field's default, or undefined if it has none. */
export function encodeDefault(field: Field): Buffer | undefined {
  if (field.default === undefined) return undefined;
  return encode(new Compiler('default').compile(field.type), field.default, `default of ${field.name}`);
}

function encode(write: Write, value: unknown, name: string): Buffer {
  try {
    return encodeWith(write, value);
  } catch (error) {
    throw error instanceof Mismatch ? new TypeError(`Invalid ${name}${error.path}: ${error.message}`) : error;
  }
}

/** Turns a type into closures once, so that writing a value does not inspect the schema. It generates no code. */
class Compiler {
  readonly #source: Source;
  readonly #acceptsOlder: boolean;
  /** Records can be recursive. */
  readonly #records = new Map<RecordType, Write>();

  constructor(source: Source, { acceptsOlder = false }: Options = {}) {
    this.#source = source;
    this.#acceptsOlder = acceptsOlder;
  }

  compile(type: AvroType): Write {
    if (type.kind === 'union') return this.#union(type);
    if (type.kind === 'record') return this.#records.get(type) ?? this.#record(type);
    if ('element' in type) return this.#collection(type, this.compile(type.element));
    // As in JSON, a long that was an int can be a number.
    const convert = converterOf(type, this.#acceptsOlder && jsKindOf(type) === 'bigint' ? 'json' : this.#source);
    const tryWrite = leafWriterOf(type);
    return (encoder, value) => {
      if (tryWrite(encoder, convert === undefined ? value : convert(value)) === false) this.#reject(type, value);
    };
  }

  #collection(type: AvroType, writeItem: Write): Write {
    return (encoder, value) => {
      const map = type.kind === 'map' ? this.#properties(type, value) : undefined;
      const keys = map && Object.keys(map);
      const items = map ? Object.values(map) : value;
      if (!Array.isArray(items)) this.#reject(type, value);
      if (items.length > 0) encoder.int(items.length);
      for (let index = 0; index < items.length; index++) {
        if (keys) encoder.string(keys[index] as string);
        try {
          writeItem(encoder, items[index]);
        } catch (error) {
          throw within(keys ? `.${keys[index]}` : `[${index}]`, error);
        }
      }
      encoder.int(0);
    };
  }

  #record(type: RecordType): Write {
    const steps: { field: Field; write: Write; isInherited: boolean; fallback: Buffer | undefined }[] = [];
    const writeRecord: Write = (encoder, value) => {
      const properties = this.#properties(type, value);
      const given = this.#acceptsOlder ? withCurrentNames(type, properties) : properties;
      for (const step of steps) {
        const { name } = step.field;
        const own = step.isInherited && !Object.hasOwn(given, name) ? undefined : given[name];
        const fallback = own === undefined ? (step.fallback ??= encodeDefault(step.field)) : undefined;
        try {
          if (fallback === undefined) step.write(encoder, own);
          else encoder.fixed(fallback);
        } catch (error) {
          throw within(`.${name}`, error);
        }
      }
      if (this.#source === 'default') return;
      // A misspelled field would otherwise be dropped, and get its default.
      for (const key of Object.keys(given)) {
        if (type.fields.has(key) || given[key] === undefined || typeof given[key] === 'function') continue;
        throw new Mismatch(`${type.fullName} has no field ${key}`);
      }
    };
    this.#records.set(type, writeRecord);
    for (const field of type.fields.values()) {
      const isInherited = field.name in Object.prototype;
      steps.push({ field, write: this.compile(field.type), isInherited, fallback: undefined });
    }
    return writeRecord;
  }

  #union(union: UnionType): Write {
    const hasWrapper = this.#hasWrapper(union);
    const keyOf = hasWrapper || this.#source === 'default' ? branchName : jsKindOf;
    const branches = new Map<string, Write>();
    for (const [index, type] of [...union.branches.values()].entries()) {
      const write = this.compile(type);
      branches.set(keyOf(type), (encoder, value) => {
        encoder.int(index);
        write(encoder, value);
      });
    }
    const long = this.#acceptsOlder ? branches.get('bigint') : undefined;
    if (long !== undefined && !branches.has('number')) branches.set('number', long);
    return (encoder, value) => {
      const kind = jsKindOfValue(value);
      const implied = this.#source === 'json' && value !== null ? impliedBranch(union, value) : undefined;
      let write: Write | undefined;
      if (this.#source === 'default') write = branches.values().find((branch) => accepts(branch, value));
      else if (implied !== undefined) write = branches.get(implied);
      // The timestamps that are read as strings can also be written as a Date.
      else if (!hasWrapper || value === null)
        write = branches.get(kind === 'date' && !branches.has(kind) ? 'string' : kind);
      else {
        const [entry, extra] = Object.entries(this.#properties(union, value));
        const branch = entry && !extra && branches.get(entry[0]);
        if (branch) return branch(encoder, entry[1]);
      }
      return write === undefined ? this.#reject(union, value) : write(encoder, value);
    };
  }

  #hasWrapper(type: AvroType): boolean {
    return type.kind === 'union' && this.#source !== 'default' && isWrapped(type, this.#source);
  }

  #properties(type: AvroType, value: unknown): Properties {
    // Nearly every value is a plain object, and the other checks are slow.
    if (value?.constructor === Object) return value as Properties;
    const isValid = jsKindOfValue(value) === 'object' && !isOpaque(value as object) && !rawJson.isRawJSON(value);
    return isValid ? (value as Properties) : this.#reject(type, value);
  }

  #reject(type: AvroType, value: unknown): never {
    const source = this.#source;
    const hasWrapper = this.#hasWrapper(type);
    const describe = (one: AvroType): string => {
      if (hasWrapper && one.kind !== 'null') return `{ "${branchName(one)}": ... }`;
      if (source === 'value' && jsKindOf(one) === 'date') return 'a Date';
      if (source === 'value' && jsKindOf(one) === 'bigint') return 'a 64-bit bigint';
      return (source === 'default' ? undefined : logicalTypeOf(one)?.expected) ?? branchName(one);
    };
    const expected = Array.from(type.kind === 'union' ? type.branches.values() : [type], describe).join(' or ');
    throw new Mismatch(`expected ${expected}, got ${source === 'value' ? describeValue(value) : excerpt(value)}`);
  }
}

/** Renames the properties that are aliases, and omits the other unknown ones if they are null. */
function withCurrentNames({ fields }: RecordType, given: Properties): Properties {
  let renamed = given;
  for (const key of Object.keys(given)) {
    if (fields.has(key)) continue;
    const field = fields.values().find(({ name, aliases }) => aliases.includes(key) && renamed[name] === undefined);
    if (field === undefined && given[key] !== null) continue;
    // The prototype keeps the getters of a class instance.
    renamed = { __proto__: given, ...renamed, [key]: undefined, ...(field && { [field.name]: given[key] }) };
  }
  return renamed;
}

function accepts(write: Write, value: unknown): boolean {
  try {
    encodeWith(write, value);
    return true;
  } catch {
    return false;
  }
}

/** Returns false, and writes nothing, if the type cannot hold the value. */
type TryWrite = (encoder: BinaryEncoder, value: unknown) => boolean | void;

const overflowsFloat = (value: number): boolean => Number.isFinite(value) && !Number.isFinite(Math.fround(value));

const primitiveWriters: Partial<Record<AvroType['kind'], TryWrite>> = {
  null: (_, value) => value === null,
  boolean: (encoder, value) => typeof value === 'boolean' && encoder.byte(Number(value)),
  int: (encoder, value) => typeof value === 'number' && (value | 0) === value && encoder.int(value),
  long: (encoder, value) => typeof value === 'bigint' && BigInt.asIntN(64, value) === value && encoder.long(value),
  float: (encoder, value) => typeof value === 'number' && !overflowsFloat(value) && encoder.float(value),
  double: (encoder, value) => typeof value === 'number' && encoder.double(value),
  bytes: (encoder, value) => types.isUint8Array(value) && encoder.bytes(value),
  string: (encoder, value) => typeof value === 'string' && encoder.string(value),
};

function leafWriterOf(type: AvroType): TryWrite {
  if (type.kind === 'fixed')
    return (encoder, value) => types.isUint8Array(value) && value.length === type.size && encoder.fixed(value);
  if (type.kind !== 'enum') return primitiveWriters[type.kind] as TryWrite;
  const indexes = new Map<unknown, number>(Array.from(type.symbols, (symbol, index) => [symbol, index]));
  return (encoder, value) => indexes.has(value) && encoder.int(indexes.get(value) as number);
}

/** Returns the conversion to the value that `leafWriterOf` takes, if one is needed. */
function converterOf(type: AvroType, source: Source): ((value: unknown) => unknown) | undefined {
  const logical = source === 'default' ? undefined : logicalTypeOf(type);
  if (logical === undefined) return source === 'value' ? undefined : (value) => fromJson(type, value);
  if (source === 'json') {
    return (value) => {
      if (typeof value === 'string') return logical.encode(value);
      const text = JSON.stringify(value ?? null);
      // The round trip turns the raw numbers of a duration into numbers.
      if (typeof value !== 'number' && !rawJson.isRawJSON(value)) return logical.encode(JSON.parse(text));
      return logical.isDecimal ? logical.encode(text) : fromJson(type, value);
    };
  }
  if (jsKindOf(type) === 'date') return (value) => (isValidDate(value) ? BigInt(value.getTime()) : undefined);
  return (value) => logical.encode(isValidDate(value) ? value.toISOString() : value);
}

function isValidDate(value: unknown): value is Date {
  return jsKindOfValue(value) === 'date' && !Number.isNaN((value as Date).getTime());
}

function fromJson({ kind }: AvroType, json: unknown): unknown {
  const value = rawJson.isRawJSON(json) ? parseExactJson(json.rawJSON) : json;
  if (kind === 'long') return Number.isSafeInteger(value) ? BigInt(value as number) : value;
  if (kind === 'bytes' || kind === 'fixed')
    return typeof value === 'string' && !/[\u0100-\uffff]/.test(value) ? Buffer.from(value, 'latin1') : undefined;
  const isSpecial = typeof value === 'bigint' || value === 'NaN' || value === 'Infinity' || value === '-Infinity';
  return isSpecial && (kind === 'float' || kind === 'double') ? Number(value) : value;
}
