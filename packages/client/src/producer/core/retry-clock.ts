/**
 * Measures how long a partition has been failing, for `retryTimeoutMs`. A partition is failing while it has no leader,
 * requests to its leader fail, or the leader returns errors for it. Waiting for earlier requests is not a failure.
 */
import type { Millis } from '@tidelog/core';

export class RetryClock {
  /** True if the last response for this partition was an error. Responses for other partitions then do not count. */
  #hasError = false;
  #progressAt: Millis = -Infinity;
  #failingSince: Millis = Infinity;
  #failedAt: Millis = -Infinity;

  onPartitionResponse({ hasError }: { readonly hasError: boolean }): void {
    this.#hasError = hasError;
  }

  /** Records the end of any request to the leader. `failingSince` is undefined if the leader responded. */
  onRequestEnded(now: Millis, failingSince: Millis | undefined): void {
    if (failingSince !== undefined) {
      this.#failingSince = Math.min(this.#failingSince, Math.max(this.#progressAt, failingSince));
      this.#failedAt = now;
    } else if (!this.#hasError) {
      this.#progressAt = now;
      this.#failingSince = Infinity;
      this.#failedAt = -Infinity;
    }
  }

  /** Returns when the current failures began, or Infinity if the partition is not failing. */
  update(now: Millis, hasLeader: boolean): Millis {
    const isFailing = !hasLeader || this.#hasError || this.#failedAt > -Infinity;
    this.#failingSince = isFailing ? Math.min(this.#failingSince, now) : Infinity;
    return this.#failingSince;
  }

  /** When a request to the leader last failed. */
  get failedAt(): Millis {
    return this.#failedAt;
  }
}
