/**
 * Serves the web console and the admin API on `admin.listeners`. They access the cluster as an ordinary client, so
 * every broker's console shows the same data. The endpoint opens once the broker is serving. If it cannot open, the
 * broker logs the reason and keeps running.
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
  /** The principal that admin API requests are authorized as, and the authorizer to use. */
  readonly identity: AdminIdentity;
  /** Recent cluster events. */
  readonly history: EventHistory;
  readonly findings: () => readonly Finding[];
  /** Returns the IDs of the brokers that are being drained or have been drained. */
  readonly drained: () => ReadonlySet<number>;
  /** The TLS and SASL settings for connecting to the broker. */
  readonly security: ConnectionSecurity;
}

export interface AdminEndpoint {
  readonly port: number;
  close(): Promise<void>;
}

/**
 * Opens the endpoint, or returns undefined if it is disabled or cannot open. `bootstrap` is this broker's own address.
 */
export async function openAdmin(options: AdminOptions, bootstrap: string): Promise<AdminEndpoint | undefined> {
  const { listener, logger, token } = options;
  if (listener === undefined) return undefined;
  const { host, port } = listener;
  if (token === undefined && !isLoopback(host)) {
    const risk = `any client that can reach ${host || 'this machine'} could read and write all topics`;
    const fix = 'Set admin.token, or set admin.listeners to http://127.0.0.1:8090';
    logger.error({ host }, `console disabled: ${risk}. ${fix}`);
    return undefined;
  }
  try {
    return await open(options, listener, bootstrap);
  } catch (error) {
    logger.warn(
      { err: error },
      `cannot start the console on ${host}:${port}; if the port is in use, change admin.listeners`,
    );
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
    // Allows long topic names and group IDs in paths.
    routerOptions: { maxParamLength: 1024 },
    // Reject unknown request fields instead of silently dropping them.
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
    return sendProblem(reply, { title: 'NOT_FOUND', status: 404, detail: `No route matches ${url}` });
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

/**
 * Adds the origin and token checks to all routes of `api`. Matching URLs instead would be unsafe, because one route has
 * many encodings.
 */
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
