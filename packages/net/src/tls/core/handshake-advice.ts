/** The likely cause of a failed TLS handshake, derived from the Node.js or OpenSSL error code. */

export interface HandshakeAdvice {
  /** A short identifier of the cause, used as the key for log rate limiting. */
  readonly kind: string;
  readonly text: string;
}

const advice: readonly (HandshakeAdvice & { readonly codes: RegExp })[] = [
  {
    kind: 'plaintext',
    codes: /WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/,
    text: "the client sent plaintext to a TLS port. Check the client's security.protocol",
  },
  {
    kind: 'http',
    codes: /HTTP_REQUEST/,
    text: 'the client sent HTTP to a port that expects the Kafka protocol over TLS',
  },
  {
    kind: 'slow',
    codes: /HANDSHAKE_TIMEOUT/,
    text: 'the client did not complete the handshake in time; it may be using plaintext',
  },
  {
    kind: 'version',
    codes: /UNSUPPORTED_PROTOCOL|VERSION_TOO_LOW/,
    text: 'the client supports none of the TLS versions in ssl.enabled.protocols',
  },
  {
    kind: 'cipher',
    codes: /NO_SHARED|NO_SUITABLE/,
    text: "the client supports no cipher suite that matches ssl.cipher.suites and this node's key type",
  },
  {
    kind: 'no-certificate',
    codes: /DID_NOT_RETURN_A_CERTIFICATE/,
    text: "the client sent no certificate, but ssl.client.auth requires one. Check the client's ssl.keystore.location",
  },
  {
    kind: 'untrusted-server',
    codes: /ALERT_(UNKNOWN_CA|CERTIFICATE_UNKNOWN|BAD_CERTIFICATE|CERTIFICATE_EXPIRED)/,
    text:
      "the client does not trust this node's certificate or expects another host name. Check the client's " +
      "ssl.truststore.location and this node's advertised.listeners",
  },
  {
    kind: 'renegotiation',
    codes: /RENEGOTIATION/,
    text: 'the client attempted TLS renegotiation, which is not allowed',
  },
  { kind: 'expired', codes: /^CERT_HAS_EXPIRED/, text: 'the client certificate has expired' },
  {
    kind: 'early',
    codes: /^CERT_NOT_YET_VALID/,
    text: 'the client certificate is not valid yet. Check the clocks of both hosts',
  },
  {
    kind: 'untrusted-client',
    codes: /^(SELF_SIGNED|DEPTH_ZERO|UNABLE_TO)/,
    text: "the client certificate is not signed by a trusted CA. Check this listener's ssl.truststore.location",
  },
  {
    kind: 'disconnected',
    codes: /^ECONNRESET/,
    text: "the client disconnected during the handshake; it may not trust this node's certificate",
  },
];

export function handshakeAdvice(code: string): HandshakeAdvice {
  return advice.find(({ codes }) => codes.test(code)) ?? { kind: 'other', text: `unexpected error ${code}` };
}
