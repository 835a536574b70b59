/**
 * A node's HTTP endpoints: `/metrics` for Prometheus, `/healthz` (liveness) and `/readyz` (readiness).
 *
 * Loading Fastify takes 100 ms, so it is deferred until the node is ready. If startup is slow, the server opens anyway,
 * so that `/readyz` can report why.
 */
import { Readable } from 'node:stream';
import { addressText, isLoopback, PerClientLog, type Logger, type World } from '@tidelog/base';
import { abridged, redacted, type Finding } from '@tidelog/operations';
import {
  canonicalHost,
  checkOrigin,
  httpsOptions,
  isSameSecret,
  listen,
  listenFailure,
  type HttpListener,
  type UnreadResponses,
} from '@tidelog/security';
import type { FastifyInstance, FastifyRequest, onRequestHookHandler } from 'fastify';
import type { NodeConfig } from '../config/node-config.ts';
import { allowedHostsOf } from './allowed-hosts.ts';
import type { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { MetricsExporter } from '../metrics/metrics-exporter.ts';

interface HttpOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly listener: HttpListener;
  readonly metrics: MetricsRegistry;
  readonly config: NodeConfig;
  readonly unreadResponses: UnreadResponses;
  /** Returns the reason why the node is not ready, or undefined if it is ready. */
  readonly notReady: () => Promise<string | undefined>;
  /** Returns the findings of the health model. They never affect the status code of `/readyz`. */
  readonly findings: () => readonly Finding[];
}

interface HttpEndpoint {
  readonly port: number;
  close(): Promise<void>;
}

export interface DeferredHttpOptions extends Omit<HttpOptions, 'listener'> {
  /** Undefined if HTTP is disabled. */
  readonly listener: HttpListener | undefined;
}

/** If startup takes longer than this, the HTTP server opens without waiting for it. */
const maxDeferralMs = 1000;

/** Starts HTTP when `open` is called or after a delay. A failure, such as a port in use, is logged but not fatal. */
export function createDeferredHttp(options: DeferredHttpOptions): { open(): void; close(): Promise<void> } {
  const { world, logger, listener } = options;
  if (listener === undefined) return { open: () => undefined, close: () => Promise.resolve() };
  const { host, port } = listener;
  let opened: Promise<HttpEndpoint | undefined> | undefined;
  const open = (): void => {
    timer.cancel();
    opened ??= startHttp({ ...options, listener }).catch((error: unknown) => {
      logger.error(
        { err: error },
        `cannot serve HTTP on ${addressText({ host, port })}: ${listenFailure(error, 'http.listeners')}`,
      );
      return undefined;
    });
  };
  const timer = world.timers.after(maxDeferralMs, open);
  const close = async (): Promise<void> => {
    timer.cancel();
    await (await opened)?.close();
  };
  return { open, close };
}

async function startHttp(options: HttpOptions): Promise<HttpEndpoint> {
  const { fastify } = (await import('fastify')).default;
  const { listener, metrics, world, logger, config } = options;
  const maxBytes = (): number => config.settings.current['prometheus.max.scrape.bytes'];
  const app = fastify({ forceCloseConnections: true, ...httpsOptions(listener) });
  options.unreadResponses.limit(app, 'http');
  addRoutes(app, options, await MetricsExporter.open(metrics, world, { maxBytes, logger }));
  return { port: await listen(app, listener), close: () => app.close() };
}

const maxWarningsPerCause = 3;

function addRoutes(app: FastifyInstance, options: HttpOptions, exporter: MetricsExporter): void {
  const { notReady, findings } = options;
  app.get('/metrics', { onRequest: guardMetrics(options) }, async (request, reply) => {
    const chunks = await exporter.scrape({ withNames: maySeeNames(request, options) });
    const length = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    return reply
      .headers({ 'content-type': exporter.contentType, 'content-length': length })
      .send(Readable.from(chunks));
  });
  app.get('/healthz', () => ({ status: 'ok' }));
  app.get('/readyz', async (request, reply) => {
    const reason = await notReady();
    const all = abridged(findings(), maxWarningsPerCause).filter(({ severity }) => severity !== 'info');
    // Findings can name topics and groups.
    const found = maySeeNames(request, options) ? all : all.map(redacted);
    const warnings = found.length > 0 && { warnings: found.map(({ problem, remedy }) => `${problem} ${remedy}`) };
    if (reason === undefined) return reply.send({ status: 'ready', ...warnings });
    return reply.code(503).send({ status: 'not ready', reason, ...warnings });
  });
}

const tokenOf = ({ headers }: FastifyRequest): string | undefined =>
  /^Bearer +(\S.*)$/i.exec(headers.authorization ?? '')?.[1];

function hasToken(request: FastifyRequest, { settings }: NodeConfig): boolean {
  const tokens = [settings.current['http.metrics.token'], settings.current['http.metrics.names.token']];
  return tokens.some((token) => Boolean(token) && isSameSecret(tokenOf(request) ?? '', token ?? ''));
}

const requiresToken = ({ settings }: NodeConfig): boolean => settings.current['http.metrics.token'] !== null;

/** A website can reach a loopback listener by resolving its own name to that address (DNS rebinding). */
function hostRejection({ headers }: FastifyRequest, { config, listener }: HttpOptions): string | undefined {
  if (!isLoopback(listener.host)) return undefined;
  const request = { host: headers.host, origin: undefined, site: undefined };
  return checkOrigin(request, allowedHostsOf(config, listener))?.detail;
}

/** ACLs hide the names of topics and groups, so with an authorizer only a token reveals them. */
function maySeeNames(request: FastifyRequest, options: HttpOptions): boolean {
  const { config } = options;
  if (hostRejection(request, options) !== undefined) return false;
  return hasToken(request, config) || (config.authorizer === undefined && !requiresToken(config));
}

function guardMetrics(options: HttpOptions): onRequestHookHandler {
  const { world, logger, config } = options;
  const log = new PerClientLog(world, logger);
  return (request, reply, done) => {
    const rejection = hostRejection(request, options);
    if (rejection !== undefined) return void reply.code(403).send(rejection);
    if (!requiresToken(config) || hasToken(request, config)) return done();
    const host = canonicalHost(request.socket.remoteAddress ?? '');
    const reason = tokenOf(request) === undefined ? 'no token' : 'invalid token';
    const message = 'metrics request rejected: the client must send http.metrics.token';
    log.write({ level: 'warn', client: host, key: reason, fields: { host, reason }, message });
    reply.code(401).header('www-authenticate', 'Bearer realm="tidelog"');
    const text = 'Authentication required: send the value of http.metrics.token in the header "Authorization: Bearer"';
    const delayMs = config.settings.current['connection.failed.authentication.delay.ms'];
    world.timers.after(delayMs, () => void reply.send(text));
  };
}
