/** The hash functions of SCRAM-SHA-256 and SCRAM-SHA-512, and password salting (PBKDF2) off the event loop. */
import { createHash, createHmac, pbkdf2, timingSafeEqual } from 'node:crypto';
import { credentialOf, type ScramCredential, type ScramHash, type ScramMechanism } from './core/scram-messages.ts';

function scramHash(mechanism: ScramMechanism, algorithm: string, byteLength: number): ScramHash {
  return {
    mechanism,
    byteLength,
    digest: (data) => createHash(algorithm).update(data).digest(),
    hmac: (key, data) => createHmac(algorithm, key).update(data).digest(),
    isSame: (one, other) => timingSafeEqual(one, other),
  };
}

export const scramHashes: Readonly<Record<ScramMechanism, ScramHash>> = {
  'SCRAM-SHA-256': scramHash('SCRAM-SHA-256', 'sha256', 32),
  'SCRAM-SHA-512': scramHash('SCRAM-SHA-512', 'sha512', 64),
};

export interface Salting {
  readonly salt: Buffer;
  readonly iterations: number;
}

export function saltedPassword(hash: ScramHash, password: string, { salt, iterations }: Salting): Promise<Buffer> {
  const algorithm = hash.mechanism === 'SCRAM-SHA-256' ? 'sha256' : 'sha512';
  return new Promise((resolve, reject) => {
    pbkdf2(password, salt, iterations, hash.byteLength, algorithm, (error, key) => {
      if (error === null) resolve(key);
      else reject(error);
    });
  });
}

/** Derives the credential that a server stores for a password. */
export async function scramCredential(
  mechanism: ScramMechanism,
  password: string,
  salting: Salting,
): Promise<ScramCredential> {
  const hash = scramHashes[mechanism];
  return credentialOf(hash, await saltedPassword(hash, password, salting), salting);
}
