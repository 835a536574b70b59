import { WindowedRate, type Millis } from '@tidelog/base';

/** Counts a queue's runs with one outcome since the leader loaded the queue. */
export class RunCounter {
  readonly #lastMinute = new WindowedRate({ windows: 60, windowMs: 1000 });
  #total = 0;

  get total(): number {
    return this.#total;
  }

  add(monotonic: Millis): void {
    this.#total++;
    this.#lastMinute.record(1, monotonic);
  }

  perMinute(monotonic: Millis): number {
    return this.#lastMinute.total(monotonic);
  }
}
