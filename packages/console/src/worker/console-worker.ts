/** The entry point of the console's worker thread, which runs all routes of the admin API. */
import { Kafka } from '@tidelog/client';
import { isolateAllLookups, must, silentLogger } from '@tidelog/base';
import { serveParent, type Remote } from '@tidelog/base/worker';
import library, { type FastifyInstance, type FastifyRequest } from 'fastify';
import { logWrites } from '../admin/audit-log.ts';
import { ClusterHealth } from '../admin/cluster-health.ts';
import { addOpenApi } from '../admin/openapi.ts';
import { problemOf } from '../admin/problems.ts';
import { addNotFoundHandler, maxBodyBytes, sendProblem } from '../admin/replies.ts';
import { enforceQuotas } from '../admin/request-quotas.ts';
import { addRoutes } from '../admin/routes.ts';
import { addSessionRoutes } from '../admin/session-routes.ts';
import { BrokerLink } from './broker-link.ts';
import {
  consoleClientId,
  type BrokerFunctions,
  type BuiltInRegistry,
  type ForwardedRequest,
  type WorkerFunctions,
  type WorkerSettings,
} from './messages.ts';
import { PortStream } from './port-stream.ts';

// Requests to the schema registry use the broker's thread pool for their lookups.
isolateAllLookups();

/** The request that each connection carries. */
const forwarded = new WeakMap<object, ForwardedRequest>();
const forwardedOf = ({ socket }: FastifyRequest): ForwardedRequest => must(forwarded.get(socket));

async function createApp(
  broker: Remote<BrokerFunctions>,
  link: BrokerLink,
  settings: WorkerSettings,
): Promise<FastifyInstance> {
  const { world, logger, security, authorizer, state } = link;
  const { bootstrap, schemaRegistry, idleIntervalMs } = settings;
  const callRegistry: BuiltInRegistry = (url, context, body) => broker.call('callRegistry', url, context, body);
  const builtInRegistry = settings.hasBuiltInRegistry ? callRegistry : undefined;
  const app = library.fastify({
    bodyLimit: maxBodyBytes,
    // Allows long topic names and group IDs in paths.
    routerOptions: { maxParamLength: 1024 },
    // Reject unknown request fields instead of silently dropping them.
    ajv: { customOptions: { removeAdditional: false, allowUnionTypes: true } },
  });
  const client = { clientId: consoleClientId, timeoutMs: 10_000 };
  const kafka: Kafka = new Kafka({ ...client, brokers: bootstrap, world, security, logger: silentLogger });
  const health = new ClusterHealth({ bootstrap, world, security });
  const callerOf = (request: FastifyRequest) => {
    const { id, principal } = forwardedOf(request);
    return { principal, recheck: () => link.recheck(id) };
  };
  app.removeContentTypeParser('text/plain');
  app.setErrorHandler((error: Parameters<typeof problemOf>[0], _request, reply) => {
    return sendProblem(reply, problemOf(error, logger));
  });
  addNotFoundHandler(app);
  await app.register(
    async (api) => {
      logWrites(api, { logger, sourceOf: forwardedOf });
      enforceQuotas(api, { world, kafka, broker, callerOf });
      await addOpenApi(api);
      addRoutes(api, { kafka, authorizer, callerOf, state, health, schemaRegistry, builtInRegistry, idleIntervalMs });
      addSessionRoutes(api, broker, forwardedOf);
    },
    { prefix: '/api' },
  );
  await app.ready();
  return app;
}

serveParent<BrokerFunctions>((broker, data): WorkerFunctions => {
  const settings = data as WorkerSettings;
  const link = new BrokerLink(broker, settings);
  const created = createApp(broker, link, settings);
  return {
    serve: async (port, request) => {
      const [{ server }] = await Promise.all([created, link.onRequest(request)]);
      const socket = Object.assign(new PortStream(port), { remoteAddress: request.remoteAddress });
      forwarded.set(socket, request);
      server.emit('connection', socket);
      await new Promise((resolve) => socket.once('close', resolve));
    },
  };
});
