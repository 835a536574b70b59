import type { StepBudget } from '../format.ts';
import { type Json, JsonNumber, unitsOfOne } from './exact-json.ts';
import { allowsKind, anything, applicator, type Keyword, type Kind, kindOf, kinds, namesIn } from './schema.ts';
import { type Schema, subschema, subschemas } from './schema.ts';

/** The instances that take one branch of every union: they have one of `kinds` and satisfy all of `schemas`. */
interface Branch {
  readonly kinds: readonly Kind[];
  /** The possible values by normalized text, if the schemas list them. */
  readonly values: ReadonlyMap<string, Json> | undefined;
  readonly schemas: readonly Schema[];
}

/** A branch that is narrowed to one kind, and to one value if the values are listed. */
export interface Variant {
  readonly kind: Kind;
  readonly constant?: readonly [text: string, value: Json];
  readonly schemas: readonly Schema[];
}

/** An inclusive range of numbers or sizes, in the units of `JsonNumber`. */
type Range = { low: bigint; high: bigint };

const infinity = unitsOfOne * unitsOfOne;
const numberBounds = ['minimum', 'exclusiveMinimum', 'maximum', 'exclusiveMaximum'];
export const boundKeywords: Record<Kind, string[]> = {
  null: [],
  boolean: [],
  integer: numberBounds,
  fraction: numberBounds,
  string: ['minLength', 'maxLength'],
  array: ['minItems', 'maxItems'],
  object: ['minProperties', 'maxProperties'],
};
const finiteValues = new Map<string, Json>([null, true, false].map((value) => [String(value), value]));
/** The levels of required properties that are searched for a contradiction, such as different discriminators. */
const contradictionDepth = 3;

export function rangeOfBound(keyword: string, { units }: JsonNumber): Range {
  const margin = keyword.startsWith('exclusive') ? 1n : 0n;
  return /min/i.test(keyword) ? { low: units + margin, high: infinity } : { low: -infinity, high: units - margin };
}

export function cached<Key, Value>(cache: Map<Key, Value>, key: Key, create: () => Value): Value {
  if (!cache.has(key)) cache.set(key, create());
  return cache.get(key)!;
}

/**
 * Derives facts about the instances of schemas. It ignores the keywords that it does not understand, so a variant can
 * include instances that are invalid, but never lacks a valid one.
 */
export class SchemaAnalyzer {
  readonly #budget: StepBudget;
  readonly #ids = new Map<Schema, number>();
  readonly #branches = new Map<Schema, Branch[]>();
  readonly #unions = new Map<string, Schema>();
  readonly #equalities = new Map<string, boolean>();
  readonly #disjoint = new Map<Variant, Map<Schema, boolean>>();

  constructor(budget: StepBudget) {
    this.#budget = budget;
  }

  keyOf(schemas: readonly Schema[]): string {
    return schemas.map((schema) => cached(this.#ids, schema, () => this.#ids.size)).join();
  }

  /** Splits the instances that satisfy all of `schemas`. */
  variants(schemas: readonly Schema[]): Variant[] {
    const variants = this.#intersect(schemas).flatMap((branch) => [...this.#split(branch)]);
    return variants.filter((variant) => !this.#isEmpty(variant, 1));
  }

  /** True if no instance of `variant` satisfies `schema`. */
  isDisjoint(variant: Variant, schema: Schema): boolean {
    this.#budget.spend();
    const known = cached(this.#disjoint, variant, () => new Map<Schema, boolean>());
    return cached(known, schema, () => {
      const own = { ...variant, kinds: [variant.kind], values: variant.constant && new Map([variant.constant]) };
      return this.#areEmpty(this.#product([own], this.#branchesOf(schema)), contradictionDepth);
    });
  }

  /** The range of a number, or of the size of a string, an array or an object. */
  range({ kind, constant, schemas }: Variant): Range {
    const value = constant?.[1];
    let low = boundKeywords[kind] === numberBounds ? -infinity : 0n;
    let high = infinity;
    if (value instanceof JsonNumber) low = high = value.units;
    if (typeof value === 'string') {
      this.#budget.spend(value.length >> 4);
      low = high = BigInt(Array.from(value).length) * unitsOfOne;
    }
    this.#budget.spend(schemas.length);
    for (const schema of schemas) {
      for (const keyword of boundKeywords[kind]) {
        const number = schema.get(keyword)?.number;
        const bound = number && rangeOfBound(keyword, number);
        if (bound && bound.low > low) low = bound.low;
        if (bound && bound.high < high) high = bound.high;
      }
    }
    if (kind !== 'integer') return { low, high };
    const floor = (units: bigint) => units - (((units % unitsOfOne) + unitsOfOne) % unitsOfOne);
    return { low: -floor(-low), high: floor(high) };
  }

  /**
   * The schemas that a property satisfies. Patterns are never run, so an undeclared name may match any of them.
   * Without `name`, this describes the undeclared properties that match none of the patterns in `unmatched`.
   */
  property({ schemas }: Variant, name?: string, unmatched?: Keyword): Schema[] {
    this.#budget.spend(schemas.length);
    const found = schemas.map((schema) => {
      const declared = name === undefined ? undefined : subschema(schema, 'properties', name);
      if (declared) return declared;
      const additional = subschema(schema, 'additionalProperties') ?? anything;
      const patterns = [...(schema.get('patternProperties')?.schemas ?? [])];
      this.#budget.spend(patterns.length);
      const options = patterns.filter(([pattern]) => !unmatched?.schemas?.has(pattern)).map(([, option]) => option);
      return options.length === 0 || additional === anything ? additional : this.#union([additional, ...options]);
    });
    return found.filter((schema) => schema !== anything);
  }

  /** True if the keywords have equal values and equal subschemas. */
  isEqualKeyword(a: Keyword | undefined, b: Keyword | undefined): boolean {
    if (a === undefined || b === undefined) return a === b;
    return this.#isEqualText(a, b) && [...(a.schemas ?? [])].every(([at, x]) => this.isEqual(x, b.schemas!.get(at)!));
  }

  /** True if the schemas have equal keywords at every depth. One search decides all the pairs that it reaches. */
  isEqual(first: Schema, second: Schema): boolean {
    if (!this.#hasEqualText(first, second)) return false;
    const rootKey = this.keyOf([first, second]);
    if (this.#equalities.has(rootKey)) return this.#equalities.get(rootKey)!;
    const pairs = new Map([[rootKey, { a: first, b: second, parents: [] as string[] }]]);
    const unequal = new Set<string>();
    for (const [key, { a, b }] of pairs) {
      const known = this.#equalities.get(key);
      if (!(known ?? this.#hasEqualText(a, b))) unequal.add(key);
      for (const [keyword, { schemas }] of known === undefined && !unequal.has(key) ? a : []) {
        for (const [name, child] of schemas ?? []) {
          this.#budget.spend(4);
          const pair = { a: child, b: subschema(b, keyword, name)!, parents: [] };
          cached(pairs, this.keyOf([pair.a, pair.b]), () => pair).parents.push(key);
        }
      }
    }
    for (const key of unequal) for (const parent of pairs.get(key)!.parents) unequal.add(parent);
    for (const key of pairs.keys()) this.#equalities.set(key, !unequal.has(key));
    return !unequal.has(rootKey);
  }

  #hasEqualText(a: Schema, b: Schema): boolean {
    this.#budget.spend();
    return a.size === b.size && a.entries().every(([name, keyword]) => this.#isEqualText(keyword, b.get(name)));
  }

  #isEqualText(a: Keyword, b: Keyword | undefined): boolean {
    if (a.text.length === b?.text.length) this.#budget.spend(a.text.length >> 10);
    return a.text === b?.text;
  }

  #union(options: Schema[]): Schema {
    const create = () => new Map([['anyOf', applicator(new Map(options.map((option, at) => [String(at), option])))]]);
    return cached(this.#unions, this.keyOf(options), create);
  }

  #branchesOf(schema: Schema): Branch[] {
    return cached(this.#branches, schema, () => {
      if (subschema(schema, 'not') === anything) return [];
      const own = { kinds: kinds.filter((kind) => allowsKind(schema, kind)), schemas: [schema] };
      let branches = this.#product(
        [{ ...own, values: schema.get('enum')?.members }],
        [{ ...own, values: schema.get('const')?.members }],
      );
      for (const part of subschemas(schema, '$ref', 'allOf'))
        branches = this.#product(branches, this.#branchesOf(part));
      for (const union of ['anyOf', 'oneOf'].filter((keyword) => schema.has(keyword))) {
        const options = subschemas(schema, union);
        branches = options.flatMap((option) => this.#product(branches, this.#branchesOf(option)));
      }
      return branches;
    });
  }

  #intersect(schemas: readonly Schema[]): Branch[] {
    // Several refs often lead to one union, whose branches must not be multiplied with each other.
    const targets = schemas.map((schema) => {
      const refs = schema.size === 1 ? subschemas(schema, '$ref') : [];
      return refs.length === 1 ? refs[0]! : schema;
    });
    const [first = anything, ...rest] = new Set(targets);
    return rest.reduce((all, schema) => this.#product(all, this.#branchesOf(schema)), this.#branchesOf(first));
  }

  #product(left: Branch[], right: Branch[]): Branch[] {
    const product: Branch[] = [];
    for (const a of left) {
      for (const b of right) {
        this.#budget.spend(a.schemas.length + b.schemas.length + (b.values ? (a.values?.size ?? 0) : 0));
        const common = a.kinds.filter((kind) => b.kinds.includes(kind));
        let values = a.values ?? b.values;
        if (a.values && b.values) values = new Map(a.values.entries().filter(([text]) => b.values!.has(text)));
        if (common.length === 0 || values?.size === 0) continue;
        product.push({ kinds: common, values, schemas: [...new Set([...a.schemas, ...b.schemas])] });
      }
    }
    return product;
  }

  *#split({ kinds, values, schemas }: Branch): Generator<Variant> {
    for (const constant of values ?? finiteValues) {
      if (values) this.#budget.spend();
      const kind = kindOf(constant[1]);
      if (kinds.includes(kind)) yield { kind, constant, schemas };
    }
    for (const kind of values ? [] : kinds) if (kind !== 'null' && kind !== 'boolean') yield { kind, schemas };
  }

  #areEmpty(branches: Branch[], depth: number): boolean {
    return branches.every((branch) => this.#split(branch).every((variant) => this.#isEmpty(variant, depth)));
  }

  #isEmpty(variant: Variant, depth: number): boolean {
    const { kind, schemas } = variant;
    const { low, high } = this.range(variant);
    if (low > high) return true;
    if (kind === 'fraction') return schemas.some((schema) => schema.get('multipleOf')?.number?.isInteger);
    if (kind !== 'object' || depth === 0) return false;
    const isImpossible = (name: string) => this.#areEmpty(this.#intersect(this.property(variant, name)), depth - 1);
    return schemas.some((schema) => schema.get('required')?.members?.keys().some(isImpossible));
  }

  /** The names in a keyword of all the schemas. */
  names(schemas: readonly Schema[], keyword: string): Set<string> {
    const names = schemas.flatMap((schema) => namesIn(schema, keyword));
    this.#budget.spend(names.reduce((steps, name) => steps + 1 + (name.length >> 6), schemas.length));
    return new Set(names);
  }
}
