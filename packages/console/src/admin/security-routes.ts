/** Admin API routes for ACLs, SCRAM users and client quotas. Each requires the same permission as its Kafka API. */
import { KafkaError, type Acl, type AclFilter, type Admin, type QuotaChange } from '@tidelog/client';
import type { FastifyInstance } from 'fastify';
import { Type } from 'typebox';
import { AclChange, AclPage, AclQuery, NewCredential, QuotaView, TopicAccessView, UserView } from '../api/security.ts';
import { describe, emptyResponse, type AdminContext } from './route.ts';
import { principalsOfTopic } from './topic-access.ts';

const maxShownAcls = 1000;
const alterCluster = { needs: 'ALTER CLUSTER', response: emptyResponse } as const;

export function addSecurityRoutes(app: FastifyInstance, { kafka: { admin }, authorizer }: AdminContext): void {
  addAclRoutes(app, admin);
  addUserRoutes(app, admin);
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
      needs: 'ALTER_CONFIGS CLUSTER',
      audit: 'body',
      body: QuotaView,
      response: emptyResponse,
    }),
    async ({ body: { entity, quotas } }) => {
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
      await admin.createAcls(body.acls);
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

async function readAcls(admin: Admin, { text = '' }: AclQuery): Promise<AclPage> {
  const all = await describeAcls(admin);
  const wanted = text.toLowerCase();
  const matches = (all ?? []).filter((acl) => `${acl.principal}\n${acl.resourceName}`.toLowerCase().includes(wanted));
  const byPrincipal = Map.groupBy(matches, ({ principal }) => principal);
  const acls = [...byPrincipal.keys()].sort().flatMap((principal) => byPrincipal.get(principal) ?? []);
  const omitted = Math.max(0, acls.length - maxShownAcls);
  return { isEnabled: all !== undefined, acls: acls.slice(0, maxShownAcls), omitted };
}

function addUserRoutes(app: FastifyInstance, admin: Admin): void {
  app.get(
    '/users',
    describe({ summary: 'List SCRAM users', needs: 'DESCRIBE CLUSTER', response: Type.Array(UserView) }),
    () => admin.describeUserScramCredentials(),
  );
  app.post<{ Params: { user: string }; Body: NewCredential }>(
    '/users/:user',
    describe({ ...alterCluster, summary: 'Create a SCRAM user or change its password', body: NewCredential }),
    async ({ params, body }) => {
      await admin.alterUserScramCredentials({ [params.user]: body });
      return {};
    },
  );
  app.delete<{ Params: { user: string } }>(
    '/users/:user',
    describe({ ...alterCluster, summary: 'Delete all SCRAM credentials of a user' }),
    async ({ params }) => {
      await admin.alterUserScramCredentials({ [params.user]: null });
      return {};
    },
  );
}
