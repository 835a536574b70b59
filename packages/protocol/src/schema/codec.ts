/**
 * Helpers shared by the compiled codec and the closure codec: the Codec interface, the reader and writer method for
 * each field type, and default values.
 */
import { ErrorCode, ProtocolError } from '../errors.ts';
import { cannotEncode } from './byte-writer.ts';
import type { FieldPlan, StructPlan, ValuePlan } from './plan.ts';
import type { Reader } from './reader.ts';
import type { Writer } from './writer.ts';

export interface Codec {
  decode(reader: Reader): unknown;
  encode(writer: Writer, value: unknown): void;
}

/** An untyped struct value. */
export type Struct = Record<string, unknown>;

const lengthPrefixed: ReadonlySet<string> = new Set(['string', 'bytes', 'records']);

/**
 * Returns the name of the Reader and Writer method that handles this scalar. For an array, returns the method that
 * handles its length.
 */
export function methodOf(value: ValuePlan): string {
  if (value.kind === 'array') return prefixed(value, 'Count');
  if (!lengthPrefixed.has(value.kind)) return value.kind;
  return prefixed(value, value.kind.charAt(0).toUpperCase() + value.kind.slice(1));
}

function prefixed({ compact, nullable }: ValuePlan, word: string): string {
  const name = `${compact ? 'Compact' : ''}${nullable ? 'Nullable' : ''}${word}`;
  return name.charAt(0).toLowerCase() + name.slice(1);
}

/** Returns the decoded value of a field that is absent from the wire. */
export function defaultOf(field: FieldPlan): unknown {
  if (field.default !== undefined) return field.default;
  return field.struct === undefined ? [] : defaultStruct(field.struct);
}

function defaultStruct(struct: StructPlan): Struct {
  const value: Struct = {};
  for (const field of struct.fields) value[field.name] = defaultOf(field);
  return value;
}

/** Returns true if the value equals the field's default, so that it can be omitted. */
export function isDefault(field: FieldPlan, value: unknown): boolean {
  if (value === undefined || value === field.default) return true;
  if (value === null || field.default === null) return false;
  if (field.struct !== undefined) return isDefaultStruct(field.struct, value as Struct);
  if (field.kind === 'array' || field.kind === 'bytes') return (value as { length: number }).length === 0;
  return field.kind === 'records' && (value as { byteLength: number }).byteLength === 0;
}

function isDefaultStruct(struct: StructPlan, value: Struct): boolean {
  return struct.fields.every((field) => isDefault(field, value[field.name]));
}

/** Throws the error for a non-default value in a field that this version does not support. */
export function reject(name: string): never {
  throw new ProtocolError(
    ErrorCode.UNSUPPORTED_VERSION,
    `field ${name} is set, but this version does not support it. Upgrade the broker to use this feature`,
  );
}

/** Throws the error for a value that should be a struct but is not an object. */
export function rejectStruct(value: unknown): never {
  throw cannotEncode('a struct', value);
}
