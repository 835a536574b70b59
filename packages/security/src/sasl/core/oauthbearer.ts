/**
 * OAUTHBEARER (RFC 7628): a token that somebody else has signed. Between 0x01 stand the token and extensions.
 *
 *   n,[a=user],^Aauth=Bearer token^A[name=value^A]^A
 *
 * A token that is rejected is answered with a JSON text. The client says that it has read it, with one 0x01, and the
 * login fails.
 */
export interface BearerMessage {
  readonly token: string;
  readonly authorizationId: string;
}

export function bearerMessage(token: string, extensions: Readonly<Record<string, string>> = {}): Buffer {
  const more = Object.entries(extensions).map(([name, value]) => `${name}=${value}\x01`);
  return Buffer.from(`n,,\x01auth=Bearer ${token}\x01${more.join('')}\x01`);
}

/** Undefined when it is no such message. */
export function readBearerMessage(bytes: Buffer): BearerMessage | undefined {
  const [header = '', ...parts] = bytes.toString().split('\x01');
  const [, authorizationId = ''] = /^n,(?:a=([^,]*))?,$/.exec(header) ?? [];
  // Every part ends in 0x01, and one more ends the message.
  const isWhole = header.startsWith('n,') && header.endsWith(',') && parts.pop() === '' && parts.pop() === '';
  const tokens = parts.filter((part) => /^auth=/i.test(part));
  const [, token] = /^auth=bearer +([-\w.~+/]+=*)$/i.exec(tokens[0] ?? '') ?? [];
  return !isWhole || tokens.length !== 1 || token === undefined ? undefined : { token, authorizationId };
}

/** What the client is told of a token that was rejected; it may say no more than that. */
export const bearerRejection = '{"status":"invalid_token"}';
/** The client has read the rejection. */
export const bearerRegret = Buffer.from([1]);
