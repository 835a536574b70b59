/**
 * HTTP listeners with TLS: `https://host:port` in http.listeners and admin.listeners. The `ssl.*` keys are for them
 * too, and those that begin with `listener.name.http.` and `listener.name.admin.` come first.
 */
import type { Server, ServerOptions } from 'node:https';
import type { Socket } from 'node:net';
import { must } from '@tidelog/core';
import type { ListenerTls } from '@tidelog/net';
import type { FastifyInstance } from 'fastify';

export interface HttpListener {
  readonly host: string;
  readonly port: number;
  /** For https. */
  readonly tls?: ListenerTls | undefined;
}

/** Each takes a descriptor, which logs and Kafka's clients need; a scrape, a probe or an open console takes a few. */
const mostConnections = 500;
/** Until a request has come as a whole; its answer may go on for as long as somebody reads. */
const requestTimeoutMs = 30_000;

/** For `fastify(...)`. */
export function httpsOptions({ tls }: HttpListener): { readonly https?: ServerOptions } {
  return tls === undefined ? {} : { https: tls.options() };
}

/** Gives the port. Certificates that are replaced meanwhile count from the next connection on. */
export async function listen(app: FastifyInstance, { host, port, tls }: HttpListener): Promise<number> {
  if (tls !== undefined) renewCertificates(app.server as unknown as Server, tls);
  limitConnections(app.server);
  app.server.requestTimeout = requestTimeoutMs;
  await app.listen({ host: host === '' ? '0.0.0.0' : host, port });
  const address = app.server.address();
  return typeof address === 'object' && address !== null ? address.port : port;
}

function renewCertificates(server: Server, { options }: ListenerTls): void {
  let current = options();
  server.prependListener('connection', () => {
    const next = options();
    if (next !== current) server.setSecureContext(next);
    current = next;
  });
}

/**
 * A connection too many takes the place of the one that has been idle longest, or where none is idle of the one whose
 * last answer is oldest. Rejecting it would let silent connections lock out the liveness probe.
 */
function limitConnections(server: FastifyInstance['server']): void {
  // Longest idle first. By their addresses, since with TLS a request has another socket than its connection.
  const open = new Map<string, { readonly socket: Socket; requests: number }>();
  const keyOf = (socket: Socket): string => `${socket.localAddress} ${socket.remoteAddress} ${socket.remotePort}`;
  server.on('connection', (socket: Socket) => {
    if (open.size >= mostConnections) {
      const all = [...open];
      const [key, evicted] = must(all.find(([, one]) => one.requests === 0) ?? all[0]);
      open.delete(key);
      evicted.socket.destroy();
    }
    const key = keyOf(socket);
    open.set(key, { socket, requests: 0 });
    socket.once('close', () => {
      if (open.get(key)?.socket === socket) open.delete(key);
    });
  });
  server.prependListener('request', ({ socket }, response) => {
    const key = keyOf(socket);
    const connection = open.get(key);
    if (connection === undefined) return;
    connection.requests++;
    response.once('close', () => {
      connection.requests--;
      if (open.get(key) !== connection) return;
      open.delete(key);
      open.set(key, connection);
    });
  });
}
