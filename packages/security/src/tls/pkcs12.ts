/**
 * Key stores of PKCS#12, which is what Java's keytool writes. Node itself reads only those that have a key, and whose
 * ciphers OpenSSL still allows; those with nothing but trusted certificates, and the older ones, need a library.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { asn1 } from 'node-forge';
import { pemOf } from './pem.ts';

/** All as PEM. */
export interface KeyStoreContent {
  readonly key: string | undefined;
  /** That of the key first, then in the order of the store. */
  readonly certificates: readonly string[];
}

/** Throws when the password is wrong, or when this is no such store. */
export async function readPkcs12(bytes: Buffer, password: string): Promise<KeyStoreContent> {
  const { default: forge } = await import('node-forge');
  const pem = (label: string, tree: asn1.Asn1): string => {
    return pemOf(label, Buffer.from(forge.asn1.toDer(tree).getBytes(), 'latin1').toString('base64'));
  };
  const store = forge.pkcs12.pkcs12FromAsn1(forge.asn1.fromDer(bytes.toString('latin1')), false, password);
  const bags = store.safeContents.flatMap(({ safeBags }) => safeBags);
  const keys: string[] = [];
  const certificates: string[] = [];
  // What is not RSA is left as it stands.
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
  if (own === undefined) throw new Error('it has a key, but not the certificate of that key');
  return { key, certificates: [own, ...certificates.filter((certificate) => certificate !== own)] };
}

/**
 * A certificate names the algorithm of its signature twice, in what is signed and behind it, and both have to be the
 * same bytes. The library writes the second one anew, and the parameters of RSA-PSS not always as they were.
 */
function withSignedAlgorithm(certificate: asn1.Asn1): asn1.Asn1 {
  const [signed, , signature] = certificate.value as [asn1.Asn1, asn1.Asn1, asn1.Asn1];
  // Only the version and the serial number stand before it, and neither is a sequence.
  const algorithm = (signed.value as asn1.Asn1[]).find(({ type }) => type === certificate.type);
  return algorithm === undefined ? certificate : { ...certificate, value: [signed, algorithm, signature] };
}
