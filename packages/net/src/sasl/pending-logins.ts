/**
 * Limits the connections that have not authenticated yet: their total number, their number per IP address, and their
 * age. When a count is exceeded, the oldest connection is closed. A legitimate client authenticates within
 * milliseconds, so this mainly affects clients that connect and then stay silent.
 */
import type { Deadline, Deadlines, Millis } from '@tidelog/core';

export interface PendingLogin {
  readonly remoteAddress: string;
  dropLogin(reason: 'slow' | 'too many' | 'too many from one address'): void;
}

export interface PendingLoginLimits {
  readonly pendingLoginsMax: number;
  readonly pendingLoginsMaxPerIp: number;
  readonly loginTimeoutMs: Millis;
}

export class PendingLogins {
  readonly #limits: PendingLoginLimits;
  readonly #deadlines: Deadlines;
  /** The pending connections and their timeouts, oldest first. */
  readonly #all = new Map<PendingLogin, Deadline>();
  readonly #byAddress = new Map<string, Set<PendingLogin>>();

  constructor(limits: PendingLoginLimits, deadlines: Deadlines) {
    this.#limits = limits;
    this.#deadlines = deadlines;
  }

  add(login: PendingLogin): void {
    const { pendingLoginsMax, pendingLoginsMaxPerIp, loginTimeoutMs } = this.#limits;
    const ofAddress = this.#byAddress.get(login.remoteAddress) ?? new Set();
    if (ofAddress.size >= pendingLoginsMaxPerIp) this.#drop(ofAddress.keys(), 'too many from one address');
    else if (this.#all.size >= pendingLoginsMax) this.#drop(this.#all.keys(), 'too many');
    this.#byAddress.set(login.remoteAddress, ofAddress.add(login));
    const deadline = this.#deadlines.after(loginTimeoutMs, () => login.dropLogin('slow'));
    this.#all.set(login, deadline);
  }

  /** Stops tracking a connection that has authenticated or closed. */
  remove(login: PendingLogin): void {
    this.#deadlines.cancel(this.#all.get(login));
    this.#all.delete(login);
    const ofAddress = this.#byAddress.get(login.remoteAddress);
    ofAddress?.delete(login);
    if (ofAddress?.size === 0) this.#byAddress.delete(login.remoteAddress);
  }

  #drop(logins: Iterator<PendingLogin>, reason: 'too many' | 'too many from one address'): void {
    const oldest = logins.next().value as PendingLogin | undefined;
    if (oldest === undefined) return;
    this.remove(oldest);
    oldest.dropLogin(reason);
  }
}
