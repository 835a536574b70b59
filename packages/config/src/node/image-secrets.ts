/**
 * The images of Apache and Confluent take names of files under /etc/kafka/secrets where Kafka has paths and passwords:
 * ssl.keystore.filename is for ssl.keystore.location, ssl.keystore.credentials for ssl.keystore.password.
 */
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

/** With what they stand for. A password whose file cannot be read is left out, and missed by who needs it. */
export function withImageSecrets(texts: Properties, readFile: (path: string) => Buffer): Properties {
  const all = new Map(texts);
  const complete = (keys: ReadonlyMap<string, string>, valueOf: (path: string) => string | undefined): void => {
    for (const [key, meant] of keys) {
      const name = texts.get(key);
      const value = name === undefined || texts.has(meant) ? undefined : valueOf(`${directory}/${name}`);
      if (value !== undefined) all.set(meant, value);
    }
  };
  complete(locations, (path) => path);
  complete(passwords, (path) => {
    try {
      return readFile(path).toString().trim();
    } catch {
      return undefined;
    }
  });
  return all;
}
