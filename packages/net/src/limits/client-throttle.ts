/**
 * The interface between the network layer and client quotas. The network layer reports the cost of each request or new
 * connection, receives a throttle time, and mutes the connection for that long. Request time is measured only while a
 * request quota is configured.
 */
import type { Clock, Millis } from '@tidelog/base';

/** Identifies the client that a quota applies to. RequestContext satisfies this interface. */
export interface ThrottledClient {
  readonly principal: string;
  readonly clientId: string | null;
}

export interface ClientThrottle {
  /** True if any request quota (request_percentage) is configured. */
  readonly hasRequestQuota: boolean;
  /** Records the event loop time that a request used and returns the client's throttle time. */
  recordRequestTime(request: ThrottledClient, busyMs: Millis): Millis;
  /** Returns the client's remaining throttle time under its request quota. */
  requestThrottleMs(request: ThrottledClient): Millis;
  /** Returns how long the client's next Produce request would wait for its quota. */
  admissionDelayMs(kind: 'producer_byte_rate', request: ThrottledClient): Millis;
  /** Records event loop time used by inter-node requests, which are exempt from quotas. */
  recordExemptTime(busyMs: Millis): void;
  /**
   * Records a new connection and returns how long to delay it. The connection does not count toward the quota if the
   * delay would exceed `maxDelayMs`.
   */
  recordConnection(remoteAddress: string, maxDelayMs: Millis): Millis;
}

/** Measures the event loop time that one request uses, including work that runs in later event loop iterations. */
export class RequestCost {
  readonly #clientThrottle: ClientThrottle;
  readonly #clock: Clock;
  #busyMs: Millis = 0;
  #busySince: Millis | undefined;
  #isExempt = false;

  constructor(clientThrottle: ClientThrottle, clock: Clock) {
    this.#clientThrottle = clientThrottle;
    this.#clock = clock;
  }

  begin(): void {
    this.#busySince = this.#clock.monotonic();
  }

  end(): void {
    if (this.#busySince !== undefined) this.#busyMs += this.#clock.monotonic() - this.#busySince;
    this.#busySince = undefined;
  }

  /** Wraps `steps` so that each step is timed. A step inside an already timed section is not counted twice. */
  timeSteps<Result>(steps: Iterator<unknown, Result>): Iterator<unknown, Result> {
    return {
      next: () => {
        if (this.#busySince !== undefined) return steps.next();
        this.begin();
        try {
          return steps.next();
        } finally {
          this.end();
        }
      },
    };
  }

  exempt(): void {
    this.#isExempt = true;
  }

  /** Charges the time measured since the last call to the client's quota and returns the throttle time. */
  charge(request: ThrottledClient): Millis {
    const busyMs = this.#busyMs;
    this.#busyMs = 0;
    if (busyMs === 0) return 0;
    if (!this.#isExempt) return this.#clientThrottle.recordRequestTime(request, busyMs);
    this.#clientThrottle.recordExemptTime(busyMs);
    return 0;
  }
}
