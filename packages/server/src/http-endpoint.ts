/**
 * A node's HTTP endpoints: `/metrics` for Prometheus, `/healthz` (liveness) and `/readyz` (readiness).
 *
 * Loading Fastify takes 100 ms, so it is deferred until the node is ready. If startup is slow, the server opens anyway,
 * so that `/readyz` can report why.
 */
import { Readable } from 'node:stream';
import type { Logger, World } from '@tidelog/core';
import type { Finding } from '@tidelog/operations';
import { httpsOptions, listen, type HttpListener } from '@tidelog/security';
import type { FastifyInstance } from 'fastify';
import type { MetricsRegistry } from './metrics/metrics-registry.ts';
import { MetricsExporter } from './metrics/metrics-exporter.ts';

export interface HttpOptions {
  readonly world: World;
  readonly listener: HttpListener;
  readonly metrics: MetricsRegistry;
  /** Returns the reason why the node is not ready, or undefined if it is ready. */
  readonly notReady: () => string | undefined;
  readonly findings: () => readonly Finding[];
}

export interface HttpEndpoint {
  readonly port: number;
  close(): Promise<void>;
}

export interface DeferredHttpOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly metrics: MetricsRegistry;
  /** Undefined if HTTP is disabled. */
  readonly listener: HttpListener | undefined;
  readonly notReady: () => string | undefined;
  readonly findings: () => readonly Finding[];
}

/** If startup takes longer than this, the HTTP server opens without waiting for it. */
const maxDeferralMs = 1000;

/** Starts HTTP when `open` is called or after a delay. A failure, such as a port in use, is logged but not fatal. */
export function createDeferredHttp(options: DeferredHttpOptions): { open(): void; close(): Promise<void> } {
  const { world, logger, metrics, listener, notReady, findings } = options;
  if (listener === undefined) return { open: () => undefined, close: () => Promise.resolve() };
  const { host, port } = listener;
  let opened: Promise<HttpEndpoint | undefined> | undefined;
  const open = (): void => {
    timer.cancel();
    opened ??= startHttp({ world, listener, metrics, notReady, findings }).catch((error: unknown) => {
      logger.error(
        { err: error },
        `cannot serve HTTP on ${host}:${port}: if the port is in use, set http.listeners to a different port`,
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

export async function startHttp(options: HttpOptions): Promise<HttpEndpoint> {
  const { fastify } = (await import('fastify')).default;
  const { listener, metrics, world } = options;
  const app = fastify({ forceCloseConnections: true, ...httpsOptions(listener) });
  addRoutes(app, options, await MetricsExporter.open(metrics, world));
  return { port: await listen(app, listener), close: () => app.close() };
}

function addRoutes(app: FastifyInstance, { notReady, findings }: HttpOptions, exporter: MetricsExporter): void {
  app.get('/metrics', async (_request, reply) => {
    const chunks = await exporter.scrape();
    return reply.header('content-type', exporter.contentType).send(Readable.from(chunks));
  });
  app.get('/healthz', () => ({ status: 'ok' }));
  app.get('/readyz', (_request, reply) => {
    const reason = notReady();
    const found = findings();
    const warnings = found.length > 0 && { warnings: found.map(({ problem, remedy }) => `${problem} ${remedy}`) };
    if (reason === undefined) return reply.send({ status: 'ready', ...warnings });
    return reply.code(503).send({ status: 'not ready', reason, ...warnings });
  });
}
