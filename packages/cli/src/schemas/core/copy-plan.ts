/** Decides what `tidelog schemas copy` writes, from the contents of both registries. */
import type { RegistryConfig, RegistryMode, Schema, SchemaReference, SchemaVersion } from '@tidelog/schemas';

export type Version = SchemaVersion & { readonly deleted: boolean };
/** A subject, or undefined for the whole registry. */
export type Scope = string | undefined;

export interface Contents {
  readonly versions: readonly Version[];
  readonly configs: ReadonlyMap<Scope, RegistryConfig | undefined>;
}

export interface Target extends Contents {
  readonly modes: ReadonlyMap<Scope, RegistryMode | undefined>;
  /** The schemas that the target has under the source's IDs. */
  readonly schemas: ReadonlyMap<number, Schema & Pick<Version, 'guid'>>;
  /** Why the target cannot take a version of the source. */
  readonly rejections: ReadonlyMap<Version, string | undefined>;
}

export type Step =
  | { readonly action: 'import' | 'delete'; readonly subject: string; readonly version: Version }
  | { readonly action: 'configure'; readonly subject: Scope; readonly config: RegistryConfig };

export interface CopyPlan {
  readonly steps: readonly Step[];
  readonly conflicts: readonly string[];
  readonly warnings: readonly string[];
}

const copiedSettings = new Set(['compatibility', 'compatibilityPolicy', 'compatibilityGroup', 'normalize']);

export function nameOf({ subject, version }: Omit<SchemaReference, 'name'>): string {
  return `${subject} version ${version}`;
}

export function scopeName(scope: Scope): string {
  return scope === undefined ? 'the registry' : `subject ${scope}`;
}

export function planCopy(source: Contents, target: Target): CopyPlan {
  const sourceByName = byName(source.versions);
  const targetByName = byName(target.versions);
  const imports: Step[] = [];
  const deletions: Step[] = [];
  const settings: Step[] = [];
  const conflicts: string[] = [];
  const warnings: string[] = [];
  const remaining = [...source.versions, ...target.versions.filter((one) => !sourceByName.has(nameOf(one)))];
  const referenced = byName(remaining.flatMap(({ deleted, references }) => (deleted ? [] : (references ?? []))));
  for (const version of inDependencyOrder(sourceByName)) {
    const { subject, id, deleted, references = [] } = version;
    const name = nameOf(version);
    const existing = targetByName.get(name);
    const known = target.schemas.get(id);
    // The target's version of an excluded subject does not count, because it may be another schema.
    const missing = references.map(nameOf).filter((one) => !sourceByName.has(one));
    const isDeleting = deleted && existing?.deleted !== true;
    const problems = [
      existing !== undefined && existing.id !== id && `its ID is ${id} in the source and ${existing.id} in the target`,
      existing?.deleted === true && !deleted && 'it is soft deleted in the target, but not in the source',
      isDeleting && referenced.has(name) && 'it is soft deleted in the source, but a live schema refers to it',
      missing.length > 0 && `it refers to ${missing.join(' and ')}, which the copy does not include`,
      target.rejections.get(version),
    ];
    for (const problem of problems) if (problem) conflicts.push(`${name}: ${problem}`);
    // The target may have formatted the schema in its own way, and it never changes the text or the GUID of an ID.
    const own = known && { schema: known.schema, guid: known.guid };
    if (existing === undefined) imports.push({ action: 'import', subject, version: { ...version, ...own } });
    if (isDeleting) deletions.push({ action: 'delete', subject, version });
    if (known !== undefined && !problems.some(Boolean)) warnings.push(...guidWarnings(version, known));
  }
  for (const [subject, all = {}] of source.configs) {
    const changes = Object.entries(all).filter(([key, value]) => {
      if (copiedSettings.has(key)) return value !== null && value !== target.configs.get(subject)?.[key];
      if (value) warnings.push(`the setting ${key} of ${scopeName(subject)} is not copied`);
      return false;
    });
    if (changes.length > 0) settings.push({ action: 'configure', subject, config: Object.fromEntries(changes) });
  }
  // Deletions follow all imports, because a registry may reject a reference to a deleted version.
  const steps = [...imports, ...deletions.reverse(), ...settings];
  const global = target.modes.get(undefined);
  for (const scope of new Set(steps.map(({ subject }) => subject))) {
    const mode = global === 'READONLY_OVERRIDE' ? global : (target.modes.get(scope) ?? global);
    if (mode?.startsWith('READONLY')) conflicts.push(`${scopeName(scope)} is in ${mode} mode in the target`);
  }
  return { steps, conflicts, warnings: [...new Set([...warnings, ...leftovers(source, target)])] };
}

/** A copy removes nothing, so what the source has removed since an earlier copy stays in effect in the target. */
function leftovers(source: Contents, target: Target): string[] {
  const names = byName(source.versions);
  const versions = target.versions.filter((one) => source.configs.has(one.subject) && !one.deleted);
  const settings = [...target.configs].flatMap(([scope, config = {}]) =>
    [...copiedSettings]
      .filter((key) => (config[key] ?? null) !== null && (source.configs.get(scope)?.[key] ?? null) === null)
      .map((key) => `the setting ${key} of ${scopeName(scope)}`),
  );
  const extra = [...versions.map(nameOf).filter((name) => !names.has(name)), ...settings];
  return extra.map((name) => `${name} exists only in the target, and is kept`);
}

/** Some registries compute a GUID instead of importing it. */
export function guidWarnings({ id, guid }: Version, copy: Pick<Version, 'guid'>): string[] {
  if (guid === undefined || guid === copy.guid) return [];
  return [`ID ${id} has GUID ${guid} in the source, but ${copy.guid ?? 'none'} in the target`];
}

function byName<T extends Omit<SchemaReference, 'name'>>(versions: readonly T[]): Map<string, T> {
  return new Map(versions.map((version) => [nameOf(version), version]));
}

/** Returns the versions with each one after those that it refers to. */
function inDependencyOrder(versions: ReadonlyMap<string, Version>): Version[] {
  const unvisited = new Map(versions);
  const ordered = [] as Version[];
  const visit = (name: string): void => {
    const version = unvisited.get(name);
    if (version === undefined) return;
    unvisited.delete(name);
    for (const reference of version.references ?? []) visit(nameOf(reference));
    ordered.push(version);
  };
  for (const name of versions.keys()) visit(name);
  return ordered;
}
