/** TLS for the properties of a client, as Kafka's tools take them: `ssl.truststore.location` and the like. */
import type { ConnectionOptions } from 'node:tls';
import type { Properties } from '@tidelog/config';
import { readStores, type ReadFile } from './key-stores.ts';
import { sslTexts } from './ssl-texts.ts';
import { clientTlsOptions } from './tls-options.ts';

/** Rejects with a ConfigError that names the key. */
export async function tlsOfProperties(properties: Properties, readFile: ReadFile): Promise<ConnectionOptions> {
  const ssl = sslTexts(properties);
  return clientTlsOptions(ssl, await readStores(ssl, readFile));
}
