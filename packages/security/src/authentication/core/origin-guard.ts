/**
 * Protects the admin API and the schema registry from other websites. Any page in the user's browser can send requests
 * to localhost (CSRF), or resolve its own name to the broker's address (DNS rebinding). Therefore a request must have a
 * known Host header, and it must not come from another origin. The body of a write request must also be JSON, which
 * another site cannot send without a CORS preflight.
 */

export interface RequestOrigin {
  readonly host: string | undefined;
  readonly origin: string | undefined;
  /** The Sec-Fetch-Site header, in which the browser states where the request comes from. */
  readonly site: string | undefined;
}

interface Rejection {
  readonly status: 403;
  readonly title: string;
  readonly detail: string;
}

/** Matches an IPv4 address or a bracketed IPv6 address. DNS rebinding needs a name, so addresses are always allowed. */
const ipAddress = /^(\d{1,3}(\.\d{1,3}){3}|\[[\da-f:.]+\])$/;

/**
 * Returns the reason for rejecting a request, or undefined if it is allowed. `allowedHosts` lists the host names that
 * are allowed besides `localhost`. `*` allows all.
 */
export function checkOrigin(
  { host = '', origin, site }: RequestOrigin,
  allowedHosts: readonly string[],
): Rejection | undefined {
  const name = nameOf(host);
  const isListed = (one: string): boolean => one !== '' && allowedHosts.some((allowed) => nameOf(allowed) === one);
  if (!isListed(name) && !allowedHosts.includes('*') && name !== 'localhost' && !ipAddress.test(name))
    return unknownName(name);
  if (origin !== undefined && hostOf(origin) !== host) {
    // A proxy can replace the Host header or remove its port. A page cannot forge Sec-Fetch-Site, and a page that uses
    // DNS rebinding does not have a listed name.
    const isOwnPage = site === 'same-origin' && isListed(nameOf(hostOf(origin)));
    if (!isOwnPage) return crossOrigin(`origin ${origin}`);
  }
  return site === 'cross-site' || site === 'same-site' ? crossOrigin('another site') : undefined;
}

function crossOrigin(source: string): Rejection {
  const detail =
    `Cross-origin request from ${source} rejected. If the broker is behind a proxy, configure it to forward the ` +
    'Host header with its port';
  return { status: 403, title: 'OTHER_ORIGIN', detail };
}

function unknownName(name: string): Rejection {
  const detail = `Host "${name}" is not allowed. If it is a name of this broker, add it to admin.allowed.hosts`;
  return { status: 403, title: 'UNKNOWN_HOST', detail };
}

function hostOf(origin: string): string {
  return origin.replace(/^https?:\/\//, '');
}

/** Returns a Host header in lowercase and without its port. */
function nameOf(host: string): string {
  return host.replace(/:\d+$/, '').toLowerCase();
}
