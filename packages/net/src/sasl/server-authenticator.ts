/**
 * Authenticates one connection on a SASL listener. SaslSession decides which requests are allowed, and the mechanism
 * that the client chose evaluates its tokens. A failure response is delayed by
 * connection.failed.authentication.delay.ms to slow down password guessing, and the connection is then closed. Until it
 * has authenticated, a client is limited to one small request at a time.
 */
import type { Chunks, Deadline, Deadlines, Millis, RateLimitedLog, World } from '@tidelog/base';
import { ErrorCode, SaslAuthenticate, type ResponseInputOf, type SaslHandshake } from '@tidelog/protocol';
import type { NetworkMetrics } from '../network-metrics.ts';
import type { Peer } from '../peer.ts';
import { RejectedRequestError } from '../rejected-request-error.ts';
import { SaslSession } from './core/sasl-session.ts';
import type { CredentialStatus, ServerStep } from './core/server-exchange.ts';
import type { ServerExchange, ServerMechanism } from './mechanism.ts';
import type { PendingAuthentication, PendingAuthentications } from './pending-authentications.ts';
import { toSaslRequest } from './raw-tokens.ts';

export interface ListenerSasl {
  /** sasl.enabled.mechanisms, in the order in which they are advertised. */
  readonly mechanisms: readonly ServerMechanism[];
  /** connections.max.reauth.ms for a mechanism; 0 means no limit. */
  readonly maxReauthMs: (mechanism: string) => Millis;
  /** sasl.server.max.receive.size: the size limit for SaslAuthenticate, and for all unauthenticated requests. */
  readonly maxReceiveBytes: number;
  /** connection.failed.authentication.delay.ms */
  readonly failedDelayMs: Millis;
  /** Set if credentials can change while the listener runs. */
  readonly changes?: {
    /** sasl.password.change.grace.ms */
    readonly graceMs: Millis;
    /** Registers a function to call whenever the status of a session's credentials may have changed. */
    readonly subscribe: (onChange: () => void) => void;
  };
}

export interface SaslServerAuthenticatorOptions {
  readonly sasl: ListenerSasl;
  readonly world: World;
  readonly deadlines: Deadlines;
  readonly pendingAuthentications: PendingAuthentications;
  readonly log: RateLimitedLog;
  readonly metrics: NetworkMetrics;
  readonly peer: Peer;
  /** Called after every successful authentication. The principal never changes, but `isByToken` may. */
  readonly onAuthenticated: (peer: Pick<Peer, 'principal' | 'isByToken'>) => void;
  /** Responds to the in-flight requests and then closes the connection. */
  readonly end: () => void;
  readonly close: () => void;
}

type HandshakeResponse = ResponseInputOf<typeof SaslHandshake>;
type AuthenticateResponse = ResponseInputOf<typeof SaslAuthenticate>;

const apiKeyBytes = 2;
/** The API key, the version and the correlation ID. */
const minRequestBytes = 8;
const noBytes = Buffer.alloc(0);
/** Client-supplied names are truncated to this length to keep log lines readable. */
const loggedNameMaxLength = 100;

export class SaslServerAuthenticator implements PendingAuthentication {
  readonly #options: SaslServerAuthenticatorOptions;
  readonly #state: SaslSession;
  #usesRawTokens = false;
  #exchange: ServerExchange | undefined;
  #credentialStatus: (() => CredentialStatus) | undefined;
  /** Set while the session continues with a replaced password. */
  #graceEnd: Deadline | undefined;

  constructor(options: SaslServerAuthenticatorOptions) {
    this.#options = options;
    const { mechanisms, maxReauthMs } = options.sasl;
    this.#state = new SaslSession({ mechanisms: mechanisms.map(({ name }) => name), maxReauthMs });
    options.pendingAuthentications.add(this);
  }

  /** True if the last SaslHandshake was v0, so tokens are exchanged without Kafka request headers. */
  get usesRawTokens(): boolean {
    return this.#usesRawTokens;
  }

  get remoteAddress(): string {
    return this.#options.peer.remoteAddress;
  }

  /** True until the client has authenticated for the first time. */
  get isPending(): boolean {
    return this.#state.principal === undefined;
  }

  /**
   * Returns the request frame to dispatch. Throws RejectedRequestError if the SASL state does not allow the request.
   */
  admit(frame: Chunks, now: Millis): Chunks {
    const request = this.#usesRawTokens && this.#exchange !== undefined ? toSaslRequest(frame) : frame;
    const { maxReceiveBytes } = this.#options.sasl;
    if (frame.byteLength > maxReceiveBytes && apiKeyOf(request) === SaslAuthenticate.key) {
      const detail = `SaslAuthenticate request of ${frame.byteLength} bytes exceeds ${maxReceiveBytes} bytes`;
      throw new RejectedRequestError('authentication', `${detail} (sasl.server.max.receive.size)`);
    }
    if (this.#state.isAuthenticated(now)) return request;
    const rejection =
      request.byteLength < minRequestBytes
        ? 'the client sent a frame that is too short to be a request'
        : this.#state.rejectionOf(apiKeyOf(request), now);
    if (rejection === undefined) return request;
    throw new RejectedRequestError('authentication', rejection);
  }

  /**
   * Checks an admitted request again when it starts, because the session may have ended while the request was queued.
   * Throws RejectedRequestError.
   */
  checkSession(apiKey: number, now: Millis): void {
    const rejection = this.isPending ? undefined : this.#state.rejectionOf(apiKey, now);
    if (rejection !== undefined) throw new RejectedRequestError('authentication', rejection);
  }

  /** Handles SaslHandshake. If `usesRawTokens` is set (v0), the tokens that follow have no Kafka request headers. */
  handshake(name: string, usesRawTokens: boolean): HandshakeResponse {
    const { sasl, world } = this.#options;
    const errorCode = this.#state.onHandshake(name, world.clock.monotonic());
    const mechanisms = sasl.mechanisms.map((mechanism) => mechanism.name);
    if (errorCode === ErrorCode.NONE) {
      this.#exchange = sasl.mechanisms.find((mechanism) => mechanism.name === name)?.begin();
      this.#usesRawTokens = usesRawTokens;
    } else if (this.#state.hasFailed) {
      const isUnknown = errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM;
      const unsupported = `mechanism ${shown(name)} is not in sasl.enabled.mechanisms (${mechanisms.join(', ')})`;
      this.#warn(
        isUnknown
          ? unsupported
          : 'unexpected SaslHandshake: authentication is already in progress, or the client switched to another ' +
              'mechanism',
      );
      this.#options.end();
    }
    return { errorCode, mechanisms };
  }

  async authenticate(message: Buffer): Promise<AuthenticateResponse> {
    if (!this.#state.onMessage() || this.#exchange === undefined) {
      this.#warn('the client sent SaslAuthenticate without a preceding SaslHandshake');
      this.#options.end();
      const errorMessage = 'SaslAuthenticate must be preceded by a SaslHandshake that selects a mechanism';
      return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, errorMessage, authBytes: noBytes };
    }
    const step = await this.#exchange.respond(message);
    if (step.kind === 'challenge') return { errorCode: ErrorCode.NONE, errorMessage: null, authBytes: step.bytes };
    this.#exchange = undefined;
    return step.kind === 'failed' ? this.#fail(step) : this.#succeed(step);
  }

  /** Stops tracking the connection as pending after it has closed. */
  onClosed(): void {
    this.#options.pendingAuthentications.remove(this);
    this.#cancelGrace();
  }

  /** Closes the connection if its user was deleted, or after the grace period if its password was replaced. */
  checkCredentials(): void {
    const { deadlines, sasl } = this.#options;
    const status = this.#credentialStatus?.() ?? 'valid';
    if (status === 'valid') return this.#cancelGrace();
    if (status === 'deleted') return this.#revoke('its user or delegation token was deleted');
    const reason = 'its password was replaced, and sasl.password.change.grace.ms has passed';
    this.#graceEnd ??= deadlines.after(sasl.changes?.graceMs ?? 0, () => this.#revoke(reason));
  }

  #cancelGrace(): void {
    this.#options.deadlines.cancel(this.#graceEnd);
    this.#graceEnd = undefined;
  }

  #revoke(reason: string): void {
    const { log, peer, close } = this.#options;
    const { connectionId, listenerName, remoteAddress } = peer;
    const fields = { connectionId, listenerName, remoteAddress, principal: this.#state.principal };
    log.write('info', 'revocation', fields, `closed a connection because ${reason}`);
    close();
  }

  abortAuthentication(reason: string): void {
    this.#warn(`closed an unauthenticated connection (${reason})`);
    this.#options.close();
  }

  #succeed(step: Extract<ServerStep, { kind: 'authenticated' }>): AuthenticateResponse | Promise<AuthenticateResponse> {
    const { world, metrics, peer, pendingAuthentications, onAuthenticated } = this.#options;
    const { principal, expiresAt, bytes, isByToken = false } = step;
    const validity = expiresAt === undefined ? {} : { validMs: expiresAt - world.clock.wall() };
    const lifetimeMs = this.#state.onSucceeded({ principal, ...validity }, world.clock.monotonic());
    if (typeof lifetimeMs === 'string') return this.#fail({ detail: lifetimeMs });
    metrics.successfulAuthentications.add(1, { listener: peer.listenerName });
    pendingAuthentications.remove(this);
    this.#credentialStatus = step.status;
    this.#cancelGrace();
    onAuthenticated({ principal, isByToken });
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      authBytes: bytes,
      sessionLifetimeMs: Math.floor(lifetimeMs),
    };
  }

  #fail({ detail, user }: { readonly detail: string; readonly user?: string }): Promise<AuthenticateResponse> {
    const { sasl, deadlines, end, metrics, peer } = this.#options;
    const { mechanism } = this.#state;
    this.#state.onFailed();
    metrics.failedAuthentications.add(1, { listener: peer.listenerName });
    this.#warn(detail, { mechanism, ...(user !== undefined && { user: shown(user) }) });
    end();
    const errorMessage = `${mechanism} authentication failed: check the user name and the password or token`;
    const response = { errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage, authBytes: noBytes };
    return deadlines.wait(sasl.failedDelayMs).then(() => response);
  }

  #warn(detail: string, fields: Readonly<Record<string, unknown>> = {}): void {
    const { log, peer } = this.#options;
    const { connectionId, listenerName, remoteAddress } = peer;
    log.write(
      'warn',
      'authentication',
      { connectionId, listenerName, remoteAddress, ...fields },
      `SASL authentication failed: ${detail}`,
    );
  }
}

function apiKeyOf(request: Chunks): number {
  return request.contiguous(0, apiKeyBytes).readInt16BE(0);
}

function shown(text: string): string {
  return text.length <= loggedNameMaxLength ? text : `${text.slice(0, loggedNameMaxLength)}...`;
}
