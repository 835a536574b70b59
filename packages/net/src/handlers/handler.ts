/**
 * A handler consists of an API, its supported versions and the function that serves it. Each handler declares only the
 * dependencies that it needs. A node binds them in one explicit table and passes it to its Dispatcher, which also
 * derives the ApiVersions response from it.
 *
 * A handler returns a response, a promise of one, or `noResponse` (Produce with acks=0). Protocol errors are returned
 * as error codes in the response. A thrown error is logged and closes the connection.
 */
import type { Api, RequestOf, ResponseInputOf } from '@tidelog/protocol';
import type { RequestContext } from './request-context.ts';

/** Returned by a handler to complete the request without sending a response. */
export const noResponse: unique symbol = Symbol('noResponse');
export type NoResponse = typeof noResponse;

export type Reply<A extends Api> = ResponseInputOf<A> | NoResponse;

export type Handle<Deps, A extends Api> = (
  deps: Deps,
  request: RequestOf<A>,
  context: RequestContext,
) => Reply<A> | Promise<Reply<A>>;

export type VersionRange = readonly [min: number, max: number];

/**
 * Which requests on its connection a request can overlap with:
 *
 * - `false`: none.
 * - `'sameApi'`: those of its own API. It waits for all other earlier requests, and all other later ones wait for it.
 * - `true`: those of every API with this value.
 */
export type Pipelining = boolean | 'sameApi';

export interface HandlerOptions {
  /**
   * Lets a request start while earlier ones on the same connection are still in flight. Responses are still sent in
   * request order. Work that must happen in request order has to precede the handler's first await.
   */
  readonly pipelined?: Pipelining;
  /**
   * If true, the response is encoded incrementally so that it does not block the event loop. Its lists can be generated
   * during encoding (`lazyList`), so that only the encoded bytes are held in memory.
   */
  readonly large?: boolean;
}

export interface Handler<Deps, A extends Api = Api> {
  readonly api: A;
  readonly versions: VersionRange;
  readonly pipelined: Pipelining;
  readonly large: boolean;
  readonly handle: Handle<Deps, A>;
}

export function handler<Deps, A extends Api>(
  api: A,
  versions: VersionRange,
  handle: Handle<Deps, A>,
  options: HandlerOptions = {},
): Handler<Deps, A> {
  const { pipelined = false, large = false } = options;
  return { api, versions, pipelined, large, handle };
}

/** A handler bound to its dependencies; one entry of a Dispatcher's handler table. */
export interface BoundHandler {
  readonly api: Api;
  readonly versions: VersionRange;
  readonly pipelined: Pipelining;
  readonly large?: boolean;
  readonly handle: (request: never, context: RequestContext) => unknown;
}

export function bind<Deps, A extends Api>(served: Handler<Deps, A>, deps: Deps): BoundHandler {
  const { handle, ...declared } = served;
  return { ...declared, handle: (request: RequestOf<A>, context) => handle(deps, request, context) };
}
