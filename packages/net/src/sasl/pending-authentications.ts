/**
 * Limits the connections that have not authenticated yet: their total number, their number per IP address, and their
 * age. When a count is exceeded, the oldest connection is closed. A legitimate client authenticates within
 * milliseconds, so this mainly affects clients that connect and then stay silent.
 */
import type { Deadline, Deadlines, Millis } from '@tidelog/base';

export interface PendingAuthentication {
  readonly remoteAddress: string;
  abortAuthentication(reason: 'slow' | 'too many' | 'too many from one address'): void;
}

export interface PendingAuthenticationLimits {
  readonly maxPendingAuthentications: number;
  readonly maxPendingAuthenticationsPerIp: number;
  readonly authenticationTimeoutMs: Millis;
}

/** An address that holds this part of the total limit cannot displace the connections of other addresses. */
const fairShareRatio = 0.1;

export class PendingAuthentications {
  readonly #limits: PendingAuthenticationLimits;
  readonly #deadlines: Deadlines;
  /** The pending connections and their timeouts, oldest first. */
  readonly #all = new Map<PendingAuthentication, Deadline>();
  readonly #byAddress = new Map<string, Set<PendingAuthentication>>();

  constructor(limits: PendingAuthenticationLimits, deadlines: Deadlines) {
    this.#limits = limits;
    this.#deadlines = deadlines;
  }

  add(connection: PendingAuthentication): void {
    const { maxPendingAuthentications, maxPendingAuthenticationsPerIp, authenticationTimeoutMs } = this.#limits;
    const ofAddress = this.#byAddress.get(connection.remoteAddress) ?? new Set();
    const isFull = this.#all.size >= maxPendingAuthentications;
    const fairShare = isFull ? maxPendingAuthentications * fairShareRatio : Infinity;
    const addressLimit = Math.min(maxPendingAuthenticationsPerIp, fairShare);
    if (ofAddress.size >= addressLimit) this.#drop(ofAddress.keys(), 'too many from one address');
    else if (isFull) this.#drop(this.#all.keys(), 'too many');
    this.#byAddress.set(connection.remoteAddress, ofAddress.add(connection));
    const deadline = this.#deadlines.after(authenticationTimeoutMs, () => connection.abortAuthentication('slow'));
    this.#all.set(connection, deadline);
  }

  /** Stops tracking a connection that has authenticated or closed. */
  remove(connection: PendingAuthentication): void {
    this.#deadlines.cancel(this.#all.get(connection));
    this.#all.delete(connection);
    const ofAddress = this.#byAddress.get(connection.remoteAddress);
    ofAddress?.delete(connection);
    if (ofAddress?.size === 0) this.#byAddress.delete(connection.remoteAddress);
  }

  #drop(connections: Iterator<PendingAuthentication>, reason: 'too many' | 'too many from one address'): void {
    const oldest = connections.next().value as PendingAuthentication | undefined;
    if (oldest === undefined) return;
    this.remove(oldest);
    oldest.abortAuthentication(reason);
  }
}
