/** Registers all routes under `/api`, and the hook that authorizes each request. */
import { KafkaError, type Admin, type Kafka, type QuorumMember as Member } from '@tidelog/client';
import { readDirectories } from '@tidelog/operations';
import {
  ClusterView,
  ConfigChanges,
  ConfigPreview,
  ConfigView,
  Finding,
  LogDirectory,
  QuorumView,
  TrafficView,
  type NewTopic,
  type QuorumMember,
} from '@tidelog/operations/views';
import { parseRejectedVotes } from '@tidelog/raft';
import type { Authorizer } from '@tidelog/security';
import type { FastifyInstance } from 'fastify';
import { Type } from 'typebox';
import { EventPage, EventQuery, type ClusterEvent } from '../api/events.ts';
import { topicOfSubject } from '../core/schema-text.ts';
import { DecoderThread } from '../decoders/decoder-thread.ts';
import { SchemaRegistry, type SchemaRegistryOptions } from '../decoders/schema-registry.ts';
import { SearchLimiter } from '../records/search-limiter.ts';
import type { BuiltInRegistry } from '../worker/messages.ts';
import { addBalancerRoutes } from './balancer-routes.ts';
import { BrokerEvents } from './broker-events.ts';
import { visibleFindings } from './cluster-health.ts';
import { readCluster } from './cluster-view.ts';
import { checkTopicIds } from './conditions.ts';
import { alterConfigs, previewConfigs, readConfigs } from './configs.ts';
import { addGroupRoutes } from './group-routes.ts';
import { deduplicateRequests } from './repeated-requests.ts';
import { addReplayRoutes } from './replay-routes.ts';
import { sendProblem } from './replies.ts';
import { addQueueRoutes } from './queue-routes.ts';
import { addReassignmentRoutes } from './reassignment-routes.ts';
import { addRecordRoutes } from './record-routes.ts';
import { describe, type AdminContext } from './route.ts';
import { addSchemaRoutes } from './schema-routes.ts';
import { addSecurityRoutes } from './security-routes.ts';
import { addTopicConfigRoutes, addTopicRoutes } from './topic-routes.ts';
import { Traffic } from './traffic.ts';
import { addTransactionRoutes } from './transaction-routes.ts';
import { Viewer } from './viewer.ts';

export interface RoutesOptions {
  readonly kafka: Kafka;
  readonly authorizer: Authorizer;
  readonly callerOf: AdminContext['callerOf'];
  readonly state: AdminContext['state'];
  readonly health: AdminContext['health'];
  readonly schemaRegistry?: SchemaRegistryOptions | undefined;
  readonly builtInRegistry?: BuiltInRegistry | undefined;
  /** The interval between throughput samples. Defaults to 5 seconds. */
  readonly trafficIntervalMs?: number;
  /** The interval between samples while the console is not in use. By default, an unused console takes none. */
  readonly idleIntervalMs?: number | undefined;
}

export function addRoutes(app: FastifyInstance, options: RoutesOptions): void {
  const { kafka, authorizer, callerOf, schemaRegistry, builtInRegistry } = options;
  const traffic = new Traffic(kafka, options.trafficIntervalMs);
  const brokerEvents = new BrokerEvents(kafka.cluster);
  const viewerOf: AdminContext['viewerOf'] = (request) =>
    new Viewer({ authorizer, principal: callerOf(request).principal }, request.ip);
  const limiter = new SearchLimiter();
  const limited: AdminContext['limited'] = ({ request, raw }, read) => {
    const client = new AbortController();
    if (raw.destroyed) client.abort();
    raw.once('close', () => client.abort());
    return limiter.run(callerOf(request).principal, client.signal, () => read(client.signal));
  };
  const external = schemaRegistry && new SchemaRegistry(schemaRegistry);
  const registryOf: AdminContext['registryOf'] = (request) => {
    const viewer = viewerOf(request).context;
    return external ?? (builtInRegistry && new SchemaRegistry((url, body) => builtInRegistry(url, viewer, body)));
  };
  const decoderThread = new DecoderThread();
  app.addHook('onClose', () => decoderThread.close());
  const context = { ...options, decoderThread, traffic, brokerEvents, limited, viewerOf, registryOf };
  app.addHook('onReady', async () => traffic.sampleWhileIdle(options.idleIntervalMs ?? 0));
  app.addHook('onClose', async () => traffic.close());
  // Handlers already return values that match the response schemas, so use JSON.stringify instead of Fastify's
  // schema-based serializer.
  app.setSerializerCompiler(() => (response) => JSON.stringify(response));
  app.addHook('onRoute', ({ method, url, config }) => {
    if (config?.needs === undefined)
      throw new Error(`${String(method)} ${url} does not declare its required permission`);
  });
  app.addHook('preHandler', (request, reply, done) => {
    const { needs = 'nothing' } = request.routeOptions.config;
    const params = request.params as Readonly<Record<string, string | undefined>>;
    const { subject, topic = subject && topicOfSubject(subject), queue, group, transactionalId } = params;
    const name = topic ?? queue ?? group ?? transactionalId ?? (request.body as NewTopic | undefined)?.name;
    const rejection = needs === 'nothing' ? undefined : context.viewerOf(request).reject(needs, name);
    if (rejection === undefined) done();
    else sendProblem(reply, rejection);
  });
  deduplicateRequests(app, callerOf);
  checkTopicIds(app, kafka);
  addClusterRoutes(app, context);
  addBrokerConfigRoutes(app, context);
  addTopicRoutes(app, context);
  addTopicConfigRoutes(app, context);
  addRecordRoutes(app, context);
  addReplayRoutes(app, context);
  addSchemaRoutes(app, context);
  addGroupRoutes(app, context);
  addQueueRoutes(app, context);
  addTransactionRoutes(app, context);
  addReassignmentRoutes(app, context);
  addBalancerRoutes(app, context);
  addSecurityRoutes(app, context);
}

function addClusterRoutes(app: FastifyInstance, context: AdminContext): void {
  const { kafka, traffic, viewerOf } = context;
  const { admin } = kafka;
  app.get(
    '/cluster',
    describe({
      summary: 'Describe the cluster with its brokers and partition health',
      needs: 'DESCRIBE CLUSTER',
      response: ClusterView,
    }),
    (request) => readCluster(context, viewerOf(request)),
  );
  app.get(
    '/findings',
    describe({
      summary: 'List the health findings that the user may see, most severe first',
      needs: 'nothing',
      response: Type.Array(Finding),
    }),
    (request) => context.health.read().then(({ findings }) => visibleFindings(findings, viewerOf(request))),
  );
  app.get<{ Querystring: EventQuery }>(
    '/events',
    describe({ summary: 'List recent cluster events', needs: 'nothing', query: EventQuery, response: EventPage }),
    (request) => readEvents(context, request.query, viewerOf(request)),
  );
  app.get(
    '/traffic',
    describe({ summary: 'Get recent produce and consume throughput', needs: 'nothing', response: TrafficView }),
    (request) => traffic.read(viewerOf(request)),
  );
  app.get(
    '/quorum',
    describe({ summary: 'Describe the metadata quorum', needs: 'DESCRIBE CLUSTER', response: QuorumView }),
    () => readQuorum(context.health.quorumClient.admin),
  );
  const directories = Type.Array(LogDirectory);
  app.get(
    '/log-dirs',
    describe({
      summary: 'Describe the log directories of all brokers',
      needs: 'DESCRIBE CLUSTER',
      response: directories,
    }),
    () => readDirectories(admin),
  );
}

function addBrokerConfigRoutes(app: FastifyInstance, { kafka, viewerOf }: AdminContext): void {
  const { admin } = kafka;
  const configs = Type.Array(ConfigView);
  app.get<{ Params: { broker: string } }>(
    '/brokers/:broker/configs',
    describe({
      summary: 'Describe the configuration of a broker',
      needs: 'DESCRIBE_CONFIGS CLUSTER',
      response: configs,
    }),
    ({ params }) => readConfigs(admin, { broker: brokerId(params.broker) }),
  );
  app.patch<{ Params: { broker: string }; Body: ConfigChanges }>(
    '/brokers/:broker/configs',
    describe({
      summary: 'Alter the dynamic configuration of a broker, or with the ID "default" that of all brokers',
      conditions: 'overrides',
      needs: 'ALTER_CONFIGS CLUSTER',
      body: ConfigChanges,
      response: configs,
    }),
    (request) =>
      alterConfigs(admin, request, { resource: { broker: brokerId(request.params.broker) }, configs: request.body }),
  );
  app.post<{ Params: { broker: string }; Body: ConfigChanges }>(
    '/brokers/:broker/configs/preview',
    describe({
      summary: "Validate a change of a broker's configuration, and estimate the records that it can delete",
      needs: 'ALTER_CONFIGS CLUSTER',
      audit: 'never',
      body: ConfigChanges,
      response: ConfigPreview,
    }),
    (request) => {
      const resource = { broker: brokerId(request.params.broker) };
      return previewConfigs(kafka, { resource, configs: request.body }, viewerOf(request));
    },
  );
}

function brokerId(text: string): number | null {
  if (text === 'default') return null;
  if (/^\d+$/.test(text)) return Number(text);
  throw new KafkaError('INVALID_REQUEST', `Invalid broker ID "${text}": expected a number or "default"`);
}

/** Merges the events of all brokers into one timeline, restricted to what the viewer is authorized to see. */
async function readEvents(
  { state, brokerEvents }: AdminContext,
  query: EventQuery,
  viewer: Viewer,
): Promise<EventPage> {
  // The local history is available even if no broker responds.
  const [history, collected] = await Promise.all([state.history(), brokerEvents.read()]);
  const byId = new Map([...collected, ...history.events].map((event) => [event.id, event]));
  const { from = 0, to = Infinity, kind, text = '', limit } = query;
  const wanted = text.toLowerCase();
  const matches = (event: ClusterEvent): boolean => {
    if (event.time < from || event.time > to || (kind !== undefined && event.kind !== kind)) return false;
    const words = `${event.title} ${event.reason ?? ''} ${event.details.join(' ')}`;
    return words.toLowerCase().includes(wanted);
  };
  // Remove what the viewer may not see before applying the text search. Otherwise the viewer could discover hidden text
  // by searching for it one letter at a time.
  const shown = [...byId.values()].flatMap((event) => viewer.redact(event) ?? []);
  const found = shown.filter(matches).toSorted((a, b) => b.time - a.time);
  return { events: found.slice(0, limit), more: Math.max(0, found.length - limit), since: history.since };
}

/** Builds the view of the metadata quorum: its leader and the replication lag of each member. */
async function readQuorum(admin: Admin): Promise<QuorumView> {
  const { leaderId, leaderEpoch, highWatermark, voters, observers, diagnostics } = await admin.describeMetadataQuorum();
  const end = voters.find(({ nodeId }) => nodeId === leaderId)?.logEndOffset ?? highWatermark;
  const viewOf = (member: Member, role: QuorumMember['role']): QuorumMember => ({
    nodeId: member.nodeId,
    role: member.nodeId === leaderId ? 'leader' : role,
    endOffset: member.logEndOffset,
    lag: member.logEndOffset < 0 ? undefined : Math.max(0, end - member.logEndOffset),
    lastFetch: member.lastFetchAt?.getTime(),
    lastCaughtUp: member.lastCaughtUpAt?.getTime(),
  });
  const members = [...voters.map((one) => viewOf(one, 'voter')), ...observers.map((one) => viewOf(one, 'observer'))];
  return {
    leaderId,
    epoch: leaderEpoch,
    highWatermark,
    members: members.toSorted((a, b) => a.nodeId - b.nodeId),
    rejectedVotes: parseRejectedVotes(diagnostics ?? null).toSorted((a, b) => b.time - a.time),
  };
}
