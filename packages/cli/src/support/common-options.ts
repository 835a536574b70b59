/** The options shared by all commands that connect to a cluster. */
import type { Kafka, KafkaOptions, SaslOptions } from '@tidelog/client';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { checkReachable, createClient, explainLostBroker } from './admin.ts';
import type { ClientProperties, ClientSettings } from './client-properties.ts';
import { currentProfile, profileFile } from './profiles.ts';
import { milliseconds } from './units.ts';
import { WaitNotices } from './wait-notices.ts';

export interface CommonFlags {
  readonly bootstrapServer: string;
  readonly timeout: string;
  readonly json?: boolean;
  readonly clientId?: string;
  /** Read from the --command-config file or the profile. */
  readonly sasl?: SaslOptions;
  readonly tls?: KafkaOptions['tls'];
}

export function withCommonOptions(command: Command): Command {
  return command
    .addOption(
      new Option('--bootstrap-server <host:port,...>', 'brokers to connect to')
        .env('KAFKA_BOOTSTRAP_SERVERS')
        .default('localhost:9092'),
    )
    .option('--command-config <file>', "client properties file, as for Kafka's tools")
    .option('--profile <name>', 'saved connection to use; see "tidelog profile" (env: TIDELOG_PROFILE)')
    .option('--timeout <ms>', 'request timeout, in milliseconds or as a duration such as 5s', milliseconds, '30000')
    .option('--json', 'print the output as JSON')
    .hook('preAction', readCommandConfig);
}

/**
 * Returns the properties file for a command. A profile that is not named on the command line applies only if no other
 * address is given, so that its credentials are never sent to another cluster.
 */
function configFileOf(command: Command): string | undefined {
  const { commandConfig, profile } = command.opts<{ readonly commandConfig?: string; readonly profile?: string }>();
  if (commandConfig !== undefined && profile !== undefined) {
    throw new Error('specify only one of --profile and --command-config');
  }
  if (profile !== undefined) return profileFile(profile);
  const source = command.getOptionValueSource('bootstrapServer');
  if (commandConfig !== undefined || source === 'cli') return commandConfig;
  const name = process.env['TIDELOG_PROFILE'] || (source === 'env' ? undefined : currentProfile());
  return name === undefined ? undefined : profileFile(name);
}

/** Reads a client properties file and the certificates that it names, and prints its warnings. */
export async function readClientConfig(file: string): Promise<ClientProperties & Pick<CommonFlags, 'tls'>> {
  const { readLimitedFile } = await import('@tidelog/base/text-file');
  const { readProperties } = await import('@tidelog/config');
  const { tlsOfProperties } = await import('@tidelog/security');
  const { clientPropertiesOf } = await import('./client-properties.ts');
  const texts = readProperties(file);
  const properties = clientPropertiesOf(texts, file);
  for (const warning of properties.warnings) console.error(warning);
  if (!properties.usesTls) return properties;
  return { ...properties, tls: await tlsOfProperties(texts, readLimitedFile) };
}

/** Applies the properties file. It overrides the environment and defaults, but not command-line options. */
async function readCommandConfig(command: Command): Promise<void> {
  const file = configFileOf(command);
  if (file === undefined) return;
  const properties = await readClientConfig(file);
  if (command.getOptionValueSource('bootstrapServer') === 'default' && properties.isAddressMissing) {
    throw new Error(`${file} does not set bootstrap.servers: add that property, or specify --bootstrap-server`);
  }
  const take = (option: string, key: keyof ClientSettings): void => {
    const value = properties[key];
    if (value !== undefined && command.getOptionValueSource(option) !== 'cli') command.setOptionValue(option, value);
  };
  take('bootstrapServer', 'bootstrapServers');
  take('clientId', 'clientId');
  take('timeout', 'timeoutMs');
  for (const key of ['sasl', 'tls', 'registry'] as const) command.setOptionValue(key, properties[key]);
}

/**
 * Runs a command with a client and closes the client afterward. On a terminal, the command fails immediately if the
 * cluster is unreachable. In a script, most commands wait for the cluster as Kafka's tools do, because the script may
 * have just started it.
 */
export async function withClient<T>(flags: CommonFlags, run: (kafka: Kafka) => Promise<T>): Promise<T> {
  const { bootstrapServer: brokers, timeout, clientId, tls, sasl } = flags;
  await using kafka = createClient(brokers, Number(timeout), { clientId, tls, sasl }, new WaitNotices());
  try {
    if (process.stderr.isTTY) await checkReachable(kafka);
    return await run(kafka);
  } catch (error) {
    throw error instanceof Error ? explainLostBroker(kafka, error) : error;
  }
}

/** Validates an integer option and returns it unchanged. */
export function wholeNumber(text: string): string {
  if (!/^[+-]?\d+$/.test(text)) throw new InvalidArgumentError('Expected a whole number.');
  return text;
}

/** Accumulates the values of a repeatable option. */
export function collect(value: string, all: readonly string[]): string[] {
  return [...all, value];
}

/** Returns a name given as an argument or as an option: `topics create orders` or `topics create --topic orders`. */
export function oneName(option: string, alone: string | undefined, named: string | undefined): string {
  if (alone !== undefined && named !== undefined && alone !== named) {
    throw new Error(`conflicting values: argument "${alone}" and ${option} "${named}"`);
  }
  const name = named ?? alone;
  if (name === undefined) throw new Error(`missing argument: specify it directly or with ${option} <value>`);
  return name;
}

/**
 * Parses lists such as `a=1,b=2` into pairs. A comma ends a value only if another key follows, so
 * `cleanup.policy=compact,delete` is one pair. As in Kafka's tools, square brackets quote an ambiguous value.
 */
export function keyValues(texts: readonly string[], option: string): { name: string; value: string }[] {
  return texts.flatMap(splitPairs).map((text) => {
    const at = text.indexOf('=');
    if (at <= 0) throw new Error(`invalid ${option} "${text}": expected key=value`);
    const value = text.slice(at + 1);
    return { name: text.slice(0, at).trim(), value: /^\[.*\]$/.test(value) ? value.slice(1, -1) : value };
  });
}

function splitPairs(text: string): string[] {
  return text.split(/,(?![^[]*\])(?=\s*[A-Za-z][\w.-]*=)/);
}
