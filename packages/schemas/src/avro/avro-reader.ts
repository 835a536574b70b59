/** Reads Avro with the specification's schema resolution. */
import { fail, primitiveReaders, readBytes, readInt, readString, withLength } from './avro-binary.ts';
import type { Cursor as ByteCursor } from './avro-binary.ts';
import { excerpt, isWrapped, type AvroType, type Representation } from './avro-types.ts';
import { encodeDefault } from './avro-writer.ts';

// The console decodes records with this module, too.
export { parseAvro, type AvroType } from './avro-types.ts';

interface Cursor extends ByteCursor {
  /** How many more array items, map entries and fields the payload may contain. */
  budget: number;
}

type Read = (cursor: Cursor) => unknown;

/** Nulls and empty records take no bytes, so the payload's size alone cannot bound their number. */
const baseBudget = 100_000;
const budgetPerByte = 8;
const promotions = new Map([
  ['int', ['long', 'float', 'double']],
  ['long', ['float', 'double']],
  ['float', ['double']],
  ['string', ['bytes']],
  ['bytes', ['string']],
]);

/** Returns the function that converts the values of a primitive, enum or fixed type. Unions are then not wrapped. */
export type CustomRepresentation = (type: AvroType) => (value: never) => unknown;

/**
 * Returns a function that decodes a payload of at most `budget` items and fields. It throws only for a payload that
 * contains something unreadable.
 */
export function avroReader(reader: AvroType, writer: AvroType, as: Representation | CustomRepresentation) {
  const read = new Resolver(as).resolve(reader, writer);
  return (payload: Buffer, budget = baseBudget + budgetPerByte * payload.length): unknown => {
    // Confluent's serializers omit the length of a top-level `bytes` value.
    const bytes = writer.typeName === 'bytes' ? Buffer.concat(withLength(payload)) : payload;
    const cursor = { bytes, offset: 0, budget };
    const value = read(cursor);
    if (cursor.offset < bytes.length) throw new Error(`${bytes.length - cursor.offset} bytes follow the value`);
    return value;
  };
}

class Resolver {
  readonly #as: Representation | CustomRepresentation;
  /** The readers of records, by the reader's and the writer's type. Records can be recursive. */
  readonly #records = new Map<AvroType, Map<AvroType, Read>>();
  #skipper: Resolver | undefined;

  constructor(as: Representation | CustomRepresentation) {
    this.#as = as;
  }

  resolve(reader: AvroType, writer: AvroType): Read {
    if (writer.typeName === 'union') {
      const branches = writer.types.map((branch) => this.resolve(reader, branch));
      return (cursor) => (branches[readInt(cursor)] ?? fail('invalid union index'))(cursor);
    }
    if (reader.typeName === 'union') return this.#branch(reader, writer);
    if (!matches(reader, writer)) return () => fail(`cannot read ${writer.branchName} as ${reader.branchName}`);
    if (writer.typeName === 'record') return this.#record(reader, writer);
    if (writer.typeName === 'array') {
      const readItem = this.resolve(reader.element, writer.element);
      return (cursor) => readBlocks(cursor, [] as unknown[], (items) => items.push(readItem(cursor)));
    }
    if (writer.typeName === 'map') {
      const readValue = this.resolve(reader.element, writer.element);
      return (cursor) => readBlocks(cursor, {}, (map) => setOwn(map, readString(cursor), readValue(cursor)));
    }
    const [from, to] = [unitOf(writer), unitOf(reader)];
    if (from !== undefined && to !== undefined && from !== to) return () => fail(`cannot read ${from} as ${to}`);
    // A string and bytes have the same encoding, so the reader's type decides which one to read.
    const read = leafReaderOf(reader.typeName === 'string' || reader.typeName === 'bytes' ? reader : writer);
    const convert = typeof this.#as === 'function' ? this.#as(reader) : converterOf(reader, this.#as);
    return (cursor) => convert(read(cursor) as never);
  }

  /** Reads as JSON, which can represent every value. A `Date` cannot. */
  #skip(type: AvroType): Read {
    return (this.#skipper ??= this.#as === 'json' ? this : new Resolver('json')).resolve(type, type);
  }

  /** Prefers the writer's own type to a promotion. */
  #branch(union: AvroType, writer: AvroType): Read {
    const candidates = union.types.filter((branch) => matches(branch, writer));
    const branch = candidates.find(({ branchName }) => branchName === writer.branchName) ?? candidates[0];
    if (branch === undefined) return () => fail(`the reader's union has no branch for ${writer.branchName}`);
    const read = this.resolve(branch, writer);
    if (branch.typeName === 'null' || typeof this.#as === 'function' || !isWrapped(union, this.#as)) return read;
    return (cursor) => ({ [branch.branchName]: read(cursor) });
  }

  #record(reader: AvroType, writer: AvroType): Read {
    const byWriter = this.#records.get(reader) ?? new Map<AvroType, Read>();
    const known = byWriter.get(writer);
    if (known !== undefined) return known;
    /** A step without a name skips a field that the reader lacks. */
    const steps: { readonly name: string | undefined; readonly read: Read }[] = [];
    const readRecord: Read = (cursor) => {
      spend(cursor, writer.fields.length);
      const record = {};
      for (const { name, read } of steps) {
        const value = read(cursor);
        if (name !== undefined) setOwn(record, name, value);
      }
      return record;
    };
    this.#records.set(reader, byWriter.set(writer, readRecord));
    const unread = new Map(reader.fields.map((field) => [field.name, field]));
    const written = new Set(writer.fields.map(({ name }) => name));
    const renamed = reader.fields.filter(({ name }) => !written.has(name));
    for (const { name, type } of writer.fields) {
      const field = unread.get(name) ?? renamed.find(({ aliases }) => aliases.includes(name));
      if (field !== undefined) unread.delete(field.name);
      steps.push({ name: field?.name, read: field ? this.resolve(field.type, type) : this.#skip(type) });
    }
    for (const field of unread.values()) {
      const readField = this.resolve(field.type, field.type);
      const missing = `the writer lacks the field ${reader.branchName}.${field.name}, which has no default`;
      let bytes: Buffer | undefined;
      const read: Read = ({ budget }) =>
        readField({ bytes: (bytes ??= encodeDefault(field) ?? fail(missing)), offset: 0, budget });
      steps.push({ name: field.name, read });
    }
    return readRecord;
  }
}

function matches(reader: AvroType, writer: AvroType): boolean {
  if (reader.typeName !== writer.typeName) return promotions.get(writer.typeName)?.includes(reader.typeName) === true;
  if (writer.name === undefined) return true;
  const unqualified = (name = ''): string => name.slice(name.lastIndexOf('.') + 1);
  const names = [reader.name, ...reader.aliases].map((name) => unqualified(name));
  return reader.size === writer.size && names.includes(unqualified(writer.name));
}

/** Compatibility checks ignore logical types, but a number that is read in another unit is another value. */
function unitOf({ logicalType, scale }: AvroType): string | undefined {
  if (typeof logicalType !== 'string') return undefined;
  if (logicalType === 'decimal') return `a decimal of scale ${excerpt(scale)}`;
  return /^(?:local-)?(date|time(?:stamp)?-(?:millis|micros|nanos))$/.exec(logicalType)?.[1];
}

/** Returns the conversion from the writer's primitive value to the reader's. */
function converterOf(reader: AvroType, as: Representation): (value: never) => unknown {
  if (reader.kind === 'date' && as === 'value') {
    return (ms: bigint) => (Math.abs(Number(ms)) <= 8.64e15 ? new Date(Number(ms)) : fail(`a Date cannot hold ${ms}`));
  }
  if (reader.typeName === 'enum') {
    const symbols = new Set(reader.symbols);
    return (symbol: string) =>
      symbols.has(symbol) ? symbol : (reader.default ?? fail(`the reader's ${reader.branchName} lacks ${symbol}`));
  }
  if (reader.typeName === 'long') return BigInt;
  if (reader.kind === 'number') return as === 'value' ? Number : (n: number) => (Number.isFinite(n) ? n : String(n));
  return reader.kind === 'buffer' && as === 'json' ? (bytes: Buffer) => bytes.toString('latin1') : (value) => value;
}

function leafReaderOf({ typeName, symbols, size }: AvroType): Read {
  if (typeName === 'enum') return (cursor) => symbols[readInt(cursor)] ?? fail('invalid enum index');
  return primitiveReaders.get(typeName) ?? ((cursor) => readBytes(cursor, size));
}

function readBlocks<T>(cursor: Cursor, target: T, readItem: (target: T) => void): T {
  for (let count; (count = readInt(cursor)) !== 0;) {
    // A negative count is followed by the block's size in bytes.
    if (count < 0) readInt(cursor);
    spend(cursor, Math.abs(count));
    for (let left = Math.abs(count); left > 0; left--) readItem(target);
  }
  return target;
}

function spend(cursor: Cursor, items: number): void {
  if (!((cursor.budget -= items) >= 0)) fail(`too many items for a payload of ${cursor.bytes.length} bytes`);
}

/** Sets an own property, even if the key is `__proto__`. */
function setOwn(target: Record<string, unknown>, key: string, value: unknown): void {
  if (key !== '__proto__') target[key] = value;
  else Object.defineProperty(target, key, { value, enumerable: true, writable: true, configurable: true });
}
