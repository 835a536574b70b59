/**
 * Verifies SASL credentials outside of a SASL exchange, for the console and the admin API. HTTP clients send the
 * password or the OAuth token itself, so the broker derives the SCRAM credential and compares it with the stored one.
 */
import { timingSafeEqual } from 'node:crypto';
import type { Clock } from '@tidelog/base';
import { storedIterations, type ScramCredential, type ScramMechanism } from '../sasl/core/scram-messages.ts';
import { scramCredential } from '../sasl/scram-hashes.ts';
import type { CheckToken } from '../sasl/server-mechanisms.ts';
import { isSameSecret } from '../secret-comparison.ts';

/** The users of one mechanism on one listener. */
export type UserSource =
  | { readonly kind: 'plain'; readonly passwords: Pick<ReadonlyMap<string, string>, 'get'> }
  | {
      readonly kind: 'scram';
      readonly mechanism: ScramMechanism;
      readonly credentialOf: (user: string) => ScramCredential | undefined;
    }
  | { readonly kind: 'bearer'; readonly check: CheckToken };

export interface AuthenticatedUser {
  /** For example `User:alice`. */
  readonly principal: string;
  /** Returns false once the password has changed, the user has been deleted or the token has expired. */
  isValid(): boolean;
}

/** The user, or the reason for rejecting the credentials. The reason is for the log, not for the client. */
export type UserVerdict = AuthenticatedUser | { readonly rejected: string };

const fakeSalting = { salt: Buffer.alloc(16), iterations: storedIterations.min };

export class UserAuthenticator {
  readonly #sources: readonly UserSource[];
  readonly #clock: Clock;

  constructor(sources: readonly UserSource[], clock: Clock) {
    this.#sources = sources;
    this.#clock = clock;
  }

  get acceptsPasswords(): boolean {
    return this.#sources.some(({ kind }) => kind !== 'bearer');
  }

  get acceptsTokens(): boolean {
    return this.#sources.some(({ kind }) => kind === 'bearer');
  }

  async checkPassword(user: string, password: string): Promise<UserVerdict> {
    if (password === '') return { rejected: 'empty password' };
    const principal = `User:${user}`;
    for (const source of this.#sources) {
      if (source.kind === 'plain') {
        const isValid = (): boolean => isSameSecret(password, source.passwords.get(user) ?? '');
        if (isValid()) return { principal, isValid };
      }
      if (source.kind !== 'scram') continue;
      // Derive a credential for unknown users too, so that timing does not reveal which users exist.
      const { storedKey } = await scramCredential(source.mechanism, password, source.credentialOf(user) ?? fakeSalting);
      const isValid = (): boolean => {
        const current = source.credentialOf(user)?.storedKey;
        return current?.length === storedKey.length && timingSafeEqual(current, storedKey);
      };
      if (isValid()) return { principal, isValid };
    }
    return { rejected: 'unknown user or invalid password' };
  }

  async checkToken(token: string): Promise<UserVerdict> {
    let rejected = 'invalid token';
    for (const source of this.#sources) {
      if (source.kind !== 'bearer') continue;
      const verdict = await source.check(token);
      if ('rejected' in verdict) rejected = verdict.rejected;
      else return { principal: `User:${verdict.user}`, isValid: () => this.#clock.wall() < verdict.expiresAt };
    }
    return { rejected };
  }
}
