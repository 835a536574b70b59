/** The public types of request interception. */
import type { ErrorName } from '@tidelog/protocol';

/**
 * Selects client requests and says what happens to them. A request must match every selector that is set. Set at least
 * one of `error`, `delayMs`, `dropResponse` and `disconnect`.
 */
export interface InterceptOptions {
  /**
   * Selects an API by its name in the Kafka protocol guide, for example `'Produce'` or `'OffsetCommit'`.
   * @defaultValue all APIs
   */
  readonly api?: string;
  /** Selects the requests of the clients with this `client.id`. */
  readonly clientId?: string;
  /** Selects the requests that name this topic. `error` spares the other topics of a Produce or Fetch request. */
  readonly topic?: string;
  /** Selects the requests that name this consumer group. */
  readonly group?: string;
  /** Selects the requests that this broker receives. */
  readonly node?: number;
  /**
   * The number of requests to intercept.
   * @defaultValue all matching requests, until the interception is removed
   */
  readonly times?: number;
  /** Rejects the request with this Kafka error, without handling it. */
  readonly error?: ErrorName;
  /** Handles the request immediately, but delays its response by this many milliseconds of real time. */
  readonly delayMs?: number;
  /** Handles the request, but never responds to it or to later requests on its connection, so the client times out. */
  readonly dropResponse?: boolean;
  /** Closes the connection instead of responding, either `'before'` or `'after'` the broker handles the request. */
  readonly disconnect?: 'before' | 'after';
}

/** A request that an interception matched. */
export interface InterceptedRequest {
  /** The API's name, for example `'Produce'`. */
  readonly api: string;
  /** The `client.id` of the sender, or an empty string if it has none. */
  readonly clientId: string;
  /** The ID of the broker that received the request. */
  readonly node: number;
  /** The topics that the request names. */
  readonly topics: readonly string[];
}

/** An interception, returned by `cluster.intercept`. A `using` declaration removes it at the end of the scope. */
export interface Interception extends Disposable {
  /** The requests that have been intercepted so far, oldest first. */
  readonly requests: readonly InterceptedRequest[];
  /** Stops intercepting requests. Responses that are already delayed or dropped are not affected. */
  remove(): void;
}
