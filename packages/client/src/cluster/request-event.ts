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
  readonly askedAt: Millis;
  /** Undefined until there is a connection, which says the version. */
  readonly sentAt?: Millis;
  readonly version?: number;
  readonly request?: unknown;
  readonly endedAt?: Millis;
  readonly response?: unknown;
  readonly error?: unknown;
  /** The client itself has hung up, and wants no answer any more: a fetch that waits when its consumer is closed. */
  readonly isAbandoned?: boolean;
}

export interface ExchangeWatcher {
  onSent?(exchange: RequestEvent): void;
  /** Answered, or failed. */
  onEnded?(exchange: RequestEvent): void;
}

export interface WatchedRequest<A extends Api> {
  readonly world: World;
  readonly watcher: ExchangeWatcher;
  readonly api: A;
  readonly endpoint: Endpoint & { readonly nodeId?: number };
  readonly request: RequestFor<A>;
  readonly isAbandoned: () => boolean;
}

export async function watched<A extends Api>(
  { world, watcher, api, endpoint, request, isAbandoned }: WatchedRequest<A>,
  send: (request: RequestFor<A>) => Promise<ResponseOf<A>>,
): Promise<ResponseOf<A>> {
  const { nodeId, host, port } = endpoint;
  let exchange: RequestEvent = { api, nodeId, host, port, askedAt: world.clock.wall() };
  const sent = (version: number): RequestInputOf<A> => {
    const body = requestFor(request, version);
    exchange = { ...exchange, version, request: body, sentAt: world.clock.wall() };
    watcher.onSent?.(exchange);
    return body;
  };
  try {
    const response = await send(sent);
    watcher.onEnded?.({ ...exchange, response, endedAt: world.clock.wall() });
    return response;
  } catch (error) {
    watcher.onEnded?.({ ...exchange, error, endedAt: world.clock.wall(), isAbandoned: isAbandoned() });
    throw error;
  }
}
