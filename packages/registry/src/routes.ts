/** The routes of Confluent's Schema Registry REST API. A handler may run several times, so it has no side effects. */
import type { Scheduler } from '@tidelog/base';
import { excerpt } from '@tidelog/schemas/untrusted-json';
import { schemaTypes, type ApiRequest } from './core/api-request.ts';
import { configure, deleteSubject, deleteVersion, purgeDeleted, register, setMode } from './core/decisions.ts';
import { maxResponseBytes } from './core/limits.ts';
import { contractOf, findVersion, metadataProperties } from './core/queries.ts';
import { requireVersion, requireVersions, schemaOf } from './core/queries.ts';
import { change, globalScope, type Change, type Config, type LiveSchema, type Version } from './core/records.ts';
import { fail } from './core/registry-error.ts';
import { latest, type RegistryState } from './core/registry-state.ts';
import type { RegistryOperation } from './messages.ts';
import type { RequestSchemas } from './request-schemas.ts';

export interface Context {
  readonly request: ApiRequest;
  readonly state: RegistryState;
  readonly schemas: RequestSchemas;
  readonly scheduler: Scheduler;
  readonly minNextId: () => number;
}

/** A response body, and the changes that must be committed before it is sent. */
interface Reply {
  readonly body: string;
  readonly changes?: readonly Change[];
}

type Handler = (context: Context) => Reply | Promise<Reply>;

export interface Route {
  readonly method: string;
  readonly pattern: RegExp;
  /** The operation that the principal needs on the subject in the path. */
  readonly operation: RegistryOperation;
  readonly handle: Handler;
  /**
   * A successful `immutable` response cannot be wrong, so it needs no sync and is available during an outage. A `list`
   * or a `verdict` claims that no further version exists, so it needs a confirmation.
   */
  readonly kind?: 'immutable' | 'list' | 'verdict';
}

/** In `path`, `:name` is a variable segment, and brackets enclose an optional part. */
function route(line: string, handle: Handler, operation: RegistryOperation = 'DESCRIBE'): Route {
  const [method = '', path = ''] = line.split(' ');
  const source = path.replace(/\[(.*)\]/, '($1)?').replaceAll(/(?<=\/):(\w+)/g, '(?<$1>[^/]+)');
  return { method, pattern: new RegExp(`^/*${source}/?$`), operation, handle };
}

function immutable(line: string, handle: Handler): Route {
  return { ...route(line, handle), kind: 'immutable' };
}

function listing(line: string, handle: Handler): Route {
  return { ...route(line, handle), kind: 'list' };
}

export const routes: readonly Route[] = [
  immutable('GET /schemas/ids/:id', getById),
  immutable('GET /schemas/ids/:id/schema', async (context) => await bareSchema(context, await preferredUse(context))),
  immutable('GET /schemas/guids/:guid', async (context) => await schemaReply(context, await preferredUse(context), {})),
  listing('GET /schemas/guids/:guid/ids', listIdsOfGuid),
  listing('GET /schemas/ids/:id/subjects', (context) => listUses(context, false)),
  listing('GET /schemas/ids/:id/versions', (context) => listUses(context, true)),
  listing('GET /schemas', listSchemas),
  route('DELETE /schemas/deleted', purge, 'DELETE'),
  listing('GET /subjects', listSubjects),
  route('POST /subjects/:subject', lookUp),
  route('DELETE /subjects/:subject', removeSubject, 'DELETE'),
  route('GET /subjects/:subject/metadata', getByMetadata),
  listing('GET /subjects/:subject/versions', listVersions),
  route('POST /subjects/:subject/versions', registerSchema, 'WRITE'),
  route('GET /subjects/:subject/versions/:version', (context) => versionReply(context, versionInPath(context))),
  route('DELETE /subjects/:subject/versions/:version', removeVersion, 'DELETE'),
  route('GET /subjects/:subject/versions/:version/schema', (context) => bareSchema(context, versionInPath(context))),
  listing('GET /subjects/:subject/versions/:version/referencedby', listReferrers),
  { ...route('POST /compatibility/subjects/:subject/versions[/:version]', checkCompatibility), kind: 'verdict' },
  route('GET /config[/:subject]', (context) => json(configOf(context))),
  route('PUT /config[/:subject]', putConfig, 'ALTER_CONFIGS'),
  route('DELETE /config[/:subject]', removeConfig, 'ALTER_CONFIGS'),
  route('GET /mode[/:subject]', (context) => json(modeOf(context))),
  route('PUT /mode[/:subject]', putMode, 'ALTER_CONFIGS'),
  route('DELETE /mode[/:subject]', removeMode, 'ALTER_CONFIGS'),
  immutable('GET ', () => json({})),
  immutable('GET /schemas/types', () => json(schemaTypes)),
  immutable('GET /contexts', () => json(['.'])),
  // Confluent's clients request a topic's associations first. If there are none, they derive the subject from its name.
  immutable('GET /associations/resources/:namespace/:name', () => json([])),
];

export function findRoute(method: string, path: string): { route: Route; parameters: Record<string, string> } {
  const matches = routes.filter(({ pattern }) => pattern.test(path));
  if (matches.length === 0) fail('UNKNOWN_PATH', `the schema registry has no path ${excerpt(path)}`);
  const found = matches.find((match) => match.method === (method === 'HEAD' ? 'GET' : method));
  if (found !== undefined) return { route: found, parameters: found.pattern.exec(path)?.groups ?? {} };
  return fail('METHOD_NOT_ALLOWED', `the method is ${method}, expected ${matches.map((m) => m.method).join(' or ')}`);
}

function json(value: unknown, changes: readonly Change[] = []): Reply {
  return { body: JSON.stringify(value), changes };
}

/** Returns the requested page of a list without blocking the event loop. `select` omits an item with undefined. */
async function list<Item>(context: Context, items: Iterable<Item>, select: (item: Item) => unknown): Promise<Reply> {
  const { request, scheduler } = context;
  const { offset, limit } = request.page;
  const parts: string[] = [];
  let index = 0;
  let length = 0;
  for (const item of items) {
    if (parts.length >= limit) break;
    const value = select(item);
    if (value !== undefined && index++ >= offset) {
      const part = JSON.stringify(value);
      parts.push(part);
      length += part.length;
    }
    if (length > maxResponseBytes) {
      fail('UNPROCESSABLE', `the response exceeds ${maxResponseBytes} bytes; request pages with offset and limit`);
    }
    if (scheduler.mustYield) await scheduler.yield();
  }
  return { body: `[${parts.join(',')}]` };
}

function describe({ guid, content }: LiveSchema, text = content.text): object {
  const references = content.references.map(({ name, subject, version }) => ({ name, subject, version }));
  const optional = { ...(references.length > 0 && { references }), ...contractOf(content) };
  return { guid, schemaType: content.type, ...optional, schema: text };
}

/** Returns `fields` and the schema of a version, in the format that the request names. */
async function schemaReply({ state, schemas, scheduler }: Context, version: Version, fields: object): Promise<Reply> {
  const schema = schemaOf(state, version);
  const text = await schemas.text(schema);
  // Encoding takes milliseconds per MiB. No `await` may follow the check, or concurrent requests would all pass it.
  if (scheduler.mustYield) await scheduler.yield();
  return json({ ...fields, ...describe(schema, text), deleted: version.deleted });
}

function versionReply(context: Context, version: Version): Promise<Reply> {
  return schemaReply(context, version, version);
}

async function bareSchema({ state, schemas, scheduler }: Context, version: Version): Promise<Reply> {
  if (scheduler.mustYield) await scheduler.yield();
  return { body: await schemas.text(schemaOf(state, version)) };
}

function versionInPath({ request, state }: Context): Version {
  return requireVersion(state, request.subject, request.version, request.flag('deleted'));
}

function idsInPath({ request, state }: Context): number[] {
  const id = request.parameter('id');
  const guid = request.parameter('guid');
  return guid === '' ? [/^\d+$/.test(id) ? Number(id) : NaN] : state.idsOfGuid(guid.toLowerCase());
}

/**
 * Returns a readable version that uses the path's ID or GUID. It prefers the query's subject, and then live versions.
 * An unreadable schema is reported as such, because a consumer treats a record with an unknown ID as invalid.
 */
async function preferredUse(context: Context): Promise<Version> {
  const { request, state, scheduler } = context;
  const ids = idsInPath(context);
  const name = request.parameter('id') || request.parameter('guid');
  if (ids.every((id) => state.usesOf(id).size === 0)) {
    // A schema outlives its subjects if their records are lost, and after the test kit's reset.
    const orphan = ids.find((id) => state.schema(id)?.content !== undefined);
    if (orphan === undefined) fail('SCHEMA_NOT_FOUND', `Schema ${name.slice(0, 40)} not found`);
    request.authorizeCluster('reading a schema that no subject uses');
    return { subject: '', version: 0, id: orphan, deleted: false };
  }
  const hint = request.query.get('subject');
  const rank = ({ subject, deleted }: Version): number => (subject === hint ? 0 : 2) + Number(deleted);
  let best: Version | undefined;
  for (const use of ids.values().flatMap((id) => state.usesOf(id))) {
    const isBetter = best === undefined || (rank(use) - rank(best) || compareVersions(use, best)) < 0;
    if (isBetter && request.mayRead(use.subject)) best = use;
    if (scheduler.mustYield) await scheduler.yield();
  }
  return best ?? fail('FORBIDDEN', `access to schema ${name} is denied: it needs DESCRIBE on one of its subjects`);
}

function compareVersions(a: Version, b: Version): number {
  if (a.subject === b.subject) return a.version - b.version;
  return a.subject < b.subject ? -1 : 1;
}

function isReadable({ request, state }: Context, id: number, includesDeleted: boolean): boolean {
  const uses = state.usesOf(id).values();
  return uses.some(({ subject, deleted }) => (includesDeleted || !deleted) && request.mayRead(subject));
}

async function getById(context: Context): Promise<Reply> {
  const use = await preferredUse(context);
  const maxId = context.request.flag('fetchMaxId') ? context.state.highestId : undefined;
  const { subject, version } = use;
  return await schemaReply(context, use, { ...(version > 0 && { subject, version }), maxId });
}

async function listIdsOfGuid(context: Context): Promise<Reply> {
  await preferredUse(context);
  return list(context, idsInPath(context), (id) => (isReadable(context, id, true) ? { context: '.', id } : undefined));
}

async function listUses(context: Context, hasVersions: boolean): Promise<Reply> {
  const { id } = await preferredUse(context);
  const uses = visibleIn(context, (versions) => versions.filter((use) => use.id === id).slice(hasVersions ? 0 : -1));
  return list(
    context,
    uses,
    (use) => use && (hasVersions ? { subject: use.subject, version: use.version } : use.subject),
  );
}

/** Returns the versions of a subject that a list of all subjects or schemas shows. */
function visibleVersions({ request, state }: Context, subject: string): Version[] {
  if (!subject.startsWith(request.subjectPrefix) || !request.mayRead(subject)) return [];
  return state.versions(subject, request.flag('deleted') || request.flag('deletedOnly'));
}

function listSubjects(context: Context): Promise<Reply> {
  const isDeletedOnly = context.request.flag('deletedOnly');
  return list(context, [...context.state.subjects], (subject) => {
    const versions = visibleVersions(context, subject);
    return versions.length > 0 && (!isDeletedOnly || versions.every(({ deleted }) => deleted)) ? subject : undefined;
  });
}

/** Selects from each subject's visible versions. An undefined item follows each subject, so that `list` can yield. */
function visibleIn(context: Context, select: (versions: Version[]) => Version[]): Iterable<Version | undefined> {
  return [...context.state.subjects].values().flatMap((name) => [...select(visibleVersions(context, name)), undefined]);
}

function listSchemas(context: Context): Promise<Reply> {
  const { request, state } = context;
  const versions = visibleIn(context, (all) => all.slice(request.flag('latestOnly') ? -1 : 0));
  return list(context, versions, (version) => {
    const schema = version && state.schema(version.id);
    return schema?.content && { ...version, ...describe(schema as LiveSchema) };
  });
}

function listVersions(context: Context): Promise<Reply> {
  const { request, state } = context;
  const isDeletedOnly = request.flag('deletedOnly');
  const versions = requireVersions(state, request.subject, isDeletedOnly || request.flag('deleted'));
  return list(context, versions, ({ version, deleted }) => (deleted || !isDeletedOnly ? version : undefined));
}

function listReferrers(context: Context): Promise<Reply> {
  const { request, state } = context;
  const referrers = state.referrersOf(requireVersion(state, request.subject, request.version, true));
  return list(context, referrers, (id) => (isReadable(context, id, request.flag('deleted')) ? id : undefined));
}

async function getByMetadata(context: Context): Promise<Reply> {
  const { request, state, scheduler } = context;
  const keys = request.query.getAll('key');
  const values = request.query.getAll('value');
  for (const version of requireVersions(state, request.subject, request.flag('deleted')).reverse()) {
    const actual = metadataProperties(schemaOf(state, version).content, keys);
    if (actual.every((value, index) => value === values[index])) return versionReply(context, version);
    if (scheduler.mustYield) await scheduler.yield();
  }
  return fail('SCHEMA_NOT_FOUND', `Schema not found: no version of subject '${request.subject}' has this metadata`);
}

function normalizes({ request, state }: Context): boolean {
  return request.flag('normalize') || state.config(request.subject).normalize === true;
}

async function lookUp(context: Context): Promise<Reply> {
  const { request, state, schemas } = context;
  const versions = requireVersions(state, request.subject, request.flag('deleted'));
  const found = findVersion(state, versions, (await schemas.submitted(normalizes(context))).schema, true);
  return versionReply(context, found ?? fail('SCHEMA_NOT_FOUND', `Schema not found in subject '${request.subject}'`));
}

async function registerSchema(context: Context): Promise<Reply> {
  const { request, state, schemas } = context;
  const { subject, identity } = request;
  const isImport = identity.id !== undefined;
  if (isImport) request.authorizeCluster('importing a schema with an id');
  // An import must keep the text that the ID has elsewhere.
  const matchesNormalized = !isImport && normalizes(context);
  const submitted = await schemas.submitted(matchesNormalized);
  const registration = { subject, schema: submitted.schema, matchesNormalized, ...identity };
  const { result, changes } = register(state, registration, context.minNextId());
  if (!isImport && changes.length > 0) {
    const messages = await schemas.incompatibilities(submitted, state.versions(subject, false));
    const rule = `subject '${subject}' with compatibility level ${state.config(subject).compatibilityLevel}`;
    if (messages.length > 0)
      fail('INCOMPATIBLE_SCHEMA', `the schema is incompatible with ${rule}: ${messages.join('; ')}`);
  }
  const { id, version } = result.version;
  return json({ id, version, ...describe(result.schema, await schemas.text(result.schema)) }, changes);
}

async function checkCompatibility(context: Context): Promise<Reply> {
  const { request, state, schemas } = context;
  const submitted = await schemas.submitted(normalizes(context));
  let versions = state.versions(request.subject, false);
  if (request.parameter('version') !== '') {
    versions = request.version === latest ? versions.slice(-1) : [versionInPath(context)];
  }
  const messages = await schemas.incompatibilities(submitted, versions);
  return json({ is_compatible: messages.length === 0, ...(request.flag('verbose') && { messages }) });
}

async function removeSubject({ request, state, scheduler }: Context): Promise<Reply> {
  const { result, changes } = await scheduler.run(deleteSubject(state, request.subject, request.flag('permanent')));
  return json(result, changes);
}

async function removeVersion({ request, state, scheduler }: Context): Promise<Reply> {
  const { subject, version } = request;
  const { result, changes } = await scheduler.run(deleteVersion(state, subject, version, request.flag('permanent')));
  return json(result, changes);
}

async function purge({ state, scheduler }: Context): Promise<Reply> {
  const { result, changes } = await scheduler.run(purgeDeleted(state));
  return json(result, changes);
}

function configOf({ request, state }: Context): Config {
  const { subject } = request;
  if (subject === globalScope || request.flag('defaultToGlobal')) return state.config(subject);
  return state.ownConfig(subject) ?? fail('CONFIG_NOT_FOUND', `subject '${subject}' has no configuration`);
}

function putConfig({ request, state }: Context): Reply {
  const { compatibilityLevel: compatibility, ...rest } = request.config;
  return json({ compatibility, ...rest }, configure(state, request.subject, request.config));
}

function removeConfig(context: Context): Reply {
  return json(configOf(context), configure(context.state, context.request.subject, undefined));
}

function modeOf({ request, state }: Context): object {
  const { subject } = request;
  if (subject === globalScope || request.flag('defaultToGlobal')) return { mode: state.mode(subject) };
  return { mode: state.ownMode(subject) ?? fail('MODE_NOT_FOUND', `subject '${subject}' has no mode`) };
}

function putMode({ request, state }: Context): Reply {
  const { mode } = request;
  if (mode === 'IMPORT') request.authorizeCluster('IMPORT mode');
  return json({ mode }, setMode(state, request.subject, mode, request.flag('force')));
}

function removeMode(context: Context): Reply {
  return json(modeOf(context), [change(['mode', context.request.subject], undefined)]);
}
