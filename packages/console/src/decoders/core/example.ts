/**
 * Builds the JSON from which a user starts a test record. Each field has a placeholder of its type, and each collection
 * has one element. A JSON Schema can have constraints, such as a pattern, that the placeholders do not meet.
 */
import { descriptorsOf } from '@tidelog/registry/protobuf-descriptors';
import { branchName, logicalTypeOf, parseAvro, type AvroType } from '@tidelog/schemas/avro';
import { protobufCodec, ScalarType, type DescField, type DescMessage } from '@tidelog/schemas/protobuf-codec';
import type { ExampleRecord } from '../../api/schemas.ts';
import { messageOf, type Schema } from './decoding.ts';

export type Example = ExampleRecord | { readonly error: string };

/** A small schema can describe an exponentially large record. */
const maxValues = 10_000;

/** Returns an error if the schema is invalid or its example is too large. */
export function exampleOf(schema: Schema): Example {
  const textOf = (value: unknown): string => JSON.stringify(value ?? null, null, 2);
  try {
    if (schema.format === 'Avro') {
      const references = schema.references.map(({ name, text }) => ({ name, schema: text }));
      return { json: textOf(avroValue(parseAvro(schema.text, references), new Ancestors())) };
    }
    if (schema.format === 'JSON Schema') {
      const root = JSON.parse(schema.text) as JsonSchema;
      return { json: textOf(jsonValue(root, { root, references: schema.references }, new Ancestors())) };
    }
    const descriptors = descriptorsOf(schema);
    const { type } = protobufCodec(descriptors.schema, descriptors.imports, undefined);
    if (type === undefined) throw new Error('it has no message');
    return { json: textOf(protobufMessage(type, new Ancestors())), message: type.typeName };
  } catch (error) {
    return { error: `Cannot build an example of ${schema.format} schema ${schema.id}: ${messageOf(error)}` };
  }
}

/** Ends the recursion of a type that contains itself: its inner occurrence is undefined. */
class Ancestors {
  readonly #types = new Set<unknown>();
  #values = 0;

  within(type: unknown, build: () => unknown): unknown {
    if (this.#types.has(type)) return undefined;
    if (++this.#values > maxValues) throw new Error(`it has more than ${maxValues} values`);
    this.#types.add(type);
    const value = build();
    this.#types.delete(type);
    return value;
  }
}

const listOf = (element: unknown): unknown[] => (element === undefined ? [] : [element]);

const avroPlaceholders = { null: null, boolean: false, int: 0, long: 0, float: 0, double: 0, bytes: '', string: '' };
const nilUuid = '00000000-0000-0000-0000-000000000000';
const maxFixedBytes = 64 * 1024;

function avroValue(type: AvroType, ancestors: Ancestors): unknown {
  if (type.kind === 'fixed' && type.size > maxFixedBytes) throw new Error(`${type.fullName} is too large`);
  const logical = logicalTypeOf(type);
  if (logical?.isDecimal === true) return '0';
  if (logical !== undefined) return logical.decode((type.kind === 'fixed' ? Buffer.alloc(type.size) : 0) as never);
  switch (type.kind) {
    case 'record':
      return ancestors.within(type, () => {
        const fields = Array.from(type.fields.values(), (field) => [field.name, avroValue(field.type, ancestors)]);
        return fields.some(([, value]) => value === undefined) ? undefined : Object.fromEntries(fields);
      });
    case 'union':
      return avroUnion([...type.branches.values()], ancestors);
    case 'array':
      return listOf(avroValue(type.element, ancestors));
    case 'map':
      return { key: avroValue(type.element, ancestors) };
    case 'enum':
      return [...type.symbols][0];
    case 'fixed':
      return '0'.repeat(type.size);
    default:
      return type.logicalType === 'uuid' ? nilUuid : avroPlaceholders[type.kind];
  }
}

/** Prefers a branch with content to null. As in the console's display, an optional value has no wrapper. */
function avroUnion(branches: readonly AvroType[], ancestors: Ancestors): unknown {
  const others = branches.filter(({ kind }) => kind !== 'null');
  for (const branch of others) {
    const value = avroValue(branch, ancestors);
    if (value === undefined) continue;
    const isAmbiguous = others.length > 1 || branch.kind === 'map';
    return isAmbiguous ? { [branchName(branch)]: value } : value;
  }
  return others.length < branches.length ? null : undefined;
}

/** ProtoJSON has a special form for each well-known type. The example omits those that are not listed here. */
const wellKnownPlaceholders: Readonly<Record<string, unknown>> = {
  Timestamp: '1970-01-01T00:00:00Z',
  Duration: '0s',
  Struct: {},
  Empty: {},
  StringValue: '',
  BoolValue: false,
  Int32Value: 0,
  Int64Value: 0,
  DoubleValue: 0,
};

function protobufMessage(type: DescMessage, ancestors: Ancestors): unknown {
  if (type.typeName.startsWith('google.protobuf.')) return wellKnownPlaceholders[type.name];
  const fields = type.fields.filter((field) => field.oneof === undefined || field.oneof.fields[0] === field);
  return ancestors.within(type, () =>
    Object.fromEntries(fields.map((one) => [one.name, protobufField(one, ancestors)])),
  );
}

function protobufField(field: DescField, ancestors: Ancestors): unknown {
  const value = field.message
    ? protobufMessage(field.message, ancestors)
    : (field.enum?.values[0]?.name ?? protobufScalar(field.scalar));
  if (field.fieldKind === 'list') return listOf(value);
  return field.fieldKind === 'map' ? { [String(protobufScalar(field.mapKey)) || 'key']: value } : value;
}

function protobufScalar(scalar: ScalarType | undefined): string | number | boolean {
  if (scalar === ScalarType.STRING || scalar === ScalarType.BYTES) return '';
  return scalar === ScalarType.BOOL ? false : 0;
}

interface JsonSchema extends Partial<Record<'allOf' | 'anyOf' | 'oneOf', readonly JsonSchema[]>> {
  readonly $ref?: string;
  readonly const?: unknown;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly examples?: readonly unknown[];
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly items?: JsonSchema;
  readonly format?: string;
  readonly minLength?: number;
  readonly minimum?: number;
  readonly exclusiveMinimum?: number;
}

/** The document against which a `$ref` is resolved. */
interface JsonScope extends Pick<Schema, 'references'> {
  readonly root: JsonSchema;
}

const formatPlaceholders: Readonly<Record<string, string>> = {
  'date-time': '1970-01-01T00:00:00Z',
  date: '1970-01-01',
  email: 'user@example.com',
  uri: 'https://example.com',
  uuid: nilUuid,
};
const maxPaddedLength = 100;

function jsonValue(schema: JsonSchema, scope: JsonScope, ancestors: Ancestors): unknown {
  const given = schema.const ?? schema.examples?.[0] ?? schema.default ?? schema.enum?.[0];
  if (given !== undefined) return given;
  const { $ref, properties, allOf = [], minimum, exclusiveMinimum, minLength = 0 } = schema;
  const inner = (one: JsonSchema | undefined): unknown => one && jsonValue(one, scope, ancestors);
  if ($ref !== undefined) return ancestors.within($ref, () => referencedValue($ref, scope, ancestors));
  const parts = [...allOf, ...listOf((schema.oneOf ?? schema.anyOf)?.[0])] as JsonSchema[];
  const type = [schema.type].flat().find((one) => one !== 'null') ?? (properties && 'object');
  switch (type) {
    case 'object': {
      const own = Object.entries(properties ?? {}).map(([name, property]) => [name, inner(property)]);
      return Object.assign({}, ...parts.map(inner), Object.fromEntries(own));
    }
    case 'array':
      return listOf(inner(schema.items));
    case 'string':
      return formatPlaceholders[schema.format ?? ''] ?? 'x'.repeat(Math.min(minLength, maxPaddedLength));
    case 'integer':
    case 'number':
      return minimum ?? (exclusiveMinimum === undefined ? 0 : exclusiveMinimum + 1);
    case 'boolean':
      return false;
    default:
      if (parts.length > 1) return Object.assign({}, ...parts.map(inner));
      return parts.length === 0 ? null : inner(parts[0]);
  }
}

function referencedValue($ref: string, scope: JsonScope, ancestors: Ancestors): unknown {
  const [document, pointer = ''] = $ref.split('#');
  const text = scope.references.find(({ name }) => name === document)?.text;
  if (document !== '' && text === undefined) return null;
  const root = text === undefined ? scope.root : (JSON.parse(text) as JsonSchema);
  let target: unknown = root;
  for (const step of pointer.split('/').slice(1)) target = (target as Record<string, unknown> | undefined)?.[step];
  return target === undefined ? null : jsonValue(target as JsonSchema, { ...scope, root }, ancestors);
}
