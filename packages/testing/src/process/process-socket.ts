/**
 * One connection of a virtual process. During a network partition, events in both directions (data, FIN, close) are
 * buffered, then delivered in order when the partition heals. If one side aborts the connection during the partition,
 * the peer also sees the close only after the partition heals.
 */
import { realTime, type Millis, type RealTimer, type Socket, type SocketHandlers, type TlsPeer } from '@tidelog/base';
import type { VirtualProcess } from './virtual-process.ts';

export interface ProcessSocketHost {
  readonly process: VirtualProcess;
  readonly isPartitioned: () => boolean;
  /** Called when the connection is closed locally and the close has been sent to the peer. */
  readonly onClosed: () => void;
}

export class ProcessSocket implements Socket {
  readonly #inner: Socket;
  readonly #host: ProcessSocketHost;
  #handlers: SocketHandlers | undefined;
  #connectTimer: RealTimer | undefined;
  /** Events that arrived before the handlers were registered. */
  #early: ((handlers: SocketHandlers) => void)[] = [];
  #inbound: ((handlers: SocketHandlers) => void)[] = [];
  #outbound: (() => void)[] = [];
  #delayedBytes = 0;
  #closed = false;

  constructor(inner: Socket, host: ProcessSocketHost) {
    this.#inner = inner;
    this.#host = host;
    inner.handle({
      onOpen: (peer) => this.#receive((handlers) => this.#opened(handlers, peer)),
      onData: (chunk) => this.#receive((handlers) => handlers.onData(chunk)),
      onEnd: () => this.#receive((handlers) => handlers.onEnd?.()),
      onDrain: () => this.#receive((handlers) => handlers.onDrain?.()),
      onClose: (reason) => {
        this.#receive((handlers) => this.#notifyClosed(handlers, reason));
        if (!this.#host.isPartitioned()) this.#host.onClosed();
      },
    });
  }

  get remoteAddress(): string {
    return this.#inner.remoteAddress;
  }

  get remotePort(): number {
    return this.#inner.remotePort;
  }

  get bufferedBytes(): number {
    return this.#inner.bufferedBytes + this.#delayedBytes;
  }

  handle(handlers: SocketHandlers): void {
    this.#handlers = handlers;
    const early = this.#early;
    this.#early = [];
    for (const event of early) this.#deliver(event);
  }

  write(pieces: readonly Uint8Array[]): void {
    if (this.#closed) return;
    let bytes = 0;
    for (const piece of pieces) bytes += piece.length;
    this.#delayedBytes += bytes;
    this.#send(() => {
      this.#delayedBytes -= bytes;
      this.#inner.write(pieces);
    });
  }

  pause(): void {
    this.#inner.pause();
  }

  resume(): void {
    this.#inner.resume();
  }

  end(): void {
    this.#send(() => this.#inner.end());
  }

  /** Closes the socket locally at once. During a partition, the peer sees the close only after the partition heals. */
  destroy(reason?: Error): void {
    if (this.#closed) return;
    this.#send(() => this.#inner.destroy(reason));
    if (!this.#host.isPartitioned()) return;
    const handlers = this.#handlers;
    if (handlers !== undefined)
      realTime.queueMicrotask(() => this.#host.process.dispatch(() => this.#notifyClosed(handlers, reason)));
  }

  /**
   * Starts the connect timeout. During a simulated network partition, the timeout fires even though the operating
   * system has accepted the connection.
   */
  setConnectTimeout(timeoutMs: Millis): void {
    this.#connectTimer = realTime.after(timeoutMs, () => {
      this.#host.process.dispatch(() => this.destroy(new Error(`connection timed out after ${timeoutMs} ms`)));
    });
    this.#connectTimer.unref();
  }

  /** Closes the socket of a killed process without notifying its handlers, as the operating system would. */
  abandon(): void {
    this.#connectTimer?.cancel();
    this.#closed = true;
    this.#send(() => {
      this.#inner.destroy();
      this.#host.onClosed();
    });
  }

  /** Delivers the buffered events if the peer is no longer partitioned. */
  onLinkChanged(): void {
    if (this.#host.isPartitioned()) return;
    const outbound = this.#outbound;
    this.#outbound = [];
    for (const operation of outbound) operation();
    const inbound = this.#inbound;
    this.#inbound = [];
    for (const event of inbound) this.#deliver(event);
    if (this.#closed) this.#host.onClosed();
  }

  #send(operation: () => void): void {
    if (this.#host.isPartitioned()) this.#outbound.push(operation);
    else operation();
  }

  #receive(event: (handlers: SocketHandlers) => void): void {
    if (this.#host.isPartitioned()) this.#inbound.push(event);
    else this.#deliver(event);
  }

  #deliver(event: (handlers: SocketHandlers) => void): void {
    this.#host.process.dispatch(() => {
      if (this.#handlers === undefined) this.#early.push(event);
      else if (!this.#closed) event(this.#handlers);
    });
  }

  #opened(handlers: SocketHandlers, peer: TlsPeer | undefined): void {
    this.#connectTimer?.cancel();
    handlers.onOpen?.(peer);
  }

  #notifyClosed(handlers: SocketHandlers, reason: Error | undefined): void {
    if (this.#closed) return;
    this.#connectTimer?.cancel();
    this.#closed = true;
    handlers.onClose(reason);
  }
}
