/**
 * Asks one broker after the other until one answers: first the one that answered last, then the others that are known,
 * then the addresses the client was started with. So a cluster whose brokers have all moved is found again (KIP-899),
 * and one that accepts connections and says nothing is passed over after a moment.
 */
import type { Logger, Millis, World } from '@tidelog/core';
import { NetworkError, type Endpoint, type NetworkErrorCode } from '@tidelog/net';
import { KafkaError } from '../kafka-error.ts';

export interface AnyBrokerOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly bootstrap: readonly Endpoint[];
  readonly known: () => Iterable<Endpoint>;
}

export interface AskAnyOptions {
  /** Only reads: the next broker is asked too when this one says nothing for a moment. */
  readonly hedged: boolean;
}

const hedgeMs: Millis = 1000;
/** Silence is told once, and not when it is that of a broker that is started again. */
const tellAfterMs: Millis = 5000;

export class AnyBroker {
  readonly #options: AnyBrokerOptions;
  #last: Endpoint | undefined;
  #silence: { readonly since: Millis; isTold: boolean } | undefined;

  constructor(options: AnyBrokerOptions) {
    this.#options = options;
  }

  /** The first answer. Rejects when no broker can be reached, or with what else went wrong. */
  ask<T>(send: (endpoint: Endpoint) => Promise<T>, { hedged }: AskAnyOptions): Promise<T> {
    const { clock, timers } = this.#options.world;
    const askedAt = clock.monotonic();
    const candidates = this.#candidates();
    return new Promise((resolve, reject) => {
      let next = 0;
      let asked = 0;
      let isSettled = false;
      const askNext = (): void => {
        const endpoint = candidates[next++];
        if (endpoint === undefined || isSettled) return;
        asked++;
        const hedge = hedged ? timers.after(hedgeMs, askNext) : undefined;
        const onAnswer = (answer: T): void => {
          hedge?.cancel();
          isSettled = true;
          this.#last = endpoint;
          this.#silence = undefined;
          resolve(answer);
        };
        const onFailure = (error: unknown): void => {
          hedge?.cancel();
          asked--;
          if (this.#last === endpoint) this.#last = undefined;
          if (!isLost(error, hedged)) {
            isSettled = true;
            reject(error);
            return;
          }
          if (next < candidates.length) askNext();
          else if (asked === 0) reject(this.#unreachable(error, askedAt));
        };
        send(endpoint).then(onAnswer, onFailure);
      };
      askNext();
    });
  }

  #candidates(): Endpoint[] {
    const { bootstrap, known, world } = this.#options;
    const last = this.#last === undefined ? [] : [this.#last];
    const all = [...last, ...shuffled([...known()], world), ...shuffled(bootstrap, world)];
    const seen = new Set<string>();
    return all.filter(({ host, port }) => {
      const key = `${host}:${port}`;
      return !seen.has(key) && seen.add(key);
    });
  }

  #unreachable(cause: unknown, askedAt: Millis): KafkaError {
    const { bootstrap, logger, world } = this.#options;
    const list = bootstrap.map(({ host, port }) => `${host}:${port}`).join(', ');
    const detail = cause instanceof Error ? ` (${cause.message})` : '';
    const questions = 'Is the cluster running, is that its address, and does it ask for TLS or a login?';
    const text = `No broker answers at ${list}${detail}. ${questions}`;
    this.#silence ??= { since: askedAt, isTold: false };
    if (!this.#silence.isTold && world.clock.monotonic() - this.#silence.since >= tellAfterMs) {
      this.#silence.isTold = true;
      logger.warn({}, text);
    }
    return new KafkaError('NETWORK_EXCEPTION', text, { cause });
  }
}

/** A password that is wrong at one broker is wrong at all of them. */
const sameEverywhere: readonly NetworkErrorCode[] = ['unsupportedVersion', 'authentication'];

/** Whether another broker may be asked: nothing was done, or doing it twice does no harm. */
function isLost(error: unknown, isRead: boolean): boolean {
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
