/**
 * Interfaces for inter-node requests: from a broker to the active controller, and to other brokers. Replication and the
 * coordinators depend only on these interfaces, not on sockets. The server implements them with this package's
 * `Connection`, and tests can substitute in-memory implementations.
 */
import type { Millis } from '@tidelog/base';
import type { Api, RequestInputOf, ResponseOf } from '@tidelog/protocol';

export interface ChannelSendOptions {
  readonly timeoutMs?: Millis;
  readonly version?: number;
}

/** Sends requests to the current active controller. `send` rejects if no controller responds within the timeout. */
export interface ControllerChannel {
  send<A extends Api>(api: A, request: RequestInputOf<A>, options?: ChannelSendOptions): Promise<ResponseOf<A>>;
}

export interface PeerSendOptions extends ChannelSendOptions {
  /** See `SendOptions.totalTimeoutMs`. */
  readonly totalTimeoutMs?: Millis;
  /** See `SendOptions.onProgress`. */
  readonly onProgress?: (receivedBytes: number) => void;
  /**
   * By default, a request in flight fails when the broker is fenced. Set this if the request must not be retried while
   * the broker could still process it.
   */
  readonly outlastsFencing?: boolean;
}

/**
 * Responses arrive in request order and a timeout closes the connection, so each purpose has its own connection. The
 * purpose is part of the client ID.
 */
export type PeerPurpose =
  | 'dead-letters'
  | 'isolation'
  | 'lag'
  | 'lost-records'
  | 'out-of-range'
  | 'probe'
  | 'record-ages'
  | 'replication'
  | 'retention'
  | 'share-lag'
  | 'share-state'
  | 'transaction-markers'
  | 'transactions';

/** A connection to one broker's inter-broker listener. Responses arrive in request order. */
export interface PeerConnection {
  send<A extends Api>(api: A, request: RequestInputOf<A>, options?: PeerSendOptions): Promise<ResponseOf<A>>;
  /** Closes the connection and rejects all in-flight requests. A later `send` reconnects. */
  close(): void;
}

export interface PeerConnections {
  /**
   * Returns the connection to the broker for this purpose. It connects on first use and reconnects after a failure. The
   * caller does not need to keep or close it.
   */
  to(brokerId: number, purpose: PeerPurpose): PeerConnection;
}
