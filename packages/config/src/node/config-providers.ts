/**
 * Config providers (KIP-297), which keep passwords out of the configuration itself:
 *
 *    ${env:NAME}   ${file:/run/secrets/kafka.properties:password}   ${directory:/run/secrets:password}
 *
 * As in Kafka, `config.providers` and `config.providers.<name>.class` define additional provider names. Placeholders
 * are resolved only in the static configuration, never in dynamic configuration received over the network.
 */
import { join } from 'node:path';
import { errorMessage } from '@tidelog/base';
import { readTextFile } from '@tidelog/base/text-file';
import { ConfigError } from '../config-value.ts';
import { checkEscapes, parseProperties, readPropertiesFile } from './properties-file.ts';

type Environment = Readonly<Record<string, string | undefined>>;
type Provide = (path: string, name: string, environment: Environment, setting: string) => string | undefined;

const providers: Readonly<Record<string, Provide>> = {
  env: (_path, name, environment) => environment[name],
  file: (path, name, _environment, setting) => {
    const property = parseProperties(readPropertiesFile(path), path).findLast(({ key }) => key === name);
    if (property !== undefined) checkEscapes(setting, property);
    return property?.value;
  },
  directory: (path, name) => readTextFile(join(path, name)),
};
/** The supported Kafka provider classes, by simple class name. */
const classes: Readonly<Record<string, Provide | undefined>> = {
  EnvVarConfigProvider: providers['env'],
  FileConfigProvider: providers['file'],
  DirectoryConfigProvider: providers['directory'],
};

const reference = /\$\{([\w-]+):(?:([^}]*):)?([^:}]+)\}/g;

/**
 * Replaces all provider placeholders with their values.
 * @throws {ConfigError} if a provider is unsupported or a value cannot be resolved.
 */
export function withProvidedValues(texts: ReadonlyMap<string, string>, environment: Environment): Map<string, string> {
  const named = { ...providers };
  const resolved = new Map<string, string>();
  for (const name of (texts.get('config.providers') ?? '').split(',').map((one) => one.trim())) {
    const key = `config.providers.${name}.class`;
    const className = texts.get(key);
    const provide = className === undefined ? named[name] : classes[className.slice(className.lastIndexOf('.') + 1)];
    if (name !== '' && provide === undefined) {
      throw new ConfigError(
        key,
        `${key}: unsupported config provider; expected one of ${Object.keys(classes).join(', ')}`,
      );
    }
    if (provide !== undefined) named[name] = provide;
  }
  for (const [key, text] of texts) {
    if (key.startsWith('config.providers.')) continue;
    resolved.set(
      key,
      text.replaceAll(reference, (whole, name: string, path: string | undefined, field: string) => {
        const provide = named[name];
        return provide === undefined ? whole : valueOf(key, whole, () => provide(path ?? '', field, environment, key));
      }),
    );
  }
  return resolved;
}

/** Returns true if the text contains a config provider placeholder such as `${env:NAME}`. */
export function hasPlaceholder(text: string): boolean {
  return text.search(reference) >= 0;
}

function valueOf(key: string, whole: string, provide: () => string | undefined): string {
  let why = 'the variable or key does not exist';
  try {
    const value = provide();
    if (value !== undefined) return value;
  } catch (error) {
    why = errorMessage(error);
  }
  throw new ConfigError(key, `${key}: cannot resolve ${whole}: ${why}`);
}
