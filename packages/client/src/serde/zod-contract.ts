/**
 * Reduces the JSON Schema that Zod generates to the contract that the application declares. The rest can change with
 * Zod's version or with each process, and the registry would reject such a change or register it as a new version.
 */
import { dateFormat, type SchemaNode } from './revive.ts';

/** The parts of a Zod 4 schema or check that `zod/v4/core` defines for libraries. */
interface ZodNode {
  readonly _zod: { readonly optin?: string; readonly def: ZodDefinition };
  meta?(): { readonly pattern?: unknown; readonly format?: unknown } | undefined;
}

interface ZodDefinition {
  readonly type?: string;
  readonly check?: string;
  readonly format?: string;
  readonly pattern?: RegExp;
  readonly checks?: readonly ZodNode[];
  readonly shape?: Readonly<Record<string, ZodNode>>;
  readonly catchall?: ZodNode;
  readonly items?: readonly ZodNode[];
  readonly in?: ZodNode;
  readonly out?: ZodNode;
  readonly reverseTransform?: unknown;
}

export interface ZodValidator {
  readonly '~standard': { readonly jsonSchema: Record<'input' | 'output', (options: object) => object> };
  encode(output: unknown): unknown;
}

/** How a validator's values relate to JSON. */
export interface JsonContract {
  /** The schema to register. */
  readonly registered: object;
  /** The schema that `revive` uses to prepare the validator's input. */
  readonly expected: SchemaNode;
  /** Converts the validator's output to the value to write. */
  readonly toJson: (output: unknown) => unknown;
}

/** Schemas for the Zod types that have none. Clients that validate with Ajv would reject the format `int64`. */
const registeredTypes: Record<string, SchemaNode> = {
  bigint: { type: 'integer' },
  date: { type: 'string', format: 'date-time' },
};
const expectedTypes: Record<string, SchemaNode> = {
  bigint: { type: 'integer', format: 'int64' },
  date: { format: dateFormat },
};

export function zodContract(validator: ZodValidator): JsonContract {
  const visited: ZodDefinition[] = [];
  // The first pass finds what produces the output.
  schemaOf(validator, 'output', (def) => void visited.push(def));
  const hasCodec = visited.some(({ reverseTransform }) => reverseTransform !== undefined);
  const hasTransform = visited.some(({ type }) => type === 'transform');
  // A record has a codec's input, and Zod cannot describe a transform's output.
  const side = hasCodec || hasTransform ? 'input' : 'output';
  return {
    registered: schemaOf(validator, side, ({ type = '' }) => registeredTypes[type]),
    expected: zodInputSchema(validator),
    toJson: (output) => (hasCodec ? validator.encode(output) : output),
  };
}

export function zodInputSchema(validator: ZodValidator): SchemaNode {
  return schemaOf(validator, 'input', (def): SchemaNode | undefined => {
    if (def.in?.['_zod'].def.type === 'transform') return { isPreprocessed: true };
    if (def.out?.['_zod'].def.type === 'transform' || def.reverseTransform !== undefined)
      return { isTransformed: true };
    const keywords =
      def.shape === undefined ? expectedTypes[def.type ?? ''] : { removesUndeclared: def.catchall === undefined };
    return overwritesFields(def) ? { ...keywords, isTransformed: true } : keywords;
  });
}

/** `overwrite` is a transform that Zod lists as a check. That of a primitive, such as `trim`, can add no field. */
function overwritesFields({ type = '', checks = [] }: ZodDefinition): boolean {
  const isPrimitive = ['string', 'number', 'boolean', 'bigint', 'date'].includes(type);
  return !isPrimitive && checks.some((one) => one['_zod'].def.check === 'overwrite');
}

function schemaOf(
  validator: ZodValidator,
  side: 'input' | 'output',
  keywordsOf: (def: ZodDefinition) => object | undefined,
): object {
  const override = (subschema: Subschema): void => {
    // Before version 4.5, Zod ignores a function in `unrepresentable`.
    Object.assign(subschema.jsonSchema, keywordsOf(subschema.zodSchema['_zod'].def));
    keepContract(subschema);
  };
  return validator['~standard'].jsonSchema[side]({
    target: 'draft-07',
    libraryOptions: { unrepresentable: 'any', override },
  });
}

interface Subschema {
  readonly zodSchema: ZodNode;
  readonly jsonSchema: Record<string, unknown>;
}

/** The checks whose pattern comes from the application. Zod revises the patterns of the others, such as `email`. */
const declaredFormats = new Set<unknown>(['regex', 'starts_with', 'ends_with', 'includes']);

/** Zod's `override` option, which Zod calls for each subschema. */
function keepContract({ zodSchema, jsonSchema: json }: Subschema): void {
  const { type, shape, items, checks = [] } = zodSchema['_zod'].def;
  // A default can come from a function, such as `randomUUID`.
  delete json['default'];
  // Zod describes the input of `z.object` as open, but removes undeclared properties before they are written.
  if (shape !== undefined && 'properties' in json) json['additionalProperties'] ??= false;
  // The output always has a property with a default, but a consumer also reads records without it.
  if (shape !== undefined && Array.isArray(json['required']))
    json['required'] = json['required'].filter((name: string) => isRequired(shape[name]));
  // Before version 4.5, Zod omits the length of a tuple.
  if (items !== undefined && 'items' in json) {
    json['additionalItems'] ??= false;
    json['minItems'] = items.findLastIndex(isRequired) + 1;
    if (json['additionalItems'] === false) json['maxItems'] = items.length;
  }
  if (type !== 'string') return;
  const meta = zodSchema.meta?.();
  const declared = checks.map((check) => check['_zod'].def).filter(({ format }) => declaredFormats.has(format));
  const [first, ...others] = declared.map(({ pattern }) => ({ pattern: pattern?.source }));
  // Some Zod versions replace the format with the name of such a check.
  if (first !== undefined && meta?.format === undefined) delete json['format'];
  // Besides patterns, `allOf` holds the reference to the named schema that this one extends.
  const references = ((json['allOf'] ?? []) as object[]).filter((one) => !('pattern' in one));
  const allOf = [...references, ...others];
  Object.assign(json, { pattern: meta?.pattern ?? first?.pattern, allOf: allOf.length > 0 ? allOf : undefined });
}

function isRequired(property: ZodNode | undefined): boolean {
  const { def, optin } = property?.['_zod'] ?? {};
  // Zod marks every `z.preprocess` as optional, even if its schema rejects a missing value.
  return def?.in?.['_zod'].def.type === 'transform' ? isRequired(def.out) : optin === undefined;
}
