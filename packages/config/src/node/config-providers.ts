/**
 * Values that stand elsewhere (KIP-297), so that passwords need not be in the settings themselves:
 *
 *   ${env:NAME}   ${file:/run/secrets/kafka.properties:password}   ${directory:/run/secrets:password}
 *
 * Other names for these are given as in Kafka, by `config.providers` and `config.providers.<name>.class`. Only what is
 * set at the start is looked up, never what somebody changes over the network.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'dot-properties';
import { ConfigError } from '../config-value.ts';

type Environment = Readonly<Record<string, string | undefined>>;
type Provide = (place: string, name: string, environment: Environment) => string | undefined;

const providers: Readonly<Record<string, Provide>> = {
  env: (_place, name, environment) => environment[name],
  file: (place, name) => (parse(readFileSync(place, 'utf8')) as Record<string, string>)[name],
  directory: (place, name) => readFileSync(join(place, name), 'utf8'),
};
/** By the end of their names. */
const classes: Readonly<Record<string, Provide | undefined>> = {
  EnvVarConfigProvider: providers['env'],
  FileConfigProvider: providers['file'],
  DirectoryConfigProvider: providers['directory'],
};

const reference = /\$\{([\w-]+):(?:([^}]*):)?([^:}]+)\}/g;

/** Throws a ConfigError for a value that is not there. */
export function withProvidedValues(texts: ReadonlyMap<string, string>, environment: Environment): Map<string, string> {
  const named = { ...providers };
  const resolved = new Map<string, string>();
  for (const name of (texts.get('config.providers') ?? '').split(',').map((one) => one.trim())) {
    const key = `config.providers.${name}.class`;
    const className = texts.get(key);
    const provide = className === undefined ? named[name] : classes[className.slice(className.lastIndexOf('.') + 1)];
    if (name !== '' && provide === undefined) {
      throw new ConfigError(key, `${key}: there are ${Object.keys(classes).join(', ')}, and no others can run here`);
    }
    if (provide !== undefined) named[name] = provide;
  }
  for (const [key, text] of texts) {
    if (key.startsWith('config.providers.')) continue;
    resolved.set(
      key,
      text.replaceAll(reference, (whole, name: string, place: string | undefined, what: string) => {
        const provide = named[name];
        return provide === undefined ? whole : valueOf(key, whole, () => provide(place ?? '', what, environment));
      }),
    );
  }
  return resolved;
}

function valueOf(key: string, whole: string, provide: () => string | undefined): string {
  let why = 'there is no such value';
  try {
    const value = provide();
    if (value !== undefined) return value;
  } catch (error) {
    why = error instanceof Error ? error.message : String(error);
  }
  throw new ConfigError(key, `${key} is ${whole}: ${why}`);
}
