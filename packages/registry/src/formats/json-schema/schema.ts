import { isObject, type Json, JsonNumber } from './exact-json.ts';

/** The validation keywords of a schema, in the terms of draft 2020-12. Subschemas may form cycles. */
export type Schema = ReadonlyMap<string, Keyword>;

export interface Keyword {
  /** The normalized value, or the names of the subschemas. Equal text and equal subschemas mean equal keywords. */
  readonly text: string;
  readonly number?: JsonNumber;
  /** The members of `type` and `required` by name, and those of `enum` and `const` by normalized text. */
  readonly members?: ReadonlyMap<string, Json>;
  /** The subschemas, by name or index. A single subschema has the index 0. */
  readonly schemas?: ReadonlyMap<string, Schema>;
}

export const anything: Schema = new Map();
export const nothing: Schema = new Map([['type', { text: '[]', members: new Map() }]]);

/** The keywords that apply subschemas to the instance itself, rather than to a part of it. */
export const inPlaceKeywords = '$ref allOf anyOf oneOf not if then else dependentSchemas dependencies'.split(' ');

export function applicator(schemas: ReadonlyMap<string, Schema>): Keyword {
  return { text: JSON.stringify([...schemas.keys()].sort()), schemas };
}

export function subschema(schema: Schema, keyword: string, name: string | number = 0): Schema | undefined {
  return schema.get(keyword)?.schemas?.get(String(name));
}

export function subschemas(schema: Schema, ...keywords: string[]): Schema[] {
  return keywords.flatMap((keyword) => [...(schema.get(keyword)?.schemas?.values() ?? [])]);
}

/** The names in `properties`, `patternProperties` or `required`, or the indexes in `prefixItems`. */
export function namesIn(schema: Schema, keyword: string): string[] {
  const found = schema.get(keyword);
  return [...((found?.schemas ?? found?.members)?.keys() ?? [])];
}

/** The types of JSON Schema, made disjoint: a `number` is an `integer` or a `fraction`. */
export const kinds = ['null', 'boolean', 'integer', 'fraction', 'string', 'array', 'object'] as const;
export type Kind = (typeof kinds)[number];

export function kindOf(value: Json): Kind {
  if (value instanceof JsonNumber) return value.isInteger ? 'integer' : 'fraction';
  if (isObject(value)) return 'object';
  if (Array.isArray(value)) return 'array';
  if (value === null) return 'null';
  return typeof value === 'string' ? 'string' : 'boolean';
}

export function allowsKind(schema: Schema, kind: Kind): boolean {
  const types = schema.get('type')?.members;
  return types === undefined || types.has(kind) || (types.has('number') && (kind === 'integer' || kind === 'fraction'));
}
