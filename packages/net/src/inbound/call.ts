/**
 * Tracks one inbound request from its frame to its encoded response. A Call is also the RequestContext that the handler
 * receives. The body is decoded only when the call starts, so a queued request holds no more memory than its frame.
 *
 *    waiting ─start─▶ running ─respond─▶ done
 *                        └──────throw───▶ failed (the connection closes)
 */
import {
  Chunks,
  type Clock,
  type Deadlines,
  type Millis,
  type PeakUsage,
  type Scheduler,
  type Steps,
} from '@tidelog/base';
import { ApiVersions, ErrorCode, Metadata, ProtocolError, type Decoded } from '@tidelog/protocol';
import type { ByteBudget } from '../socket/byte-budget.ts';
import { RequestCost, type ClientThrottle } from '../limits/client-throttle.ts';
import { noResponse, type BoundHandler, type NoResponse, type Pipelining } from '../handlers/handler.ts';
import {
  smallRequestBytes,
  smallRequestElements,
  type LargeRequest,
  type LargeRequests,
} from '../limits/large-requests.ts';
import type { ApiMeter } from '../network-metrics.ts';
import type { Peer } from '../peer.ts';
import type { PipelinedCall } from './pipeline.ts';
import { RejectedRequestError } from '../rejected-request-error.ts';
import { Rejections, type RejectedItem, type StructLists, type TopicNameOf } from './rejections.ts';
import type { RequestContext } from '../handlers/request-context.ts';
import type { SaslServerAuthenticator } from '../sasl/server-authenticator.ts';
import type { SlowHandlerLimiter } from '../limits/slow-handler-limiter.ts';

/** Admin tools send their request right after a Metadata response, and may not retry it if the connection closes. */
const withdrawnCloseDelayMs: Millis = 1000;

export type CallStage = 'decode' | 'handle' | 'encode';

/** State shared by the calls of all connections of a listener. */
interface SharedByCalls {
  /** Enforces request quotas. If absent, clients are not throttled for request time. */
  readonly clientThrottle?: ClientThrottle | undefined;
}

/** The connection that a call belongs to. */
export interface CallOwner {
  readonly peer: Peer;
  readonly closed: boolean;
  /** Present only on listeners that require SASL. */
  readonly authenticator?: SaslServerAuthenticator | undefined;
  /** If absent, no quota applies. */
  readonly shared?: SharedByCalls;
  /** Counts unread response bytes, plus reservations for responses being built. If absent, no budget applies. */
  readonly responseBytes?: ByteBudget;
  /** Enforces queued.max.request.bytes. If absent, no budget applies. */
  readonly writeBytes?: ByteBudget;
  /** True if the peer is known to be another node. */
  readonly isNode?: boolean;
  /** Called when a handler has established that the peer is another node. It may change `responseBytes`. */
  onNodeRequest?(): void;
  /** Mutes the connection: no further call starts for `delayMs`. */
  mute?(delayMs: Millis): void;
  /** Stops reading after `delayMs`, and closes the connection once it has responded. Later calls have no effect. */
  drainAfter?(delayMs: Millis): void;
  /** Calls `callback` once when the connection closes, or immediately if it is already closed. */
  onDisconnect(callback: () => void): void;
  /** See `RequestContext.onFollowed`. If absent, no request follows. */
  onFollowed?(call: Call, callback: () => void): void;
  /**
   * Called when a call completes, or when it finishes the part of its work that must precede later requests. The
   * response of a completed call may still have to wait for earlier responses.
   */
  onCallAdvanced(): void;
  /** Called when the `heldBytes` of a running call have grown. It may close the connection. */
  onCallGrown?(): void;
  /** Called once for each error in the response that a retry cannot fix. */
  onCallRejected?(call: Call, item: RejectedItem): void;
  /** Called when the request cannot be decoded, the handler throws, or the response cannot be encoded. */
  onCallFailed(call: Call, stage: CallStage, error: unknown): void;
}

/** The usage of socket.request.max.bytes and socket.request.max.elements. */
export type RequestUsage = Readonly<Record<'bytes' | 'elements', PeakUsage>>;

/** The handler of one API, with its metrics and the services that its calls use. */
export interface ApiRoute {
  readonly handler: BoundHandler;
  readonly meter: ApiMeter;
  readonly responseLists: StructLists;
  readonly topicNameOf?: TopicNameOf | undefined;
  /** See `DispatcherOptions.isWithdrawn`. */
  readonly isWithdrawn?: (() => boolean) | undefined;
  readonly scheduler: Scheduler;
  readonly slowHandlers: SlowHandlerLimiter;
  readonly largeRequests: LargeRequests;
  /** The queue for other nodes, so that clients can neither delay nor abort their requests. */
  readonly largeNodeRequests: LargeRequests;
  readonly usage?: RequestUsage | undefined;
  readonly clock: Clock;
}

export interface CallHeader {
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  /** Byte position of the request body within the frame. */
  readonly bodyAt: number;
}

/** While a response is being encoded, its memory reservation grows by at least this many bytes at a time. */
const reservationStepBytes = 64 * 1024;
/** The approximate heap size of a call and of the handler's state for it. */
const callBytes = 4096;
/** The approximate heap size of a decoded element and of the handler's state for it. */
const elementBytes = 512;
/** Upper bound on the throttle time. Most clients drop a connection after 30 seconds without a response. */
const maxThrottleMs: Millis = 20_000;
/** After this time, a closed connection's request counts only in part, so that a few hung ones do not block its API. */
const maxAbandonedMs: Millis = 30_000;
const hungRequestShare = 1 / 4;
/** A response up to this size is allowed even if the response memory budget is exhausted. */
const guaranteedResponseBytes = 1024 * 1024;

/**
 * One inbound request. To keep V8's fast properties, the class has at most 14 private fields, and they come first. V8
 * otherwise uses a dictionary for all instances if the first ones were garbage collected.
 */
export class Call implements RequestContext, PipelinedCall, LargeRequest {
  readonly #owner: CallOwner;
  /** Measures handler time for the request quota. Undefined if no request quota applies. */
  readonly #cost: RequestCost | undefined;
  #frame: Chunks | undefined;
  #startedAt: Millis = 0;
  #returnedAt: Millis = 0;
  #reservedBytes = 0;
  /** The size of a large response so far, in steps of `reservationStepBytes`. */
  #encodedBytes = 0;
  #elements = 0;
  /** The budget that holds the reservation. */
  #budget: ByteBudget | undefined;
  /** The queue of a large request. Undefined for a small one. */
  #queue: LargeRequests | undefined;
  #closeCallbacks: (() => void)[] | undefined;
  #isHandling = false;
  #isWithinWriteLimit = false;
  /** Releases the memory that is charged for as long as the handler runs. */
  #onHandled: (() => void) | undefined;
  readonly route: ApiRoute;
  readonly header: CallHeader;
  readonly receivedAt: Millis;
  readonly frameBytes: number;
  readonly authenticator: SaslServerAuthenticator | undefined;
  throttleMs: Millis = 0;
  done = false;
  isInOrderedWork = false;
  isBusy = false;
  /** Callbacks to run after the response has been written to the network. */
  sentCallbacks: (() => void)[] | undefined;
  /** The framed response. Empty if the request has no response (Produce with acks=0). */
  response: readonly Buffer[] = [];

  constructor(route: ApiRoute, header: CallHeader, frame: Chunks, owner: CallOwner, receivedAt: Millis) {
    this.route = route;
    this.header = header;
    this.#frame = frame;
    this.#owner = owner;
    this.frameBytes = frame.byteLength;
    this.authenticator = owner.authenticator;
    // An unauthenticated client has no principal yet that a quota could be charged to.
    const clientThrottle = owner.authenticator?.isPending === true ? undefined : owner.shared?.clientThrottle;
    this.#cost = clientThrottle?.hasRequestQuota === true ? new RequestCost(clientThrottle, route.clock) : undefined;
    // Nodes check their connections with ApiVersions, which has no permission that would identify them.
    if (owner.isNode === true && route.handler.api.key === ApiVersions.key) this.#cost?.exempt();
    this.receivedAt = receivedAt;
  }

  get apiName(): string {
    return this.route.handler.api.name;
  }

  get pipelined(): Pipelining {
    return this.route.handler.pipelined;
  }

  get apiVersion(): number {
    return this.header.apiVersion;
  }

  get correlationId(): number {
    return this.header.correlationId;
  }

  get clientId(): string | null {
    return this.header.clientId;
  }

  get connectionId(): number {
    return this.#owner.peer.connectionId;
  }

  get listenerName(): string {
    return this.#owner.peer.listenerName;
  }

  get principal(): string {
    return this.#owner.peer.principal;
  }

  get isByToken(): boolean {
    return this.#owner.peer.isByToken === true;
  }

  get remoteAddress(): string {
    return this.#owner.peer.remoteAddress;
  }

  get isPrivileged(): boolean {
    return this.#owner.peer.isPrivileged;
  }

  /** The approximate memory of the request's elements. It is 0 until the call starts. */
  get decodedBytes(): number {
    return this.#elements * elementBytes;
  }

  /** The approximate memory of the request, and of its response while that is encoded or waits for earlier ones. */
  get heldBytes(): number {
    return callBytes + this.frameBytes + this.decodedBytes + (this.done ? this.#reservedBytes : this.#encodedBytes);
  }

  get closed(): boolean {
    return this.#owner.closed;
  }

  onClose(callback: () => void): void {
    if (this.closed) callback();
    else if (!this.done) (this.#closeCallbacks ??= []).push(callback);
  }

  onFollowed(callback: () => void): void {
    this.#owner.onFollowed?.(this, callback);
  }

  onSent(callback: () => void): void {
    (this.sentCallbacks ??= []).push(callback);
  }

  onDisconnect(callback: () => void): void {
    this.#owner.onDisconnect(callback);
  }

  reserveResponse(bytes: number): number {
    const { closed } = this.#owner;
    const responseBytes = (this.#budget ??= this.#owner.responseBytes);
    if (responseBytes === undefined) return bytes;
    const before = this.#reservedBytes;
    const available = responseBytes.limit - responseBytes.used + before;
    this.#reservedBytes = closed || this.done ? 0 : Math.max(0, Math.min(bytes, available));
    if (this.#reservedBytes > before) responseBytes.acquire(this.#reservedBytes - before);
    else if (this.#reservedBytes < before) responseBytes.release(before - this.#reservedBytes);
    return this.#reservedBytes;
  }

  inSteps<Result>(steps: Iterator<unknown, Result>): Result | Promise<Result> {
    const timed = this.#cost?.timeSteps(steps) ?? steps;
    const result = this.route.scheduler.run(this.#queue === undefined ? timed : markingBusy(this, timed));
    // In nested calls, the outer one ends the ordered work.
    if (!(result instanceof Promise) || this.isInOrderedWork) return result;
    this.isInOrderedWork = true;
    return result.finally(() => {
      this.isInOrderedWork = false;
      this.#owner.onCallAdvanced();
    });
  }

  /** True for a write that queued.max.request.bytes had capacity for. Small writes also start without capacity. */
  get isWithinWriteLimit(): boolean {
    return this.#isWithinWriteLimit;
  }

  chargeWrite(): void {
    const { writeBytes, closed } = this.#owner;
    if (writeBytes === undefined || closed) return;
    const { heldBytes } = this;
    this.#isWithinWriteLimit = writeBytes.hasCapacity && Number.isFinite(writeBytes.limit);
    writeBytes.acquire(heldBytes);
    this.#onHandled = () => writeBytes.release(heldBytes);
  }

  releaseWrite(): void {
    // After the connection has closed, the request is charged to the budget of abandoned requests instead.
    if (this.closed) return;
    this.#onHandled?.();
    this.#onHandled = undefined;
    this.#isWithinWriteLimit = false;
  }

  /** Charges the request until its handler ends, because the handler holds it even after its connection has closed. */
  chargeWhileHandling(budget: ByteBudget, deadlines: Deadlines): void {
    if (!this.#isHandling) return;
    let bytes = this.heldBytes;
    budget.acquire(bytes);
    this.#onHandled?.();
    const deadline = deadlines.after(maxAbandonedMs, () => {
      const released = Math.floor(bytes * (1 - hungRequestShare));
      bytes -= released;
      budget.release(released);
    });
    this.#onHandled = () => {
      deadlines.cancel(deadline);
      budget.release(bytes);
    };
  }

  throttle(delayMs: Millis): void {
    if (delayMs <= 0) return;
    this.throttleMs = Math.min(Math.max(this.throttleMs, delayMs), maxThrottleMs);
    this.#owner.mute?.(this.throttleMs);
  }

  exemptFromQuotas(): void {
    this.#cost?.exempt();
    this.#owner.onNodeRequest?.();
  }

  start(now: Millis): void {
    const { largeRequests, largeNodeRequests } = this.route;
    let small: Decoded<unknown> | undefined;
    try {
      if (this.pipelined === true || this.frameBytes <= smallRequestBytes) {
        small = this.#decode(now, Math.min(smallRequestElements, largeRequests.maxElements));
      }
    } catch (error) {
      if (!exceedsElementLimit(error)) return this.#owner.onCallFailed(this, 'decode', error);
    }
    if (small !== undefined) return this.#handle(small.value);
    this.isInOrderedWork = true;
    this.#queue = this.#owner.isNode === true ? largeNodeRequests : largeRequests;
    this.#queue.add(this);
  }

  decodeLarge(): ReturnType<LargeRequest['decodeLarge']> {
    const { clock, largeRequests, usage } = this.route;
    let decoded: Decoded<unknown>;
    try {
      decoded = this.#decode(clock.monotonic(), largeRequests.maxElements);
    } catch (error) {
      if (exceedsElementLimit(error)) usage?.elements.record(largeRequests.maxElements, clock.monotonic());
      this.#owner.onCallFailed(this, 'decode', exceedsElementLimit(error) ? tooManyElements(error) : error);
      return undefined;
    }
    this.#cost?.end();
    const handle = (): void => {
      if (this.closed) return;
      this.isInOrderedWork = false;
      this.#cost?.begin();
      this.#handle(decoded.value);
      if (!this.done && !this.closed) this.#owner.onCallAdvanced();
    };
    const abort = (): void => this.#owner.onCallFailed(this, 'handle', tooManyParked());
    return { elements: decoded.elements, handle, abort };
  }

  #decode(now: Millis, maxElements: number): Decoded<unknown> {
    const { api } = this.route.handler;
    const { apiVersion, bodyAt } = this.header;
    this.#startedAt = now;
    this.#cost?.begin();
    this.authenticator?.checkSession(api.key, now);
    const decoded = api.request.decodePrefix(this.#frame as Chunks, apiVersion, bodyAt, { maxElements });
    this.route.usage?.bytes.record(this.frameBytes, now);
    this.route.usage?.elements.record(decoded.elements, now);
    this.#elements = decoded.elements;
    return decoded;
  }

  #handle(request: unknown): void {
    const { handle } = this.route.handler;
    this.#frame = undefined;
    const rejections = new Rejections(this.apiName, request, this.route.topicNameOf);
    let reply: unknown;
    this.#isHandling = true;
    try {
      reply = handle(request as never, this);
    } catch (error) {
      return this.#fail(error, rejections);
    }
    this.#cost?.end();
    this.#returnedAt = this.route.clock.monotonic();
    if (this.route.slowHandlers.onHandled(this.#startedAt, this.#returnedAt)) this.#owner.mute?.(1);
    if (!(reply instanceof Promise)) {
      this.#respond(reply, this.#returnedAt, rejections);
      return;
    }
    reply.then(
      (value) => this.#respond(value, this.route.clock.monotonic(), rejections),
      (error: unknown) => this.#fail(error, rejections),
    );
  }

  #endHandling(): void {
    if (!this.#isHandling) return;
    this.#isHandling = false;
    this.#onHandled?.();
  }

  #fail(error: unknown, rejections: Rejections): void {
    this.#endHandling();
    const unsent = error instanceof RejectedRequestError && error.reason === 'acksZeroFailure' && error.cause;
    if (unsent) this.#report(rejections, unsent, this.route.responseLists);
    this.#owner.onCallFailed(this, 'handle', error);
  }

  #report(rejections: Rejections, response: unknown, lists: StructLists): void {
    rejections.search(response, lists);
    rejections.items?.forEach((item) => this.#owner.onCallRejected?.(this, item));
    this.#closeIfWithdrawn(rejections);
  }

  /** Clients prefer an open connection for retries and for metadata, and would never learn of the new leaders. */
  #closeIfWithdrawn({ hasRetriableError }: Rejections): void {
    const { handler, isWithdrawn } = this.route;
    const needsOtherBroker = hasRetriableError || handler.api === Metadata;
    if (needsOtherBroker && this.#owner.isNode !== true && isWithdrawn?.() === true)
      this.#owner.drainAfter?.(withdrawnCloseDelayMs);
  }

  /** Releases the call's memory after its connection closed early. Returns the `onClose` callbacks to run. */
  abandon(): readonly (() => void)[] {
    this.reserveResponse(0);
    this.#queue?.remove(this);
    const callbacks = this.#closeCallbacks ?? [];
    this.#closeCallbacks = undefined;
    this.#frame = undefined;
    return callbacks;
  }

  #respond(reply: unknown, respondedAt: Millis, rejections: Rejections): void {
    this.#endHandling();
    if (this.#owner.closed) return;
    this.#closeCallbacks = undefined;
    if ((reply as NoResponse) === noResponse) return this.#finish([], respondedAt);
    this.throttle(this.#cost?.charge(this) ?? 0);
    const { api, large = false } = this.route.handler;
    // Report the throttle time in the response so that the client can back off by itself (KIP-219).
    const response = this.throttleMs > 0 ? { ...(reply as object), throttleTimeMs: Math.ceil(this.throttleMs) } : reply;
    let body: Chunks | Promise<Chunks>;
    try {
      // The response to a large request is encoded incrementally, unless it has already reserved its memory. In that
      // case it consists mostly of records, which encoding does not copy.
      const isLarge = large || (this.#queue !== undefined && this.#reservedBytes === 0);
      body = isLarge
        ? this.route.scheduler.run(markingBusy(this, this.#encodeInSteps(response, rejections)))
        : api.response.encode(response, this.header.apiVersion);
      if (!isLarge) this.#report(rejections, response, this.route.responseLists);
    } catch (error) {
      this.#owner.onCallFailed(this, 'encode', error);
      return;
    }
    if (!(body instanceof Promise)) return this.#finish(framed(this.route, this.header, body), respondedAt);
    body.then(
      (encoded) => this.#finish(framed(this.route, this.header, encoded), respondedAt),
      (error: unknown) => this.#owner.onCallFailed(this, 'encode', error),
    );
  }

  /**
   * Encodes a large response incrementally and reserves memory as it grows. Aborts if the connection closes or the
   * response memory budget is exhausted.
   */
  *#encodeInSteps(reply: unknown, rejections: Rejections): Steps<Chunks> {
    const encoding = this.route.handler.api.response.encodeInSteps(reply, this.header.apiVersion, rejections);
    for (;;) {
      const next = encoding.next();
      if (next.done === true) {
        // The encoder has already visited the lists.
        this.#report(rejections, reply, []);
        return next.value;
      }
      const bytes = next.value;
      if (bytes - this.#encodedBytes >= reservationStepBytes) {
        this.#encodedBytes = bytes;
        this.#owner.onCallGrown?.();
      }
      const isTooLarge = bytes - this.#reservedBytes >= reservationStepBytes && this.reserveResponse(bytes) < bytes;
      if (this.#owner.closed) return encoding.return(Chunks.empty).value as Chunks;
      if (isTooLarge && bytes > guaranteedResponseBytes) {
        encoding.return(Chunks.empty);
        const detail = `the ${this.apiName} response exceeds ${bytes} bytes and response memory is exhausted`;
        throw new RejectedRequestError('size', `${detail}: request less data at a time`);
      }
      yield;
    }
  }

  #finish(response: readonly Buffer[], respondedAt: Millis): void {
    if (this.#owner.closed) return;
    this.response = response;
    this.throttle(this.#cost?.charge(this) ?? 0);
    this.#measure(respondedAt);
    this.reserveResponse(0);
    // The response stays charged while it waits for earlier responses.
    for (const piece of response) this.#reservedBytes += piece.length;
    this.#budget?.acquire(this.#reservedBytes);
    this.#queue?.remove(this);
    this.done = true;
    this.#owner.onCallAdvanced();
  }

  #measure(respondedAt: Millis): void {
    let responseBytes = 0;
    for (const piece of this.response) responseBytes += piece.length;
    this.route.meter.record({
      version: this.apiVersion,
      throttleMs: this.throttleMs,
      requestBytes: this.frameBytes,
      responseBytes,
      receivedAt: this.receivedAt,
      startedAt: this.#startedAt,
      returnedAt: this.#returnedAt,
      respondedAt,
    });
  }
}

function framed({ handler }: ApiRoute, { apiVersion, correlationId }: CallHeader, body: Chunks): Buffer[] {
  const headerBytes = handler.api.responseHeaderVersion(apiVersion) === 0 ? 4 : 5;
  const head = Buffer.allocUnsafe(4 + headerBytes);
  head.writeInt32BE(headerBytes + body.byteLength, 0);
  head.writeInt32BE(correlationId, 4);
  if (headerBytes === 5) head[8] = 0;
  return [head, ...body.pieces];
}

/** Wraps `steps` so that `call.isBusy` is true while they wait only for their next time slice. */
function markingBusy<Result>(call: { isBusy: boolean }, steps: Iterator<unknown, Result>): Iterator<unknown, Result> {
  return {
    next: () => {
      call.isBusy = false;
      const step = steps.next();
      call.isBusy = step.done !== true && !(step.value instanceof Promise);
      return step;
    },
  };
}

function tooManyParked(): RejectedRequestError {
  const detail = 'too many large requests are waiting (socket.request.max.elements), and this one is the oldest';
  return new RejectedRequestError('elements', detail);
}

function exceedsElementLimit(error: unknown): error is ProtocolError {
  return error instanceof ProtocolError && error.code === ErrorCode.MESSAGE_TOO_LARGE;
}

/**
 * Builds the error for a request with too many elements. It closes the connection, because an error response would have
 * to list every element.
 */
function tooManyElements({ detail }: ProtocolError): RejectedRequestError {
  return new RejectedRequestError(
    'elements',
    `${detail} (socket.request.max.elements): split it into smaller requests`,
  );
}
