/** The client's side of SCRAM, as functions: the password is salted between them, off the loop, as that takes long. */
import { attributesOf, escapedName, scramIterations, xor, type ScramHash } from './scram-messages.ts';

export interface ClientFirst {
  readonly message: string;
  readonly bare: string;
  readonly nonce: string;
}

/** What the password has to be salted with. */
export interface ServerFirst {
  readonly message: string;
  readonly nonce: string;
  readonly salt: Buffer;
  readonly iterations: number;
}

export interface ClientFinal {
  readonly message: string;
  /** What the server has to prove that it knows the user too. */
  readonly serverSignature: Buffer;
}

/** `extensions`: `,name=value` each, as in `,tokenauth=true`. */
export function clientFirst(user: string, nonce: string, extensions = ''): ClientFirst {
  const bare = `n=${escapedName(user)},r=${nonce}${extensions}`;
  return { message: `n,,${bare}`, bare, nonce };
}

/** Throws when no honest server would say that. */
export function readServerFirst(first: ClientFirst, message: string): ServerFirst {
  const attributes = attributesOf(message);
  const nonce = attributes?.get('r') ?? '';
  const salt = Buffer.from(attributes?.get('s') ?? '', 'base64');
  const iterations = Number(attributes?.get('i'));
  if (salt.length === 0 || !Number.isInteger(iterations)) throw new Error('the first answer is no SCRAM message');
  if (!nonce.startsWith(first.nonce) || nonce === first.nonce) {
    throw new Error('the server has not added to the nonce of this login');
  }
  const { min, max } = scramIterations;
  if (iterations < min || iterations > max) {
    throw new Error(`the server asks for ${iterations} iterations, which is not between ${min} and ${max}`);
  }
  return { message, nonce, salt, iterations };
}

export function clientFinal(
  hash: ScramHash,
  saltedPassword: Buffer,
  { first, answer }: { readonly first: ClientFirst; readonly answer: ServerFirst },
): ClientFinal {
  // What stands before the user in the first message (`n,,`), in base64.
  const withoutProof = `c=biws,r=${answer.nonce}`;
  const signed = `${first.bare},${answer.message},${withoutProof}`;
  const clientKey = hash.hmac(saltedPassword, 'Client Key');
  const proof = xor(clientKey, hash.hmac(hash.digest(clientKey), signed));
  return {
    message: `${withoutProof},p=${proof.toString('base64')}`,
    serverSignature: hash.hmac(hash.hmac(saltedPassword, 'Server Key'), signed),
  };
}

/** Throws when the server does not know the password either: it is not the one that it seems to be. */
export function checkServerFinal(hash: ScramHash, final: ClientFinal, message: string): void {
  const signature = Buffer.from(attributesOf(message)?.get('v') ?? '', 'base64');
  if (signature.length === hash.byteLength && hash.isSame(signature, final.serverSignature)) return;
  throw new Error('the server could not prove that it knows the user: it is not the one that it seems to be');
}
