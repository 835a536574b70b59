/** Parses Avro schemas with avsc, and defines which JavaScript value represents each type. */
import avsc from 'avsc';
import { parseExactJson } from '../exact-json.ts';
import type { NamedSchema } from '../registry-client.ts';

/** The members of avsc's types that this package uses. Which of them exist depends on `typeName`. */
export interface AvroType {
  readonly typeName: string;
  /** The type's name in a union: its full name if it has one, and otherwise its kind, such as `array`. */
  readonly branchName: string;
  readonly name?: string;
  readonly aliases?: readonly string[];
  readonly fields: readonly AvroField[];
  readonly types: readonly AvroType[];
  readonly itemsType: AvroType;
  readonly valuesType: AvroType;
  readonly symbols?: readonly string[];
  readonly default?: string;
  readonly size?: number;
  isValid(value: unknown): boolean;
  toBuffer(value: unknown): Buffer;
  decode(bytes: Buffer, offset: number): { value: unknown; offset: number };
}

export interface AvroField {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly type: AvroType;
}

/** `value` is the representation of the typed serde, and `json` is Avro's JSON encoding. */
export type Representation = 'value' | 'json';

/** Each field's default, as the schema writes it. */
export const defaults = new WeakMap<AvroField, unknown>();

const createLong = () =>
  avsc.types.LongType.__with({
    fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
    toBuffer(value: bigint) {
      const bytes = Buffer.allocUnsafe(8);
      bytes.writeBigInt64LE(value);
      return bytes;
    },
    fromJSON: BigInt,
    toJSON: String,
    isValid: (value: unknown) => typeof value === 'bigint' && BigInt.asIntN(64, value) === value,
    compare: (a: bigint, b: bigint) => Number(a - b),
  }) as unknown as AvroType;

const long = createLong();
/** A `long` with the logical type `timestamp-millis`. */
export const timestamp = createLong();

interface SchemaNode {
  readonly type?: unknown;
  readonly logicalType?: string;
  readonly fields?: readonly { readonly default?: unknown }[];
}

export function parseAvro(text: string, references: readonly NamedSchema[]): AvroType {
  const options = { registry: Object.create(null) as Record<string, avsc.Type>, wrapUnions: true, typeHook };
  const parse = (schema: unknown) => avsc.Type.forSchema(schema as avsc.Schema, options as never);
  function typeHook(schema: SchemaNode | string): unknown {
    const { type, logicalType, fields }: SchemaNode = typeof schema === 'string' ? { type: schema } : schema;
    if (type === 'long') return logicalType === 'timestamp-millis' ? timestamp : long;
    // avsc does not accept a named type in the form { "type": "Name" }.
    if (typeof schema === 'object' && typeof type === 'string' && !kinds.has(type)) return parse(type);
    if ((type !== 'record' && type !== 'error') || !Array.isArray(fields)) return undefined;
    // avsc would expand nested defaults at once, and would reject a default for any but the first branch of a union.
    const bare = { ...(schema as object), type: 'record', fields: fields.map((f) => ({ ...f, default: undefined })) };
    const record = Reflect.construct(avsc.types.RecordType, [bare, options]) as AvroType;
    for (const [index, field] of record.fields.entries()) defaults.set(field, fields[index].default);
    return record;
  }
  for (const { schema } of references) parse(parseExactJson(schema));
  return parse(parseExactJson(text)) as unknown as AvroType;
}

/** The kind of JavaScript value for each type name. */
const kinds = new Map(
  Object.entries({
    null: ['null'],
    boolean: ['boolean'],
    number: ['int', 'float', 'double'],
    bigint: ['abstract:long'],
    string: ['string', 'enum'],
    buffer: ['bytes', 'fixed'],
    array: ['array'],
    object: ['record', 'error', 'map'],
  }).flatMap(([kind, names]) => names.map((name) => [name, kind] as const)),
);

export function kindOfType(type: AvroType): string | undefined {
  return type === timestamp ? 'date' : kinds.get(type.typeName);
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
  return representation === 'json' || new Set(types.map(kindOfType)).size < types.length;
}

export const isUnion = ({ typeName }: AvroType): boolean => typeName === 'union:wrapped';

/** Sets an own property, even if the key is `__proto__`. */
export function setOwn(target: Record<string, unknown>, key: string, value: unknown): void {
  if (key !== '__proto__') target[key] = value;
  else Object.defineProperty(target, key, { value, enumerable: true, writable: true, configurable: true });
}
