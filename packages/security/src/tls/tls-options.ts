/** Converts the `ssl.*` settings to Node's TLS options for servers and clients. */
import { X509Certificate } from 'node:crypto';
import type { ConnectionOptions, SecureVersion, TlsOptions } from 'node:tls';
import { ConfigError, splitList, type BrokerKey } from '@tidelog/config';
import { nodeTls } from '@tidelog/base';
import type { Stores } from './key-stores.ts';
import { pemOf } from './pem.ts';
import type { SslSettings } from './ssl-settings.ts';

/** The server closes a connection whose TLS handshake takes longer than this. */
const handshakeTimeoutMs = 10_000;

export function serverTlsOptions(ssl: SslSettings, stores: Stores): TlsOptions {
  const clientAuth = ssl.of('ssl.client.auth');
  return {
    ...withTrustAnchors(stores),
    ...algorithms(ssl),
    requestCert: clientAuth !== 'none',
    rejectUnauthorized: clientAuth === 'required',
    handshakeTimeout: handshakeTimeoutMs,
  };
}

export function clientTlsOptions(ssl: SslSettings, stores: Stores): ConnectionOptions {
  const checksNames = ssl.of('ssl.endpoint.identification.algorithm') !== '';
  return {
    ...withTrustAnchors(stores),
    ...algorithms(ssl),
    ...(!checksNames && { checkServerIdentity: () => undefined }),
  };
}

/** OpenSSL's trust settings (X509_CERT_AUX) with the one trusted use anyExtendedKeyUsage. */
const trustedForAnyUse = Buffer.from('300830060604551d2500', 'hex');

/**
 * Makes every certificate of the truststore a trust anchor, as in Java. OpenSSL accepts only a self-signed one, unless
 * it carries trust settings. Node's `allowPartialTrustChain` is no alternative, because servers ignore it.
 */
function withTrustAnchors(stores: Stores): Stores {
  const anchorOf = (pem: string): string => {
    const certificate = new X509Certificate(pem);
    if (certificate.checkIssued(certificate)) return pem;
    return pemOf('TRUSTED CERTIFICATE', Buffer.concat([certificate.raw, trustedForAnyUse]).toString('base64'));
  };
  return stores.ca === undefined ? stores : { ...stores, ca: stores.ca.map(anchorOf) };
}

const versions: readonly SecureVersion[] = ['TLSv1.2', 'TLSv1.3'];

/** Placed ahead of Node's default ciphers: AES-128 is secure and uses about 25% less CPU than AES-256. */
const preferred = 'TLS_AES_128_GCM_SHA256';
function defaultCiphers(): string[] {
  return [
    preferred,
    ...nodeTls()
      .DEFAULT_CIPHERS.split(':')
      .filter((cipher) => cipher !== preferred),
  ];
}

function algorithms(ssl: SslSettings): Pick<TlsOptions, 'minVersion' | 'maxVersion' | 'ciphers'> {
  const enabled = splitList(ssl.of('ssl.enabled.protocols'));
  const unsupported = enabled.filter((version) => !versions.some((safe) => safe === version));
  if (unsupported.length > 0)
    reject(
      ssl,
      'ssl.enabled.protocols',
      `includes ${unsupported.join(', ')}, but only TLSv1.2 and TLSv1.3 are supported`,
    );
  const suites = splitList(ssl.of('ssl.cipher.suites')).map(openSslName);
  const known = nodeTls().getCiphers();
  const unknown = suites.filter((suite) => !known.includes(suite.toLowerCase()));
  if (unknown.length > 0)
    reject(ssl, 'ssl.cipher.suites', `includes ${unknown.join(', ')}, which OpenSSL does not support`);
  const ciphers = suites.length > 0 ? suites : defaultCiphers();
  // Disable a TLS version that has none of the configured ciphers; otherwise it would use its default ciphers.
  const allowed = versions.filter((version) => enabled.includes(version) && ciphers.some(isOf(version)));
  const [minVersion] = allowed;
  const maxVersion = allowed.at(-1);
  if (minVersion === undefined || maxVersion === undefined) {
    return reject(
      ssl,
      'ssl.enabled.protocols',
      'enables no TLS version that works with the ciphers in ssl.cipher.suites',
    );
  }
  return { minVersion, maxVersion, ciphers: ciphers.join(':') };
}

const isOf = (version: SecureVersion) => (cipher: string) => cipher.startsWith('TLS_') === (version === 'TLSv1.3');

function reject(ssl: SslSettings, key: BrokerKey, why: string): never {
  const name = ssl.nameOf(key);
  throw new ConfigError(name, `${name} ${why}`);
}

/**
 * Converts a standard cipher suite name, as used in Java and `ssl.cipher.suites`, to its OpenSSL name. The names differ
 * only before TLS 1.3: TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 becomes ECDHE-RSA-AES128-GCM-SHA256.
 */
function openSslName(suite: string): string {
  const match = /^TLS_([A-Z_]+)_WITH_([A-Z0-9_]+)$/.exec(suite);
  if (match === null) return suite;
  const [, exchange = '', cipher = ''] = match;
  const shortened = cipher
    .replace(/^AES_(\d+)/, 'AES$1')
    .replace('_CBC', '')
    .replace('CHACHA20_POLY1305_SHA256', 'CHACHA20_POLY1305');
  // OpenSSL names omit the key exchange algorithm if it is RSA.
  return `${exchange === 'RSA' ? '' : `${exchange}_`}${shortened}`.replaceAll('_', '-');
}
