/**
 * Makes a change safe to repeat after a lost response. A request with the `Idempotency-Key` of a recent one that
 * succeeded gets the same response and changes nothing. The responses are only in this broker's memory, so it refuses
 * a retry whose first attempt went to another broker or preceded a restart.
 */
import { hash, randomUUID } from 'node:crypto';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { RequestError } from '../api/request-error.ts';
import { idempotencyHeader, instanceHeader, unknownOutcome } from '../core/conditions.ts';
import type { AdminContext } from './route.ts';

interface StoredResponse {
  readonly status: number;
  readonly payload: string;
}

const maxStoredCharacters = 8 * 1024 * 1024;
/** The memory of an entry besides its payload, in characters. */
const entryCharacters = 500;
const forgottenText =
  'The broker has restarted or changed since the first attempt, and cannot tell whether that was applied. ' +
  'Check the result before you submit the change again';

/** Call it after the authorization's hook, and before those that check conditions. */
export function deduplicateRequests(app: FastifyInstance, callerOf: AdminContext['callerOf']): void {
  const instance = randomUUID();
  const inFlight = new Map<string, Promise<void>>();
  const running = new WeakMap<FastifyRequest, { readonly key: string; readonly onEnd: () => void }>();
  /** Oldest first. */
  const responses = new Map<string, StoredResponse>();
  let characters = 0;
  const store = (key: string, response: StoredResponse): void => {
    responses.set(key, response);
    characters += entryCharacters + response.payload.length;
    for (const [oldest, { payload }] of responses) {
      if (characters <= maxStoredCharacters) return;
      responses.delete(oldest);
      characters -= entryCharacters + payload.length;
    }
  };
  app.addHook('onRequest', (_request, reply, done) => {
    void reply.header(instanceHeader, instance);
    done();
  });
  app.addHook('preHandler', async (request, reply) => {
    const { method, url, headers, body } = request;
    if (method === 'GET' || headers[idempotencyHeader] === undefined) return undefined;
    if ((headers[instanceHeader] ?? instance) !== instance) throw new RequestError(409, unknownOutcome, forgottenText);
    const key = hash(
      'sha256',
      JSON.stringify([callerOf(request).principal, headers[idempotencyHeader], method, url, body]),
    );
    while (inFlight.has(key)) await inFlight.get(key);
    const stored = responses.get(key);
    if (stored !== undefined) return await reply.code(stored.status).type('application/json').send(stored.payload);
    const { promise, resolve } = Promise.withResolvers<void>();
    inFlight.set(key, promise);
    running.set(request, { key, onEnd: resolve });
    return undefined;
  });
  // Unlike onResponse, this hook also runs if the client has disconnected.
  app.addHook('onSend', (request, { statusCode: status }, payload, done) => {
    const entry = running.get(request);
    if (entry === undefined) return done();
    running.delete(request);
    if (status < 400 && typeof payload === 'string') store(entry.key, { status, payload });
    inFlight.delete(entry.key);
    entry.onEnd();
    return done();
  });
}
