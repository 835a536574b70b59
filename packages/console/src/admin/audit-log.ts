/** Logs the write requests of the admin API. */
import { PerClientLog, type Logger, type World } from '@tidelog/core';
import { canonicalHost } from '@tidelog/security';
import type { FastifyInstance, FastifyRequest } from 'fastify';

export interface AuditOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly sourceOf: (request: FastifyRequest) => { readonly principal: string; readonly remoteAddress: string };
}

export function logWrites(api: FastifyInstance, { world, logger, sourceOf }: AuditOptions): void {
  const rejections = new PerClientLog(world, logger);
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
    const fields = {
      principal,
      host,
      method,
      url,
      ...(typeof name === 'string' && { topic: name }),
      ...change,
      status,
    };
    const message = 'admin API write';
    if (status < 400 || status >= 500) logger.info(fields, message);
    else rejections.write({ level: 'info', client: `${principal} ${host}`, key: `${method} ${url}`, fields, message });
    done();
  });
}
