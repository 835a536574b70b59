/**
 * Authenticates the requests of the admin API and the schema registry from their Authorization header:
 *
 *    Basic     the name and password of a PLAIN or SCRAM user
 *    Bearer    admin.token, a session token, or an OAuth token
 *
 * The web console exchanges the password for a session token, so that the browser does not store the password.
 */
import { hash } from 'node:crypto';
import { sleep, type Millis, type World } from '@tidelog/base';
import { isSameSecret } from '../secret-comparison.ts';
import type { AuthenticatedUser, UserAuthenticator, UserVerdict } from './user-authenticator.ts';

export interface AuthenticationOptions {
  /** The admin token and its principal (`admin.principal`), or undefined if no token is configured. */
  readonly token: { readonly value: string; readonly principal: string } | undefined;
  /** The SASL users of the broker's listeners, or undefined if no listener requires authentication. */
  readonly users: UserAuthenticator | undefined;
  /** How long to delay the response to a failed authentication (connection.failed.authentication.delay.ms). */
  readonly failedDelayMs: Millis;
}

export interface Caller extends AuthenticatedUser {
  readonly credential: 'none' | 'password' | 'session' | 'token';
}

export interface AuthenticationFailure {
  readonly kind: 'missing' | 'invalid' | 'overloaded';
  /** Why authentication failed. The reason is logged but not sent to the client. */
  readonly reason: string;
  readonly user?: string;
}

interface Session {
  readonly principal: string;
  readonly isValid: () => boolean;
}

const anonymous: Caller = { principal: 'User:ANONYMOUS', credential: 'none', isValid: () => true };
const sessionTokenBytes = 32;
const sessionLifetimeMs: Millis = 8 * 3_600_000;
/** When a principal with this many sessions signs in again, its oldest session ends. */
const maxSessionsPerPrincipal = 20;
const maxQueuedPasswordChecks = 100;

export class Authenticator {
  readonly #world: Pick<World, 'clock' | 'random' | 'timers'>;
  readonly #options: AuthenticationOptions;
  /** The active sessions by token, oldest first. */
  readonly #sessions = new Map<string, Session>();
  /** The latest valid credentials of each user. They bypass the queue, which anonymous clients can fill. */
  readonly #verified = new Map<string, { readonly digest: string; readonly caller: Caller }>();
  #lastPasswordCheck: Promise<unknown> = Promise.resolve();
  #queuedPasswordChecks = 0;

  constructor(world: Pick<World, 'clock' | 'random' | 'timers'>, options: AuthenticationOptions) {
    this.#world = world;
    this.#options = options;
  }

  get isRequired(): boolean {
    return this.#options.token !== undefined || this.#options.users !== undefined;
  }

  /** The kinds of credentials that can succeed. Empty if the cluster uses only client certificates and no token. */
  get methods(): ('password' | 'token')[] {
    const { token, users } = this.#options;
    return [
      ...(users?.acceptsPasswords === true ? (['password'] as const) : []),
      ...(token !== undefined || users?.acceptsTokens === true ? (['token'] as const) : []),
    ];
  }

  async authenticate(authorization: string | undefined): Promise<Caller | AuthenticationFailure> {
    if (!this.isRequired) return anonymous;
    if (authorization === undefined) return { kind: 'missing', reason: 'no credentials' };
    const [, scheme = '', value = ''] = /^(\w+) +(\S.*)$/.exec(authorization) ?? [];
    if (scheme.toLowerCase() === 'bearer') return await this.#byToken(value);
    if (scheme.toLowerCase() === 'basic') return await this.#byPassword(Buffer.from(value, 'base64').toString());
    return { kind: 'invalid', reason: 'unsupported authentication scheme' };
  }

  /** Starts a session and returns its token. The session ends early if the user's password changes. */
  startSession(user: AuthenticatedUser): string {
    const { clock, random } = this.#world;
    const { principal } = user;
    for (const [token, session] of this.#sessions) if (!session.isValid()) this.#sessions.delete(token);
    const own = [...this.#sessions].filter(([, session]) => session.principal === principal);
    const surplus = Math.max(0, own.length + 1 - maxSessionsPerPrincipal);
    for (const [token] of own.slice(0, surplus)) this.#sessions.delete(token);
    const token = random.bytes(sessionTokenBytes).toString('base64url');
    const endsAt = clock.monotonic() + sessionLifetimeMs;
    const isValid = (): boolean => this.#sessions.has(token) && clock.monotonic() < endsAt && user.isValid();
    this.#sessions.set(token, { principal, isValid });
    return token;
  }

  /** Ends the session whose token is in the Authorization header, if there is one. */
  endSession(authorization: string | undefined): void {
    this.#sessions.delete(authorization?.split(' ').at(-1) ?? '');
  }

  async #byToken(value: string): Promise<Caller | AuthenticationFailure> {
    const { token, users } = this.#options;
    if (token !== undefined && isSameSecret(value, token.value)) {
      return { principal: token.principal, credential: 'token', isValid: () => true };
    }
    const session = this.#sessions.get(value);
    if (session?.isValid() === true) return { ...session, credential: 'session' };
    const verdict = (await users?.checkToken(value)) ?? { rejected: 'invalid token' };
    return 'rejected' in verdict ? { kind: 'invalid', reason: verdict.rejected } : { ...verdict, credential: 'token' };
  }

  async #byPassword(pair: string): Promise<Caller | AuthenticationFailure> {
    const { users, failedDelayMs } = this.#options;
    // RFC 7617 allows no colon in a name. Such a name ends with a NUL character instead, as in SASL PLAIN.
    const colon = pair.indexOf(pair.includes('\0') ? '\0' : ':');
    if (colon < 1) return { kind: 'invalid', reason: 'malformed Basic credentials' };
    const user = pair.slice(0, colon);
    if (users === undefined) return { kind: 'invalid', reason: 'no listener uses SASL', user };
    const digest = hash('sha256', pair);
    const known = this.#verified.get(user);
    if (known !== undefined && isSameSecret(digest, known.digest) && known.caller.isValid()) return known.caller;
    if (this.#queuedPasswordChecks >= maxQueuedPasswordChecks) {
      return { kind: 'overloaded', reason: `${maxQueuedPasswordChecks} password checks are already queued`, user };
    }
    const verdict = await this.#enqueue(() => users.checkPassword(user, pair.slice(colon + 1)));
    if (!('rejected' in verdict)) {
      const caller: Caller = { ...verdict, credential: 'password' };
      this.#verified.set(user, { digest, caller });
      return caller;
    }
    await sleep(this.#world, failedDelayMs);
    return { kind: 'invalid', reason: verdict.rejected, user };
  }

  /**
   * Runs one password check at a time. Hashing a password uses the same thread pool as disk I/O, so concurrent checks
   * could delay disk operations.
   */
  #enqueue(check: () => Promise<UserVerdict>): Promise<UserVerdict> {
    this.#queuedPasswordChecks++;
    const verdict = this.#lastPasswordCheck.then(check).finally(() => this.#queuedPasswordChecks--);
    // Ignore a rejection here, because the caller handles it. The next check only needs to know when this one has
    // finished.
    this.#lastPasswordCheck = Promise.allSettled([verdict]).then(() => undefined);
    return verdict;
  }
}
