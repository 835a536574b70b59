/** What is at which address under `/api`, by subject, and the hook that asks who may. */
import { KafkaError, type Kafka } from '@tidelog/client';
import { Drains, readDirectories, UnreadTimes, type Finding } from '@tidelog/operations';
import {
  ClusterView,
  ConfigChanges,
  ConfigView,
  DrainView,
  LogDirectory,
  QuorumView,
  TrafficView,
  type NewTopic,
} from '@tidelog/operations/views';
import type { FastifyInstance } from 'fastify';
import { Type } from 'typebox';
import { EventChoice, EventPage } from '../api/events.ts';
import type { EventHistory } from '../events/event-history.ts';
import { readCluster } from './cluster-view.ts';
import { readConfigs } from './configs.ts';
import { readEvents } from './events.ts';
import { GroupEvents } from './group-events.ts';
import { addGroupRoutes } from './group-routes.ts';
import { sendProblem } from './problems.ts';
import { readQuorum } from './quorum.ts';
import { addRecordRoutes } from './record-routes.ts';
import { describe, type AdminContext } from './route.ts';
import { addTopicRoutes } from './topic-routes.ts';
import { Traffic } from './traffic.ts';
import { Viewer, type AdminIdentity } from './viewer.ts';

export interface RoutesOptions {
  readonly kafka: Kafka;
  readonly identity: AdminIdentity;
  readonly history: EventHistory;
  readonly findings: () => readonly Finding[];
  readonly drained: () => ReadonlySet<number>;
  /** Between two looks at the traffic; a few seconds when not given. */
  readonly trafficIntervalMs?: number;
}

export function addRoutes(app: FastifyInstance, options: RoutesOptions): void {
  const { kafka, identity, history, findings, drained } = options;
  const times = new UnreadTimes(kafka.cluster);
  const traffic = new Traffic({ kafka, times }, options.trafficIntervalMs);
  const groupEvents = new GroupEvents(kafka);
  const viewerOf: AdminContext['viewerOf'] = ({ ip }) => new Viewer(identity, ip);
  const drains = new Drains(kafka);
  const context = { kafka, traffic, times, history, findings, drained, drains, groupEvents, viewerOf };
  app.addHook('onClose', async () => {
    traffic.close();
    await groupEvents.close();
  });
  // Answers are made of the types that their schemas have.
  app.setSerializerCompiler(() => (answer) => JSON.stringify(answer));
  app.addHook('onRoute', ({ method, url, config }) => {
    if (config?.needs === undefined) throw new Error(`${String(method)} ${url} does not say what it needs`);
  });
  app.addHook('preHandler', (request, reply, done) => {
    const { needs = 'nothing' } = request.routeOptions.config;
    const { topic, group } = request.params as { topic?: string; group?: string };
    const name = topic ?? group ?? (request.body as NewTopic | undefined)?.name;
    const rejection = needs === 'nothing' ? undefined : context.viewerOf(request).reject(needs, name);
    if (rejection === undefined) done();
    else sendProblem(reply, rejection);
  });
  addClusterRoutes(app, context);
  addTopicRoutes(app, context);
  addRecordRoutes(app, context);
  addGroupRoutes(app, context);
}

function addClusterRoutes(app: FastifyInstance, context: AdminContext): void {
  const { kafka, traffic, viewerOf } = context;
  const { admin } = kafka;
  app.get(
    '/cluster',
    describe({
      summary: 'Brokers, and whether all partitions are well',
      needs: 'DESCRIBE CLUSTER',
      gives: ClusterView,
    }),
    (request) => readCluster(kafka, context, viewerOf(request)),
  );
  app.get<{ Querystring: EventChoice }>(
    '/events',
    describe({ summary: 'What happened, and why', needs: 'nothing', query: EventChoice, gives: EventPage }),
    (request) => readEvents(context, request.query, viewerOf(request)),
  );
  app.get(
    '/traffic',
    describe({ summary: 'What was written while somebody looked', needs: 'nothing', gives: TrafficView }),
    (request) => traffic.read(viewerOf(request)),
  );
  app.get(
    '/quorum',
    describe({ summary: 'Who leads the metadata quorum', needs: 'DESCRIBE CLUSTER', gives: QuorumView }),
    () => readQuorum(admin),
  );
  const directories = Type.Array(LogDirectory);
  app.get(
    '/log-dirs',
    describe({ summary: 'The log directories of all brokers', needs: 'DESCRIBE CLUSTER', gives: directories }),
    () => readDirectories(admin),
  );
  app.get(
    '/drains',
    describe({
      summary: 'Brokers that are being emptied, and how far they are',
      needs: 'DESCRIBE CLUSTER',
      gives: Type.Array(DrainView),
    }),
    () => context.drains.read(context.drained()),
  );
  const configs = Type.Array(ConfigView);
  app.get<{ Params: { broker: string } }>(
    '/brokers/:broker/configs',
    describe({ summary: 'The settings of a broker', needs: 'DESCRIBE_CONFIGS CLUSTER', gives: configs }),
    ({ params }) => readConfigs(admin, { broker: brokerId(params.broker) }),
  );
  app.patch<{ Params: { broker: string }; Body: ConfigChanges }>(
    '/brokers/:broker/configs',
    describe({
      summary: 'Changes settings of a broker while it runs',
      needs: 'ALTER_CONFIGS CLUSTER',
      body: ConfigChanges,
      gives: configs,
    }),
    async ({ params, body }) => {
      const broker = brokerId(params.broker);
      await admin.alterConfig({ broker }, body);
      return await readConfigs(admin, { broker });
    },
  );
}

function brokerId(text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new KafkaError('INVALID_REQUEST', `"${text}" is no id of a broker, which is a number`);
}
