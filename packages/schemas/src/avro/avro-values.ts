/** Defines which kind of JavaScript value represents each Avro type. */
import { isObject } from '../untrusted-json.ts';
import { branchName, type AvroType, type UnionType } from './avro-types.ts';
import { logicalTypeOf } from './logical-types.ts';

/** `value` is the representation of the typed serde. `json` is Avro's JSON encoding, with readable logical types. */
export type Representation = 'value' | 'json';

/** The other types have a kind of the same name. */
const jsKinds: Partial<Record<AvroType['kind'], string>> = {
  int: 'number',
  float: 'number',
  double: 'number',
  long: 'bigint',
  enum: 'string',
  bytes: 'buffer',
  fixed: 'buffer',
  record: 'object',
  map: 'object',
};

/** Returns what `jsKindOfValue` returns for the typed serde's values of a type. */
export function jsKindOf(type: AvroType): string {
  if (!('logicalType' in type) || logicalTypeOf(type) === undefined) return jsKinds[type.kind] ?? type.kind;
  if (type.logicalType === 'timestamp-millis') return 'date';
  return type.logicalType === 'duration' ? 'object' : 'string';
}

export function jsKindOfValue(value: unknown): string {
  if (value === null) return 'null';
  if (typeof value !== 'object') return typeof value;
  if (Array.isArray(value)) return 'array';
  if (ArrayBuffer.isView(value)) return 'buffer';
  return Object.prototype.toString.call(value) === '[object Date]' ? 'date' : 'object';
}

/** Returns true if a value of the union is `{ [branch name]: value }`, because the value alone could be ambiguous. */
export function isWrapped({ branches }: UnionType, representation: Representation): boolean {
  return representation === 'json' || new Set(Array.from(branches.values(), jsKindOf)).size < branches.size;
}

/**
 * Returns the name of the branch that a JSON value selects without a wrapper. That requires a union with one branch
 * besides null, and a value that does not look like that branch's wrapper.
 */
export function impliedBranch({ branches }: UnionType, json: unknown): string | undefined {
  const [only, other] = branches.values().filter(({ kind }) => kind !== 'null');
  if (only === undefined || other !== undefined) return undefined;
  return isObject(json) && Object.keys(json).join() === branchName(only) ? undefined : branchName(only);
}
