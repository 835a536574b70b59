/**
 * Loads the key store and the trust store from the `ssl.keystore.*` and `ssl.truststore.*` settings. PEM (in a file or
 * inline) and PKCS#12 are supported. A JKS file is rejected with the command that converts it.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { ConfigError, type BrokerKey } from '@tidelog/config';
import { errorMessage } from '@tidelog/base';
import { decodeText, textDecoderOf } from '@tidelog/base/text-file';
import { onlyPemBlocks, pemBlocks } from './pem.ts';
import { readPkcs12, type KeyStoreContent } from './pkcs12.ts';
import type { SslSettings } from './ssl-settings.ts';

/** The private key, certificate chain and trusted certificates in PEM format, named as in Node's TLS options. */
export interface Stores {
  readonly key?: string;
  readonly cert?: string;
  /** The trusted CA certificates. If omitted, Node's default CAs are trusted. */
  readonly ca?: string[];
}

export type ReadFile = (path: string) => Buffer | Promise<Buffer>;

const files = {
  keystore: { location: 'ssl.keystore.location', type: 'ssl.keystore.type', password: 'ssl.keystore.password' },
  key: { location: 'ssl.keystore.key.location', type: 'ssl.keystore.type', password: 'ssl.keystore.password' },
  truststore: { location: 'ssl.truststore.location', type: 'ssl.truststore.type', password: 'ssl.truststore.password' },
} as const;

export async function readStores(ssl: SslSettings, readFile: ReadFile): Promise<Stores> {
  const own = await readKeyStore(ssl, readFile);
  const trusted = await readTrustStore(ssl, readFile);
  return {
    ...(own?.key !== undefined && { key: own.key, cert: own.certificates.join('') }),
    ...(trusted && { ca: [...trusted.certificates] }),
  };
}

/** Returns the paths of the configured key store and trust store files. */
export function storeFiles(ssl: SslSettings): string[] {
  return [files.keystore, files.key, files.truststore]
    .map(({ location }) => ssl.of(location))
    .filter((path) => path !== '');
}

async function readKeyStore(ssl: SslSettings, readFile: ReadFile): Promise<KeyStoreContent | undefined> {
  const inline = ssl.of('ssl.keystore.key');
  const key = inline === '' ? 'ssl.keystore.location' : 'ssl.keystore.key';
  const reject = (why: string): never => rejected(ssl, key, why);
  const text = inline === '' ? undefined : `${inline}\n${ssl.of('ssl.keystore.certificate.chain')}`;
  const content = text === undefined ? await readKeyFiles(ssl, readFile) : contentOfPem(text);
  if (content === undefined) return undefined;
  if (content.key === undefined) return reject('no private key found');
  if (content.certificates.length === 0) return reject('no certificate found for the private key');
  // Decrypt the key once here, so that a wrong password is reported at startup.
  const passphrase = ssl.of('ssl.key.password') || ssl.of('ssl.keystore.password');
  try {
    const secret = createPrivateKey({ key: content.key, ...(passphrase !== '' && { passphrase }) });
    const [certificate = ''] = content.certificates;
    if (!new X509Certificate(certificate).checkPrivateKey(secret)) {
      return reject('the first certificate does not match the private key');
    }
    return { ...content, key: secret.export({ type: 'pkcs8', format: 'pem' }) };
  } catch (error) {
    if (error instanceof ConfigError) throw error;
    return reject(`cannot read the private key (check ssl.key.password): ${errorMessage(error)}`);
  }
}

/** Reads the key store file, and the private key from its own file if there is one, as in a Kubernetes TLS secret. */
async function readKeyFiles(ssl: SslSettings, readFile: ReadFile): Promise<KeyStoreContent | undefined> {
  const content = await readFileOf(files.keystore, ssl, readFile);
  const separate = await readFileOf(files.key, ssl, readFile);
  if (separate === undefined) return content;
  if (separate.key === undefined) return rejected(ssl, files.key.location, 'no private key found');
  return { key: separate.key, certificates: content?.certificates ?? [] };
}

async function readTrustStore(ssl: SslSettings, readFile: ReadFile): Promise<KeyStoreContent | undefined> {
  const inline = ssl.of('ssl.truststore.certificates');
  const content = inline === '' ? await readFileOf(files.truststore, ssl, readFile) : contentOfPem(inline);
  if (content?.certificates.length !== 0) return content;
  const key = inline === '' ? 'ssl.truststore.location' : 'ssl.truststore.certificates';
  return rejected(ssl, key, 'no certificate found');
}

const javaKeyStore = 0xfe_ed_fe_ed;

async function readFileOf(
  keys: (typeof files)[keyof typeof files],
  ssl: SslSettings,
  readFile: ReadFile,
): Promise<KeyStoreContent | undefined> {
  const path = ssl.of(keys.location);
  if (path === '') return undefined;
  if (path.includes('-----BEGIN ')) return rejected(ssl, keys.location, 'expected the path of a file, not PEM text');
  const reject = (why: string): never => rejected(ssl, keys.location, `${path} ${why}`);
  let bytes: Buffer;
  try {
    bytes = await readFile(path);
  } catch (error) {
    return reject(`cannot be read: ${errorMessage(error)}`);
  }
  if (bytes.length > 4 && bytes.readUInt32BE(0) === javaKeyStore) {
    return reject(
      'is in JKS format, which is not supported. Convert it to PKCS#12 and use the new file: keytool ' +
        `-importkeystore -srckeystore ${path} -destkeystore ${path.replace(/\.jks$/, '')}.p12 -deststoretype ` +
        'PKCS12',
    );
  }
  const isPem = textDecoderOf(bytes, { fatal: false }).decode(bytes).replaceAll('\0', '').includes('-----BEGIN ');
  if (isPem !== (ssl.of(keys.type).toUpperCase() === 'PEM')) {
    return reject(isPem ? `is a PEM file: set ${keys.type}=PEM` : `is not a PEM file, but ${keys.type} is PEM`);
  }
  try {
    if (isPem) return contentOfPem(decodeText(bytes, path, { withoutComments: onlyPemBlocks }));
  } catch (error) {
    return rejected(ssl, keys.location, errorMessage(error));
  }
  try {
    return await readPkcs12(bytes, ssl.of(keys.password));
  } catch (error) {
    return reject(`cannot be read as PKCS#12 (check ${keys.password}): ${errorMessage(error)}`);
  }
}

function contentOfPem(text: string): KeyStoreContent {
  const blocks = pemBlocks(text);
  const key = blocks.find(({ label }) => label.endsWith('PRIVATE KEY'))?.text;
  return { key, certificates: blocks.filter(({ label }) => label === 'CERTIFICATE').map(({ text }) => text) };
}

function rejected(ssl: SslSettings, key: BrokerKey, why: string): never {
  const name = ssl.nameOf(key);
  throw new ConfigError(name, `${name}: ${why}`);
}
