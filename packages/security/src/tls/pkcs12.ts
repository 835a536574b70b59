/** Reads PKCS#12 stores, the format that Java's keytool writes. */
import crypto, { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import type { asn1 } from 'node-forge';
import { pemOf } from './pem.ts';

/** The private key and certificates of a store, in PEM format. */
export interface KeyStoreContent {
  readonly key: string | undefined;
  /** The certificate of the private key comes first, followed by the others in store order. */
  readonly certificates: readonly string[];
}

interface ParsedStore {
  readonly privateKey: KeyObject | null;
  readonly certificate: X509Certificate | null;
  readonly additionalCertificates: readonly X509Certificate[];
}

/** @types/node does not declare this function, and the test kit also runs on versions of Node.js that lack it. */
interface Pkcs12Parser {
  readonly parsePKCS12?: (bytes: Buffer, options: { readonly passphrase: string }) => ParsedStore;
}

const noCertificate = 'the store contains a private key but no matching certificate';

/** Parses a PKCS#12 store. Throws if the password is wrong or the data is not PKCS#12. */
export async function readPkcs12(bytes: Buffer, password: string): Promise<KeyStoreContent> {
  let store: ParsedStore | undefined;
  try {
    store = (crypto as Pkcs12Parser).parsePKCS12?.(bytes, { passphrase: password });
  } catch {
    // OpenSSL has disabled the ciphers of Java 8. node-forge reads them, and reports any other cause too.
  }
  return store === undefined ? await readWithForge(bytes, password) : contentOf(store);
}

function contentOf({ privateKey, certificate, additionalCertificates }: ParsedStore): KeyStoreContent {
  if (privateKey !== null && certificate === null) throw new Error(noCertificate);
  const certificates = certificate === null ? additionalCertificates : [certificate, ...additionalCertificates];
  const key = privateKey?.export({ type: 'pkcs8', format: 'pem' }).toString();
  return { key, certificates: certificates.map(String) };
}

async function readWithForge(bytes: Buffer, password: string): Promise<KeyStoreContent> {
  const { default: forge } = await import('node-forge');
  const pem = (label: string, tree: asn1.Asn1): string => {
    return pemOf(label, Buffer.from(forge.asn1.toDer(tree).getBytes(), 'latin1').toString('base64'));
  };
  const store = forge.pkcs12.pkcs12FromAsn1(forge.asn1.fromDer(bytes.toString('latin1')), false, password);
  const bags = store.safeContents.flatMap(({ safeBags }) => safeBags);
  const keys: string[] = [];
  const certificates: string[] = [];
  // node-forge decodes only RSA keys and certificates. Others are passed through as raw ASN.1.
  for (const { type, key, cert, asn1 } of bags) {
    if (cert) certificates.push(pem('CERTIFICATE', withSignedAlgorithm(forge.pki.certificateToAsn1(cert))));
    else if (type === forge.pki.oids['certBag']) certificates.push(pem('CERTIFICATE', asn1));
    else if (key) keys.push(pem('PRIVATE KEY', forge.pki.wrapRsaPrivateKey(forge.pki.privateKeyToAsn1(key))));
    else keys.push(pem('PRIVATE KEY', asn1));
  }
  const [key] = keys;
  if (key === undefined) return { key, certificates };
  const secret = createPrivateKey(key);
  const own = certificates.find((certificate) => new X509Certificate(certificate).checkPrivateKey(secret));
  if (own === undefined) throw new Error(noCertificate);
  return { key, certificates: [own, ...certificates.filter((certificate) => certificate !== own)] };
}

/**
 * Copies the signature algorithm from the signed part of a certificate to the outer field, since the two must be
 * identical. node-forge re-encodes the outer one and does not always preserve RSA-PSS parameters.
 */
function withSignedAlgorithm(certificate: asn1.Asn1): asn1.Asn1 {
  const [signed, , signature] = certificate.value as [asn1.Asn1, asn1.Asn1, asn1.Asn1];
  // The algorithm is the first sequence: only the version and the serial number precede it.
  const algorithm = (signed.value as asn1.Asn1[]).find(({ type }) => type === certificate.type);
  return algorithm === undefined ? certificate : { ...certificate, value: [signed, algorithm, signature] };
}
