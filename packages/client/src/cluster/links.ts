/**
 * Connections to brokers, one for each address and purpose, opened when needed and again after they broke. Answers come
 * in the order of the requests, so what a broker may hold back (a fetch, a join) needs a purpose of its own: a
 * heartbeat behind it would come too late.
 */
import type { Logger, Millis, World } from '@tidelog/core';
import { Connections, type Connection, type ConnectionSecurity, type Endpoint, type ExpectedPeers } from '@tidelog/net';

export interface LinksOptions {
  readonly world: World;
  readonly clientId: string;
  readonly logger: Logger;
  readonly security: ConnectionSecurity;
  readonly expected: ExpectedPeers;
  readonly requestTimeoutMs: Millis;
  readonly connectTimeoutMs: Millis;
}

/** `general` is for short questions; name another one for what blocks, and for what must not wait. */
export type ConnectionPurpose = 'general' | 'produce' | 'fetch' | 'group' | (string & {});

export class Links {
  readonly #options: LinksOptions;
  readonly #byPurpose = new Map<ConnectionPurpose, Connections>();
  #closed = false;

  constructor(options: LinksOptions) {
    this.#options = options;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  to(endpoint: Endpoint, purpose: ConnectionPurpose): Connection {
    let connections = this.#byPurpose.get(purpose);
    if (connections === undefined) {
      connections = new Connections({ ...this.#options, contiguousResponses: true });
      if (this.#closed) connections.close();
      this.#byPurpose.set(purpose, connections);
    }
    return connections.to(endpoint);
  }

  /** False when it was hung up since the last request for it. */
  has(purpose: ConnectionPurpose): boolean {
    return !this.#closed && this.#byPurpose.has(purpose);
  }

  /** Ends the connections of a purpose; what waits there is rejected, and the next request opens another one. */
  hangUp(purpose: ConnectionPurpose): void {
    this.#byPurpose.get(purpose)?.close();
    this.#byPurpose.delete(purpose);
  }

  close(): void {
    this.#closed = true;
    for (const connections of this.#byPurpose.values()) connections.close();
  }
}
