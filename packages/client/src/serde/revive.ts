/** Restores the values of parsed JSON that have no JSON type of their own: bigints and dates. */
import { parseTimestamp, stringifyExactJson } from '@tidelog/base';

/** Marks where a validator expects a `Date`. It never appears in a registered schema. */
export const dateFormat = 'js-date';

/** A JSON Schema of a validator's input, with the keywords that lead to the schema of a nested value. */
export interface SchemaNode {
  /** Our own keyword, for an object whose undeclared properties the validator ignores. */
  readonly removesUndeclared?: boolean;
  /** Our own keyword, for a value that the application converts before the rest of this schema applies. */
  readonly isPreprocessed?: boolean;
  /** Our own keyword, for a value that the application converts after its validation. */
  readonly isTransformed?: boolean;
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly const?: unknown;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly additionalProperties?: SchemaNode;
  readonly items?: SchemaNode | SchemaNode[];
  readonly additionalItems?: SchemaNode;
  readonly allOf?: readonly SchemaNode[];
  readonly anyOf?: readonly SchemaNode[];
  readonly oneOf?: readonly SchemaNode[];
}

/** Returns true if a schema has a `bigint` or a `Date` anywhere. */
export function declaresRevived(root: SchemaNode): boolean {
  const text = stringifyExactJson(root);
  return ['int64', dateFormat].some((format) => text.includes(`${format}"`));
}

/** Returns true if a schema has a transform anywhere. */
export function declaresTransform(root: SchemaNode): boolean {
  return stringifyExactJson(root).includes('"isTransformed":true');
}

/**
 * Makes an integer a `bigint` where the schema has the format `int64` or `uint64`, and a `number` where it has the type
 * `number`. Makes a timestamp a `Date` where the schema has `dateFormat` and allows no string.
 * `preferred` decides for a safe integer if the schema allows both a bigint and only some numbers.
 * Changes `parsed` in place, and returns it.
 */
export function revive(parsed: unknown, root: SchemaNode, preferred: 'number' | 'bigint'): unknown {
  function convert(value: unknown, schemas: readonly (SchemaNode | undefined)[]): unknown {
    if (value === null || typeof value === 'boolean' || schemas.length === 0) return value;
    if (typeof value === 'string' && parseTimestamp(value) === undefined) return value;
    const nodes = alternativesOf(schemas, root, value);
    if (typeof value === 'string') {
      const allowsString = nodes.some((node) => node.type?.includes('string') && !('const' in node || 'enum' in node));
      return !allowsString && nodes.some(({ format }) => format === dateFormat) ? new Date(value) : value;
    }
    if (typeof value === 'object') {
      const holder = value as Record<string, unknown>;
      for (const key of Object.keys(holder)) {
        const children = nodes.map((node) =>
          Array.isArray(value) ? itemOf(node, Number(key)) : propertyOf(node, key),
        );
        holder[key] = convert(holder[key], children);
      }
      return value;
    }
    if (nodes.some(({ anyOf = [] }) => anyOf.some(isBigint) && anyOf.some(isAnyNumber))) return value;
    if (nodes.some(isBigint)) {
      const staysNumber = preferred === 'number' && nodes.some(isNumber);
      return Number.isSafeInteger(value) && !staysNumber ? BigInt(value as number) : value;
    }
    return nodes.some(({ type }) => type?.includes('number')) ? Number(value) : value;
  }
  return convert(parsed, [root]);
}

function isBigint({ format }: SchemaNode): boolean {
  return format === 'int64' || format === 'uint64';
}

function isNumber(node: SchemaNode): boolean {
  return !isBigint(node) && (node.type?.includes('number') === true || node.type?.includes('integer') === true);
}

function isAnyNumber(node: SchemaNode): boolean {
  return node.type === 'number' && Object.keys(node).length === 1;
}

/** Adds the schemas that combinators and local references lead to. Omits the branches that do not fit a given value. */
export function alternativesOf(
  schemas: readonly (SchemaNode | undefined)[],
  root: SchemaNode,
  value?: unknown,
): SchemaNode[] {
  const [only] = schemas;
  if (schemas.length === 1 && only !== undefined && !leadsToOthers(only)) return [only];
  const nodes = new Set(schemas);
  // A Set iterator also visits the entries that are added during the loop.
  for (const node of nodes) {
    const { $ref, allOf = [], anyOf = [], oneOf = [] } = node ?? {};
    const branches = [...anyOf, ...oneOf];
    const objects = branches.filter((branch) => resolve(branch, root).required !== undefined);
    const others = objects.filter((branch) => value !== undefined && !mayDescribe(resolve(branch, root), root, value));
    // A validator can accept more than its output's schema describes, so a value that fits no branch keeps them all.
    const omitted = new Set(others.length < objects.length ? others : []);
    for (const branch of [...allOf, ...branches]) if (!omitted.has(branch)) nodes.add(branch);
    if ($ref !== undefined) nodes.add(resolve(node as SchemaNode, root));
  }
  return [...nodes].filter((node) => node !== undefined);
}

export function leadsToOthers({ $ref, allOf, anyOf, oneOf }: SchemaNode): boolean {
  return ($ref ?? allOf ?? anyOf ?? oneOf) !== undefined;
}

/** Follows a local reference. */
function resolve(node: SchemaNode, root: SchemaNode): SchemaNode {
  if (node.$ref?.startsWith('#') !== true) return node;
  const keys = node.$ref.split('/').map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
  return (
    keys
      .slice(1)
      .reduce<SchemaNode | undefined>((parent, key) => Reflect.get(Object(parent), key) as SchemaNode, root) ?? {}
  );
}

/** Returns false if an object lacks a property that the branch requires, or has another branch's discriminator. */
function mayDescribe({ required = [], properties = {} }: SchemaNode, root: SchemaNode, value: unknown): boolean {
  const object = Object(value) as Record<string, unknown>;
  return required.every((key) => {
    const property = resolve(properties[key] ?? {}, root);
    if (!Object.hasOwn(object, key)) return property.default !== undefined;
    const allowed = property.const === undefined ? property.enum : [property.const];
    return allowed?.includes(object[key]) ?? true;
  });
}

export function itemOf({ items, additionalItems }: SchemaNode, index: number): SchemaNode | undefined {
  return Array.isArray(items) ? (items[index] ?? additionalItems) : items;
}

export function propertyOf({ properties = {}, additionalProperties }: SchemaNode, key: string): SchemaNode | undefined {
  return Object.hasOwn(properties, key) ? properties[key] : additionalProperties;
}
