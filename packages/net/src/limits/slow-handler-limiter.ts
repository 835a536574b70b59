import type { Millis, World } from '@tidelog/base';

const slowHandlerMs: Millis = 1;
const longIterationMs: Millis = 50;

/**
 * Detects that handlers which cannot yield have made an event loop iteration too long. The limit is far above the
 * budget of the `Scheduler`, because the remedy is to stop reading from a connection, which costs throughput.
 */
export class SlowHandlerLimiter {
  readonly #timers: World['timers'];
  /** When the first slow handler of the current event loop iteration started. */
  #busySince: Millis | undefined;

  constructor({ timers }: Pick<World, 'timers'>) {
    this.#timers = timers;
  }

  /** Records how long a handler ran. Returns true if the connection's next request must wait for a later iteration. */
  onHandled(startedAt: Millis, returnedAt: Millis): boolean {
    if (returnedAt - startedAt < slowHandlerMs) return false;
    if (this.#busySince === undefined) {
      this.#busySince = startedAt;
      this.#timers.after(0, () => (this.#busySince = undefined));
    }
    return returnedAt - this.#busySince > longIterationMs;
  }
}
