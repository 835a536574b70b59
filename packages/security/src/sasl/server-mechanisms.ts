/** Server-side SASL mechanisms: PLAIN, SCRAM and OAUTHBEARER. Each authentication attempt has its own exchange. */
import type { Random } from '@tidelog/base';
import {
  authenticated,
  challenge,
  failed,
  type CredentialStatus,
  type ServerExchange,
  type ServerMechanism,
  type ServerStep,
} from '@tidelog/net';
import { isSameSecret } from '../secret-comparison.ts';
import { bearerErrorResponse, bearerErrorAck, readBearerMessage } from './core/oauthbearer.ts';
import { checkPlain } from './core/plain.ts';
import type { ScramCredential, ScramHash, ScramMechanism } from './core/scram-messages.ts';
import { ScramServer, tokenIdOf, type ScramUsers } from './core/scram-server.ts';
import { scramHashes } from './scram-hashes.ts';

const nonceBytes = 18;

export function plainMechanism(passwordOf: (user: string) => string | undefined): ServerMechanism {
  const users = { passwordOf, isSame: isSameSecret };
  return { name: 'PLAIN', begin: () => ({ respond: (message) => checkPlain(users, message) }) };
}

export interface ScramOptions {
  readonly users: ScramUsers;
  /** The delegation token lookup, or undefined if delegation tokens are disabled. */
  readonly tokens: ScramTokens | undefined;
  readonly random: Random;
}

/** Looks up a delegation token. Resolves to undefined if the token is unknown or has expired. */
export type ScramTokens = (tokenId: string) => Promise<ScramToken | undefined>;

interface ScramToken {
  readonly credential: ScramCredential;
  /** The principal that owns the token, for example `User:alice`. */
  readonly owner: string;
  /** The expiry time in milliseconds since the Unix epoch. */
  readonly expiresAt: number;
  readonly status?: () => CredentialStatus;
}

export function scramMechanism(name: ScramMechanism, options: ScramOptions): ServerMechanism {
  return { name, begin: () => new ScramExchange(scramHashes[name], options) };
}

/** One SCRAM exchange. The client-first message selects password or delegation token authentication. */
class ScramExchange implements ServerExchange {
  readonly #hash: ScramHash;
  readonly #options: ScramOptions;
  #server: ScramServer | undefined;
  #tokenId: string | undefined;
  #token: ScramToken | undefined;

  constructor(hash: ScramHash, options: ScramOptions) {
    this.#hash = hash;
    this.#options = options;
  }

  respond(message: Buffer): ServerStep | Promise<ServerStep> {
    if (this.#server !== undefined) {
      const step = this.#server.respond(message);
      return this.#tokenId === undefined ? step : this.#verify(step, this.#tokenId);
    }
    this.#tokenId = tokenIdOf(message);
    if (this.#tokenId === undefined) return this.#begin(message, this.#options.users);
    return this.#beginByToken(message, this.#tokenId);
  }

  async #beginByToken(message: Buffer, tokenId: string): Promise<ServerStep> {
    const { tokens, users } = this.#options;
    if (tokens === undefined) {
      return failed('the client sent a delegation token, but delegation.token.secret.key is not set', tokenId);
    }
    this.#token = await tokens(tokenId);
    return this.#begin(message, { secret: users.secret, credentialOf: () => this.#token?.credential });
  }

  #begin(message: Buffer, users: ScramUsers): ServerStep {
    const nonce = this.#options.random.bytes(nonceBytes).toString('base64url');
    this.#server = new ScramServer(this.#hash, users, nonce);
    return this.#server.respond(message);
  }

  /** Authenticates the client as the token's owner, unless the token was revoked after the first message. */
  async #verify(step: ServerStep, tokenId: string): Promise<ServerStep> {
    const token = await this.#options.tokens?.(tokenId);
    if (token === undefined) return failed('unknown or expired delegation token', tokenId);
    const { owner, expiresAt, status } = token;
    if (step.kind !== 'authenticated') return step;
    return { ...step, principal: owner, expiresAt, isByToken: true, ...(status && { status }) };
  }
}

/** The result of validating an OAUTHBEARER token: its user and expiry time, or the reason for rejecting it. */
export type TokenVerdict =
  | { readonly user: string; /** Unix time in milliseconds. */ readonly expiresAt: number }
  | { readonly rejected: string };

export type CheckToken = (token: string) => Promise<TokenVerdict>;

export function bearerMechanism(check: CheckToken): ServerMechanism {
  return { name: 'OAUTHBEARER', begin: () => new BearerExchange(check) };
}

class BearerExchange implements ServerExchange {
  readonly #check: CheckToken;
  #rejection: string | undefined;

  constructor(check: CheckToken) {
    this.#check = check;
  }

  respond(bytes: Buffer): ServerStep | Promise<ServerStep> {
    if (this.#rejection !== undefined) {
      const isAck = bytes.equals(bearerErrorAck);
      return failed(isAck ? this.#rejection : `${this.#rejection} (the client did not acknowledge the error)`);
    }
    const message = readBearerMessage(bytes);
    return message === undefined ? failed('malformed OAUTHBEARER message') : this.#verify(message);
  }

  async #verify({ token, authorizationId }: { token: string; authorizationId: string }): Promise<ServerStep> {
    const verdict = await this.#check(token);
    if ('rejected' in verdict) {
      this.#rejection = verdict.rejected;
      return challenge(bearerErrorResponse);
    }
    const { user, expiresAt } = verdict;
    if (authorizationId === '' || authorizationId === user) return authenticated(user, { expiresAt });
    return failed('the authorization ID differs from the user in the token', user);
  }
}
