/**
 * Creates the files that compose files mount at /etc/kafka/secrets: keystores generated with keytool, and their
 * password files, as in the examples from Kafka and Confluent.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const password = 'confluent';

/** Creates every secret file named in the services' environment variables, and returns the directory to mount. */
export function createSecrets(environments: readonly Readonly<Record<string, string>>[]): string {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-secrets-'));
  const at = (name: string): string => join(directory, name);
  const keytool = (...args: readonly string[]): void => {
    execFileSync('keytool', [...args, '-storepass', password], { stdio: ['ignore', 'ignore', 'pipe'] });
  };
  const names = ['-alias', 'node', '-dname', 'CN=localhost', '-ext', 'san=dns:localhost'];
  keytool('-genkeypair', ...names, '-keyalg', 'EC', '-validity', '3650', '-keystore', at('keystore'));
  keytool('-exportcert', '-alias', 'node', '-file', at('certificate'), '-keystore', at('keystore'));
  keytool('-importcert', '-noprompt', '-alias', 'ca', '-file', at('certificate'), '-keystore', at('truststore'));
  for (const [key, name] of environments.flatMap(Object.entries<string>)) {
    if (key === 'KAFKA_SSL_KEYSTORE_FILENAME') copyFileSync(at('keystore'), at(name));
    if (key === 'KAFKA_SSL_TRUSTSTORE_FILENAME') copyFileSync(at('truststore'), at(name));
    if (/^KAFKA_SSL_\w+_CREDENTIALS$/.test(key)) writeFileSync(at(name), `${password}\n`);
  }
  chmodSync(directory, 0o755);
  return directory;
}
