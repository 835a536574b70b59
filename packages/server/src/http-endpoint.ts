/**
 * A node's HTTP endpoints: `/metrics` for Prometheus, `/healthz` (liveness) and `/readyz` (readiness).
 *
 * The server opens when the node is ready, so that loading its code does not delay startup. If startup is slow, the
 * server opens anyway, so that `/readyz` can report why.
 */
import type { IncomingMessage } from 'node:http';
import { addressText, PerClientLog } from '@tidelog/core';
import { abridged, redacted, type Finding } from '@tidelog/operations';
import { canonicalHost, isSameSecret, listenFailure, type HttpListener } from '@tidelog/security';
import {
  jsonResponse,
  serveRoutes,
  type HttpResponse,
  type HttpServer,
  type HttpServerOptions,
  type Route,
} from './http-server.ts';
import type { MetricsRegistry } from './metrics/metrics-registry.ts';
import { MetricsExporter } from './metrics/metrics-exporter.ts';

export interface HttpOptions extends HttpServerOptions {
  readonly metrics: MetricsRegistry;
  /** prometheus.max.scrape.bytes */
  readonly maxScrapeBytes: number;
  /** http.metrics.token */
  readonly metricsToken: string | undefined;
  /** connection.failed.authentication.delay.ms */
  readonly failedDelayMs: number;
  /** Returns the reason why the node is not ready, or undefined if it is ready. */
  readonly notReady: () => string | undefined;
  /** Returns the findings of the health model. They never affect the status code of `/readyz`. */
  readonly findings: () => readonly Finding[];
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
  let opened: Promise<HttpServer | undefined> | undefined;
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

async function startHttp(options: HttpOptions): Promise<HttpServer> {
  const routes = new Map<string, Route>([
    ['/metrics', await metricsRoute(options)],
    ['/healthz', () => jsonResponse(200, { status: 'ok' })],
    ['/readyz', (request) => readiness(request, options)],
  ]);
  return await serveRoutes(options, routes);
}

const maxWarningsPerCause = 3;

function readiness(request: IncomingMessage, options: HttpOptions): HttpResponse {
  const reason = options.notReady();
  const all = abridged(options.findings(), maxWarningsPerCause).filter(({ severity }) => severity !== 'info');
  // Findings can name topics and groups, which the metrics token protects.
  const found = hasMetricsToken(request, options) ? all : all.map(redacted);
  const warnings = found.length > 0 && { warnings: found.map(({ problem, remedy }) => `${problem} ${remedy}`) };
  if (reason === undefined) return jsonResponse(200, { status: 'ready', ...warnings });
  return jsonResponse(503, { status: 'not ready', reason, ...warnings });
}

async function metricsRoute(options: HttpOptions): Promise<Route> {
  const { metrics, world, logger, maxScrapeBytes: maxBytes } = options;
  const exporter = await MetricsExporter.open(metrics, world, { maxBytes, logger });
  const log = new PerClientLog(world, logger);
  return async (request) => {
    if (hasMetricsToken(request, options)) {
      return { status: 200, headers: { 'content-type': exporter.contentType }, body: await exporter.scrape() };
    }
    const host = canonicalHost(request.socket.remoteAddress ?? '');
    const reason = tokenOf(request) === undefined ? 'no token' : 'invalid token';
    const message = 'metrics request rejected: the client must send http.metrics.token';
    log.write({ level: 'warn', client: host, key: reason, fields: { host, reason }, message });
    await new Promise<void>((resolve) => void world.timers.after(options.failedDelayMs, resolve));
    return authenticationRequired;
  };
}

const authenticationRequired: HttpResponse = {
  status: 401,
  headers: { 'www-authenticate': 'Bearer realm="tidelog"', 'content-type': 'text/plain; charset=utf-8' },
  body: [
    Buffer.from('Authentication required: send the value of http.metrics.token in the header "Authorization: Bearer"'),
  ],
};

const tokenOf = ({ headers }: IncomingMessage): string | undefined =>
  /^Bearer +(\S.*)$/i.exec(headers.authorization ?? '')?.[1];

function hasMetricsToken(request: IncomingMessage, { metricsToken }: HttpOptions): boolean {
  return metricsToken === undefined || isSameSecret(tokenOf(request) ?? '', metricsToken);
}
