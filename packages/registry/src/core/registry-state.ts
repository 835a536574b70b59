import type { SchemaType } from '../formats/format.ts';
import type { RegistryRecord } from '../registry-store.ts';
import { recordBytes } from './limits.ts';
import { globalScope, type Commit, type Config, type Envelope, type Key, type Mode } from './records.ts';
import type { Schema, Values, Version } from './records.ts';

/** A map from a key to a set of values. */
class Index<K, V> {
  readonly #sets = new Map<K, Set<V>>();

  get(key: K): ReadonlySet<V> {
    return this.#sets.get(key) ?? new Set();
  }

  update(key: K, value: V, isPresent: boolean): void {
    const set = this.#sets.get(key) ?? new Set();
    if (isPresent) this.#sets.set(key, set.add(value));
    else if (set.delete(value) && set.size === 0) this.#sets.delete(key);
  }
}

/** The version number that stands for `latest`. */
export const latest = -1;

interface Entry extends Envelope {
  readonly bytes: number;
}

/**
 * The registry's records and their indexes. Each index entry derives from a single record, so the state depends only on
 * the last value of each key. Neither compaction nor the order of loading can change it.
 */
export class RegistryState {
  readonly #entries = new Map<string, Entry>();
  readonly #schemas = new Map<number, Schema>();
  /** The versions of each subject, in ascending order. */
  readonly #versions = new Map<string, Version[]>();
  readonly #configs = new Map<string, Config>();
  readonly #modes = new Map<string, Mode>();
  /** The keys of `#versions`, kept sorted so that a request does not have to sort them. */
  readonly #subjects: string[] = [];
  readonly #versionsById = new Index<number, Version>();
  readonly #idsByFingerprint = new Index<string, number>();
  readonly #idsByGuid = new Index<string, number>();
  readonly #referrersByVersion = new Index<string, number>();
  readonly #bytesByOwner = new Map<string, number>();
  readonly #schemaCounts: Record<SchemaType, number> = { AVRO: 0, JSON: 0, PROTOBUF: 0 };
  #bytes = 0;
  #highestId = 0;
  #highestPurgedId = 0;
  #lastCommit: Commit | undefined;

  /** Applies a record. Kinds that a later release may add are ignored. */
  apply(record: RegistryRecord): void {
    const key = JSON.parse(record.key) as Key;
    const envelope = record.value === null ? undefined : (JSON.parse(record.value) as Envelope);
    if (key[0] === 'commit') {
      this.#lastCommit = envelope?.data as Commit | undefined;
      this.#highestId = Math.max(this.#highestId, this.#lastCommit?.highestId ?? 0);
      return;
    }
    if (key[0] === 'version') this.#setVersion(key[1], key[2], envelope?.data as Values['version'] | undefined);
    const previous = this.#entries.get(record.key);
    if (previous !== undefined) this.#index(key, previous, false);
    this.#entries.delete(record.key);
    if (envelope === undefined) return;
    const entry = { ...envelope, bytes: recordBytes(record.key, record.value) };
    this.#entries.set(record.key, entry);
    this.#index(key, entry, true);
  }

  /** The highest ID that any record has ever mentioned. It never decreases. */
  get highestId(): number {
    return this.#highestId;
  }

  get highestPurgedId(): number {
    return this.#highestPurgedId;
  }

  get lastCommit(): Commit | undefined {
    return this.#lastCommit;
  }

  /** The sorted names of the subjects, including soft-deleted ones. */
  get subjects(): readonly string[] {
    return this.#subjects;
  }

  get schemaCounts(): Readonly<Record<SchemaType, number>> {
    return this.#schemaCounts;
  }

  /** Returns the size of all records, or of those that are charged to a principal. */
  bytes(owner?: string): number {
    return owner === undefined ? this.#bytes : (this.#bytesByOwner.get(owner) ?? 0);
  }

  entry(key: string): Pick<Entry, 'owner' | 'bytes'> | undefined {
    return this.#entries.get(key);
  }

  schema(id: number): Schema | undefined {
    return this.#schemas.get(id);
  }

  /** Returns every ID with its schema, including hard-deleted ones, in no particular order. */
  schemas(): Iterable<[number, Schema]> {
    return this.#schemas.entries();
  }

  /** Returns the IDs that have this content, in ascending order. Only an import can create more than one. */
  idsOfFingerprint(fingerprint: string): number[] {
    return ascending(this.#idsByFingerprint.get(fingerprint));
  }

  /** Returns the IDs that have this GUID, including hard-deleted ones, in ascending order. */
  idsOfGuid(guid: string): number[] {
    return ascending(this.#idsByGuid.get(guid));
  }

  /** Returns a subject's versions in ascending order. */
  versions(subject: string, includesDeleted: boolean): Version[] {
    return (this.#versions.get(subject) ?? []).filter(({ deleted }) => includesDeleted || !deleted);
  }

  version(subject: string, number: number, includesDeleted: boolean): Version | undefined {
    const versions = this.#versions.get(subject) ?? [];
    if (number === latest) return versions.findLast(({ deleted }) => includesDeleted || !deleted);
    const found = versions[sortedIndex(versions, ({ version }) => version < number)];
    return found?.version === number && (includesDeleted || !found.deleted) ? found : undefined;
  }

  /** Returns the versions that use an ID, including soft-deleted ones, in no particular order. */
  usesOf(id: number): ReadonlySet<Version> {
    return this.#versionsById.get(id);
  }

  /** Returns the IDs of the schemas that refer directly to a version, in ascending order. */
  referrersOf(version: Version): number[] {
    return ascending(this.#referrersByVersion.get(versionKey(version)));
  }

  ownConfig(subject: string): Config | undefined {
    return this.#configs.get(subject);
  }

  /** Returns the effective configuration. Each setting falls back to the global one. */
  config(subject: string): Config & Required<Pick<Config, 'compatibilityLevel'>> {
    return { compatibilityLevel: 'BACKWARD', ...this.#configs.get(globalScope), ...this.#configs.get(subject) };
  }

  ownMode(subject: string): Mode | undefined {
    return this.#modes.get(subject);
  }

  /** Returns the effective mode. */
  mode(subject: string): Mode {
    const globalMode = this.#modes.get(globalScope) ?? 'READWRITE';
    return globalMode === 'READONLY_OVERRIDE' ? globalMode : (this.#modes.get(subject) ?? globalMode);
  }

  #index(key: Key, { owner, data, bytes }: Entry, isPresent: boolean): void {
    const growth = isPresent ? bytes : -bytes;
    this.#bytes += growth;
    const ownerBytes = this.bytes(owner) + growth;
    update(this.#bytesByOwner, owner, ownerBytes, ownerBytes > 0);
    if (key[0] === 'schema') this.#indexSchema(key[1], data as Schema, isPresent);
    else if (key[0] === 'config') update(this.#configs, key[1], data as Config, isPresent);
    else if (key[0] === 'mode') update(this.#modes, key[1], data as Mode, isPresent);
    else if (key[0] === 'purged') this.#highestPurgedId = isPresent ? (data as number) : 0;
  }

  #indexSchema(id: number, schema: Schema, isPresent: boolean): void {
    this.#highestId = Math.max(this.#highestId, id);
    update(this.#schemas, id, schema, isPresent);
    this.#idsByGuid.update(schema.guid, id, isPresent);
    if (schema.content === undefined) return;
    this.#schemaCounts[schema.content.type] += isPresent ? 1 : -1;
    this.#idsByFingerprint.update(schema.fingerprint, id, isPresent);
    for (const target of schema.content.references) this.#referrersByVersion.update(versionKey(target), id, isPresent);
  }

  /** Replaces a version in place, because a removal and an insertion would each shift all later versions. */
  #setVersion(subject: string, number: number, data: Values['version'] | undefined): void {
    const versions = this.#versions.get(subject) ?? [];
    const subjectIndex = sortedIndex(this.#subjects, (name) => name < subject);
    const index = sortedIndex(versions, ({ version }) => version < number);
    const added = data === undefined ? [] : [{ subject, version: number, id: data.id, deleted: data.deleted }];
    if (versions.length === 0) this.#subjects.splice(subjectIndex, 0, subject);
    const removed = versions.splice(index, Number(versions[index]?.version === number), ...added);
    if (versions.length === 0) this.#subjects.splice(subjectIndex, 1);
    update(this.#versions, subject, versions, versions.length > 0);
    for (const version of removed) this.#versionsById.update(version.id, version, false);
    for (const version of added) this.#versionsById.update(version.id, version, true);
    this.#highestId = Math.max(this.#highestId, data?.id ?? 0);
  }
}

function update<K, V>(map: Map<K, V>, key: K, value: V, isPresent: boolean): void {
  if (isPresent) map.set(key, value);
  else map.delete(key);
}

function ascending(ids: Iterable<number>): number[] {
  return [...ids].sort((a, b) => a - b);
}

function versionKey({ id, version, subject }: Omit<Version, 'deleted'>): string {
  return `${id} ${version} ${subject}`;
}

/** Returns the index of the first item that is not before the wanted one. */
function sortedIndex<Item>(items: readonly Item[], isBefore: (item: Item) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(items[middle] as Item)) low = middle + 1;
    else high = middle;
  }
  return low;
}
