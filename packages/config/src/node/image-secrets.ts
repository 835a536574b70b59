/**
 * Supports the secret settings of the Apache and Confluent Docker images, whose values are file names under
 * /etc/kafka/secrets. `ssl.keystore.filename` supplies `ssl.keystore.location`, and `ssl.keystore.credentials` supplies
 * `ssl.keystore.password`.
 */
import { DiskError, errorMessage } from '@tidelog/base';
import { decodeText } from '@tidelog/base/text-file';
import { ConfigError } from '../config-value.ts';
import type { Properties } from './properties.ts';

const directory = '/etc/kafka/secrets';

const locations = new Map([
  ['ssl.keystore.filename', 'ssl.keystore.location'],
  ['ssl.truststore.filename', 'ssl.truststore.location'],
]);
const passwords = new Map([
  ['ssl.key.credentials', 'ssl.key.password'],
  ['ssl.keystore.credentials', 'ssl.keystore.password'],
  ['ssl.truststore.credentials', 'ssl.truststore.password'],
]);

export const imageSecretKeys: readonly string[] = [...locations.keys(), ...passwords.keys()];

/**
 * Adds the settings that the secret files supply. An unreadable password file is skipped here, and causes an error
 * later when the key store or trust store is loaded.
 * @throws {ConfigError} if a password file is not valid text.
 */
export function withImageSecrets(texts: Properties, readFile: (path: string) => Buffer): Properties {
  const all = new Map(texts);
  const complete = (
    keys: ReadonlyMap<string, string>,
    valueOf: (path: string, key: string) => string | undefined,
  ): void => {
    for (const [key, meant] of keys) {
      const name = texts.get(key);
      const value = name === undefined || texts.has(meant) ? undefined : valueOf(`${directory}/${name}`, key);
      if (value !== undefined) all.set(meant, value);
    }
  };
  complete(locations, (path) => path);
  complete(passwords, (path, key) => {
    try {
      return decodeText(readFile(path), path).trim();
    } catch (error) {
      if (error instanceof DiskError) return undefined;
      throw new ConfigError(key, `${key}: ${errorMessage(error)}`);
    }
  });
  return all;
}
