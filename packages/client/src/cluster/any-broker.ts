/**
 * Sends a request that any broker can serve. It tries the broker that responded last, then the other known brokers, and
 * finally the bootstrap addresses. The bootstrap fallback lets the client recover when all broker addresses have
 * changed (KIP-899).
 *
 * Metadata and coordinator lookups are hedged: if a broker accepts the connection but does not respond, the request
 * is also sent to the next broker.
 *
 * A broker with stale metadata responds promptly but keeps naming a former leader or coordinator. While requests keep
 * failing, the client therefore moves on to another broker every second.
 */
import { addressText, type Logger, type Millis, type World } from '@tidelog/base';
import { NetworkError, type Endpoint, type NetworkErrorCode } from '@tidelog/net';
import { KafkaError } from '../kafka-error.ts';

/** The bootstrap addresses, or a function that looks them up each time the client bootstraps. */
export type Bootstrap = readonly Endpoint[] | (() => Promise<readonly Endpoint[]>);

export interface AnyBrokerOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly bootstrap: Bootstrap;
  readonly known: () => Iterable<Endpoint>;
}

export interface AnyBrokerRequestOptions {
  /** True for read-only requests: if a broker does not respond within `hedgeMs`, the next one is tried too. */
  readonly hedged: boolean;
}

const hedgeMs: Millis = 1000;
/** How long routed requests must keep failing before the client stops using the broker that supplied the routes. */
const rotateAfterMs: Millis = 1000;
/** Failures that are further apart than this are unrelated. */
const failureGapMs: Millis = 5000;
/**
 * How long the cluster must be unreachable before the client logs a warning. The delay avoids warnings during a quick
 * restart.
 */
const warnAfterMs: Millis = 5000;

export class AnyBroker {
  readonly #options: AnyBrokerOptions;
  #last: Endpoint | undefined;
  #outage: { readonly since: Millis; isLogged: boolean } | undefined;
  /** When each address was last passed to `avoid`. */
  readonly #avoidedAt = new Map<string, Millis>();
  #lastFailureAt: Millis = -Infinity;
  #rotateAt: Millis = Infinity;

  constructor(options: AnyBrokerOptions) {
    this.#options = options;
  }

  /** Makes the next request try all other known brokers before this one. */
  avoid(endpoint: Endpoint): void {
    const address = addressText(endpoint);
    this.#avoidedAt.set(address, this.#options.world.clock.monotonic());
    if (this.#last !== undefined && addressText(this.#last) === address) this.#last = undefined;
  }

  /** Records that a leader or coordinator is unknown, or has failed to serve a request. */
  onRouteFailed(): void {
    const now = this.#options.world.clock.monotonic();
    const isFirst = now - this.#lastFailureAt > failureGapMs;
    this.#lastFailureAt = now;
    if (!isFirst && now < this.#rotateAt) return;
    this.#rotateAt = now + rotateAfterMs;
    if (!isFirst && this.#last !== undefined) this.avoid(this.#last);
  }

  /** Resolves with the first response. Rejects if no broker is reachable or the request cannot be retried. */
  send<T>(send: (endpoint: Endpoint) => Promise<T>, options: AnyBrokerRequestOptions): Promise<T> {
    const { bootstrap, world } = this.#options;
    if (typeof bootstrap !== 'function') {
      return this.#sendToFirst(this.#candidates(bootstrap), send, { ...options, reported: bootstrap });
    }
    const lookUp = async (): Promise<T> => await this.#sendToFirst(shuffled(await bootstrap(), world), send, options);
    if ([...this.#options.known()].length === 0) return lookUp();
    return this.#sendToFirst(this.#candidates([]), send, options).catch((error: unknown) => {
      // After any other failure, the request may have taken effect or would fail on every broker.
      if (error instanceof KafkaError && error.code === 'NETWORK_EXCEPTION') return lookUp();
      throw error;
    });
  }

  /**
   * Sends a read that is too slow or too large to hedge. If its broker disconnects, as an isolated one does, one other
   * broker gets the request. `discover` fetches the broker list, which a new client does not have yet.
   */
  async read<T>(send: (endpoint: Endpoint) => Promise<T>, discover: () => Promise<void>): Promise<T> {
    const { bootstrap, known } = this.#options;
    const tried = new Set<string>();
    const sendFirst = (endpoint: Endpoint): Promise<T> => {
      tried.add(addressText(endpoint));
      return send(endpoint);
    };
    try {
      return await this.send(sendFirst, { hedged: false });
    } catch (error) {
      if (!(error instanceof NetworkError) || error.code !== 'closed') throw error;
      // If the discovery fails too, the first error is the one to report.
      if ([...known()].length === 0) await discover().catch(() => undefined);
      const candidates = this.#candidates(typeof bootstrap === 'function' ? [] : bootstrap);
      const others = candidates.filter((endpoint) => !tried.has(addressText(endpoint)));
      if (others.length === 0) throw error;
      return await this.#sendToFirst(others, send, { hedged: false });
    }
  }

  /** Tries the candidates in order. If none is reachable, the error lists the `reported` addresses. */
  #sendToFirst<T>(
    candidates: readonly Endpoint[],
    send: (endpoint: Endpoint) => Promise<T>,
    { hedged, reported = candidates }: AnyBrokerRequestOptions & { readonly reported?: readonly Endpoint[] },
  ): Promise<T> {
    const { clock, timers } = this.#options.world;
    const startedAt = clock.monotonic();
    return new Promise((resolve, reject) => {
      let next = 0;
      let pending = 0;
      let isSettled = false;
      const tryNext = (): void => {
        const endpoint = candidates[next++];
        if (endpoint === undefined || isSettled) return;
        pending++;
        const hedge = hedged ? timers.after(hedgeMs, tryNext) : undefined;
        const onResponse = (response: T): void => {
          hedge?.cancel();
          if (!isSettled && this.#lastAvoided(endpoint) < startedAt) this.#last = endpoint;
          isSettled = true;
          this.#outage = undefined;
          resolve(response);
        };
        const onFailure = (error: unknown): void => {
          hedge?.cancel();
          pending--;
          if (this.#last === endpoint) this.#last = undefined;
          if (!canTryNext(error, hedged)) {
            isSettled = true;
            reject(error);
            return;
          }
          if (next < candidates.length) tryNext();
          else if (pending === 0) reject(this.#unreachable(error, startedAt, reported));
        };
        send(endpoint).then(onResponse, onFailure);
      };
      tryNext();
    });
  }

  #candidates(bootstrap: readonly Endpoint[]): Endpoint[] {
    const { known, world } = this.#options;
    const last = this.#last === undefined ? [] : [this.#last];
    const brokers = shuffled([...known()], world).toSorted((a, b) => this.#lastAvoided(a) - this.#lastAvoided(b));
    const all = [...last, ...brokers, ...shuffled(bootstrap, world)];
    const seen = new Set<string>();
    return all.filter(({ host, port }) => {
      const key = `${host}:${port}`;
      return !seen.has(key) && seen.add(key);
    });
  }

  #lastAvoided(endpoint: Endpoint): Millis {
    return this.#avoidedAt.get(addressText(endpoint)) ?? Number.MIN_SAFE_INTEGER;
  }

  #unreachable(cause: unknown, startedAt: Millis, addresses: readonly Endpoint[]): KafkaError {
    const { logger, world } = this.#options;
    const list = addresses.map(addressText).join(', ');
    const detail = cause instanceof Error ? ` (${cause.message})` : '';
    const advice = 'Check that the cluster is running, and check the address and the TLS and SASL settings';
    const text = `Cannot reach any broker at ${list}${detail}. ${advice}`;
    this.#outage ??= { since: startedAt, isLogged: false };
    if (!this.#outage.isLogged && world.clock.monotonic() - this.#outage.since >= warnAfterMs) {
      this.#outage.isLogged = true;
      logger.warn({}, text);
    }
    return new KafkaError('NETWORK_EXCEPTION', text, { cause });
  }
}

/** Errors that every broker would return, such as a wrong password. Trying another broker does not help. */
const sameEverywhere: readonly NetworkErrorCode[] = ['unsupportedVersion', 'authentication'];

/** Returns true if the request may be sent to another broker: it had no effect, or it is safe to repeat. */
function canTryNext(error: unknown, isRead: boolean): boolean {
  if (!(error instanceof NetworkError)) return false;
  return error.code === 'connect' || error.code === 'protocol' || (isRead && !sameEverywhere.includes(error.code));
}

function shuffled<T>(items: readonly T[], { random }: World): T[] {
  const out = [...items];
  for (let i = out.length - 1; i > 0; i--) {
    const j = random.below(i + 1);
    [out[i], out[j]] = [out[j] as T, out[i] as T];
  }
  return out;
}
