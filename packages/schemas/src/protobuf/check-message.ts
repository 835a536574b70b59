/**
 * Checks a value against its message type. protobuf-es drops the properties that it does not know and coerces the
 * others, so it would write a Date as 1970, a Map as empty and `'false'` as true.
 */
import { types } from 'node:util';
import { ScalarType, type DescField, type DescMessage, type DescOneof } from '@bufbuild/protobuf';
import { isWrapperDesc } from '@bufbuild/protobuf/wkt';
import { isOpaque } from '@tidelog/client/serde';
import { describeValue } from '../values.ts';

type Properties = Readonly<Record<string, unknown>>;

export function checkMessage(type: DescMessage, given: unknown, path: string): void {
  const { expected, names, namesOfMessage } = descriptionOf(type);
  const object = objectOf(given, path, expected);
  const { $typeName } = object;
  if (($typeName ?? type.typeName) !== type.typeName) reject(path, expected, $typeName);
  for (const member of type.members) {
    const value = object[member.localName];
    if (value !== undefined && value !== null) checkMember(member, value, `${path}.${member.localName}`);
  }
  checkNames(object, $typeName === undefined ? names : namesOfMessage, path);
}

interface Description {
  readonly expected: string;
  readonly names: ReadonlySet<string>;
  /** With the properties that protobuf-es adds. */
  readonly namesOfMessage: ReadonlySet<string>;
}

const descriptions = new WeakMap<DescMessage, Description>();
const oneofNames = { set: new Set(['case', 'value']), unset: new Set<string>() };

function descriptionOf(type: DescMessage): Description {
  const known = descriptions.get(type);
  if (known !== undefined) return known;
  const names = new Set(type.members.map(({ localName }) => localName));
  const namesOfMessage = new Set([...names, '$typeName', '$unknown']);
  const description = { expected: `a message of type ${type.typeName}`, names, namesOfMessage };
  descriptions.set(type, description);
  return description;
}

/** Throws if a property that is not in `names` has data. */
function checkNames(object: Properties, names: ReadonlySet<string>, path: string): void {
  for (const key of Object.keys(object)) {
    const value = names.has(key) ? undefined : object[key];
    if (value === undefined || value === null || typeof value === 'function') continue;
    throw new TypeError(
      `Invalid ${path}.${key}: no such field. Field names are camelCase, and a oneof is { case, value }`,
    );
  }
}

function checkMember(member: DescField | DescOneof, given: unknown, path: string): void {
  if (member.kind === 'oneof') {
    const oneof = objectOf(given, path, '{ case, value }');
    const field = member.fields.find(({ localName }) => localName === oneof['case']);
    checkNames(oneof, field === undefined ? oneofNames.unset : oneofNames.set, path);
    if (field !== undefined) checkValue(field, oneof['value'], `${path}.value`);
  } else if (member.fieldKind === 'list') {
    if (!Array.isArray(given) && !types.isTypedArray(given)) reject(path, 'an array', given);
    for (const item of given as Iterable<unknown>) checkValue(member, item, path);
  } else if (member.fieldKind === 'map') {
    for (const [key, item] of Object.entries(objectOf(given, path, 'a plain object')))
      checkValue(member, item, `${path}.${key}`);
  } else checkValue(member, given, path);
}

function checkValue(field: DescField, value: unknown, path: string): void {
  let { scalar } = field;
  // protobuf-es represents a Struct as JSON, and a singular wrapper such as BoolValue as its value.
  if (field.message?.typeName === 'google.protobuf.Struct' && field.parent.typeName !== 'google.protobuf.Value')
    return checkJson(objectOf(value, path, 'a plain object'), path);
  if (field.fieldKind === 'message' && !field.oneof && isWrapperDesc(field.message))
    ({ scalar } = field.message.fields[0]);
  else if (field.message !== undefined) return checkMessage(field.message, value, path);
  if (scalar === ScalarType.BYTES) {
    if (!types.isUint8Array(value) && !Array.isArray(value)) reject(path, 'a Uint8Array', value);
    return;
  }
  const expected = primitiveTypeOf(scalar);
  if (typeof value === expected) return;
  const isInteger = typeof value === 'bigint' || (typeof value === 'string' && /^-?\d+$/.test(value));
  if (expected !== 'number' || !isInteger) reject(path, `a ${expected}`, value);
}

function primitiveTypeOf(scalar: ScalarType | undefined): string {
  if (scalar === ScalarType.STRING) return 'string';
  return scalar === ScalarType.BOOL ? 'boolean' : 'number';
}

function checkJson(value: unknown, path: string): void {
  if (value === null || ['undefined', 'string', 'number', 'boolean'].includes(typeof value)) return;
  const entries = Array.isArray(value) ? value.entries() : Object.entries(objectOf(value, path, 'a JSON value'));
  for (const [key, item] of entries) checkJson(item, `${path}.${key}`);
}

function objectOf(value: unknown, path: string, expected: string): Properties {
  // Nearly every value is a plain object, and the other checks are slow.
  if (value?.constructor === Object) return value as Properties;
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value) && !types.isDate(value);
  return isObject && !isOpaque(value) ? (value as Properties) : reject(path, expected, value);
}

function reject(path: string, expected: string, actual: unknown): never {
  const fix = types.isDate(actual) && expected.endsWith('Timestamp') ? '. Convert it with timestampFromDate' : '';
  throw new TypeError(`Invalid ${path}: expected ${expected}, got ${describeValue(actual)}${fix}`);
}
