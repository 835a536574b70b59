/**
 * OAUTHBEARER messages (RFC 7628). The client sends a token signed by an identity provider, followed by optional
 * extensions. The fields are separated by 0x01 (^A):
 *
 *   n,[a=user],^Aauth=Bearer token^A[name=value^A]^A
 *
 * The server responds to an invalid token with a JSON error. The client acknowledges it with a single 0x01, and
 * authentication then fails.
 */
export interface BearerMessage {
  readonly token: string;
  readonly authorizationId: string;
}

export function bearerMessage(token: string, extensions: Readonly<Record<string, string>> = {}): Buffer {
  const more = Object.entries(extensions).map(([name, value]) => `${name}=${value}\x01`);
  return Buffer.from(`n,,\x01auth=Bearer ${token}\x01${more.join('')}\x01`);
}

/** Parses the client's initial message. Returns undefined if it is malformed. */
export function readBearerMessage(bytes: Buffer): BearerMessage | undefined {
  const [header = '', ...parts] = bytes.toString().split('\x01');
  const [, authorizationId = ''] = /^n,(?:a=([^,]*))?,$/.exec(header) ?? [];
  // Each field ends with 0x01, and an additional 0x01 ends the message.
  const isComplete = header.startsWith('n,') && header.endsWith(',') && parts.at(-1) === '' && parts.at(-2) === '';
  const tokens = parts.filter((part) => /^auth=/i.test(part));
  const [, token] = /^auth=bearer +([-\w.~+/]+=*)$/i.exec(tokens[0] ?? '') ?? [];
  return !isComplete || tokens.length !== 1 || token === undefined ? undefined : { token, authorizationId };
}

/** The server's response to an invalid token. It deliberately omits the reason. */
export const bearerErrorResponse = '{"status":"invalid_token"}';
/** The client's acknowledgment of an error response. */
export const bearerErrorAck = Buffer.from([1]);
