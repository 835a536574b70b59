/**
 * Bounds the memory of HTTP responses that clients do not read. A connection may pipeline only a few requests, and the
 * unsent responses of a listener share a byte budget. Beyond the budget, the connections with the oldest responses are
 * closed. Rejecting new requests instead would let a client that never reads lock out all others.
 */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { RateLimitedLog, type Logger, type Metrics, type World } from '@tidelog/core';
import type { FastifyInstance } from 'fastify';

export interface UnreadResponsesOptions {
  readonly world: Pick<World, 'clock'>;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** http.max.unread.response.bytes */
  readonly maxBytes: number;
}

const maxPipelinedRequests = 4;

type ListenerName = 'http' | 'admin';

/** The unsent responses of all HTTP listeners of a node. Each listener has its own budget. */
export class UnreadResponses {
  readonly #log: RateLimitedLog;
  readonly #maxBytes: number;
  readonly #budgets = new Map<ListenerName, ResponseBudget>();

  constructor({ world, logger, metrics, maxBytes }: UnreadResponsesOptions) {
    this.#log = new RateLimitedLog(world, logger);
    this.#maxBytes = maxBytes;
    const help = 'Size of the HTTP responses that clients have not yet read completely, in bytes.';
    metrics.gaugeOf({ name: 'tidelog_http_unread_response_bytes', help, labels: ['listener'] }, () =>
      Array.from(this.#budgets, ([listener, { bytes }]) => [{ listener }, bytes] as const),
    );
  }

  /** Creates the budget of a listener. */
  budget(listener: ListenerName): ResponseBudget {
    const budget = new ResponseBudget(this.#maxBytes, ({ remoteAddress }, kind, reason) =>
      this.#log.write('warn', kind, { listener, remoteAddress }, `closed an HTTP connection: ${reason}`),
    );
    this.#budgets.set(listener, budget);
    return budget;
  }

  /**
   * Applies the limits to `app`. Call it before adding routes or hooks. The size of a streamed response is taken from
   * its Content-Length.
   */
  limit(app: FastifyInstance, listener: ListenerName): void {
    const budget = this.budget(listener);
    app.addHook('onRequest', (_request, reply, done) => {
      if (budget.admit(reply.raw)) done();
      else reply.hijack();
    });
    app.addHook('onSend', (_request, reply, payload, done) => {
      const isBuffered = typeof payload === 'string' || Buffer.isBuffer(payload);
      budget.charge(
        reply.raw,
        isBuffered ? Buffer.byteLength(payload) : Number(reply.getHeader('content-length') ?? 0),
      );
      done();
    });
  }
}

type OnClose = (socket: Socket, kind: 'pipelining' | 'unread', reason: string) => void;

/** The unsent responses of one HTTP listener. */
export class ResponseBudget {
  readonly #maxBytes: number;
  readonly #onClose: OnClose;
  /** The sizes of the responses in flight on each connection. Connections are ordered by their oldest response. */
  readonly #inFlight = new Map<Socket, Map<ServerResponse, number>>();
  readonly #tracked = new WeakSet<Socket>();
  #bytes = 0;

  constructor(maxBytes: number, onClose: OnClose) {
    this.#maxBytes = maxBytes;
    this.#onClose = onClose;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Call this for each request. Returns false if the connection is closed, in which case no handler must run. */
  admit(response: ServerResponse): boolean {
    const { socket } = response.req;
    const responses = this.#inFlight.get(socket) ?? new Map<ServerResponse, number>();
    if (responses.size >= maxPipelinedRequests) {
      this.#close(socket, 'pipelining', `the client pipelined more than ${maxPipelinedRequests} requests`);
    }
    // After the connection closes, the HTTP parser still delivers the requests that it has buffered.
    if (socket.destroyed) return false;
    this.#inFlight.set(socket, responses.set(response, 0));
    // Release on the socket's close event, because a pipelined response that has not started emits no event of its own
    // when the connection closes.
    if (!this.#tracked.has(socket)) this.#tracked.add(socket.once('close', () => this.#release(socket)));
    response.once('close', () => {
      if (this.#inFlight.get(socket) !== responses) return;
      this.#bytes -= responses.get(response) ?? 0;
      responses.delete(response);
      if (responses.size === 0) this.#inFlight.delete(socket);
    });
    return true;
  }

  /** Records the size of an admitted response, and closes other connections while the budget is exceeded. */
  charge(response: ServerResponse, bytes: number): void {
    const { socket } = response.req;
    const responses = this.#inFlight.get(socket);
    const counted = responses?.get(response);
    if (responses === undefined || counted === undefined) return;
    responses.set(response, bytes);
    this.#bytes += bytes - counted;
    for (const [other, sizes] of this.#inFlight) {
      if (this.#bytes <= this.#maxBytes) break;
      if (other === socket || ![...sizes.values()].some((size) => size > 0)) continue;
      this.#close(other, 'unread', `unread responses exceed http.max.unread.response.bytes (${this.#maxBytes})`);
    }
  }

  #close(...[socket, kind, reason]: Parameters<OnClose>): void {
    this.#onClose(socket, kind, reason);
    this.#release(socket);
    socket.destroy();
  }

  #release(socket: Socket): void {
    for (const bytes of this.#inFlight.get(socket)?.values() ?? []) this.#bytes -= bytes;
    this.#inFlight.delete(socket);
  }
}
