/**
 * Parses Kafka's OAUTHBEARER client settings for the node and the CLI. A token comes from a file, or from the client
 * credentials grant (RFC 6749).
 */
import { createNodeWorld, type Clock, type Millis } from '@tidelog/base';
import { ConfigError, type Properties } from '@tidelog/config';
import { fieldsOf, isEndpointUrl, type IdentityProvider } from './identity-provider.ts';

const keys = {
  url: 'sasl.oauthbearer.token.endpoint.url',
  clientId: 'sasl.oauthbearer.client.credentials.client.id',
  clientSecret: 'sasl.oauthbearer.client.credentials.client.secret',
  scope: 'sasl.oauthbearer.scope',
  urlencode: 'sasl.oauthbearer.header.urlencode',
} as const;

type ReadSetting = (key: (typeof keys)[keyof typeof keys]) => string | undefined;

interface IssuedToken {
  readonly token: string;
  readonly lifetimeMs: Millis;
}

const timeoutMs: Millis = 10_000;
/** The fraction of a token's lifetime after which a new token is requested. */
const refreshFraction = 0.8;

/**
 * Returns a function that supplies the token for each authentication. A setting overrides the JAAS option for the same
 * value. A file is read every time, because its writer renews the token.
 *
 * @throws {ConfigError} if a setting is missing or invalid.
 */
export function tokenSourceOf(
  setting: ReadSetting,
  provider: IdentityProvider,
): () => Promise<{ readonly value: string; readonly extensions: Record<string, string> }> {
  const text = setting(keys.url) ?? '';
  if (!isEndpointUrl(text)) {
    const expected = 'an http://, https:// or file:/// URL';
    throw new ConfigError(keys.url, `${keys.url} must be set to ${expected} to authenticate with OAUTHBEARER`);
  }
  const url = new URL(text);
  const extensions = extensionsOf(provider.jaasOptions);
  const token =
    url.protocol === 'file:'
      ? () => provider.read(url, { purpose: 'token', timeoutMs }, (body) => body.trim())
      : cachedTokens(clientCredentialsGrant(url, setting, provider), createNodeWorld().clock);
  return async () => ({ value: await token(), extensions });
}

/**
 * Returns the cached token while it is valid, and renews it in the background. Uses the wall clock, because a token
 * also ages while the machine sleeps.
 */
export function cachedTokens(request: () => Promise<IssuedToken>, clock: Clock): () => Promise<string> {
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

function clientCredentialsGrant(
  url: URL,
  setting: ReadSetting,
  provider: IdentityProvider,
): () => Promise<IssuedToken> {
  const read = (name: keyof typeof keys): string | undefined => setting(keys[name]) ?? provider.jaasOptions.get(name);
  const urlencode = setting(keys.urlencode)?.trim().toLowerCase() ?? 'false';
  if (urlencode !== 'true' && urlencode !== 'false') {
    throw new ConfigError(keys.urlencode, `${keys.urlencode} is "${urlencode}": expected true or false`);
  }
  const identity = (['clientId', 'clientSecret'] as const).map((name) => {
    const value = read(name);
    if (value !== undefined) return urlencode === 'true' ? encodeURIComponent(value) : value;
    throw new ConfigError(keys[name], `${keys[name]} or the JAAS option ${name} must be set to request a token`);
  });
  const scope = read('scope');
  const post = {
    authorization: `Basic ${Buffer.from(identity.join(':')).toString('base64')}`,
    form: new URLSearchParams({ grant_type: 'client_credentials', ...(scope !== undefined && { scope }) }),
  };
  return () => provider.read(url, { purpose: 'token', timeoutMs, post }, parseTokenResponse);
}

function parseTokenResponse(body: string): IssuedToken {
  const { access_token: token, expires_in: seconds } = fieldsOf(body);
  if (typeof token !== 'string') throw new Error('the response has no access_token');
  return { token, lifetimeMs: Number(seconds ?? 0) * 1000 };
}

/** Returns the SASL extensions (KIP-342) of options such as `extension_logicalCluster="lkc-1"`. */
function extensionsOf(jaasOptions: Properties): Record<string, string> {
  const extensions: Record<string, string> = {};
  for (const [option, value] of jaasOptions) {
    const [, name] = /^extension_(.*)$/.exec(option) ?? [];
    if (name === undefined) continue;
    if (!/^(?!auth$)[a-z]+$/i.test(name) || !/^[ -~\t\r\n]+$/.test(value)) {
      const expected = 'a name of letters other than "auth", and a value of printable ASCII characters';
      throw new ConfigError('sasl.jaas.config', `invalid JAAS option ${option}: expected ${expected}`);
    }
    extensions[name] = value;
  }
  return extensions;
}
