/**
 * Interfaces for inter-node requests: from a broker to the active controller, and to other brokers. Replication and the
 * coordinators depend only on these interfaces, not on sockets. The server implements them with this package's
 * `Connection`, and tests can substitute in-memory implementations.
 */
import type { Millis } from '@tidelog/core';
import type { Api, RequestInputOf, ResponseOf } from '@tidelog/protocol';

export interface ChannelSendOptions {
  readonly timeoutMs?: Millis;
  readonly version?: number;
}

/** Sends requests to the current active controller. `send` rejects if no controller responds within the timeout. */
export interface ControllerChannel {
  send<A extends Api>(api: A, request: RequestInputOf<A>, options?: ChannelSendOptions): Promise<ResponseOf<A>>;
}

/** A connection to one broker's inter-broker listener. Responses arrive in request order. */
export interface PeerConnection {
  send<A extends Api>(api: A, request: RequestInputOf<A>, options?: ChannelSendOptions): Promise<ResponseOf<A>>;
  /** Closes the connection and rejects all in-flight requests. A later `send` reconnects. */
  close(): void;
}

export interface PeerConnections {
  /** Returns a dedicated connection to the broker. It connects on first use and reconnects after a failure. */
  open(brokerId: number, purpose: string): PeerConnection;
}
