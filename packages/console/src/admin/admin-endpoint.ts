/**
 * Serves the web console and the admin API on `admin.listeners`. Both access the cluster as an ordinary Kafka client,
 * so every broker's console shows the same data. The HTTP listener opens once the broker is serving. If the listener
 * cannot be opened, the broker logs the reason and keeps running.
 *
 * The broker's thread only accepts connections, serves the static files and authenticates requests. The routes of the
 * API run in a worker thread (../worker).
 */
import { addressText, isLoopback } from '@tidelog/base';
import {
  Authenticator,
  httpsOptions,
  listen,
  listenFailure,
  type AuthenticationOptions,
  type HttpListener,
  type UnreadResponses,
} from '@tidelog/security';
import type { FastifyError, FastifyInstance } from 'fastify';
import type { BackendOptions } from '../worker/backend-proxy.ts';
import { addNotFoundHandler, maxBodyBytes, problemOfHttpError, sendProblem } from './replies.ts';

export interface AdminOptions extends BackendOptions {
  readonly listener: HttpListener | undefined;
  readonly authentication: AuthenticationOptions;
  /** The host names that requests may use besides `localhost` and IP addresses. */
  readonly allowedHosts: readonly string[];
  readonly unreadResponses: UnreadResponses;
}

export interface AdminEndpoint {
  readonly port: number;
  close(): Promise<void>;
}

/**
 * Opens the endpoint, or returns undefined if it is disabled or cannot open. `bootstrap` is this broker's own address.
 */
export async function openAdmin(options: AdminOptions, bootstrap: string): Promise<AdminEndpoint | undefined> {
  const { listener, logger } = options;
  if (listener === undefined) return undefined;
  const { host, port } = listener;
  const authenticator = new Authenticator(options.world, options.authentication);
  if (!authenticator.isRequired && !isLoopback(host)) {
    const risk = `any client that can reach ${host || 'this machine'} could read and write all topics`;
    const fix = 'Set admin.token, or set admin.listeners to http://127.0.0.1:8090';
    logger.error({ host }, `console disabled: ${risk}. ${fix}`);
    return undefined;
  }
  if (authenticator.methods.includes('password') && listener.tls === undefined && !isLoopback(host)) {
    logger.warn({ host }, 'the console receives passwords unencrypted: use an https:// address in admin.listeners');
  }
  try {
    return await open(options, { listener, authenticator, bootstrap });
  } catch (error) {
    logger.warn(
      { err: error },
      `cannot start the console on ${addressText({ host, port })}: ${listenFailure(error, 'admin.listeners')}`,
    );
    return undefined;
  }
}

async function open(
  options: AdminOptions,
  { listener, authenticator, bootstrap }: { listener: HttpListener; authenticator: Authenticator; bootstrap: string },
): Promise<AdminEndpoint> {
  const { world, logger, allowedHosts, unreadResponses } = options;
  const [{ default: library }, { addPage }, { protect }, { BackendProxy }] = await Promise.all([
    import('fastify'),
    import('./page.ts'),
    import('./access-control.ts'),
    import('../worker/backend-proxy.ts'),
  ]);
  const app = library.fastify({ forceCloseConnections: true, ...httpsOptions(listener), bodyLimit: maxBodyBytes });
  const backend = new BackendProxy(options, authenticator, bootstrap);
  listener.killSignal?.addEventListener('abort', () => void backend.close(), { once: true });
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, done) => done(null, body));
  unreadResponses.limit(app, 'admin');
  addHeaders(app);
  app.setErrorHandler((error: FastifyError, _request, reply) => sendProblem(reply, problemOfHttpError(error, logger)));
  addNotFoundHandler(app);
  addPage(app);
  await app.register(async (api) => {
    const callerOf = protect(api, { world, logger, authenticator, allowedHosts });
    api.all('/api/*', (request, reply) => backend.forward(request, reply, callerOf(request)));
  });
  const close = async (): Promise<void> => {
    await app.close();
    await backend.close();
  };
  try {
    return { port: await listen(app, listener), close };
  } catch (error) {
    await close();
    throw error;
  }
}

function addHeaders(app: FastifyInstance): void {
  app.addHook('onRequest', (_request, reply, done) => {
    reply.headers({
      'content-security-policy': "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'self'",
      'x-content-type-options': 'nosniff',
      'referrer-policy': 'no-referrer',
      'cross-origin-resource-policy': 'same-origin',
    });
    done();
  });
}
