/** Reads Avro with the specification's schema resolution. */
import { fail, primitiveReaders, readBytes, readInt, readString, withLength } from './avro-binary.ts';
import type { Cursor as ByteCursor } from './avro-binary.ts';
import { branchName, promotions, type AvroType, type RecordType, type UnionType } from './avro-types.ts';
import { impliedBranch, isWrapped, jsKindOf, type Representation } from './avro-values.ts';
import { encodeDefault } from './avro-writer.ts';
import { logicalTypeOf } from './logical-types.ts';

interface Cursor extends ByteCursor {
  /** How many more array items, map entries and fields the payload may contain. */
  budget: number;
}

type Read = (cursor: Cursor) => unknown;

/** Nulls and empty records take no bytes, so the payload's size alone cannot bound their number. */
const baseBudget = 100_000;
const budgetPerByte = 8;

/** Returns the function that converts the values of a primitive, enum or fixed type. Optional values get no wrapper. */
type CustomRepresentation = (type: AvroType) => Convert | undefined;
type Convert = (value: never) => unknown;

/**
 * Returns a function that decodes a payload of at most `budget` items and fields. It throws only for a payload that
 * contains something unreadable.
 */
export function avroReader(reader: AvroType, writer: AvroType, as: Representation | CustomRepresentation) {
  const read = new Resolver(as).resolve(reader, writer);
  return (payload: Buffer, budget = baseBudget + budgetPerByte * payload.length): unknown => {
    // Confluent's serializers omit the length of a top-level `bytes` value.
    const bytes = writer.kind === 'bytes' ? withLength(payload) : payload;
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
    if (writer.kind === 'union') {
      const branches = Array.from(writer.branches.values(), (branch) => this.resolve(reader, branch));
      return (cursor) => (branches[readInt(cursor)] ?? fail('invalid union index'))(cursor);
    }
    if (reader.kind === 'union') return this.#branch(reader, writer);
    if (!matches(reader, writer)) return () => fail(`cannot read ${branchName(writer)} as ${branchName(reader)}`);
    if (writer.kind === 'record' && reader.kind === 'record') return this.#record(reader, writer);
    if (writer.kind === 'array' && reader.kind === 'array') {
      const readItem = this.resolve(reader.element, writer.element);
      return (cursor) => readBlocks(cursor, [] as unknown[], (items) => items.push(readItem(cursor)));
    }
    if (writer.kind === 'map' && reader.kind === 'map') {
      const readValue = this.resolve(reader.element, writer.element);
      return (cursor) => readBlocks(cursor, {}, (map) => setOwn(map, readString(cursor), readValue(cursor)));
    }
    // A string and bytes have the same encoding, so the reader's type decides which one to read.
    const readLeaf = leafReaderOf(reader.kind === 'string' || reader.kind === 'bytes' ? reader : writer);
    const read = inReadersUnit(readLeaf, reader, writer);
    const convert = typeof this.#as === 'function' ? this.#as(reader) : converterOf(reader, writer, this.#as);
    return convert === undefined ? read : (cursor) => convert(read(cursor) as never);
  }

  /** Reads without conversions, because they can fail. */
  #skip(type: AvroType): Read {
    return (this.#skipper ??= new Resolver(() => undefined)).resolve(type, type);
  }

  /** Prefers the writer's own type to a promotion. */
  #branch(union: UnionType, writer: AvroType): Read {
    const candidates = [...union.branches.values()].filter((branch) => matches(branch, writer));
    const branch = candidates.find((one) => branchName(one) === branchName(writer)) ?? candidates[0];
    if (branch === undefined) return () => fail(`the reader's union has no branch for ${branchName(writer)}`);
    const read = this.resolve(branch, writer);
    const as = this.#as;
    if (branch.kind === 'null' || (typeof as !== 'function' && !isWrapped(union, as))) return read;
    return (cursor) => {
      const value = read(cursor);
      return typeof as === 'function' && impliedBranch(union, value) ? value : { [branchName(branch)]: value };
    };
  }

  #record(reader: RecordType, writer: RecordType): Read {
    const byWriter = this.#records.get(reader) ?? new Map<AvroType, Read>();
    const known = byWriter.get(writer);
    if (known !== undefined) return known;
    /** A step without a name skips a field that the reader lacks. */
    const steps: { readonly name: string | undefined; readonly read: Read }[] = [];
    // Copying a template is faster than adding properties. It also makes `__proto__` an ordinary property.
    const template = Object.fromEntries(Array.from(reader.fields.keys(), (name) => [name, null]));
    const readRecord: Read = (cursor) => {
      spend(cursor, writer.fields.size);
      const record: Record<string, unknown> = { ...template };
      for (const { name, read } of steps) {
        const value = read(cursor);
        if (name !== undefined) record[name] = value;
      }
      return record;
    };
    this.#records.set(reader, byWriter.set(writer, readRecord));
    const unread = new Map(reader.fields);
    const renamed = [...reader.fields.values()].filter(({ name }) => !writer.fields.has(name));
    for (const { name, type } of writer.fields.values()) {
      const field = unread.get(name) ?? renamed.find(({ aliases }) => aliases.includes(name));
      if (field !== undefined) unread.delete(field.name);
      steps.push({ name: field?.name, read: field ? this.resolve(field.type, type) : this.#skip(type) });
    }
    for (const field of unread.values()) {
      const readField = this.resolve(field.type, field.type);
      const missing = `the writer lacks the field ${branchName(reader)}.${field.name}, which has no default`;
      let bytes: Buffer | undefined;
      const read: Read = ({ budget }) =>
        readField({ bytes: (bytes ??= encodeDefault(field) ?? fail(missing)), offset: 0, budget });
      steps.push({ name: field.name, read });
    }
    return readRecord;
  }
}

function matches(reader: AvroType, writer: AvroType): boolean {
  if (reader.kind !== writer.kind) return promotions[writer.kind]?.includes(reader.kind) === true;
  if (!('name' in reader && 'name' in writer)) return true;
  if ('size' in reader && 'size' in writer && reader.size !== writer.size) return false;
  return [reader.name, ...reader.aliases].some((name) => name.split('.').at(-1) === writer.name);
}

/** Converts a time or decimal to the reader's unit or scale. It fails instead of rounding. */
function inReadersUnit(read: Read, reader: AvroType, writer: AvroType): Read {
  const from = logicalTypeOf(writer);
  const to = logicalTypeOf(reader);
  if (from === undefined || to === undefined || from.unit === to.unit) return read;
  return (cursor) => {
    const value = from.decode(read(cursor) as never);
    return to.encode(value) ?? fail(`cannot read ${JSON.stringify(value)} as ${to.expected}`);
  };
}

/** Returns the conversion from the writer's primitive value to the reader's, if they differ. */
function converterOf(reader: AvroType, writer: AvroType, as: Representation): Convert | undefined {
  const jsKind = jsKindOf(reader);
  if (jsKind === 'date' && as === 'value') {
    return (ms: bigint) => (Math.abs(Number(ms)) <= 8.64e15 ? new Date(Number(ms)) : fail(`a Date cannot hold ${ms}`));
  }
  if (reader.kind === 'enum') {
    return (symbol: string) =>
      reader.symbols.has(symbol) ? symbol : (reader.default ?? fail(`the reader's ${reader.fullName} lacks ${symbol}`));
  }
  if (jsKind === 'number' && as === 'json') return (n: number) => (Number.isFinite(n) ? n : String(n));
  if (jsKind === 'buffer' && as === 'json') return (bytes: Buffer) => bytes.toString('latin1');
  if (jsKind === 'number' && writer.kind === 'long') return Number;
  return jsKind === 'bigint' && writer.kind === 'int' ? BigInt : logicalTypeOf(reader)?.decode;
}

function leafReaderOf(type: AvroType): Read {
  if (type.kind === 'fixed') return (cursor) => readBytes(cursor, type.size);
  if (type.kind !== 'enum') return primitiveReaders.get(type.kind) as Read;
  const symbols = [...type.symbols];
  return (cursor) => symbols[readInt(cursor)] ?? fail('invalid enum index');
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
  cursor.budget -= items;
  if (!(cursor.budget >= 0)) fail(`too many items for a payload of ${cursor.bytes.length} bytes`);
}

/** Sets an own property, even if the key is `__proto__`. */
function setOwn(target: Record<string, unknown>, key: string, value: unknown): void {
  if (key !== '__proto__') target[key] = value;
  else Object.defineProperty(target, key, { value, enumerable: true, writable: true, configurable: true });
}
