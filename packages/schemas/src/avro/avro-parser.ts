/**
 * The Avro schema parser of the serdes, the console and the registry. It also rewrites a schema with the spelling and
 * attribute order of Apache Avro's Java library.
 */
import { excerpt, isObject, measureJson, parseRawJson, rawJson, type JsonObject } from '../untrusted-json.ts';
import { primitives, typeName } from './avro-types.ts';
import type { Annotation, AvroType, Name, NamedType, RecordType } from './avro-types.ts';

const maxSchemaDepth = 100;
/** A record in a union takes four levels of JSON. The rest is for default values. */
const maxJsonDepth = 5 * maxSchemaDepth;
/** A full name is repeated in every use of its type, so a long one would multiply the size of the schema. */
const maxNameLength = 1000;
const namePattern = /^[\p{L}_][\p{L}\p{Nd}_]*$/u;
const nameRule = 'use letters, digits and underscores, and do not start with a digit';

/** A type and its canonical JSON value. */
interface Parsed {
  readonly type: AvroType;
  readonly json: unknown;
}

interface Scope {
  readonly namespace: string;
  /** The enclosing field or type, for messages. */
  readonly path: string;
  readonly depth: number;
}

/** A malformed schema. */
export class AvroSchemaError extends TypeError {
  readonly problem: string;

  constructor(problem: string) {
    super(`Invalid Avro schema: ${problem}`);
    this.problem = problem;
  }
}

/**
 * The registry's checks. Without them, the parser ignores the rules that do not affect the encoding, such as those for
 * names. Other registries do not enforce them all, and a consumer cannot get past a record whose schema it rejects.
 */
interface Validation {
  /** Called for each type. It throws to limit the work. */
  spend(): void;
  isValidDefault(type: AvroType, value: unknown): boolean;
}

/** Parses a schema for reading and writing records. Each reference comes after its own references. */
export function parseAvro(text: string, references: readonly { readonly schema: string }[]): AvroType {
  const parser = new AvroParser();
  for (const { schema } of references) parser.parse(schema);
  return parser.parse(text).type;
}

/** Parses a sequence of schemas. Each can use the named types of those before it. */
export class AvroParser {
  readonly #validation: Validation | undefined;
  readonly #types = new Map<string, NamedType>();
  /** The names that the current schema defines. Two references may both define a type that they share. */
  readonly #defined = new Set<string>();
  /** Default values are checked last, because their types may still be incomplete. */
  readonly #defaults: { type: AvroType; value: unknown; scope: Scope }[] = [];
  /** The JSON of each named type, in a form that does not depend on the enclosing namespace. */
  readonly #definitions = new Map<string, JsonObject>();
  #isInlining = false;
  #violation: string | undefined;

  constructor(validation?: Validation) {
    this.#validation = validation;
  }

  /** `violation` is the first invalid default value or namespace. Older versions of Avro accepted both. */
  parse(text: string): Parsed & { readonly violation: string | undefined } {
    this.#defined.clear();
    this.#violation = undefined;
    const parsed = this.#type(parseJson(text), { namespace: '', path: 'the top level', depth: 0 });
    for (const { type, value, scope } of this.#defaults.splice(0)) {
      if (this.#validation?.isValidDefault(type, value) !== false) continue;
      this.#violation ??= `at ${scope.path}: the default ${excerpt(value)} is not a valid ${typeName(type)}`;
    }
    return { ...parsed, violation: this.#violation };
  }

  /** Returns the JSON of a valid schema with each type defined at its first use. */
  inline(text: string): unknown {
    this.#isInlining = true;
    return this.parse(text).json;
  }

  #type(json: unknown, outer: Scope): Parsed {
    this.#validation?.spend();
    const scope = { ...outer, depth: outer.depth + 1 };
    if (typeof json === 'string') return this.#lookUp(json, scope);
    if (scope.depth > maxSchemaDepth) reject(scope, `types are nested more than ${maxSchemaDepth} levels deep`);
    if (Array.isArray(json)) return this.#union(json, scope);
    if (!isObject(json)) reject(scope, `expected a type name, an object or a union, got ${excerpt(json)}`);
    const { type, ...attributes } = json;
    if (typeof type !== 'string') reject(scope, `"type" must be a type name, got ${excerpt(type)}`);
    if (type === 'record' || type === 'error' || type === 'enum' || type === 'fixed') return this.#named(json, scope);
    if (type === 'array' || type === 'map') {
      const key = type === 'array' ? 'items' : 'values';
      if (json[key] === undefined) reject(scope, `the ${type} has no "${key}"`);
      const element = this.#type(json[key], scope);
      return { type: { kind: type, element: element.type }, json: ordered({ type, [key]: element.json }, attributes) };
    }
    const found = this.#lookUp(type, scope);
    const isBare = 'fullName' in found.type || Object.keys(attributes).length === 0;
    return isBare ? found : { type: { ...found.type, ...annotationOf(json) }, json: { type, ...attributes } };
  }

  #lookUp(name: string, scope: Scope): Parsed {
    const kind = primitives.find((primitive) => primitive === name);
    if (kind !== undefined) return { type: { kind }, json: name };
    const type = this.#types.get(qualify(name, scope.namespace)) ?? this.#types.get(name);
    if (type === undefined) reject(scope, `unknown type ${excerpt(name)}; define it first or add a reference to it`);
    if (this.#isInlining && !this.#defined.has(type.fullName)) {
      return this.#type(this.#definitions.get(type.fullName), scope);
    }
    return { type, json: type.fullName.includes('.') ? abbreviate(type.fullName, scope.namespace) : name };
  }

  #union(json: readonly unknown[], scope: Scope): Parsed {
    const branches = new Map<string, AvroType>();
    const canonical = json.map((item) => {
      const branch = this.#type(item, scope);
      const name = typeName(branch.type);
      if (branch.type.kind === 'union') reject(scope, 'a union cannot directly contain another union');
      if (branches.has(name)) reject(scope, `the union contains ${name} twice`);
      branches.set(name, branch.type);
      return branch.json;
    });
    return { type: { kind: 'union', branches }, json: canonical };
  }

  #named(json: JsonObject, outer: Scope): Parsed {
    const { type: kind, name: written, namespace: declared, doc, aliases: _, ...attributes } = json;
    const writtenNamespace = declared ?? outer.namespace;
    if (typeof written !== 'string' || typeof writtenNamespace !== 'string') {
      reject(outer, `the ${String(kind)} needs a name and an optional namespace as strings, got ${excerpt(written)}`);
    }
    const fullName = qualify(written, writtenNamespace);
    if (fullName.length > maxNameLength) reject(outer, `${excerpt(fullName)} exceeds ${maxNameLength} characters`);
    const dot = fullName.lastIndexOf('.');
    const namespace = fullName.slice(0, Math.max(dot, 0));
    const name = fullName.slice(dot + 1);
    this.#checkName(name, outer, `name ${excerpt(fullName)}`);
    if (!fullName.split('.').every((part) => namePattern.test(part))) {
      this.#violation ??= `at ${outer.path}: invalid namespace ${excerpt(namespace)}: ${nameRule}`;
    }
    if (primitives.some((primitive) => primitive === fullName)) reject(outer, `${fullName} is a primitive type`);
    if (this.#validation && this.#defined.has(fullName)) {
      return this.#isInlining ? this.#lookUp(fullName, outer) : reject(outer, `the type ${fullName} is defined twice`);
    }
    this.#defined.add(fullName);
    this.#definitions.set(fullName, { ...json, name, namespace });
    const scope = { namespace, path: name, depth: outer.depth };
    const aliases = aliasesOf(json, scope).map((alias) => qualify(alias, namespace));
    const names = { name, fullName, aliases };
    const parseBody = () => {
      if (kind === 'fixed') return parseFixed(json, names, scope);
      return kind === 'enum' ? this.#enum(json, names, scope) : this.#record(json, names, scope);
    };
    const { type, json: body } = parseBody();
    this.#types.set(fullName, type);
    const head = { type: kind, name, namespace: namespace === outer.namespace ? undefined : namespace };
    const tail = { aliases: aliases.length > 0 ? aliases.map((alias) => abbreviate(alias, namespace)) : undefined };
    return { type, json: { ...ordered({ ...head, doc: doc ?? undefined, ...body }, attributes), ...tail } };
  }

  #record({ fields }: JsonObject, names: Name, outer: Scope): { type: NamedType; json: JsonObject } {
    if (!Array.isArray(fields)) reject(outer, `"fields" must be an array, got ${excerpt(fields)}`);
    const record: RecordType = { kind: 'record', ...names, fields: new Map() };
    this.#types.set(names.fullName, record);
    const canonical = fields.map((field: unknown) => {
      if (!isObject(field)) reject(outer, `a field must be an object, got ${excerpt(field)}`);
      const { name, type: written, doc, default: value, order = 'ascending' } = field;
      this.#checkName(name, outer, `field name ${excerpt(name)}`);
      const scope = { ...outer, path: `${names.name}.${name}` };
      if (record.fields.has(name)) reject(scope, 'the field is defined twice');
      if (typeof order !== 'string' || !/^(ascending|descending|ignore)$/i.test(order)) {
        reject(scope, `"order" must be ascending, descending or ignore, got ${excerpt(order)}`);
      }
      const { type, json } = this.#type(written, scope);
      const aliases = aliasesOf(field, scope);
      record.fields.set(name, { name, aliases, type, default: value });
      if (value !== undefined) this.#defaults.push({ type, value, scope });
      const sorting = order.toLowerCase() === 'ascending' ? undefined : order.toLowerCase();
      const known = { name, type: json, doc: doc ?? undefined, default: value, order: sorting };
      return ordered({ ...known, aliases: aliases.length > 0 ? aliases : undefined }, field);
    });
    return { type: record, json: { fields: canonical } };
  }

  #checkName(name: unknown, scope: Scope, description: string): asserts name is string {
    if (typeof name !== 'string' || (this.#validation && !namePattern.test(name)))
      reject(scope, `invalid ${description}: ${nameRule}`);
  }

  #enum(json: JsonObject, names: Name, scope: Scope): { type: NamedType; json: JsonObject } {
    const written = json['symbols'];
    const fallback = json['default'] ?? undefined;
    if (!Array.isArray(written)) reject(scope, `"symbols" must be an array, got ${excerpt(written)}`);
    const symbols = new Set<string>();
    for (const symbol of written as unknown[]) {
      this.#checkName(symbol, scope, `symbol ${excerpt(symbol)}`);
      if (symbols.has(symbol)) reject(scope, `the symbol ${symbol} is defined twice`);
      symbols.add(symbol);
    }
    const hasDefault = fallback !== undefined;
    if (hasDefault && !symbols.has(fallback as string))
      reject(scope, `the default ${excerpt(fallback)} is not a symbol`);
    return {
      type: { kind: 'enum', ...names, symbols, default: fallback as string | undefined },
      json: { symbols: written, default: fallback },
    };
  }
}

function parseFixed(json: JsonObject, names: Name, scope: Scope): { type: NamedType; json: JsonObject } {
  const size = Number(integerOf(json['size'], 32) ?? -1);
  if (size < 0) reject(scope, `"size" must be a non-negative integer, got ${excerpt(json['size'])}`);
  return { type: { kind: 'fixed', ...names, size, ...annotationOf(json) }, json: { size } };
}

function annotationOf({ logicalType, precision, scale }: JsonObject): Annotation {
  if (typeof logicalType !== 'string') return {};
  const numberOf = (value: unknown): number => Number(rawJson.isRawJSON(value) ? value.rawJSON : value);
  return { logicalType, precision: numberOf(precision ?? Infinity), scale: numberOf(scale ?? 0) };
}

/** An unterminated string or comment also matches, which keeps the search linear. */
const stringsAndComments = /"[^"\\]*(?:\\.[^"\\]*)*"?|(^\ufeff|\/\/[^\r\n]*|\/\*.*?\*\/)|\/\*.*/gs;

/** Blanks the comments and the byte order mark that Apache Avro allows in a file. Positions in errors stay valid. */
export function withoutComments(text: string): string {
  return text.replaceAll(stringsAndComments, (match, comment?: string) => comment?.replaceAll(/[^\n]/g, ' ') ?? match);
}

function parseJson(source: string): unknown {
  const text = withoutComments(source);
  if (measureJson(text).depth > maxJsonDepth) {
    throw new AvroSchemaError(`the JSON is nested more than ${maxJsonDepth} levels deep`);
  }
  try {
    return parseRawJson(text);
  } catch (error) {
    throw new AvroSchemaError(`the schema is not valid JSON: ${(error as SyntaxError).message}`);
  }
}

export function integerOf(value: unknown, bits: number): bigint | undefined {
  if (!rawJson.isRawJSON(value) || !/^-?\d{1,19}$/.test(value.rawJSON)) return undefined;
  const integer = BigInt(value.rawJSON);
  return BigInt.asIntN(bits, integer) === integer ? integer : undefined;
}

/** Returns the known attributes in their order, followed by the custom ones. */
function ordered(known: JsonObject, all: JsonObject): JsonObject {
  return { ...known, ...all, ...known };
}

function aliasesOf(json: JsonObject, scope: Scope): string[] {
  const aliases = json['aliases'] ?? [];
  if (Array.isArray(aliases) && aliases.every((alias) => typeof alias === 'string')) return [...new Set(aliases)];
  return reject(scope, `"aliases" must be an array of strings, got ${excerpt(aliases)}`);
}

function qualify(name: string, namespace: string): string {
  return name.includes('.') || namespace === '' ? name.replace(/^\./, '') : `${namespace}.${name}`;
}

/** Returns the shortest spelling that {@link qualify} turns back into the full name. */
function abbreviate(fullName: string, namespace: string): string {
  const name = fullName.slice(fullName.lastIndexOf('.') + 1);
  if (qualify(name, namespace) === fullName && !primitives.some((primitive) => primitive === name)) return name;
  return name === fullName && namespace !== '' ? `.${name}` : fullName;
}

function reject({ path }: Scope, problem: string): never {
  throw new AvroSchemaError(`at ${path}: ${problem}`);
}
