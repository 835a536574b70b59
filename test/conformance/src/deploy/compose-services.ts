/**
 * Loads Kafka service definitions taken from public compose files for the Apache, Confluent and Bitnami images, and
 * checks how Tidelog handles them when only the image name is changed.
 *
 * In compose-services.json, a service that is `like` another inherits its environment with the given changes (null
 * unsets a variable). `missing` is the text that Tidelog's error must contain if it cannot start, and `kafka` is the
 * error from Apache Kafka's own validation (KafkaConfig of 4.1). JVM options, logging options and most
 * Confluent-specific settings are omitted.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { collectProperties, SettingsError } from '@tidelog/config';
import { must } from '@tidelog/base';
import { nodeConfigOf } from '@tidelog/server';

interface Entry {
  readonly file: string;
  readonly service: string;
  readonly missing?: string;
  readonly kafka?: string;
  readonly like?: string;
  readonly environment: Readonly<Record<string, string | null>>;
}

export interface ComposeService {
  readonly name: string;
  readonly file: string;
  readonly service: string;
  readonly missing: string | undefined;
  readonly kafka: string | undefined;
  readonly environment: Readonly<Record<string, string>>;
}

export function composeServices(): ComposeService[] {
  const text = readFileSync(join(import.meta.dirname, 'compose-services.json'), 'utf8');
  const entries = JSON.parse(text) as Readonly<Record<string, Entry>>;
  const environmentOf = (name: string): Record<string, string> => {
    const { like, environment } = must(entries[name], `unknown service ${name}`);
    const all = { ...(like === undefined ? {} : environmentOf(like)), ...environment };
    return Object.fromEntries(Object.entries(all).filter((entry): entry is [string, string] => entry[1] !== null));
  };
  return Object.entries(entries).map(([name, { file, service, missing, kafka }]) => {
    return { name, file, service, missing, kafka, environment: environmentOf(name) };
  });
}

/** Returns the configuration errors that a node would log for a service, or an empty list if it would start. */
export function objectionsTo({ environment }: ComposeService): readonly string[] {
  try {
    nodeConfigOf(collectProperties({ environment }));
    return [];
  } catch (error) {
    if (error instanceof SettingsError) return error.errors.map(({ message }) => message);
    throw error;
  }
}

/** Returns the table for docs/start/compatibility.md, with one row per compose file and outcome. */
export function composeTable(): string {
  const rows = new Map<string, string[]>();
  for (const service of composeServices()) {
    const outcome = objectionsTo(service)[0] ?? 'starts';
    const [project = '', path = ''] = service.file.split(' ');
    const key = `| ${project} | ${path} | % | ${outcome.replaceAll('|', '\\|')} | ${service.kafka ?? 'accepts'} |`;
    rows.set(key, [...(rows.get(key) ?? []), service.service]);
  }
  const lines = Array.from(rows, ([row, services]) => row.replace('%', services.join(', ')));
  return ['| Project | Compose file | Services | Tidelog | Apache Kafka 4.1 |', '|---|---|---|---|---|', ...lines].join(
    '\n',
  );
}
