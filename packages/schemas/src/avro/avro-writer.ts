/** Checks a value against an Avro type, fills in defaults and selects union branches. avsc encodes the result. */
import { inspect } from 'node:util';
import {
  defaults,
  isUnion,
  isWrapped,
  kindOfType,
  kindOfValue,
  setOwn,
  timestamp,
  type AvroField,
  type AvroType,
  type Representation,
} from './avro-types.ts';

/** A default is written as in the JSON encoding, except that a union's value is not wrapped. */
type Source = Representation | 'default';

export function encodeAvro(type: AvroType, value: unknown, representation: Representation): Buffer {
  return type.toBuffer(prepare(type, value, representation, type.name ?? 'value'));
}

/** Returns the encoding of the field's default, or undefined if it has none. */
export function encodeDefault(field: AvroField): Buffer | undefined {
  const value = defaults.get(field);
  return value === undefined ? undefined : field.type.toBuffer(prepare(field.type, value, 'default', field.name));
}

function prepare(type: AvroType, value: unknown, source: Source, path: string): unknown {
  if (isUnion(type)) return prepareUnion(type, value, source, path);
  const kind = kindOfType(type);
  if (kind !== 'array' && kind !== 'object') {
    const leaf = source === 'value' ? fromValue(type, value) : fromJson(type, value);
    // avsc throws for a bigint in place of an int, and takes "toString" for a symbol of every enum.
    const isValid =
      type.symbols?.includes(leaf as string) ?? (typeof leaf === 'bigint') === (type.branchName === 'long');
    return isValid && type.isValid(leaf) ? leaf : mismatch(type, value, source, path);
  }
  if (kindOfValue(value) !== kind || (value instanceof Map && type.typeName === 'map'))
    mismatch(type, value, source, path);
  if (Array.isArray(value))
    return Array.from(value, (item, at) => prepare(type.itemsType, item, source, `${path}[${at}]`));
  const given = value as Record<string, unknown>;
  const result: Record<string, unknown> = {};
  if (type.typeName === 'map') {
    for (const key of Object.keys(given))
      setOwn(result, key, prepare(type.valuesType, given[key], source, `${path}.${key}`));
    return result;
  }
  for (const field of type.fields) {
    const { name } = field;
    const own = name in Object.prototype && !Object.hasOwn(given, name) ? undefined : given[name];
    const fallback = own === undefined ? defaults.get(field) : undefined;
    const [input, from] = fallback === undefined ? [own, source] : [fallback, 'default' as const];
    setOwn(result, name, prepare(field.type, input, from, `${path}.${name}`));
  }
  // In hand-written JSON, a misspelled field would otherwise get its default.
  const unknown = source === 'json' ? Object.keys(given).find((key) => !Object.hasOwn(result, key)) : undefined;
  if (unknown !== undefined) throw new TypeError(`Invalid ${path}: ${type.branchName} has no field ${unknown}`);
  return result;
}

function prepareUnion(union: AvroType, value: unknown, source: Source, path: string): unknown {
  const wrap = (branch: AvroType, inner: unknown) => {
    const prepared = prepare(branch, inner, source, path);
    return prepared === null ? null : { [branch.branchName]: prepared };
  };
  if (source === 'default') {
    for (const branch of union.types) {
      try {
        return wrap(branch, value);
      } catch {
        // A default belongs to the first branch that it matches.
      }
    }
  } else if (value === null || !isWrapped(union, source)) {
    const branch = union.types.find((one) => kindOfType(one) === kindOfValue(value));
    if (branch !== undefined) return wrap(branch, value);
  } else if (kindOfValue(value) === 'object') {
    const [entry, extra] = Object.entries(value as object);
    const branch = union.types.find(({ branchName }) => branchName === entry?.[0]);
    if (branch !== undefined && extra === undefined) return wrap(branch, entry?.[1]);
  }
  return mismatch(union, value, source, path);
}

function fromValue(type: AvroType, value: unknown): unknown {
  if (type !== timestamp) return value;
  return kindOfValue(value) === 'date' && !Number.isNaN(Number(value)) ? BigInt(Number(value)) : undefined;
}

function fromJson(type: AvroType, value: unknown): unknown {
  if (type.branchName === 'long') return Number.isSafeInteger(value) ? BigInt(value as number) : value;
  if (kindOfType(type) === 'buffer')
    return typeof value === 'string' && !/[\u0100-\uffff]/.test(value) ? Buffer.from(value, 'latin1') : undefined;
  const isSpecial = typeof value === 'bigint' || value === 'NaN' || value === 'Infinity' || value === '-Infinity';
  return isSpecial && kindOfType(type) === 'number' ? Number(value) : value;
}

function mismatch(type: AvroType, value: unknown, source: Source, path: string): never {
  const hasWrapper = isUnion(type) && source !== 'default' && isWrapped(type, source);
  const describe = (one: AvroType): string => {
    if (hasWrapper && one.typeName !== 'null') return `{ "${one.branchName}": ... }`;
    if (source !== 'value' || one.branchName !== 'long') return one.branchName;
    return one === timestamp ? 'a Date' : 'a 64-bit bigint';
  };
  const expected = (isUnion(type) ? type.types : [type]).map(describe).join(' or ');
  const actual = inspect(value, { depth: 0, maxArrayLength: 5, maxStringLength: 50, breakLength: Infinity });
  throw new TypeError(
    `Invalid ${source === 'default' ? 'default of ' : ''}${path}: expected ${expected}, got ${actual}`,
  );
}
