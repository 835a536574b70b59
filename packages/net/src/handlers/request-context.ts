/**
 * A handler's view of its request and connection. The socket is deliberately not exposed: a handler responds by
 * returning a value, delays the next request with `throttle`, and detects a disconnect with `onClose`.
 */
import type { Millis } from '@tidelog/base';
import type { SaslServerAuthenticator } from '../sasl/server-authenticator.ts';

export interface RequestContext {
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  /** Unique within the process and increasing: a later connection has a higher ID. */
  readonly connectionId: number;
  /** The listener's name, as in `listeners` (`PLAINTEXT`, `CONTROLLER`). */
  readonly listenerName: string;
  /** The authenticated principal in Kafka's format, for example `User:alice`. */
  readonly principal: string;
  /** True if the client authenticated with a delegation token. Such a client cannot obtain further tokens. */
  readonly isByToken: boolean;
  /** The connection's SASL authenticator, used by the SASL handlers. Undefined if the listener does not use SASL. */
  readonly authenticator?: SaslServerAuthenticator | undefined;
  readonly remoteAddress: string;
  /** The monotonic time at which the request was fully received. */
  readonly receivedAt: Millis;
  /** True on inter-node listeners (`inter.broker.listener.name`, `controller.listener.names`). */
  readonly isPrivileged: boolean;
  /** True if the connection has closed, in which case the response is discarded. */
  readonly closed: boolean;
  /** Calls `callback` once if the connection closes before the response, or immediately if it is already closed. */
  onClose(callback: () => void): void;
  /**
   * Calls `callback` once a request of another API has arrived after this one, or immediately if one already has. That
   * request waits for this one's response, so a long poll should end. A request can register one callback.
   */
  onFollowed(callback: () => void): void;
  /**
   * Calls `callback` once after the last byte of the response has been written, when its buffers can be reused. It is
   * never called if the connection closes first, because the kernel may still be reading those buffers.
   */
  onSent(callback: () => void): void;
  /**
   * Calls `callback` once when the connection closes, even after this request has completed, or immediately if it is
   * already closed. Use it for per-connection state, and register it once per connection, not once per request.
   */
  onDisconnect(callback: () => void): void;
  /**
   * Reserves memory for this request's response, replacing any earlier reservation. Returns the number of bytes
   * granted, which is less than requested if clients have many unread responses. A handler should exceed the grant only
   * as far as necessary to make progress. The reservation is released when the request completes.
   */
  reserveResponse(bytes: number): number;
  /**
   * Counts this request toward queued.max.request.bytes until its handler ends or its connection closes. Other clients
   * wait for that memory, so call it after any wait that the client can prolong, such as that for its quota.
   */
  chargeWrite(): void;
  /** Reverts `chargeWrite`, for the duration of another such wait. */
  releaseWrite(): void;
  /**
   * Runs the `steps` iterator to completion, yielding to the event loop whenever it has run for a few milliseconds. No
   * later request on this connection starts until it is done, not even a pipelined request, so it may do work that must
   * happen in request order.
   */
  inSteps<Result>(steps: Iterator<unknown, Result>): Result | Promise<Result>;
  /**
   * Throttles the client. The response is sent immediately and carries the throttle time (KIP-219), and no later
   * request on this connection starts until that time has passed.
   */
  throttle(delayMs: Millis): void;
  /**
   * Marks an inter-node request. It is exempt from the request quota, and the responses on its connection no longer
   * compete with those of clients for memory.
   */
  exemptFromQuotas(): void;
}
