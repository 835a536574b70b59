/**
 * Bounds the memory of HTTP responses that clients do not read. A connection may pipeline only a few requests, and the
 * unsent responses of a listener share a byte budget. Beyond the budget, the connections with the oldest responses are
 * closed. Rejecting new requests instead would let a client that never reads lock out all others.
 */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { RateLimitedLog, type Logger, type Metrics, type World } from '@tidelog/base';
import type { FastifyInstance } from 'fastify';

export interface UnreadResponsesOptions {
  readonly world: Pick<World, 'clock'>;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** http.max.unread.response.bytes */
  readonly maxBytes: number;
}

interface ResponseBudget {
  /** Call it when a request arrives. Returns false if the request must be dropped without running its handler. */
  readonly admit: (response: ServerResponse) => boolean;
  /** Call it before sending the body. */
  readonly onSend: (response: ServerResponse, bytes: number) => void;
}

const maxPipelinedRequests = 4;

/** The unsent responses of all HTTP listeners of a node. Each listener has its own budget. */
export class UnreadResponses {
  readonly #log: RateLimitedLog;
  readonly #maxBytes: number;
  readonly #bytes = new Map<string, number>();

  constructor({ world, logger, metrics, maxBytes }: UnreadResponsesOptions) {
    this.#log = new RateLimitedLog(world, logger);
    this.#maxBytes = maxBytes;
    const help = 'Size of the HTTP responses that clients have not yet read completely, in bytes.';
    metrics.gaugeOf({ name: 'tidelog_http_unread_response_bytes', help, labels: ['listener'] }, () =>
      Array.from(this.#bytes, ([listener, bytes]) => [{ listener }, bytes] as const),
    );
  }

  /**
   * Applies the limits to `app`. Call it before adding routes or hooks. The size of a streamed response is taken from
   * its Content-Length.
   */
  limit(app: FastifyInstance, listener: 'http' | 'admin'): void {
    const { admit, onSend } = this.budgetOf(listener);
    app.addHook('onRequest', (_request, reply, done) => void (admit(reply.raw) ? done() : reply.hijack()));
    app.addHook('onSend', (_request, reply, payload, done) => {
      const isBuffered = typeof payload === 'string' || Buffer.isBuffer(payload);
      onSend(reply.raw, isBuffered ? Buffer.byteLength(payload) : Number(reply.getHeader('content-length') ?? 0));
      done();
    });
  }

  /** Creates the budget of one listener. */
  budgetOf(listener: string): ResponseBudget {
    // The sizes of the responses in flight on each connection. Connections are ordered by their oldest response.
    const inFlight = new Map<Socket, Map<ServerResponse, number>>();
    const tracked = new WeakSet<Socket>();
    const add = (bytes: number): void => void this.#bytes.set(listener, (this.#bytes.get(listener) ?? 0) + bytes);
    const release = (socket: Socket): void => {
      for (const bytes of inFlight.get(socket)?.values() ?? []) add(-bytes);
      inFlight.delete(socket);
    };
    const close = (socket: Socket, kind: string, reason: string): void => {
      this.#log.write(
        'warn',
        kind,
        { listener, remoteAddress: socket.remoteAddress },
        `closed an HTTP connection: ${reason}`,
      );
      release(socket);
      socket.destroy();
    };
    const admit = (response: ServerResponse): boolean => {
      const { socket } = response.req;
      const responses = inFlight.get(socket) ?? new Map<ServerResponse, number>();
      if (responses.size >= maxPipelinedRequests) {
        close(socket, 'pipelining', `the client pipelined more than ${maxPipelinedRequests} requests`);
      }
      // After the connection closes, the HTTP parser still delivers the requests that it has buffered.
      if (socket.destroyed) return false;
      inFlight.set(socket, responses.set(response, 0));
      // Release on the socket's close event, because a pipelined response that has not started emits no event of its
      // own when the connection closes.
      if (!tracked.has(socket)) tracked.add(socket.once('close', () => release(socket)));
      response.once('close', () => {
        if (inFlight.get(socket) !== responses) return;
        add(-(responses.get(response) ?? 0));
        responses.delete(response);
        if (responses.size === 0) inFlight.delete(socket);
      });
      return true;
    };
    const onSend = (response: ServerResponse, bytes: number): void => {
      const { socket } = response.req;
      const responses = inFlight.get(socket);
      const counted = responses?.get(response);
      if (responses === undefined || counted === undefined) return;
      responses.set(response, bytes);
      add(bytes - counted);
      for (const [other, sizes] of inFlight) {
        if ((this.#bytes.get(listener) ?? 0) <= this.#maxBytes) break;
        if (other === socket || ![...sizes.values()].some((size) => size > 0)) continue;
        close(other, 'unread', `unread responses exceed http.max.unread.response.bytes (${this.#maxBytes})`);
      }
    };
    add(0);
    return { admit, onSend };
  }
}
