/**
 * One TCP connection to a peer. It negotiates API versions, assigns correlation IDs and matches responses to requests.
 * A link is never reused after it closes; Connection creates a new one. The peer is not trusted: responses have a size
 * limit, and an unexpected response closes the link.
 *
 *    connecting ─open─▶ negotiating (ApiVersions) ─▶ authenticating ─▶ ready ─▶ closed
 *                                                          ▲             │
 *                                                          └─────────────┘ before the SASL session expires
 */
import {
  addressText,
  errorMessage,
  tidelogVersion,
  type Chunks,
  type Millis,
  type Socket,
  type Timer,
  type World,
} from '@tidelog/base';
import {
  ApiVersions,
  ErrorCode,
  errorName,
  RequestHeader,
  ResponseHeader,
  SaslHandshake,
  type Api,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import type { NodeIdentity } from '../handlers/api-versions.ts';
import type { ConnectionSecurity } from './connection-security.ts';
import type { FlushScheduler } from '../socket/flush-scheduler.ts';
import { FrameReader } from '../socket/frame.ts';
import { NetworkError } from '../network-error.ts';
import { Outbox } from '../socket/outbox.ts';
import { authenticateClient } from '../sasl/client-authenticator.ts';
import type { ClientMechanism } from '../sasl/mechanism.ts';

export interface SupportedVersions {
  readonly min: number;
  readonly max: number;
}

export type PeerVersions = ReadonlyMap<number, SupportedVersions>;

/** Supplies the identity of the broker expected at an address (KIP-1242). Without it, any broker is accepted. */
export interface ExpectedPeers {
  at(host: string, port: number): NodeIdentity | undefined;
  /** Called when a different node responded at the address, which means that the cached metadata is stale. */
  onMismatch(): void;
}

export interface PeerLinkOptions {
  readonly world: World;
  readonly host: string;
  readonly port: number;
  readonly clientId: string;
  readonly security?: ConnectionSecurity;
  readonly connectTimeoutMs: Millis;
  /**
   * The request timeout. It also applies to authentication, because re-authentication can queue behind in-flight
   * requests.
   */
  readonly requestTimeoutMs: Millis;
  readonly maxResponseBytes: number;
  readonly contiguousResponses?: boolean | undefined;
  readonly expected?: ExpectedPeers | undefined;
  readonly flushScheduler: FlushScheduler;
  /** Called when the link becomes ready, and again after each re-authentication. */
  onReady(): void;
  /** Called once when the link closes, after all in-flight requests have been rejected. */
  onClosed(error: NetworkError, wasAuthenticating: boolean): void;
}

/** Receives the outcome of a request: its response, or confirmation that it was sent if it has no response. */
export interface Waiter {
  onResponse(response: unknown, requestBytes?: number): void;
  onError(error: Error): void;
  readonly onProgress?: ((receivedBytes: number) => void) | undefined;
  readonly onUploadProgress?: (() => void) | undefined;
}

interface InFlight {
  readonly correlationId: number;
  readonly api: Api;
  readonly version: number;
  readonly bytes: number;
  readonly waiter: Waiter;
}

const responseMinBytes = 4;
/** A socket has no event for a partial write, so a blocked socket is polled. */
const uploadCheckMs: Millis = 250;
const softwareName = 'tidelog';

export class PeerLink {
  readonly #options: PeerLinkOptions;
  readonly #socket: Socket;
  readonly #frames: FrameReader;
  readonly #outbox: Outbox;
  /** In send order, which is also response order. An array is cheaper than a Map for such short-lived entries. */
  #inFlight: InFlight[] = [];
  /** Waiters of requests without a response (acks=0) that have not been fully written yet. */
  readonly #unsent = new Set<Waiter>();
  #nextCorrelationId = 0;
  #state: 'connecting' | 'negotiating' | 'authenticating' | 'ready' | 'closed' = 'connecting';
  /** True once the peer has responded to a request after version negotiation and authentication. */
  #hasServed = false;
  #authTimer: Timer | undefined;
  #uploadCheck: Timer | undefined;
  #progressAt: Millis = -Infinity;
  #versions: PeerVersions = new Map();

  constructor(options: PeerLinkOptions) {
    this.#options = options;
    const { world, host, port, security, connectTimeoutMs, maxResponseBytes, flushScheduler, contiguousResponses } =
      options;
    this.#frames = new FrameReader({ minBytes: responseMinBytes, maxBytes: maxResponseBytes });
    const socket = world.network.connect({ host, port, timeoutMs: connectTimeoutMs, tls: security?.tls?.() });
    this.#socket = socket;
    const onFlushed = (): void => this.#watchUpload();
    this.#outbox = new Outbox({ socket, flushScheduler, maxUnreadBytes: Infinity, onFlushed });
    socket.handle({
      onOpen: () => this.#negotiate(ApiVersions.latestStable),
      onData: (chunk) => this.#onData(chunk),
      ...(contiguousResponses === true && { receiveBuffer: () => this.#frames.receiveBuffer() }),
      onDrain: () => this.#outbox.onDrain(),
      onEnd: () => this.#onEnd(),
      onClose: (reason) => this.#onClose(reason),
    });
  }

  get isReady(): boolean {
    return this.#state === 'ready';
  }

  get inFlight(): number {
    return this.#inFlight.length;
  }

  /** The time since the peer last sent bytes, or accepted bytes that were waiting for space in the socket. */
  get silentMs(): Millis {
    return this.#options.world.clock.monotonic() - this.#progressAt;
  }

  get oldestRequestBytes(): number {
    return this.#inFlight[0]?.bytes ?? 0;
  }

  /** The API versions that the peer supports. Empty until they have been negotiated. */
  get versions(): PeerVersions {
    return this.#versions;
  }

  /** Sends a request with the given version. Throws ProtocolError, and sends nothing, if it cannot be encoded. */
  send<A extends Api>(api: A, version: number, request: RequestInputOf<A>, waiter: Waiter): void {
    const correlationId = this.#nextCorrelationId;
    this.#inFlight.push({ correlationId, api, version, waiter, bytes: this.#push(api, version, request) });
  }

  /** Sends a request that has no response. The waiter is notified when the kernel has taken all of its bytes. */
  post<A extends Api>(api: A, version: number, request: RequestInputOf<A>, waiter: Waiter): void {
    this.#push(api, version, request, () => {
      this.#unsent.delete(waiter);
      waiter.onResponse(undefined);
    });
    this.#unsent.add(waiter);
  }

  /** Queues a request and returns the size of its body. */
  #push<A extends Api>(api: A, version: number, request: RequestInputOf<A>, onSent?: () => void): number {
    const body = api.request.encode(request, version);
    const correlationId = this.#nextCorrelationId;
    this.#nextCorrelationId = (correlationId + 1) & 0x7fffffff;
    const header = RequestHeader.encode(
      { requestApiKey: api.key, requestApiVersion: version, correlationId, clientId: this.#options.clientId },
      api.requestHeaderVersion(version),
    );
    const length = Buffer.allocUnsafe(4);
    length.writeInt32BE(header.byteLength + body.byteLength);
    this.#outbox.push([length, ...header.pieces, ...body.pieces], onSent && [onSent]);
    return body.byteLength;
  }

  #watchUpload(): void {
    if (this.#socket.bufferedBytes === 0 || this.#uploadCheck !== undefined) return;
    const { clock, timers } = this.#options.world;
    const { sentBytes, isBlocked } = this.#socket;
    const checkedAt = clock.monotonic();
    this.#uploadCheck = timers.after(uploadCheckMs, () => {
      this.#uploadCheck = undefined;
      if (isBlocked === true && this.#socket.sentBytes !== sentBytes) {
        this.#progressAt = Math.max(this.#progressAt, checkedAt);
        for (const { waiter } of this.#inFlight) waiter.onUploadProgress?.();
        for (const waiter of this.#unsent) waiter.onUploadProgress?.();
      }
      this.#watchUpload();
    });
  }

  /** Flushes the queued requests, then closes the link and rejects the in-flight requests with `error`. */
  close(error: NetworkError): void {
    this.#outbox.flush();
    this.#fail(error);
  }

  get isAuthenticating(): boolean {
    return this.#state === 'authenticating';
  }

  get #peerName(): string {
    return addressText(this.#options);
  }

  #negotiate(version: number): void {
    this.#state = 'negotiating';
    const { host, port, expected } = this.#options;
    const software = { clientSoftwareName: softwareName, clientSoftwareVersion: tidelogVersion };
    const request = { ...software, ...expected?.at(host, port) };
    this.send(ApiVersions, version, request, {
      onResponse: (response) => this.#onVersions(response as ApiVersionsResponse, version),
      onError: () => undefined,
    });
  }

  #onVersions({ errorCode, apiKeys }: ApiVersionsResponse, requestedVersion: number): void {
    if (errorCode === ErrorCode.UNSUPPORTED_VERSION) {
      const range = apiKeys.find(({ apiKey }) => apiKey === ApiVersions.key);
      const best = Math.min(range?.maxVersion ?? 0, requestedVersion - 1);
      if (best >= 0) {
        this.#negotiate(best);
        return;
      }
    }
    if (errorCode === ErrorCode.REBOOTSTRAP_REQUIRED) {
      this.#options.expected?.onMismatch();
      this.#fail(
        new NetworkError('connect', `the broker at ${this.#peerName} is not the expected node (REBOOTSTRAP_REQUIRED)`),
      );
      return;
    }
    if (errorCode !== ErrorCode.NONE) {
      this.#fail(
        new NetworkError('protocol', `ApiVersions request to ${this.#peerName} failed with ${errorName(errorCode)}`),
      );
      return;
    }
    this.#versions = new Map(apiKeys.map((one) => [one.apiKey, { min: one.minVersion, max: one.maxVersion }]));
    const sasl = this.#options.security?.sasl;
    if (sasl === undefined) this.#becomeReady();
    else this.#authenticateClient(sasl);
  }

  #becomeReady(): void {
    this.#state = 'ready';
    this.#options.onReady();
  }

  #authenticateClient(mechanism: ClientMechanism): void {
    const { host, port, requestTimeoutMs, world } = this.#options;
    this.#state = 'authenticating';
    const tooLong = `SASL authentication with ${this.#peerName} timed out after ${requestTimeoutMs} ms`;
    const check = (): void => {
      if (this.silentMs >= requestTimeoutMs) this.#fail(new NetworkError('connect', tooLong));
      else this.#authTimer = world.timers.after(Math.ceil(requestTimeoutMs - this.silentMs), check);
    };
    this.#authTimer = world.timers.after(requestTimeoutMs, check);
    authenticateClient({
      mechanism,
      server: { host, port },
      sendSasl: (api, request) => this.#sendSasl(api, request),
    }).then(
      (lifetimeMs) => this.#onAuthenticated(mechanism, lifetimeMs),
      (error: NetworkError) => this.#fail(error),
    );
  }

  /** Schedules re-authentication at 85-95% of the session lifetime, to allow for in-flight requests and clock drift. */
  #onAuthenticated(mechanism: ClientMechanism, lifetimeMs: Millis): void {
    if (this.#state === 'closed') return;
    const { world } = this.#options;
    this.#authTimer?.cancel();
    const reauthMs = lifetimeMs * (0.85 + 0.1 * world.random.next());
    this.#authTimer =
      lifetimeMs > 0 ? world.timers.after(reauthMs, () => this.#authenticateClient(mechanism)) : undefined;
    this.#becomeReady();
  }

  #sendSasl<A extends Api>(api: A, request: RequestInputOf<A>): Promise<ResponseOf<A>> {
    const version = Math.min(this.#versions.get(api.key)?.max ?? -1, api.latestStable);
    if (version < api.versions.min || (api.key === SaslHandshake.key && version < 1)) {
      const text = `${this.#peerName} does not support ${api.name}: the broker is too old or has SASL disabled`;
      return Promise.reject(new NetworkError('unsupportedVersion', text));
    }
    return new Promise((resolve, reject) => {
      this.send(api, version, request, {
        onResponse: (response) => resolve(response as ResponseOf<A>),
        onError: reject,
      });
    });
  }

  #onData(chunk: Buffer): void {
    this.#progressAt = this.#options.world.clock.monotonic();
    this.#frames.push(chunk);
    try {
      while (this.#state !== 'closed') {
        const frame = this.#frames.next();
        if (frame === undefined) break;
        this.#onFrame(frame);
      }
    } catch (error) {
      const text = errorMessage(error);
      this.#fail(new NetworkError('protocol', `${this.#peerName} sent an invalid response: ${text}`, error));
    }
    const { partialBytes } = this.#frames;
    if (partialBytes > 0) for (const { waiter } of this.#inFlight) waiter.onProgress?.(partialBytes);
  }

  #onFrame(frame: Chunks): void {
    const correlationId = frame.contiguous(0, 4).readInt32BE(0);
    const index = this.#inFlight.findIndex((one) => one.correlationId === correlationId);
    const waiting = this.#inFlight[index];
    if (waiting === undefined) throw new Error(`no in-flight request has correlation ID ${correlationId}`);
    const response = decodeResponse(frame, waiting);
    this.#inFlight.splice(index, 1);
    this.#hasServed ||= this.isReady;
    waiting.waiter.onResponse(response, waiting.bytes);
  }

  /**
   * Handles a close by the peer. A broker that requires TLS or SASL disconnects without an error response, so the error
   * message infers the likely cause from the state of the link.
   */
  #onEnd(): void {
    const { tls, sasl } = this.#options.security ?? {};
    const isRejected = !this.#hasServed && this.#inFlight.length > 0;
    let hint = this.#state === 'connecting' || this.#state === 'negotiating' ? ' immediately' : '';
    if (isRejected && this.#state === 'negotiating' && tls === undefined) hint += ': the listener may require TLS';
    if (isRejected && this.isReady && sasl === undefined)
      hint = ' on the first request: the listener may require SASL, or the broker may have no active controller';
    this.#fail(new NetworkError('closed', `${this.#peerName} closed the connection${hint}`));
  }

  #onClose(reason: Error | undefined): void {
    const wasConnecting = this.#state === 'connecting';
    const text = wasConnecting ? `cannot connect to ${this.#peerName}` : `the connection to ${this.#peerName} was lost`;
    const detail = reason === undefined ? text : `${text}: ${reason.message}`;
    this.#fail(new NetworkError(wasConnecting ? 'connect' : 'closed', detail, reason));
  }

  #fail(error: NetworkError): void {
    if (this.#state === 'closed') return;
    const wasAuthenticating = this.isAuthenticating;
    this.#state = 'closed';
    this.#authTimer?.cancel();
    this.#uploadCheck?.cancel();
    this.#outbox.discard();
    this.#socket.destroy();
    const inFlight = this.#inFlight;
    this.#inFlight = [];
    for (const { waiter } of inFlight) waiter.onError(error);
    for (const waiter of this.#unsent) waiter.onError(error);
    this.#options.onClosed(error, wasAuthenticating);
  }
}

interface ApiVersionsResponse {
  readonly errorCode: number;
  readonly apiKeys: readonly { readonly apiKey: number; readonly minVersion: number; readonly maxVersion: number }[];
}

function decodeResponse(frame: Chunks, { api, version }: InFlight): unknown {
  const { end } = ResponseHeader.decodePrefix(frame, api.responseHeaderVersion(version));
  if (api.key !== ApiVersions.key) return api.response.decode(frame, version, end);
  // A peer that does not support the requested version returns UNSUPPORTED_VERSION in a v0 body.
  const errorCode = frame.byteLength >= end + 2 ? frame.contiguous(end, 2).readInt16BE(0) : 0;
  return api.response.decode(frame, errorCode === ErrorCode.UNSUPPORTED_VERSION ? 0 : version, end);
}
