/**
 * Authenticates one connection on a SASL listener. SaslSession decides which requests are allowed, and the mechanism
 * that the client chose evaluates its tokens. A failure response is delayed by
 * connection.failed.authentication.delay.ms to slow down password guessing, and the connection is then closed. Until it
 * has authenticated, a client is limited to one small request at a time.
 */
import type { Chunks, Deadlines, Millis, RateLimitedLog, World } from '@tidelog/core';
import { ErrorCode, type ResponseInputOf, type SaslAuthenticate, type SaslHandshake } from '@tidelog/protocol';
import type { NetworkMetrics } from '../network-metrics.ts';
import type { Peer } from '../peer.ts';
import { RejectedRequestError } from '../rejected-request-error.ts';
import { requestOf } from './bare-messages.ts';
import { LoginState } from './core/login-state.ts';
import type { ServerStep } from './core/server-exchange.ts';
import type { ServerExchange, ServerMechanism } from './mechanism.ts';
import type { PendingLogin, PendingLogins } from './pending-logins.ts';

export interface SaslOptions {
  /** sasl.enabled.mechanisms, in the order in which they are advertised. */
  readonly mechanisms: readonly ServerMechanism[];
  /** connections.max.reauth.ms for a mechanism; 0 means no limit. */
  readonly maxReauthMs: (mechanism: string) => Millis;
  /** sasl.server.max.receive.size: the maximum request size before authentication. */
  readonly maxReceiveBytes: number;
  /** connection.failed.authentication.delay.ms */
  readonly failedDelayMs: Millis;
}

export interface InboundLoginOptions {
  readonly sasl: SaslOptions;
  readonly world: World;
  readonly deadlines: Deadlines;
  readonly logins: PendingLogins;
  readonly log: RateLimitedLog;
  readonly metrics: NetworkMetrics;
  readonly peer: Peer;
  /** Called after every successful authentication. The principal never changes, but `isTokenAuthenticated` may. */
  readonly onLoggedIn: (peer: Pick<Peer, 'principal' | 'isByToken'>) => void;
  /** Responds to the in-flight requests and then closes the connection. */
  readonly end: () => void;
  readonly close: () => void;
}

type HandshakeResponse = ResponseInputOf<typeof SaslHandshake>;
type AuthenticateResponse = ResponseInputOf<typeof SaslAuthenticate>;

const noBytes = Buffer.alloc(0);
/** Client-supplied names are truncated to this length to keep log lines readable. */
const loggedNameMaxLength = 100;

export class InboundLogin implements PendingLogin {
  readonly #options: InboundLoginOptions;
  readonly #state: LoginState;
  /** True if the last SaslHandshake was v0, so tokens are exchanged without Kafka request headers. */
  isBare = false;
  #exchange: ServerExchange | undefined;

  constructor(options: InboundLoginOptions) {
    this.#options = options;
    const { mechanisms, maxReauthMs } = options.sasl;
    this.#state = new LoginState({ mechanisms: mechanisms.map(({ name }) => name), maxReauthMs });
    options.logins.add(this);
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
    const request = this.isBare && this.#exchange !== undefined ? requestOf(frame) : frame;
    if (this.#state.isOpen(now)) return request;
    const rejection =
      request.byteLength < 8
        ? 'the client sent a frame that is too short to be a request'
        : this.#state.rejectionOf(request.contiguous(0, 2).readInt16BE(0), now);
    if (rejection === undefined) return request;
    throw new RejectedRequestError('login', rejection);
  }

  /** Handles SaslHandshake. If `usesRawTokens` is set (v0), the tokens that follow have no Kafka request headers. */
  handshake(name: string, isBare: boolean): HandshakeResponse {
    const { sasl, world } = this.#options;
    const errorCode = this.#state.onHandshake(name, world.clock.monotonic());
    const mechanisms = sasl.mechanisms.map((mechanism) => mechanism.name);
    if (errorCode === ErrorCode.NONE) {
      this.#exchange = sasl.mechanisms.find((mechanism) => mechanism.name === name)?.begin();
      this.isBare = isBare;
    } else if (this.#state.isOver) {
      const isUnknown = errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM;
      const offered = `the client requested mechanism ${shown(name)}, but sasl.enabled.mechanisms is ${mechanisms.join(', ')}`;
      this.#complain(
        isUnknown ? offered : 'unexpected SaslHandshake: an exchange is already in progress, or the mechanism changed',
      );
      this.#options.end();
    }
    return { errorCode, mechanisms };
  }

  async authenticate(message: Buffer): Promise<AuthenticateResponse> {
    if (!this.#state.onMessage() || this.#exchange === undefined) {
      this.#complain('the client sent SaslAuthenticate without a preceding SaslHandshake');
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
    this.#options.logins.remove(this);
  }

  dropLogin(reason: string): void {
    this.#complain(`closed an unauthenticated connection (${reason})`);
    this.#options.close();
  }

  #succeed(step: Extract<ServerStep, { kind: 'authenticated' }>): AuthenticateResponse | Promise<AuthenticateResponse> {
    const { world, metrics, peer, logins, onLoggedIn } = this.#options;
    const { principal, expiresAt, bytes, isByToken = false } = step;
    const validity = expiresAt === undefined ? {} : { validMs: expiresAt - world.clock.wall() };
    const lastsMs = this.#state.onSucceeded({ principal, ...validity }, world.clock.monotonic());
    if (typeof lastsMs === 'string') return this.#fail({ detail: lastsMs });
    metrics.successfulLogins.add(1, { listener: peer.listenerName });
    logins.remove(this);
    onLoggedIn({ principal, isByToken });
    return { errorCode: ErrorCode.NONE, errorMessage: null, authBytes: bytes, sessionLifetimeMs: Math.floor(lastsMs) };
  }

  #fail({ detail, user }: { readonly detail: string; readonly user?: string }): Promise<AuthenticateResponse> {
    const { sasl, deadlines, end, metrics, peer } = this.#options;
    const { mechanism } = this.#state;
    this.#state.onFailed();
    metrics.failedLogins.add(1, { listener: peer.listenerName });
    this.#complain(detail, { mechanism, ...(user !== undefined && { user: shown(user) }) });
    end();
    const errorMessage = `Authentication failed with SASL mechanism ${mechanism}: check the user name and the password or token`;
    const answer = { errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage, authBytes: noBytes };
    return new Promise((resolve) => deadlines.after(sasl.failedDelayMs, () => resolve(answer)));
  }

  #complain(detail: string, fields: Readonly<Record<string, unknown>> = {}): void {
    const { log, peer } = this.#options;
    const { connectionId, listenerName, remoteAddress } = peer;
    log.write(
      'warn',
      'login',
      { connectionId, listenerName, remoteAddress, ...fields },
      `SASL authentication failed: ${detail}`,
    );
  }
}

function shown(text: string): string {
  return text.length <= loggedNameMaxLength ? text : `${text.slice(0, loggedNameMaxLength)}...`;
}
