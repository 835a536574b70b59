/**
 * Serves the web console and the admin API on `admin.listeners`. Both access the cluster as an ordinary Kafka client,
 * so every broker's console shows the same data. The HTTP listener opens once the broker is serving. If the listener
 * cannot be opened, the broker logs the reason and keeps running.
 */
import type { Kafka } from '@tidelog/client';
import { addressText, isLoopback, silentLogger, type Logger, type World } from '@tidelog/core';
import type { ConnectionSecurity } from '@tidelog/net';
import type { RemoteLogLookup } from '@tidelog/operations';
import {
  httpsOptions,
  listen,
  listenFailure,
  type Authorizer,
  type ClientQuotas,
  type HttpListener,
  type UnreadResponses,
} from '@tidelog/security';
import type { FastifyInstance } from 'fastify';
import type { SchemaRegistryOptions } from '../decoders/schema-registry.ts';
import type { EventHistory } from '../events/event-history.ts';
import { Authenticator, type AuthenticationOptions } from './authenticator.ts';
import { problemOf, sendProblem } from './problems.ts';

export interface AdminOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly listener: HttpListener | undefined;
  readonly authentication: AuthenticationOptions;
  readonly authorizer: Authorizer;
  readonly quotas: ClientQuotas;
  /** The host names that requests may use besides `localhost` and IP addresses. */
  readonly allowedHosts: readonly string[];
  readonly unreadResponses: UnreadResponses;
  /** Recent cluster events. */
  readonly history: EventHistory;
  /** Returns the IDs of the brokers that are being drained or have been drained. */
  readonly drained: () => ReadonlySet<number>;
  readonly remoteLogOf: RemoteLogLookup;
  /** The TLS and SASL settings for connecting to the broker. */
  readonly security: ConnectionSecurity;
  /** The registry for decoding Avro, Protobuf and JSON Schema records. */
  readonly schemaRegistry?: SchemaRegistryOptions | undefined;
  /** The interval between chart samples while the console is not in use, in milliseconds. 0 disables them. */
  readonly idleIntervalMs?: number | undefined;
}

export interface AdminEndpoint {
  readonly port: number;
  close(): Promise<void>;
}

/**
 * Opens the endpoint, or returns undefined if it is disabled or cannot open. `bootstrap` is this broker's own address.
 */
export async function openAdmin(options: AdminOptions, bootstrap: string): Promise<AdminEndpoint | undefined> {
  const { listener, logger } = options;
  if (listener === undefined) return undefined;
  const { host, port } = listener;
  const authenticator = new Authenticator(options.world, options.authentication);
  if (!authenticator.isRequired && !isLoopback(host)) {
    const risk = `any client that can reach ${host || 'this machine'} could read and write all topics`;
    const fix = 'Set admin.token, or set admin.listeners to http://127.0.0.1:8090';
    logger.error({ host }, `console disabled: ${risk}. ${fix}`);
    return undefined;
  }
  if (authenticator.methods.includes('password') && listener.tls === undefined && !isLoopback(host)) {
    logger.warn({ host }, 'the console receives passwords unencrypted: use an https:// address in admin.listeners');
  }
  try {
    return await open(options, { listener, authenticator, bootstrap });
  } catch (error) {
    logger.warn(
      { err: error },
      `cannot start the console on ${addressText({ host, port })}: ${listenFailure(error, 'admin.listeners')}`,
    );
    return undefined;
  }
}

async function open(
  options: AdminOptions,
  { listener, authenticator, bootstrap }: { listener: HttpListener; authenticator: Authenticator; bootstrap: string },
): Promise<AdminEndpoint> {
  const { world, logger, quotas, allowedHosts, unreadResponses, security } = options;
  const [{ default: library }, { Kafka }, { addRoutes }, { addOpenApi }, { addPage }, access, { ClusterHealth }] =
    await Promise.all([
      import('fastify'),
      import('@tidelog/client'),
      import('./routes.ts'),
      import('./openapi.ts'),
      import('./page.ts'),
      import('./access-control.ts'),
      import('./cluster-health.ts'),
    ]);
  const { consoleClientId, enforceQuotas } = await import('./request-quotas.ts');
  const app = library.fastify({
    forceCloseConnections: true,
    ...httpsOptions(listener),
    bodyLimit: 2 * 1024 * 1024,
    // Allows long topic names and group IDs in paths.
    routerOptions: { maxParamLength: 1024 },
    // Reject unknown request fields instead of silently dropping them.
    ajv: { customOptions: { removeAdditional: false, allowUnionTypes: true } },
  });
  const client = { clientId: consoleClientId, timeoutMs: 10_000 };
  const kafka: Kafka = new Kafka({ ...client, brokers: bootstrap, world, security, logger: silentLogger });
  const health = new ClusterHealth({ bootstrap, world, security });
  app.removeContentTypeParser('text/plain');
  unreadResponses.limit(app, 'admin');
  addHeaders(app);
  app.setErrorHandler((error: Parameters<typeof problemOf>[0], _request, reply) => {
    return sendProblem(reply, problemOf(error, logger));
  });
  app.setNotFoundHandler(({ url }, reply) => {
    return sendProblem(reply, { title: 'NOT_FOUND', status: 404, detail: `No route matches ${url}` });
  });
  addPage(app);
  await app.register(
    async (api) => {
      const callerOf = access.protect(api, { world, logger, authenticator, allowedHosts });
      enforceQuotas(api, { world, kafka, quotas, callerOf });
      await addOpenApi(api);
      addRoutes(api, { ...options, kafka, callerOf, health });
      access.addSessionRoutes(api, authenticator, callerOf);
    },
    { prefix: '/api' },
  );
  const close = async (): Promise<void> => {
    await app.close();
    health.close();
    await kafka.close().catch(() => undefined);
  };
  try {
    return { port: await listen(app, listener), close };
  } catch (error) {
    await close();
    throw error;
  }
}

function addHeaders(app: FastifyInstance): void {
  app.addHook('onRequest', (_request, reply, done) => {
    reply.headers({
      'content-security-policy': "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'self'",
      'x-content-type-options': 'nosniff',
      'referrer-policy': 'no-referrer',
      'cross-origin-resource-policy': 'same-origin',
    });
    done();
  });
}
