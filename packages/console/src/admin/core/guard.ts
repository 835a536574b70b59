/**
 * Who may use the admin API. A browser lends its user's reach to every page that it shows: another site's page can send
 * requests to localhost, and can make its own name mean 127.0.0.1. So a request has to be for a name of this machine
 * unless it carries the token, must not come from another site, and writes are JSON, which such a page cannot send
 * without being asked about first.
 */

import { isLoopback } from '@tidelog/core';

export interface AdminRequest {
  readonly host: string | undefined;
  readonly origin: string | undefined;
  /** Sec-Fetch-Site: what the browser says about who asks. */
  readonly site: string | undefined;
  /** Of `Authorization: Bearer`. */
  readonly token: string | undefined;
}

export interface Rejection {
  readonly status: 401 | 403;
  readonly title: string;
  readonly detail: string;
}

/** `isToken`: undefined where none is configured. */
export function rejectionOf(
  { host = '', origin, site, token }: AdminRequest,
  isToken: ((text: string) => boolean) | undefined,
): Rejection | undefined {
  if (origin !== undefined && hostOf(origin) !== host) return foreign(`the page ${origin}`);
  if (site === 'cross-site' || site === 'same-site') return foreign('another page');
  if (isToken === undefined) return isLoopback(nameOf(host)) ? undefined : unknownName(host);
  if (token !== undefined && isToken(token)) return undefined;
  const detail =
    token === undefined
      ? 'Send the token that admin.token has, as "Authorization: Bearer ..."'
      : 'This is not the token that admin.token has';
  return { status: 401, title: 'TOKEN_REQUIRED', detail };
}

function foreign(who: string): Rejection {
  const detail = `The request comes from ${who}, not from this console. Behind a proxy: let it pass on the Host header`;
  return { status: 403, title: 'OTHER_ORIGIN', detail };
}

function unknownName(host: string): Rejection {
  const detail = `Without a token the console is there under localhost only, not under "${host}": set admin.token`;
  return { status: 403, title: 'UNKNOWN_HOST', detail };
}

function hostOf(origin: string): string {
  return origin.replace(/^https?:\/\//, '');
}

/** Without the port, and the brackets of an IPv6 address. */
function nameOf(host: string): string {
  return host.replace(/:\d+$/, '').replace(/^\[|\]$/g, '');
}
