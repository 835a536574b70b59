/**
 * Decides what a write changes. Changes are ordered so that every prefix of them leaves a consistent state. If the
 * state changes between the steps of a decision, the caller must discard the result.
 */
import type { Steps } from '@tidelog/base';
import type { RegistryRecord } from '../registry-store.ts';
import { maxBatchBytes, maxInt32, maxPrincipalBytes, maxRegistryBytes } from './limits.ts';
import { maxPurgedIds, maxVersionsPerSubject, recordBytes } from './limits.ts';
import { findVersion, requireVersion, requireVersions } from './queries.ts';
import { change, encodeKey, encodeRecord, globalScope } from './records.ts';
import type { Change, Config, LiveSchema, Mode, Version } from './records.ts';
import { fail } from './registry-error.ts';
import { latest, type RegistryState } from './registry-state.ts';

export interface Decision<Result> {
  readonly result: Result;
  readonly changes: readonly Change[];
}

export interface Registration {
  readonly subject: string;
  readonly schema: LiveSchema;
  readonly matchesNormalized: boolean;
  /** The values that the client has chosen. An ID makes the registration an import. */
  readonly id: number | undefined;
  readonly version: number | undefined;
  readonly guid: string | undefined;
}

export interface Registered {
  readonly version: Version;
  readonly schema: LiveSchema;
}

/** Registers a schema. The caller must check its compatibility unless it is an import or there are no changes. */
export function register(state: RegistryState, request: Registration, minNextId: number): Decision<Registered> {
  const { subject, schema } = request;
  const versions = state.versions(subject, true);
  const existing = findRegistered(state, request, versions);
  if (existing !== undefined) return { result: existing, changes: [] };
  checkWritable(state, subject);
  const isImport = request.id !== undefined;
  if (!isImport && state.mode(subject) === 'IMPORT') {
    fail('NOT_PERMITTED', `subject '${subject}' is in IMPORT mode, so the request must have an id`);
  }
  if (!isImport) checkReferencesAreLive(state, schema);
  const id = request.id ?? state.idsOfFingerprint(schema.fingerprint)[0] ?? nextId(state, minNextId);
  const version = { subject, version: chooseVersion(request, versions, id), id, deleted: false };
  const bound = state.schema(id);
  const stored = { ...schema, guid: bound?.guid ?? chooseGuid(state, request) };
  // As in Confluent's registry, the new version replaces the soft-deleted versions of the same schema.
  const replaced = isImport ? [] : versions.filter((old) => old.id === id && state.referrersOf(old).length === 0);
  const changes = [
    ...(bound?.content === undefined ? [change(['schema', id], stored)] : []),
    change(['version', subject, version.version], { id, deleted: false }),
    ...replaced.map((old) => change(['version', subject, old.version], undefined)),
  ];
  return { result: { version, schema: stored }, changes };
}

function findRegistered(state: RegistryState, request: Registration, versions: Version[]): Registered | undefined {
  const { id, schema, version: number } = request;
  if (id !== undefined) checkImport(state, id, request);
  const candidates = versions.filter((old) => {
    return id === undefined ? !old.deleted : old.id === id && (number ?? old.version) === old.version;
  });
  const version = findVersion(state, candidates, schema, request.matchesNormalized);
  const stored = version && state.schema(version.id);
  return version && stored?.content && { version, schema: stored as LiveSchema };
}

function checkImport(state: RegistryState, id: number, { subject, schema, guid }: Registration): void {
  if (state.mode(subject) !== 'IMPORT') {
    fail('NOT_PERMITTED', `a request with an id needs IMPORT mode, but subject '${subject}' is ${state.mode(subject)}`);
  }
  const bound = state.schema(id);
  if (bound !== undefined && bound.fingerprint !== schema.fingerprint) {
    fail('NOT_PERMITTED', `ID ${id} belongs to a different schema, and an ID is never reassigned`);
  }
  // A version that still uses the ID shows that the schema was lost, not purged.
  if (bound === undefined && id <= state.highestPurgedId && state.usesOf(id).size === 0) {
    fail('NOT_PERMITTED', `ID ${id} may belong to a purged schema; only IDs above ${state.highestPurgedId} are free`);
  }
  if (bound !== undefined && guid !== undefined && guid !== bound.guid) {
    fail('NOT_PERMITTED', `ID ${id} has GUID ${bound.guid}, but the request has ${guid}`);
  }
}

function checkReferencesAreLive(state: RegistryState, { content }: LiveSchema): void {
  for (const { name, subject, version } of content.references) {
    if (!requireVersion(state, subject, version, true).deleted) continue;
    fail('REFERENCE_NOT_FOUND', `reference '${name}': version ${version} of subject '${subject}' is deleted`);
  }
}

function nextId(state: RegistryState, minNextId: number): number {
  const id = Math.max(state.highestId + 1, minNextId);
  return id <= maxInt32 ? id : fail('NOT_PERMITTED', `no ID is left: the next would be ${id}, above ${maxInt32}`);
}

function chooseVersion({ subject, ...request }: Registration, versions: readonly Version[], id: number): number {
  const next = (versions.at(-1)?.version ?? 0) + 1;
  const number = request.version ?? next;
  if (request.id === undefined && number !== next) {
    fail('INVALID_SCHEMA', `the request has version ${number}, but the next version of '${subject}' is ${next}`);
  }
  if (versions.some((old) => old.version === number && old.id !== id)) {
    fail('NOT_PERMITTED', `version ${number} of subject '${subject}' already exists with another ID than ${id}`);
  }
  if (number > maxInt32 || versions.length >= maxVersionsPerSubject) {
    const limits = `${maxVersionsPerSubject} versions, numbered up to ${maxInt32}`;
    fail('NOT_PERMITTED', `subject '${subject}' can have at most ${limits}; delete versions permanently`);
  }
  return number;
}

/**
 * The usual GUID is an MD5 hash of only part of the content. If it names other content, or may have named a purged
 * schema, SHA-256 takes its place.
 */
function chooseGuid(state: RegistryState, { schema: { guid, fingerprint }, ...request }: Registration): string {
  const isFree = (candidate: string): boolean =>
    state.idsOfGuid(candidate).every((id) => state.schema(id)?.fingerprint === fingerprint);
  const chosen = request.guid ?? (state.highestPurgedId === 0 && isFree(guid) ? guid : formatGuid(fingerprint));
  return isFree(chosen) ? chosen : fail('NOT_PERMITTED', `GUID ${chosen} belongs to a different schema`);
}

/** Formats the first 32 digits of a hexadecimal hash as a UUID. */
export function formatGuid(hash: string): string {
  return hash.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');
}

export function* deleteSubject(state: RegistryState, subject: string, isPermanent: boolean): Steps<Decision<number[]>> {
  const all = requireVersions(state, subject, true);
  const live = all.filter(({ deleted }) => !deleted);
  if (isPermanent && live.length > 0) {
    fail('SUBJECT_NOT_SOFT_DELETED', `subject '${subject}' must be soft deleted before it is deleted permanently`);
  }
  if (!isPermanent && live.length === 0) {
    fail('SUBJECT_SOFT_DELETED', `subject '${subject}' is already soft deleted; permanent=true removes it`);
  }
  const versions = isPermanent ? all : live;
  const changes = yield* deleteVersions(state, subject, versions, isPermanent);
  if (isPermanent) changes.push(change(['config', subject], undefined), change(['mode', subject], undefined));
  return { result: versions.map(({ version }) => version), changes };
}

export function* deleteVersion(
  state: RegistryState,
  subject: string,
  number: number,
  isPermanent: boolean,
): Steps<Decision<number>> {
  const version = requireVersion(state, subject, number, isPermanent || number !== latest);
  const name = `version ${version.version} of subject '${subject}'`;
  if (isPermanent && !version.deleted) {
    fail('VERSION_NOT_SOFT_DELETED', `${name} must be soft deleted before it is deleted permanently`);
  }
  if (!isPermanent && version.deleted) {
    fail('VERSION_SOFT_DELETED', `${name} is already soft deleted; permanent=true removes it`);
  }
  return { result: version.version, changes: yield* deleteVersions(state, subject, [version], isPermanent) };
}

function* deleteVersions(
  state: RegistryState,
  subject: string,
  versions: Version[],
  isPermanent: boolean,
): Steps<Change[]> {
  checkWritable(state, subject);
  const removed = new Set(versions);
  const remainsInUse = (id: number): boolean =>
    state
      .usesOf(id)
      .values()
      .some((use) => !removed.has(use) && (isPermanent || !use.deleted));
  for (const version of versions) {
    yield;
    const referrer = state.referrersOf(version).find(remainsInUse);
    if (referrer === undefined) continue;
    const name = `version ${version.version} of subject '${subject}'`;
    fail('REFERENCE_EXISTS', `schema ${referrer} refers to ${name}; delete the versions of that schema first`);
  }
  // Removing the newest version first spares the state from shifting all the others.
  const changes = (isPermanent ? versions.toReversed() : versions).map(({ id, version }) => {
    return change(['version', subject, version], isPermanent ? undefined : { id, deleted: true });
  });
  for (const id of isPermanent ? new Set(versions.map((version) => version.id)) : []) {
    yield;
    const schema = state.schema(id);
    if (schema && !remainsInUse(id)) changes.push(change(['schema', id], { ...schema, content: undefined }));
  }
  return changes;
}

/** Removes the records of hard-deleted IDs. An import can no longer be checked against them, so it must avoid them. */
export function* purgeDeleted(state: RegistryState): Steps<Decision<{ purged: number; remaining: number }>> {
  checkWritable(state, globalScope);
  const ids: number[] = [];
  for (const [id, { content }] of state.schemas()) {
    // A version can outlive its schema if the topic has lost a record. An import is then checked against this one.
    if (content === undefined && state.usesOf(id).size === 0) ids.push(id);
    yield;
  }
  const purged = ids.splice(0, maxPurgedIds);
  const changes = purged.map((id) => change(['schema', id], undefined));
  if (purged.length > 0) changes.unshift(change(['purged'], Math.max(state.highestPurgedId, ...purged)));
  return { result: { purged: purged.length, remaining: ids.length }, changes };
}

/** Merges settings into a subject's configuration, or removes the configuration. */
export function configure(state: RegistryState, subject: string, settings: Config | undefined): Change[] {
  checkWritable(state, subject);
  return [change(['config', subject], settings && { ...state.ownConfig(subject), ...settings })];
}

export function setMode(state: RegistryState, subject: string, mode: Mode, isForced: boolean): Change[] {
  if (mode === 'IMPORT' && state.mode(subject) !== 'IMPORT' && !isForced) {
    const subjects = subject === globalScope ? state.subjects : [subject];
    if (subjects.some((name) => state.versions(name, false).length > 0)) {
      fail('NOT_PERMITTED', 'cannot enter IMPORT mode, because schemas are already registered; set force=true');
    }
  }
  return [change(['mode', subject], mode)];
}

function checkWritable(state: RegistryState, subject: string): void {
  const mode = state.mode(subject);
  if (!mode.startsWith('READONLY')) return;
  const scope = subject === globalScope ? 'the registry' : `subject '${subject}'`;
  fail('NOT_PERMITTED', `${scope} is in ${mode} mode; set the mode to READWRITE first`);
}

export interface Writer {
  readonly principal: string;
  /** False for a principal with ALTER on the cluster, which may use the whole registry. */
  readonly hasQuota: boolean;
  /** A deletion is exempt from quotas, and leaves each record with its owner. */
  readonly isDeleting: boolean;
}

/** Encodes changes as one batch, provided that the registry has the capacity for it. */
export function* encodeBatch(
  state: RegistryState,
  changes: readonly Change[],
  writer: Writer,
): Steps<RegistryRecord[]> {
  const { principal, hasQuota, isDeleting } = writer;
  let batchBytes = 0;
  let growth = 0;
  let ownGrowth = 0;
  const records: RegistryRecord[] = [];
  for (const next of changes) {
    const previous = state.entry(encodeKey(next.key));
    const record = encodeRecord(next, isDeleting ? (previous?.owner ?? principal) : principal);
    const bytes = recordBytes(record.key, record.value);
    batchBytes += recordBytes(record.key, record.value ?? '');
    growth += bytes - (previous?.bytes ?? 0);
    ownGrowth += bytes - (previous?.owner === principal ? previous.bytes : 0);
    records.push(record);
    yield;
  }
  if (batchBytes > maxBatchBytes) {
    const problem = `the change takes ${batchBytes} bytes; the limit is ${maxBatchBytes}`;
    fail('UNPROCESSABLE', isDeleting ? `${problem}. Delete single versions first` : problem);
  }
  const check = (user: string, used: number, added: number, limit: number): void => {
    if (isDeleting || added <= 0 || used + added <= limit) return;
    const fix =
      'Delete schemas permanently, or purge deleted ones (docs/develop/schema-registry-reference.md#freeing-capacity)';
    fail('NOT_PERMITTED', `${user} would use ${used + added} bytes; the limit is ${limit}. ${fix}`);
  };
  check('the registry', state.bytes(), growth, maxRegistryBytes);
  if (hasQuota) check(principal, state.bytes(principal), ownGrowth, maxPrincipalBytes);
  return records;
}
