/**
 * Detects that one kind of request keeps failing while others succeed, for example because the bucket policy lacks
 * s3:ListBucket. A kind is an operation on a top-level prefix, such as a PUT under `topics/`.
 */
import type { BucketError, BucketErrorKind, Clock, Millis } from '@tidelog/base';

/** The latest of several consecutive failures. */
export interface BucketFailure {
  readonly kind: BucketErrorKind;
  readonly message: string;
  /** The wall-clock time of the first of them. */
  readonly since: Millis;
}

export interface BucketRequest {
  readonly operation: 'put' | 'get' | 'list' | 'delete';
  readonly key: string;
}

/** The state when a request began. With its retries, it can outlast both an outage and `expiryMs`. */
export interface RequestStart extends Disposable {
  readonly name: string;
  readonly at: Millis;
  readonly successes: number;
}

interface Failing extends BucketFailure {
  readonly failedAt: Millis;
  /** The number of successful requests before the first failure. */
  readonly successes: number;
  /** False during an outage, after which nothing may repeat the request. */
  readonly isPartial: boolean;
}

/** Background work retries a failed request at least once a minute. */
const expiryMs: Millis = 120_000;

export class PartialFailures {
  readonly #clock: Clock;
  readonly #failing = new Map<string, Failing>();
  readonly #inFlight = new Set<RequestStart>();
  #successes = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get oldest(): BucketFailure | undefined {
    const now = this.#clock.monotonic();
    for (const [name, failing] of this.#failing) {
      const isRepetition = (start: RequestStart): boolean => start.name === name && isRecent(failing, start.at);
      if (failing.isPartial && (isRecent(failing, now) || this.#inFlight.values().some(isRepetition))) return failing;
    }
    return undefined;
  }

  /** Dispose of the result when the request has ended. Until then, a failure of its kind does not expire. */
  begin(request: BucketRequest): RequestStart {
    const start: RequestStart = {
      name: kindOf(request),
      at: this.#clock.monotonic(),
      successes: this.#successes,
      [Symbol.dispose]: () => void this.#inFlight.delete(start),
    };
    this.#inFlight.add(start);
    return start;
  }

  onSucceeded(request: BucketRequest): void {
    this.#successes++;
    this.#failing.delete(kindOf(request));
  }

  /** Ignores deletions, because an operator may deny them deliberately and the backup does not need them. */
  onFailed(request: BucketRequest, start: RequestStart, { kind, detail }: BucketError): void {
    if (request.operation === 'delete') return;
    const { name } = start;
    const known = this.#failing.get(name);
    const first = { since: this.#clock.wall(), successes: this.#successes, isPartial: false };
    const { since, successes, isPartial } = known !== undefined && isRecent(known, start.at) ? known : first;
    const failure = { kind, message: `${name}: ${detail}`, since, failedAt: this.#clock.monotonic() };
    this.#failing.set(name, { ...failure, successes, isPartial: isPartial || successes < start.successes });
  }
}

function isRecent({ failedAt }: Failing, at: Millis): boolean {
  return at - failedAt < expiryMs;
}

export function kindOf({ operation, key }: BucketRequest): string {
  return `${operation.toUpperCase()} ${key.slice(0, key.indexOf('/') + 1)}`;
}
