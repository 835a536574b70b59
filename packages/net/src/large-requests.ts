/**
 * Schedules requests with many elements. socket.request.max.elements bounds the cost of one request, and this queue
 * bounds the cost of many requests that arrive together. Requests start in arrival order, and only while the running
 * requests together have fewer elements than that limit. A waiting request is not decoded yet, so it holds only its
 * frame. Each event loop iteration either decodes one request or calls one handler.
 */
import type { Millis, World } from '@tidelog/core';

/** The default of socket.request.max.elements. */
export const defaultMaxRequestElements = 100_000;
/**
 * A request with more elements than this counts as large. A smaller request takes at most a few milliseconds, so it is
 * never queued.
 */
export const smallRequestElements = 5000;
/**
 * The maximum time for which a running request's elements count toward the limit, so that a long poll cannot block the
 * queue.
 */
const maxHoldMs: Millis = 1000;

export interface LargeRequest {
  /** Decodes the request. Returns undefined if it is rejected. */
  decodeLarge(): { readonly elements: number; readonly handle: () => void } | undefined;
}

export class LargeRequests {
  readonly #world: Pick<World, 'timers'>;
  readonly #waiting = new Set<LargeRequest>();
  /** The release function of each running request. */
  readonly #running = new Map<LargeRequest, () => void>();
  #runningElements = 0;
  /** True while a timer is pending that will start the next request. */
  #isStarting = false;
  /** socket.request.max.elements */
  readonly maxElements: number;

  constructor(world: Pick<World, 'timers'>, maxElements: number) {
    this.#world = world;
    this.maxElements = maxElements;
  }

  /** Starts the request now if possible, and otherwise queues it. */
  add(request: LargeRequest): void {
    this.#waiting.add(request);
    this.#startNext();
  }

  /** Removes a request that has completed or whose connection has closed. */
  remove(request: LargeRequest): void {
    this.#waiting.delete(request);
    this.#running.get(request)?.();
  }

  #startNext(): void {
    const [request] = this.#waiting;
    if (request === undefined || this.#isStarting || this.#runningElements >= this.maxElements) return;
    this.#waiting.delete(request);
    this.#isStarting = true;
    const decoded = request.decodeLarge();
    if (decoded === undefined) return this.#continueInNextIteration();
    const { elements, handle } = decoded;
    this.#world.timers.after(0, () => {
      handle();
      this.#continueInNextIteration();
    });
    const release = (): void => {
      timer.cancel();
      this.#running.delete(request);
      this.#runningElements -= elements;
      if (!this.#isStarting) this.#continueInNextIteration();
    };
    const timer = this.#world.timers.after(maxHoldMs, release);
    this.#running.set(request, release);
    this.#runningElements += elements;
  }

  #continueInNextIteration(): void {
    this.#isStarting = true;
    this.#world.timers.after(0, () => {
      this.#isStarting = false;
      this.#startNext();
    });
  }
}
