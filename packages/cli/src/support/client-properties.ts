/**
 * Parses `--command-config`, the client properties file that Kafka's tools accept. Properties that the CLI does not use
 * cause a warning, but a near miss of the address or of a security property is an error.
 */
import { errorMessage } from '@tidelog/base';
import { readLimitedFile } from '@tidelog/base/text-file';
import type { SaslOptions } from '@tidelog/client';
import { nearMissOf, securityKeys, unknownKeyText } from '@tidelog/config';
import { IdentityProvider, jaasWarnings, parseJaasConfig, tokenSourceOf } from '@tidelog/security';

export interface ClientSettings {
  readonly bootstrapServers?: string;
  readonly clientId?: string;
  readonly timeoutMs?: string;
}

/** The schema registry's address, and its credentials if they differ from those for SASL. */
export interface RegistryProperties {
  readonly url: string | undefined;
  readonly auth: { readonly username: string; readonly password: string } | { readonly token: string } | undefined;
}

export interface ClientProperties extends ClientSettings {
  readonly registry?: RegistryProperties;
  readonly sasl?: SaslOptions;
  /** True if the protocol is SSL or SASL_SSL. The `ssl.*` properties then configure TLS. */
  readonly usesTls: boolean;
  /** Set if the file has no `bootstrap.servers`, but may have been meant to name a cluster. */
  readonly isAddressMissing?: true;
  readonly warnings: readonly string[];
}

/**
 * Matches the security properties, which never cause an "unused property" warning. Kafka's tools also ignore them
 * silently on a plaintext connection.
 */
const securityPrefix = /^(ssl|sasl)\./;

const protocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];

export function clientPropertiesOf(properties: ReadonlyMap<string, string>, file: string): ClientProperties {
  const protocol = (properties.get('security.protocol') ?? 'PLAINTEXT').toUpperCase();
  if (!protocols.includes(protocol)) {
    throw new Error(`${file}: invalid security.protocol ${protocol}: expected one of ${protocols.join(', ')}`);
  }
  const ignored = ignoredProperties(properties, file);
  const first = (...names: readonly string[]): string | undefined =>
    names.map((name) => properties.get(name)).find((value) => value !== undefined);
  const wrongTime = keys.timeoutMs.find((key) => !/^\d+$/.test((properties.get(key) ?? '0').trim()));
  if (wrongTime !== undefined) {
    throw new Error(`${file}: invalid ${wrongTime} "${properties.get(wrongTime)}": expected a number of milliseconds`);
  }
  const jaas = protocol.startsWith('SASL_') ? jaasOptionsOf(properties.get('sasl.jaas.config'), file) : undefined;
  const sasl = jaas && saslOf(properties, jaas, file);
  const warnings = [
    ...new Set(ignored.map(([key, value]) => `ignoring unsupported property ${unknownKeyText(key, value)}`)),
  ];
  const hasOtherAddress = ignored.some(([key, value]) => addressLike.test(`${key}=${value}`));
  const isUnderstood = ignored.length < properties.size && !hasOtherAddress;
  if (jaas && sasl) warnings.push(...jaasWarnings(jaas, sasl.mechanism, 'client'));
  const settings = {
    bootstrapServers: first(...keys.bootstrapServers),
    clientId: first(...keys.clientId),
    timeoutMs: first(...keys.timeoutMs),
  };
  return {
    ...(Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined)) as ClientSettings),
    ...(sasl && { sasl }),
    ...(first(...keys.registry) !== undefined && { registry: registryPropertiesOf(properties) }),
    ...(!(settings.bootstrapServers ?? isUnderstood) && { isAddressMissing: true }),
    usesTls: protocol.endsWith('SSL'),
    warnings: warnings.map((warning) => `${file}: ${warning}`),
  };
}

/** Matches `metadata.broker.list=kafka`, a value with a port, or a bare `kafka:9092`, which is the key `kafka`. */
const addressLike = /bootstrap|broker|server|host|\w:\d{2,5}\b|=\d?909\d\b/i;

/** Returns the properties that the CLI does not use. Throws if one is probably a misspelled critical property. */
function ignoredProperties(properties: ReadonlyMap<string, string>, file: string): [string, string][] {
  const saslKeys = ['sasl.mechanism', 'sasl.username', 'sasl.password'];
  const known = ['security.protocol', ...Object.values(keys).flat(), ...saslKeys, ...securityKeys()];
  const unknown = [...properties].filter(([key]) => !known.includes(key));
  for (const [key] of unknown) {
    const meant = nearMissOf(key, known);
    // A file that is shared with other clients may have their spelling too, such as librdkafka's sasl.mechanisms.
    if (meant === undefined || (properties.has(meant) && properties.get(meant) === properties.get(key))) continue;
    throw new Error(`${file}: unknown property ${key}: did you mean ${meant}? Correct or remove it`);
  }
  return unknown.filter(([key]) => !securityPrefix.test(key));
}

const keys = {
  bootstrapServers: ['bootstrap.servers'],
  clientId: ['client.id'],
  timeoutMs: ['default.api.timeout.ms', 'request.timeout.ms'],
  registry: ['schema.registry.url', 'basic.auth.user.info', 'bearer.auth.token', 'basic.auth.credentials.source'],
} as const;

function registryPropertiesOf(properties: ReadonlyMap<string, string>): RegistryProperties {
  const [url, userInfo, token] = keys.registry.map((key) => properties.get(key));
  if (userInfo === undefined) return { url, auth: token === undefined ? undefined : { token } };
  const [username = '', ...rest] = userInfo.split(':');
  return { url, auth: { username, password: rest.join(':') } };
}

const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

/** Reads the credentials from `sasl.jaas.config`, or from librdkafka's keys, whose values need no quoting. */
function saslOf(
  properties: ReadonlyMap<string, string>,
  options: ReadonlyMap<string, string>,
  file: string,
): SaslOptions {
  const named = properties.get('sasl.mechanism') ?? 'GSSAPI';
  if (named.toUpperCase() === 'OAUTHBEARER') return oauthOptionsOf(properties, options, file);
  const mechanism = mechanisms.find((one) => one === named.toUpperCase());
  if (mechanism === undefined) {
    throw new Error(`${file}: unsupported sasl.mechanism ${named}: expected ${mechanisms.join(', ')} or OAUTHBEARER`);
  }
  const username = options.get('username') ?? properties.get('sasl.username');
  const password = options.get('password') ?? properties.get('sasl.password');
  if (username !== undefined && password !== undefined) {
    const isToken = options.get('tokenauth')?.toLowerCase() === 'true';
    return { mechanism, username, password, ...(isToken && { isToken }) };
  }
  throw new Error(
    `${file}: sasl.jaas.config must have a username and a password, or set sasl.username and sasl.password`,
  );
}

function oauthOptionsOf(
  properties: ReadonlyMap<string, string>,
  options: ReadonlyMap<string, string>,
  file: string,
): SaslOptions {
  try {
    const provider = new IdentityProvider(options, readLimitedFile);
    return { mechanism: 'OAUTHBEARER', token: tokenSourceOf((key) => properties.get(key), provider) };
  } catch (error) {
    throw new Error(`${file}: ${errorMessage(error)}`, { cause: error });
  }
}

function jaasOptionsOf(jaas: string | undefined, file: string): ReadonlyMap<string, string> {
  if (jaas === undefined) return new Map();
  try {
    return parseJaasConfig(jaas).options;
  } catch (error) {
    throw new Error(`${file}: sasl.jaas.config: ${(error as Error).message}`, { cause: error });
  }
}
