/**
 * Who may connect: max.connections, max.connections.per.ip with its overrides, and max.connection.creation.rate. It
 * counts; it does not know sockets. Above the rate a connection is admitted but must wait before it is served, like
 * Kafka's delayed accept; above a count, or when it would have to wait for too long, it is rejected.
 *
 * A listener has a gate of its own, behind which there may be the one of the whole node.
 */
import type { Millis } from '@tidelog/core';

export interface ConnectionLimits {
  /** max.connections */
  readonly maxConnections: number;
  /** max.connections.per.ip */
  readonly maxConnectionsPerIp: number;
  /** max.connections.per.ip.overrides */
  readonly maxConnectionsPerIpOverrides: ReadonlyMap<string, number>;
  /** max.connection.creation.rate, per second; a connection above it waits before it is served. */
  readonly maxConnectionCreationRate: number;
}

export interface RejectedConnection {
  readonly kind: 'rejected';
  /** The key that says so. */
  readonly limit: string;
  readonly value: number;
}

export type Admission = { readonly kind: 'admitted'; readonly delayMs: Millis } | RejectedConnection;

/** Clients give up on a connection that is silent for longer, and would come again while the old ones still wait. */
export const connectionPatienceMs: Millis = 10_000;

export class ConnectionLimiter {
  /** Others count from the next connection on. */
  limits: ConnectionLimits;
  readonly #behind: ConnectionLimiter | undefined;
  readonly #byAddress = new Map<string, number>();
  #count = 0;
  /** When the next connection is in time for the rate; up to a second of it may be unused. */
  #nextAt = -Infinity;

  constructor(limits: ConnectionLimits, behind?: ConnectionLimiter) {
    this.limits = limits;
    this.#behind = behind;
  }

  get count(): number {
    return this.#count;
  }

  admit(address: string, now: Millis): Admission {
    const { maxConnections, maxConnectionsPerIp, maxConnectionsPerIpOverrides } = this.limits;
    if (this.#count >= maxConnections) return rejected('max.connections', maxConnections);
    const ofAddress = this.#byAddress.get(address) ?? 0;
    const perIp = maxConnectionsPerIpOverrides.get(address) ?? maxConnectionsPerIp;
    if (ofAddress >= perIp) return rejected('max.connections.per.ip', perIp);
    const { maxConnectionCreationRate: rate } = this.limits;
    const at = Math.max(this.#nextAt, now - 1000);
    if (rate === 0 || at - now > connectionPatienceMs) return rejected('max.connection.creation.rate', rate);
    const others = this.#behind?.admit(address, now);
    if (others?.kind === 'rejected') return others;
    this.#nextAt = at + 1000 / rate;
    this.#count++;
    this.#byAddress.set(address, ofAddress + 1);
    return { kind: 'admitted', delayMs: Math.max(0, at - now, others?.delayMs ?? 0) };
  }

  release(address: string): void {
    this.#behind?.release(address);
    this.#count--;
    const ofAddress = (this.#byAddress.get(address) ?? 1) - 1;
    if (ofAddress === 0) this.#byAddress.delete(address);
    else this.#byAddress.set(address, ofAddress);
  }
}

function rejected(limit: string, value: number): RejectedConnection {
  return { kind: 'rejected', limit, value };
}
