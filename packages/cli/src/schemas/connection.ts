/** Connects a command to a schema registry. The client and its codecs are loaded on first use. */
import type { SchemaRegistry, SchemaRegistryError, SchemaRegistryOptions } from '@tidelog/schemas';
import type { Command } from 'commander';
import type { RegistryProperties } from '../support/client-properties.ts';
import type { CommonFlags } from '../support/common-options.ts';

export interface RegistryFlags extends CommonFlags {
  readonly schemaRegistry?: string;
  readonly commandConfig?: string;
  readonly profile?: string;
  /** Read from the --command-config file or the profile. */
  readonly registry?: RegistryProperties;
}

export function withRegistryOption(command: Command): Command {
  const text = 'schema registry to use (env: SCHEMA_REGISTRY_URL; default: port 8081 of the first bootstrap server)';
  return command.option('--schema-registry <url,...>', text);
}

/** As with brokers, a profile's credentials go to an address from elsewhere only if the caller names the profile. */
export function registryOf(flags: RegistryFlags): Promise<SchemaRegistry> {
  const { schemaRegistry: option, commandConfig, profile, registry, timeout } = flags;
  const given = option ?? (process.env['SCHEMA_REGISTRY_URL'] || undefined);
  const named = commandConfig ?? profile ?? (option === undefined && process.env['TIDELOG_PROFILE']);
  if (given !== undefined && !named) return connect(given, { timeout });
  const host = flags.bootstrapServer
    .replace(/,.*/, '')
    .replace(/^\w+:\/\//, '')
    .replace(/:\d+\s*$/, '');
  return connect(option ?? registry?.url ?? given ?? `${flags.tls ? 'https' : 'http'}://${host}:8081`, flags);
}

export async function connect(
  url: string,
  { registry, sasl, tls, timeout }: Pick<RegistryFlags, 'registry' | 'sasl' | 'tls' | 'timeout'>,
): Promise<SchemaRegistry> {
  const { SchemaRegistry } = await import('@tidelog/schemas');
  // Credentials that are encrypted on their way to the brokers must not be sent in plain text.
  const isDowngrade = tls !== undefined && /(^|,)\s*http:/i.test(url);
  // The SASL options of a properties file have a user and a password, or a function that returns a token.
  const auth = registry?.auth ?? (isDowngrade ? undefined : (sasl as SchemaRegistryOptions['auth']));
  const requestTimeoutMs = Number(timeout);
  return new SchemaRegistry({ url, auth, tls: tls as SchemaRegistryOptions['tls'], requestTimeoutMs });
}

/** Returns a rejection handler that ignores the given values of the registry's `error_code`. */
export function ignore(...errorCodes: readonly unknown[]): (error: unknown) => undefined {
  return (error) => {
    if (!errorCodes.includes((error as SchemaRegistryError).errorCode)) throw error;
  };
}

export const notFound = { subject: 40401, schema: 40403, mode: 40409 } as const;
