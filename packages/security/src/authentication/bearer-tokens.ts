/**
 * Validates OAUTHBEARER tokens (JWTs): the signature against the issuer's JWKS, loaded from a URL or a file, and the
 * audience, issuer and expiry claims. A token that cannot be validated is rejected.
 *
 * Only asymmetric signature algorithms are accepted. This rules out `alg=none` and attacks that pass off a public key
 * as an HMAC secret.
 */
import { ConfigError, type BrokerKey, type ConfigReader } from '@tidelog/config';
import { errorMessage, must, sleep, type Logger, type World } from '@tidelog/base';
import type { JSONWebKeySet, JWTVerifyGetKey, JWTVerifyOptions } from 'jose';
import type { CheckToken } from '../sasl/server-mechanisms.ts';
import { fieldsOf, isEndpointUrl, type IdentityProvider } from './identity-provider.ts';

const algorithms = [
  'RS256',
  'RS384',
  'RS512',
  'PS256',
  'PS384',
  'PS512',
  'ES256',
  'ES384',
  'ES512',
  'EdDSA',
  'Ed25519',
];
/** Minimum interval between reloads of the JWKS after a failure, or for tokens with an unknown signing key. */
const minReloadIntervalMs = 1000;
/** If a reload takes longer, an authentication uses the previous keys. */
const maxReloadWaitMs = 1000;
const downloadTimeoutMs = 5000;

const keys = {
  jwks: 'sasl.oauthbearer.jwks.endpoint.url',
  refreshMs: 'sasl.oauthbearer.jwks.endpoint.refresh.ms',
  audience: 'sasl.oauthbearer.expected.audience',
  issuer: 'sasl.oauthbearer.expected.issuer',
  anyAudience: 'sasl.oauthbearer.allow.unverified.audience',
  anyIssuer: 'sasl.oauthbearer.allow.unverified.issuer',
  skew: 'sasl.oauthbearer.clock.skew.seconds',
  user: 'sasl.oauthbearer.sub.claim.name',
} as const;

/** Throws a ConfigError if the listener lacks a setting that it needs to validate OAUTHBEARER tokens. */
export function checkTokenSettings(reader: ConfigReader, listener: string): void {
  const of = <Key extends BrokerKey>(key: Key) => reader.saslKeyFor({ listener, mechanism: 'OAUTHBEARER' }, key);
  const jwks = of(keys.jwks);
  const url = reader.get(jwks);
  if (url === null) {
    throw new ConfigError(
      jwks,
      `${jwks} must be set: listener ${listener} uses OAUTHBEARER and cannot verify token signatures without it`,
    );
  }
  if (!isEndpointUrl(url)) {
    throw new ConfigError(jwks, `${jwks} must be an http://, https:// or file:/// URL`);
  }
  const requireSetting = (
    key: BrokerKey,
    isSet: boolean,
    optOutKey: typeof keys.anyAudience | typeof keys.anyIssuer,
  ): void => {
    if (isSet || reader.get(of(optOutKey))) return;
    throw new ConfigError(
      of(key),
      `${of(key)} must be set so that tokens meant for other services are rejected. To skip this check, set ` +
        `${optOutKey}=true`,
    );
  };
  requireSetting(keys.audience, reader.get(of(keys.audience)).length > 0, keys.anyAudience);
  requireSetting(keys.issuer, reader.get(of(keys.issuer)) !== null, keys.anyIssuer);
}

interface ValidatorOptions {
  readonly reader: ConfigReader;
  readonly world: World;
  readonly logger: Logger;
  readonly provider: IdentityProvider;
  /** Receives the error of a load that leaves the listener without keys, and undefined once it has keys. */
  readonly onKeysLoaded?: (error: unknown) => void;
}

export function createTokenValidator(validator: ValidatorOptions, listener: string): CheckToken {
  const { reader, world } = validator;
  const of = <Key extends BrokerKey>(key: Key) => reader.saslKeyFor({ listener, mechanism: 'OAUTHBEARER' }, key);
  const audience = reader.get(of(keys.audience));
  const issuer = reader.get(of(keys.issuer));
  const userClaim = reader.get(of(keys.user));
  const options: JWTVerifyOptions = {
    algorithms,
    clockTolerance: reader.get(of(keys.skew)),
    requiredClaims: ['exp', userClaim],
    ...(audience.length > 0 && { audience: [...audience] }),
    ...(issuer !== null && { issuer }),
  };
  let getKey: Promise<JWTVerifyGetKey> | undefined;
  return async (token) => {
    const { jwtVerify } = await import('jose');
    try {
      getKey ??= keySource(validator, listener);
      const currentDate = new Date(world.clock.wall());
      const { payload } = await jwtVerify(token, await getKey, { ...options, currentDate });
      const user = payload[userClaim];
      if (typeof user !== 'string' || user === '')
        return { rejected: `the token's ${userClaim} claim is not a non-empty string` };
      return { user, expiresAt: (payload.exp ?? 0) * 1000 };
    } catch (error) {
      return { rejected: reasonOf(error, options) };
    }
  };
}

/** Caches the issuer's keys. As in Kafka, they stay in use for as long as reloading them fails. */
async function keySource(
  { reader, world, logger, provider, onKeysLoaded }: ValidatorOptions,
  listener: string,
): Promise<JWTVerifyGetKey> {
  const { clock } = world;
  const scope = { listener, mechanism: 'OAUTHBEARER' } as const;
  const refreshMs = reader.get(reader.saslKeyFor(scope, keys.refreshMs));
  const { createLocalJWKSet } = await import('jose');
  let cached: { readonly getKey: JWTVerifyGetKey; readonly at: number } | undefined;
  let loading = Promise.resolve();
  let nextLoadAt = -Infinity;
  /** Never rejects. Concurrent authentications share one load. */
  const load = (): Promise<void> => {
    if (clock.monotonic() < nextLoadAt) return loading;
    nextLoadAt = Infinity;
    return (loading = readKeys(reader, provider, listener)
      .then((set) => void (cached = { getKey: createLocalJWKSet(set), at: clock.monotonic() }))
      .then(() => onKeysLoaded?.(undefined))
      .catch((error: unknown) => {
        logger.warn({ listener, error: errorMessage(error) }, `cannot load ${keys.jwks}; keeping any previous keys`);
        if (cached === undefined) onKeysLoaded?.(error);
      })
      .finally(() => (nextLoadAt = clock.monotonic() + Math.min(refreshMs, minReloadIntervalMs))));
  };
  return async (header, token) => {
    const isStale = cached !== undefined && clock.monotonic() - cached.at >= refreshMs;
    if (isStale) await Promise.race([load(), sleep(world, maxReloadWaitMs)]);
    try {
      if (cached !== undefined) return await cached.getKey(header, token);
    } catch (error) {
      if (codeOf(error) !== 'ERR_JWKS_NO_MATCHING_KEY') throw error;
    }
    await load();
    if (cached === undefined) throw new Error("the issuer's JWKS is unavailable");
    return await cached.getKey(header, token);
  };
}

export function readKeys(reader: ConfigReader, provider: IdentityProvider, listener: string): Promise<JSONWebKeySet> {
  const url = new URL(
    must(reader.get(reader.saslKeyFor({ listener, mechanism: 'OAUTHBEARER' }, keys.jwks)), keys.jwks),
  );
  return provider.read(url, { purpose: 'JWKS', timeoutMs: downloadTimeoutMs }, (body) => {
    const set = fieldsOf(body);
    if (!Array.isArray(set['keys'])) throw new Error(`the response is not a JSON Web Key Set. Check ${keys.jwks}`);
    return { keys: set['keys'] as JSONWebKeySet['keys'] };
  });
}

function codeOf(error: unknown): string {
  return (error as { readonly code?: string } | null)?.code ?? '';
}

const reasons: Readonly<Record<string, string>> = {
  ERR_JWT_EXPIRED: 'the token has expired',
  ERR_JWS_SIGNATURE_VERIFICATION_FAILED: "the token's signature is invalid",
  ERR_JWKS_NO_MATCHING_KEY: "the token's signing key is not in the issuer's JWKS",
  ERR_JOSE_ALG_NOT_ALLOWED: "the token's signature algorithm (alg) is not allowed",
};

function reasonOf(error: unknown, { audience, issuer }: JWTVerifyOptions): string {
  const reason = reasons[codeOf(error)];
  if (reason !== undefined) return reason;
  // The claims are checked after the signature, so only the issuer can choose the values that are logged.
  const { claim, payload } = error as { readonly claim?: string; readonly payload?: Record<string, unknown> };
  if (claim === undefined) return `cannot validate the token: ${errorMessage(error)}`;
  const actual = `the token's ${claim} claim is ${JSON.stringify(payload?.[claim]) ?? 'missing'}`;
  if (claim === 'aud') return `${actual}, but ${keys.audience} is ${String(audience)}`;
  if (claim === 'iss') return `${actual}, but ${keys.issuer} is ${String(issuer)}`;
  return `the token's ${claim} claim is missing or invalid`;
}
