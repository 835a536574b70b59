/**
 * Orders the in-flight requests of one connection. It maintains three invariants:
 *
 * - Requests start in arrival order, and responses are released in arrival order.
 * - A pipelined request (P) may start while earlier requests are running if it can overlap with them (see
 *   `Pipelining`), but only after they have finished their ordered work (`isInOrderedWork`).
 * - Any other request runs alone: it starts when it reaches the head, and blocks later requests until it is done.
 *
 *    [ running P ][ done P ][ running P ][ waiting ][ waiting ] ◀─ arrival
 *      head                              ▲ #started
 */
import type { Millis } from '@tidelog/base';
import type { Pipelining } from '../handlers/handler.ts';

export interface PipelinedCall {
  readonly apiName: string;
  readonly pipelined: Pipelining;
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
  /** The callbacks of `onFollowed`. Their calls are among the last ones, which all have the same API. */
  readonly #onFollowed = new Map<C, () => void>();
  /** The number of calls, counted from the head, that have been started. */
  #started = 0;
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
    return this.hasWaiting || (last !== undefined && last.pipelined !== false && last.isInOrderedWork);
  }

  add(call: C): void {
    const isOtherApi = this.#calls.at(-1)?.apiName !== call.apiName;
    this.#calls.push(call);
    if (!isOtherApi || this.#onFollowed.size === 0) return;
    const callbacks = [...this.#onFollowed.values()];
    this.#onFollowed.clear();
    for (const callback of callbacks) callback();
  }

  /** Calls `callback` once a call of another API has been added after this one, or immediately if there is one. */
  onFollowed(call: C, callback: () => void): void {
    const position = this.#calls.indexOf(call);
    if (position < 0) return;
    if (this.#calls.findLastIndex(({ apiName }) => apiName !== call.apiName) > position) callback();
    else this.#onFollowed.set(call, callback);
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
        if (previous !== undefined && (previous.isInOrderedWork || !canOverlap(previous, next))) return;
        this.#started++;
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
      this.#onFollowed.delete(head);
      this.#owner.onCompleted(head);
    }
  }

  /** Removes and returns all calls whose response has not been released. */
  clear(): C[] {
    this.#started = 0;
    this.#onFollowed.clear();
    return this.#calls.splice(0);
  }
}

/** This relation is transitive, so a call that can overlap with its predecessor can overlap with all running calls. */
function canOverlap(previous: PipelinedCall, next: PipelinedCall): boolean {
  if (next.pipelined === 'sameApi') return previous.apiName === next.apiName;
  return next.pipelined && previous.pipelined === true;
}
