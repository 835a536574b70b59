/** Decides which fields of a value are written for a schema. */
import { isOpaque } from '@tidelog/base';
import { alternativesOf, itemOf, leadsToOthers, propertyOf, type SchemaNode } from './revive.ts';

type Fields = Record<string, unknown>;

/** Returns true if a schema has removed and added no field. This common case is much cheaper than `fitToSchema`. */
export function hasSameFields(value: unknown, output: unknown): boolean {
  if (!isObject(value) || value.constructor === Date) return true;
  if (!isObject(output) || value.constructor !== output.constructor) return false;
  if (Array.isArray(value)) return value.every((item, index) => hasSameFields(item, output[index]));
  let unmatched = 0;
  for (const key in output) {
    const field = output[key];
    if (field === undefined) continue;
    const given = value[key];
    if (given === undefined || (typeof given === 'object' && !hasSameFields(given, field))) return false;
    unmatched++;
  }
  for (const key in value) if (value[key] !== undefined) unmatched--;
  return unmatched === 0;
}

/** The result of validating a value. */
interface Validated {
  readonly output: unknown;
  /** The names of the fields whose defaults must not be added. */
  readonly rejectedDefaults: readonly string[];
}

interface Scope {
  readonly root: SchemaNode;
  readonly validated: Validated | undefined;
}

/**
 * Returns a value without the fields that its schema removes, or the value itself if nothing changes.
 *
 * Without `validated`, only the JSON Schema decides, and a consumer always reads the result like the value. With it,
 * the output's fields and a union's discriminator decide too, and the defaults are added. The caller must check that.
 */
export function fitToSchema(value: unknown, root: SchemaNode, validated?: Validated): unknown {
  return fit(value, validated?.output, [root], { root, validated });
}

/** Returns what `JSON.stringify` writes in place of an object. */
export function afterToJson(value: unknown): unknown {
  return isObject(value) && typeof value['toJSON'] === 'function' ? (value['toJSON'] as () => unknown)() : value;
}

function fit(given: unknown, output: unknown, schemas: readonly (SchemaNode | undefined)[], scope: Scope): unknown {
  if (!isObject(given) || given instanceof Date) return given;
  const value = afterToJson(given);
  if (!isObject(value) || isOpaque(value)) return given;
  const alternatives = alternativesOf(schemas, scope.root, scope.validated && value);
  // The schema of a preprocessed value describes the result of that step, so it says nothing about the value.
  const isUndescribed = schemas.includes(undefined) || alternatives.some(({ isPreprocessed }) => isPreprocessed);
  const holders = isUndescribed ? [{}] : alternatives.filter((node) => mayHold(node, value));
  // The transform of a union applies to each of its branches.
  const isTransformed = !isUndescribed && alternatives.some((node) => node.isTransformed);
  const nodes = isTransformed ? holders.map((node) => ({ ...node, isTransformed })) : holders;
  const known = isObject(output) && !isOpaque(output) ? output : undefined;
  if (known === undefined && isUndescribed) return given;
  const fitted = Array.isArray(value) ? fitItems(value, known, nodes, scope) : fitFields(value, known, nodes, scope);
  return fitted === value ? given : fitted;
}

function fitItems(items: unknown[], output: Fields | undefined, nodes: SchemaNode[], scope: Scope): unknown[] {
  let fitted = items;
  for (let index = 0; index < items.length; index++) {
    if (!isObject(items[index])) continue;
    const schemas = nodes.map((node) => itemOf(node, index));
    const item = fit(items[index], output?.[index], schemas, scope);
    if (item === items[index]) continue;
    if (fitted === items) fitted = [...items];
    fitted[index] = item;
  }
  return fitted;
}

function fitFields(fields: Fields, output: Fields | undefined, nodes: SchemaNode[], scope: Scope): Fields {
  const isClosed = nodes.length > 0 && nodes.every(({ removesUndeclared }) => removesUndeclared === true);
  // A transform may rename fields, so that its output lacks some that it has read.
  const decidesByOutput = output !== undefined && !nodes.some(({ isTransformed }) => isTransformed);
  const isRemoved = (key: string): boolean =>
    isClosed && !nodes.some(({ properties = {} }) => Object.hasOwn(properties, key));
  const changes: [string, unknown][] = [];
  for (const key of Object.keys(fields)) {
    const field = fields[key];
    if (field === undefined) continue;
    if (isRemoved(key) || (decidesByOutput && !Object.hasOwn(output, key))) changes.push([key, undefined]);
    else if (isObject(field)) {
      const schemas = nodes.map((node) => propertyOf(node, key));
      const fitted = fit(field, output?.[key], schemas, scope);
      if (fitted !== field) changes.push([key, fitted]);
    }
  }
  for (const key of output === undefined ? [] : Object.keys(output)) {
    if (fields[key] !== undefined || output?.[key] === undefined || isRemoved(key)) continue;
    if (scope.validated?.rejectedDefaults.includes(key) === true) continue;
    // A default that has been transformed would be transformed again.
    if (!nodes.some((node) => propertyOf(node, key)?.isTransformed)) changes.push([key, output[key]]);
  }
  return changes.length === 0 ? fields : { ...fields, ...Object.fromEntries(changes) };
}

/** Returns false for a node that only leads to others, and for one of another type, such as `null` in a union. */
function mayHold(node: SchemaNode, value: object): boolean {
  return node.type?.includes(Array.isArray(value) ? 'array' : 'object') ?? !leadsToOthers(node);
}

function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null;
}
