/**
 * The server's side of SCRAM, one login. Who is not known goes the whole way with a credential that fits no password,
 * so that neither the answers nor their time tell which users there are.
 *
 *   client-first ─▶ server-first ─▶ client-final ─▶ server-final, or failed
 */
import { authenticated, challenge, failed, type ServerStep } from '@tidelog/net';
import {
  attributesOf,
  plainName,
  storedIterations,
  xor,
  type ScramCredential,
  type ScramHash,
} from './scram-messages.ts';

export interface ScramUsers {
  credentialOf(user: string): ScramCredential | undefined;
  /** Known to this server alone: what unknown users seem to have is made from it, the same one each time. */
  readonly secret: Buffer;
}

interface Started {
  readonly user: string;
  readonly credential: ScramCredential;
  readonly isKnown: boolean;
  readonly channelBinding: string;
  /** What the client has to send back. Up to 2.6.0 librdkafka puts its own part before that once more. */
  readonly nonces: readonly string[];
  /** The two first messages, which the proof is about. */
  readonly transcript: string;
}

/** `n`: the client knows no channel binding; `y`: it does, and takes this server for one that does not. */
const clientFirst = /^([ny],(?:a=([^,]*))?,)(n=([^,]+),r=([\x21-\x2b\x2d-\x7e]+)(?:,.*)?)$/;
const byToken = /,tokenauth=true(,|$)/i;
/** It is kept until the last message comes, for everybody who begins a login and has no password. */
const messageMaxBytes = 4096;

/** The delegation token by which the client logs in, if it is one: its id stands where the user would (KIP-48). */
export function tokenIdOf(first: Buffer): string | undefined {
  if (first.length > messageMaxBytes) return undefined;
  const [, , , bare = '', escaped = ''] = clientFirst.exec(first.toString()) ?? [];
  return byToken.test(bare) ? plainName(escaped) : undefined;
}

export class ScramServer {
  readonly #hash: ScramHash;
  readonly #users: ScramUsers;
  /** This side's part of the nonce. */
  readonly #nonce: string;
  #started: Started | undefined;

  constructor(hash: ScramHash, users: ScramUsers, nonce: string) {
    this.#hash = hash;
    this.#users = users;
    this.#nonce = nonce;
  }

  respond(message: Buffer): ServerStep {
    if (message.length > messageMaxBytes) return failed('the SCRAM message is longer than any name and nonce');
    const text = message.toString();
    return this.#started === undefined ? this.#begin(text) : this.#finish(text, this.#started);
  }

  #begin(message: string): ServerStep {
    const [, header = '', authorizationId = '', bare = '', escaped = '', nonce = ''] = clientFirst.exec(message) ?? [];
    if (message.startsWith('p=')) return failed('the client asks for channel binding, which is not offered');
    const user = plainName(escaped);
    if (!user) return failed('the first SCRAM message is malformed');
    if (authorizationId !== '' && plainName(authorizationId) !== user) {
      return failed('the client logs in as one user and wants to act as another (authorization id)', user);
    }
    const known = this.#users.credentialOf(user);
    const credential = known ?? this.#credentialOfNobody(user);
    const wholeNonce = nonce + this.#nonce;
    const answer = `r=${wholeNonce},s=${credential.salt.toString('base64')},i=${credential.iterations}`;
    this.#started = {
      user,
      credential,
      isKnown: known !== undefined,
      channelBinding: Buffer.from(header).toString('base64'),
      nonces: [wholeNonce, nonce + wholeNonce],
      transcript: `${bare},${answer}`,
    };
    return challenge(answer);
  }

  #finish(message: string, started: Started): ServerStep {
    const { user, credential, isKnown, channelBinding, nonces, transcript } = started;
    const proofAt = message.lastIndexOf(',p=');
    const attributes = attributesOf(message);
    const proof = Buffer.from(attributes?.get('p') ?? '', 'base64');
    if (proofAt < 0 || proof.length !== this.#hash.byteLength)
      return failed('the last SCRAM message is malformed', user);
    if (attributes?.get('c') !== channelBinding) return failed('the channel binding has changed on the way', user);
    if (!nonces.includes(attributes.get('r') ?? '')) {
      return failed('the nonce is not the one of this login: a replay?', user);
    }
    const signed = `${transcript},${message.slice(0, proofAt)}`;
    const clientKey = xor(proof, this.#hash.hmac(credential.storedKey, signed));
    const isRight = this.#hash.isSame(this.#hash.digest(clientKey), credential.storedKey);
    if (!isKnown) return failed(`there is no such user for ${this.#hash.mechanism}`, user);
    if (!isRight) return failed('the password is wrong', user);
    // The client chooses how long ago its first message was.
    if (this.#users.credentialOf(user)?.storedKey.equals(credential.storedKey) !== true) {
      return failed('the user was deleted or got another password during the login', user);
    }
    const signature = this.#hash.hmac(credential.serverKey, signed).toString('base64');
    return authenticated(user, { bytes: Buffer.from(`v=${signature}`) });
  }

  #credentialOfNobody(user: string): ScramCredential {
    const made = (what: string): Buffer => this.#hash.hmac(this.#users.secret, `${what} ${user}`);
    const salt = made('salt').subarray(0, 16);
    return { salt, storedKey: made('key'), serverKey: made('key'), iterations: storedIterations.min };
  }
}
