/** Limits the amount of synchronous work that all logs together do in one event loop iteration. */
import type { World } from '@tidelog/base';

export class IterationBudget {
  readonly #timers: World['timers'];
  readonly #limit: number;
  #used = 0;
  readonly #reset = (): void => {
    this.#used = 0;
  };

  constructor({ timers }: Pick<World, 'timers'>, limit: number) {
    this.#timers = timers;
    this.#limit = limit;
  }

  /** Charges a positive amount. Returns false, and charges nothing, if it exceeds the rest of the budget. */
  take(amount: number): boolean {
    if (this.#used + amount > this.#limit) return false;
    if (this.#used === 0) this.#timers.endOfTurn(this.#reset);
    this.#used += amount;
    return true;
  }
}
