/** What the client of a handshake that failed probably did wrong, by the code that Node or OpenSSL gives for it. */

export interface HandshakeAdvice {
  /** Short, for telling one mistake from another. */
  readonly kind: string;
  readonly text: string;
}

const advice: readonly (HandshakeAdvice & { readonly codes: RegExp })[] = [
  {
    kind: 'plaintext',
    codes: /WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/,
    text: 'it speaks plaintext, and this port TLS (security.protocol of the client?)',
  },
  { kind: 'http', codes: /HTTP_REQUEST/, text: 'it speaks HTTP, and this port the Kafka protocol over TLS' },
  {
    kind: 'slow',
    codes: /HANDSHAKE_TIMEOUT/,
    text: 'it began no handshake, or did not end it in time; does it speak plaintext?',
  },
  {
    kind: 'version',
    codes: /UNSUPPORTED_PROTOCOL|VERSION_TOO_LOW/,
    text: 'it knows no version of TLS that ssl.enabled.protocols allows here',
  },
  {
    kind: 'cipher',
    codes: /NO_SHARED|NO_SUITABLE/,
    text: "it has nothing in common with ssl.cipher.suites and this node's kind of key",
  },
  {
    kind: 'nameless',
    codes: /DID_NOT_RETURN_A_CERTIFICATE/,
    text: 'it shows no certificate, which ssl.client.auth demands (ssl.keystore.location of the client?)',
  },
  {
    kind: 'distrusts',
    codes: /ALERT_(UNKNOWN_CA|CERTIFICATE_UNKNOWN|BAD_CERTIFICATE|CERTIFICATE_EXPIRED)/,
    text:
      "it does not trust this node's certificate, or looks for another name in it " +
      '(ssl.truststore.location of the client, advertised.listeners?)',
  },
  { kind: 'again', codes: /RENEGOTIATION/, text: 'it wants another TLS handshake on the same connection' },
  { kind: 'expired', codes: /^CERT_HAS_EXPIRED/, text: 'its certificate has expired' },
  { kind: 'early', codes: /^CERT_NOT_YET_VALID/, text: 'its certificate is not valid yet; do the clocks agree?' },
  {
    kind: 'foreign',
    codes: /^(SELF_SIGNED|DEPTH_ZERO|UNABLE_TO)/,
    text: 'its certificate was signed by nobody whom this listener trusts (ssl.truststore.location here?)',
  },
  {
    kind: 'left',
    codes: /^ECONNRESET/,
    text: "it left in the middle of the handshake; it may not trust this node's certificate",
  },
];

export function handshakeAdvice(code: string): HandshakeAdvice {
  return advice.find(({ codes }) => codes.test(code)) ?? { kind: 'other', text: `the handshake failed (${code})` };
}
