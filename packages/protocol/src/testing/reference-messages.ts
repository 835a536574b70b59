/**
 * Flattens Apache Kafka's JSON message definitions (not part of this repository) and Tidelog's declarations to one line
 * per message, version and field, so that tests can compare their digests.
 */
import { createHash } from 'node:crypto';
import { isDefault } from '../schema/codec.ts';
import type { Message } from '../schema/message.ts';
import type { FieldPlan, StructPlan, ValuePlan } from '../schema/plan.ts';
import { planOf, versionsOf } from './sample-value.ts';

interface ReferenceField {
  readonly name: string;
  readonly type: string;
  readonly versions?: string;
  readonly nullableVersions?: string;
  readonly taggedVersions?: string;
  readonly flexibleVersions?: string;
  readonly tag?: number;
  readonly default?: string | number | boolean | null;
  readonly fields?: readonly ReferenceField[];
}

export interface ReferenceMessage {
  readonly name: string;
  readonly apiKey?: number;
  readonly validVersions: string;
  readonly flexibleVersions?: string;
  readonly fields?: readonly ReferenceField[];
  readonly commonStructs?: readonly { readonly name: string; readonly fields: readonly ReferenceField[] }[];
}

/** The part of a Kafka definition that testdata/kafka-facts.json records. */
export interface MessageFacts {
  /** The key of an API, or the record type of a coordinator record. */
  readonly apiKey: number | undefined;
  /** The digest of the fields of each valid version. */
  readonly versions: Readonly<Record<number, string>>;
}

/** Reduces a Kafka definition to its facts. The definition must have a valid version. */
export function factsOf(message: ReferenceMessage): MessageFacts {
  const [min = 0, max = min] = message.validVersions.split('-').map(Number);
  const versions: Record<number, string> = {};
  for (let version = min; version <= max; version++) versions[version] = digest(referenceLines(message, version));
  return { apiKey: message.apiKey, versions };
}

function digest(lines: readonly string[]): string {
  return createHash('sha256').update(lines.join('\n')).digest('hex').slice(0, 12);
}

/** Returns one line per field of a Kafka definition: `<path> <type> [nullable] [tag n] [flexible] = <default>`. */
function referenceLines(message: ReferenceMessage, version: number): string[] {
  const flexible = within(message.flexibleVersions, version);
  const structs = new Map(message.commonStructs?.map(({ name, fields }) => [name, fields]));
  collectStructs(message.fields ?? [], structs);
  const lines: string[] = [];
  const walk = (fields: readonly ReferenceField[], path: string): void => {
    for (const field of fields) {
      if (!within(field.versions ?? field.taggedVersions, version)) continue;
      const name = `${path}${field.name.charAt(0).toLowerCase()}${field.name.slice(1)}`;
      const type = field.type.replace(/[A-Z]\w*/, 'struct');
      const nullable = within(field.nullableVersions, version) ? ' nullable' : '';
      const tag = within(field.taggedVersions, version) ? ` tag ${field.tag}` : '';
      const compact = flexible && field.flexibleVersions !== 'none' ? ' flexible' : '';
      lines.push(`${name} ${type}${nullable}${tag}${compact} = ${referenceDefault(field)}`);
      walk(field.fields ?? structs.get(field.type.replace('[]', '')) ?? [], `${name}.`);
    }
  };
  walk(message.fields ?? [], '');
  return lines;
}

function collectStructs(fields: readonly ReferenceField[], into: Map<string, readonly ReferenceField[]>): void {
  for (const field of fields) {
    if (field.fields === undefined) continue;
    into.set(field.type.replace('[]', ''), field.fields);
    collectStructs(field.fields, into);
  }
}

/** Returns the lines of a Tidelog declaration, in the format of `referenceLines`. */
export function declaredLines(message: Message, version: number): string[] {
  const lines: string[] = [];
  const walk = (struct: StructPlan, path: string): void => {
    for (const field of struct.fields) {
      if (!field.present) continue;
      const name = `${path}${field.name}`;
      const nullable = field.nullable ? ' nullable' : '';
      const tag = field.tag >= 0 ? ` tag ${field.tag}` : '';
      const flexible = field.compact ? ' flexible' : '';
      lines.push(`${name} ${typeOf(field)}${nullable}${tag}${flexible} = ${declaredDefault(field)}`);
      const nested = field.struct ?? field.element?.struct;
      if (nested !== undefined) walk(nested, `${name}.`);
    }
  };
  walk(planOf(message, version), '');
  return lines;
}

/** Drops the tagged fields that Tidelog adds to Kafka's messages, with their nested fields. Tags start at 10000. */
function withoutTidelogFields(lines: readonly string[]): string[] {
  const names = lines.flatMap((line) => /^(\S+) .* tag \d{5}/.exec(line)?.[1] ?? []);
  return lines.filter((line) => !names.some((name) => line.startsWith(`${name} `) || line.startsWith(`${name}.`)));
}

/** Describes how a declaration differs from Kafka's definition. Returns undefined if all versions match. */
export function compareWithFacts(message: Message, facts: MessageFacts | undefined): string | undefined {
  const { name } = message;
  const fix = 'Change the declaration, or update the Kafka facts to a newer release.';
  if (facts === undefined) return `Kafka has no message named ${name}. ${fix}`;
  const declared = versionsOf(message).join(', ');
  const expected = Object.keys(facts.versions).join(', ');
  if (declared !== expected) return `${name} declares versions ${declared}, but Kafka has ${expected}. ${fix}`;

  const linesOf = (version: number): string[] => withoutTidelogFields(declaredLines(message, version));
  const wrong = versionsOf(message).filter((version) => digest(linesOf(version)) !== facts.versions[version]);
  const [first] = wrong;
  if (first === undefined) return undefined;
  return [
    `${name} differs from Kafka's definition in v${wrong.join(', v')}.`,
    `Compare these declared fields of v${first}, and their order, with ${name}.json in Kafka's source:`,
    ...linesOf(first).map((line) => `  ${line}`),
  ].join('\n');
}

function within(range: string | undefined, version: number): boolean {
  if (range === undefined || range === 'none') return false;
  const [first, last] = range.replace('+', '-Infinity').split('-');
  return version >= Number(first) && version <= Number(last ?? first);
}

function typeOf(value: ValuePlan): string {
  return value.element === undefined ? value.kind : `[]${typeOf(value.element)}`;
}

function referenceDefault(field: ReferenceField): string {
  const given = field.default;
  if (given === null || given === 'null') return 'null';
  if (given === undefined) return 'nothing';
  if (field.type === 'string') return given === '' ? 'nothing' : JSON.stringify(given);
  if (field.type === 'bool') return String(given) === 'true' ? 'true' : 'nothing';
  const saturated = Math.min(Number(given), Number.MAX_SAFE_INTEGER);
  return saturated === 0 ? 'nothing' : String(saturated);
}

const nothing = { int: 0, bool: false, string: '' };

function declaredDefault(field: FieldPlan): string {
  const implicit = [...Object.values(nothing), undefined].some((value) => value === field.default);
  if (implicit || field.kind === 'uuid') return 'nothing';
  if (field.kind === 'records') return 'nothing';
  if (field.kind === 'bytes' && field.default !== null && isDefault(field, Buffer.alloc(0))) return 'nothing';
  return JSON.stringify(field.default);
}
