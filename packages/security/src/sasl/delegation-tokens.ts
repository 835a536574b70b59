/**
 * What a cluster's secret makes of delegation tokens (KIP-48). The metadata has a token's id and its owner; who knows
 * the HMAC of the id logs in by SCRAM with it, as a password in base64. So no password has to be kept anywhere.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { storedIterations, type ScramCredential, type ScramMechanism } from './core/scram-messages.ts';
import { scramCredential } from './scram-hashes.ts';

/** As it is in the metadata: what is made of one is remembered for as long as that object is there. */
export interface TokenId {
  readonly tokenId: string;
}

const hmacBytes = 64;

export class TokenSecret {
  readonly #key: string;
  readonly #hmacs = new WeakMap<TokenId, Buffer>();
  readonly #credentials = new WeakMap<TokenId, Map<ScramMechanism, Promise<ScramCredential>>>();

  /** delegation.token.secret.key: the same on all nodes. */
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

  /** The one of these tokens that somebody has who shows that HMAC. */
  find<Token extends TokenId>(tokens: Iterable<Token>, hmac: Buffer): Token | undefined {
    if (hmac.length !== hmacBytes) return undefined;
    for (const token of tokens) if (timingSafeEqual(this.hmacOf(token), hmac)) return token;
    return undefined;
  }

  /** What checks a login with the token; takes milliseconds the first time, off the loop. */
  credentialOf(token: TokenId, mechanism: ScramMechanism): Promise<ScramCredential> {
    const known = this.#credentials.get(token) ?? new Map<ScramMechanism, Promise<ScramCredential>>();
    this.#credentials.set(token, known);
    const credential = known.get(mechanism) ?? this.#makeCredential(token, mechanism);
    known.set(mechanism, credential);
    return credential;
  }

  #makeCredential(token: TokenId, mechanism: ScramMechanism): Promise<ScramCredential> {
    const salt = createHmac('sha256', this.#key).update(`salt ${token.tokenId}`).digest().subarray(0, 16);
    const password = this.hmacOf(token).toString('base64');
    return scramCredential(mechanism, password, { salt, iterations: storedIterations.min });
  }
}
