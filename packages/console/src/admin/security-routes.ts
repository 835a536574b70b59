/** Admin API routes for ACLs, SCRAM users and client quotas. Each requires the same permission as its Kafka API. */
import { KafkaError, type Acl, type AclFilter, type Admin, type QuotaChange } from '@tidelog/client';
import { checkNotNodeUser } from '@tidelog/operations';
import { parseHost, parsePrincipal } from '@tidelog/operations/acl-input';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import { parsed } from '../api/request-error.ts';
import { AclChange, AclPage, AclQuery, NewCredential, QuotaView, TopicAccessView, UserView } from '../api/security.ts';
import { entityOptions } from '../core/security-commands.ts';
import { checkExpected } from './conditions.ts';
import { describe, emptyResponse, type AdminContext } from './route.ts';
import { principalsOfTopic } from './topic-access.ts';

const maxShownAcls = 1000;
const alterCluster = { needs: 'ALTER CLUSTER', response: emptyResponse } as const;

export function addSecurityRoutes(app: FastifyInstance, context: AdminContext): void {
  const { kafka, authorizer } = context;
  const { admin } = kafka;
  addAclRoutes(app, admin);
  addUserRoutes(app, context);
  app.get<{ Params: { topic: string } }>(
    '/topics/:topic/access',
    describe({
      summary: 'List the principals that can use a topic',
      needs: 'DESCRIBE CLUSTER',
      response: TopicAccessView,
    }),
    async ({ params: { topic } }): Promise<TopicAccessView> => {
      const all = await describeAcls(admin, { resourceType: 'TOPIC', resourceName: topic, patternType: 'MATCH' });
      const acls = (all ?? []).slice(0, maxShownAcls);
      const omitted = (all?.length ?? 0) - acls.length;
      return { isEnabled: all !== undefined, principals: principalsOfTopic(authorizer, topic, acls), acls, omitted };
    },
  );
  app.get(
    '/quotas',
    describe({ summary: 'List the client quotas', needs: 'DESCRIBE_CONFIGS CLUSTER', response: Type.Array(QuotaView) }),
    () => admin.describeClientQuotas(),
  );
  app.patch<{ Body: QuotaChange }>(
    '/quotas',
    describe({
      summary: 'Set or remove the quotas of a user, client ID or IP address',
      conditions: 'exists, quotas',
      needs: 'ALTER_CONFIGS CLUSTER',
      audit: 'body',
      body: QuotaView,
      response: emptyResponse,
    }),
    async (request) => {
      const { entity, quotas } = request.body;
      await checkExpected(request, 'The quota', async () => {
        const found = (await admin.describeClientQuotas()).find(
          (one) => entityOptions(one.entity) === entityOptions(entity),
        );
        return { exists: found !== undefined, quotas: found?.quotas };
      });
      await admin.alterClientQuotas(entity, quotas);
      return {};
    },
  );
}

function addAclRoutes(app: FastifyInstance, admin: Admin): void {
  app.get<{ Querystring: AclQuery }>(
    '/acls',
    describe({ summary: 'List ACLs', needs: 'DESCRIBE CLUSTER', query: AclQuery, response: AclPage }),
    ({ query }) => readAcls(admin, query),
  );
  app.post<{ Body: AclChange }>(
    '/acls',
    describe({ ...alterCluster, summary: 'Create ACLs', audit: 'body', body: AclChange, status: 201 }),
    async ({ body }, reply) => {
      await admin.createAcls(
        body.acls.map((acl) => ({
          ...acl,
          principal: parsed(parsePrincipal, acl.principal),
          host: parsed(parseHost, acl.host),
        })),
      );
      return reply.code(201).send({});
    },
  );
  app.post<{ Body: AclChange }>(
    '/acls/delete',
    describe({ ...alterCluster, summary: 'Delete exactly these ACLs', audit: 'body', body: AclChange }),
    async ({ body }) => {
      // Every field of each filter is set, so a filter matches at most one ACL.
      await Promise.all(body.acls.map((acl) => admin.deleteAcls(acl)));
      return {};
    },
  );
}

/** Returns undefined if the cluster has no authorizer. */
function describeAcls(admin: Admin, filter?: AclFilter): Promise<Acl[] | undefined> {
  return admin.describeAcls(filter).catch((error: unknown) => {
    if (error instanceof KafkaError && error.code === 'SECURITY_DISABLED') return undefined;
    throw error;
  });
}

async function readAcls(admin: Admin, { text = '', principal: only }: AclQuery): Promise<AclPage> {
  const all = await describeAcls(admin);
  const wanted = text.toLowerCase();
  const matches = (all ?? [])
    .filter(({ principal }) => principal === (only ?? principal) || principal === 'User:*')
    .filter((acl) => `${acl.principal}\n${acl.resourceName}`.toLowerCase().includes(wanted));
  const byPrincipal = Map.groupBy(matches, ({ principal }) => principal);
  const acls = [...byPrincipal.keys()].sort().flatMap((principal) => byPrincipal.get(principal) ?? []);
  const omitted = Math.max(0, acls.length - maxShownAcls);
  return { isEnabled: all !== undefined, acls: acls.slice(0, maxShownAcls), omitted };
}

function addUserRoutes(app: FastifyInstance, { kafka: { admin, cluster }, state }: AdminContext): void {
  type OfUser = { Params: { user: string } };
  const conditions = 'exists, credentials';
  const checkUser = async (request: FastifyRequest<OfUser>, change: 'set' | 'delete'): Promise<void> => {
    const { user } = request.params;
    await checkNotNodeUser(cluster, user, change);
    await checkExpected(request, `User ${user}`, async () => {
      const stored = (await admin.describeUserScramCredentials()).find((one) => one.user === user);
      const exists = stored !== undefined || (await state.configuredUsers()).includes(user);
      return { exists, credentials: stored?.credentials };
    });
  };
  app.get(
    '/users',
    describe({ summary: 'List SCRAM users', needs: 'DESCRIBE CLUSTER', response: Type.Array(UserView) }),
    () => admin.describeUserScramCredentials(),
  );
  app.get(
    '/configured-users',
    describe({
      summary: "List the users in this broker's users file and JAAS configuration",
      needs: 'DESCRIBE_CONFIGS CLUSTER',
      response: Type.Array(Type.String()),
    }),
    () => state.configuredUsers(),
  );
  app.post<OfUser & { Body: NewCredential }>(
    '/users/:user',
    describe({
      ...alterCluster,
      summary: 'Create a SCRAM user or change its password',
      conditions,
      body: NewCredential,
    }),
    async (request) => {
      await checkUser(request, 'set');
      await admin.alterUserScramCredentials({ [request.params.user]: request.body });
      return {};
    },
  );
  app.delete<OfUser>(
    '/users/:user',
    describe({ ...alterCluster, summary: 'Delete all SCRAM credentials of a user', conditions }),
    async (request) => {
      await checkUser(request, 'delete');
      await admin.alterUserScramCredentials({ [request.params.user]: null });
      return {};
    },
  );
}
