/**
 * Enforces max.connections, max.connections.per.ip (with its overrides) and max.connection.creation.rate. The limiter
 * only counts; it has no access to sockets.
 *
 * A connection above the rate is admitted with a delay, like Kafka's delayed accept. A connection is rejected if it
 * exceeds a count or if its delay would be too long. Each listener has its own limiter, whose parent may be the
 * node-wide limiter.
 */
import type { Millis } from '@tidelog/base';

export interface ConnectionLimits {
  /** max.connections */
  readonly maxConnections: number;
  /** max.connections.per.ip */
  readonly maxConnectionsPerIp: number;
  /** max.connections.per.ip.overrides */
  readonly maxConnectionsPerIpOverrides: ReadonlyMap<string, number>;
  /** max.connection.creation.rate, in connections per second. Connections above the rate are delayed. */
  readonly maxConnectionCreationRate: number;
}

export interface RejectedConnection {
  readonly kind: 'rejected';
  /** The configuration key of the limit that was exceeded. */
  readonly limit: string;
  readonly value: number;
}

export type Admission = { readonly kind: 'admitted'; readonly delayMs: Millis } | RejectedConnection;

/**
 * The maximum delay for a new connection. With a longer delay, clients would time out and reconnect while their old
 * connections are still queued.
 */
export const maxConnectionDelayMs: Millis = 10_000;

export class ConnectionLimiter {
  /** The current limits. A change applies only to new connections. */
  limits: ConnectionLimits;
  readonly #parent: ConnectionLimiter | undefined;
  readonly #byAddress = new Map<string, number>();
  #count = 0;
  /** The earliest time at which the rate allows the next connection. Up to one second of unused rate accumulates. */
  #nextAt = -Infinity;

  constructor(limits: ConnectionLimits, parent?: ConnectionLimiter) {
    this.limits = limits;
    this.#parent = parent;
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
    if (rate === 0 || at - now > maxConnectionDelayMs) return rejected('max.connection.creation.rate', rate);
    const parentAdmission = this.#parent?.admit(address, now);
    if (parentAdmission?.kind === 'rejected') return parentAdmission;
    this.#nextAt = at + 1000 / rate;
    this.#count++;
    this.#byAddress.set(address, ofAddress + 1);
    return { kind: 'admitted', delayMs: Math.max(0, at - now, parentAdmission?.delayMs ?? 0) };
  }

  release(address: string): void {
    this.#parent?.release(address);
    this.#count--;
    const ofAddress = (this.#byAddress.get(address) ?? 1) - 1;
    if (ofAddress === 0) this.#byAddress.delete(address);
    else this.#byAddress.set(address, ofAddress);
  }
}

function rejected(limit: string, value: number): RejectedConnection {
  return { kind: 'rejected', limit, value };
}
