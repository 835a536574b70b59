/**
 * Settings for SASL/OAUTHBEARER (Kafka: BrokerSecurityConfigs; KIP-768, KIP-1139). The settings for token retrieval
 * with client assertions are accepted but ignored.
 */
import { boolean, className, int, list, long, password, string } from '../config-spec.ts';

export const oauthbearerConfigs = {
  'sasl.oauthbearer.allow.unverified.audience': boolean(false, {
    doc: 'Whether tokens are accepted without verifying their audience.',
  }),
  'sasl.oauthbearer.allow.unverified.issuer': boolean(false, {
    doc: 'Whether tokens are accepted without verifying their issuer.',
  }),
  'sasl.oauthbearer.assertion.algorithm': string('RS256', {
    oneOf: ['ES256', 'RS256'],
    ignoreCase: true,
    doc: 'Ignored: token retrieval with client assertions is not supported.',
  }),
  'sasl.oauthbearer.assertion.claim.aud': string(null, {
    doc: 'Ignored: token retrieval with client assertions is not supported.',
  }),
  'sasl.oauthbearer.assertion.claim.exp.seconds': int(300, {
    min: 0,
    max: 86_400,
    doc: 'Ignored: token retrieval with client assertions is not supported.',
  }),
  'sasl.oauthbearer.assertion.claim.iss': string(null, {
    doc: 'Ignored: token retrieval with client assertions is not supported.',
  }),
  'sasl.oauthbearer.assertion.claim.jti.include': boolean(false, {
    doc: 'Ignored: token retrieval with client assertions is not supported.',
  }),
  'sasl.oauthbearer.assertion.claim.nbf.seconds': int(60, {
    min: 0,
    max: 3600,
    doc: 'Ignored: token retrieval with client assertions is not supported.',
  }),
  'sasl.oauthbearer.assertion.claim.sub': string(null, {
    doc: 'Ignored: token retrieval with client assertions is not supported.',
  }),
  'sasl.oauthbearer.assertion.file': string(null, {
    doc: 'Ignored: token retrieval with client assertions is not supported.',
  }),
  'sasl.oauthbearer.assertion.private.key.file': string(null, {
    doc: 'Ignored: token retrieval with client assertions is not supported.',
  }),
  'sasl.oauthbearer.assertion.private.key.passphrase': password(null, {
    doc: 'Ignored: token retrieval with client assertions is not supported.',
  }),
  'sasl.oauthbearer.assertion.template.file': string(null, {
    doc: 'Ignored: token retrieval with client assertions is not supported.',
  }),
  'sasl.oauthbearer.client.credentials.client.id': string(null, { doc: 'OAuth client ID used to retrieve tokens.' }),
  'sasl.oauthbearer.client.credentials.client.secret': password(null, {
    doc: 'OAuth client secret used to retrieve tokens.',
  }),
  'sasl.oauthbearer.clock.skew.seconds': int(30, {
    doc: 'Allowed clock difference between the token issuer and the broker.',
  }),
  'sasl.oauthbearer.expected.audience': list([], {
    doc: "Accepted audiences. A token's aud claim must contain one of them.",
  }),
  'sasl.oauthbearer.expected.issuer': string(null, {
    doc: "Required value of a token's iss claim.",
  }),
  'sasl.oauthbearer.header.urlencode': boolean(false, {
    doc: 'Whether the client ID and secret are URL-encoded in the Authorization header of a token request.',
  }),
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': long(3_600_000, {
    doc: "Interval at which the issuer's JSON Web Key Set (JWKS) is reloaded.",
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms': long(10_000, {
    doc: 'Maximum backoff between attempts to load the JWKS. Ignored.',
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms': long(100, {
    doc: 'Initial backoff between attempts to load the JWKS. Ignored.',
  }),
  'sasl.oauthbearer.jwks.endpoint.url': string(null, {
    doc: "HTTP(S) or file URL of the issuer's JSON Web Key Set (JWKS).",
  }),
  'sasl.oauthbearer.jwt.retriever.class': className(
    'org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever',
    { doc: 'Java class that retrieves tokens. Ignored.' },
  ),
  'sasl.oauthbearer.jwt.validator.class': className(
    'org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator',
    { doc: 'Java class that validates tokens.' },
  ),
  'sasl.oauthbearer.scope': string(null, { doc: 'OAuth scope to request when retrieving tokens.' }),
  'sasl.oauthbearer.scope.claim.name': string('scope', {
    doc: "Name of the claim that holds a token's scope. Ignored.",
  }),
  'sasl.oauthbearer.sub.claim.name': string('sub', {
    doc: 'Name of the claim that holds the principal name.',
  }),
  'sasl.oauthbearer.token.endpoint.url': string(null, { doc: 'URL of the OAuth token endpoint.' }),
};
