/**
 * How clients are held back for what they take: the network says what a request or a connection has cost, hears for how
 * long its client has to be silent, and mutes the connection so long. Nothing is measured while nobody is held back.
 */
import type { Clock, Millis } from '@tidelog/core';
import type { StepsTo } from './slices.ts';

/** Who is held back; a RequestContext has all of it. */
export interface PacedRequest {
  readonly principal: string;
  readonly clientId: string | null;
}

export interface ClientThrottle {
  /** Somebody is held back for the time that requests take. */
  readonly isTimed: boolean;
  /** A request took so much time of the loop: how long its client has to be silent for it. */
  requestWaitMs(request: PacedRequest, busyMs: Millis): Millis;
  /** So much time went into requests of other nodes, which are not held back. */
  noteExempt(busyMs: Millis): void;
  /** How long a new connection has to wait before it is served; one that would wait longer than that is not counted. */
  connectionWaitMs(remoteAddress: string, patienceMs: Millis): Millis;
}

/** What one request costs: the time of the loop that goes into it, in one go or in steps. */
export class RequestCost {
  readonly #pace: ClientThrottle;
  readonly #clock: Clock;
  #busyMs: Millis = 0;
  #busySince: Millis | undefined;
  #isExempt = false;

  constructor(pace: ClientThrottle, clock: Clock) {
    this.#pace = pace;
    this.#clock = clock;
  }

  begin(): void {
    this.#busySince = this.#clock.monotonic();
  }

  end(): void {
    if (this.#busySince !== undefined) this.#busyMs += this.#clock.monotonic() - this.#busySince;
    this.#busySince = undefined;
  }

  /** Steps that count, also those that are done while a longer piece of work counts already. */
  ofSteps<Result>(steps: StepsTo<Result>): StepsTo<Result> {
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

  /** Puts to the client's account what was not there yet; gives how long it has to be silent for it. */
  charge(request: PacedRequest): Millis {
    const busyMs = this.#busyMs;
    this.#busyMs = 0;
    if (busyMs === 0) return 0;
    if (!this.#isExempt) return this.#pace.requestWaitMs(request, busyMs);
    this.#pace.noteExempt(busyMs);
    return 0;
  }
}
