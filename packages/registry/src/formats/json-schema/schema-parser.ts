import { unescape } from 'node:querystring';
import { InvalidSchemaError, maxSchemaDepth, type SchemaSource, type StepBudget } from '../format.ts';
import { canonicalText, isObject, type Json, JsonNumber, type JsonObject } from './exact-json.ts';
import { normalizedText, parseJson } from './exact-json.ts';
import { anything, applicator, inPlaceKeywords, type Keyword, nothing, type Schema, subschemas } from './schema.ts';

const typeNames = new Set<Json>(['null', 'boolean', 'integer', 'number', 'string', 'array', 'object']);
const isString = (value: Json | undefined) => typeof value === 'string';

/** The forms that the value of a keyword can have. Subschemas are checked when they are parsed. */
const forms = {
  'any value': () => true,
  'a string': isString,
  'a boolean': (value) => typeof value === 'boolean',
  'a number': (value) => value instanceof JsonNumber,
  'a positive number': (value) => value instanceof JsonNumber && value.units > 0n,
  'a non-negative integer': (value) => value instanceof JsonNumber && value.isInteger && value.units >= 0n,
  'an array': Array.isArray,
  'an array of strings': (value) => Array.isArray(value) && value.every(isString),
  'a JSON Schema type or an array of them': (value) =>
    Array.isArray(value) ? value.length > 0 && value.every((name) => typeNames.has(name)) : typeNames.has(value),
  'a schema': (value) => typeof value === 'boolean' || isObject(value),
  'an array of schemas': Array.isArray,
  'a non-empty array of schemas': (value) => Array.isArray(value) && value.length > 0,
  'an object': isObject,
} satisfies Record<string, (value: Json) => boolean>;

/** Keywords with their form, and the first and last draft that defines them. All other keywords are ignored. */
const vocabulary: [names: string, form: keyof typeof forms, first?: number, last?: number][] = [
  ['$schema $ref title description pattern format', 'a string'],
  ['type', 'a JSON Schema type or an array of them'],
  ['enum', 'an array'],
  ['required', 'an array of strings'],
  ['uniqueItems', 'a boolean'],
  ['minimum maximum exclusiveMinimum exclusiveMaximum', 'a number'],
  ['multipleOf', 'a positive number'],
  ['minLength maxLength minItems maxItems minProperties maxProperties', 'a non-negative integer'],
  ['items additionalProperties not', 'a schema'],
  ['allOf anyOf oneOf', 'a non-empty array of schemas'],
  ['properties patternProperties definitions $defs', 'an object'],
  ['dependencies', 'an object', 4, 7],
  ['additionalItems', 'a schema', 4, 2019],
  ['$id', 'a string', 6],
  ['const', 'any value', 6],
  ['contains propertyNames', 'a schema', 6],
  ['if then else', 'a schema', 7],
  ['$anchor', 'a string', 2019],
  ['$recursiveRef', 'a string', 2019, 2019],
  ['minContains maxContains', 'a non-negative integer', 2019],
  ['dependentRequired dependentSchemas', 'an object', 2019],
  ['unevaluatedItems unevaluatedProperties', 'a schema', 2019],
  ['$dynamicAnchor $dynamicRef', 'a string', 2020],
  ['prefixItems', 'an array of schemas', 2020],
];
const definitions = new Map(
  vocabulary.flatMap(([names, form, first = 4, last = 2020]) =>
    names.split(' ').map((name) => [name, { form, first, last }] as const),
  ),
);
const refKeywords = ['$ref', '$recursiveRef', '$dynamicRef'];
const inertKeywords = '$schema $id $anchor $dynamicAnchor $defs definitions title description'.split(' ');
const defaultBase = 'schema://registry/';

interface Scope {
  /** A JSON pointer for error messages, after the name of the reference if there is one. */
  readonly location: string;
  readonly depth: number;
  readonly base: string;
  /** Undefined without a known `$schema`. The keywords of all drafts apply then. */
  readonly draft: number | undefined;
  /** The resources and anchors of the enclosing document by URI. Null marks a URI that different schemas claim. */
  readonly targets: Map<string, Target | null>;
}
type Target = { readonly json: Json; readonly scope: Scope };
type MutableSchema = Map<string, Keyword>;

function invalid(location: string, problem: string): InvalidSchemaError {
  return new InvalidSchemaError(`invalid JSON Schema at ${location}: ${problem}`);
}

function check(value: Json, form: keyof typeof forms, location: string): void {
  if (!forms[form](value)) throw invalid(location, `expected ${form}, found ${canonicalText(value).slice(0, 60)}`);
}

function inside(scope: Scope, name: string): Scope {
  return { ...scope, location: `${scope.location}/${name.replaceAll('~', '~0').replaceAll('/', '~1')}` };
}

/** Validates one schema with its references, and links the subschemas. */
export class SchemaParser {
  readonly #source: SchemaSource;
  readonly #budget: StepBudget;
  readonly #parsed = new Map<Json, Schema>();
  readonly #locations = new Map<Schema, string>();
  readonly #heights = new Map<Schema, number>();
  readonly #unordered = new Set<Json>();
  readonly #references = new Map<string, Target>();
  readonly #refs: { schema: MutableSchema; keyword: string; ref: string; scope: Scope }[] = [];
  /** The number of declarations of each dynamic anchor. `$recursiveAnchor` has the empty name. */
  readonly #dynamicAnchors = new Map<string, number>();

  constructor(source: SchemaSource, budget: StepBudget) {
    this.#source = source;
    this.#budget = budget;
  }

  parse(): { root: Schema; canonical: string; normalized: string; identity: string } {
    const { text, references } = this.#source;
    for (const reference of references) this.#references.set(reference.name, this.#document(reference));
    const { json, scope } = this.#document({ name: '', text });
    const links = [];
    // Resolving a pointer can parse a further subschema, which appends its own refs.
    for (const ref of this.#refs)
      links.push({ ...ref, target: this.#resolve(ref.ref, inside(ref.scope, ref.keyword)) });
    const normalized = normalizedText(json, this.#unordered);
    const identity = JSON.stringify([normalized, references]);
    for (const { schema, keyword, ref, target } of links) {
      // With several candidates, the target depends on the path of evaluation. It is then equal only to itself.
      if (keyword !== '$ref' && (this.#dynamicAnchors.get(ref.split('#')[1] ?? '') ?? 0) > 1) {
        schema.set(keyword, { text: identity });
      } else schema.set('$ref', applicator(new Map(schema.get('$ref')?.schemas).set(keyword, target)));
    }
    for (const schema of this.#locations.keys()) this.#checkInPlaceHeight(schema, 0);
    return { root: this.#schema(json, scope), canonical: canonicalText(json), normalized, identity };
  }

  #document({ name, text }: { name: string; text: string }): Target {
    this.#budget.spend(text.length >> 3);
    const json = parseJson(text, name === '' ? 'the schema' : `the reference "${name}"`);
    const base = this.#absolute(name, defaultBase) ?? defaultBase;
    const scope: Scope = { location: `${name}#`, depth: 0, base, draft: undefined, targets: new Map() };
    this.#schema(json, scope);
    return scope.targets.get(base) ?? { json, scope };
  }

  /** Resolves a URI reference, and removes its fragment. */
  #absolute(uri: string, base: string): string | undefined {
    this.#budget.spend((uri.length + base.length) >> 4);
    return uri === '' || uri.startsWith('#') ? base : URL.parse(uri, base)?.href.split('#')[0];
  }

  /** Applies `$schema` and `$id`, and registers the URIs of the schema. */
  #enter(json: JsonObject, outer: Scope): Scope {
    const declared = isString(json.$schema) ? /json-schema\.org\/draft[-/](0[467]|2019|2020)/.exec(json.$schema) : null;
    const draft = declared === null ? outer.draft : Number(declared[1]);
    const isHiddenByRef = draft !== undefined && draft <= 7 && json.$ref !== undefined && outer.depth > 0;
    const declaredId = draft === 4 ? json.id : json.$id;
    const id = isHiddenByRef ? undefined : declaredId;
    const base = (isString(id) ? this.#absolute(id, outer.base) : undefined) ?? outer.base;
    const scope = { ...outer, draft, base, depth: outer.depth + 1 };
    const anchors = [isString(id) ? id.split('#')[1] : undefined, json.$anchor, json.$dynamicAnchor].filter(isString);
    const uris = anchors.filter((anchor) => anchor !== '').map((anchor) => `${base}#${anchor}`);
    if (outer.depth === 0) uris.push(outer.base);
    if (base !== outer.base) uris.push(base);
    for (const uri of new Set(uris)) {
      const known = scope.targets.get(uri);
      const texts = known ? [normalizedText(known.json), normalizedText(json)] : [];
      this.#budget.spend((uri.length + texts.join('').length) >> 3);
      scope.targets.set(uri, known === null || texts[0] !== texts[1] ? null : (known ?? { json, scope }));
    }
    for (const anchor of [json.$dynamicAnchor, json.$recursiveAnchor === true ? '' : undefined].filter(isString)) {
      this.#dynamicAnchors.set(anchor, (this.#dynamicAnchors.get(anchor) ?? 0) + 1);
    }
    return scope;
  }

  #schema(json: Json, outer: Scope): Schema {
    this.#budget.spend(4);
    check(json, 'a schema', outer.location);
    if (!isObject(json)) return json === true ? anything : nothing;
    if (this.#parsed.has(json)) return this.#parsed.get(json)!;
    if (outer.depth > maxSchemaDepth) throw invalid(outer.location, `nested more than ${maxSchemaDepth} levels deep`);
    const scope = this.#enter(json, outer);
    const { draft } = scope;
    const isOnlyRef = draft !== undefined && draft <= 7 && json.$ref !== undefined;
    const schema: MutableSchema = new Map();
    let hasRef = false;
    for (const [name, value] of Object.entries(json)) {
      const definition = definitions.get(name);
      if (!definition || (draft !== undefined && (draft < definition.first || draft > definition.last))) continue;
      if (name.startsWith('exclusive') && typeof value === 'boolean' && (draft ?? 4) === 4) continue;
      const isTuple = name === 'items' && Array.isArray(value) && draft !== 2020 && json.prefixItems === undefined;
      const keyword = this.#keyword(
        name,
        value,
        isTuple ? 'an array of schemas' : definition.form,
        inside(scope, name),
      );
      if (refKeywords.includes(name)) {
        this.#refs.push({ schema, keyword: name, ref: value as string, scope });
        hasRef = true;
      } else if (!isOnlyRef && !inertKeywords.includes(name)) schema.set(isTuple ? 'prefixItems' : name, keyword);
    }
    simplify(schema, json, hasRef);
    const result = schema.size === 0 && !hasRef ? anything : schema;
    this.#parsed.set(json, result);
    this.#locations.set(result, scope.location);
    return result;
  }

  #keyword(name: string, value: Json, form: keyof typeof forms, scope: Scope): Keyword {
    check(value, form, scope.location);
    if (form === 'a schema') return applicator(new Map([['0', this.#schema(value, scope)]]));
    if (form === 'an object' || form.endsWith('schemas')) {
      const entries = Object.entries(value as JsonObject).map(([key, member]) => {
        const isNames = name === 'dependentRequired' || (name === 'dependencies' && Array.isArray(member));
        if (!isNames) return [key, this.#schema(member, inside(scope, key))] as const;
        const required = this.#keyword('required', member, 'an array of strings', inside(scope, key));
        return [key, new Map([['required', required]])] as const;
      });
      return applicator(new Map<string, Schema>(entries));
    }
    const isValues = name === 'enum' || name === 'const';
    if (!isValues && name !== 'type' && name !== 'required') {
      return { text: normalizedText(value), ...(value instanceof JsonNumber && { number: value }) };
    }
    const list = name !== 'const' && Array.isArray(value) ? value : [value];
    this.#unordered.add(list);
    const members = new Map(list.map((member) => [isValues ? normalizedText(member) : (member as string), member]));
    return { text: JSON.stringify([...members.keys()].sort()), members };
  }

  #resolve(ref: string, scope: Scope): Schema {
    const [address = '', encoded = ''] = ref.split('#');
    const uri = this.#absolute(address, scope.base) ?? address;
    let target = scope.targets.has(uri) ? scope.targets.get(uri) : this.#references.get(address);
    for (const [name, reference] of target === undefined ? this.#references : []) {
      target ??= this.#absolute(name, scope.base) === uri ? reference : reference.scope.targets.get(uri);
    }
    const fragment = unescape(encoded);
    const isPointer = fragment === '' || fragment.startsWith('/');
    if (target && !isPointer) target = target.scope.targets.get(`${target.scope.base}#${fragment}`);
    let json = target?.json;
    for (const token of isPointer ? fragment.split('/').slice(1) : []) {
      const name = token.replaceAll('~1', '/').replaceAll('~0', '~');
      const isContainer = isObject(json) || (Array.isArray(json) && name !== 'length' && !this.#unordered.has(json));
      json = isContainer && Object.hasOwn(json as JsonObject, name) ? (json as JsonObject)[name] : undefined;
    }
    if (target === null) throw invalid(scope.location, `"${ref}" is ambiguous: different schemas have this identifier`);
    if (target && json !== undefined) return this.#schema(json, { ...target.scope, location: ref });
    const fix = 'The registry never fetches a schema: define it in this one, or name it in "references"';
    throw invalid(scope.location, `cannot resolve "${ref}". ${fix}`);
  }

  /** Bounds the chains of subschemas that apply to one instance, so that later code can recurse over them. */
  #checkInPlaceHeight(schema: Schema, depth: number): number {
    const location = this.#locations.get(schema) ?? '#';
    let height = this.#heights.get(schema);
    if (height === Infinity) throw invalid(location, 'a $ref cycle returns here without entering a property or item');
    if (depth + (height ?? 0) > maxSchemaDepth) {
      throw invalid(location, `$ref and combinators are nested more than ${maxSchemaDepth} levels deep`);
    }
    if (height !== undefined) return height;
    this.#heights.set(schema, Infinity);
    height = 0;
    for (const child of subschemas(schema, ...inPlaceKeywords)) {
      height = Math.max(height, 1 + this.#checkInPlaceHeight(child, depth + 1));
    }
    this.#heights.set(schema, height);
    return height;
  }
}

/** Rewrites the keywords of older drafts, and removes those that have no effect. */
function simplify(schema: MutableSchema, json: JsonObject, hasRef: boolean): void {
  const replace = (from: string, to: string, isEffective: boolean) => {
    if (isEffective && schema.has(from)) schema.set(to, schema.get(from)!);
    schema.delete(from);
  };
  if (json.exclusiveMinimum === true) replace('minimum', 'exclusiveMinimum', true);
  if (json.exclusiveMaximum === true) replace('maximum', 'exclusiveMaximum', true);
  if (json.uniqueItems === false) schema.delete('uniqueItems');
  replace('additionalItems', 'items', Array.isArray(json.items));
  if (hasRef || inPlaceKeywords.some((name) => schema.has(name))) return;
  replace('unevaluatedProperties', 'additionalProperties', !schema.has('additionalProperties'));
  if (!schema.has('contains')) replace('unevaluatedItems', 'items', !schema.has('items'));
}
