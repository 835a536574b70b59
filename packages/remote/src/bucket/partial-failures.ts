/**
 * Detects that one kind of request keeps failing while others succeed, for example because the bucket policy lacks
 * s3:ListBucket. A kind is an operation on a top-level prefix, such as a PUT under `topics/`.
 */
import type { BucketErrorKind, Clock, Millis } from '@tidelog/core';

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
  #successes = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get oldest(): BucketFailure | undefined {
    return this.#failing.values().find((one) => one.isPartial && this.#isRecent(one));
  }

  onSucceeded(request: BucketRequest): void {
    this.#successes++;
    this.#failing.delete(kindOf(request));
  }

  /** Ignores deletions, because an operator may deny them deliberately and the backup does not need them. */
  onFailed(request: BucketRequest, kind: BucketErrorKind, detail: string): void {
    if (request.operation === 'delete') return;
    const name = kindOf(request);
    const known = this.#failing.get(name);
    const { since, successes } =
      known !== undefined && this.#isRecent(known) ? known : { since: this.#clock.wall(), successes: this.#successes };
    const failure = { kind, message: `${name}: ${detail}`, since, failedAt: this.#clock.monotonic() };
    this.#failing.set(name, { ...failure, successes, isPartial: successes < this.#successes });
  }

  #isRecent({ failedAt }: Failing): boolean {
    return this.#clock.monotonic() - failedAt < expiryMs;
  }
}

function kindOf({ operation, key }: BucketRequest): string {
  return `${operation.toUpperCase()} ${key.slice(0, key.indexOf('/') + 1)}`;
}
