/**
 * Obtains access tokens from an identity provider with the OAuth client credentials grant (RFC 6749), as Kafka's
 * clients do for `sasl.oauthbearer.token.endpoint.url`.
 */
import { createNodeWorld, type Clock, type Millis } from '@tidelog/base';

export interface ClientCredentials {
  /** The token endpoint, for example `https://issuer.example/oauth2/token`. */
  readonly url: string;
  readonly clientId: string;
  readonly clientSecret: string;
  readonly scope?: string | undefined;
}

const timeoutMs: Millis = 10_000;
/** The fraction of a token's lifetime after which a new token is requested. */
const refreshFraction = 0.8;

/**
 * Returns a token provider for the `sasl.token` option. It returns the cached token while that is valid, and refreshes
 * it in the background after 80% of its lifetime. Without a valid token, its promise rejects if the token endpoint
 * returns an error or does not respond within 10 seconds.
 *
 * @example sasl: { mechanism: 'OAUTHBEARER', token: clientCredentials({ url, clientId, clientSecret }) }
 */
export function clientCredentials(credentials: ClientCredentials): () => Promise<string> {
  return cachedTokens(() => requestToken(credentials), createNodeWorld().clock);
}

/** Uses the wall clock, because a token also ages while the machine sleeps. */
export function cachedTokens(request: () => ReturnType<typeof requestToken>, clock: Clock): () => Promise<string> {
  let last = { token: '', lifetimeMs: 0, at: -Infinity };
  let pending: Promise<string> | undefined;
  const isWithin = (fraction: number): boolean => clock.wall() - last.at < fraction * last.lifetimeMs;
  return () => {
    if (isWithin(refreshFraction)) return Promise.resolve(last.token);
    pending ??= request()
      .then((result) => (last = { ...result, at: clock.wall() }).token)
      .finally(() => (pending = undefined));
    pending.catch(() => undefined);
    return isWithin(1) ? Promise.resolve(last.token) : pending;
  };
}

async function requestToken({ url, clientId, clientSecret, scope }: ClientCredentials): Promise<{
  readonly token: string;
  readonly lifetimeMs: Millis;
}> {
  const identity = Buffer.from(`${encodeURIComponent(clientId)}:${encodeURIComponent(clientSecret)}`);
  const response = await fetch(url, {
    method: 'POST',
    headers: { authorization: `Basic ${identity.toString('base64')}`, accept: 'application/json' },
    body: new URLSearchParams({ grant_type: 'client_credentials', ...(scope !== undefined && { scope }) }),
    signal: AbortSignal.timeout(timeoutMs),
  });
  const result = (await response.json().catch(() => ({}))) as Record<string, unknown>;
  const { access_token: token, expires_in: seconds, error } = result;
  if (response.ok && typeof token === 'string') return { token, lifetimeMs: Number(seconds ?? 0) * 1000 };
  const reason = typeof error === 'string' ? error : `HTTP status ${response.status}`;
  throw new Error(`token request to ${url} failed for client ${clientId}: ${reason}`);
}
