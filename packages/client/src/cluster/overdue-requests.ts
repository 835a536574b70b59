/**
 * Detects that a leader or coordinator was replaced while a request to it is pending. A broker that is paused, isolated
 * from its peers or waiting for a hung disk keeps its connections open, so the request would otherwise wait for
 * request.timeout.ms. A request is never aborted only for being slow, and a timely response causes no extra request.
 */
import { Deadlines, type Millis, type World } from '@tidelog/base';

/** How long a request may be pending, in addition to the time that it asks the broker to wait, before each check. */
const overdueMs: Millis = 1500;

export interface RouteCheck {
  /** The time for which a healthy broker may delay the response. */
  readonly waitMs: Millis;
  /** Resolves with true if another broker has taken over the request's partition, group or transaction. */
  readonly hasMoved: () => Promise<boolean>;
  /** Fails the request with a retriable error. */
  readonly abort: () => void;
}

export class OverdueRequests {
  readonly #deadlines: Deadlines;

  constructor(world: World) {
    this.#deadlines = new Deadlines(world, { keepTimerUntilClose: true });
  }

  /** Checks the route of a request repeatedly until its response settles. */
  watch(response: Promise<unknown>, { waitMs, hasMoved, abort }: RouteCheck): void {
    let isPending = true;
    const onChecked = (isMoved: boolean): void => {
      if (!isPending) return;
      if (isMoved) abort();
      else deadline = this.#deadlines.after(waitMs + overdueMs, check);
    };
    // If the lookup fails, the request still has its own timeout.
    const check = (): void => void hasMoved().then(onChecked, () => onChecked(false));
    let deadline = this.#deadlines.after(waitMs + overdueMs, check);
    const stop = (): void => {
      isPending = false;
      this.#deadlines.cancel(deadline);
    };
    response.then(stop, stop);
  }

  close(): void {
    this.#deadlines.close();
  }
}
