/**
 * Derives delegation token HMACs and SCRAM credentials from the cluster's secret key (KIP-48). A client authenticates
 * over SCRAM with the base64-encoded HMAC of the token ID as its password. The metadata log holds the token ID and
 * owner, but no password.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { storedIterations, type ScramCredential, type ScramMechanism } from './core/scram-messages.ts';
import { scramCredential } from './scram-hashes.ts';

/** A token object from the metadata image. Derived values are cached for the lifetime of that object. */
export interface TokenId {
  readonly tokenId: string;
}

const hmacBytes = 64;
const saltBytes = 16;

export class TokenSecret {
  readonly #key: string;
  readonly #hmacs = new WeakMap<TokenId, Buffer>();
  readonly #credentials = new WeakMap<TokenId, Map<ScramMechanism, Promise<ScramCredential>>>();

  /** `key` is `delegation.token.secret.key`, which must be the same on all nodes. */
  constructor(key: string) {
    this.#key = key;
  }

  hmacOf(token: TokenId): Buffer {
    const known = this.#hmacs.get(token);
    if (known !== undefined) return known;
    const hmac = createHmac('sha512', this.#key).update(token.tokenId).digest();
    this.#hmacs.set(token, hmac);
    return hmac;
  }

  /** Returns the token that has this HMAC, or undefined if there is none. */
  find<Token extends TokenId>(tokens: Iterable<Token>, hmac: Buffer): Token | undefined {
    if (hmac.length !== hmacBytes) return undefined;
    for (const token of tokens) if (timingSafeEqual(this.hmacOf(token), hmac)) return token;
    return undefined;
  }

  /** Returns the token's SCRAM credential. The first call derives it off the event loop, which takes milliseconds. */
  credentialOf(token: TokenId, mechanism: ScramMechanism): Promise<ScramCredential> {
    const known = this.#credentials.get(token) ?? new Map<ScramMechanism, Promise<ScramCredential>>();
    this.#credentials.set(token, known);
    const credential = known.get(mechanism) ?? this.#deriveCredential(token, mechanism);
    known.set(mechanism, credential);
    return credential;
  }

  #deriveCredential(token: TokenId, mechanism: ScramMechanism): Promise<ScramCredential> {
    const salt = createHmac('sha256', this.#key).update(`salt ${token.tokenId}`).digest().subarray(0, saltBytes);
    const password = this.hmacOf(token).toString('base64');
    return scramCredential(mechanism, password, { salt, iterations: storedIterations.min });
  }
}
