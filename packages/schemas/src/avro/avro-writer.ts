/** Checks a value against an Avro type and encodes it. Fills in defaults and selects union branches. */
import { isOpaque } from '../opaque.ts';
import { encodeFloat, encodeInt, encodeLong, withLength } from './avro-binary.ts';
import { excerpt, isWrapped, kindOfValue, type AvroField, type AvroType, type Representation } from './avro-types.ts';

/** A default is written as in the JSON encoding, except that a union's value is not wrapped. */
type Source = Representation | 'default';

/** The chunks of an encoded value. */
type Chunks = Uint8Array[];

/** Encodes a payload. Confluent's serializers omit the length of a top-level `bytes` value. */
export function encodeAvro(type: AvroType, value: unknown, source: Representation): Buffer {
  const chunks: Chunks = [];
  write(chunks, type, value, source, type.name ?? 'value');
  return Buffer.concat(type.typeName === 'bytes' ? chunks.slice(1) : chunks);
}

/** Returns the encoding of the field's default, or undefined if it has none. */
export function encodeDefault(field: AvroField): Buffer | undefined {
  if (field.default === undefined) return undefined;
  const chunks: Chunks = [];
  write(chunks, field.type, field.default, 'default', field.name);
  return Buffer.concat(chunks);
}

function write(chunks: Chunks, type: AvroType, value: unknown, source: Source, path: string): void {
  if (type.typeName === 'union') return writeUnion(chunks, type, value, source, path);
  if (type.kind !== 'array' && type.kind !== 'object') {
    const leaf = source === 'value' ? fromValue(type, value) : fromJson(type, value);
    return void chunks.push(...(encodeLeaf(type, leaf) ?? mismatch(type, value, source, path)));
  }
  if (kindOfValue(value) !== type.kind || isOpaque(value as object)) mismatch(type, value, source, path);
  const given = value as Record<string, unknown>;
  if (type.typeName === 'record') return writeRecord(chunks, type, given, source, path);
  const keys = Array.isArray(value) ? [...value.keys()] : Object.keys(given);
  if (keys.length > 0) chunks.push(encodeInt(keys.length));
  for (const key of keys) {
    if (typeof key === 'string') chunks.push(...withLength(Buffer.from(key)));
    write(chunks, type.element, given[key], source, typeof key === 'string' ? `${path}.${key}` : `${path}[${key}]`);
  }
  chunks.push(encodeInt(0));
}

function writeRecord(chunks: Chunks, type: AvroType, given: Record<string, unknown>, source: Source, path: string) {
  let used = 0;
  for (const field of type.fields) {
    const { name } = field;
    const own = name in Object.prototype && !Object.hasOwn(given, name) ? undefined : given[name];
    if (Object.prototype.propertyIsEnumerable.call(given, name)) used++;
    const isDefault = own === undefined && field.default !== undefined;
    write(chunks, field.type, isDefault ? field.default : own, isDefault ? 'default' : source, `${path}.${name}`);
  }
  const keys = Object.keys(given);
  if (source === 'default' || keys.length === used) return;
  // A misspelled field would otherwise be dropped, and get its default.
  const names = new Set(type.fields.map(({ name }) => name));
  const unknown = keys.find((key) => !names.has(key) && given[key] !== undefined && typeof given[key] !== 'function');
  if (unknown !== undefined) throw new TypeError(`Invalid ${path}: ${type.branchName} has no field ${unknown}`);
}

function writeUnion(chunks: Chunks, union: AvroType, value: unknown, source: Source, path: string): void {
  const writeBranch = (branch: AvroType, inner: unknown): void => {
    chunks.push(encodeInt(union.types.indexOf(branch)));
    write(chunks, branch, inner, source, path);
  };
  if (source === 'default') {
    const { length } = chunks;
    for (const branch of union.types) {
      try {
        return writeBranch(branch, value);
      } catch {
        // A default belongs to the first branch that it matches.
        chunks.length = length;
      }
    }
  } else if (value === null || !isWrapped(union, source)) {
    const branch = union.types.find(({ kind }) => kind === kindOfValue(value));
    if (branch !== undefined) return writeBranch(branch, value);
  } else if (kindOfValue(value) === 'object') {
    const [entry, extra] = Object.entries(value as object);
    const branch = union.types.find(({ branchName }) => branchName === entry?.[0]);
    if (branch !== undefined && extra === undefined) return writeBranch(branch, entry?.[1]);
  }
  mismatch(union, value, source, path);
}

/** Returns undefined if the type cannot hold the value. */
function encodeLeaf({ typeName, symbols, size }: AvroType, value: unknown): Chunks | undefined {
  if (value === null) return typeName === 'null' ? [] : undefined;
  if (typeof value === 'boolean') return typeName === 'boolean' ? [Buffer.of(Number(value))] : undefined;
  if (typeof value === 'bigint')
    return typeName === 'long' && BigInt.asIntN(64, value) === value ? [encodeLong(value)] : undefined;
  if (typeof value === 'string') {
    if (typeName === 'string') return withLength(Buffer.from(value));
    return symbols.includes(value) ? [encodeInt(symbols.indexOf(value))] : undefined;
  }
  if (typeof value === 'number') {
    if (typeName === 'int') return (value | 0) === value ? [encodeInt(value)] : undefined;
    if (typeName === 'double') return [encodeFloat(value, 8)];
    const overflows = Number.isFinite(value) && !Number.isFinite(Math.fround(value));
    return typeName === 'float' && !overflows ? [encodeFloat(value, 4)] : undefined;
  }
  if (Object.prototype.toString.call(value) !== '[object Uint8Array]') return undefined;
  const bytes = value as Uint8Array;
  if (typeName === 'bytes') return withLength(bytes);
  return bytes.length === size ? [bytes] : undefined;
}

function fromValue({ kind }: AvroType, value: unknown): unknown {
  if (kind !== 'date') return value;
  return kindOfValue(value) === 'date' && !Number.isNaN(Number(value)) ? BigInt(Number(value)) : undefined;
}

function fromJson({ typeName, kind }: AvroType, value: unknown): unknown {
  if (typeName === 'long') return Number.isSafeInteger(value) ? BigInt(value as number) : value;
  if (kind === 'buffer')
    return typeof value === 'string' && !/[\u0100-\uffff]/.test(value) ? Buffer.from(value, 'latin1') : undefined;
  const isSpecial = typeof value === 'bigint' || value === 'NaN' || value === 'Infinity' || value === '-Infinity';
  return isSpecial && kind === 'number' ? Number(value) : value;
}

function mismatch(type: AvroType, value: unknown, source: Source, path: string): never {
  const isUnion = type.typeName === 'union';
  const hasWrapper = isUnion && source !== 'default' && isWrapped(type, source);
  const describe = (one: AvroType): string => {
    if (hasWrapper && one.typeName !== 'null') return `{ "${one.branchName}": ... }`;
    if (source !== 'value' || one.typeName !== 'long') return one.branchName;
    return one.kind === 'date' ? 'a Date' : 'a 64-bit bigint';
  };
  const expected = (isUnion ? type.types : [type]).map(describe).join(' or ');
  const name = source === 'default' ? `default of ${path}` : path;
  throw new TypeError(`Invalid ${name}: expected ${expected}, got ${excerpt(value)}`);
}
