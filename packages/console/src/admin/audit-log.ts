/** Logs the write requests of the admin API. */
import { logEvent, type Logger } from '@tidelog/base';
import { canonicalHost } from '@tidelog/security';
import type { FastifyInstance, FastifyRequest } from 'fastify';

export interface AuditOptions {
  readonly logger: Logger;
  readonly sourceOf: (request: FastifyRequest) => { readonly principal: string; readonly remoteAddress: string };
}

export function logWrites(api: FastifyInstance, { logger, sourceOf }: AuditOptions): void {
  // Use the onSend hook, because onResponse does not run if the client disconnects before its write request completes.
  api.addHook('onSend', (request, { statusCode: status }, _payload, done) => {
    const { method, url } = request;
    if (method === 'GET' || method === 'HEAD') return done();
    const { audit } = request.routeOptions.config;
    if (audit === 'never') return done();
    const { principal, remoteAddress } = sourceOf(request);
    const host = canonicalHost(remoteAddress);
    const { name } = (request.body ?? {}) as { readonly name?: unknown };
    const change = audit === 'body' && status < 400 && { change: request.body };
    logEvent(logger, {
      event: status < 400 ? 'admin-change' : 'admin-change-failed',
      message: `admin API ${method} ${url} by ${principal}${status < 400 ? '' : ' failed'}`,
      api: `${method} ${request.routeOptions.url}`,
      principal,
      host,
      method,
      url,
      ...(typeof name === 'string' && { topic: name }),
      ...change,
      status,
    });
    done();
  });
}
