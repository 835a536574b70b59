/**
 * Reads Avro with the specification's schema resolution. avsc decodes the primitive values. Its own resolver does not
 * bound item counts, rounds a `long` if a union lists `double` first, and rejects every record of a writer that has one
 * enum symbol or union branch that the reader lacks.
 */
import {
  isUnion,
  isWrapped,
  kindOfType,
  parseAvro,
  setOwn,
  timestamp,
  type AvroType,
  type Representation,
} from './avro-types.ts';
import { encodeDefault } from './avro-writer.ts';

interface Cursor {
  readonly bytes: Buffer;
  offset: number;
  /** How many more array items, map entries and records the payload may contain. */
  budget: number;
}

type Read = (cursor: Cursor) => unknown;

/** Nulls and empty records take no bytes, so the payload's size alone cannot bound their number. */
const baseBudget = 100_000;
const budgetPerByte = 8;
const int = parseAvro('"int"', []);
const string = parseAvro('"string"', []);
const promotions = new Map([
  ['int', ['long', 'float', 'double']],
  ['long', ['float', 'double']],
  ['float', ['double']],
  ['string', ['bytes']],
  ['bytes', ['string']],
]);

/** Returns a function that decodes a payload. It throws only for a payload that contains something unreadable. */
export function avroReader(reader: AvroType, writer: AvroType, as: Representation): (payload: Buffer) => unknown {
  const read = new Resolver(as).resolve(reader, writer);
  return (bytes) => {
    const cursor = { bytes, offset: 0, budget: baseBudget + budgetPerByte * bytes.length };
    const value = read(cursor);
    if (cursor.offset < bytes.length) throw new Error(`${bytes.length - cursor.offset} bytes follow the value`);
    return value;
  };
}

class Resolver {
  readonly #as: Representation;
  /** The readers of records, by the reader's and the writer's type. Records can be recursive. */
  readonly #records = new Map<AvroType, Map<AvroType, Read>>();
  #skipper: Resolver | undefined;

  constructor(as: Representation) {
    this.#as = as;
  }

  resolve(reader: AvroType, writer: AvroType): Read {
    if (isUnion(writer)) {
      const branches = writer.types.map((branch) => this.resolve(reader, branch));
      return (cursor) => (branches[readLeaf(int, cursor) as number] ?? fail('invalid union index'))(cursor);
    }
    if (isUnion(reader)) return this.#branch(reader, writer);
    if (!matches(reader, writer)) return () => fail(`cannot read ${writer.branchName} as ${reader.branchName}`);
    if (writer.typeName === 'record') return this.#record(reader, writer);
    if (writer.typeName === 'array') {
      const readItem = this.resolve(reader.itemsType, writer.itemsType);
      return (cursor) => readBlocks(cursor, [] as unknown[], (items) => items.push(readItem(cursor)));
    }
    if (writer.typeName === 'map') {
      const readValue = this.resolve(reader.valuesType, writer.valuesType);
      return (cursor) =>
        readBlocks(cursor, {}, (map) => setOwn(map, readLeaf(string, cursor) as string, readValue(cursor)));
    }
    const convert = converterOf(reader, this.#as);
    return (cursor) => convert(readLeaf(writer, cursor) as never);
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
    if (branch.typeName === 'null' || !isWrapped(union, this.#as)) return read;
    return (cursor) => ({ [branch.branchName]: read(cursor) });
  }

  #record(reader: AvroType, writer: AvroType): Read {
    const byWriter = this.#records.get(reader) ?? new Map<AvroType, Read>();
    const known = byWriter.get(writer);
    if (known !== undefined) return known;
    /** A step without a name skips a field that the reader lacks. */
    const steps: { readonly name: string | undefined; readonly read: Read }[] = [];
    const readRecord: Read = (cursor) => {
      spend(cursor, 1);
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
  if (reader.typeName !== writer.typeName)
    return promotions.get(writer.branchName)?.includes(reader.branchName) === true;
  if (writer.name === undefined) return true;
  const unqualified = (name = ''): string => name.slice(name.lastIndexOf('.') + 1);
  const names = [reader.name, ...(reader.aliases ?? [])].map((name) => unqualified(name));
  return reader.size === writer.size && names.includes(unqualified(writer.name));
}

/** Returns the conversion from the writer's primitive value to the reader's. */
function converterOf(reader: AvroType, as: Representation): (value: never) => unknown {
  if (reader === timestamp && as === 'value') {
    return (ms: bigint) => (Math.abs(Number(ms)) <= 8.64e15 ? new Date(Number(ms)) : fail(`a Date cannot hold ${ms}`));
  }
  if (reader.typeName === 'enum') {
    const symbols = new Set(reader.symbols);
    return (symbol: string) =>
      symbols.has(symbol) ? symbol : (reader.default ?? fail(`the reader's ${reader.branchName} lacks ${symbol}`));
  }
  if (reader.branchName === 'long') return BigInt;
  const kind = kindOfType(reader);
  if (kind === 'string') return String;
  if (kind === 'number') return as === 'value' ? Number : (n: number) => (Number.isFinite(n) ? n : String(n));
  if (kind !== 'buffer') return (value) => value;
  if (as === 'json') return (bytes: Buffer) => bytes.toString('latin1');
  return (value: Buffer | string) => (typeof value === 'string' ? Buffer.from(value) : value);
}

function readLeaf(type: AvroType, cursor: Cursor): unknown {
  const { value, offset } = type.decode(cursor.bytes, cursor.offset);
  if (!(offset >= cursor.offset)) fail('the payload is truncated');
  cursor.offset = offset;
  return value;
}

function readBlocks<T>(cursor: Cursor, target: T, readItem: (target: T) => void): T {
  for (let count; (count = readLeaf(int, cursor) as number) !== 0;) {
    // A negative count is followed by the block's size in bytes.
    if (count < 0) readLeaf(int, cursor);
    spend(cursor, Math.abs(count));
    for (let left = Math.abs(count); left > 0; left--) readItem(target);
  }
  return target;
}

function spend(cursor: Cursor, items: number): void {
  if (!((cursor.budget -= items) >= 0)) fail(`too many items for a payload of ${cursor.bytes.length} bytes`);
}

function fail(message: string): never {
  throw new Error(message);
}
