/**
 * `ssl.cipher.suites` has the names of the standards, as Java does; OpenSSL has names of its own for what came before
 * TLS 1.3: TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 is ECDHE-RSA-AES128-GCM-SHA256 there.
 */
export function openSslName(suite: string): string {
  const match = /^TLS_([A-Z_]+)_WITH_([A-Z0-9_]+)$/.exec(suite);
  if (match === null) return suite;
  const [, exchange = '', cipher = ''] = match;
  const shortened = cipher
    .replace(/^AES_(\d+)/, 'AES$1')
    .replace('_CBC', '')
    .replace('CHACHA20_POLY1305_SHA256', 'CHACHA20_POLY1305');
  // Where the key is exchanged by RSA, it goes without saying.
  return `${exchange === 'RSA' ? '' : `${exchange}_`}${shortened}`.replaceAll('_', '-');
}
