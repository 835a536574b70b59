/** Checks the origin and the credentials of every admin API request, and logs rejected requests. */
import { must, PerClientLog, type Logger, type World } from '@tidelog/base';
import {
  canonicalHost,
  checkOrigin,
  type AuthenticationFailure,
  type Authenticator,
  type Caller,
} from '@tidelog/security';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Problem, SignInMethod } from '../api/problem.ts';
import { sendProblem } from './replies.ts';

export interface AccessOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly authenticator: Authenticator;
  readonly allowedHosts: readonly string[];
}

/** Returns the authenticated caller of a request that has reached its handler. */
export type CallerOf = (request: FastifyRequest) => Caller;

/**
 * Adds the origin and credential checks to all routes of `api`. The checks are attached to routes instead of URL
 * patterns, because a percent-encoded URL could reach a route without matching the pattern.
 */
export function protect(api: FastifyInstance, options: AccessOptions): CallerOf {
  const { world, logger, authenticator, allowedHosts } = options;
  const rejections = new PerClientLog(world, logger);
  const accepted = new WeakMap<FastifyRequest, Caller>();
  api.addHook('onRequest', async (request, reply) => {
    const { method, url, headers, socket } = request;
    const host = canonicalHost(socket.remoteAddress ?? '');
    const reject = ({ reason, user }: Pick<AuthenticationFailure, 'reason' | 'user'>, problem: Problem): unknown => {
      const fields = { host, method, url, reason, ...(user !== undefined && { user }) };
      const key = `${problem.title} ${user}`;
      rejections.write({ level: 'warn', client: host, key, fields, message: 'admin API request rejected' });
      return sendProblem(reply, problem);
    };
    reply.header('cache-control', 'no-store');
    const site = headers['sec-fetch-site']?.toString();
    const rejection = checkOrigin({ host: headers.host, origin: headers.origin, site }, allowedHosts);
    if (rejection !== undefined) return reject({ reason: rejection.detail }, rejection);
    const caller = await authenticator.authenticate(headers.authorization);
    if ('principal' in caller) return void accepted.set(request, caller);
    // Send a Bearer challenge. A Basic challenge would make browsers show their own password dialog and then attach the
    // password to every request.
    reply.header('www-authenticate', 'Bearer realm="tidelog"');
    return reject(caller, problemOfFailure(caller, authenticator.methods));
  });
  return (request) => must(accepted.get(request));
}

const instructions: Readonly<Record<SignInMethod, string>> = {
  password: 'a SASL user name and password in the header "Authorization: Basic"',
  token: 'a token in the header "Authorization: Bearer"',
};

function problemOfFailure({ kind }: AuthenticationFailure, methods: readonly SignInMethod[]): Problem {
  if (kind === 'overloaded') {
    const detail = 'Too many password checks are in progress. Retry later, or use a session token';
    return { title: 'TOO_MANY_REQUESTS', status: 429, detail };
  }
  if (kind === 'invalid' && methods.length > 0) {
    return { title: 'AUTHENTICATION_FAILED', status: 401, detail: 'The credentials are invalid or expired', methods };
  }
  const fix =
    methods.length === 0
      ? 'set admin.token on the broker, because the cluster has no SASL users'
      : `send ${methods.map((method) => instructions[method]).join(' or ')}`;
  return { title: 'AUTHENTICATION_REQUIRED', status: 401, detail: `Authentication required: ${fix}`, methods };
}
