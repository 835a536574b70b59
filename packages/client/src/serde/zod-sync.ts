/** Recognizes the Zod schemas that cannot return a promise. Zod compiles only a run that must be synchronous. */

interface ZodPart {
  readonly _zod: { readonly def: { readonly type?: string; readonly check?: string } };
}

/** The types and checks that await no function of the application. Any other one may, including a future one. */
const synchronous: ReadonlySet<unknown> = new Set(
  [
    'any array bigint boolean catch date default enum intersection literal never nonoptional null nullable number',
    'object optional prefault readonly record string template_literal tuple undefined union unknown',
    'bigint_format greater_than length_equals less_than max_length min_length multiple_of number_format overwrite',
    'string_format',
  ].flatMap((names) => names.split(' ')),
);

/** A getter can create a new schema at every level, as in a generic tree. Such a schema has no end. */
const partsMax = 2000;

export function isSynchronousZod(schema: object): boolean {
  // A Set iterator also visits the parts that are added during the loop.
  const parts = new Set([schema as ZodPart]);
  for (const { _zod } of parts) {
    const { type, check } = _zod.def;
    if (parts.size > partsMax || !synchronous.has(type ?? check)) return false;
    // A default is data, and reading it could call a function that counts.
    for (const name of Object.keys(_zod.def).filter((one) => one !== 'defaultValue')) {
      const value: unknown = Reflect.get(_zod.def, name);
      const children: unknown[] = name === 'shape' ? Object.values(value as object) : [value].flat();
      for (const child of children) if (isPart(child)) parts.add(child);
    }
  }
  return true;
}

function isPart(value: unknown): value is ZodPart {
  return (typeof value === 'object' || typeof value === 'function') && value !== null && '_zod' in value;
}
