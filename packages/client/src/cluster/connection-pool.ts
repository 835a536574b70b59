/**
 * The client's connections, which are opened on demand and reopened after a failure. There is one connection per broker
 * address and purpose (see `ConnectionPurpose`).
 *
 * Long-polling requests such as Fetch and JoinGroup get their own connections. A broker responds in request order, so
 * on a shared connection they would delay heartbeats.
 */
import type { Logger, Millis, World } from '@tidelog/base';
import { Connections, type Connection, type ConnectionSecurity, type Endpoint, type ExpectedPeers } from '@tidelog/net';
import { oldBrokerWarning } from './core/oldest-broker.ts';

export interface ConnectionPoolOptions {
  readonly world: World;
  readonly clientId: string;
  readonly logger: Logger;
  readonly security: ConnectionSecurity;
  readonly expected: ExpectedPeers;
  readonly requestTimeoutMs: Millis;
  readonly connectTimeoutMs: Millis;
  readonly maxIdleMs: Millis;
}

/**
 * Names a separate connection to a broker. Use `general` for short requests, and another name for requests that block
 * or must not be delayed.
 */
export type ConnectionPurpose = 'general' | 'produce' | 'fetch' | 'group' | (string & {});

/** If no retry starts within this time, the client no longer needs the connection that failed. */
const failureReportMs: Millis = 10_000;

export class ConnectionPool {
  readonly #options: ConnectionPoolOptions;
  readonly #byPurpose = new Map<ConnectionPurpose, Connections>();
  #closed = false;
  #hasAuthenticated: boolean;
  /** The result of the latest authentication. */
  #authentication: { readonly failure?: string; readonly failedAt?: Millis } = {};
  #hasWarnedOfOldBroker = false;

  constructor(options: ConnectionPoolOptions, hasAuthenticated = false) {
    this.#options = options;
    this.#hasAuthenticated = hasAuthenticated;
  }

  /** True once a broker has accepted the credentials. A later failure may be a fault of the identity provider. */
  get hasAuthenticated(): boolean {
    return this.#hasAuthenticated;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /** The reason why authentication is being retried, if it is. */
  get problems(): string[] {
    const { failure = '', failedAt = -Infinity } = this.#authentication;
    const { world, connectTimeoutMs } = this.#options;
    return world.clock.monotonic() - failedAt < failureReportMs + connectTimeoutMs ? [failure] : [];
  }

  to(endpoint: Endpoint, purpose: ConnectionPurpose): Connection {
    let connections = this.#byPurpose.get(purpose);
    if (connections === undefined) {
      connections = new Connections({
        ...this.#options,
        contiguousResponses: true,
        onVersions: (address, versions) => {
          this.#hasAuthenticated = true;
          this.#authentication = {};
          this.#warnOnce(oldBrokerWarning(address, versions));
        },
        onAuthenticationFailed: ({ code, message }) => {
          if (code === 'authentication' && !this.#hasAuthenticated) return;
          if (this.problems.length === 0) this.#options.logger.warn({}, `${message}; retrying`);
          this.#authentication = { failure: message, failedAt: this.#options.world.clock.monotonic() };
        },
      });
      if (this.#closed) connections.close();
      this.#byPurpose.set(purpose, connections);
    }
    return connections.to(endpoint);
  }

  /** Returns false if the connections for this purpose were closed after its last request. */
  has(purpose: ConnectionPurpose): boolean {
    return !this.#closed && this.#byPurpose.has(purpose);
  }

  /** Closes the connections for a purpose and fails their in-flight requests. The next request reconnects. */
  closePurpose(purpose: ConnectionPurpose): void {
    this.#byPurpose.get(purpose)?.close();
    this.#byPurpose.delete(purpose);
  }

  /** Closes one connection and fails its in-flight requests. The next request reconnects. */
  drop(endpoint: Endpoint, purpose: ConnectionPurpose, reason: string): void {
    this.#byPurpose.get(purpose)?.drop(endpoint, reason);
  }

  close(): void {
    this.#closed = true;
    for (const connections of this.#byPurpose.values()) connections.close();
  }

  #warnOnce(warning: string | undefined): void {
    if (warning === undefined || this.#hasWarnedOfOldBroker) return;
    this.#hasWarnedOfOldBroker = true;
    this.#options.logger.warn({}, warning);
  }
}
