/**
 * The console and the admin API behind it, on listeners of their own (`admin.listeners`). Both are a client of the
 * cluster like any other, so every broker shows the same. Opened once the broker serves; what is missing or taken then
 * is told in the log and stops no broker.
 */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { Kafka } from '@tidelog/client';
import { isLoopback, silentLogger, type Logger, type World } from '@tidelog/core';
import type { ConnectionSecurity } from '@tidelog/net';
import type { Finding } from '@tidelog/operations';
import { httpsOptions, listen, type HttpListener } from '@tidelog/security';
import type { FastifyInstance } from 'fastify';
import type { EventHistory } from '../events/event-history.ts';
import { rejectionOf } from './core/guard.ts';
import { problemOf, sendProblem } from './problems.ts';
import type { AdminIdentity } from './viewer.ts';

export interface AdminOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly listener: HttpListener | undefined;
  /** admin.token */
  readonly token: string | undefined;
  /** Who the authorizer takes those for that use the API. */
  readonly identity: AdminIdentity;
  /** What happened in the cluster. */
  readonly history: EventHistory;
  readonly findings: () => readonly Finding[];
  /** Brokers that are to hold nothing. */
  readonly drained: () => ReadonlySet<number>;
  /** How to reach the broker. */
  readonly security: ConnectionSecurity;
}

export interface AdminEndpoint {
  readonly port: number;
  close(): Promise<void>;
}

/** `bootstrap`: where this broker can be reached by itself. */
export async function openAdmin(options: AdminOptions, bootstrap: string): Promise<AdminEndpoint | undefined> {
  const { listener, logger, token } = options;
  if (listener === undefined) return undefined;
  const { host, port } = listener;
  if (token === undefined && !isLoopback(host)) {
    const todo = 'set admin.token, or admin.listeners to http://127.0.0.1:8090';
    logger.error(
      { host },
      `no console: whoever reaches ${host || 'this machine'} could write and read all topics: ${todo}`,
    );
    return undefined;
  }
  try {
    return await open(options, listener, bootstrap);
  } catch (error) {
    logger.warn({ err: error }, `no console on ${host}:${port}: is the port taken? Set admin.listeners to another one`);
    return undefined;
  }
}

async function open(
  { world, logger, token, identity, history, findings, drained, security }: AdminOptions,
  listener: HttpListener,
  bootstrap: string,
): Promise<AdminEndpoint> {
  const [{ default: library }, { Kafka }, { addRoutes }, { addOpenApi }, { addPage }] = await Promise.all([
    import('fastify'),
    import('@tidelog/client'),
    import('./routes.ts'),
    import('./openapi.ts'),
    import('./page.ts'),
  ]);
  const app = library.fastify({
    forceCloseConnections: true,
    ...httpsOptions(listener),
    bodyLimit: 2 * 1024 * 1024,
    // As long as the longest names of topics and groups that anybody has.
    routerOptions: { maxParamLength: 1024 },
    // What a request has and the API does not know is a mistake to be told, not to be left out.
    ajv: { customOptions: { removeAdditional: false, allowUnionTypes: true } },
  });
  const client = { clientId: 'tidelog-console', timeoutMs: 10_000 };
  const kafka: Kafka = new Kafka({ ...client, brokers: bootstrap, world, security, logger: silentLogger });
  app.removeContentTypeParser('text/plain');
  addHeaders(app);
  app.setErrorHandler((error: Parameters<typeof problemOf>[0], _request, reply) => {
    return sendProblem(reply, problemOf(error, logger));
  });
  app.setNotFoundHandler(({ url }, reply) => {
    return sendProblem(reply, { title: 'NOT_FOUND', status: 404, detail: `There is nothing at ${url}` });
  });
  addPage(app);
  await app.register(
    async (api) => {
      protect(api, token);
      await addOpenApi(api);
      addRoutes(api, { kafka, identity, history, findings, drained });
    },
    { prefix: '/api' },
  );
  const close = async (): Promise<void> => {
    await app.close();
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

/** All routes of `api`: the address as it was sent says nothing, since one route can be written in many ways. */
function protect(api: FastifyInstance, token: string | undefined): void {
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
  const expected = token === undefined ? undefined : digest(token);
  const isToken = expected && ((text: string): boolean => timingSafeEqual(digest(text), expected));
  api.addHook('onRequest', (request, reply, done) => {
    const { host, origin, authorization, 'sec-fetch-site': site } = request.headers;
    const facts = { host, origin, site: site?.toString(), token: /^Bearer (.+)$/.exec(authorization ?? '')?.[1] };
    const rejection = rejectionOf(facts, isToken);
    if (rejection === undefined) return done();
    sendProblem(reply, rejection);
  });
}
