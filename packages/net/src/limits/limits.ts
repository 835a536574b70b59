/**
 * The limits of a listener. A field that corresponds to a Kafka setting names its key; the others are specific to
 * Tidelog. Most limits apply per listener. socketRequestMaxBytes, queuedMaxRequestBytes, unreadResponsesMaxBytes and
 * partialFramesMaxBytes apply to all listeners that share a NetworkBudgets.
 */
import type { Millis } from '@tidelog/base';
import type { ConnectionLimits } from './connection-limiter.ts';

export interface NetworkLimits extends ConnectionLimits {
  /** socket.listen.backlog.size */
  readonly socketListenBacklogSize: number;
  /** socket.request.max.bytes */
  readonly socketRequestMaxBytes: number;
  /** connections.max.idle.ms; Infinity for Kafka's -1. */
  readonly connectionsMaxIdleMs: Millis;
  /** queued.max.request.bytes: maximum total size of in-flight writes. Infinity stands for Kafka's -1. */
  readonly queuedMaxRequestBytes: number;
  /** Maximum number of in-flight requests per connection. Kafka processes only one at a time. */
  readonly connectionMaxInFlightRequests: number;
  /** Maximum total size of the in-flight requests of one connection. The last request accepted may exceed it. */
  readonly connectionMaxInFlightBytes: number;
  /** While the decoded elements of a connection's requests take this much memory, no further request starts on it. */
  readonly connectionMaxDecodedBytes: number;
  /** While a connection has more unread response bytes than this, the listener stops reading its requests. */
  readonly connectionMaxUnreadBytes: number;
  /**
   * While all connections together have more unread response bytes than this, handlers reduce the size of large
   * responses.
   */
  readonly unreadResponsesMaxBytes: number;
  /** Maximum total size of incomplete frames. Above it, the connection with the oldest one is closed. */
  readonly partialFramesMaxBytes: number;
  /** The longest silence within a frame. Each `partialFrameMinBytesPerSecond` bytes restore one second of it. */
  readonly partialFrameTimeoutMs: Millis;
  readonly partialFrameMinBytesPerSecond: number;
  /**
   * Like partialFramesMaxBytes, for unauthenticated connections. The limit is separate so that unauthenticated clients
   * cannot get authenticated connections closed by exceeding it.
   */
  readonly unauthenticatedFramesMaxBytes: number;
  /** Maximum number of connections that are still authenticating (TLS or SASL). Above it, the oldest is closed. */
  readonly maxPendingAuthentications: number;
  /** Must allow for a burst of clients that share the address of a NAT gateway or load balancer. */
  readonly maxPendingAuthenticationsPerIp: number;
  /** Time within which a new connection must authenticate. */
  readonly authenticationTimeoutMs: Millis;
}

export const defaultNetworkLimits: NetworkLimits = {
  socketListenBacklogSize: 65_535,
  socketRequestMaxBytes: 104_857_600,
  connectionsMaxIdleMs: 600_000,
  maxConnections: 2_147_483_647,
  maxConnectionsPerIp: 2_147_483_647,
  maxConnectionsPerIpOverrides: new Map(),
  maxConnectionCreationRate: 2_147_483_647,
  queuedMaxRequestBytes: 268_435_456,
  connectionMaxInFlightRequests: 100,
  connectionMaxInFlightBytes: 16_777_216,
  connectionMaxDecodedBytes: 16_777_216,
  connectionMaxUnreadBytes: 1_048_576,
  unreadResponsesMaxBytes: 268_435_456,
  partialFramesMaxBytes: 268_435_456,
  partialFrameTimeoutMs: 30_000,
  partialFrameMinBytesPerSecond: 1024,
  unauthenticatedFramesMaxBytes: 33_554_432,
  maxPendingAuthentications: 10_000,
  maxPendingAuthenticationsPerIp: 5000,
  authenticationTimeoutMs: 30_000,
};
