/**
 * Serves the schema registry on `schema.registry.listeners`. It uses `node:http` instead of Fastify, because the
 * registry does its own routing and the test kit ships without Fastify.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { addressText, errorMessage, isLoopback, PerClientLog, type Counter } from '@tidelog/base';
import type { RegistryResponse } from '@tidelog/registry';
import {
  Authenticator,
  canonicalHost,
  checkOrigin,
  listen,
  listenFailure,
  type AuthenticationFailure,
  type HttpEndpoint,
  type HttpListener,
} from '@tidelog/security';
import type { HealthMonitor } from '../health/health-monitor.ts';
import type { NodeParts } from '../node-parts.ts';
import type { RunningBroker } from '../roles/broker-role.ts';
import { accessOptionsOf, type ConsoleOptions } from '../roles/console.ts';
import { SchemaRegistryRole } from '../roles/schema-registry.ts';

const listenerName = 'schema.registry.listeners';
/** The size of all requests in progress, and one principal's share of it. */
const maxBufferedBytes = 64 * 1024 * 1024;
const maxPrincipalBytes = 16 * 1024 * 1024;
/** What a request takes besides its body. It outlives its connection, so the connection limit does not bound it. */
const requestOverheadBytes = 8 * 1024;
/** Excludes the types that a browser can send to another site without a CORS preflight. */
const acceptedContentType = /^application\/([\w.]+\+json|json|octet-stream)\s*(;|$)/i;

interface RegistryOptions extends ConsoleOptions {
  readonly endpoint: HttpEndpoint;
  readonly health: HealthMonitor;
}

/** Starts the registry. If its listener cannot be opened, the broker reports a health finding and keeps running. */
export async function startSchemaRegistry(
  parts: NodeParts,
  broker: RunningBroker,
  { endpoint, adminToken, unreadResponses, health }: RegistryOptions,
): Promise<SchemaRegistryRole> {
  const { logger, killSignal } = parts;
  const registry = new SchemaRegistryRole(parts, broker);
  const listener = { ...parts.security.http(endpoint, 'registry'), killSignal };
  const handler = new RequestHandler(parts, registry, { listener, adminToken });
  const budget = unreadResponses.budgetOf('registry');
  const serve = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { status, body } = await handler.handle(request);
    budget.onSend(response, Buffer.byteLength(body));
    response.statusCode = status;
    response.setHeader('content-type', 'application/vnd.schemaregistry.v1+json');
    response.setHeader('x-content-type-options', 'nosniff');
    // With a Basic challenge, a browser would store the password and attach it to every request.
    if (status === 401) response.setHeader('www-authenticate', 'Bearer realm="tidelog"');
    response.end(body);
  };
  const { tls } = listener;
  const server =
    tls === undefined ? createServer() : process.getBuiltinModule('node:https').createServer(tls.options());
  // Clients close idle connections sooner, so they do not send a request while the server is closing one.
  server.keepAliveTimeout = 72_000;
  server.on('request', (request, response) => void (budget.admit(response) && serve(request, response)));
  parts.onStop(() => server.close().closeAllConnections());
  try {
    await listen({ server, listen: (address) => once(server.listen(address), 'listening') }, listener);
    server.on('error', (err) => logger.warn({ err }, 'the schema registry cannot accept a connection'));
  } catch (error) {
    const reason = listenFailure(error, listenerName);
    const problem = `cannot serve the schema registry on ${addressText(listener)}: ${reason}`;
    logger.error({ err: error }, problem);
    health.onListenerFailed(`Broker ${parts.config.nodeId} ${problem}.`);
  }
  return registry;
}

class RequestHandler {
  readonly #registry: SchemaRegistryRole;
  readonly #listener: HttpListener;
  readonly #authenticator: Authenticator;
  readonly #allowedHosts: readonly string[];
  readonly #log: PerClientLog;
  readonly #responses: Counter;
  readonly #bytesByPrincipal = new Map<string, number>();
  #bufferedBytes = 0;

  constructor(
    parts: NodeParts,
    registry: SchemaRegistryRole,
    { listener, adminToken }: { readonly listener: HttpListener; readonly adminToken: string | undefined },
  ) {
    const { world, logger, metrics, config } = parts;
    const token = adminToken ?? config.settings.current['admin.token'] ?? undefined;
    const { authentication, allowedHosts } = accessOptionsOf(parts, listener, token);
    const isOpen = authentication.users === undefined;
    this.#registry = registry;
    this.#listener = listener;
    // The registry is as open as the Kafka listeners, so the admin token alone does not restrict it.
    this.#authenticator = new Authenticator(world, { ...authentication, ...(isOpen && { token: undefined }) });
    // DNS rebinding gives a website no credentials, so only an open registry must know its host names.
    this.#allowedHosts = isOpen ? allowedHosts : ['*'];
    this.#log = new PerClientLog(world, logger);
    const help = 'Responses of the schema registry.';
    this.#responses = metrics.counter({ name: 'tidelog_schema_registry_requests_total', help, labels: ['status'] });
    for (const status of ['200', '500', '503']) this.#responses.add(0, { status });
    const { host, tls } = listener;
    if (this.#authenticator.methods.includes('password') && tls === undefined && !isLoopback(host)) {
      logger.warn({ host }, `the schema registry receives passwords unencrypted: use https:// in ${listenerName}`);
    }
  }

  /** Never rejects. */
  async handle(request: IncomingMessage): Promise<RegistryResponse> {
    const host = canonicalHost(request.socket.remoteAddress ?? '');
    const response = await this.#respond(request, host).catch((err: unknown) => {
      this.#log.write({
        level: 'warn',
        client: host,
        key: 'failed',
        fields: { host, err },
        message: 'schema registry request failed',
      });
      // Either the client has disconnected, or the broker is shutting down.
      return failure(request.errored === null ? 503 : 400, errorMessage(err));
    });
    this.#responses.add(1, { status: String(response.status) });
    return response;
  }

  async #respond(request: IncomingMessage, remoteAddress: string): Promise<RegistryResponse> {
    const { method = '', url = '', headers } = request;
    const site = headers['sec-fetch-site']?.toString();
    const rejection = checkOrigin({ host: headers.host, origin: headers.origin, site }, this.#allowedHosts);
    if (rejection !== undefined) return failure(403, rejection.detail);
    const caller = await this.#authenticate(request);
    if (!('principal' in caller)) {
      const fields = { host: remoteAddress, ...caller };
      const message = 'schema registry request rejected';
      this.#log.write({ level: 'warn', client: remoteAddress, key: `${caller.kind} ${caller.user}`, fields, message });
      return caller.kind === 'overloaded'
        ? failure(503, 'Too many password checks are in progress. Retry later')
        : failure(401, 'Authentication failed: send a valid SASL user name and password, token or client certificate');
    }
    const maxBytes = await this.#registry.maxRequestBytes();
    const { principal } = caller;
    const chunks: Buffer[] = [];
    let bytes = 0;
    try {
      let overload = this.#charge(principal, requestOverheadBytes);
      if (overload !== undefined) return overload;
      for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
        chunks.push(chunk);
        bytes += chunk.length;
        overload = this.#charge(principal, chunk.length);
        if (bytes > maxBytes) return failure(413, `The request body exceeds the limit of ${maxBytes} bytes`);
        if (overload !== undefined) return overload;
      }
      const { 'content-type': type = 'application/json' } = headers;
      if (bytes > 0 && !acceptedContentType.test(type)) {
        return failure(415, `Unsupported Content-Type ${type}: expected application/vnd.schemaregistry.v1+json`);
      }
      const body = Buffer.concat(chunks.splice(0)).toString();
      return await this.#registry.handle({ method, url, body }, { principal, remoteAddress, listenerName });
    } finally {
      this.#charge(principal, -bytes - requestOverheadBytes);
      // Discards the rest of a rejected body, so that the client receives the response instead of a reset.
      request.resume();
    }
  }

  /** Adds to the size of the requests in progress. Returns a response if they now exceed a limit. */
  #charge(principal: string, bytes: number): RegistryResponse | undefined {
    const own = (this.#bytesByPrincipal.get(principal) ?? 0) + bytes;
    if (own > 0) this.#bytesByPrincipal.set(principal, own);
    else this.#bytesByPrincipal.delete(principal);
    this.#bufferedBytes += bytes;
    if (own > maxPrincipalBytes) return failure(429, `${principal} has too many requests in progress. Retry later`);
    if (this.#bufferedBytes <= maxBufferedBytes) return undefined;
    return failure(503, 'Too many requests are in progress. Retry later');
  }

  async #authenticate({ headers, socket }: IncomingMessage): Promise<{ principal: string } | AuthenticationFailure> {
    const { tls } = this.#listener;
    const usesCertificate = headers.authorization === undefined && (socket as TLSSocket).authorized;
    const certificate = usesCertificate ? (socket as TLSSocket).getPeerX509Certificate() : undefined;
    const principal = certificate && tls?.principalOf(certificate);
    return principal === undefined ? await this.#authenticator.authenticate(headers.authorization) : { principal };
  }
}

function failure(status: number, message: string): RegistryResponse {
  return { status, body: JSON.stringify({ error_code: status, message }) };
}
