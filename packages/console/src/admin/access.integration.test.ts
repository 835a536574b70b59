/**
 * Tests the authorization of every admin API route: with no ACL, an allow ACL, a deny ACL and a prefixed ACL, both for
 * the token's principal and for anonymous requests. A route that is missing from the table fails the test.
 */
import { Kafka } from '@tidelog/client';
import { randomUuid, SeededRandom, silentLogger, type Uuid } from '@tidelog/base';
import { emptyMetadataImage, MetadataDelta } from '@tidelog/metadata';
import type { TrafficView, TransactionsView } from '@tidelog/operations/views';
import { AclOperationCode, AclPatternType, AclPermissionType, AclResourceType } from '@tidelog/protocol';
import { finding } from '@tidelog/operations';
import { allowAll, StandardAuthorizer, type Operation } from '@tidelog/security';
import { alterBalancer } from '@tidelog/operations';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { fastify, type FastifyInstance } from 'fastify';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { EventPage } from '../api/events.ts';
import { EventHistory } from '../events/event-history.ts';
import { brokerState } from '../testing/admin-options.ts';
import { ClusterHealth, visibleFindings } from './cluster-health.ts';
import { problemOf } from './problems.ts';
import { sendProblem } from './replies.ts';
import { addRoutes } from './routes.ts';
import { Viewer } from './viewer.ts';

type Need = readonly [Operation, 'TOPIC' | 'GROUP' | 'TRANSACTIONAL_ID' | 'CLUSTER'];

interface Route {
  readonly route: string;
  readonly url: string;
  readonly body?: object;
  /** Defaults to POST if there is a body, and to GET otherwise. */
  readonly method?: 'PATCH' | 'DELETE';
  readonly needs: Need;
  /** A second permission, on a resource that the body names. */
  readonly alsoNeeds?: Need;
  /** True if the route filters out unauthorized items instead of responding with 403. */
  readonly isList?: boolean;
  /** The expected status for an authorized request. Defaults to 200. */
  readonly status?: number;
}

const acl = { principal: 'User:bob', permission: 'ALLOW', operation: 'READ', host: '*' };
const aclChange = { acls: [{ ...acl, resourceType: 'TOPIC', patternType: 'LITERAL', resourceName: 'orders' }] };
const intSchema = { schemaType: 'AVRO', schema: '"int"' };
const alterCluster: Need = ['ALTER', 'CLUSTER'];

const table: readonly Route[] = [
  { route: 'GET /acls', url: '/acls', needs: ['DESCRIBE', 'CLUSTER'] },
  // The cluster behind the API has no authorizer, so it rejects the authorized requests.
  { route: 'POST /acls', url: '/acls', body: aclChange, needs: alterCluster, status: 400 },
  { route: 'POST /acls/delete', url: '/acls/delete', body: aclChange, needs: alterCluster, status: 400 },
  { route: 'GET /users', url: '/users', needs: ['DESCRIBE', 'CLUSTER'] },
  {
    route: 'POST /users/:user',
    url: '/users/bob',
    body: { password: 'a', mechanism: 'SCRAM-SHA-256' },
    needs: alterCluster,
  },
  { route: 'DELETE /users/:user', url: '/users/eve', method: 'DELETE', needs: alterCluster, status: 404 },
  { route: 'GET /configured-users', url: '/configured-users', needs: ['DESCRIBE_CONFIGS', 'CLUSTER'] },
  { route: 'GET /quotas', url: '/quotas', needs: ['DESCRIBE_CONFIGS', 'CLUSTER'] },
  {
    route: 'PATCH /quotas',
    url: '/quotas',
    method: 'PATCH',
    body: { entity: { user: 'bob' }, quotas: { producer_byte_rate: 1000 } },
    needs: ['ALTER_CONFIGS', 'CLUSTER'],
  },
  { route: 'GET /balancer', url: '/balancer', needs: ['DESCRIBE', 'CLUSTER'] },
  { route: 'GET /rebalance/plan', url: '/rebalance/plan', needs: ['DESCRIBE', 'CLUSTER'] },
  { route: 'POST /rebalance', url: '/rebalance', body: {}, needs: alterCluster },
  { route: 'DELETE /balancer/requests', url: '/balancer/requests', method: 'DELETE', needs: alterCluster },
  { route: 'GET /reassignments', url: '/reassignments', needs: ['DESCRIBE', 'CLUSTER'] },
  {
    route: 'POST /reassignments',
    url: '/reassignments',
    body: { topic: 'orders', partition: 0, replicas: [1] },
    needs: alterCluster,
  },
  {
    route: 'DELETE /reassignments/:topic/:partition',
    url: '/reassignments/ordinary/0',
    method: 'DELETE',
    needs: alterCluster,
    status: 404,
  },
  {
    route: 'POST /transactions/:transactionalId/terminate',
    url: '/transactions/ordinary/terminate',
    body: {},
    needs: ['WRITE', 'TRANSACTIONAL_ID'],
    status: 404,
  },
  {
    route: 'POST /hanging-transactions/abort',
    url: '/hanging-transactions/abort',
    body: { topic: 'orders', partition: 0, firstOffset: 0 },
    needs: alterCluster,
    status: 404,
  },
  { route: 'GET /cluster', url: '/cluster', needs: ['DESCRIBE', 'CLUSTER'] },
  { route: 'GET /quorum', url: '/quorum', needs: ['DESCRIBE', 'CLUSTER'] },
  { route: 'GET /log-dirs', url: '/log-dirs', needs: ['DESCRIBE', 'CLUSTER'] },
  { route: 'GET /brokers/:broker/configs', url: '/brokers/1/configs', needs: ['DESCRIBE_CONFIGS', 'CLUSTER'] },
  {
    route: 'PATCH /brokers/:broker/configs',
    url: '/brokers/1/configs',
    method: 'PATCH',
    body: { 'background.threads': '10' },
    needs: ['ALTER_CONFIGS', 'CLUSTER'],
  },
  {
    route: 'POST /brokers/:broker/configs/preview',
    url: '/brokers/1/configs/preview',
    body: { 'log.retention.ms': '1' },
    needs: ['ALTER_CONFIGS', 'CLUSTER'],
  },
  { route: 'GET /topics', url: '/topics', needs: ['DESCRIBE', 'TOPIC'], isList: true },
  { route: 'GET /groups', url: '/groups', needs: ['DESCRIBE', 'GROUP'], isList: true },
  { route: 'GET /subjects/:subject', url: '/subjects/orders-value', needs: ['DESCRIBE', 'TOPIC'] },
  { route: 'GET /subjects/:subject/example', url: '/subjects/orders-value/example', needs: ['DESCRIBE', 'TOPIC'] },
  {
    route: 'POST /subjects/:subject/compatibility',
    url: '/subjects/orders-value/compatibility',
    body: intSchema,
    needs: ['DESCRIBE', 'TOPIC'],
  },
  {
    route: 'POST /subjects/:subject/versions',
    url: '/subjects/orders-value/versions',
    body: intSchema,
    needs: ['WRITE', 'TOPIC'],
  },
  { route: 'GET /groups/:group', url: '/groups/orders', needs: ['DESCRIBE', 'GROUP'] },
  {
    route: 'DELETE /groups/:group',
    url: '/groups/ordinary',
    method: 'DELETE',
    needs: ['DELETE', 'GROUP'],
    status: 404,
  },
  {
    route: 'POST /groups/:group/offsets',
    url: '/groups/orders/offsets',
    body: { to: 'earliest', dryRun: true },
    needs: ['READ', 'GROUP'],
  },
  {
    route: 'POST /groups/:group/offsets/delete',
    url: '/groups/ordinary/offsets/delete',
    body: { topic: 'orders' },
    needs: ['DELETE', 'GROUP'],
    alsoNeeds: ['READ', 'TOPIC'],
    status: 404,
  },
  { route: 'GET /queues/:queue/history', url: '/queues/ordinary/history', needs: ['DESCRIBE', 'TOPIC'], status: 404 },
  { route: 'GET /queues/:queue', url: '/queues/ordinary', needs: ['DESCRIBE', 'TOPIC'], status: 404 },
  {
    route: 'GET /queues/:queue/schedules',
    url: '/queues/ordinary/schedules',
    needs: ['DESCRIBE', 'TOPIC'],
    status: 404,
  },
  { route: 'POST /topics', url: '/topics', body: { name: 'orders' }, needs: ['CREATE', 'TOPIC'], status: 409 },
  { route: 'GET /topics/:topic', url: '/topics/orders', needs: ['DESCRIBE', 'TOPIC'] },
  { route: 'GET /groups/:group/history', url: '/groups/orders/history', needs: ['DESCRIBE', 'GROUP'] },
  // Delete a topic that does not exist, so that the topic used by the other test cases is not removed.
  {
    route: 'DELETE /topics/:topic',
    url: '/topics/ordinary',
    method: 'DELETE',
    needs: ['DELETE', 'TOPIC'],
    status: 404,
  },
  {
    route: 'POST /topics/:topic/partitions',
    url: '/topics/ordinary/partitions',
    body: { count: 2 },
    needs: ['ALTER', 'TOPIC'],
    status: 404,
  },
  {
    route: 'DELETE /topics/:topic/records',
    url: '/topics/ordinary/records',
    method: 'DELETE',
    needs: ['DELETE', 'TOPIC'],
    status: 404,
  },
  { route: 'GET /topics/:topic/access', url: '/topics/orders/access', needs: ['DESCRIBE', 'CLUSTER'] },
  { route: 'GET /topics/:topic/configs', url: '/topics/orders/configs', needs: ['DESCRIBE_CONFIGS', 'TOPIC'] },
  {
    route: 'PATCH /topics/:topic/configs',
    url: '/topics/orders/configs',
    method: 'PATCH',
    body: { 'retention.ms': '1000000' },
    needs: ['ALTER_CONFIGS', 'TOPIC'],
  },
  {
    route: 'POST /topics/:topic/configs/preview',
    url: '/topics/orders/configs/preview',
    body: { 'retention.ms': '1' },
    needs: ['ALTER_CONFIGS', 'TOPIC'],
  },
  { route: 'GET /topics/:topic/records', url: '/topics/orders/records', needs: ['READ', 'TOPIC'] },
  { route: 'POST /topics/:topic/search', url: '/topics/orders/search', body: {}, needs: ['READ', 'TOPIC'] },
  {
    route: 'GET /topics/:topic/records/:partition/:offset/:part',
    url: '/topics/orders/records/0/0/value',
    needs: ['READ', 'TOPIC'],
  },
  // Use a topic that does not exist, because the stream of an existing topic never ends.
  { route: 'GET /topics/:topic/live', url: '/topics/ordinary/live', needs: ['READ', 'TOPIC'], status: 404 },
  {
    route: 'POST /topics/:topic/records',
    url: '/topics/orders/records',
    body: { value: '1' },
    needs: ['WRITE', 'TOPIC'],
    status: 201,
  },
  { route: 'POST /topics/:topic/export', url: '/topics/orders/export', body: {}, needs: ['READ', 'TOPIC'] },
  {
    route: 'POST /topics/:topic/records/delete',
    url: '/topics/orders/records/delete',
    body: { before: [0] },
    needs: ['DELETE', 'TOPIC'],
  },
  ...['status', 'end'].map((action): Route => ({
    route: `POST /topics/:topic/replay/${action}`,
    url: `/topics/orders/replay/${action}`,
    body: { source: 'ordinary', selection: {} },
    needs: ['WRITE', 'TOPIC'],
    alsoNeeds: ['READ', 'TOPIC'],
    status: 404,
  })),
  {
    route: 'POST /topics/:topic/replay',
    url: '/topics/orders/replay',
    body: { source: 'ordinary', records: [{ partition: 0, offset: 0 }] },
    needs: ['WRITE', 'TOPIC'],
    alsoNeeds: ['READ', 'TOPIC'],
    status: 404,
  },
];

const random = new SeededRandom(1);
const clock = { monotonic: () => 0, wall: () => 0 };
const history = new EventHistory();
for (const [title, subject] of [
  ['a topic', { topic: 'orders' }],
  ['a group', { group: 'orders' }],
  ['the cluster', {}],
] as const) {
  history.add({ id: title, time: 1, kind: 'topic', tone: 'quiet', title, details: [], ...subject });
}

let cluster: TestCluster;
let kafka: Kafka;

beforeAll(async () => {
  cluster = await createCluster({ schemaRegistry: true });
  const init = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"int"' }),
  };
  await fetch(`${cluster.schemaRegistryUrl}/subjects/orders-value/versions`, init);
  kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: {} });
  await kafka.producer().send('orders', { value: 'first' });
  const consumer = kafka.consumer({ group: 'orders', topics: ['orders'] });
  for await (const { offset } of consumer) if (offset === 0) break;
  await consumer.commit();
});

afterAll(async () => {
  await kafka.close();
  await cluster[Symbol.asyncDispose]();
});

type Grants = readonly (readonly ['ALLOW' | 'DENY', 'LITERAL' | 'PREFIXED', Need])[];

/** Starts the API for a principal with these ACLs. Also returns its routes, and a function that replaces the ACLs. */
async function start(
  principal: string,
  initial: Grants,
  { client, bootstrap } = { client: kafka, bootstrap: cluster.bootstrap },
): Promise<{ app: FastifyInstance; served: string[]; grant: (grants: Grants) => void }> {
  const options = { world: { clock }, logger: silentLogger, superUsers: [], allowEveryoneIfNoAclFound: false };
  const authorizer = new StandardAuthorizer(options);
  let image = emptyMetadataImage;
  let ids: Uuid[] = [];
  let offset = 0;
  const grant = (grants: Grants): void => {
    const delta = new MetadataDelta(image);
    for (const id of ids) delta.replay({ type: 'removeAccessControlEntry', id });
    ids = grants.map(([permission, pattern, [operation, type]]) => {
      const id = randomUuid(random);
      const name = type === 'CLUSTER' ? 'kafka-cluster' : 'orders';
      delta.replay({
        type: 'accessControlEntry',
        id,
        resourceType: AclResourceType[type],
        resourceName: pattern === 'LITERAL' ? name : name.slice(0, 3),
        patternType: AclPatternType[pattern],
        principal,
        host: '*',
        operation: AclOperationCode[operation],
        permissionType: AclPermissionType[permission],
      });
      return id;
    });
    image = delta.apply({ offset: offset++, epoch: 1 });
    authorizer.onMetadata(image, delta);
  };
  grant(initial);
  const app = fastify({ ajv: { customOptions: { allowUnionTypes: true } } });
  const served: string[] = [];
  app.addHook('onRoute', ({ method, url }) => void served.push(`${String(method)} ${url}`));
  app.setErrorHandler((error: Parameters<typeof problemOf>[0], _, reply) =>
    sendProblem(reply, problemOf(error, silentLogger)),
  );
  const health = new ClusterHealth({ bootstrap, world: kafka.cluster.world, security: {} });
  app.addHook('onClose', async () => health.close());
  await app.register((api, _, done) => {
    addRoutes(api, {
      kafka: client,
      authorizer,
      callerOf: () => ({ principal, recheck: () => Promise.resolve(true) }),
      state: brokerState(history),
      health,
      // As an external registry, it does not know the principal.
      schemaRegistry: { url: cluster.schemaRegistryUrl, authorization: undefined },
      trafficIntervalMs: 20,
    });
    done();
  });
  return { app, served, grant };
}

const cases = table.flatMap((one) => ['User:admin', 'User:ANONYMOUS'].map((who) => [one.route, who, one] as const));

/** The cases of a principal share one API, because compiling its schemas takes longer than the requests. */
const shared = new Map<string, { app: FastifyInstance; grant: (grants: Grants) => void }>();
afterAll(() => Promise.all(Array.from(shared.values(), ({ app }) => app.close())));

test.each(cases)('%s: %s', async (_, principal, { url, body, needs, alsoNeeds, isList, status = 200, ...other }) => {
  const method = other.method ?? (body === undefined ? 'GET' : 'POST');
  const { app, grant } = shared.get(principal) ?? (await start(principal, []));
  shared.set(principal, { app, grant });
  const send = async (...grants: Grants): Promise<readonly [number, string]> => {
    grant(alsoNeeds === undefined ? grants : [...grants, ['ALLOW', 'PREFIXED', alsoNeeds]]);
    const response = await app.inject({ url, method, ...(body && { payload: body }) });
    return [response.statusCode, response.body];
  };
  const rejected = isList === true ? [200, '[]'] : [403, expect.stringContaining(`${needs[1]}_AUTHORIZATION_FAILED`)];
  expect(await send()).toEqual(rejected);
  expect(await send(['ALLOW', 'LITERAL', needs], ['DENY', 'PREFIXED', needs])).toEqual(rejected);
  const seen = isList === true ? expect.stringContaining('"orders"') : expect.any(String);
  expect(await send(['ALLOW', 'PREFIXED', needs])).toEqual([status, seen]);
  // Skip the literal ACL for the cases that expect 404. They use another resource name, which only the prefixed ACL
  // matches.
  if (status !== 404) expect(await send(['ALLOW', 'LITERAL', needs])).toEqual([status, seen]);
});

test("the preview of a broker's retention names only the topics that the principal may describe", async () => {
  await kafka.admin.createTopics({ ordeals: {} });
  await kafka.producer().send('ordeals', { value: 'x' });
  const { app, grant } = await start('User:alice', []);
  const previewWith = async (...grants: Grants): Promise<string> => {
    grant([['ALLOW', 'LITERAL', ['ALTER_CONFIGS', 'CLUSTER']], ...grants]);
    const payload = { 'log.retention.bytes': '0' };
    return (await app.inject({ method: 'POST', url: '/brokers/1/configs/preview', payload })).body;
  };
  expect(await previewWith(['ALLOW', 'PREFIXED', ['DESCRIBE', 'TOPIC']])).toContain('topic ordeals');
  expect(JSON.parse(await previewWith())).toEqual({
    warnings: ['The change can delete records of topics that you may not describe.'],
  });
  await app.close();
});

test('as in Kafka, DELETE on the cluster suffices to delete a topic, but not its records', async () => {
  const { app } = await start('User:alice', [['ALLOW', 'LITERAL', ['DELETE', 'CLUSTER']]]);
  const statusOf = async (url: string) => (await app.inject({ method: 'DELETE', url })).statusCode;
  expect([await statusOf('/topics/ordinary'), await statusOf('/topics/ordinary/records')]).toEqual([404, 403]);
  await app.close();
});

test('a submitted schema can refer only to subjects that the principal may describe', async () => {
  const { app } = await start('User:alice', [['ALLOW', 'LITERAL', ['WRITE', 'TOPIC']]]);
  const payload = { ...intSchema, references: [{ name: 'Wage', subject: 'wages-value', version: 1 }] };
  for (const action of ['compatibility', 'versions']) {
    const response = await app.inject({ method: 'POST', url: `/subjects/orders-value/${action}`, payload });
    expect(response.json()).toMatchObject({ status: 403, detail: expect.stringContaining('--topic wages') });
  }
  await app.close();
});

test('the subjects of an external registry are listed only with DESCRIBE on their topic', async () => {
  const { app, grant } = await start('User:alice', []);
  const lists = (): Promise<unknown[]> =>
    Promise.all(['/subjects', '/subjects?id=1'].map(async (url) => (await app.inject({ url })).json()));
  const none = { subjects: [], more: 0 };
  const one = { subjects: [{ subject: 'orders-value' }] };
  expect(await lists()).toEqual([none, none]);
  grant([['ALLOW', 'LITERAL', ['DESCRIBE', 'TOPIC']]]);
  expect(await lists()).toMatchObject([one, one]);
  await app.close();
});

test("the balancer's requests and waits name only the topics that the principal may describe", async () => {
  await using servers = await createCluster({ brokers: 2 });
  await using client = new Kafka(servers.bootstrap);
  await client.admin.createTopics({ orders: { assignment: [[1]] } });
  await alterBalancer(client.cluster, {
    drainBrokers: [2],
    replicationFactors: [{ topic: 'orders', replicationFactor: 2 }],
  });
  const { app, grant } = await start('User:alice', [], { client, bootstrap: servers.bootstrap });
  const viewWith = async (...needs: readonly Need[]): Promise<unknown> => {
    grant([['DESCRIBE', 'CLUSTER'] as const, ...needs].map((need) => ['ALLOW', 'LITERAL', need] as const));
    return (await app.inject('/balancer')).json();
  };
  const wait = { obstacle: 'too-few-brokers', partitionCount: 1 };
  await expect
    .poll(() => viewWith(['DESCRIBE', 'TOPIC']), { timeout: 60_000 })
    .toMatchObject({
      replicationFactors: [{ topic: 'orders' }],
      waits: [{ ...wait, partitions: [{ topic: 'orders' }] }],
    });
  const hidden = await viewWith();
  expect(hidden).toMatchObject({ waits: [wait] });
  expect(JSON.stringify(hidden)).not.toContain('orders');
  await app.close();
});

test('a principal sees only the events about resources that it may describe', async () => {
  const seen = async (...needs: readonly Need[]): Promise<readonly string[]> => {
    const acls = needs.map((need) => ['ALLOW', 'LITERAL', need] as const);
    const { app } = await start('User:alice', acls);
    const { events } = (await app.inject('/events?kind=topic&to=2')).json<EventPage>();
    await app.close();
    return events.map(({ title }) => title);
  };
  expect(await seen()).toEqual([]);
  expect(await seen(['DESCRIBE', 'TOPIC'])).toEqual(['a topic']);
  expect(await seen(['DESCRIBE', 'GROUP'], ['DESCRIBE', 'CLUSTER'])).toEqual(['a group', 'the cluster']);
});

test('an administrative event requires DESCRIBE and DESCRIBE_CONFIGS on the cluster', async () => {
  history.record({ event: 'admin-change', message: 'CreateAcls' }, 'admin', 1);
  const seen = async (...operations: readonly Operation[]): Promise<number> => {
    const { app } = await start(
      'User:alice',
      operations.map((operation) => ['ALLOW', 'LITERAL', [operation, 'CLUSTER']] as const),
    );
    const { events } = (await app.inject('/events?kind=admin&to=2')).json<EventPage>();
    await app.close();
    return events.length;
  };
  expect([await seen('DESCRIBE'), await seen('DESCRIBE', 'DESCRIBE_CONFIGS')]).toEqual([0, 1]);
});

test.each(['TOPIC', 'GROUP', 'CLUSTER'] as const)(
  'the details of a configuration event require DESCRIBE_CONFIGS on the %s',
  async (on) => {
    const subject = { TOPIC: { topic: 'orders' }, GROUP: { group: 'orders' }, CLUSTER: {} }[on];
    const details = [`${on}.key: 1 \u2192 2`];
    history.add({ id: on, time: 2, kind: 'config', tone: 'quiet', title: 'Settings', details, ...subject });
    const seen = async (query: string, ...operations: readonly Operation[]): Promise<unknown> => {
      const acls = operations.map((operation) => ['ALLOW', 'LITERAL', [operation, on]] as const);
      const { app } = await start('User:alice', acls);
      const { events } = (await app.inject(`/events?kind=config&to=2${query}`)).json<EventPage>();
      await app.close();
      return events.map((event) => event.details);
    };
    expect(await seen('', 'DESCRIBE')).toEqual([[]]);
    expect(await seen('&text=key', 'DESCRIBE')).toEqual([]);
    expect(await seen('&text=key', 'DESCRIBE', 'DESCRIBE_CONFIGS')).toEqual([details]);
  },
);

test('throughput includes only the topics that the principal may describe', async () => {
  await kafka.admin.createTopics({ ordnance: {}, wages: {} });
  const need = ['DESCRIBE', 'TOPIC'] as const;
  const { app } = await start('User:alice', [
    ['ALLOW', 'PREFIXED', need],
    ['DENY', 'LITERAL', need],
  ]);
  const producer = kafka.producer();
  const read = async (): Promise<TrafficView> => (await app.inject('/traffic')).json<TrafficView>();
  // Wait for the first traffic sample, which is the baseline. The allowed topic is written last, so once it appears in
  // the response, the other topics have been sampled too.
  await expect.poll(async () => (await read()).times).not.toEqual([]);
  for (const topic of ['orders', 'wages', 'ordnance']) await producer.send(topic, { value: 'x' });
  const seen = async (): Promise<string[]> => (await read()).topics.map(({ name }) => name);
  await expect.poll(seen).toContain('ordnance');
  expect(await seen()).toEqual(['ordnance']);
  await app.close();
});

test('a live stream ends when its principal loses READ permission on the topic', async () => {
  const { app, grant } = await start('User:alice', [['ALLOW', 'LITERAL', ['READ', 'TOPIC']]]);
  const { body } = await fetch(`${await app.listen({ host: '127.0.0.1', port: 0 })}/topics/orders/live`);
  // Lock the body at once: Node cancels an unlocked body when its Response is garbage collected.
  const pieces = body?.pipeThrough(new TextDecoderStream());
  grant([]);
  await kafka.producer().send('orders', { value: 'secret' });
  let text = '';
  for await (const piece of pieces ?? []) {
    text += piece;
    if (text.includes('secret')) break;
  }
  app.server.closeAllConnections();
  await app.close();
  expect(text).not.toContain('secret');
  expect(text).toContain('TOPIC_AUTHORIZATION_FAILED');
});

test('resending a record requires READ on its topic and WRITE on the target', async () => {
  const status = async (topic: string, ...operations: readonly Operation[]): Promise<number> => {
    const acls = operations.map((operation) => ['ALLOW', 'LITERAL', [operation, 'TOPIC']] as const);
    const { app } = await start('User:alice', acls);
    const payload = { source: { topic, partition: 0, offset: 0 } };
    const { statusCode } = await app.inject({ method: 'POST', url: '/topics/orders/resend', payload });
    await app.close();
    return statusCode;
  };
  expect(await status('orders', 'READ')).toBe(403);
  expect(await status('orders', 'WRITE')).toBe(403);
  expect(await status('__consumer_offsets', 'READ', 'WRITE')).toBe(403);
  expect(await status('orders', 'READ', 'WRITE')).toBe(201);
});

test('a replay requires READ on the dead-letter topic', async () => {
  const { app } = await start('User:alice', [['ALLOW', 'PREFIXED', ['WRITE', 'TOPIC']]]);
  const payload = { source: 'orders', records: [{ partition: 0, offset: 0 }] };
  const response = await app.inject({ method: 'POST', url: '/topics/ordinary/replay', payload });
  expect(response.json()).toMatchObject({ status: 403, detail: expect.stringContaining('READ --topic orders') });
  await app.close();
});

test('a replay copies exactly the given records that still exist, and never into their own topic', async () => {
  await kafka.admin.createTopics({ 'ord.failed': { partitions: 2 }, 'ord.replay': { partitions: 1 } });
  const headers = { 'dead-letter-error': 'x', '__dlq.errors.offset': '1', trace: 't' };
  for (const partition of [0, 1]) {
    const values = Array.from({ length: 600 }, (_, offset) => `${partition}@${offset}`.padEnd(1000));
    await kafka.producer().send(
      'ord.failed',
      values.map((value) => ({ value, headers, partition })),
    );
  }
  await kafka.admin.deleteRecords({ 'ord.failed': { 0: 1 } });
  const { app } = await start('User:alice', [
    ['ALLOW', 'PREFIXED', ['READ', 'TOPIC']],
    ['ALLOW', 'PREFIXED', ['WRITE', 'TOPIC']],
  ]);
  const records = [0, 1].flatMap((partition) => [599, 0, 2, 600].map((offset) => ({ partition, offset })));
  const replay = async (target: string, more = {}): Promise<unknown> => {
    const payload = { source: 'ord.failed', records, ...more };
    return (await app.inject({ method: 'POST', url: `/topics/${target}/replay`, payload })).json();
  };
  expect(await replay('ord.failed')).toMatchObject({ status: 400 });
  expect(await replay('ord.replay', { sourceId: 'another' })).toMatchObject({ status: 409 });
  const once = { selection: {}, lastCommit: '' };
  expect(await replay('ord.replay', { once })).toMatchObject({ title: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED' });
  expect(await replay('ord.replay')).toEqual({ count: 5 });
  const copies = await Array.fromAsync(kafka.consumer({ topics: ['ord.replay'], stopAtEnd: true }));
  expect(copies.map(({ value }) => String(value).trim())).toEqual(['0@2', '0@599', '1@0', '1@2', '1@599']);
  expect(copies[0]?.headers.toJSON()).toEqual({ trace: 't' });
  await app.close();
});

test('a transaction requires DESCRIBE on its ID, its topics DESCRIBE, and its offsets READ', async () => {
  const { app, grant } = await start('User:alice', []);
  const seen = async (...needs: readonly Need[]): Promise<unknown> => {
    grant(needs.map((need) => ['ALLOW', 'LITERAL', need]));
    return (await app.inject('/transactions')).json<TransactionsView>().open.map(({ partitions }) => partitions);
  };
  await kafka.producer({ transactionalId: 'orders' }).transaction(async (transaction) => {
    const { offset: firstOffset } = await transaction.send('orders', { value: 'x' });
    const id = ['DESCRIBE', 'TRANSACTIONAL_ID'] as const;
    const partition = { topic: 'orders', partition: 0 };
    expect(await seen(['READ', 'TOPIC'])).toEqual([]);
    expect(await seen(id)).toEqual([[]]);
    expect(await seen(id, ['DESCRIBE', 'TOPIC'])).toEqual([[partition]]);
    expect(await seen(id, ['READ', 'TOPIC'])).toEqual([[{ ...partition, firstOffset, blockedOffsets: 1 }]]);
  });
  await app.close();
});

test('a user sees only the findings about their groups, without the names of other resources', () => {
  const findings = [
    finding('node-down', 'Broker 2 is down.'),
    finding('group-blocked', 'Group mine is blocked on secret-0.', { group: 'mine' }),
    finding('group-offset-unchanged', 'Group secret is stalled.', { group: 'secret' }),
  ];
  const seen = (...allowed: string[]): string[] => {
    const authorize = (_: unknown, operation: string, { type, name }: { type: string; name: string }): boolean =>
      allowed.includes(`${operation} ${type === 'CLUSTER' ? type : name}`);
    const viewer = new Viewer({ authorizer: { ...allowAll, authorize }, principal: 'User:eve' }, '::1');
    return visibleFindings(findings, viewer).map(({ problem }) => problem);
  };
  expect(seen('DESCRIBE mine')).toEqual([
    'The state of the cluster is unknown.',
    'A consumer group is blocked by an open transaction.',
  ]);
  expect(seen('DESCRIBE CLUSTER')).toEqual(['Broker 2 is down.']);
  expect(seen('DESCRIBE CLUSTER', 'DESCRIBE_CONFIGS CLUSTER')).toEqual(findings.map(({ problem }) => problem));
});

test('the authorization table covers every route', async () => {
  const { app, served } = await start('User:admin', []);
  const testedAbove = [
    'GET /events',
    'GET /traffic',
    'GET /findings',
    'GET /transactions',
    'GET /subjects',
    'POST /topics/:topic/resend',
    // See queue-routes.integration.test.ts.
    'GET /queues',
    'GET /queues/:queue/jobs',
    ...['jobs', 'schedule', 'redrive', 'cancel', 'reschedule', 'unschedule', 'pause', 'limits', 'retain', 'purge'].map(
      (action) => `POST /queues/:queue/${action}`,
    ),
  ];
  const known = new Set([...table.map(({ route }) => route), ...testedAbove]);
  expect(served.filter((route) => !route.startsWith('HEAD') && !known.has(route))).toEqual([]);
  await app.close();
});
