/**
 * Tokens for a program that has an id and a secret at an identity provider (RFC 6749, client credentials), as Kafka's
 * clients get them from `sasl.oauthbearer.token.endpoint.url`.
 */
import { createNodeWorld, type Millis } from '@tidelog/core';

export interface ClientCredentials {
  /** Where tokens are given: `https://issuer.example/oauth2/token`. */
  readonly url: string;
  readonly clientId: string;
  readonly clientSecret: string;
  readonly scope?: string | undefined;
}

const timeoutMs: Millis = 10_000;
/** Of its lifetime, after which a token is not used for another login. */
const usedPart = 0.8;

/**
 * For `sasl.token`: remembers a token for as long as it is good.
 *
 * @example sasl: { mechanism: 'OAUTHBEARER', token: clientCredentials({ url, clientId, clientSecret }) }
 */
export function clientCredentials(credentials: ClientCredentials): () => Promise<string> {
  const { clock } = createNodeWorld();
  let last: { readonly token: Promise<string>; goodUntil: Millis } | undefined;
  return () => {
    if (last !== undefined && clock.monotonic() < last.goodUntil) return last.token;
    const answer = ask(credentials);
    const asked = { token: answer.then(({ token }) => token), goodUntil: Infinity };
    last = asked;
    answer.then(
      ({ lifetimeMs }) => (asked.goodUntil = clock.monotonic() + lifetimeMs * usedPart),
      () => (asked.goodUntil = -Infinity),
    );
    return asked.token;
  };
}

async function ask({ url, clientId, clientSecret, scope }: ClientCredentials): Promise<{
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
  const answer = (await response.json().catch(() => ({}))) as Record<string, unknown>;
  const { access_token: token, expires_in: seconds, error } = answer;
  if (response.ok && typeof token === 'string') return { token, lifetimeMs: Number(seconds ?? 0) * 1000 };
  const reason = typeof error === 'string' ? error : `status ${response.status}`;
  throw new Error(`${url} gives ${clientId} no token: ${reason}`);
}
