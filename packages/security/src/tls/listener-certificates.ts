/**
 * What TLS needs for the connections of one listener's name: those that come by it, and those to others by theirs.
 * Files that have changed are read again; connections that are open stay, new ones get the new certificates.
 */
import { createHash, X509Certificate } from 'node:crypto';
import type { ConnectionOptions, TlsOptions } from 'node:tls';
import { configDefinitions, ConfigError, type Properties } from '@tidelog/config';
import { nodeTls, type Disk } from '@tidelog/core';
import type { ListenerTls } from '@tidelog/net';
import { subjectName } from './core/distinguished-name.ts';
import { principalMapping } from './core/principal-mapping.ts';
import { readStores, storeFiles } from './key-stores.ts';
import { sslTexts, type SslTexts } from './ssl-texts.ts';
import { clientTlsOptions, serverTlsOptions } from './tls-options.ts';

export interface CertificatesOptions {
  /** As they are now: those for one listener can be changed while a broker runs. */
  readonly texts: () => Properties;
  readonly listenerName: string;
  /** This node has a listener of the name. */
  readonly isListening: boolean;
  readonly disk: Pick<Disk, 'readFile'>;
}

/** While the broker runs, and for one listener only. */
const changeable = [...configDefinitions.broker.values()]
  .filter(({ name, update }) => name.startsWith('ssl.') && update === 'per-broker')
  .map(({ name }) => name);

interface Current {
  /** Undefined where this node shows none. */
  readonly certificate: X509Certificate | undefined;
  readonly server: TlsOptions;
  /** With a context that all connections share: making one takes a while. */
  readonly client: ConnectionOptions;
}

export class ListenerCertificates {
  readonly #options: CertificatesOptions;
  readonly inbound: ListenerTls | undefined;
  #current: Current;
  /** Of the settings and files that were looked at last, usable or not. */
  #digest: string;

  private constructor(options: CertificatesOptions, ssl: SslTexts, current: Current) {
    this.#options = options;
    this.#current = current;
    this.#digest = digestOf(options, ssl);
    if (!options.isListening) return;
    const mapping = principalMapping(ssl.of('ssl.principal.mapping.rules'));
    this.inbound = {
      options: () => this.#current.server,
      principalOf: ({ raw }) => {
        const name = mapping(subjectName(raw));
        return name === undefined ? undefined : `User:${name}`;
      },
    };
  }

  /** Rejects with a ConfigError. */
  static async read(options: CertificatesOptions): Promise<ListenerCertificates> {
    const ssl = sslTexts(options.texts(), options.listenerName);
    return new ListenerCertificates(options, ssl, await readCurrent(options, ssl));
  }

  get outbound(): ConnectionOptions {
    return this.#current.client;
  }

  get certificate(): X509Certificate | undefined {
    return this.#current.certificate;
  }

  /**
   * Takes what settings and files have now; false when nothing has changed. Rejects with a ConfigError, and goes on as
   * before.
   */
  async refresh(): Promise<boolean> {
    const ssl = sslTexts(this.#options.texts(), this.#options.listenerName);
    const digest = digestOf(this.#options, ssl);
    if (digest === this.#digest) return false;
    this.#digest = digest;
    const next = await this.#successor(ssl);
    // A later call has found something newer, and may be done already.
    if (digest !== this.#digest) return false;
    this.#current = next;
    return true;
  }

  /** Rejects with a ConfigError where such settings could not take the place of the present ones. */
  async check(texts: Properties): Promise<void> {
    await this.#successor(sslTexts(texts, this.#options.listenerName));
  }

  async #successor(ssl: SslTexts): Promise<Current> {
    const next = await readCurrent(this.#options, ssl);
    if (this.certificate && next.certificate) checkSameName(ssl, this.certificate, next.certificate);
    return next;
  }
}

/** Files are small, and times are no help where they are links that are moved, as in Kubernetes. */
function digestOf({ disk }: CertificatesOptions, ssl: SslTexts): string {
  const hash = createHash('sha256');
  for (const key of changeable) hash.update(`${key}=${ssl.of(key)}\n`);
  for (const path of storeFiles(ssl)) {
    try {
      hash.update(disk.readFile(path));
    } catch {
      hash.update('missing');
    }
  }
  return hash.digest('hex');
}

async function readCurrent({ isListening, disk }: CertificatesOptions, ssl: SslTexts): Promise<Current> {
  const stores = await readStores(ssl, (path) => disk.readFile(path));
  if (isListening && stores.cert === undefined) {
    const key = ssl.nameOf('ssl.keystore.location');
    throw new ConfigError(key, `${key} must be set: a listener with TLS needs a private key and its certificate`);
  }
  const client = clientTlsOptions(ssl, stores);
  return {
    certificate: stores.cert === undefined ? undefined : new X509Certificate(stores.cert),
    server: serverTlsOptions(ssl, stores),
    client: { ...client, secureContext: nodeTls().createSecureContext(client) },
  };
}

/** A certificate that was mixed up with another one would lock out everybody who looks at the name. */
function checkSameName(ssl: SslTexts, before: X509Certificate, after: X509Certificate): void {
  const reject = (key: string, what: string): never => {
    throw new ConfigError(key, `the new certificate ${what} than the old one: set ${key}=true if that is meant`);
  };
  const isAllowed = (key: string): boolean => ssl.of(key).toLowerCase() === 'true';
  if (before.subject !== after.subject && !isAllowed('ssl.allow.dn.changes')) {
    reject('ssl.allow.dn.changes', 'has another name');
  }
  const names = (certificate: X509Certificate): string[] => certificate.subjectAltName?.split(', ') ?? [];
  const isMissing = names(before).some((name) => !names(after).includes(name));
  if (isMissing && !isAllowed('ssl.allow.san.changes')) reject('ssl.allow.san.changes', 'has fewer alternative names');
}
