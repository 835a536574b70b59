/**
 * The broker's side of the console's worker. It forwards each authenticated request as HTTP over a message port, and
 * gives the worker access to the broker's state. It parses neither request bodies nor responses.
 */
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { MessageChannel } from 'node:worker_threads';
import { must, PerClientLog, type Logger, type Millis, type Uuid, type World } from '@tidelog/base';
import { BoundedWorker, WorkerError, workerFile } from '@tidelog/base/worker';
import type { AclImage } from '@tidelog/metadata';
import type { ConnectionSecurity } from '@tidelog/net';
import type { RemoteLog } from '@tidelog/operations';
import {
  type Authenticator,
  type Caller,
  canonicalHost,
  type AuthorizerSettings,
  type ClientQuotas,
} from '@tidelog/security';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { sendProblem } from '../admin/replies.ts';
import type { SchemaRegistryOptions } from '../decoders/schema-registry.ts';
import type { EventHistory } from '../events/event-history.ts';
import {
  consoleClientId as clientId,
  type BrokerFunctions,
  type BuiltInRegistry,
  type GeneratorId,
  type WorkerFunctions,
  type WorkerSettings,
} from './messages.ts';
import { PortStream } from './port-stream.ts';
import { bufferOf, relaySocket } from './socket-relay.ts';

export interface BackendOptions {
  readonly world: World;
  readonly logger: Logger;
  /** Undefined if authorization is disabled. */
  readonly authorizer: AuthorizerSettings | undefined;
  /** Returns the current ACLs, as the same object until they change. */
  readonly acls: () => Iterable<readonly [Uuid, AclImage]>;
  readonly quotas: ClientQuotas;
  /** Recent cluster events. */
  readonly history: EventHistory;
  /** Returns the IDs of the brokers that are being drained or have been drained. */
  readonly drained: () => ReadonlySet<number>;
  /** Returns the tiered part of each partition of a topic that has one. */
  readonly remoteLogsOf: (topicId: Uuid) => ReadonlyMap<number, RemoteLog>;
  /** Returns the SASL users that the node's configuration defines. */
  readonly configuredUsers: () => string[];
  /** The TLS and SASL settings for connecting to the broker. */
  readonly security: ConnectionSecurity;
  /** admin.max.memory.bytes */
  readonly maxMemoryBytes: () => number;
  /** An external schema registry, which takes precedence over the built-in one. */
  readonly schemaRegistry?: SchemaRegistryOptions | undefined;
  readonly builtInRegistry?: BuiltInRegistry | undefined;
  /** The interval between chart samples while the console is not in use, in milliseconds. 0 disables them. */
  readonly idleIntervalMs?: number | undefined;
}

type AnyGenerator = Iterator<unknown, void, Buffer> | AsyncIterator<unknown, void, Buffer>;

const maxStallMs: Millis = 15_000;
const pageLength = 250;
/** The worker abandons a SASL exchange if its connection closes, so the oldest generators are evicted. */
const maxGenerators = 1000;

export class BackendProxy {
  readonly #options: BackendOptions;
  readonly #authenticator: Authenticator;
  readonly #worker: BoundedWorker<WorkerFunctions>;
  readonly #inFlight = new Map<number, { readonly caller: Caller; readonly authorization: string | undefined }>();
  readonly #failures: PerClientLog;
  #nextId = 0;
  #acls: { readonly all: unknown; readonly version: number } = { all: undefined, version: 0 };

  constructor(options: BackendOptions, authenticator: Authenticator, bootstrap: string) {
    const { logger, maxMemoryBytes, authorizer, schemaRegistry, idleIntervalMs, security } = options;
    const saslMechanism = security.sasl?.name;
    const hasBuiltInRegistry = options.builtInRegistry !== undefined;
    const data: WorkerSettings = {
      bootstrap,
      saslMechanism,
      authorizer,
      schemaRegistry,
      hasBuiltInRegistry,
      idleIntervalMs,
    };
    this.#options = options;
    this.#failures = new PerClientLog(options.world, logger);
    this.#authenticator = authenticator;
    this.#worker = new BoundedWorker({
      name: 'console worker',
      file: workerFile('console-worker', import.meta.filename),
      logger,
      maxMemoryBytes: maxMemoryBytes(),
      maxStallMs,
      data,
      serve: () => ({ ...this.#stateFunctions(), ...this.#requestFunctions() }) satisfies BrokerFunctions,
    });
  }

  /** Responds with status 503 if the worker fails before its response starts. A later failure aborts the response. */
  async forward(request: FastifyRequest, reply: FastifyReply, caller: Caller): Promise<FastifyReply> {
    const { method, url, socket } = request;
    const host = canonicalHost(socket.remoteAddress ?? '');
    try {
      const response = await this.#send(request, reply, caller);
      const { connection: _connection, 'transfer-encoding': _encoding, ...headers } = response.headers;
      return reply.code(must(response.statusCode)).headers(headers).send(response);
    } catch (error) {
      if (!(error instanceof WorkerError)) throw error;
      if (reply.raw.destroyed) return reply.hijack();
      // The worker cannot log this request, which may have caused the failure or may have been a write.
      const fields = { principal: caller.principal, host, method, url, reason: error.message };
      const client = `${caller.principal} ${host}`;
      this.#failures.write({
        level: 'warn',
        client,
        key: `${method} ${url}`,
        fields,
        message: 'admin API request aborted',
      });
      const detail = `The request failed because ${error.message}. A write may still have been applied`;
      return sendProblem(reply, { title: 'CONSOLE_UNAVAILABLE', status: 503, detail });
    }
  }

  close(): Promise<void> {
    return this.#worker.close();
  }

  #send(request: FastifyRequest, reply: FastifyReply, caller: Caller): Promise<IncomingMessage> {
    const { world, logger } = this.#options;
    // The body is forwarded whole, so omit the headers that describe its transfer.
    const { authorization, 'transfer-encoding': _encoding, expect: _expect, trailer: _, ...headers } = request.headers;
    const body = (request.body as Buffer | undefined) ?? Buffer.alloc(0);
    const { port1, port2 } = new MessageChannel();
    const stream = new PortStream(port1);
    const closed = new Promise((resolve) => stream.once('close', resolve));
    const id = this.#nextId++;
    this.#inFlight.set(id, { caller, authorization });
    this.#worker.setMaxMemoryBytes(this.#options.maxMemoryBytes());
    const served = this.#worker.call('serve', port2, {
      id,
      principal: caller.principal,
      remoteAddress: request.socket.remoteAddress ?? '',
      aclVersion: this.#aclVersion(),
      logLevel: logger.level,
      clockOffsetMs: world.clock.wall() - Date.now(),
    });
    const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
    const close = (): void => void stream.destroy();
    // If the worker fails, the port can close before the reason is known, so only `served` rejects the promise.
    void served
      .then(() => closed)
      .then(() => reject(new WorkerError('the console worker closed the connection')))
      .catch((error: unknown) => {
        reject(error);
        close();
      })
      .finally(() => this.#inFlight.delete(id));
    const options = { method: request.method, path: request.url, createConnection: () => stream };
    try {
      httpRequest({ ...options, headers: { ...headers, connection: 'close', 'content-length': body.length } }, resolve)
        .on('error', close)
        .end(body);
    } catch (error) {
      // Node.js does not send every request that it can receive. Throwing would leave `promise` without a handler.
      reject(error);
      close();
    }
    if (reply.raw.destroyed) close();
    reply.raw.once('close', close);
    return promise;
  }

  #aclVersion(): number {
    const all = this.#options.acls();
    if (all !== this.#acls.all) this.#acls = { all, version: this.#acls.version + 1 };
    return this.#acls.version;
  }

  #stateFunctions() {
    const { world, logger, security, history, acls, drained, remoteLogsOf } = this.#options;
    const generators = new Map<GeneratorId, AnyGenerator>();
    const register = (generator: AnyGenerator): GeneratorId => {
      if (generators.size === maxGenerators) generators.delete(must(generators.keys().next().value));
      generators.set(this.#nextId, generator);
      return this.#nextId++;
    };
    return {
      log: (level, fields, message) => logger[level](fields, message),
      connect: (port, address) => relaySocket(port, world.network, { ...address, tls: security.tls?.() }),
      authenticate: (server) => register(must(security.sasl).authenticate(server)),
      acls: () => register(pagesOf(acls())),
      events: () => register(pagesOf(history.events)),
      next: async (id, input = new Uint8Array()) => {
        const step = await must(generators.get(id)).next(bufferOf(input));
        if (step.done === true) generators.delete(id);
        return step;
      },
      historyStart: () => history.since,
      brokerChanges: () => ({ drained: drained(), changedAt: history.changedAt }),
      remoteLogsOf,
      configuredUsers: this.#options.configuredUsers,
      callRegistry: (url, context, body) => must(this.#options.builtInRegistry)(url, context, body),
    } satisfies Partial<BrokerFunctions>;
  }

  #requestFunctions() {
    const { quotas } = this.#options;
    return {
      recheck: (id) => ({ isValid: this.#inFlight.get(id)?.caller.isValid() === true, aclVersion: this.#aclVersion() }),
      startSession: (id) => {
        const caller = this.#inFlight.get(id)?.caller;
        return caller?.credential === 'password' ? this.#authenticator.startSession(caller) : undefined;
      },
      endSession: (id) => this.#authenticator.endSession(this.#inFlight.get(id)?.authorization),
      quotaDelayMs: (key, principal) => {
        if (!quotas.isSet(key)) return undefined;
        const client = { principal, clientId };
        const isBytes = key === 'producer_byte_rate' || key === 'consumer_byte_rate';
        return isBytes ? quotas.admissionDelayMs(key, client) : quotas.throttleMs(key, client);
      },
      chargeQuota: (key, principal, amount) => void quotas.charge(key, { principal, clientId }, amount),
      recordRequestTime: (principal, busyMs) => void quotas.recordRequestTime({ principal, clientId }, busyMs),
    } satisfies Partial<BrokerFunctions>;
  }
}

function* pagesOf<T>(items: Iterable<T>): Generator<T[], void, unknown> {
  let page: T[] = [];
  for (const item of items) {
    page.push(item);
    if (page.length < pageLength) continue;
    yield page;
    page = [];
  }
  yield page;
}
