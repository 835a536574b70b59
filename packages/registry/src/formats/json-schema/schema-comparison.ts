import type { CompareOptions, Incompatibility } from '../format.ts';
import { JsonNumber, unitsOfOne } from './exact-json.ts';
import { boundKeywords, cached, rangeOfBound, SchemaAnalyzer, type Variant } from './schema-analyzer.ts';
import { allowsKind, anything, type Kind, nothing, type Schema, subschema, subschemas } from './schema.ts';

/** The claim that `reader` accepts every instance that satisfies all of `writers`. It holds if it has no findings. */
interface Claim {
  readonly reader: Schema;
  readonly writers: readonly Schema[];
  readonly dependents: Set<Claim>;
  variants?: Variant[];
  findings: Finding[];
}

/** An incompatibility, or the failed claim about a property or item. `path` is relative to the enclosing claim. */
type Finding = Incompatibility | { readonly path: string; readonly cause: Claim };

/** Keywords that are compatible only if the writer has them unchanged, with the kind that they restrict. */
const opaqueGroups: [keywords: string[], kind?: Kind][] = [
  [['pattern'], 'string'],
  [['format'], 'string'],
  [['uniqueItems'], 'array'],
  [['contains', 'minContains', 'maxContains'], 'array'],
  [['dependencies'], 'object'],
  [['dependentRequired'], 'object'],
  [['dependentSchemas'], 'object'],
  [['if', 'then', 'else']],
  [['$dynamicRef']],
  [['$recursiveRef']],
];
const anyString: Schema = new Map([['type', { text: '["string"]', members: new Map([['string', 'string']]) }]]);
const maxIncompatibilities = 100;

function problem(type: string, description: string, path = ''): Incompatibility {
  return { type, path, description };
}

function describe({ kind, constant }: Variant): string {
  if (constant) return constant[0].slice(0, 100);
  return kind === 'fraction' ? 'a number that is not an integer' : `${kind === 'string' ? 'a' : 'an'} ${kind}`;
}

/**
 * Decides whether a reader accepts every instance of a writer. What it cannot prove counts as incompatible.
 *
 * A new claim is assumed to hold until it is evaluated. When it fails, the claims that relied on it are evaluated
 * again. Recursive schemas therefore need no recursion, and no result rests on an assumption that proved false.
 */
export class SchemaComparison {
  readonly #options: CompareOptions;
  readonly #analyzer: SchemaAnalyzer;
  readonly #claims = new Map<string, Claim>();
  readonly #pending = new Set<Claim>();
  #current: Claim | undefined;

  constructor(options: CompareOptions) {
    this.#options = options;
    this.#analyzer = new SchemaAnalyzer(options.budget);
  }

  compare(reader: Schema, writer: Schema): Incompatibility[] {
    const root = this.#claim(reader, [writer]);
    for (const claim of this.#pending) {
      this.#pending.delete(claim);
      this.#current = claim;
      if (claim.writers.some((schema) => this.#analyzer.isEqual(claim.reader, schema))) continue;
      const held = claim.findings.length === 0;
      claim.variants ??= this.#analyzer.variants(claim.writers);
      claim.findings = claim.variants.flatMap((variant) => this.#check(claim.reader, variant));
      if (held && claim.findings.length > 0) for (const dependent of claim.dependents) this.#pending.add(dependent);
    }
    const found = new Map<string, Incompatibility>();
    const paths = new Map([[root, '$']]);
    for (const [claim, prefix] of paths) {
      for (const finding of claim.findings) {
        const path = prefix + finding.path;
        this.#options.budget.spend('cause' in finding ? 1 : (path.length + finding.description.length) >> 4);
        if ('cause' in finding) cached(paths, finding.cause, () => path);
        else found.set(path + finding.description, { ...finding, path });
        if (found.size === maxIncompatibilities) return [...found.values()];
      }
    }
    return [...found.values()];
  }

  #claim(reader: Schema, schemas: readonly Schema[]): Claim {
    this.#options.budget.spend(2 + schemas.length);
    const writers = [...new Set(schemas)];
    const claim = cached(this.#claims, this.#analyzer.keyOf([reader, ...writers]), () => {
      this.#options.budget.spend(10);
      const created: Claim = { reader, writers, dependents: new Set(), findings: [] };
      if (reader !== anything) this.#pending.add(created);
      return created;
    });
    if (this.#current) claim.dependents.add(this.#current);
    return claim;
  }

  /** Checks a property or an item. `summary` replaces the details. */
  #checkPart(path: string, reader: Schema | undefined, writers: Schema[], summary?: Incompatibility): Finding[] {
    const cause = this.#claim(reader ?? anything, writers);
    if (cause.findings.length === 0) return [];
    if (reader !== nothing) return [summary ? { ...summary, path } : { path, cause }];
    const type = path.startsWith('[') ? 'ITEM_NOT_ALLOWED' : 'PROPERTY_NOT_ALLOWED';
    const subject = subjectAt(path);
    return [problem(type, `The writer may write ${subject}, which the reader does not allow.`, path)];
  }

  #check(reader: Schema, variant: Variant): Finding[] {
    const { kind, constant, schemas } = variant;
    if (schemas.some((schema) => this.#analyzer.isEqual(reader, schema))) return [];
    const rejection = (type: string, keyword: string) =>
      problem(type, `The writer may write ${describe(variant)}, which the reader's "${keyword}" does not allow.`);
    if (!allowsKind(reader, kind)) return [rejection('TYPE_NARROWED', 'type')];
    for (const keyword of ['enum', 'const']) {
      if (reader.get(keyword)?.members?.has(constant?.[0] ?? '') === false)
        return [rejection('ENUM_NARROWED', keyword)];
    }
    const findings = [
      ...this.#checkBounds(reader, variant),
      ...this.#checkOpaque(reader, variant),
      ...(kind === 'object' ? this.#checkObject(reader, variant) : []),
      ...(kind === 'array' ? this.#checkArray(reader, variant) : []),
      ...subschemas(reader, '$ref', 'allOf').flatMap((part) => this.#check(part, variant)),
      ...['anyOf', 'oneOf'].flatMap((union) => (reader.has(union) ? this.#checkUnion(reader, union, variant) : [])),
    ];
    if (subschemas(reader, 'not').some((not) => !this.#excludes(variant, not))) {
      findings.push(rejection('NOT_EXTENDED', 'not'));
    }
    this.#options.budget.spend(2 + findings.length);
    return findings;
  }

  *#checkBounds(reader: Schema, variant: Variant): Generator<Finding> {
    const { kind, constant, schemas } = variant;
    const narrowed = (keyword: string, { source }: JsonNumber) =>
      problem('BOUND_NARROWED', `The writer may write ${describe(variant)} that violates "${keyword}": ${source}.`);
    for (const keyword of boundKeywords[kind]) {
      const number = reader.get(keyword)?.number;
      if (number === undefined) continue;
      const allowed = rangeOfBound(keyword, number);
      const written = this.#analyzer.range(variant);
      if (written.low < allowed.low || written.high > allowed.high) yield narrowed(keyword, number);
    }
    const divisor = reader.get('multipleOf')?.number;
    if (divisor === undefined || (kind !== 'integer' && kind !== 'fraction')) return;
    if (kind === 'integer' && unitsOfOne % divisor.units === 0n) return;
    const factors = [constant?.[1], ...schemas.map((schema) => schema.get('multipleOf')?.number)];
    if (factors.some((factor) => factor instanceof JsonNumber && factor.units % divisor.units === 0n)) return;
    yield narrowed('multipleOf', divisor);
  }

  *#checkOpaque(reader: Schema, { kind, schemas }: Variant): Generator<Finding> {
    for (const [keywords, restricted = kind] of opaqueGroups) {
      if (restricted !== kind || !reader.has(keywords[0]!)) continue;
      const isUnchanged = (writer: Schema) =>
        keywords.every((name) => this.#analyzer.isEqualKeyword(reader.get(name), writer.get(name)));
      if (schemas.some(isUnchanged)) continue;
      const names = keywords.map((name) => `"${name}"`).join(' or ');
      yield problem('KEYWORD_CHANGED', `The reader adds or changes ${names}, so it may reject what the writer allows.`);
    }
    // The meaning of these depends on all other keywords. The caller has found that the schema changed.
    const unevaluated = unevaluatedKeyword(kind);
    if ((subschema(reader, unevaluated) ?? anything) === anything) return;
    yield problem(
      'KEYWORD_CHANGED',
      `The reader combines "${unevaluated}" with subschemas, and differs from the writer.`,
    );
  }

  *#checkObject(reader: Schema, variant: Variant): Generator<Finding> {
    const analyzer = this.#analyzer;
    const { schemas } = variant;
    const required = analyzer.names(schemas, 'required');
    const declared = analyzer.names(schemas, 'properties');
    for (const name of analyzer.names([reader], 'required')) {
      if (required.has(name)) continue;
      const description = `The reader requires "${name}", but the writer may omit it. Make the property optional.`;
      yield problem('REQUIRED_PROPERTY_ADDED', description, `.${name}`);
    }
    const additional = subschema(reader, 'additionalProperties');
    for (const name of analyzer.names([reader, ...schemas], 'properties')) {
      const writers = analyzer.property(variant, name);
      const isAddedToOpen = writers.length === 0 && !declared.has(name) && !required.has(name);
      const own = subschema(reader, 'properties', name);
      const isRemovedFromClosed = own === undefined && additional === nothing && !required.has(name);
      if ((isAddedToOpen || isRemovedFromClosed) && this.#options.isLenient) continue;
      const summary = isAddedToOpen ? addedToOpenObject(name) : undefined;
      yield* this.#checkPart(`.${name}`, own ?? additional, writers, summary);
    }
    const patterns = reader.get('patternProperties');
    yield* this.#checkPart('.*', additional, analyzer.property(variant, undefined, patterns));
    for (const [pattern, schema] of patterns?.schemas ?? []) {
      const same = schemas.flatMap((writer) => subschema(writer, 'patternProperties', pattern) ?? []);
      // A pattern that the writer lacks may match any property.
      const cases = same.length > 0 ? [same] : [...declared, undefined].map((name) => analyzer.property(variant, name));
      for (const writers of cases) yield* this.#checkPart(`./${pattern}/`, schema, writers);
    }
    if (!reader.has('propertyNames')) return;
    const names = [anyString, ...schemas.flatMap((writer) => subschemas(writer, 'propertyNames'))];
    const summary = problem('KEYWORD_CHANGED', `The reader's "propertyNames" rejects names that the writer allows.`);
    yield* this.#checkPart('.*', subschema(reader, 'propertyNames'), names, summary);
  }

  *#checkArray(reader: Schema, variant: Variant): Generator<Finding> {
    const prefixLength = this.#analyzer.names([reader, ...variant.schemas], 'prefixItems').size;
    const maxItems = this.#analyzer.range(variant).high / unitsOfOne;
    for (let index = 0; index <= prefixLength && index < maxItems; index++) {
      const item = (schema: Schema) => subschema(schema, 'prefixItems', index) ?? subschema(schema, 'items');
      const writers = variant.schemas.flatMap((schema) => item(schema) ?? []);
      this.#options.budget.spend(variant.schemas.length);
      yield* this.#checkPart(index < prefixLength ? `[${index}]` : '[*]', item(reader), writers);
    }
  }

  #checkUnion(reader: Schema, union: string, variant: Variant): Finding[] {
    const options = subschemas(reader, union);
    const candidates = options.filter((option) => !this.#analyzer.isDisjoint(variant, option));
    const isAmbiguous = union === 'oneOf' && candidates.filter((option) => !this.#excludes(variant, option)).length > 1;
    const failures: Finding[][] = [];
    // Without a candidate, the branches of the same kind show which property is at fault.
    const ofSameKind = () => options.filter((x) => !this.#analyzer.isDisjoint({ kind: variant.kind, schemas: [] }, x));
    let isAccepted = false;
    for (const option of candidates.length > 0 ? candidates : ofSameKind()) {
      failures.push(this.#check(option, variant));
      isAccepted = failures.at(-1)!.length === 0;
      if (isAccepted) break;
    }
    if (isAccepted && !isAmbiguous) return [];
    if (failures.length === 1 && !isAmbiguous) return failures[0]!;
    const tags = this.#discriminators(variant);
    const written = `The writer may write ${[describe(variant), ...tags.values()].join(' with ')}`;
    if (isAccepted) {
      const fix = 'Use "anyOf", or give each branch a required property with its own "const".';
      return [problem('ONE_OF_AMBIGUOUS', `${written}, which may match several branches of "oneOf". ${fix}`)];
    }
    const related = failures.filter((findings) => !findings.some(({ path }) => tags.has(path)));
    const closest = related.sort((a, b) => a.length - b.length)[0] ?? [];
    return [problem('UNION_NARROWED', `${written}, which no branch of the reader's "${union}" accepts.`), ...closest];
  }

  /** Describes the properties that have only one possible value, by their paths. */
  #discriminators(variant: Variant): Map<string, string> {
    const tags = new Map<string, string>();
    for (const name of variant.kind === 'object' ? this.#analyzer.names(variant.schemas, 'properties') : []) {
      const [only, other] = this.#analyzer.variants(this.#analyzer.property(variant, name));
      if (only?.constant && !other) tags.set(`.${name}`, `"${name}": ${describe(only)}`);
    }
    return tags;
  }

  /** True if no instance satisfies `schema`. This includes what the writer's own `not` and `oneOf` rule out. */
  #excludes(variant: Variant, schema: Schema): boolean {
    if (this.#analyzer.isDisjoint(variant, schema)) return true;
    const { schemas } = variant;
    const ruledOut = schemas
      .flatMap((writer) => subschemas(writer, 'not', 'oneOf'))
      .filter((x) => !schemas.includes(x));
    this.#options.budget.spend(ruledOut.length);
    if (ruledOut.some((other) => this.#analyzer.isEqual(other, schema))) return true;
    // An instance of the variant can satisfy `other` only if they overlap, so the rest would not help.
    const overlapping = ruledOut.filter((other) => !this.#analyzer.isDisjoint(variant, other));
    return overlapping.some((other) => this.#claim(other, [schema]).findings.length === 0);
  }
}

function unevaluatedKeyword(kind: string): string {
  if (kind === 'object') return 'unevaluatedProperties';
  return kind === 'array' ? 'unevaluatedItems' : '';
}

function subjectAt(path: string): string {
  if (path.startsWith('[')) return 'this item';
  return path === '.*' ? 'additional properties' : `"${path.slice(1)}"`;
}

function addedToOpenObject(name: string): Incompatibility {
  return problem(
    'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL',
    `The reader declares "${name}", and the writer does not. The writer's object is open, so its records may already ` +
      `contain "${name}" with any value, which the reader may reject even if the property is optional. Set ` +
      '"additionalProperties": false from the first version on, or set compatibilityPolicy to LENIENT.',
  );
}
