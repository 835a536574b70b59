/**
 * The TLS certificates of one listener name, used both for inbound connections and for connections to that listener on
 * other nodes. Changed files are reloaded. Existing connections stay open, and new ones use the new certificates.
 */
import { createHash, X509Certificate } from 'node:crypto';
import type { ConnectionOptions, TlsOptions } from 'node:tls';
import { configDefinitions, ConfigError, type BrokerKey, type Properties } from '@tidelog/config';
import { nodeTls, type Disk } from '@tidelog/base';
import type { ListenerTls } from '@tidelog/net';
import { subjectName } from './core/distinguished-name.ts';
import { principalMapping } from './core/principal-mapping.ts';
import { readStores, storeFiles } from './key-stores.ts';
import { pemBlocks } from './pem.ts';
import { sslSettings, type SslSettings } from './ssl-settings.ts';
import { clientTlsOptions, serverTlsOptions } from './tls-options.ts';

export interface CertificatesOptions {
  /** Returns the current settings, which can change at runtime through dynamic broker configuration. */
  readonly texts: () => Properties;
  readonly listenerName: string;
  /** True if this node accepts connections on the listener, rather than only connecting to it. */
  readonly isListening: boolean;
  readonly disk: Pick<Disk, 'readFileAsync'>;
}

/** The `ssl.*` settings that can be updated dynamically for a listener. */
const changeable = [...configDefinitions.broker.values()]
  .filter(({ name, update }) => name.startsWith('ssl.') && update === 'per-broker')
  .map(({ name }) => name as BrokerKey);

/** Limits the size of a key store or trust store, because a dynamic setting can name any file on the broker. */
const maxStoreBytes = 2 * 1024 * 1024;

interface Current {
  /** This node's certificate, or undefined if no key store is configured. */
  readonly certificate: X509Certificate | undefined;
  /** The certificates in both stores, those that expire last first. */
  readonly stored: readonly X509Certificate[];
  /** The node's certificate, its CAs and the CAs of the clients that have connected. Other trusted CAs may expire. */
  readonly inUse: Set<X509Certificate>;
  /** For each CA of a client, one certificate that it issued. A reload looks up their CAs again. */
  readonly issuedBy: Map<X509Certificate, X509Certificate>;
  readonly hasTruststore: boolean;
  readonly server: TlsOptions;
  /** Client options with a secure context that all connections share, because creating one is slow. */
  readonly client: ConnectionOptions;
}

export class ListenerCertificates {
  readonly #options: CertificatesOptions;
  readonly inbound: ListenerTls | undefined;
  #current: Current;
  /** A hash of the settings and files at the last load attempt, whether or not it succeeded. */
  #digest: string;
  #refreshing: Promise<unknown> = Promise.resolve();

  private constructor(options: CertificatesOptions, ssl: SslSettings, current: Current, digest: string) {
    this.#options = options;
    this.#current = current;
    this.#digest = digest;
    if (!options.isListening) return;
    const mapping = principalMapping(ssl.of('ssl.principal.mapping.rules'));
    this.inbound = {
      options: () => this.#current.server,
      principalOf: (certificate) => {
        addClientIssuers(this.#current, certificate);
        const name = mapping(subjectName(certificate.raw));
        return name === undefined ? undefined : `User:${name}`;
      },
    };
  }

  /** Loads the certificates. Rejects with a ConfigError if they are missing or invalid. */
  static async read(options: CertificatesOptions): Promise<ListenerCertificates> {
    const ssl = sslSettings(options.texts(), options.listenerName);
    // Hash the files first, so that the next refresh detects a change between the two reads.
    const digest = await digestOf(options, ssl);
    const current = await readCurrent(options, ssl);
    requireTruststore(options, ssl, current);
    return new ListenerCertificates(options, ssl, current, digest);
  }

  get outbound(): ConnectionOptions {
    return this.#current.client;
  }

  get certificate(): X509Certificate | undefined {
    return this.#current.certificate;
  }

  /** The certificates whose expiry would make handshakes fail. */
  get inUse(): readonly X509Certificate[] {
    return [...this.#current.inUse];
  }

  /**
   * Reloads the certificates if the settings or files have changed, and returns whether it did. If the new ones are
   * invalid, it rejects with a ConfigError and keeps the previous ones.
   */
  refresh(): Promise<boolean> {
    // Reload one at a time, so that older settings cannot replace newer ones.
    const result = this.#refreshing.then(() => this.#reload());
    this.#refreshing = Promise.allSettled([result]);
    return result;
  }

  async #reload(): Promise<boolean> {
    const ssl = sslSettings(this.#options.texts(), this.#options.listenerName);
    const digest = await digestOf(this.#options, ssl);
    if (digest === this.#digest) return false;
    this.#digest = digest;
    const next = await this.#successor(ssl);
    // Rejecting a stored dynamic ssl.client.auth would leave the listener open. Without a truststore, it admits no one.
    if (this.#current.server.requestCert === true) requireTruststore(this.#options, ssl, next);
    this.#current = next;
    return true;
  }

  /** Validates proposed settings without applying them. Rejects with a ConfigError if they are unusable. */
  async check(texts: Properties): Promise<void> {
    const ssl = sslSettings(texts, this.#options.listenerName);
    requireTruststore(this.#options, ssl, await this.#successor(ssl));
  }

  async #successor(ssl: SslSettings): Promise<Current> {
    const next = await readCurrent(this.#options, ssl);
    if (this.certificate && next.certificate) checkSameName(ssl, this.certificate, next.certificate);
    for (const issued of this.#current.issuedBy.values()) addClientIssuers(next, issued);
    return next;
  }
}

/**
 * Hashes the settings and the file contents. The files are small, and modification times are unreliable when symbolic
 * links are swapped, as in Kubernetes.
 */
async function digestOf({ disk }: CertificatesOptions, ssl: SslSettings): Promise<string> {
  const hash = createHash('sha256');
  for (const key of changeable) hash.update(`${key}=${ssl.of(key)}\n`);
  for (const path of storeFiles(ssl)) {
    try {
      hash.update(await disk.readFileAsync(path, maxStoreBytes));
    } catch {
      hash.update('missing');
    }
  }
  return hash.digest('hex');
}

async function readCurrent({ isListening, disk }: CertificatesOptions, ssl: SslSettings): Promise<Current> {
  const stores = await readStores(ssl, (path) => disk.readFileAsync(path, maxStoreBytes));
  if (isListening && stores.cert === undefined) {
    const key = ssl.nameOf('ssl.keystore.location');
    throw new ConfigError(key, `${key} must be set: a TLS listener requires a private key and its certificate`);
  }
  const client = clientTlsOptions(ssl, stores);
  const parsed = pemBlocks([stores.cert, ...(stores.ca ?? [])].join('')).map(({ text }) => new X509Certificate(text));
  const certificate = stores.cert === undefined ? undefined : parsed[0];
  const stored = parsed.toSorted((a, b) => b.validToDate.getTime() - a.validToDate.getTime());
  const chains = { stored, inUse: new Set(certificate && [certificate]) };
  if (certificate !== undefined) addIssuers(chains, certificate);
  return {
    ...chains,
    issuedBy: new Map(),
    certificate,
    hasTruststore: stores.ca !== undefined,
    server: serverTlsOptions(ssl, { ca: [], ...stores }),
    client: { ...client, secureContext: nodeTls().createSecureContext(client) },
  };
}

function requireTruststore({ isListening }: CertificatesOptions, ssl: SslSettings, current: Current): void {
  if (!isListening || current.server.requestCert !== true || current.hasTruststore) return;
  const key = ssl.nameOf('ssl.client.auth');
  const fix = "set ssl.truststore.location to the CA of your clients' certificates";
  throw new ConfigError(key, `${key} requires a truststore: ${fix}`);
}

/** Follows the chain that a client presented up to the first stored CA. */
function addClientIssuers(current: Current, certificate: X509Certificate): void {
  const issuer = addIssuers(current, certificate);
  if (issuer !== undefined) current.issuedBy.set(issuer, certificate);
  else if (certificate.issuerCertificate !== undefined) addClientIssuers(current, certificate.issuerCertificate);
}

/** Marks the stored CAs of a certificate as in use, and returns its direct issuer. */
function addIssuers(
  { stored, inUse }: Pick<Current, 'stored' | 'inUse'>,
  certificate: X509Certificate,
): X509Certificate | undefined {
  const issuer = stored.find((one) => certificate.checkIssued(one) && certificate.verify(one.publicKey));
  if (issuer !== undefined && !inUse.has(issuer)) addIssuers({ stored, inUse: inUse.add(issuer) }, issuer);
  return issuer;
}

/**
 * Rejects a new certificate that has a different subject or lacks one of the previous alternative names. Installing the
 * wrong certificate would lock out every peer that verifies those names.
 */
function checkSameName(ssl: SslSettings, before: X509Certificate, after: X509Certificate): void {
  const reject = (key: BrokerKey, what: string): never => {
    throw new ConfigError(key, `the new certificate ${what} of the current one. If this is intended, set ${key}=true`);
  };
  const isAllowed = (key: BrokerKey): boolean => ssl.of(key).toLowerCase() === 'true';
  if (before.subject !== after.subject && !isAllowed('ssl.allow.dn.changes')) {
    reject('ssl.allow.dn.changes', 'does not have the distinguished name');
  }
  const names = (certificate: X509Certificate): string[] => certificate.subjectAltName?.split(', ') ?? [];
  const isMissing = names(before).some((name) => !names(after).includes(name));
  if (isMissing && !isAllowed('ssl.allow.san.changes'))
    reject('ssl.allow.san.changes', 'lacks subject alternative names');
}
