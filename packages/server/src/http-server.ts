/**
 * A minimal HTTP server for GET routes, built on `node:http`. Every node serves its metrics and health checks with it,
 * and loading Fastify for three routes would slow down startup and add 5 MiB of memory.
 */
import { once } from 'node:events';
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { RateLimitedLog, type Logger, type World } from '@tidelog/core';
import { listen, type HttpListener, type UnreadResponses } from '@tidelog/security';

export interface HttpResponse {
  readonly status: number;
  readonly headers: OutgoingHttpHeaders;
  readonly body: readonly Buffer[];
}

export type Route = (request: IncomingMessage) => HttpResponse | Promise<HttpResponse>;

export interface HttpServerOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly listener: HttpListener;
  readonly unreadResponses: UnreadResponses;
}

export interface HttpServer {
  readonly port: number;
  /** Stops listening and closes all connections. */
  close(): Promise<void>;
}

/** Longer than the usual scrape intervals and the 60-second idle timeout of load balancers. */
const keepAliveTimeoutMs = 72_000;

export function jsonResponse(status: number, value: object): HttpResponse {
  const headers = { 'content-type': 'application/json; charset=utf-8' };
  return { status, headers, body: [Buffer.from(JSON.stringify(value))] };
}

/** Serves GET and HEAD requests for the paths in `routes`. Rejects if the listener cannot be bound. */
export async function serveRoutes(options: HttpServerOptions, routes: ReadonlyMap<string, Route>): Promise<HttpServer> {
  const { world, logger, listener, unreadResponses } = options;
  const budget = unreadResponses.budget('http');
  const log = new RateLimitedLog(world, logger);
  const route = async (request: IncomingMessage): Promise<HttpResponse> => {
    const [path = ''] = (request.url ?? '').split('?');
    const handler = request.method === 'GET' || request.method === 'HEAD' ? routes.get(path) : undefined;
    if (handler === undefined) return jsonResponse(404, { error: `Use GET with ${[...routes.keys()].join(', ')}` });
    try {
      return await handler(request);
    } catch (error) {
      log.write('error', path, { err: error, path }, 'failed to serve an HTTP request');
      return jsonResponse(500, { error: "Internal error: see the node's log" });
    }
  };
  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    if (!budget.admit(response)) return;
    const { status, headers, body } = await route(request);
    const length = body.reduce((sum, chunk) => sum + chunk.length, 0);
    budget.charge(response, length);
    response.writeHead(status, { ...headers, 'content-length': length });
    for (const chunk of body) response.write(chunk);
    response.end();
  };
  const server =
    listener.tls === undefined
      ? process.getBuiltinModule('node:http').createServer()
      : process.getBuiltinModule('node:https').createServer(listener.tls.options());
  server.keepAliveTimeout = keepAliveTimeoutMs;
  server.on('request', (request: IncomingMessage, response: ServerResponse) => void respond(request, response));
  const closing = new AbortController();
  const killSignal = AbortSignal.any([closing.signal, ...(listener.killSignal ? [listener.killSignal] : [])]);
  const closed = new Promise((resolve) => server.once('close', resolve));
  const port = await listen(
    { server, listen: (address) => once(server.listen(address), 'listening') },
    { ...listener, killSignal },
  );
  const close = async (): Promise<void> => {
    closing.abort();
    await closed;
  };
  return { port, close };
}
