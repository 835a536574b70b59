/**
 * A reconnecting client connection to one peer. It connects on first use, negotiates API versions once per TCP
 * connection, and is shared by all callers. After a failure it reconnects with exponential backoff and jitter. It never
 * retries a request; that is the caller's decision.
 *
 *    idle ─send─▶ backing off ─▶ connecting ─▶ ready ─▶ (broken or idle timeout) ─▶ idle
 *
 * A request times out on silence: its timeout restarts whenever the connection transfers bytes, including those of
 * earlier requests. On a slow link, a retry would take just as long.
 *
 * A request timeout closes the TCP connection, for two reasons. Responses arrive in order, so all later requests are
 * stuck too. A timeout is also the only way to detect a dead network path. If a connection attempt fails, the queued
 * requests are rejected instead of being kept for the next attempt.
 */
import {
  addressText,
  backoffMs,
  Deadlines,
  toError,
  type Deadline,
  type Logger,
  type Millis,
  type World,
} from '@tidelog/base';
import { Vote, type Api, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import type { ConnectionSecurity } from './connection-security.ts';
import { FlushScheduler } from '../socket/flush-scheduler.ts';
import { NetworkError } from '../network-error.ts';
import { PeerLink, type ExpectedPeers, type PeerVersions, type SupportedVersions, type Waiter } from './peer-link.ts';

export interface ConnectionOptions {
  readonly world: World;
  readonly host: string;
  readonly port: number;
  readonly clientId: string;
  readonly logger: Logger;
  /** TLS and SASL settings. Defaults to plaintext without authentication. */
  readonly security?: ConnectionSecurity;
  /** request.timeout.ms; default 30 s. Includes the time spent waiting for the connection. */
  readonly requestTimeoutMs?: Millis;
  /** socket.connection.setup.timeout.ms; default 10 s. */
  readonly connectTimeoutMs?: Millis;
  /** reconnect.backoff.ms and reconnect.backoff.max.ms; default 50 and 1,000. */
  readonly reconnectBackoffMs?: Millis;
  readonly reconnectBackoffMaxMs?: Millis;
  /** Maximum size of a response; default 100 MiB. */
  readonly maxResponseBytes?: number;
  /**
   * Reads large responses directly into buffers of up to 1 MiB, which saves copies if the caller consumes them
   * immediately. Do not enable it if the caller retains the data, as a log's tail cache does, because retaining even a
   * few bytes keeps the whole buffer alive.
   */
  readonly contiguousResponses?: boolean | undefined;
  readonly expected?: ExpectedPeers | undefined;
  /** connections.max.idle.ms; default 9 minutes. */
  readonly maxIdleMs?: Millis;
  /** Called with the peer's address and API versions whenever the connection becomes ready. */
  readonly onVersions?: (address: string, versions: PeerVersions) => void;
  /** Called when an established connection ends, except through `close`. In-flight requests are rejected first. */
  readonly onLost?: () => void;
  /** Called when SASL authentication or re-authentication is rejected, times out or cannot obtain a token. */
  readonly onAuthenticationFailed?: (error: NetworkError) => void;
}

export interface SendOptions {
  /** The exact API version to use. Defaults to the highest version that both sides support. */
  readonly version?: number;
  /** Upper bound for the negotiated API version. */
  readonly maxVersion?: number | undefined;
  /** The request fails when its connection has been silent for this long. */
  readonly timeoutMs?: Millis;
  /** The request fails after this time even if it makes progress. */
  readonly totalTimeoutMs?: Millis | undefined;
  /** Called when a part of the response, or of an earlier one, has arrived, with that response's size so far. */
  readonly onProgress?: ((receivedBytes: number) => void) | undefined;
  /** Called when the peer has accepted bytes that were waiting for space in the socket. */
  readonly onUploadProgress?: (() => void) | undefined;
}

/** A request, or a function that builds the request for the negotiated API version. */
export type RequestFor<A extends Api> = RequestInputOf<A> | ((version: number) => RequestInputOf<A>);

/** A request that has been submitted and has not yet completed, failed or timed out. */
interface Waiting extends Waiter {
  readonly use: (link: PeerLink, waiter: Waiter) => void;
  /** The link that the request was sent on. Undefined while the request waits for a connection. */
  link: PeerLink | undefined;
}

/** Half of 128 kbit/s, because a retry can share the link with the rest of the first attempt. */
const minUploadBytesPerMs = 8;

const defaults = {
  requestTimeoutMs: 30_000,
  connectTimeoutMs: 10_000,
  reconnectBackoffMs: 50,
  reconnectBackoffMaxMs: 1000,
  maxResponseBytes: 104_857_600,
  maxIdleMs: 540_000,
};

export class Connection {
  readonly #options: ConnectionOptions & typeof defaults;
  readonly #deadlines: Deadlines;
  readonly #flushScheduler: FlushScheduler;
  readonly #waiting = new Set<Waiting>();
  #link: PeerLink | undefined;
  #failures = 0;
  #nextAttemptAt = -Infinity;
  #attempt: Deadline | undefined;
  #setup: Deadline | undefined;
  #idleCheck: Deadline | undefined;
  #lastUse: Millis = 0;
  /** True from a timeout until the peer has responded in time to a large request, or to all requests. */
  #isSlow = false;
  #closed = false;

  constructor(options: ConnectionOptions) {
    this.#options = { ...defaults, ...options };
    this.#deadlines = new Deadlines(options.world);
    this.#flushScheduler = new FlushScheduler(options.world.timers);
  }

  /**
   * Sends a request, connecting first if necessary, and resolves with the response. Rejects with NetworkError, or with
   * ProtocolError if the request cannot be encoded.
   */
  send<A extends Api>(api: A, request: RequestFor<A>, options: SendOptions = {}): Promise<ResponseOf<A>> {
    return this.#exchange('send', api, request, options);
  }

  /**
   * Sends a request that has no response (Produce with acks=0). Resolves when all of its bytes have been handed to the
   * kernel. The request may be lost if the connection is closed before then.
   */
  async post<A extends Api>(api: A, request: RequestFor<A>, options: SendOptions = {}): Promise<void> {
    await this.#exchange('post', api, request, options);
  }

  /** Returns the version ranges that the peer supports, by API key. */
  versions(timeoutMs = this.#options.requestTimeoutMs): Promise<ReadonlyMap<number, SupportedVersions>> {
    return this.#withLink('ApiVersions', { timeoutMs }, (link, waiter) => waiter.onResponse(link.versions));
  }

  /** Closes the connection permanently and rejects all pending requests. Their error ends with `reason`. */
  close(reason = 'locally'): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#deadlines.cancel(this.#attempt);
    const error = new NetworkError('closed', `the connection to ${this.#peerName} was closed ${reason}`);
    this.#link?.close(error);
    this.#rejectWaiting(error);
  }

  get #peerName(): string {
    return addressText(this.#options);
  }

  #exchange<A extends Api>(
    by: 'send' | 'post',
    api: A,
    request: RequestFor<A>,
    options: SendOptions,
  ): Promise<ResponseOf<A>> {
    return this.#withLink(api.name, options, (link, waiter) => {
      const version = this.#versionFor(link, api, options);
      link[by](api, version, requestFor(request, version), waiter);
    });
  }

  /**
   * Runs `use` once a link is ready. The promise settles when the waiter is notified or the timeout expires.
   *
   * Do not assign a function literal to a property here. V8 allocates such closures in the old generation, where each
   * would retain its request and response until the next full garbage collection.
   */
  #withLink<T>(what: string, options: SendOptions, use: Waiting['use']): Promise<T> {
    const { timeoutMs = this.#options.requestTimeoutMs, totalTimeoutMs = Infinity } = options;
    const { onProgress, onUploadProgress } = options;
    const { clock } = this.#options.world;
    const startedAt = clock.monotonic();
    return new Promise((resolve, reject) => {
      const check = (): void => {
        const elapsedMs = clock.monotonic() - startedAt;
        const silentMs = Math.min(elapsedMs, this.#link?.silentMs ?? Infinity);
        const allowedMs = Math.max(timeoutMs, this.#uploadMs);
        const leftMs = Math.min(allowedMs - silentMs, totalTimeoutMs - elapsedMs);
        const limitMs = Math.round(totalTimeoutMs - elapsedMs < 1 ? totalTimeoutMs : allowedMs);
        if (leftMs >= 1) deadline = this.#deadlines.after(leftMs, check);
        else this.#onTimeout(waiting, `no response to ${what} from ${this.#peerName} within ${limitMs} ms`);
      };
      let deadline = this.#deadlines.after(Math.min(timeoutMs, totalTimeoutMs), check);
      const onResponse = (response: unknown, requestBytes = 0): void => {
        if (requestBytes > timeoutMs * minUploadBytesPerMs || this.#link?.inFlight === 0)
          this.#isSlow &&= clock.monotonic() - startedAt > timeoutMs;
        this.#deadlines.cancel(deadline);
        resolve(response as T);
      };
      const onError = (error: Error): void => {
        this.#deadlines.cancel(deadline);
        reject(error);
      };
      const waiting: Waiting = { use, link: undefined, onResponse, onError, onProgress, onUploadProgress };
      this.#enqueue(waiting);
    });
  }

  /**
   * An upload looks like silence once the kernel or a proxy has buffered it. If the peer accepts a new connection after
   * a timeout, a large request therefore gets the time that it needs on the slowest supported link.
   */
  get #uploadMs(): Millis {
    return this.#isSlow ? (this.#link?.oldestRequestBytes ?? 0) / minUploadBytesPerMs : 0;
  }

  #onTimeout(waiting: Waiting, text: string): void {
    this.#isSlow = true;
    this.#waiting.delete(waiting);
    waiting.onError(new NetworkError('timeout', text));
    waiting.link?.close(
      new NetworkError('closed', `the connection to ${this.#peerName} was closed after a timeout: ${text}`),
    );
  }

  #enqueue(waiting: Waiting): void {
    if (this.#closed) {
      waiting.onError(new NetworkError('closed', `the connection to ${this.#peerName} was closed locally`));
      return;
    }
    this.#lastUse = this.#options.world.clock.monotonic();
    if (this.#link?.isReady === true) {
      run(waiting, this.#link);
      return;
    }
    this.#waiting.add(waiting);
    if (this.#link === undefined && this.#attempt === undefined) this.#connectWhenDue();
  }

  #connectWhenDue(): void {
    const delayMs = this.#nextAttemptAt - this.#options.world.clock.monotonic();
    if (delayMs <= 0) {
      this.#connect();
      return;
    }
    this.#attempt = this.#deadlines.after(delayMs, () => {
      this.#attempt = undefined;
      if (this.#waiting.size > 0) this.#connect();
    });
  }

  #connect(): void {
    const { connectTimeoutMs } = this.#options;
    const tooLong = `the connection to ${this.#peerName} was not ready within ${connectTimeoutMs} ms`;
    const abort = (): void => {
      const step = this.#link?.isAuthenticating === true ? ': SASL authentication or its token provider timed out' : '';
      this.#link?.close(new NetworkError('connect', tooLong + step));
    };
    this.#setup = this.#deadlines.after(connectTimeoutMs, abort);
    let wasReady = false;
    this.#link = new PeerLink({
      ...this.#options,
      flushScheduler: this.#flushScheduler,
      onReady: () => {
        wasReady = true;
        this.#onReady();
      },
      onClosed: (error, wasAuthenticating) => {
        if (wasAuthenticating && error.code !== 'closed') this.#options.onAuthenticationFailed?.(error);
        this.#onLinkClosed(error);
        if (wasReady && !this.#closed) this.#options.onLost?.();
      },
    });
  }

  #onReady(): void {
    const link = this.#link;
    if (link === undefined) return;
    this.#options.onVersions?.(this.#peerName, link.versions);
    this.#failures = 0;
    this.#deadlines.cancel(this.#setup);
    this.#deadlines.cancel(this.#idleCheck);
    this.#expectUse(this.#options.maxIdleMs);
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const one of waiting) run(one, link);
  }

  #onLinkClosed(error: NetworkError): void {
    this.#link = undefined;
    this.#deadlines.cancel(this.#setup);
    this.#deadlines.cancel(this.#idleCheck);
    if (this.#closed) return;
    const { world, reconnectBackoffMs, reconnectBackoffMaxMs, logger } = this.#options;
    const backoff = { baseMs: reconnectBackoffMs, maxMs: reconnectBackoffMaxMs };
    this.#nextAttemptAt = world.clock.monotonic() + backoffMs(++this.#failures, backoff, world.random);
    logger.debug({ peer: this.#peerName, code: error.code, err: error }, 'connection to peer lost');
    this.#rejectWaiting(
      error.code === 'protocol' || error.code === 'authentication'
        ? error
        : new NetworkError('connect', error.message, error),
    );
  }

  #rejectWaiting(error: NetworkError): void {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const one of waiting) one.onError(error);
  }

  #expectUse(withinMs: Millis): void {
    this.#idleCheck = this.#deadlines.after(withinMs, () => {
      const { world, maxIdleMs } = this.#options;
      const remainingMs = this.#lastUse + maxIdleMs - world.clock.monotonic();
      if (this.#link === undefined) return;
      if (remainingMs > 0) this.#expectUse(remainingMs);
      else if (this.#link.inFlight > 0) this.#expectUse(maxIdleMs);
      else
        this.#link.close(
          new NetworkError('closed', `the connection to ${this.#peerName} was closed because it was idle`),
        );
    });
  }

  #versionFor(link: PeerLink, api: Api, { version, maxVersion = api.latestStable }: SendOptions): number {
    const peer = link.versions.get(api.key);
    const ours = version === undefined ? { min: api.versions.min, max: maxVersion } : range(version);
    const best = Math.min(peer?.max ?? -1, ours.max);
    if (peer !== undefined && best >= Math.max(peer.min, ours.min)) return best;
    const theirs = peer === undefined ? 'does not support this API' : `supports only v${peer.min} to v${peer.max}`;
    const required = `${api.name} v${ours.min} to v${ours.max} is required`;
    let advice = 'Upgrade the broker to use this feature';
    if (api.key >= firstTidelogApiKey) advice = 'This feature needs a current Tidelog broker. Apache Kafka lacks it';
    if (link.versions.has(Vote.key)) advice = 'This is a controller port: connect to a broker port instead';
    throw new NetworkError('unsupportedVersion', `${required}, but ${this.#peerName} ${theirs}. ${advice}`);
  }
}

const firstTidelogApiKey = 1000;

const range = (version: number): SupportedVersions => ({ min: version, max: version });

/** Returns the request to send for the negotiated API version. */
export function requestFor<A extends Api>(request: RequestFor<A>, version: number): RequestInputOf<A> {
  return typeof request === 'function' ? (request as (version: number) => RequestInputOf<A>)(version) : request;
}

function run(waiting: Waiting, link: PeerLink): void {
  try {
    waiting.link = link;
    waiting.use(link, waiting);
  } catch (error) {
    waiting.onError(toError(error));
  }
}
