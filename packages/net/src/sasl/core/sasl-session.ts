/**
 * The SASL state machine of one inbound connection (KIP-152). Until the client has authenticated, it may send only
 * ApiVersions and SASL requests. An authenticated client may re-authenticate with the same principal and mechanism
 * (KIP-368), and must do so when its session expires.
 *
 *    initial ─handshake─▶ exchanging ─succeeded─▶ authenticated ─handshake─▶ exchanging ─▶ ...
 *                             └─────── failed ───▶ failed
 */
import type { Millis } from '@tidelog/base';
import { ApiVersions, ErrorCode, SaslAuthenticate, SaslHandshake } from '@tidelog/protocol';

export interface SaslSessionOptions {
  /** The enabled mechanisms, in the order in which they are advertised. */
  readonly mechanisms: readonly string[];
  /** connections.max.reauth.ms for a mechanism; 0 means no limit. */
  readonly maxReauthMs: (mechanism: string) => Millis;
}

export interface VerifiedCredentials {
  readonly principal: string;
  /** The remaining lifetime of the client's credentials. Undefined if they do not expire. */
  readonly validMs?: Millis;
}

const saslApis: ReadonlySet<number> = new Set([SaslHandshake.key, SaslAuthenticate.key]);
/** Maximum number of requests before authentication. A client needs two ApiVersions, a handshake and a few tokens. */
const maxUnauthenticatedRequests = 20;
/**
 * The minimum time between an authentication and the next re-authentication, capped at half the session lifetime. A
 * client that re-authenticates sooner has misread the lifetime.
 */
const minReauthIntervalMs: Millis = 1000;

export class SaslSession {
  readonly #rules: SaslSessionOptions;
  #mechanism = '';
  #isExchanging = false;
  #isOver = false;
  #principal: string | undefined;
  #authenticatedAt: Millis = 0;
  /** The monotonic time at which the session expires. */
  #endsAt: Millis = Infinity;
  #requests = 0;

  constructor(rules: SaslSessionOptions) {
    this.#rules = rules;
  }

  /** The authenticated principal. Undefined until the first authentication succeeds. */
  get principal(): string | undefined {
    return this.#principal;
  }

  /** True if authentication has failed. The connection must then be closed. */
  get hasFailed(): boolean {
    return this.#isOver;
  }

  get mechanism(): string {
    return this.#mechanism;
  }

  /** Returns true if the client is authenticated and its session has not expired, so that any request is allowed. */
  isAuthenticated(now: Millis): boolean {
    return this.#principal !== undefined && now < this.#endsAt && !this.#isOver;
  }

  /** Returns the reason to reject a request, for the broker log, or undefined if the request is allowed. */
  rejectionOf(apiKey: number, now: Millis): string | undefined {
    if (this.#isOver) return 'the client sent a request after failed authentication';
    if (this.isAuthenticated(now)) return undefined;
    if (this.#principal !== undefined) {
      if (saslApis.has(apiKey)) return undefined;
      return 'the SASL session expired and the client did not re-authenticate in time (connections.max.reauth.ms)';
    }
    this.#requests++;
    if (this.#requests > maxUnauthenticatedRequests) {
      return `the client sent over ${maxUnauthenticatedRequests} requests without authenticating`;
    }
    if (saslApis.has(apiKey) || apiKey === ApiVersions.key) return undefined;
    return "the client has not authenticated: this listener requires SASL. Check the client's security.protocol";
  }

  /** Handles a SaslHandshake for the given mechanism and returns the error code for the response. */
  onHandshake(mechanism: string, now: Millis): ErrorCode {
    const isFirst = this.#principal === undefined;
    if (this.#isExchanging) return this.#end(ErrorCode.ILLEGAL_SASL_STATE);
    const minIntervalMs = Math.min(minReauthIntervalMs, (this.#endsAt - this.#authenticatedAt) / 2);
    if (!isFirst && now - this.#authenticatedAt < minIntervalMs) return ErrorCode.ILLEGAL_SASL_STATE;
    if (!this.#rules.mechanisms.includes(mechanism)) return this.#end(ErrorCode.UNSUPPORTED_SASL_MECHANISM);
    if (!isFirst && mechanism !== this.#mechanism) return this.#end(ErrorCode.ILLEGAL_SASL_STATE);
    this.#mechanism = mechanism;
    this.#isExchanging = true;
    return ErrorCode.NONE;
  }

  /** Handles a SASL token. Returns false, and fails the session, if no exchange is in progress. */
  onMessage(): boolean {
    if (!this.#isExchanging) this.#isOver = true;
    return this.#isExchanging;
  }

  /**
   * Completes an exchange. Returns the session lifetime (0 if unlimited), or the reason to reject the authentication.
   */
  onSucceeded({ principal, validMs }: VerifiedCredentials, now: Millis): Millis | string {
    if (this.#principal !== undefined && principal !== this.#principal) {
      this.#isOver = true;
      return `cannot change the principal from ${this.#principal} to ${principal} during re-authentication`;
    }
    if (validMs !== undefined && validMs <= 0) {
      this.#isOver = true;
      return "the client's credentials have expired";
    }
    this.#principal = principal;
    this.#isExchanging = false;
    this.#authenticatedAt = now;
    const maxReauthMs = this.#rules.maxReauthMs(this.#mechanism);
    const lifetimeMs = Math.min(validMs ?? Infinity, maxReauthMs > 0 ? maxReauthMs : Infinity);
    this.#endsAt = now + lifetimeMs;
    return lifetimeMs === Infinity ? 0 : lifetimeMs;
  }

  onFailed(): void {
    this.#isOver = true;
  }

  #end(errorCode: ErrorCode): ErrorCode {
    this.#isOver = true;
    return errorCode;
  }
}
