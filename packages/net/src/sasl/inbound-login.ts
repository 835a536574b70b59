/**
 * The login of one connection at a listener that asks for it: what LoginState allows, by the exchange of the mechanism
 * that the client chose. A login that fails is answered late (connection.failed.authentication.delay.ms), so that
 * guessing takes time; the connection then ends. Until it has logged in a client has one small request at a time.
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
  /** sasl.enabled.mechanisms, in the order in which they are offered. */
  readonly mechanisms: readonly ServerMechanism[];
  /** connections.max.reauth.ms; 0 is no limit. */
  readonly maxReauthMs: (mechanism: string) => Millis;
  /** sasl.server.max.receive.size: the longest request before the login. */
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
  /** Each time: the user stays the same, but may have gone over to a delegation token. */
  readonly onLoggedIn: (peer: Pick<Peer, 'principal' | 'isByToken'>) => void;
  /** Answers what is in flight, then closes. */
  readonly end: () => void;
  readonly close: () => void;
}

type HandshakeResponse = ResponseInputOf<typeof SaslHandshake>;
type AuthenticateResponse = ResponseInputOf<typeof SaslAuthenticate>;

const noBytes = Buffer.alloc(0);
/** Logs are read by people; nobody has a name of that length. */
const loggedNameMaxLength = 100;

export class InboundLogin implements PendingLogin {
  readonly #options: InboundLoginOptions;
  readonly #state: LoginState;
  /** The last handshake was one of v0. */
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

  /** Nobody has logged in yet. */
  get isPending(): boolean {
    return this.#state.principal === undefined;
  }

  /** The request that the frame has. Throws when it must not be served. */
  admit(frame: Chunks, now: Millis): Chunks {
    const request = this.isBare && this.#exchange !== undefined ? requestOf(frame) : frame;
    if (this.#state.isOpen(now)) return request;
    const rejection =
      request.byteLength < 8
        ? 'the client sends something that is no request'
        : this.#state.rejectionOf(request.contiguous(0, 2).readInt16BE(0), now);
    if (rejection === undefined) return request;
    throw new RejectedRequestError('login', rejection);
  }

  /** `isBare`: the messages of the mechanism come, and are answered, without a request around them. */
  handshake(name: string, isBare: boolean): HandshakeResponse {
    const { sasl, world } = this.#options;
    const errorCode = this.#state.onHandshake(name, world.clock.monotonic());
    const mechanisms = sasl.mechanisms.map((mechanism) => mechanism.name);
    if (errorCode === ErrorCode.NONE) {
      this.#exchange = sasl.mechanisms.find((mechanism) => mechanism.name === name)?.begin();
      this.isBare = isBare;
    } else if (this.#state.isOver) {
      const isUnknown = errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM;
      const offered = `the client wants ${shown(name)}, and sasl.enabled.mechanisms has ${mechanisms.join(', ')}`;
      this.#complain(isUnknown ? offered : 'the client begins another login before the first one has ended');
      this.#options.end();
    }
    return { errorCode, mechanisms };
  }

  async authenticate(message: Buffer): Promise<AuthenticateResponse> {
    if (!this.#state.onMessage() || this.#exchange === undefined) {
      this.#complain('the client goes on with a login that it has not begun (SaslHandshake comes first)');
      this.#options.end();
      const errorMessage = 'SaslHandshake has to come first, and name a mechanism';
      return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, errorMessage, authBytes: noBytes };
    }
    const step = await this.#exchange.respond(message);
    if (step.kind === 'challenge') return { errorCode: ErrorCode.NONE, errorMessage: null, authBytes: step.bytes };
    this.#exchange = undefined;
    return step.kind === 'failed' ? this.#fail(step) : this.#succeed(step);
  }

  /** The connection is gone. */
  onClosed(): void {
    this.#options.logins.remove(this);
  }

  dropLogin(reason: string): void {
    this.#complain(`a connection without a login was closed (${reason})`);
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
    const errorMessage = `The login by ${mechanism} was rejected: check the user and the password or token`;
    const answer = { errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage, authBytes: noBytes };
    return new Promise((resolve) => deadlines.after(sasl.failedDelayMs, () => resolve(answer)));
  }

  #complain(detail: string, fields: Readonly<Record<string, unknown>> = {}): void {
    const { log, peer } = this.#options;
    const { connectionId, listenerName, remoteAddress } = peer;
    log.write('warn', 'login', { connectionId, listenerName, remoteAddress, ...fields }, `login rejected: ${detail}`);
  }
}

function shown(text: string): string {
  return text.length <= loggedNameMaxLength ? text : `${text.slice(0, loggedNameMaxLength)}...`;
}
