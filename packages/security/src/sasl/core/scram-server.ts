/**
 * The server side of one SCRAM exchange. An unknown user goes through the whole exchange with a fake credential that
 * matches no password, so that neither the responses nor their timing reveal which users exist.
 *
 *   client-first ─▶ server-first ─▶ client-final ─▶ server-final, or failed
 */
import { authenticated, challenge, failed, type ServerStep } from '@tidelog/net';
import {
  attributesOf,
  unescapedName,
  storedIterations,
  xor,
  type ScramCredential,
  type ScramHash,
} from './scram-messages.ts';

const fakeSaltBytes = 16;

export interface ScramUsers {
  credentialOf(user: string): ScramCredential | undefined;
  /** A server-side secret from which the fake credential of an unknown user is derived deterministically. */
  readonly secret: Buffer;
}

interface Started {
  readonly user: string;
  readonly credential: ScramCredential;
  readonly isKnown: boolean;
  readonly channelBinding: string;
  /** The nonces accepted in the client-final message. librdkafka up to 2.6.0 prepends its own nonce a second time. */
  readonly nonces: readonly string[];
  /** The client-first and server-first messages, which the client proof covers. */
  readonly transcript: string;
}

/**
 * Matches the client-first message. The flag `n` means that the client does not support channel binding. The flag `y`
 * means that the client supports it but assumes that the server does not.
 */
const clientFirst = /^([ny],(?:a=([^,]*))?,)(n=([^,]+),r=([\x21-\x2b\x2d-\x7e]+)(?:,.*)?)$/;
const byToken = /,tokenauth=true(,|$)/i;
/**
 * The maximum size of a client message. It limits the memory that an unauthenticated client can occupy, because the
 * server keeps the client-first message until the client-final message arrives.
 */
const messageMaxBytes = 4096;

/**
 * Returns the delegation token ID in a client-first message, or undefined if the client uses a password. The token ID
 * takes the place of the user name (KIP-48).
 */
export function tokenIdOf(first: Buffer): string | undefined {
  if (first.length > messageMaxBytes) return undefined;
  const [, , , bare = '', escaped = ''] = clientFirst.exec(first.toString()) ?? [];
  return byToken.test(bare) ? unescapedName(escaped) : undefined;
}

export class ScramServer {
  readonly #hash: ScramHash;
  readonly #users: ScramUsers;
  /** The server's part of the nonce. */
  readonly #nonce: string;
  #started: Started | undefined;

  constructor(hash: ScramHash, users: ScramUsers, nonce: string) {
    this.#hash = hash;
    this.#users = users;
    this.#nonce = nonce;
  }

  respond(message: Buffer): ServerStep {
    if (message.length > messageMaxBytes) return failed(`the SCRAM message exceeds ${messageMaxBytes} bytes`);
    const text = message.toString();
    return this.#started === undefined ? this.#begin(text) : this.#finish(text, this.#started);
  }

  #begin(message: string): ServerStep {
    const [, header = '', authorizationId = '', bare = '', escaped = '', nonce = ''] = clientFirst.exec(message) ?? [];
    if (message.startsWith('p=')) return failed('the client requested channel binding, which is not supported');
    const user = unescapedName(escaped);
    if (!user) return failed('malformed SCRAM client-first message');
    if (authorizationId !== '' && unescapedName(authorizationId) !== user) {
      return failed('the authorization ID differs from the user name', user);
    }
    const known = this.#users.credentialOf(user);
    const credential = known ?? this.#fakeCredential(user);
    const wholeNonce = nonce + this.#nonce;
    const serverFirst = `r=${wholeNonce},s=${credential.salt.toString('base64')},i=${credential.iterations}`;
    this.#started = {
      user,
      credential,
      isKnown: known !== undefined,
      channelBinding: Buffer.from(header).toString('base64'),
      nonces: [wholeNonce, nonce + wholeNonce],
      transcript: `${bare},${serverFirst}`,
    };
    return challenge(serverFirst);
  }

  #finish(message: string, started: Started): ServerStep {
    const { user, credential, isKnown, channelBinding, nonces, transcript } = started;
    const proofAt = message.lastIndexOf(',p=');
    const attributes = attributesOf(message);
    const proof = Buffer.from(attributes?.get('p') ?? '', 'base64');
    if (proofAt < 0 || proof.length !== this.#hash.byteLength)
      return failed('malformed SCRAM client-final message', user);
    if (attributes?.get('c') !== channelBinding)
      return failed('the channel binding differs from the client-first message', user);
    if (!nonces.includes(attributes.get('r') ?? '')) {
      return failed('the SCRAM nonce does not match this exchange (possible replay)', user);
    }
    const signed = `${transcript},${message.slice(0, proofAt)}`;
    const clientKey = xor(proof, this.#hash.hmac(credential.storedKey, signed));
    const isRight = this.#hash.isSame(this.#hash.digest(clientKey), credential.storedKey);
    if (!isKnown) return failed(`unknown user for ${this.#hash.mechanism}`, user);
    if (!isRight) return failed('invalid password', user);
    // The client can delay its final message, so check that the credential is still current.
    if (this.#users.credentialOf(user)?.storedKey.equals(credential.storedKey) !== true) {
      return failed('the user was deleted or the password changed during authentication', user);
    }
    const signature = this.#hash.hmac(credential.serverKey, signed).toString('base64');
    return authenticated(user, { bytes: Buffer.from(`v=${signature}`) });
  }

  #fakeCredential(user: string): ScramCredential {
    const derive = (label: string): Buffer => this.#hash.hmac(this.#users.secret, `${label} ${user}`);
    const salt = derive('salt').subarray(0, fakeSaltBytes);
    return { salt, storedKey: derive('key'), serverKey: derive('key'), iterations: storedIterations.min };
  }
}
