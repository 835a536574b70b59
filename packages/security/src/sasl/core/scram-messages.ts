/**
 * Message parsing and key derivation shared by the SCRAM client and server (RFC 5802, RFC 7677). Channel binding is not
 * supported.
 *
 *   client-first   n,,n=user,r=nonce
 *   server-first   r=nonce+more,s=salt,i=iterations
 *   client-final   c=biws,r=nonce+more,p=proof
 *   server-final   v=signature
 */

/**
 * The cryptographic functions of one SCRAM mechanism. They are injected because core modules cannot import Node APIs.
 */
export interface ScramHash {
  readonly mechanism: ScramMechanism;
  /** The length in bytes of a digest, a key and a signature. */
  readonly byteLength: number;
  digest(data: Buffer): Buffer;
  hmac(key: Buffer, data: Buffer | string): Buffer;
  /** Compares two buffers in constant time. */
  isSame(one: Buffer, other: Buffer): boolean;
}

export type ScramMechanism = 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

/** Kafka's numeric IDs of the SCRAM mechanisms, used in requests and metadata records. */
export const scramNumbers: Readonly<Record<ScramMechanism, number>> = { 'SCRAM-SHA-256': 1, 'SCRAM-SHA-512': 2 };
export const scramMechanisms: Readonly<Partial<Record<number, ScramMechanism>>> = {
  1: 'SCRAM-SHA-256',
  2: 'SCRAM-SHA-512',
};

/** The values that a server stores for a password. They can verify the password but cannot be used in its place. */
export interface ScramCredential {
  readonly salt: Buffer;
  readonly storedKey: Buffer;
  readonly serverKey: Buffer;
  readonly iterations: number;
}

/**
 * The range of iteration counts that a client accepts from a server. Fewer iterations make password guessing too cheap,
 * and more could exhaust the client's CPU.
 */
export const scramIterations = { min: 4096, max: 1_000_000 };
/** The iteration counts that Kafka allows for a stored credential. */
export const storedIterations = { min: 4096, max: 16_384 };

export function credentialOf(
  hash: ScramHash,
  saltedPassword: Buffer,
  { salt, iterations }: Pick<ScramCredential, 'salt' | 'iterations'>,
): ScramCredential {
  const storedKey = hash.digest(hash.hmac(saltedPassword, 'Client Key'));
  return { salt, iterations, storedKey, serverKey: hash.hmac(saltedPassword, 'Server Key') };
}

/** Parses `a=1,b=2` into a map keyed by attribute letter. Returns undefined for malformed or duplicate attributes. */
export function attributesOf(message: string): ReadonlyMap<string, string> | undefined {
  const attributes = new Map<string, string>();
  for (const part of message.split(',')) {
    if (part[1] !== '=' || attributes.has(part[0] ?? '')) return undefined;
    attributes.set(part[0] ?? '', part.slice(2));
  }
  return attributes;
}

export function escapedName(name: string): string {
  return name.replaceAll('=', '=3D').replaceAll(',', '=2C');
}

/** Unescapes a SCRAM user name. Returns undefined if it contains an invalid escape sequence. */
export function unescapedName(escaped: string): string | undefined {
  if (/=(?!2C|3D)/.test(escaped)) return undefined;
  return escaped.replaceAll('=2C', ',').replaceAll('=3D', '=');
}

export function xor(one: Buffer, other: Buffer): Buffer {
  return Buffer.from(one.map((byte, at) => byte ^ (other[at] ?? 0)));
}
