/** Chooses between `number` and `bigint` for each integer of a parsed JSON value. */

/** The keywords that lead to the schema of a nested value. */
interface Node {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly properties?: Readonly<Record<string, Node>>;
  readonly additionalProperties?: Node;
  readonly items?: Node | Node[];
  readonly additionalItems?: Node;
  readonly allOf?: readonly Node[];
  readonly anyOf?: readonly Node[];
  readonly oneOf?: readonly Node[];
}

/**
 * Makes an integer a `bigint` where the schema has the format `int64` or `uint64`, and a `number` where it has the type
 * `number`. Changes `parsed` in place, and returns it.
 */
export function convertIntegers(parsed: unknown, root: Node): unknown {
  function convert(value: unknown, schemas: readonly (Node | undefined)[]): unknown {
    if (value === null || typeof value === 'string' || typeof value === 'boolean' || schemas.length === 0) return value;
    const nodes = alternativesOf(schemas, root);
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
    if (nodes.some(({ format }) => format === 'int64' || format === 'uint64'))
      return Number.isSafeInteger(value) ? BigInt(value as number) : value;
    return nodes.some(({ type }) => type?.includes('number')) ? Number(value) : value;
  }
  return convert(parsed, [root]);
}

/** Adds the schemas that combinators and local references lead to. */
function alternativesOf(schemas: readonly (Node | undefined)[], root: Node): Node[] {
  const nodes = new Set(schemas);
  // A Set iterator also visits the entries that are added during the loop.
  for (const node of nodes) {
    const { $ref, allOf = [], anyOf = [], oneOf = [] } = node ?? {};
    for (const branch of [...allOf, ...anyOf, ...oneOf]) nodes.add(branch);
    if ($ref?.startsWith('#') !== true) continue;
    const keys = $ref.split('/').map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
    nodes.add(keys.slice(1).reduce((parent, key) => Reflect.get(Object(parent), key) as Node, root));
  }
  return [...nodes].filter((node) => node !== undefined);
}

function itemOf({ items, additionalItems }: Node, index: number): Node | undefined {
  return Array.isArray(items) ? (items[index] ?? additionalItems) : items;
}

function propertyOf({ properties = {}, additionalProperties }: Node, key: string): Node | undefined {
  return Object.hasOwn(properties, key) ? properties[key] : additionalProperties;
}
