/**
 * How far one connection is with its login (KIP-152), and what it may ask meanwhile: ApiVersions and the login itself.
 * Who is logged in may log in again on the same connection (KIP-368), as the same user and by the same mechanism, and
 * has to when the session ends.
 *
 *   nobody ─handshake─▶ exchanging ─succeeded─▶ logged in ─handshake─▶ exchanging ─▶ ...
 *                           └─────── failed ───▶ over
 */
import type { Millis } from '@tidelog/core';
import { ApiVersions, ErrorCode, SaslAuthenticate, SaslHandshake } from '@tidelog/protocol';

export interface LoginRules {
  /** In the order in which they are offered. */
  readonly mechanisms: readonly string[];
  /** connections.max.reauth.ms; 0 is no limit. */
  readonly maxReauthMs: (mechanism: string) => Millis;
}

export interface Login {
  readonly principal: string;
  /** How long what the client showed is valid. */
  readonly validMs?: Millis;
}

const loginApis: ReadonlySet<number> = new Set([SaslHandshake.key, SaslAuthenticate.key]);
/** Versions asked for twice, a handshake, a few messages: nobody needs more. */
const requestsBeforeLogin = 20;
/** Who logs in again so soon has misread how long the session lasts, unless half of it is over. */
const loginAgainMinMs: Millis = 1000;

export class LoginState {
  readonly #rules: LoginRules;
  #mechanism = '';
  #isExchanging = false;
  #isOver = false;
  #principal: string | undefined;
  #loggedInAt: Millis = 0;
  /** When the session ends. */
  #endsAt: Millis = Infinity;
  #requests = 0;

  constructor(rules: LoginRules) {
    this.#rules = rules;
  }

  /** Undefined before the first login. */
  get principal(): string | undefined {
    return this.#principal;
  }

  /** The login has failed, and the connection has to end. */
  get isOver(): boolean {
    return this.#isOver;
  }

  get mechanism(): string {
    return this.#mechanism;
  }

  /** Whether every request is allowed at that time, which is so most of the time. */
  isOpen(now: Millis): boolean {
    return this.#principal !== undefined && now < this.#endsAt && !this.#isOver;
  }

  /** Why a request must not be served, for the operator; undefined when it may be. */
  rejectionOf(apiKey: number, now: Millis): string | undefined {
    if (this.#isOver) return 'the client goes on after its login has failed';
    if (this.isOpen(now)) return undefined;
    if (this.#principal !== undefined) {
      if (loginApis.has(apiKey)) return undefined;
      return 'the session has ended, and the client has not logged in again in time';
    }
    if (++this.#requests > requestsBeforeLogin) {
      return `the client has sent over ${requestsBeforeLogin} requests without logging in`;
    }
    if (loginApis.has(apiKey) || apiKey === ApiVersions.key) return undefined;
    return 'the client has not logged in: its security.protocol has no SASL, and this listener asks for it';
  }

  /** The client names a mechanism. */
  onHandshake(mechanism: string, now: Millis): ErrorCode {
    const isFirst = this.#principal === undefined;
    if (this.#isExchanging) return this.#end(ErrorCode.ILLEGAL_SASL_STATE);
    const againMs = Math.min(loginAgainMinMs, (this.#endsAt - this.#loggedInAt) / 2);
    if (!isFirst && now - this.#loggedInAt < againMs) return ErrorCode.ILLEGAL_SASL_STATE;
    if (!this.#rules.mechanisms.includes(mechanism)) return this.#end(ErrorCode.UNSUPPORTED_SASL_MECHANISM);
    if (!isFirst && mechanism !== this.#mechanism) return this.#end(ErrorCode.ILLEGAL_SASL_STATE);
    this.#mechanism = mechanism;
    this.#isExchanging = true;
    return ErrorCode.NONE;
  }

  /** A message of the mechanism has come: whether it was expected. */
  onMessage(): boolean {
    if (!this.#isExchanging) this.#isOver = true;
    return this.#isExchanging;
  }

  /** How long the session lasts, 0 being for ever; or why the login does not count. */
  onSucceeded({ principal, validMs }: Login, now: Millis): Millis | string {
    if (this.#principal !== undefined && principal !== this.#principal) {
      this.#isOver = true;
      return `the connection belongs to ${this.#principal} and cannot go over to ${principal}`;
    }
    if (validMs !== undefined && validMs <= 0) {
      this.#isOver = true;
      return 'what the client showed is not valid any more';
    }
    this.#principal = principal;
    this.#isExchanging = false;
    this.#loggedInAt = now;
    const maxReauthMs = this.#rules.maxReauthMs(this.#mechanism);
    const lastsMs = Math.min(validMs ?? Infinity, maxReauthMs > 0 ? maxReauthMs : Infinity);
    this.#endsAt = now + lastsMs;
    return lastsMs === Infinity ? 0 : lastsMs;
  }

  onFailed(): void {
    this.#isOver = true;
  }

  #end(errorCode: ErrorCode): ErrorCode {
    this.#isOver = true;
    return errorCode;
  }
}
