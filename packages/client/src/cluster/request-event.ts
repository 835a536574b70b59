/** Request instrumentation: reports each request, its response and their timestamps to a listener. */
import type { Millis, World } from '@tidelog/base';
import { requestFor, type Endpoint, type RequestFor } from '@tidelog/net';
import type { Api, RequestInputOf, ResponseOf } from '@tidelog/protocol';
import { RequestWithdrawnError } from './retry-deadline.ts';

/** A request and its outcome. Timestamps are in milliseconds since the Unix epoch. */
export interface RequestEvent {
  /** The request type. `api.name` is its Kafka name, such as `Produce`. */
  readonly api: Api;
  /** The broker's node ID, or undefined if the request went to a bootstrap address. */
  readonly nodeId: number | undefined;
  /** The host that the request went to. */
  readonly host: string;
  /** The port that the request went to. */
  readonly port: number;
  /** When the request was queued on the connection. */
  readonly createdAt: Millis;
  /** When the request was sent. Undefined if the connection was never established. */
  readonly sentAt?: Millis;
  /** The negotiated API version. Set together with `sentAt`. */
  readonly version?: number;
  /** The request body. Set together with `sentAt`. */
  readonly request?: unknown;
  /** When the response arrived or the request failed. */
  readonly completedAt?: Millis;
  /** The response body, if one arrived. It may contain error codes. */
  readonly response?: unknown;
  /** The failure, if no response arrived. */
  readonly error?: unknown;
  /**
   * True if the client canceled the request itself: for example, a consumer closed during a fetch, or the call ended
   * before its request was sent.
   */
  readonly isCanceled?: boolean;
}

/** Observes the client's requests. The methods are called synchronously and must not throw. */
export interface RequestListener {
  /** Called when a request is queued, which can be before its connection is established. */
  onQueued?(event: RequestEvent): void;
  /** Called just before a request is written to the connection. */
  onSent?(event: RequestEvent): void;
  /** Called when a response arrives or the request fails. */
  onCompleted?(event: RequestEvent): void;
}

export interface ObservedRequest<A extends Api> {
  readonly world: World;
  readonly requestListener: RequestListener;
  readonly api: A;
  readonly endpoint: Endpoint & { readonly nodeId?: number };
  readonly request: RequestFor<A>;
  readonly isCanceled: () => boolean;
}

export async function sendObserved<A extends Api>(
  { world, requestListener, api, endpoint, request, isCanceled }: ObservedRequest<A>,
  send: (request: RequestFor<A>) => Promise<ResponseOf<A>>,
): Promise<ResponseOf<A>> {
  const { nodeId, host, port } = endpoint;
  let event: RequestEvent = { api, nodeId, host, port, createdAt: world.clock.wall() };
  const sent = (version: number): RequestInputOf<A> => {
    const body = requestFor(request, version);
    event = { ...event, version, request: body, sentAt: world.clock.wall() };
    requestListener.onSent?.(event);
    return body;
  };
  requestListener.onQueued?.(event);
  try {
    const response = await send(sent);
    requestListener.onCompleted?.({ ...event, response, completedAt: world.clock.wall() });
    return response;
  } catch (error) {
    const wasCanceled = error instanceof RequestWithdrawnError || isCanceled();
    requestListener.onCompleted?.({ ...event, error, completedAt: world.clock.wall(), isCanceled: wasCanceled });
    throw error;
  }
}
