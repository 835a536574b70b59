/**
 * Orders the in-flight requests of one connection. It maintains three invariants:
 *
 * - Requests start in arrival order, and responses are released in arrival order.
 * - A pipelined request (P) may start while earlier pipelined requests are running, but only after they have finished
 *   their ordered work (`isInOrderedWork`).
 * - Any other request runs alone: it starts when it reaches the head, and blocks later requests until it is done.
 *
 *    [ running P ][ done P ][ running P ][ waiting ][ waiting ] ◀─ arrival
 *      head                              ▲ #started
 */
import type { Millis } from '@tidelog/base';

export interface PipelinedCall {
  readonly pipelined: boolean;
  readonly done: boolean;
  /** True while the call is doing work that must happen in arrival order. Later calls cannot start until it ends. */
  readonly isInOrderedWork: boolean;
  /** Starts the call. If it completes synchronously, `done` is true on return. */
  start(now: Millis): void;
}

export interface PipelineOwner<C> {
  /** Returns whether the call may start now. The owner must call advance() when this becomes true again. */
  mayStart(call: C): boolean;
  /** Receives each completed call, in arrival order. */
  onCompleted(call: C): void;
}

export class Pipeline<C extends PipelinedCall> {
  readonly #owner: PipelineOwner<C>;
  readonly #calls: C[] = [];
  /** The number of calls, counted from the head, that have been started. */
  #started = 0;
  /** True while a non-pipelined call is running at the head. */
  #exclusive = false;
  #advancing = false;

  constructor(owner: PipelineOwner<C>) {
    this.#owner = owner;
  }

  /** The number of calls whose response has not been released yet. */
  get size(): number {
    return this.#calls.length;
  }

  get calls(): readonly C[] {
    return this.#calls;
  }

  get hasStarted(): boolean {
    return this.#started > 0;
  }

  get hasWaiting(): boolean {
    return this.#calls.length > this.#started;
  }

  /** True if a call has not started, or if a pipelined call has not finished its ordered work. */
  get hasQueued(): boolean {
    const last = this.#calls.at(-1);
    return this.hasWaiting || (last !== undefined && last.pipelined && last.isInOrderedWork);
  }

  add(call: C): void {
    this.#calls.push(call);
  }

  /** Starts waiting calls in order until it reaches one that must keep waiting. */
  advance(now: Millis): void {
    if (this.#advancing) return;
    this.#advancing = true;
    try {
      for (;;) {
        const next = this.#calls[this.#started];
        if (next === undefined || !this.#owner.mayStart(next)) return;
        const previous = this.#started > 0 ? this.#calls[this.#started - 1] : undefined;
        if (previous !== undefined && (this.#exclusive || !next.pipelined || previous.isInOrderedWork)) return;
        this.#started++;
        this.#exclusive = !next.pipelined;
        next.start(now);
      }
    } finally {
      this.#advancing = false;
    }
  }

  /** Passes the completed calls at the head to the owner, in order. Must be called whenever a call completes. */
  release(): void {
    for (let head = this.#calls[0]; head?.done === true; head = this.#calls[0]) {
      this.#calls.shift();
      this.#started--;
      this.#exclusive = false;
      this.#owner.onCompleted(head);
    }
  }

  /** Removes and returns all calls whose response has not been released. */
  clear(): C[] {
    this.#started = 0;
    this.#exclusive = false;
    return this.#calls.splice(0);
  }
}
