/**
 * Converts a standard cipher suite name, as used in Java and `ssl.cipher.suites`, to its OpenSSL name. The names differ
 * only before TLS 1.3: TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 becomes ECDHE-RSA-AES128-GCM-SHA256.
 */
export function openSslName(suite: string): string {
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
