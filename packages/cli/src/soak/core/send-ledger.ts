/** Numbers the records that are sent to one partition, and remembers their outcomes in a fixed amount of memory. */
import { assert, must } from '@tidelog/base';

/** A record with an `unknown` outcome may or may not have been written. */
export type Outcome = 'acknowledged' | 'aborted' | 'unknown';

const states = ['pending', 'acknowledged', 'aborted', 'unknown'] as const;

export class SendLedger {
  /** A ring with the index in `states` of each of the latest records. */
  readonly #states: Uint8Array;
  #sent = 0;
  #settled = 0;
  #acknowledged = 0;
  #lastAcknowledged = -1;

  /** `capacity` is the number of outcomes to remember. It must exceed the number of records in flight. */
  constructor(capacity: number = 2 ** 20) {
    this.#states = new Uint8Array(capacity);
  }

  /** The number of the next record. */
  get sent(): number {
    return this.#sent;
  }

  /** All records below this number have an outcome. */
  get settled(): number {
    return this.#settled;
  }

  /** The outcomes of the records below this number are forgotten. */
  get oldest(): number {
    return Math.max(0, this.#sent - this.#states.length);
  }

  /** The count of acknowledged records. */
  get acknowledged(): number {
    return this.#acknowledged;
  }

  /** The highest acknowledged number, or -1. */
  get lastAcknowledged(): number {
    return this.#lastAcknowledged;
  }

  /** Returns the number of a record that is about to be sent. */
  next(): number {
    assert(this.#sent - this.#settled < this.#states.length, 'too many records are in flight');
    this.#states[this.#sent % this.#states.length] = states.indexOf('pending');
    return this.#sent++;
  }

  settle(number: number, outcome: Outcome): void {
    assert(this.stateOf(number) === 'pending', 'a record has only one outcome');
    this.#states[number % this.#states.length] = states.indexOf(outcome);
    while (this.#settled < this.#sent && this.stateOf(this.#settled) !== 'pending') this.#settled++;
    if (outcome !== 'acknowledged') return;
    this.#acknowledged++;
    this.#lastAcknowledged = Math.max(this.#lastAcknowledged, number);
  }

  /** Requires a number below `sent`. A forgotten outcome is `unknown`. */
  stateOf(number: number): Outcome | 'pending' {
    if (number < this.oldest) return 'unknown';
    return must(states[must(this.#states[number % this.#states.length])]);
  }
}
