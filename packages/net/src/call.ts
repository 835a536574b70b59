/**
 * One request of one connection, from its frame to the pieces of its response. It is the context that its handler sees.
 * Decoding waits until the call starts, so what waits in line costs no more than its frame.
 *
 *   waiting ─start─▶ running ─answer─▶ done
 *                       └──────throw──▶ failed (the connection closes)
 */
import { Chunks, type Clock, type Millis } from '@tidelog/core';
import type { ByteBudget } from './byte-budget.ts';
import { RequestCost, type ClientThrottle } from './client-throttle.ts';
import { noResponse, type BoundHandler, type NoResponse } from './handler.ts';
import type { ApiMeter } from './network-metrics.ts';
import type { Peer } from './peer.ts';
import type { PipelinedCall } from './pipeline.ts';
import { RejectedRequestError } from './rejected-request-error.ts';
import type { RequestContext } from './request-context.ts';
import type { InboundLogin } from './sasl/inbound-login.ts';
import type { Slices, StepsTo } from './slices.ts';

export type CallStage = 'decode' | 'handle' | 'encode';

/** What the calls of many connections share. */
export interface SharedByCalls {
  readonly budgets: {
    /** Responses that clients have not read, and what is set aside for those being made. */
    readonly responseBytes: ByteBudget;
  };
  /** Who is held back for what requests take; absent: nobody. */
  readonly pace?: ClientThrottle | undefined;
}

/** The connection of a call. */
export interface CallOwner {
  readonly peer: Peer;
  readonly closed: boolean;
  /** Where the listener asks for one. */
  readonly login?: InboundLogin | undefined;
  /** Absent: no limits. */
  readonly shared?: SharedByCalls;
  /** Starts no further call for so long. */
  mute?(delayMs: Millis): void;
  /** Calls back once when the connection closes; at once when it has closed. */
  onDisconnect(callback: () => void): void;
  /** A call is done (its response may have to wait for earlier ones), or has decided what later ones wait for. */
  onCallAdvanced(): void;
  /** The request could not be decoded, the handler threw, or its response cannot be expressed. */
  onCallFailed(call: Call, stage: CallStage, error: unknown): void;
}

/** What serves one API. */
export interface Served {
  readonly handler: BoundHandler;
  readonly meter: ApiMeter;
  /** Where long work is done in steps. */
  readonly slices: Slices;
  readonly clock: Clock;
}

export interface CallHeader {
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  /** Where the body begins in the frame. */
  readonly bodyAt: number;
}

/** What an answer in the making sets aside at a time. */
const reservedAtOnce = 64 * 1024;
/** Clients take a connection for dead when a request is not answered for 30 seconds, as most of them are set. */
const throttledMaxMs: Millis = 20_000;
/** An answer may be so large however many others clients leave unread. */
const answerBytesMin = 1024 * 1024;

/** Its private fields stand first (ARCHITECTURE.md, "The process"). */
export class Call implements RequestContext, PipelinedCall {
  readonly #served: Served;
  readonly #header: CallHeader;
  readonly #owner: CallOwner;
  /** Only where somebody is held back for it. */
  readonly #cost: RequestCost | undefined;
  #frame: Chunks | undefined;
  #startedAt: Millis = 0;
  #returnedAt: Millis = 0;
  #reservedBytes = 0;
  #closeCallbacks: (() => void)[] | undefined;
  readonly receivedAt: Millis;
  readonly frameBytes: number;
  readonly login: InboundLogin | undefined;
  throttleMs: Millis = 0;
  done = false;
  isDeciding = false;
  /** Whom to tell when the response has left. */
  sentCallbacks: (() => void)[] | undefined;
  /** Empty when nothing goes back. */
  response: readonly Buffer[] = [];

  constructor(served: Served, header: CallHeader, frame: Chunks, owner: CallOwner, receivedAt: Millis) {
    this.#served = served;
    this.#header = header;
    this.#frame = frame;
    this.#owner = owner;
    this.frameBytes = frame.byteLength;
    this.login = owner.login;
    // Who has not logged in has no name yet to whose account it could go.
    const pace = owner.login?.isPending === true ? undefined : owner.shared?.pace;
    this.#cost = pace?.isTimed === true ? new RequestCost(pace, served.clock) : undefined;
    this.receivedAt = receivedAt;
  }

  get apiName(): string {
    return this.#served.handler.api.name;
  }

  get pipelined(): boolean {
    return this.#served.handler.pipelined;
  }

  get apiVersion(): number {
    return this.#header.apiVersion;
  }

  get correlationId(): number {
    return this.#header.correlationId;
  }

  get clientId(): string | null {
    return this.#header.clientId;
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

  get closed(): boolean {
    return this.#owner.closed;
  }

  onClose(callback: () => void): void {
    if (this.closed) callback();
    else if (!this.done) (this.#closeCallbacks ??= []).push(callback);
  }

  onSent(callback: () => void): void {
    (this.sentCallbacks ??= []).push(callback);
  }

  onDisconnect(callback: () => void): void {
    this.#owner.onDisconnect(callback);
  }

  reserveResponse(bytes: number): number {
    const { shared, closed } = this.#owner;
    const responseBytes = shared?.budgets.responseBytes;
    if (responseBytes === undefined) return bytes;
    const before = this.#reservedBytes;
    const room = responseBytes.limit - responseBytes.used + before;
    this.#reservedBytes = closed || this.done ? 0 : Math.max(0, Math.min(bytes, room));
    if (this.#reservedBytes > before) responseBytes.take(this.#reservedBytes - before);
    else if (this.#reservedBytes < before) responseBytes.give(before - this.#reservedBytes);
    return this.#reservedBytes;
  }

  inSteps<Result>(steps: StepsTo<Result>): Result | Promise<Result> {
    const result = this.#served.slices.run(this.#cost?.ofSteps(steps) ?? steps);
    if (!(result instanceof Promise)) return result;
    this.isDeciding = true;
    return result.finally(() => {
      this.isDeciding = false;
      this.#owner.onCallAdvanced();
    });
  }

  throttle(delayMs: Millis): void {
    if (delayMs <= 0) return;
    this.throttleMs = Math.min(Math.max(this.throttleMs, delayMs), throttledMaxMs);
    this.#owner.mute?.(this.throttleMs);
  }

  exemptFromQuotas(): void {
    this.#cost?.exempt();
  }

  start(now: Millis): void {
    this.#startedAt = now;
    this.#cost?.begin();
    const { api, handle } = this.#served.handler;
    const frame = this.#frame as Chunks;
    this.#frame = undefined;
    let request: unknown;
    try {
      request = api.request.decode(frame, this.#header.apiVersion, this.#header.bodyAt);
    } catch (error) {
      this.#owner.onCallFailed(this, 'decode', error);
      return;
    }
    let reply: unknown;
    try {
      reply = handle(request as never, this);
    } catch (error) {
      this.#owner.onCallFailed(this, 'handle', error);
      return;
    }
    this.#cost?.end();
    this.#returnedAt = this.#served.clock.monotonic();
    if (!(reply instanceof Promise)) {
      this.#answer(reply, this.#returnedAt);
      return;
    }
    reply.then(
      (value) => this.#answer(value, this.#served.clock.monotonic()),
      (error: unknown) => this.#owner.onCallFailed(this, 'handle', error),
    );
  }

  /** The connection closed before the answer; gives whom to tell. */
  abandon(): readonly (() => void)[] {
    this.reserveResponse(0);
    const callbacks = this.#closeCallbacks ?? [];
    this.#closeCallbacks = undefined;
    this.#frame = undefined;
    return callbacks;
  }

  #answer(reply: unknown, answeredAt: Millis): void {
    if (this.#owner.closed) return;
    this.#closeCallbacks = undefined;
    if ((reply as NoResponse) === noResponse) return this.#finish([], answeredAt);
    this.throttle(this.#cost?.charge(this) ?? 0);
    const { api, large = false } = this.#served.handler;
    // The client is told, so that it can wait by itself.
    const told = this.throttleMs > 0 ? { ...(reply as object), throttleTimeMs: Math.ceil(this.throttleMs) } : reply;
    let body: Chunks | Promise<Chunks>;
    try {
      body = large
        ? this.#served.slices.run(this.#encodeInSteps(told))
        : api.response.encode(told, this.#header.apiVersion);
    } catch (error) {
      this.#owner.onCallFailed(this, 'encode', error);
      return;
    }
    if (!(body instanceof Promise)) return this.#finish(this.#framed(body), answeredAt);
    body.then(
      (late) => this.#finish(this.#framed(late), answeredAt),
      (error: unknown) => this.#owner.onCallFailed(this, 'encode', error),
    );
  }

  /** A large answer counts while it is made, and is given up when nobody waits for it or there is no room for it. */
  *#encodeInSteps(reply: unknown): Generator<void, Chunks> {
    const encoding = this.#served.handler.api.response.encodeInSteps(reply, this.#header.apiVersion);
    for (;;) {
      const next = encoding.next();
      if (next.done === true) return next.value;
      const bytes = next.value;
      const isTooLarge = bytes - this.#reservedBytes >= reservedAtOnce && this.reserveResponse(bytes) < bytes;
      if (this.#owner.closed) return encoding.return(Chunks.empty).value as Chunks;
      if (isTooLarge && bytes > answerBytesMin) {
        encoding.return(Chunks.empty);
        const detail = `the answer to ${this.apiName} has over ${bytes} bytes, and there is no room for more`;
        throw new RejectedRequestError('size', `${detail}: ask for less at once`);
      }
      yield;
    }
  }

  #finish(response: readonly Buffer[], answeredAt: Millis): void {
    if (this.#owner.closed) return;
    this.response = response;
    this.throttle(this.#cost?.charge(this) ?? 0);
    this.#measure(answeredAt);
    this.reserveResponse(0);
    this.done = true;
    this.#owner.onCallAdvanced();
  }

  #framed(body: Chunks): Buffer[] {
    const { api } = this.#served.handler;
    const { apiVersion, correlationId } = this.#header;
    const headerBytes = api.responseHeaderVersion(apiVersion) === 0 ? 4 : 5;
    const head = Buffer.allocUnsafe(4 + headerBytes);
    head.writeInt32BE(headerBytes + body.byteLength, 0);
    head.writeInt32BE(correlationId, 4);
    if (headerBytes === 5) head[8] = 0;
    return [head, ...body.pieces];
  }

  #measure(answeredAt: Millis): void {
    let responseBytes = 0;
    for (const piece of this.response) responseBytes += piece.length;
    this.#served.meter.answered({
      version: this.apiVersion,
      throttleMs: this.throttleMs,
      requestBytes: this.frameBytes,
      responseBytes,
      receivedAt: this.receivedAt,
      startedAt: this.#startedAt,
      returnedAt: this.#returnedAt,
      answeredAt,
    });
  }
}
