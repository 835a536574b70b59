/**
 * Schedules requests with many elements. socket.request.max.elements bounds the cost of one request, and this queue
 * bounds the cost of many requests that arrive together. Requests start in arrival order, and only while the running
 * requests together have fewer elements than that limit. A waiting request is not decoded yet, so it holds only its
 * frame. Each event loop iteration either decodes one request or calls one handler.
 *
 * A request that only waits, such as a long poll, is parked after a second so that it does not block the queue. A
 * parked request still holds its decoded elements, so the oldest one is aborted if there are too many.
 */
import type { Millis, World } from '@tidelog/base';

/** The default of socket.request.max.elements. */
export const defaultMaxRequestElements = 50_000;
/**
 * A request with more elements than this counts as large. A smaller request takes at most a few milliseconds, so it is
 * never queued.
 */
export const smallRequestElements = 5000;
/**
 * A request with more bytes than this counts as large too, because its handler may parse opaque fields, such as the
 * subscription in JoinGroup. Requests with `pipelined: true`, which carry records, limit their own work and are exempt.
 */
export const smallRequestBytes = 256 * 1024;
/** The interval at which a running request is parked unless it is busy. */
const maxHoldMs: Millis = 1000;
/** The limit on the elements of all parked requests, as a multiple of socket.request.max.elements. */
const parkedFactor = 3;

export interface DecodedRequest {
  readonly elements: number;
  readonly handle: () => void;
  /** Closes the connection of the request. */
  readonly abort: () => void;
}

export interface LargeRequest {
  /** True while the request has work that waits only for its next time slice. */
  readonly isBusy: boolean;
  /** Decodes the request. Returns undefined if it is rejected. */
  decodeLarge(): DecodedRequest | undefined;
}

export class LargeRequests {
  readonly #world: Pick<World, 'timers'>;
  readonly #waiting = new Set<LargeRequest>();
  /** The release function of each running request. */
  readonly #running = new Map<LargeRequest, () => void>();
  #runningElements = 0;
  /** The parked requests, oldest first. */
  readonly #parked = new Map<LargeRequest, DecodedRequest>();
  #parkedElements = 0;
  /** True while a timer is pending that will start the next request. */
  #isStarting = false;
  readonly #maxElements: () => number;

  constructor(world: Pick<World, 'timers'>, maxElements: () => number) {
    this.#world = world;
    this.#maxElements = maxElements;
  }

  /** socket.request.max.elements */
  get maxElements(): number {
    return this.#maxElements();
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
    this.#parkedElements -= this.#parked.get(request)?.elements ?? 0;
    this.#parked.delete(request);
  }

  #park(request: LargeRequest, decoded: DecodedRequest): void {
    this.remove(request);
    this.#parked.set(request, decoded);
    this.#parkedElements += decoded.elements;
    for (const [oldest, { abort }] of this.#parked) {
      if (this.#parkedElements <= parkedFactor * this.maxElements) return;
      this.remove(oldest);
      abort();
    }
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
    const check = (): void => {
      if (request.isBusy) timer = this.#world.timers.after(maxHoldMs, check);
      else this.#park(request, decoded);
    };
    let timer = this.#world.timers.after(maxHoldMs, check);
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
