/** The mechanisms by which clients can log in at a listener. Each login has an exchange of its own. */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { Random } from '@tidelog/core';
import {
  authenticated,
  challenge,
  failed,
  type ServerExchange,
  type ServerMechanism,
  type ServerStep,
} from '@tidelog/net';
import { bearerRejection, bearerRegret, readBearerMessage } from './core/oauthbearer.ts';
import { checkPlain } from './core/plain.ts';
import type { ScramCredential, ScramHash, ScramMechanism } from './core/scram-messages.ts';
import { ScramServer, tokenIdOf, type ScramUsers } from './core/scram-server.ts';
import { scramHashes } from './scram-hashes.ts';

export function plainMechanism(passwordOf: (user: string) => string | undefined): ServerMechanism {
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
  const isSame = (one: string, other: string): boolean => timingSafeEqual(digest(one), digest(other));
  return { name: 'PLAIN', begin: () => ({ respond: (message) => checkPlain({ passwordOf, isSame }, message) }) };
}

export interface ScramOptions {
  readonly users: ScramUsers;
  /** Undefined where nobody logs in by delegation token. */
  readonly tokens: ScramTokens | undefined;
  readonly random: Random;
}

/** A delegation token that is valid now; undefined for all others. */
export type ScramTokens = (tokenId: string) => Promise<ScramToken | undefined>;

export interface ScramToken {
  readonly credential: ScramCredential;
  /** Kafka's form: `User:alice`. */
  readonly owner: string;
  /** In milliseconds since 1970. */
  readonly expiresAt: number;
}

export function scramMechanism(name: ScramMechanism, options: ScramOptions): ServerMechanism {
  return { name, begin: () => new ScramExchange(scramHashes[name], options) };
}

/** By password or by delegation token: the first message says which. */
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
      return this.#tokenId === undefined ? step : this.#judge(step, this.#tokenId);
    }
    this.#tokenId = tokenIdOf(message);
    if (this.#tokenId === undefined) return this.#begin(message, this.#options.users);
    return this.#beginByToken(message, this.#tokenId);
  }

  async #beginByToken(message: Buffer, tokenId: string): Promise<ServerStep> {
    const { tokens, users } = this.#options;
    if (tokens === undefined) {
      return failed('the client has a delegation token, and delegation.token.secret.key is not set here', tokenId);
    }
    this.#token = await tokens(tokenId);
    return this.#begin(message, { secret: users.secret, credentialOf: () => this.#token?.credential });
  }

  #begin(message: Buffer, users: ScramUsers): ServerStep {
    this.#server = new ScramServer(this.#hash, users, this.#options.random.bytes(18).toString('base64url'));
    return this.#server.respond(message);
  }

  /** Who has shown a token acts as its owner, unless it was revoked since the first message. */
  async #judge(step: ServerStep, tokenId: string): Promise<ServerStep> {
    const token = await this.#options.tokens?.(tokenId);
    if (token === undefined) return failed('there is no such delegation token, or its time is over', tokenId);
    const { owner, expiresAt } = token;
    return step.kind === 'authenticated' ? { ...step, principal: owner, expiresAt, isByToken: true } : step;
  }
}

/** What a token says, once it has been checked; or why it is rejected. */
export type TokenVerdict =
  | { readonly user: string; /** In milliseconds since 1970. */ readonly expiresAt: number }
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
      const isRegret = bytes.equals(bearerRegret);
      return failed(isRegret ? this.#rejection : `${this.#rejection} (and the client did not take that for an answer)`);
    }
    const message = readBearerMessage(bytes);
    return message === undefined ? failed('the OAUTHBEARER message is malformed') : this.#judge(message);
  }

  async #judge({ token, authorizationId }: { token: string; authorizationId: string }): Promise<ServerStep> {
    const verdict = await this.#check(token);
    if ('rejected' in verdict) {
      this.#rejection = verdict.rejected;
      return challenge(bearerRejection);
    }
    const { user, expiresAt } = verdict;
    if (authorizationId === '' || authorizationId === user) return authenticated(user, { expiresAt });
    return failed('the token is for another user than the one that the client wants to act as', user);
  }
}
