/**
 * Tracks in-flight requests. At most one request of each kind is in flight per peer. Each request has a timeout, and a
 * failure is followed by a backoff. A state transition clears all requests and backoffs, so responses to requests from
 * an earlier state are ignored.
 */
import type { PeerAddress } from './voters/replica-key.ts';
import type { SentRequest } from './messages.ts';

export interface InFlightRequest {
  readonly correlation: number;
  readonly to: PeerAddress;
  readonly request: SentRequest;
  readonly sentAt: number;
  readonly timeoutAt: number;
}

export class InFlightRequests {
  readonly #calls = new Map<number, InFlightRequest>();
  readonly #busy = new Map<string, number>();
  readonly #pauses = new Map<string, number>();
  #nextCorrelation = 1;

  /** Returns true if no request of this kind is in flight to the peer and no backoff is in effect. */
  isIdle(kind: SentRequest['kind'], nodeId: number, now: number): boolean {
    const key = `${kind} ${nodeId}`;
    if (this.#busy.has(key)) return false;
    const pausedUntil = this.#pauses.get(key);
    if (pausedUntil === undefined) return true;
    if (pausedUntil > now) return false;
    this.#pauses.delete(key);
    return true;
  }

  begin({
    to,
    request,
    now,
    timeoutMs,
  }: {
    to: PeerAddress;
    request: SentRequest;
    now: number;
    timeoutMs: number;
  }): InFlightRequest {
    const correlation = this.#nextCorrelation++;
    const call: InFlightRequest = { correlation, to, request, sentAt: now, timeoutAt: now + timeoutMs };
    this.#calls.set(correlation, call);
    this.#busy.set(`${request.kind} ${to.nodeId}`, correlation);
    return call;
  }

  /** Postpones the timeout of a request and returns it, unless it has timed out or was cleared. */
  extend(correlation: number, timeoutAt: number): InFlightRequest | undefined {
    const call = this.#calls.get(correlation);
    if (call !== undefined) this.#calls.set(correlation, { ...call, timeoutAt });
    return call;
  }

  /** Removes and returns an in-flight request. Returns undefined if it has timed out or was cleared. */
  finish(correlation: number): InFlightRequest | undefined {
    const call = this.#calls.get(correlation);
    if (call === undefined) return undefined;
    this.#calls.delete(correlation);
    this.#busy.delete(`${call.request.kind} ${call.to.nodeId}`);
    return call;
  }

  /** Delays further requests of this kind to this peer until the given time. */
  pause(
    call: { readonly to: PeerAddress; readonly request: { readonly kind: SentRequest['kind'] } },
    until: number,
  ): void {
    this.#pauses.set(`${call.request.kind} ${call.to.nodeId}`, until);
  }

  /** Removes and returns the requests that have timed out. */
  takeExpired(now: number): InFlightRequest[] {
    const expired = [...this.#calls.values()].filter((call) => call.timeoutAt <= now);
    for (const call of expired) this.finish(call.correlation);
    return expired;
  }

  has(kind: SentRequest['kind']): boolean {
    for (const call of this.#calls.values()) if (call.request.kind === kind) return true;
    return false;
  }

  clear(): void {
    this.#calls.clear();
    this.#busy.clear();
    this.#pauses.clear();
  }

  nextDeadline(): number {
    let next = Infinity;
    for (const call of this.#calls.values()) next = Math.min(next, call.timeoutAt);
    for (const until of this.#pauses.values()) next = Math.min(next, until);
    return next;
  }

  /** Removes expired backoffs so that `nextDeadline` no longer includes them. */
  dropEndedPauses(now: number): void {
    for (const [key, until] of this.#pauses) if (until <= now) this.#pauses.delete(key);
  }
}
