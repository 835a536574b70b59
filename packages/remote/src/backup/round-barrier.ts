/** Holds the brokers' BackupRound requests on the active controller until all of them have finished a step. */
import type { Millis, Timers } from '@tidelog/base';
import { ErrorCode, type BackupRound, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { RoundStep } from './core/round.ts';

export type RoundRequest = RequestOf<typeof BackupRound>;
export type RoundResponse = ResponseInputOf<typeof BackupRound>;

export interface Arrival {
  readonly request: RoundRequest;
  /** Only the first call has an effect. */
  readonly respond: (response: RoundResponse) => void;
}

export const proceed: RoundResponse = { errorCode: ErrorCode.NONE, entries: [] };
/** The round has continued without the broker, or has failed. */
export const dropped: RoundResponse = { errorCode: ErrorCode.REQUEST_TIMED_OUT, entries: [] };

export class RoundBarrier {
  readonly #timers: Timers;
  /** The waiting request of each broker. */
  readonly #waiting = new Map<number, Arrival>();
  #onArrival: (() => void) | undefined;
  #round = -1;
  #lastBrokerId = -1;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** The broker whose request arrived last. */
  get lastBrokerId(): number {
    return this.#lastBrokerId;
  }

  arrive(request: RoundRequest): Promise<RoundResponse> {
    if (request.step !== RoundStep.JOIN && request.round !== this.#round) return Promise.resolve(dropped);
    return new Promise((respond) => {
      this.#waiting.get(request.brokerId)?.respond(dropped);
      this.#waiting.set(request.brokerId, { request, respond });
      this.#lastBrokerId = request.brokerId;
      this.#onArrival?.();
    });
  }

  /** Accepts the steps of a round until the result is disposed. */
  open(round: number): Disposable {
    this.#round = round;
    return {
      [Symbol.dispose]: () => {
        this.#round = -1;
        for (const { respond } of this.#take(({ step }) => step !== RoundStep.JOIN)) respond(dropped);
      },
    };
  }

  /** Waits for the brokers, and returns those that have finished the step in time. The caller must respond to them. */
  async gather(step: number, brokerIds: readonly number[], timeoutMs: Millis): Promise<Arrival[]> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = this.#timers.after(timeoutMs, resolve);
    // A broker that waits at another step has left the round, so it does not delay the others.
    this.#onArrival = () => {
      if (brokerIds.every((id) => this.#waiting.has(id))) resolve();
    };
    this.#onArrival();
    await promise;
    timer.cancel();
    return this.#take((request) => request.step === step && brokerIds.includes(request.brokerId));
  }

  dropAll(): void {
    for (const { respond } of this.#take(() => true)) respond(dropped);
  }

  #take(matches: (request: RoundRequest) => boolean): Arrival[] {
    const taken = [...this.#waiting.values()].filter(({ request }) => matches(request));
    for (const { request } of taken) this.#waiting.delete(request.brokerId);
    return taken.sort((a, b) => a.request.brokerId - b.request.brokerId);
  }
}
