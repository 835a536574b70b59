/** Lookups in the registry's state that several routes share. */
import type { SchemaSource } from '../formats/format.ts';
import { maxReferences, maxSchemaBytes } from './limits.ts';
import type { LiveSchema, Reference, ResolvedReference, Schema, SchemaContent, Version } from './records.ts';
import { fail } from './registry-error.ts';
import { latest, type RegistryState } from './registry-state.ts';

/** Returns a subject's versions, of which there is at least one. */
export function requireVersions(state: RegistryState, subject: string, includesDeleted: boolean): Version[] {
  const versions = state.versions(subject, includesDeleted);
  return versions.length > 0 ? versions : fail('SUBJECT_NOT_FOUND', `Subject '${subject}' not found.`);
}

export function requireVersion(
  state: RegistryState,
  subject: string,
  number: number,
  includesDeleted: boolean,
): Version {
  const found = state.version(subject, number, includesDeleted);
  if (found !== undefined) return found;
  requireVersions(state, subject, includesDeleted);
  return fail('VERSION_NOT_FOUND', `Version ${number} not found in subject '${subject}'.`);
}

/** Returns the schema of a version or a reference. It is missing only after a concurrent deletion or a lost record. */
export function schemaOf(state: RegistryState, { id, subject, version }: Omit<Version, 'deleted'>): LiveSchema {
  const schema = state.schema(id);
  if (schema?.content !== undefined) return schema as LiveSchema;
  if (schema !== undefined && state.version(subject, version, true)?.id !== id) {
    fail('UNAVAILABLE', `version ${version} of subject '${subject}' was deleted during the request; retry`);
  }
  return fail('INTERNAL', `schema ${id} of subject '${subject}', version ${version}, is lost; import it again`);
}

/** Returns the newest of the versions that has the given content, or else the given normalized form. */
export function findVersion(
  state: RegistryState,
  versions: readonly Version[],
  schema: Schema,
  matchesNormalized: boolean,
): Version | undefined {
  const findBy = (hash: 'fingerprint' | 'normalizedFingerprint'): Version | undefined =>
    versions.findLast(({ id }) => state.schema(id)?.[hash] === schema[hash]);
  return findBy('fingerprint') ?? (matchesNormalized ? findBy('normalizedFingerprint') : undefined);
}

export function resolveReference(state: RegistryState, { name, subject, version }: Reference): ResolvedReference {
  const found = state.version(subject, version, version !== latest);
  if (found !== undefined) return { name, subject, version: found.version, id: found.id };
  return fail('REFERENCE_NOT_FOUND', `reference '${name}': version ${version} of subject '${subject}' does not exist`);
}

/** Collects a schema's direct and indirect references. `authorize` is called with the subject of each. */
export function sourceOf(
  state: RegistryState,
  content: SchemaContent,
  authorize: (subject: string) => void,
): SchemaSource {
  const visited = new Set<string>();
  const references: { name: string; text: string }[] = [];
  const visit = (reference: ResolvedReference): void => {
    authorize(reference.subject);
    // As in Confluent's registry and in the serdes, the first reference with a name applies.
    if (visited.has(reference.name)) return;
    visited.add(reference.name);
    if (visited.size > maxReferences) {
      fail('INVALID_SCHEMA', `the schema has more than ${maxReferences} direct and indirect references`);
    }
    const target = schemaOf(state, reference).content;
    if (target.type !== content.type) {
      fail('INVALID_SCHEMA', `reference '${reference.name}' has type ${target.type}, expected ${content.type}`);
    }
    target.references.forEach(visit);
    references.push({ name: reference.name, text: target.text });
  };
  content.references.forEach(visit);
  return { text: content.text, references };
}

export function sourceBytes({ text, references }: SchemaSource): number {
  return references.reduce((sum, reference) => sum + Buffer.byteLength(reference.text), Buffer.byteLength(text));
}

/** Stops counting at the limit, because a small request can refer to 100 MiB of text. */
export function checkSchemaSize(source: SchemaSource): void {
  let bytes = 0;
  for (const { text } of [source, ...source.references]) {
    bytes += Buffer.byteLength(text);
    if (bytes <= maxSchemaBytes) continue;
    const size = `at least ${bytes} bytes`;
    fail('INVALID_SCHEMA', `the schema and its references have ${size}; the limit is ${maxSchemaBytes}`);
  }
}

export function contractOf({ contract = '{}' }: SchemaContent): { metadata?: unknown; ruleSet?: unknown } {
  return JSON.parse(contract) as object;
}

/** Returns the values of the named properties in `metadata.properties`. Each call parses up to 2 MiB. */
export function metadataProperties(content: SchemaContent, names: readonly string[]): unknown[] {
  const { properties } = Object(contractOf(content).metadata) as { properties?: unknown };
  return names.map((name) => Object.getOwnPropertyDescriptor(Object(properties), name)?.value as unknown);
}
