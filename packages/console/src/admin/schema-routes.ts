/**
 * Admin API routes for the schema registry. They check the user's ACLs themselves, because an external registry
 * sees only the console's credentials.
 */
import { parseName } from '@tidelog/base/typed-input';
import { count } from '@tidelog/operations/views';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import { parsed, RequestError } from '../api/request-error.ts';
import {
  Compatibility,
  ExampleRecord,
  NewSchema,
  RegisteredVersion,
  SubjectPage,
  SubjectQuery,
  SubjectView,
} from '../api/schemas.ts';
import { topicOfSubject } from '../core/schema-text.ts';
import type { SchemaRegistry } from '../decoders/schema-registry.ts';
import { checkExpected } from './conditions.ts';
import { describe, type AdminContext } from './route.ts';
import type { Viewer } from './viewer.ts';

/** A version of a subject, by default the latest. */
type VersionName = { readonly subject: string; readonly version?: number };

const maxSubjects = 50;
const concurrentSubjects = 5;

interface OfSubject {
  Params: { subject: string };
}

interface SchemaContext extends AdminContext {
  readonly requireRegistry: (request: FastifyRequest) => SchemaRegistry;
}

export function addSchemaRoutes(app: FastifyInstance, context: AdminContext): void {
  const requireRegistry = (request: FastifyRequest): SchemaRegistry => {
    const registry = context.registryOf(request);
    if (registry !== undefined) return registry;
    const fix = 'Set schema.registry.listeners to enable it, or admin.schema.registry.url to use an external one.';
    throw new RequestError(404, 'SCHEMA_REGISTRY_DISABLED', `The schema registry is disabled on this broker. ${fix}`);
  };
  addReadRoutes(app, { ...context, requireRegistry });
  addRegistrationRoutes(app, { ...context, requireRegistry });
}

function addReadRoutes(app: FastifyInstance, context: SchemaContext): void {
  const { requireRegistry, decoderThread, viewerOf, limited } = context;
  app.get<{ Querystring: SubjectQuery }>(
    '/subjects',
    describe({ summary: 'List or search subjects', needs: 'nothing', query: SubjectQuery, response: SubjectPage }),
    (request, reply) => limited(reply, () => listSubjects(requireRegistry(request), viewerOf(request), request.query)),
  );
  app.get<OfSubject & { Querystring: { version?: number } }>(
    '/subjects/:subject',
    describe({
      summary: 'Get a version of a subject',
      needs: 'DESCRIBE TOPIC',
      query: Type.Object({ version: Type.Optional(count('Defaults to the latest version')) }),
      response: SubjectView,
    }),
    (request, reply) =>
      limited(reply, async (): Promise<SubjectView> => {
        const registry = requireRegistry(request);
        const { subject } = request.params;
        const view = await readVersion(registry, { ...request.query, subject });
        return { ...view, versions: await registry.read(`subjects/${encodeURIComponent(subject)}/versions`) };
      }),
  );
  app.get<OfSubject>(
    '/subjects/:subject/example',
    describe({
      summary: "Get an example of a subject's latest schema",
      needs: 'DESCRIBE TOPIC',
      response: ExampleRecord,
    }),
    (request, reply) =>
      limited(reply, async (): Promise<ExampleRecord> => {
        const { subject } = request.params;
        const schema = await requireRegistry(request).latest(subject);
        if (schema === undefined) throw new RequestError(404, 'SCHEMA_NOT_FOUND', `Subject ${subject} does not exist`);
        const example = await decoderThread.example(schema);
        if ('error' in example) throw new RequestError(422, 'SCHEMA_UNREADABLE', example.error);
        return example;
      }),
  );
}

function addRegistrationRoutes(app: FastifyInstance, { requireRegistry, viewerOf, limited }: SchemaContext): void {
  type Submission = OfSubject & { Body: NewSchema };
  const checkReferences = (request: FastifyRequest<Submission>): void => {
    for (const { subject } of request.body.references ?? []) {
      const problem = viewerOf(request).reject({ operation: 'DESCRIBE', on: 'TOPIC' }, topicOfSubject(subject));
      if (problem !== undefined) throw new RequestError(problem.status, problem.title, problem.detail);
    }
  };
  app.post<Submission>(
    '/subjects/:subject/compatibility',
    describe({
      summary: 'Check whether a schema is compatible with a subject',
      needs: 'DESCRIBE TOPIC',
      audit: 'never',
      body: NewSchema,
      response: Compatibility,
    }),
    (request, reply) => {
      checkReferences(request);
      return limited(reply, () => checkCompatibility(requireRegistry(request), request.params.subject, request.body));
    },
  );
  app.post<Submission>(
    '/subjects/:subject/versions',
    describe({
      summary: 'Register a schema, unless the subject already has it',
      conditions: 'exists, latestVersion',
      needs: 'WRITE TOPIC',
      body: NewSchema,
      response: RegisteredVersion,
    }),
    (request, reply) => {
      checkReferences(request);
      return limited(reply, async (): Promise<RegisteredVersion> => {
        const registry = requireRegistry(request);
        const subject = parsed(parseName, request.params.subject);
        const path = `subjects/${encodeURIComponent(subject)}`;
        await checkExpected(request, `Subject ${subject}`, async () => {
          const versions = await registry.read<number[]>(`${path}/versions`).catch((error: unknown) => {
            if (error instanceof RequestError && error.statusCode === 404) return [];
            throw error;
          });
          return { exists: versions.length > 0, latestVersion: versions.at(-1) };
        });
        await registry.post(`${path}/versions`, request.body);
        const { version, id } = await registry.post<RegisteredVersion>(path, request.body);
        return { version, id };
      });
    },
  );
}

async function checkCompatibility(
  registry: SchemaRegistry,
  subject: string,
  schema: NewSchema,
): Promise<Compatibility> {
  const path = `compatibility/subjects/${encodeURIComponent(subject)}/versions?verbose=true`;
  try {
    const verdict = await registry.post<{ is_compatible: boolean; messages?: string[] }>(path, schema);
    return { isCompatible: verdict.is_compatible, messages: verdict.messages ?? [] };
  } catch (error) {
    // Some external registries reject the check for a subject that has no versions.
    const isNotFound = error instanceof RequestError && error.statusCode === 404;
    if (!isNotFound || (await registry.latest(subject)) !== undefined) throw error;
    return { isCompatible: true, messages: [] };
  }
}

async function listSubjects(registry: SchemaRegistry, viewer: Viewer, query: SubjectQuery): Promise<SubjectPage> {
  const { search = '', topic, id } = query;
  const all: readonly VersionName[] =
    id === undefined
      ? (await registry.read<string[]>('subjects')).sort().map((subject) => ({ subject }))
      : await registry.read(`schemas/ids/${id}/versions`);
  const matches = all.filter(({ subject }) => {
    const own = topicOfSubject(subject);
    return (
      own === (topic ?? own) && subject.toLowerCase().includes(search.toLowerCase()) && viewer.canDescribe('TOPIC', own)
    );
  });
  const subjects = [];
  for (let start = 0; start < Math.min(matches.length, maxSubjects); start += concurrentSubjects) {
    const reads = matches.slice(start, start + concurrentSubjects).map((name) => readVersion(registry, name));
    for (const result of await Promise.allSettled(reads)) {
      if (result.status === 'fulfilled') {
        const { schema: _, references: __, ...summary } = result.value;
        subjects.push(summary);
        // Status 404 means that the subject was deleted after it was listed.
      } else if ((result.reason as RequestError).statusCode !== 404) throw result.reason;
    }
  }
  return { subjects, more: Math.max(0, matches.length - maxSubjects) };
}

async function readVersion(registry: SchemaRegistry, name: VersionName): Promise<Omit<SubjectView, 'versions'>> {
  const subject = encodeURIComponent(name.subject);
  const [{ version, id, schemaType = 'AVRO', schema, references }, { compatibilityLevel }] = await Promise.all([
    registry.read<Partial<SubjectView> & Pick<SubjectView, 'version' | 'id' | 'schema'>>(
      `subjects/${subject}/versions/${name.version ?? 'latest'}`,
    ),
    registry.read<{ compatibilityLevel?: string }>(`config/${subject}?defaultToGlobal=true`),
  ]);
  const compatibility = compatibilityLevel ?? 'unknown';
  return { subject: name.subject, version, id, schemaType, compatibility, schema, references: references ?? [] };
}
