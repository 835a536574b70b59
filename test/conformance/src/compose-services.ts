/**
 * Kafka services of public compose files, as facts: what people start the images of Apache and Confluent with, and what
 * Tidelog makes of it when only the name of the image is changed.
 *
 * In compose-services.json a service that is `like` another has its environment with the given changes (null: not set);
 * `missing` is what Tidelog has to name when it cannot start with it, `kafka` what Apache Kafka's own check objects to
 * (KafkaConfig of 4.1). Left out are options of the JVM and its logs, and of Confluent's own settings all but a few.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { collectProperties, SettingsError } from '@tidelog/config';
import { must } from '@tidelog/core';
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
    const { like, environment } = must(entries[name], `no service ${name}`);
    const all = { ...(like === undefined ? {} : environmentOf(like)), ...environment };
    return Object.fromEntries(Object.entries(all).filter((entry): entry is [string, string] => entry[1] !== null));
  };
  return Object.entries(entries).map(([name, { file, service, missing, kafka }]) => {
    return { name, file, service, missing, kafka, environment: environmentOf(name) };
  });
}

/** What the first lines of the log would say; none when the node starts. */
export function objectionsTo({ environment }: ComposeService): readonly string[] {
  try {
    nodeConfigOf(collectProperties({ environment }));
    return [];
  } catch (error) {
    if (error instanceof SettingsError) return error.errors.map(({ message }) => message);
    throw error;
  }
}

/** A row per compose file and outcome, for docs/compatibility.md. */
export function composeTable(): string {
  const rows = new Map<string, string[]>();
  for (const service of composeServices()) {
    const outcome = objectionsTo(service)[0] ?? 'starts';
    const [project = '', path = ''] = service.file.split(' ');
    const key = `| ${project} | ${path} | % | ${outcome.replaceAll('|', '\\|')} | ${service.kafka ?? 'accepts'} |`;
    rows.set(key, [...(rows.get(key) ?? []), service.service]);
  }
  const lines = Array.from(rows, ([row, services]) => row.replace('%', services.join(', ')));
  return ['| project | compose file | services | Tidelog | Apache Kafka 4.1 |', '|---|---|---|---|---|', ...lines].join(
    '\n',
  );
}
