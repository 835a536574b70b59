/** Measures how long values have stayed the same across rounds of observations. */
import type { Millis } from '@tidelog/base';

interface Seen {
  readonly value: unknown;
  readonly since: Millis;
}

export class UnchangedSince {
  #previous = new Map<string, Seen>();
  #current = new Map<string, Seen>();

  /** Starts a round. Keys that the last round did not observe are forgotten. */
  nextRound(): void {
    this.#previous = this.#current;
    this.#current = new Map();
  }

  /** Records a value and returns the time since the first of the consecutive rounds that observed it. */
  observe(key: string, value: unknown, now: Millis): Millis {
    const before = this.#previous.get(key);
    const seen = before !== undefined && before.value === value ? before : { value, since: now };
    this.#current.set(key, seen);
    return now - seen.since;
  }

  /** Records a value and returns that of the previous round. */
  previous(key: string, value: number): number | undefined {
    this.#current.set(key, { value, since: 0 });
    return this.#previous.get(key)?.value as number | undefined;
  }

  /** Returns the time since the latest round in which something happened, or infinity if there was none. */
  sinceLast(key: string, { hasHappened }: { readonly hasHappened: boolean }, now: Millis): Millis {
    const seen = hasHappened ? { value: true, since: now } : this.#previous.get(key);
    if (seen === undefined) return Infinity;
    this.#current.set(key, seen);
    return now - seen.since;
  }

  /** Returns in how many of the consecutive rounds that observed the key something happened. */
  count(key: string, { hasHappened }: { readonly hasHappened: boolean }): number {
    const value = Number(this.#previous.get(key)?.value ?? 0) + Number(hasHappened);
    this.#current.set(key, { value, since: 0 });
    return value;
  }

  /** Returns the value from the first of the consecutive rounds that observed the key. */
  first(key: string, value: number): number {
    const seen = this.#previous.get(key) ?? { value, since: 0 };
    this.#current.set(key, seen);
    return seen.value as number;
  }
}
