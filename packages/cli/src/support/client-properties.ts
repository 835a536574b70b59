/**
 * `--command-config`: the file of client properties that Kafka's tools take. What has no meaning for a command that
 * asks once is told.
 */
import type { SaslOptions } from '@tidelog/client';
import { clientCredentials, parseJaasConfig } from '@tidelog/security/sasl';

export interface ClientSettings {
  readonly bootstrapServers?: string;
  readonly clientId?: string;
  readonly timeoutMs?: string;
}

export interface ClientProperties extends ClientSettings {
  readonly sasl?: SaslOptions;
  /** The keys that begin with `ssl.` say how. */
  readonly usesTls: boolean;
  readonly warnings: readonly string[];
}

/** Of a connection that is not plaintext; Kafka's tools, too, pass over them when it is. */
const ofSecurity = /^(ssl|sasl)\./;

const protocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];

export function clientPropertiesOf(properties: ReadonlyMap<string, string>, file: string): ClientProperties {
  const protocol = (properties.get('security.protocol') ?? 'PLAINTEXT').toUpperCase();
  if (!protocols.includes(protocol)) {
    throw new Error(`${file}: security.protocol is ${protocol}, but there are ${protocols.join(', ')}`);
  }
  const known = new Set(['security.protocol', ...Object.values(keys).flat()]);
  const strange = [...properties.keys()].filter((key) => !known.has(key) && !ofSecurity.test(key));
  const first = (...names: readonly string[]): string | undefined =>
    names.map((name) => properties.get(name)).find((value) => value !== undefined);
  const wrongTime = keys.timeoutMs.find((key) => !/^\d+$/.test((properties.get(key) ?? '0').trim()));
  if (wrongTime !== undefined) {
    throw new Error(`${file}: ${wrongTime} is "${properties.get(wrongTime)}", and not a number of milliseconds`);
  }
  const settings = {
    bootstrapServers: first(...keys.bootstrapServers),
    clientId: first(...keys.clientId),
    timeoutMs: first(...keys.timeoutMs),
  };
  return {
    ...(Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined)) as ClientSettings),
    ...(protocol.startsWith('SASL_') && { sasl: saslOf(properties, file) }),
    usesTls: protocol.endsWith('SSL'),
    warnings: strange.map((key) => `${file}: ${key} has no effect here`),
  };
}

const keys = {
  bootstrapServers: ['bootstrap.servers'],
  clientId: ['client.id'],
  timeoutMs: ['default.api.timeout.ms', 'request.timeout.ms'],
} as const;

const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

/** As Kafka has it: the mechanism, and a JAAS line with the user. */
function saslOf(properties: ReadonlyMap<string, string>, file: string): SaslOptions {
  const named = properties.get('sasl.mechanism') ?? 'GSSAPI';
  if (named.toUpperCase() === 'OAUTHBEARER') return tokenLogin(properties, file);
  const mechanism = mechanisms.find((one) => one === named.toUpperCase());
  if (mechanism === undefined) {
    throw new Error(`${file}: sasl.mechanism is ${named}, but there are ${mechanisms.join(', ')} and OAUTHBEARER`);
  }
  const options = loginOptions(properties.get('sasl.jaas.config') ?? '', file);
  const username = options.get('username');
  const password = options.get('password');
  if (username !== undefined && password !== undefined) {
    const isToken = options.get('tokenauth')?.toLowerCase() === 'true';
    return { mechanism, username, password, ...(isToken && { isToken }) };
  }
  throw new Error(`${file}: sasl.jaas.config must have a username and a password`);
}

/** With the keys of Kafka's clients, or the older options in JAAS. */
function tokenLogin(properties: ReadonlyMap<string, string>, file: string): SaslOptions {
  const options = loginOptions(properties.get('sasl.jaas.config') ?? 'OAuthBearerLoginModule required;', file);
  const prefix = 'sasl.oauthbearer';
  const url = properties.get(`${prefix}.token.endpoint.url`);
  const clientId = properties.get(`${prefix}.client.credentials.client.id`) ?? options.get('clientId');
  const clientSecret = properties.get(`${prefix}.client.credentials.client.secret`) ?? options.get('clientSecret');
  const scope = properties.get(`${prefix}.scope`) ?? options.get('scope');
  if (url !== undefined && clientId !== undefined && clientSecret !== undefined) {
    return { mechanism: 'OAUTHBEARER', token: clientCredentials({ url, clientId, clientSecret, scope }) };
  }
  const needed = `${prefix}.token.endpoint.url and ${prefix}.client.credentials.client.id and .client.secret`;
  throw new Error(`${file}: OAUTHBEARER needs ${needed}`);
}

function loginOptions(jaas: string, file: string): ReadonlyMap<string, string> {
  try {
    return parseJaasConfig(jaas).options;
  } catch (error) {
    throw new Error(`${file}: sasl.jaas.config: ${(error as Error).message}`, { cause: error });
  }
}
