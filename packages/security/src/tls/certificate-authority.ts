/** Creates a private certificate authority (CA) and issues certificates from it, for tests and for trying out TLS. */
import { generateKeyPair, randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { promisify } from 'node:util';
import type { pki } from 'node-forge';

/** A certificate and its private key, both in PEM format. */
export interface Identity {
  readonly cert: string;
  readonly key: string;
}

export interface CertificateOptions {
  readonly commonName: string;
  readonly organization: string;
  readonly days: number;
  /** The host names and IP addresses of a server certificate (subject alternative names). */
  readonly hosts?: readonly string[];
}

const dayMs = 86_400_000;
const dnsName = 2;
const ipAddress = 7;

/** Creates a root CA, or an intermediate CA if `parent` is given. */
export async function createCertificateAuthority(options: CertificateOptions, parent?: Identity): Promise<Identity> {
  return await sign(options, parent, [
    { name: 'basicConstraints', cA: true, critical: true },
    { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true },
  ]);
}

export async function issueCertificate(authority: Identity, options: CertificateOptions): Promise<Identity> {
  const altNames = (options.hosts ?? []).map((host) => {
    return isIP(host) === 0 ? { type: dnsName, value: host } : { type: ipAddress, ip: host };
  });
  return await sign(options, authority, [
    { name: 'basicConstraints', cA: false },
    { name: 'keyUsage', digitalSignature: true, keyEncipherment: true, critical: true },
    { name: 'extKeyUsage', serverAuth: altNames.length > 0, clientAuth: true },
    ...(altNames.length > 0 ? [{ name: 'subjectAltName', altNames }] : []),
  ]);
}

/** Returns the extension that refers to the issuer's key, or none if the issuer does not identify its key. */
function authorityKeyIdentifierOf(issuer: pki.Certificate | undefined): Record<string, unknown>[] {
  const extension = issuer?.getExtension('subjectKeyIdentifier') as { subjectKeyIdentifier: string } | undefined;
  if (!extension) return [];
  const keyIdentifier = Buffer.from(extension.subjectKeyIdentifier, 'hex').toString('binary');
  return [{ name: 'authorityKeyIdentifier', keyIdentifier }];
}

async function sign(
  { commonName, organization, days }: CertificateOptions,
  authority: Identity | undefined,
  extensions: readonly Readonly<Record<string, unknown>>[],
): Promise<Identity> {
  const {
    default: { pki, md },
  } = await import('node-forge');
  const { publicKey, privateKey: key } = await promisify(generateKeyPair)('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const certificate = pki.createCertificate();
  const subject: pki.CertificateField[] = [
    { name: 'organizationName', value: organization },
    { name: 'commonName', value: commonName },
  ];
  const issuer = authority && pki.certificateFromPem(authority.cert);
  certificate.publicKey = pki.publicKeyFromPem(publicKey);
  // The leading 01 keeps the serial number positive, as X.509 requires.
  certificate.serialNumber = `01${randomBytes(15).toString('hex')}`;
  // Backdate the certificate by one day to tolerate clock skew.
  certificate.validity.notBefore = new Date(Date.now() - dayMs);
  certificate.validity.notAfter = new Date(Date.now() + days * dayMs);
  certificate.setSubject(subject);
  certificate.setIssuer(issuer?.subject.attributes ?? subject);
  // The key identifiers let a truststore distinguish CAs that have the same subject (RFC 5280, section 4.2.1.1).
  certificate.setExtensions([...extensions, { name: 'subjectKeyIdentifier' }, ...authorityKeyIdentifierOf(issuer)]);
  certificate.sign(pki.privateKeyFromPem(authority?.key ?? key), md.sha256.create());
  return { cert: pki.certificateToPem(certificate).replaceAll('\r', ''), key };
}
