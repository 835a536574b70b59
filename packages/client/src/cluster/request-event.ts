/** Requests as somebody sees them who measures: when each was asked, sent and answered, with what was said. */
import type { Millis, World } from '@tidelog/core';
import { requestFor, type Endpoint, type RequestFor } from '@tidelog/net';
import type { Api, RequestInputOf, ResponseOf } from '@tidelog/protocol';

/** One request and what became of it. Times are milliseconds since 1970. */
export interface RequestEvent {
  readonly api: Api;
  /** Undefined where another address than a broker's own was asked: one of those that the client was started with. */
  readonly nodeId: number | undefined;
  readonly host: string;
  readonly port: number;
  readonly createdAt: Millis;
  /** Undefined until there is a connection, which says the version. */
  readonly sentAt?: Millis;
  readonly version?: number;
  readonly request?: unknown;
  readonly completedAt?: Millis;
  readonly response?: unknown;
  readonly error?: unknown;
  /** The client itself has hung up, and wants no answer any more: a fetch that waits when its consumer is closed. */
  readonly isCanceled?: boolean;
}

export interface RequestListener {
  onSent?(exchange: RequestEvent): void;
  /** Answered, or failed. */
  onCompleted?(exchange: RequestEvent): void;
}

export interface WatchedRequest<A extends Api> {
  readonly world: World;
  readonly requestListener: RequestListener;
  readonly api: A;
  readonly endpoint: Endpoint & { readonly nodeId?: number };
  readonly request: RequestFor<A>;
  readonly isCanceled: () => boolean;
}

export async function watched<A extends Api>(
  { world, requestListener, api, endpoint, request, isCanceled }: WatchedRequest<A>,
  send: (request: RequestFor<A>) => Promise<ResponseOf<A>>,
): Promise<ResponseOf<A>> {
  const { nodeId, host, port } = endpoint;
  let exchange: RequestEvent = { api, nodeId, host, port, createdAt: world.clock.wall() };
  const sent = (version: number): RequestInputOf<A> => {
    const body = requestFor(request, version);
    exchange = { ...exchange, version, request: body, sentAt: world.clock.wall() };
    requestListener.onSent?.(exchange);
    return body;
  };
  try {
    const response = await send(sent);
    requestListener.onCompleted?.({ ...exchange, response, completedAt: world.clock.wall() });
    return response;
  } catch (error) {
    requestListener.onCompleted?.({ ...exchange, error, completedAt: world.clock.wall(), isCanceled: isCanceled() });
    throw error;
  }
}
