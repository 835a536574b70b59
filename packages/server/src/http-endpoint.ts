/**
 * The HTTP side of a node: `/metrics` for Prometheus, `/healthz` (the process lives and its loop turns) and `/readyz`
 * (it serves what its roles promise). Fastify takes 100 ms to load, which a starting broker has better use for: it
 * waits until the node is ready, but not long, for a node that does not become ready is the one that is asked why.
 */
import { Readable } from 'node:stream';
import type { Logger, World } from '@tidelog/core';
import type { Finding } from '@tidelog/operations';
import { httpsOptions, listen, type HttpListener } from '@tidelog/security';
import type { FastifyInstance } from 'fastify';
import type { MetricsRegistry } from './metrics/metrics-registry.ts';
import { Scrapes } from './metrics/scrapes.ts';

export interface HttpOptions {
  readonly world: World;
  readonly listener: HttpListener;
  readonly metrics: MetricsRegistry;
  /** Why the node is not ready, or undefined when it is. */
  readonly notReady: () => string | undefined;
  readonly findings: () => readonly Finding[];
}

export interface HttpEndpoint {
  readonly port: number;
  close(): Promise<void>;
}

export interface LateHttpOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly metrics: MetricsRegistry;
  /** Undefined: no HTTP at all. */
  readonly listener: HttpListener | undefined;
  readonly notReady: () => string | undefined;
  readonly findings: () => readonly Finding[];
}

/** How long a start may go on before somebody will ask how it does. */
const dueAfterMs = 1000;

/** HTTP as soon as the caller opens it, and by itself when that takes long. A port that is taken stops no broker. */
export function openHttpWhenDue(options: LateHttpOptions): { open(): void; close(): Promise<void> } {
  const { world, logger, metrics, listener, notReady, findings } = options;
  if (listener === undefined) return { open: () => undefined, close: () => Promise.resolve() };
  const { host, port } = listener;
  let opened: Promise<HttpEndpoint | undefined> | undefined;
  const open = (): void => {
    timer.cancel();
    opened ??= startHttp({ world, listener, metrics, notReady, findings }).catch((error: unknown) => {
      logger.error({ err: error }, `no HTTP on ${host}:${port}: is the port taken? Set http.listeners to another one`);
      return undefined;
    });
  };
  const timer = world.timers.after(dueAfterMs, open);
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
  addRoutes(app, options, await Scrapes.open(metrics, world));
  return { port: await listen(app, listener), close: () => app.close() };
}

function addRoutes(app: FastifyInstance, { notReady, findings }: HttpOptions, scrapes: Scrapes): void {
  app.get('/metrics', async (_request, reply) => {
    const scrape = await scrapes.read();
    reply.raw.once('finish', () => scrapes.release(scrape));
    return reply.header('content-type', Scrapes.contentType).send(Readable.from(scrape.pieces));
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
