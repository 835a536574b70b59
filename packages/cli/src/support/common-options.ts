/** Options that every verb which talks to a cluster has. */
import { readFileSync } from 'node:fs';
import type { Kafka, KafkaOptions, SaslOptions } from '@tidelog/client';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { checkReachable, createClient } from './admin.ts';
import { clientPropertiesOf, type ClientSettings } from './client-properties.ts';

export interface CommonFlags {
  readonly bootstrapServer: string;
  readonly timeout: string;
  readonly json?: boolean;
  readonly clientId?: string;
  /** From the file of --command-config. */
  readonly sasl?: SaslOptions;
  readonly tls?: KafkaOptions['tls'];
}

export function withCommonOptions(command: Command): Command {
  return command
    .addOption(
      new Option('--bootstrap-server <host:port,...>', 'where the cluster is')
        .env('KAFKA_BOOTSTRAP_SERVERS')
        .default('localhost:9092'),
    )
    .option('--command-config <file>', "client properties, as Kafka's tools take them")
    .option('--timeout <ms>', 'how long to wait for an answer', wholeNumber, '30000')
    .option('--json', 'print JSON')
    .hook('preAction', readCommandConfig);
}

/** The command line wins over the file, the file over the environment and the defaults. */
async function readCommandConfig(command: Command): Promise<void> {
  const { commandConfig: file } = command.opts<{ readonly commandConfig?: string }>();
  if (file === undefined) return;
  const { collectProperties } = await import('@tidelog/config');
  const { tlsOfProperties } = await import('@tidelog/security');
  const texts = collectProperties({ file: readFileSync(file, 'utf8') });
  const properties = clientPropertiesOf(texts, file);
  const take = (option: string, key: keyof ClientSettings): void => {
    const value = properties[key];
    if (value !== undefined && command.getOptionValueSource(option) !== 'cli') command.setOptionValue(option, value);
  };
  take('bootstrapServer', 'bootstrapServers');
  take('clientId', 'clientId');
  take('timeout', 'timeoutMs');
  command.setOptionValue('sasl', properties.sasl);
  if (properties.usesTls) {
    command.setOptionValue('tls', await tlsOfProperties(texts, (path) => readFileSync(path)));
  }
  for (const warning of properties.warnings) console.error(warning);
}

/**
 * Runs a verb with a connection that is closed at its end. At a terminal it says at once that no broker answers; a
 * script may have started its cluster just now, and most verbs wait for that, as Kafka's tools do.
 */
export async function withClient<T>(flags: CommonFlags, run: (kafka: Kafka) => Promise<T>): Promise<T> {
  const { bootstrapServer: brokers, timeout, clientId, tls, sasl } = flags;
  await using kafka = createClient(brokers, Number(timeout), { clientId, tls, sasl });
  if (process.stderr.isTTY) await checkReachable(kafka);
  return await run(kafka);
}

/** For options that are numbers: rejects what is none before anything is done. */
export function wholeNumber(text: string): string {
  if (!/^[+-]?\d+$/.test(text)) throw new InvalidArgumentError('It must be a whole number.');
  return text;
}

/** For options that may be repeated. */
export function collect(value: string, all: readonly string[]): string[] {
  return [...all, value];
}

/** A name that may stand alone or behind its option: `topics create orders`, `topics create --topic orders`. */
export function oneName(option: string, alone: string | undefined, named: string | undefined): string {
  if (alone !== undefined && named !== undefined && alone !== named) {
    throw new Error(`say one name: "${alone}" or ${option} "${named}"`);
  }
  const name = named ?? alone;
  if (name === undefined) throw new Error(`say which: a name, or ${option} <name>`);
  return name;
}

/**
 * `key=value` texts as pairs. One text may have several, `a=1,b=2`: a comma ends a value only where another key
 * follows, so that `cleanup.policy=compact,delete` is one. Brackets hold what would be misread, as for Kafka's tools.
 */
export function keyValues(texts: readonly string[], option: string): { name: string; value: string }[] {
  return texts.flatMap(splitPairs).map((text) => {
    const at = text.indexOf('=');
    if (at <= 0) throw new Error(`${option} takes key=value, not "${text}"`);
    const value = text.slice(at + 1);
    return { name: text.slice(0, at).trim(), value: /^\[.*\]$/.test(value) ? value.slice(1, -1) : value };
  });
}

function splitPairs(text: string): string[] {
  return text.split(/,(?![^[]*\])(?=\s*[A-Za-z][\w.-]*=)/);
}
