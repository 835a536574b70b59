/**
 * Admin API routes that browse the schema registry. They check the user's ACLs themselves, because an external registry
 * sees only the console's credentials.
 */
import { count } from '@tidelog/operations/views';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import { RequestError } from '../api/request-error.ts';
import { SubjectPage, SubjectQuery, SubjectView } from '../api/schemas.ts';
import { topicOfSubject } from '../core/schema-text.ts';
import type { SchemaRegistry } from '../decoders/schema-registry.ts';
import { describe, type AdminContext } from './route.ts';
import type { Viewer } from './viewer.ts';

/** A version of a subject, by default the latest. */
type VersionName = { readonly subject: string; readonly version?: number };

const maxSubjects = 50;
const concurrentSubjects = 5;

export function addSchemaRoutes(app: FastifyInstance, { registryOf, viewerOf, limited }: AdminContext): void {
  const requireRegistry = (request: FastifyRequest): SchemaRegistry => {
    const registry = registryOf(request);
    if (registry !== undefined) return registry;
    const fix = 'Set schema.registry.listeners to enable it, or admin.schema.registry.url to use an external one.';
    throw new RequestError(404, 'SCHEMA_REGISTRY_DISABLED', `The schema registry is disabled on this broker. ${fix}`);
  };
  app.get<{ Querystring: SubjectQuery }>(
    '/subjects',
    describe({ summary: 'List or search subjects', needs: 'nothing', query: SubjectQuery, response: SubjectPage }),
    (request, reply) => limited(reply, () => listSubjects(requireRegistry(request), viewerOf(request), request.query)),
  );
  app.get<{ Params: { subject: string }; Querystring: { version?: number } }>(
    '/subjects/:subject',
    describe({
      summary: 'Get a version of a subject',
      needs: 'DESCRIBE TOPIC',
      query: Type.Object({ version: Type.Optional(count('Defaults to the latest version')) }),
      response: SubjectView,
    }),
    (request, reply) =>
      limited(reply, async (): Promise<SubjectView> => {
        const [registry, { subject }] = [requireRegistry(request), request.params];
        const view = await readVersion(registry, { ...request.query, subject });
        return { ...view, versions: await registry.read(`subjects/${encodeURIComponent(subject)}/versions`) };
      }),
  );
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
