/**
 * Requests to one peer over a connection that is opened when it is first needed, negotiated once, shared by all who
 * send and opened again after it broke, with exponential backoff and jitter. It repeats no request: who sends decides
 * that.
 *
 *   idle ─send─▶ backing off ─▶ connecting ─▶ ready ─▶ (broken, idle for long) ─▶ idle
 *
 * A request that has no answer in time takes the connection with it, since answers come in order: on a dead path that
 * is how one finds out. What waits when a connection cannot be had is rejected rather than kept for the next attempt.
 */
import { Deadlines, type Deadline, type Logger, type Millis, type World } from '@tidelog/core';
import { Vote, type Api, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import type { ConnectionSecurity } from './connection-security.ts';
import { NetworkError } from './network-error.ts';
import { PeerLink, type ExpectedPeers, type VersionOf, type Waiter } from './peer-link.ts';
import { TurnFlush } from './turn-flush.ts';

export interface ConnectionOptions {
  readonly world: World;
  readonly host: string;
  readonly port: number;
  readonly clientId: string;
  readonly logger: Logger;
  /** Plaintext when left out. */
  readonly security?: ConnectionSecurity;
  /** request.timeout.ms; default 30 s. Covers waiting for the connection too. */
  readonly requestTimeoutMs?: Millis;
  /** socket.connection.setup.timeout.ms; default 10 s. */
  readonly connectTimeoutMs?: Millis;
  /** reconnect.backoff.ms and reconnect.backoff.max.ms; default 50 and 1,000. */
  readonly reconnectBackoffMs?: Millis;
  readonly reconnectBackoffMaxMs?: Millis;
  /** The longest response accepted; default 100 MiB. */
  readonly maxResponseBytes?: number;
  /**
   * Large answers are read into pieces of 1 MiB, which saves copies where they are consumed as they come. What keeps a
   * few bytes of one for long keeps all of the piece: not for a log's tail.
   */
  readonly answersInOnePiece?: boolean | undefined;
  readonly expected?: ExpectedPeers | undefined;
  /** connections.max.idle.ms; default 9 minutes. */
  readonly maxIdleMs?: Millis;
  /** A connection that was ready has ended, and not by `close`. What was in flight was rejected before. */
  readonly onLost?: () => void;
}

export interface SendOptions {
  /** Exactly this version; otherwise the highest that both sides know. */
  readonly version?: number;
  /** No higher version than this one. */
  readonly maxVersion?: number | undefined;
  readonly timeoutMs?: Millis;
}

/** A request, or how to make one for the version that both sides speak. */
export type RequestFor<A extends Api> = RequestInputOf<A> | ((version: number) => RequestInputOf<A>);

/** A request from when it is asked for until it is answered, has failed or has timed out. */
interface Waiting extends Waiter {
  readonly use: (link: PeerLink, waiter: Waiter) => void;
  /** Undefined until one is ready. */
  link: PeerLink | undefined;
}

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
  readonly #turnFlush: TurnFlush;
  readonly #waiting = new Set<Waiting>();
  #link: PeerLink | undefined;
  #failures = 0;
  #nextAttemptAt = -Infinity;
  #attempt: Deadline | undefined;
  #setup: Deadline | undefined;
  #idleCheck: Deadline | undefined;
  #lastUse: Millis = 0;
  #closed = false;

  constructor(options: ConnectionOptions) {
    this.#options = { ...defaults, ...options };
    this.#deadlines = new Deadlines(options.world);
    this.#turnFlush = new TurnFlush(options.world.timers);
  }

  /** Connects if need be. Rejects with NetworkError, or with ProtocolError if the request cannot be encoded. */
  send<A extends Api>(api: A, request: RequestFor<A>, options: SendOptions = {}): Promise<ResponseOf<A>> {
    return this.#exchange('send', api, request, options);
  }

  /**
   * For requests that are never answered (Produce with acks=0): resolves when all of it has left this process. Whoever
   * closes the connection earlier takes it back.
   */
  async post<A extends Api>(api: A, request: RequestFor<A>, options: SendOptions = {}): Promise<void> {
    await this.#exchange('post', api, request, options);
  }

  /** The versions the peer serves, by API key. */
  versions(timeoutMs?: Millis): Promise<ReadonlyMap<number, VersionOf>> {
    return this.#withLink('ApiVersions', timeoutMs, (link, waiter) => waiter.onResponse(link.versions));
  }

  /** Rejects what waits and connects no more. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#deadlines.cancel(this.#attempt);
    const error = new NetworkError('closed', `the connection to ${this.#peerName} was closed here`);
    this.#link?.close(error);
    this.#rejectWaiting(error);
  }

  get #peerName(): string {
    return `${this.#options.host}:${this.#options.port}`;
  }

  #exchange<A extends Api>(
    by: 'send' | 'post',
    api: A,
    request: RequestFor<A>,
    options: SendOptions,
  ): Promise<ResponseOf<A>> {
    return this.#withLink(api.name, options.timeoutMs, (link, waiter) => {
      const version = this.#versionFor(link, api, options);
      link[by](api, version, requestFor(request, version), waiter);
    });
  }

  /**
   * Settles by what the waiter is told, or by the timeout. No function is assigned to a property here: V8 makes those
   * in the old generation, where each would keep its request and its answer until the whole heap is collected.
   */
  #withLink<T>(what: string, timeoutMs = this.#options.requestTimeoutMs, use: Waiting['use']): Promise<T> {
    return new Promise((resolve, reject) => {
      const deadline = this.#deadlines.after(timeoutMs, () => {
        this.#onTimeout(waiting, `no answer to ${what} from ${this.#peerName} within ${Math.round(timeoutMs)} ms`);
      });
      const onResponse = (response: unknown): void => {
        this.#deadlines.cancel(deadline);
        resolve(response as T);
      };
      const onError = (error: Error): void => {
        this.#deadlines.cancel(deadline);
        reject(error);
      };
      const waiting: Waiting = { use, link: undefined, onResponse, onError };
      this.#enqueue(waiting);
    });
  }

  #onTimeout(waiting: Waiting, text: string): void {
    this.#waiting.delete(waiting);
    waiting.onError(new NetworkError('timeout', text));
    waiting.link?.close(new NetworkError('closed', `the connection to ${this.#peerName} was given up: ${text}`));
  }

  #enqueue(waiting: Waiting): void {
    if (this.#closed) {
      waiting.onError(new NetworkError('closed', `the connection to ${this.#peerName} was closed here`));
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
    const tooLong = `${this.#peerName} was not ready within ${connectTimeoutMs} ms`;
    const giveUp = (): void => this.#link?.close(new NetworkError('connect', tooLong));
    this.#setup = this.#deadlines.after(connectTimeoutMs, giveUp);
    let wasReady = false;
    this.#link = new PeerLink({
      ...this.#options,
      turnFlush: this.#turnFlush,
      onReady: () => {
        wasReady = true;
        this.#onReady();
      },
      onClosed: (error) => {
        this.#onLinkClosed(error);
        if (wasReady && !this.#closed) this.#options.onLost?.();
      },
    });
  }

  #onReady(): void {
    const link = this.#link;
    if (link === undefined) return;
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
    const backoff = Math.min(reconnectBackoffMaxMs, reconnectBackoffMs * 2 ** Math.min(this.#failures++, 30));
    const jittered = backoff * (0.8 + 0.4 * world.random.next());
    this.#nextAttemptAt = world.clock.monotonic() + jittered;
    logger.debug({ peer: this.#peerName, code: error.code, err: error }, 'connection to peer lost');
    this.#rejectWaiting(
      error.code === 'protocol' || error.code === 'login' ? error : new NetworkError('connect', error.message, error),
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
      const leftMs = this.#lastUse + maxIdleMs - world.clock.monotonic();
      if (this.#link === undefined) return;
      if (leftMs > 0) this.#expectUse(leftMs);
      else if (this.#link.inFlight > 0) this.#expectUse(maxIdleMs);
      else this.#link.close(new NetworkError('closed', `the connection to ${this.#peerName} was idle`));
    });
  }

  #versionFor(link: PeerLink, api: Api, { version, maxVersion = api.latestStable }: SendOptions): number {
    const peer = link.versions.get(api.key);
    const ours = version === undefined ? { min: api.versions.min, max: maxVersion } : range(version);
    const best = Math.min(peer?.max ?? -1, ours.max);
    if (peer !== undefined && best >= Math.max(peer.min, ours.min)) return best;
    const theirs = peer === undefined ? 'does not serve it' : `serves versions ${peer.min} to ${peer.max}`;
    const asked = `${api.name} v${ours.min} to v${ours.max} was asked for`;
    const todo = link.versions.has(Vote.key)
      ? 'That is the port of a controller: give the one of a broker'
      : 'The broker is too old for this: upgrade it, or do without';
    throw new NetworkError('unsupportedVersion', `${asked}, but ${this.#peerName} ${theirs}. ${todo}`);
  }
}

const range = (version: number): VersionOf => ({ min: version, max: version });

/** The request for the version that is spoken. */
export function requestFor<A extends Api>(request: RequestFor<A>, version: number): RequestInputOf<A> {
  return typeof request === 'function' ? (request as (version: number) => RequestInputOf<A>)(version) : request;
}

function run(waiting: Waiting, link: PeerLink): void {
  try {
    waiting.link = link;
    waiting.use(link, waiting);
  } catch (error) {
    waiting.onError(error instanceof Error ? error : new Error(String(error)));
  }
}
