/**
 * Starts the HTTP listeners of `http.listeners`, `admin.listeners` and `schema.registry.listeners`, with TLS for
 * `https://` URLs. They use the `ssl.*` settings, which the prefixes `listener.name.http.`, `listener.name.admin.` and
 * `listener.name.registry.` override.
 */
import type { Server as HttpServer } from 'node:http';
import type { Server, ServerOptions } from 'node:https';
import type { Socket } from 'node:net';
import { addIpv6Loopback, bindHostOf, errorMessage, must } from '@tidelog/base';
import type { ListenerTls } from '@tidelog/net';

export interface HttpListener {
  readonly host: string;
  readonly port: number;
  /** The TLS settings of an HTTPS listener, or undefined for plain HTTP. */
  readonly tls?: ListenerTls | undefined;
  /** Aborting this signal closes the listener and its connections immediately. */
  readonly killSignal?: AbortSignal | undefined;
}

/** A Fastify instance, or a plain server with the same two members. */
interface HttpApp {
  readonly server: HttpServer;
  listen(address: { host: string; port: number }): Promise<unknown>;
}

/**
 * The maximum number of HTTP connections. The limit keeps file descriptors free for logs and Kafka clients. A scraper,
 * probe or console needs only a few connections.
 */
const maxConnections = 500;
/** The time limit for receiving a complete request. It does not limit how long a response can stream. */
const requestTimeoutMs = 30_000;

/** Returns the TLS options to pass to `fastify(...)`. */
export function httpsOptions({ tls }: HttpListener): { readonly https?: ServerOptions } {
  return tls === undefined ? {} : { https: tls.options() };
}

/** Starts listening and returns the bound port. Reloaded certificates apply to new connections. */
export async function listen(app: HttpApp, { host, port, tls, killSignal }: HttpListener): Promise<number> {
  killSignal?.throwIfAborted();
  if (tls !== undefined) renewCertificates(app.server as unknown as Server, tls);
  const destroyConnections = limitConnections(app.server);
  app.server.requestTimeout = requestTimeoutMs;
  await app.listen({ host: bindHostOf(host), port });
  if (host === 'localhost') await addIpv6Loopback(app.server, { noDelay: true, allowHalfOpen: tls === undefined });
  const address = app.server.address();
  const kill = (): void => {
    app.server.close();
    destroyConnections();
  };
  if (killSignal?.aborted) kill();
  else killSignal?.addEventListener('abort', kill, { once: true });
  return typeof address === 'object' && address !== null ? address.port : port;
}

/** Explains why an HTTP listener did not start, and how to fix it. `key` is the setting with the listener's address. */
export function listenFailure(error: unknown, key: string): string {
  if (error instanceof EvalError) {
    const why = 'the HTTP server generates code, which --disallow-code-generation-from-strings forbids';
    return `${why}. Remove that Node.js option, or set ${key} to an empty value`;
  }
  const text = errorMessage(error);
  const { code, syscall } = Object(error) as NodeJS.ErrnoException;
  if (code === 'EADDRINUSE') return `the port is in use. Set ${key} to a different port`;
  return syscall === 'listen' || syscall === 'getaddrinfo' ? `${text}. Check the address in ${key}` : text;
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
 * Limits the number of open connections. At the limit, a new connection evicts the connection that has been idle
 * longest. If none is idle, it evicts the connection whose last response is oldest. Rejecting new connections instead
 * would let idle connections lock out the liveness probe.
 *
 * Returns a function that destroys all open connections, including those that have not finished their TLS handshake.
 */
function limitConnections(server: HttpServer): () => void {
  // The open connections, longest idle first. They are keyed by address because, with TLS, a request and its connection
  // have different socket objects.
  const open = new Map<string, { readonly socket: Socket; requests: number }>();
  const keyOf = (socket: Socket): string => `${socket.localAddress} ${socket.remoteAddress} ${socket.remotePort}`;
  server.on('connection', (socket: Socket) => {
    if (open.size >= maxConnections) {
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
  return () => open.forEach(({ socket }) => socket.destroy());
}
