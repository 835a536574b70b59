/**
 * Parses Avro schemas, and defines which JavaScript value represents each type. The parser checks only the structure
 * and leaves other rules to the registry, because a consumer cannot get past a record whose schema it rejects.
 */
import { inspect } from 'node:util';
import { parseExactJson } from '../exact-json.ts';
import type { NamedSchema } from '../registry-client.ts';

/** A parsed type. The members that do not apply to its `typeName` are empty or absent. */
export interface AvroType {
  /** A primitive type's name, `record`, `enum`, `fixed`, `array`, `map` or `union`. */
  readonly typeName: string;
  /** The type's name in a union: its full name if it has one, and otherwise its `typeName`. */
  readonly branchName: string;
  /** The kind of JavaScript value, as `kindOfValue` returns it. */
  readonly kind: string | undefined;
  readonly name?: string;
  readonly aliases: readonly string[];
  readonly fields: readonly AvroField[];
  readonly types: readonly AvroType[];
  /** The items of an array, or the values of a map. */
  readonly element: AvroType;
  readonly symbols: readonly string[];
  readonly default?: unknown;
  readonly size?: number;
  readonly logicalType?: unknown;
  /** The scale of a decimal. */
  readonly scale?: unknown;
}

export interface AvroField {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly type: AvroType;
  /** The default as the schema writes it, or undefined. */
  readonly default: unknown;
}

/** `value` is the representation of the typed serde, and `json` is Avro's JSON encoding. */
export type Representation = 'value' | 'json';

const kinds = new Map(
  Object.entries({
    null: ['null'],
    boolean: ['boolean'],
    number: ['int', 'float', 'double'],
    bigint: ['long'],
    string: ['string', 'enum'],
    buffer: ['bytes', 'fixed'],
    array: ['array'],
    object: ['record', 'map'],
  }).flatMap(([kind, names]) => names.map((name) => [name, kind] as const)),
);

type Json = Readonly<Record<string, unknown>>;

export function parseAvro(text: string, references: readonly NamedSchema[]): AvroType {
  /** A later definition replaces an earlier one, because several references can define the same type. */
  const named = new Map<string, AvroType>();
  function parse(schema: unknown, namespace: string): AvroType {
    if (Array.isArray(schema)) return create('union', { types: schema.map((branch) => parse(branch, namespace)) });
    const json = (typeof schema === 'string' ? { type: schema } : Object(schema)) as Json;
    const { type } = json;
    if (typeof type !== 'string') return type ? parse(type, namespace) : reject('a type', schema);
    const isNamed = type === 'record' || type === 'error' || type === 'enum' || type === 'fixed';
    const isContainer = type === 'array' || type === 'map';
    if (isNamed && schema === json) return define(type === 'error' ? 'record' : type, json, namespace);
    if (isContainer && schema === json)
      return create(type, { element: parse(json[type === 'array' ? 'items' : 'values'], namespace) });
    const isDate = type === 'long' && json['logicalType'] === 'timestamp-millis';
    if (kinds.has(type) && !isNamed && !isContainer)
      return create(type, { ...logicalTypeOf(json), ...(isDate && { kind: 'date' }) });
    return named.get(qualify(type, namespace)) ?? named.get(type) ?? reject('a defined or referenced type', type);
  }
  function define(typeName: string, json: Json, outer: string): AvroType {
    const name = qualify(nameOf(json), (json['namespace'] as string | undefined) ?? outer);
    const namespace = name.slice(0, Math.max(0, name.lastIndexOf('.')));
    const { size } = json as { size: number };
    if (typeName === 'fixed' && !(Number.isInteger(size) && size >= 0)) reject(`the size of ${name}`, size);
    const fields: AvroField[] = [];
    const type = create(typeName, {
      ...(typeName === 'fixed' && { size, ...logicalTypeOf(json) }),
      ...(typeName === 'enum' && { symbols: listOf(json['symbols'], 'symbols'), default: json['default'] }),
      name,
      branchName: name,
      aliases: listOf(json['aliases'] ?? [], 'aliases'),
      fields,
    });
    named.set(name, type);
    for (const field of typeName === 'record' ? listOf<Json>(json['fields'], 'fields') : []) {
      const [name, aliases] = [nameOf(field), listOf(field['aliases'] ?? [], 'aliases')];
      fields.push({ name, aliases, type: parse(field['type'], namespace), default: field['default'] });
    }
    return type;
  }
  for (const { schema } of references) parse(parseExactJson(schema), '');
  return parse(parseExactJson(text), '');
}

function create(typeName: string, members: Partial<AvroType>): AvroType {
  const empty = { aliases: [], fields: [], types: [], symbols: [] };
  return { typeName, branchName: typeName, kind: kinds.get(typeName), ...empty, ...members } as AvroType;
}

const logicalTypeOf = ({ logicalType, scale }: Json) => ({ logicalType, scale: scale ?? 0 });

function qualify(name: string, namespace: string): string {
  return name.includes('.') || namespace === '' ? name.replace(/^\./, '') : `${namespace}.${name}`;
}

function nameOf(json: Json | null): string {
  return typeof json?.['name'] === 'string' ? json['name'] : reject('a definition with a name', json);
}

function listOf<T = string>(value: unknown, items: string): T[] {
  return Array.isArray(value) ? (value as T[]) : reject(`an array of ${items}`, value);
}

function reject(expected: string, actual: unknown): never {
  throw new TypeError(`Invalid Avro schema: expected ${expected}, got ${excerpt(actual)}`);
}

export function excerpt(value: unknown): string {
  return inspect(value, { depth: 0, maxArrayLength: 5, maxStringLength: 50, breakLength: Infinity });
}

export function kindOfValue(value: unknown): string {
  if (value === null) return 'null';
  if (typeof value !== 'object') return typeof value;
  if (Array.isArray(value)) return 'array';
  if (ArrayBuffer.isView(value)) return 'buffer';
  return Object.prototype.toString.call(value) === '[object Date]' ? 'date' : 'object';
}

/** Returns true if a value of the union is `{ [branch name]: value }`, because the value alone could be ambiguous. */
export function isWrapped({ types }: AvroType, representation: Representation): boolean {
  return representation === 'json' || new Set(types.map(({ kind }) => kind)).size < types.length;
}
