/**
 * What both sides of SCRAM (RFC 5802, RFC 7677) need: its messages and its arithmetic. Channel binding is not offered.
 *
 *   client-first   n,,n=user,r=nonce
 *   server-first   r=nonce+more,s=salt,i=iterations
 *   client-final   c=biws,r=nonce+more,p=proof
 *   server-final   v=signature
 */

/** The functions of one hash. They are given, as what decides here must not reach for them itself. */
export interface ScramHash {
  readonly mechanism: ScramMechanism;
  /** Of a hash, a key and a signature. */
  readonly byteLength: number;
  digest(data: Buffer): Buffer;
  hmac(key: Buffer, data: Buffer | string): Buffer;
  /** In a time that does not tell where they differ. */
  isSame(one: Buffer, other: Buffer): boolean;
}

export type ScramMechanism = 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

/** Kafka's numbers, on the wire and in the metadata. */
export const scramNumbers: Readonly<Record<ScramMechanism, number>> = { 'SCRAM-SHA-256': 1, 'SCRAM-SHA-512': 2 };
export const scramMechanisms: Readonly<Partial<Record<number, ScramMechanism>>> = {
  1: 'SCRAM-SHA-256',
  2: 'SCRAM-SHA-512',
};

/** What a server keeps of a password: enough to check it, not enough to log in elsewhere. */
export interface ScramCredential {
  readonly salt: Buffer;
  readonly storedKey: Buffer;
  readonly serverKey: Buffer;
  readonly iterations: number;
}

/** What the server may ask for: less is too easy to guess, more is an attack on its clients. */
export const scramIterations = { min: 4096, max: 1_000_000 };
/** What Kafka's tools may store. */
export const storedIterations = { min: 4096, max: 16_384 };

export function credentialOf(
  hash: ScramHash,
  saltedPassword: Buffer,
  { salt, iterations }: Pick<ScramCredential, 'salt' | 'iterations'>,
): ScramCredential {
  const storedKey = hash.digest(hash.hmac(saltedPassword, 'Client Key'));
  return { salt, iterations, storedKey, serverKey: hash.hmac(saltedPassword, 'Server Key') };
}

/** `a=1,b=2` by their letters; undefined when it is something else. */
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

/** Undefined when it has an escape that there is not. */
export function plainName(escaped: string): string | undefined {
  if (/=(?!2C|3D)/.test(escaped)) return undefined;
  return escaped.replaceAll('=2C', ',').replaceAll('=3D', '=');
}

export function xor(one: Buffer, other: Buffer): Buffer {
  return Buffer.from(one.map((byte, at) => byte ^ (other[at] ?? 0)));
}
