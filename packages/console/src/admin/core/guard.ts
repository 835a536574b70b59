/**
 * Protects the admin API from other websites. Any page in the user's browser can send requests to localhost (CSRF), or
 * resolve its own name to 127.0.0.1 (DNS rebinding). Therefore a request must carry the token or have a loopback Host
 * header, and it must not come from another origin. Writes must also be JSON, which another site cannot send without a
 * CORS preflight.
 */

import { isLoopback } from '@tidelog/core';

export interface AdminRequest {
  readonly host: string | undefined;
  readonly origin: string | undefined;
  /** The Sec-Fetch-Site header, in which the browser states where the request comes from. */
  readonly site: string | undefined;
  /** The token from the `Authorization: Bearer` header. */
  readonly token: string | undefined;
}

export interface Rejection {
  readonly status: 401 | 403;
  readonly title: string;
  readonly detail: string;
}

/**
 * Returns the reason for rejecting a request, or undefined if it is allowed. `isToken` is undefined if `admin.token` is
 * not set.
 */
export function rejectionOf(
  { host = '', origin, site, token }: AdminRequest,
  isToken: ((text: string) => boolean) | undefined,
): Rejection | undefined {
  if (origin !== undefined && hostOf(origin) !== host) return crossOrigin(`origin ${origin}`);
  if (site === 'cross-site' || site === 'same-site') return crossOrigin('another site');
  if (isToken === undefined) return isLoopback(nameOf(host)) ? undefined : unknownName(host);
  if (token !== undefined && isToken(token)) return undefined;
  const detail =
    token === undefined
      ? 'Authentication required: send the value of admin.token in the header "Authorization: Bearer <token>"'
      : 'The token does not match admin.token';
  return { status: 401, title: 'TOKEN_REQUIRED', detail };
}

function crossOrigin(source: string): Rejection {
  const detail =
    `Cross-origin request from ${source} rejected. If the console is behind a proxy, configure it to forward the ` +
    'Host header';
  return { status: 403, title: 'OTHER_ORIGIN', detail };
}

function unknownName(host: string): Rejection {
  const detail = `Host "${host}" is not allowed: set admin.token to use the console on a host other than localhost`;
  return { status: 403, title: 'UNKNOWN_HOST', detail };
}

function hostOf(origin: string): string {
  return origin.replace(/^https?:\/\//, '');
}

/** Strips the port, and the brackets of an IPv6 address, from a Host header. */
function nameOf(host: string): string {
  return host.replace(/:\d+$/, '').replace(/^\[|\]$/g, '');
}
