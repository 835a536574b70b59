/**
 * The client side of SCRAM. The steps are separate functions so that the caller can run the slow password salting
 * between them, off the event loop.
 */
import { attributesOf, escapedName, scramIterations, xor, type ScramHash } from './scram-messages.ts';

export interface ClientFirst {
  readonly message: string;
  readonly bare: string;
  readonly nonce: string;
}

/** The parsed server-first message, which has the parameters for salting the password. */
export interface ServerFirst {
  readonly message: string;
  readonly nonce: string;
  readonly salt: Buffer;
  readonly iterations: number;
}

export interface ClientFinal {
  readonly message: string;
  /** The signature that the server must return to prove that it holds the user's credential. */
  readonly serverSignature: Buffer;
}

/** Builds the client-first message. Each of the `extensions` has the form `,name=value`, as in `,tokenauth=true`. */
export function clientFirst(user: string, nonce: string, extensions = ''): ClientFirst {
  const bare = `n=${escapedName(user)},r=${nonce}${extensions}`;
  return { message: `n,,${bare}`, bare, nonce };
}

/** Parses the server-first message. Throws if it is malformed or has an invalid nonce or iteration count. */
export function readServerFirst(first: ClientFirst, message: string): ServerFirst {
  const attributes = attributesOf(message);
  const nonce = attributes?.get('r') ?? '';
  const salt = Buffer.from(attributes?.get('s') ?? '', 'base64');
  const iterations = Number(attributes?.get('i'));
  if (salt.length === 0 || !Number.isInteger(iterations)) throw new Error('malformed SCRAM server-first message');
  if (!nonce.startsWith(first.nonce) || nonce === first.nonce) {
    throw new Error('the SCRAM server nonce does not extend the client nonce');
  }
  const { min, max } = scramIterations;
  if (iterations < min || iterations > max) {
    throw new Error(`the server requested ${iterations} iterations for SCRAM; expected between ${min} and ${max}`);
  }
  return { message, nonce, salt, iterations };
}

export function clientFinal(
  hash: ScramHash,
  saltedPassword: Buffer,
  { first, serverFirst }: { readonly first: ClientFirst; readonly serverFirst: ServerFirst },
): ClientFinal {
  // `biws` is the base64 encoding of the GS2 header (`n,,`) in the client-first message.
  const withoutProof = `c=biws,r=${serverFirst.nonce}`;
  const signed = `${first.bare},${serverFirst.message},${withoutProof}`;
  const clientKey = hash.hmac(saltedPassword, 'Client Key');
  const proof = xor(clientKey, hash.hmac(hash.digest(clientKey), signed));
  return {
    message: `${withoutProof},p=${proof.toString('base64')}`,
    serverSignature: hash.hmac(hash.hmac(saltedPassword, 'Server Key'), signed),
  };
}

/** Verifies the server-final message. Throws if the server fails to prove that it holds the user's credential. */
export function checkServerFinal(hash: ScramHash, final: ClientFinal, message: string): void {
  const signature = Buffer.from(attributesOf(message)?.get('v') ?? '', 'base64');
  if (signature.length === hash.byteLength && hash.isSame(signature, final.serverSignature)) return;
  throw new Error(
    'invalid SCRAM server signature: the server could not prove that it holds the credential of this user',
  );
}
