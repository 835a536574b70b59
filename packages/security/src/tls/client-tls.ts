/** Builds TLS options from Kafka client properties such as `ssl.truststore.location`. */
import type { ConnectionOptions } from 'node:tls';
import type { Properties } from '@tidelog/config';
import { readStores, type ReadFile } from './key-stores.ts';
import { sslSettings } from './ssl-settings.ts';
import { clientTlsOptions } from './tls-options.ts';

/** Returns the TLS options for a client. Rejects with a ConfigError that names the invalid property. */
export async function tlsOfProperties(properties: Properties, readFile: ReadFile): Promise<ConnectionOptions> {
  const ssl = sslSettings(properties);
  return clientTlsOptions(ssl, await readStores(ssl, readFile));
}
