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
    add(0);
    app.addHook('onRequest', ({ raw: { socket } }, reply, done) => {
      const responses = inFlight.get(socket) ?? new Map<ServerResponse, number>();
      if (responses.size >= maxPipelinedRequests) {
        close(socket, 'pipelining', `the client pipelined more than ${maxPipelinedRequests} requests`);
      }
      // After the connection closes, the HTTP parser still delivers the requests that it has buffered. Drop them
      // without running their handlers.
      if (socket.destroyed) {
        reply.hijack();
        return;
      }
      inFlight.set(socket, responses.set(reply.raw, 0));
      // Release on the socket's close event, because a pipelined response that has not started emits no event of its
      // own when the connection closes.
      if (!tracked.has(socket)) tracked.add(socket.once('close', () => release(socket)));
      reply.raw.once('close', () => {
        if (inFlight.get(socket) !== responses) return;
        add(-(responses.get(reply.raw) ?? 0));
        responses.delete(reply.raw);
        if (responses.size === 0) inFlight.delete(socket);
      });
      done();
    });
    app.addHook('onSend', ({ raw: { socket } }, reply, payload, done) => {
      const responses = inFlight.get(socket);
      const counted = responses?.get(reply.raw);
      if (responses === undefined || counted === undefined) return done();
      const isBuffered = typeof payload === 'string' || Buffer.isBuffer(payload);
      const bytes = isBuffered ? Buffer.byteLength(payload) : Number(reply.getHeader('content-length') ?? 0);
      responses.set(reply.raw, bytes);
      add(bytes - counted);
      for (const [other, sizes] of inFlight) {
        if ((this.#bytes.get(listener) ?? 0) <= this.#maxBytes) break;
        if (other === socket || ![...sizes.values()].some((size) => size > 0)) continue;
        close(other, 'unread', `unread responses exceed http.max.unread.response.bytes (${this.#maxBytes})`);
      }
      done();
    });
  }
}
