/**
 * The server side of one client connection. It splits the input into frames, runs the requests through the pipeline,
 * and writes the responses in request order.
 *
 * The connection applies backpressure, so it never holds more of the client's data than the limits allow. It stops
 * reading while too many requests are in flight, the client is not reading its responses, or the client is throttled.
 * A large request also waits for queued.max.request.bytes. A client's request starts only while the event loop
 * iteration has time for clients.
 *
 *    onData ─▶ frames ─▶ dispatcher.open ─▶ pipeline ─▶ outbox ─(end of loop iteration)─▶ one vectored write
 *       └──── pause / resume ◀── #isBlocked ◀──┘
 *
 *    open ─drain()─▶ draining ─all responded─▶ ending ─socket closed─▶ closed
 *      └──── the peer half-closes ───────────────▲                       ▲
 *      └──── close(), or a protocol violation ───────────────────────────┘
 */
import type { Chunks, Deadline, Deadlines, Millis, PerClientLog, RateLimitedLog, Socket, World } from '@tidelog/base';
import type { ByteBudget } from '../socket/byte-budget.ts';
import type { Call, CallOwner, CallStage } from './call.ts';
import type { ClientThrottle } from '../limits/client-throttle.ts';
import type { ConnectionBudget, EvictableConnection } from '../limits/connection-budget.ts';
import { producerClientId, type Dispatcher } from './dispatcher.ts';
import type { FlushScheduler } from '../socket/flush-scheduler.ts';
import { FrameError, FrameReader } from '../socket/frame.ts';
import type { NetworkLimits } from '../limits/limits.ts';
import type { NetworkBudgets } from '../limits/network-budgets.ts';
import type { NetworkMetrics } from '../network-metrics.ts';
import { Outbox } from '../socket/outbox.ts';
import type { PartialFrameHolder, PartialFrames } from '../limits/partial-frames.ts';
import type { Peer } from '../peer.ts';
import { Pipeline, type PipelineOwner } from './pipeline.ts';
import { OutdatedClientError, RejectedRequestError } from '../rejected-request-error.ts';
import { limited, type RejectedItem } from './rejections.ts';
import { rawTokenMinBytes, toRawTokenResponse } from '../sasl/raw-tokens.ts';
import { SaslServerAuthenticator, type ListenerSasl } from '../sasl/server-authenticator.ts';
import { adviceOn } from '../tls/transport-handshake.ts';

/** The size of one socket read, which a paused connection may buffer anyway. */
const smallRequestBytes = 64 * 1024;
/** A pause counts as `smallRequestBytes`, so pausing a connection that holds less than this would waste memory. */
const minBytesToPause = smallRequestBytes / 2;
/** The number of checks for a slow client's progress per connections.max.idle.ms. */
const idleChecksPerTimeout = 10;
/** A waiting connection notices a raised quota within this time. */
const quotaCheckIntervalMs: Millis = 1000;
/** Limits each connection, so that one with many client IDs or resources cannot use up the log rate of its address. */
const rejectionLogIntervalMs: Millis = 1000;

/** State shared by all connections of a listener. */
export interface ConnectionShared {
  readonly world: World;
  readonly dispatcher: Dispatcher;
  readonly limits: NetworkLimits;
  readonly budgets: NetworkBudgets;
  /** See `KafkaListenerOptions.isForNodes`. */
  readonly isForNodes: boolean;
  /** Set if the listener requires SASL authentication. */
  readonly sasl: ListenerSasl | undefined;
  readonly deadlines: Deadlines;
  readonly flushScheduler: FlushScheduler;
  readonly log: RateLimitedLog;
  readonly rejectionLog: PerClientLog;
  readonly metrics: NetworkMetrics;
  readonly clientThrottle: ClientThrottle | undefined;
  onClosed(connection: InboundConnection): void;
}

export class InboundConnection implements CallOwner, PipelineOwner<Call>, PartialFrameHolder, EvictableConnection {
  #peer: Peer;
  readonly authenticator: SaslServerAuthenticator | undefined;
  readonly shared: ConnectionShared;
  readonly #socket: Socket;
  readonly #frames: FrameReader;
  #partialFrames: PartialFrames;
  #responseBytes: ByteBudget;
  readonly #pipeline: Pipeline<Call>;
  readonly #outbox: Outbox;
  readonly #onRequestCapacity = (): void => this.#pump();
  #state: 'open' | 'draining' | 'ending' | 'closed' = 'open';
  #mutedUntil: Deadline | undefined;
  #quotaCheck: Deadline | undefined;
  #scheduledDrain: Deadline | undefined;
  #idleCheck: Deadline;
  #lastActivity: Millis;
  /** The last activity at which the socket had no unsent bytes. */
  #drainedAt: Millis = 0;
  #sentBytesAtIdleCheck = 0;
  /** Total frame size of the requests that have no response yet. */
  #inFlightBytes = 0;
  #paused = false;
  #pumping = false;
  /** True once the client has sent a request that a quota can apply to. */
  #isIdentified = false;
  /** True once the peer has half-closed. Draining starts when all buffered frames are accepted. */
  #hasPeerEnded = false;
  #disconnectCallbacks: (() => void)[] | undefined;
  #rejectionsLoggedAt: Map<string, Millis> | undefined;

  constructor(socket: Socket, peer: Peer, shared: ConnectionShared) {
    this.#socket = socket;
    this.#peer = peer;
    this.shared = shared;
    const { limits, flushScheduler, deadlines, world, sasl, budgets } = shared;
    this.#frames = new FrameReader(
      sasl === undefined ? budgets.requestFrames : { minBytes: rawTokenMinBytes, maxBytes: sasl.maxReceiveBytes },
    );
    this.#responseBytes = shared.isForNodes ? budgets.nodeResponseBytes : budgets.responseBytes;
    this.#partialFrames = budgets.unauthenticatedFrames;
    if (sasl === undefined) this.#chooseFrameBudget();
    this.#pipeline = new Pipeline(this);
    const maxUnreadBytes = limits.connectionMaxUnreadBytes;
    this.#outbox = new Outbox({
      socket,
      flushScheduler,
      maxUnreadBytes,
      responseBytes: this.#responseBytes,
      onFlushed: () => this.#progress(),
    });
    this.authenticator =
      sasl &&
      new SaslServerAuthenticator({
        ...shared,
        sasl,
        peer,
        pendingAuthentications: budgets.pendingAuthentications,
        onAuthenticated: (user) => {
          this.#chooseFrameBudget();
          this.#frames.setLimits(budgets.requestFrames);
          this.#peer = { ...peer, ...user };
        },
        end: () => this.drain(),
        close: () => this.close(),
      });
    this.#lastActivity = world.clock.monotonic();
    this.#idleCheck = deadlines.after(limits.connectionsMaxIdleMs / idleChecksPerTimeout, () => this.#checkIdle());
    socket.handle({
      onData: (chunk) => this.#onData(chunk),
      hasPendingResponse: () => this.#pipeline.size > 0 || !this.#outbox.isEmpty,
      isAuthenticating: () => this.authenticator?.isPending === true,
      onEnd: () => this.#onEnd(),
      onDrain: () => this.#onDrain(),
      onClose: (reason) => {
        const advice = reason && adviceOn(reason);
        if (advice?.kind === 'renegotiation') this.#warn('tls-renegotiation', `connection closed: ${advice.text}`, {});
        this.#becomeClosed();
      },
    });
  }

  /** The client's identity. It is replaced after each successful SASL authentication. */
  get peer(): Peer {
    return this.#peer;
  }

  /** True once the connection can no longer send responses. */
  get closed(): boolean {
    return this.#state === 'ending' || this.#state === 'closed';
  }

  get responseBytes(): ByteBudget {
    return this.#responseBytes;
  }

  get writeBytes(): ByteBudget {
    return this.shared.budgets.writeBytes;
  }

  get isNode(): boolean {
    return this.#responseBytes === this.shared.budgets.nodeResponseBytes;
  }

  onNodeRequest(): void {
    const { nodeResponseBytes } = this.shared.budgets;
    if (this.isNode) return;
    this.#connectionBudget.forget(this);
    this.#responseBytes = nodeResponseBytes;
    this.#outbox.chargeTo(nodeResponseBytes);
    this.#chooseFrameBudget();
  }

  get isPaused(): boolean {
    return this.#paused;
  }

  /** Writes hold their memory until the followers have fetched them, so other nodes must never wait for it. */
  get isBackpressured(): boolean {
    return !this.writeBytes.hasCapacity && !this.isNode;
  }

  get holdsOnlyWrites(): boolean {
    const { calls } = this.#pipeline;
    return calls.length > 0 && this.#socket.bufferedBytes === 0 && calls.every((call) => call.isWithinWriteLimit);
  }

  get missingBytes(): number {
    return this.#frames.missingBytes;
  }

  resumeReading(): void {
    this.#pump();
  }

  /** Stops reading, responds to the requests in flight, and then closes the connection. */
  drain(): void {
    if (this.#state !== 'open') return;
    this.#state = 'draining';
    // Free buffered input now, so that a client awaiting a delayed authentication failure holds no memory.
    this.#frames.clear();
    this.#pump();
    this.#endWhenDrained();
  }

  drainAfter(delayMs: Millis): void {
    if (!this.closed) this.#scheduledDrain ??= this.shared.deadlines.after(delayMs, () => this.drain());
  }

  /** Closes the connection immediately and abandons the requests in flight. */
  close(): void {
    if (this.#state === 'closed') return;
    if (!this.closed) this.#outbox.flush();
    this.#becomeClosed();
    this.#socket.destroy();
  }

  /** Stops reading and starting requests for `delayMs`. Has no effect if the connection is already muted for longer. */
  mute(delayMs: Millis): void {
    if (this.closed || delayMs <= 0) return;
    const { deadlines, world } = this.shared;
    if ((this.#mutedUntil?.deadline ?? 0) >= world.clock.monotonic() + delayMs) return;
    deadlines.cancel(this.#mutedUntil);
    this.#mutedUntil = deadlines.after(delayMs, () => {
      this.#mutedUntil = undefined;
      this.#pump();
    });
    if (!this.#pumping) this.#pump();
  }

  onDisconnect(callback: () => void): void {
    if (this.#state === 'closed') callback();
    else (this.#disconnectCallbacks ??= []).push(callback);
  }

  onFollowed(call: Call, callback: () => void): void {
    this.#pipeline.onFollowed(call, callback);
  }

  mayStart(next: Call): boolean {
    if (this.#mutedUntil !== undefined || this.closed || this.#outbox.isBackpressured) return false;
    const abandoned = this.#abandonedRequestsLike(next);
    if (!abandoned.hasCapacity) {
      abandoned.waitForCapacity(this.#onRequestCapacity);
      return false;
    }
    return this.#hasMemoryForAnother() && this.#hasTime();
  }

  onCallAdvanced(): void {
    this.#pipeline.release();
    this.#progress();
  }

  onCallGrown(): void {
    this.#chargeMemory();
  }

  onCompleted(call: Call): void {
    this.#inFlightBytes -= call.frameBytes;
    const response = this.authenticator?.usesRawTokens === true ? toRawTokenResponse(call) : call.response;
    call.reserveResponse(0);
    this.#outbox.push(response, call.sentCallbacks ?? []);
  }

  onCallRejected(call: Pick<Call, 'apiName' | 'clientId'>, { error, resource, reason }: RejectedItem): void {
    // Nodes handle and log the errors of their own requests.
    if (this.isNode) return;
    const { metrics, world, rejectionLog } = this.shared;
    metrics.errors.add(1, { request: call.apiName, error });
    const message = `${call.apiName} was rejected with ${error}`;
    const now = world.clock.monotonic();
    if (now - (this.#rejectionsLoggedAt?.get(message) ?? -Infinity) < rejectionLogIntervalMs) return;
    (this.#rejectionsLoggedAt ??= new Map()).set(message, now);
    const { principal, remoteAddress } = this.#peer;
    const fields = { clientId: limited(call.clientId), principal, remoteAddress, resource, reason };
    const key = `${message} ${fields.clientId} ${resource}`;
    rejectionLog.write({ level: 'warn', client: `${principal} ${remoteAddress}`, key, fields, message });
  }

  onCallFailed(call: Call, stage: CallStage, error: unknown): void {
    if (this.closed) return;
    const { apiName, apiVersion, correlationId, clientId } = call;
    if (error instanceof RejectedRequestError) return this.#reject(error);
    const fields = { ...this.#peer, api: apiName, apiVersion, correlationId, clientId, err: error };
    const level = stage === 'decode' ? 'warn' : 'error';
    this.shared.log.write(level, `call-${stage}`, fields, failures[stage]);
    this.close();
  }

  dropPartialFrame(reason: 'slow' | 'memory'): void {
    if (this.#state === 'closed') return;
    const { maxBytes } = this.#partialFrames;
    const text =
      reason === 'slow'
        ? 'connection closed: the client sent a request too slowly'
        : `connection closed: incomplete requests exceed ${maxBytes} bytes in total, and this one is the oldest`;
    this.#warn(`partial-${reason}`, text, { bytes: this.#frames.partialBytes });
    this.shared.metrics.expiredConnections.add(1, { listener: this.#peer.listenerName });
    this.close();
  }

  evict(maxBytes: number): void {
    if (this.#state === 'closed') return;
    const text =
      `connection closed: requests and unsent responses exceed ${maxBytes} bytes in total. ` +
      'Check for throttled, slow or overloading clients (docs/design/networking.md#connection-memory)';
    this.#warn('evicted', text, { requestBytes: this.#inFlightBytes, responseBytes: this.#socket.bufferedBytes });
    this.shared.metrics.expiredConnections.add(1, { listener: this.#peer.listenerName });
    this.close();
  }

  /** Must be called when the peer turns out to be a client or a node. */
  #chooseFrameBudget(): void {
    const { nodeFrames, partialFrames } = this.shared.budgets;
    this.#partialFrames.forget(this);
    this.#partialFrames = this.isNode ? nodeFrames : partialFrames;
    this.#partialFrames.update(this, this.#frames.partialBytes, false);
  }

  #onData(chunk: Buffer): void {
    if (this.#state !== 'open') return;
    this.#frames.push(chunk);
    this.#pump();
  }

  /**
   * Handles a half-close: the peer sends nothing more and may have disconnected. Queued requests are still
   * processed, because a producer with acks=0 may close right after sending.
   */
  #onEnd(): void {
    this.#hasPeerEnded = true;
    if (this.#frames.hasUnread) this.#pump();
    else if (this.#pipeline.hasQueued) this.drain();
    else this.#end();
  }

  #onDrain(): void {
    this.#lastActivity = this.shared.world.clock.monotonic();
    this.#outbox.onDrain();
    this.#progress();
  }

  /** Resumes work that was waiting for a request to complete or for a response to be written. */
  #progress(): void {
    if (this.#paused || this.#pipeline.hasWaiting) this.#pump();
    this.#endWhenDrained();
    this.#chargeMemory();
  }

  /**
   * Starts queued requests and parses buffered frames as far as the limits allow, then pauses or resumes the socket.
   */
  #pump(): void {
    if (this.#pumping || this.closed) return;
    this.#pumping = true;
    const now = this.shared.world.clock.monotonic();
    this.#lastActivity = now;
    let frames = 0;
    try {
      this.#pipeline.advance(now);
      for (; !this.#isBlocked(); frames++) {
        const frame = this.#frames.next();
        if (frame === undefined) break;
        this.#accept(frame, now);
      }
    } catch (error) {
      this.#reject(error);
    } finally {
      this.#pumping = false;
    }
    if (this.#hasPeerEnded && !this.#frames.hasUnread) this.drain();
    if (!this.closed) this.#pauseOrResume(frames > 0);
    this.#chargeMemory();
  }

  #pauseOrResume(hasCompletedFrame: boolean): void {
    this.#partialFrames.update(this, this.#frames.partialBytes, hasCompletedFrame);
    const paused = this.#isBlocked() || this.#partialFrames.mustWait(this);
    if (this.closed || paused === this.#paused) return;
    this.#paused = paused;
    if (paused) this.#socket.pause();
    else this.#socket.resume();
  }

  get #heldBytes(): number {
    let bytes = 0;
    for (const call of this.#pipeline.calls) bytes += call.heldBytes;
    return bytes;
  }

  get #connectionBudget(): ConnectionBudget {
    return this.isNode ? this.shared.budgets.nodeConnections : this.shared.budgets.clientConnections;
  }

  #abandonedRequestsLike({ apiName }: Call): ByteBudget {
    return this.shared.budgets.abandonedRequests(apiName, this.isNode);
  }

  /** Reports the connection's memory to its budget, which may close this connection or others. */
  #chargeMemory(): void {
    if (this.#state === 'closed' || this.#pumping) return;
    const { calls } = this.#pipeline;
    const { bufferedBytes } = this.#socket;
    if (bufferedBytes === 0) this.#drainedAt = this.#lastActivity;
    const unreadBytes = this.#paused || this.#hasPeerEnded ? smallRequestBytes : 0;
    // A client can cause activity at any time, so the wait starts with its oldest request or unsent response.
    const since = Math.min(this.#drainedAt, calls[0]?.receivedAt ?? Infinity);
    this.#connectionBudget.update(this, unreadBytes + this.#heldBytes + bufferedBytes, since);
  }

  #accept(frame: Chunks, now: Millis): void {
    const request = this.authenticator === undefined ? frame : this.authenticator.admit(frame, now);
    const call = this.shared.dispatcher.open(request, this, now);
    this.#inFlightBytes += call.frameBytes;
    this.#pipeline.add(call);
    if (!this.#isIdentified && this.authenticator?.isPending !== true) {
      this.#isIdentified = true;
      // A new connection inherits the client's throttle time, so that reconnecting does not avoid it.
      this.mute(this.shared.clientThrottle?.requestThrottleMs(call) ?? 0);
    }
    this.#pipeline.advance(now);
  }

  #hasMemoryForAnother(): boolean {
    if (!this.#pipeline.hasStarted) return true;
    // While the response memory budget is exhausted, each connection runs only one request at a time.
    if (!this.#responseBytes.hasCapacity) return false;
    let decodedBytes = 0;
    for (const call of this.#pipeline.calls) decodedBytes += call.decodedBytes;
    return decodedBytes < this.shared.limits.connectionMaxDecodedBytes;
  }

  /** If this returns false, the connection resumes by itself. Other nodes never wait. */
  #hasTime(): boolean {
    return this.isNode || this.shared.budgets.clientTime.admit(this.#onRequestCapacity);
  }

  #isBlocked(): boolean {
    const { limits } = this.shared;
    if (this.#state !== 'open' || this.#mutedUntil !== undefined || this.#outbox.isBackpressured) return true;
    if (this.#pipeline.size >= limits.connectionMaxInFlightRequests) return true;
    if (this.#pipeline.size > 0) {
      if (this.authenticator?.isPending === true) return true;
      if (this.#inFlightBytes >= limits.connectionMaxInFlightBytes) return true;
    }
    // Small requests pass, such as heartbeats, fetches and the request by which a follower identifies itself.
    const { nextFrameBytes } = this.#frames;
    if (nextFrameBytes === 0) return false;
    const isSmall = this.#inFlightBytes + nextFrameBytes <= smallRequestBytes;
    // Tiny requests need far more memory than their frames, so only a few pass while it is scarce.
    const isScarce = this.isBackpressured || this.#connectionBudget.isScarce;
    if (isSmall && (!isScarce || this.#heldBytes < minBytesToPause)) return false;
    // A request that cannot start yet stays in the socket.
    if (this.#pipeline.hasQueued || this.#waitsForQuota()) return true;
    if (isScarce && !this.#hasTime()) return true;
    if (this.isBackpressured) this.writeBytes.waitForCapacity(this.#onRequestCapacity);
    return this.isBackpressured;
  }

  /** While memory is scarce, a Produce request waits for its quota after only its header has been read. */
  #waitsForQuota(): boolean {
    const { clientThrottle, deadlines } = this.shared;
    if (clientThrottle === undefined || !this.#connectionBudget.isScarce) return false;
    const clientId = producerClientId(this.#frames.partialStart);
    if (clientId === undefined) return false;
    const delayMs = clientThrottle.admissionDelayMs('producer_byte_rate', { ...this.#peer, clientId });
    if (delayMs === 0) return false;
    // Unlike a mute, this wait does not count as activity, because the client may be gone.
    this.#quotaCheck ??= deadlines.after(Math.min(delayMs, quotaCheckIntervalMs), () => {
      this.#quotaCheck = undefined;
      if (!this.#isBlocked()) this.#pump();
    });
    return true;
  }

  #endWhenDrained(): void {
    if (this.#state === 'draining' && this.#pipeline.size === 0 && this.#outbox.isEmpty) this.#end();
  }

  /** Flushes completed responses and half-closes the socket. The idle timeout handles a peer that never reads them. */
  #end(): void {
    if (this.closed) return;
    this.#outbox.flush();
    if (this.closed) return;
    this.#state = 'ending';
    this.#abandon();
    this.#socket.end();
    this.#chargeMemory();
  }

  #checkIdle(): void {
    const { world, limits, deadlines, metrics } = this.shared;
    const now = world.clock.monotonic();
    // A client that is slowly receiving a large response is not idle.
    const { sentBytes = 0, bufferedBytes } = this.#socket;
    if (bufferedBytes > 0 && sentBytes > this.#sentBytesAtIdleCheck) this.#lastActivity = now;
    this.#sentBytesAtIdleCheck = sentBytes;
    const idleMs = now - this.#lastActivity;
    // The client of a paused connection may be gone, because unread data hides a half-close.
    const isOpen = this.#state === 'open' && !this.#hasPeerEnded && !this.#paused;
    // A mute ends by itself, so it is not a lack of progress.
    const isMuted = this.#mutedUntil !== undefined && !this.closed;
    const isAwaitingResponse = isMuted || (isOpen && this.#pipeline.size > 0 && !this.#outbox.isBackpressured);
    const remainingMs = isAwaitingResponse ? limits.connectionsMaxIdleMs : limits.connectionsMaxIdleMs - idleMs;
    if (remainingMs > 0) {
      const delayMs = Math.min(remainingMs, limits.connectionsMaxIdleMs / idleChecksPerTimeout);
      this.#idleCheck = deadlines.after(delayMs, () => this.#checkIdle());
      return;
    }
    metrics.expiredConnections.add(1, { listener: this.#peer.listenerName });
    this.close();
  }

  #reject(error: unknown): void {
    if (error instanceof FrameError) this.#warn(`frame-${error.fault}`, `connection closed: ${error.message}`, {});
    else if (error instanceof OutdatedClientError && !this.isNode)
      this.onCallRejected(error, { error: 'UNSUPPORTED_VERSION', resource: undefined, reason: error.message });
    else if (error instanceof RejectedRequestError) {
      // A write with acks=0 fails routinely after a leader change. `onCallRejected` warns of lasting errors.
      const level = error.reason === 'acksZeroFailure' ? 'info' : 'warn';
      this.shared.log.write(level, `request-${error.reason}`, { ...this.#peer }, `connection closed: ${error.message}`);
    } else throw error;
    this.close();
  }

  #warn(kind: string, text: string, fields: Readonly<Record<string, unknown>>): void {
    this.shared.log.write('warn', kind, { ...this.#peer, ...fields }, text);
  }

  #becomeClosed(): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#outbox.onClosed();
    this.authenticator?.onClosed();
    this.shared.deadlines.cancel(this.#idleCheck);
    this.#connectionBudget.forget(this);
    this.#abandon();
    runCallbacks(this.#disconnectCallbacks ?? [], this.#peer, this.shared.log);
    this.shared.onClosed(this);
  }

  #abandon(): void {
    const { deadlines } = this.shared;
    deadlines.cancel(this.#mutedUntil);
    deadlines.cancel(this.#quotaCheck);
    deadlines.cancel(this.#scheduledDrain);
    this.writeBytes.cancelWait(this.#onRequestCapacity);
    this.#partialFrames.forget(this);
    this.#frames.clear();
    this.#outbox.discard();
    for (const call of this.#pipeline.clear()) {
      const abandoned = this.#abandonedRequestsLike(call);
      abandoned.cancelWait(this.#onRequestCapacity);
      call.chargeWhileHandling(abandoned, deadlines);
      runCallbacks(call.abandon(), this.#peer, this.shared.log);
    }
  }
}

/** Runs callbacks that handlers registered. An exception in one is logged and does not affect the others. */
function runCallbacks(callbacks: readonly (() => void)[], peer: Peer, log: RateLimitedLog): void {
  for (const callback of callbacks) {
    try {
      callback();
    } catch (error) {
      log.write('error', 'close-callback', { ...peer, err: error }, failures.close);
    }
  }
}

const failures: Readonly<Record<CallStage | 'close', string>> = {
  decode: 'connection closed: the request is malformed',
  handle: 'connection closed: the request handler threw an error',
  encode: 'connection closed: the response could not be encoded',
  close: "a request handler's connection-close callback threw an error",
};
