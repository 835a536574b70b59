/**
 * One end of a simulated TCP connection. The host buffers incoming data even while the process is paused, and the
 * process reads the data later. If the process is dead, the host responds to data with a reset. If the host is down
 * too, nothing responds.
 *
 *   connecting ─▶ open ─▶ (peer's FIN received) ─▶ closed
 */
import { crc32c, type Millis, type Socket, type SocketHandlers } from '@tidelog/base';
import type { Owner, Scheduler } from '../scheduler.ts';
import { Pipe, type Segment } from './sim-pipe.ts';
import type { Link, Packet } from './sim-link.ts';

/** The state that both ends of a connection share, by which packet filters classify its traffic. */
export interface Flow {
  readonly port: number;
  apiKey: number | undefined;
}

export interface SimSocketOptions {
  readonly scheduler: Scheduler;
  readonly owner: Owner;
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** The links to and from the peer. */
  readonly links: { readonly forth: Link; readonly back: Link };
  readonly flow: Flow;
  /** True if this end initiated the connection. */
  readonly isDialed: boolean;
  /** Returns true if the socket's host is powered on and can therefore send resets for a dead process. */
  readonly machineIsUp: () => boolean;
}

/** The position of the API key in a request, after the length of the frame. */
const apiKeyAt = 4;
const readMs = 0.01;
const silentRetryMs = 1000;

export class SimSocket implements Socket {
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** The outgoing direction of the connection. */
  readonly out: Pipe;
  /** If true, the connection breaks when the next data arrives, so the response to a processed request is lost. */
  losesNextResponse = false;
  readonly #options: SimSocketOptions;
  #peer: SimSocket | undefined;
  #handlers: SocketHandlers | undefined;
  #inbox: Segment[] = [];
  #reading = false;
  #readPaused = false;
  #closed = false;
  #ending = false;

  constructor(options: SimSocketOptions) {
    this.#options = options;
    this.remoteAddress = options.remoteAddress;
    this.remotePort = options.remotePort;
    this.out = new Pipe(options.scheduler, options.links, {
      packetOf: (bytes) => this.packetOf(bytes),
      onDrained: () => this.#process('drain', () => this.#handlers?.onDrain?.()),
      onArrived: (segment) => this.#peer?.receive(segment),
    });
  }

  get bufferedBytes(): number {
    return this.out.queuedBytes;
  }

  get isBlocked(): boolean {
    return this.bufferedBytes > 0;
  }

  get sentBytes(): number {
    return this.out.sentBytes;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  get isDialed(): boolean {
    return this.#options.isDialed;
  }

  get owner(): Owner {
    return this.#options.owner;
  }

  get flow(): Flow {
    return this.#options.flow;
  }

  /** Describes a packet of this size that this end sends now. */
  packetOf(bytes: number): Packet {
    const { port, apiKey } = this.flow;
    return { port, direction: this.isDialed ? 'request' : 'response', apiKey, bytes };
  }

  /** Sets the other end of the connection during the handshake. */
  pairWith(peer: SimSocket): void {
    this.#peer = peer;
  }

  /** Marks the connection as established, and calls `onOpen` if `notify` is true. */
  opened(notify: boolean): void {
    if (this.#closed) return;
    if (notify) this.#process('open', () => this.#handlers?.onOpen?.());
    this.out.open();
  }

  /** Closes the socket because the connection attempt failed or the peer reset the connection. */
  failed(reason: Error | undefined): void {
    if (this.#closed) return;
    this.#close(reason);
    this.out.break();
  }

  /** Closes the socket of a dead process. If `announced` is true, its host is still up and notifies the peer. */
  abandon(announced: boolean): void {
    if (this.#closed) return;
    this.#closed = true;
    if (this.out.isHeld) {
      // Data that is delayed in the network still arrives after the process has died. Discard only the unsent data, and
      // send the end of the stream after the delayed data.
      this.out.clear();
      if (announced) this.out.end();
      return;
    }
    this.out.break();
    if (announced) this.#reset();
  }

  /** Closes only this end. The peer does not notice and still receives the data that is in flight. */
  lose(): void {
    if (this.#closed) return;
    this.#close(new Error('ETIMEDOUT: the connection was lost'));
    this.out.clear();
  }

  /** Resets the connection at both ends, as a middlebox would. */
  destroyedByNetwork(): void {
    if (this.#closed) return;
    this.#reset();
    this.failed(new Error('ECONNRESET: the connection was reset by the network'));
  }

  /** Handles a segment that has reached this socket's host. */
  receive(segment: Segment): void {
    const { scheduler, owner, machineIsUp } = this.#options;
    if (!machineIsUp() || (this.#closed && this.out.isHeld)) {
      // The sender gets no acknowledgment and keeps retransmitting.
      scheduler.after(silentRetryMs, undefined, 'packet', () => this.receive(segment));
      return;
    }
    if (this.#closed || owner.dead) return this.#reset();
    if (this.losesNextResponse && segment.kind === 'data') {
      this.lose();
      return this.#reset();
    }
    this.#inbox.push(segment);
    this.#scheduleRead(readMs);
  }

  handle(handlers: SocketHandlers): void {
    this.#handlers = handlers;
  }

  write(pieces: readonly Uint8Array[]): void {
    if (this.#closed || this.#ending) return;
    // A client's write starts with a request. The other requests of the same write count as the same API.
    if (this.isDialed && pieces.length > 0) {
      this.flow.apiKey = Buffer.concat(pieces, apiKeyAt + 2).readInt16BE(apiKeyAt);
      this.#options.links.forth.countRequest();
    }
    this.out.write(pieces);
    this.#endWhenSent();
  }

  pause(): void {
    this.#readPaused = true;
  }

  resume(): void {
    this.#readPaused = false;
    this.#scheduleRead(readMs);
  }

  end(): void {
    if (this.#closed || this.#ending) return;
    this.#ending = true;
    this.#endWhenSent();
  }

  destroy(reason?: Error): void {
    if (this.#closed) return;
    this.out.clear();
    this.out.open();
    this.out.end();
    this.#close(reason);
  }

  #endWhenSent(): void {
    if (!this.#ending || this.#closed) return;
    if (this.out.queuedBytes > 0) {
      this.#options.scheduler.after(1, this.owner, 'linger', () => this.#endWhenSent());
      return;
    }
    this.out.end();
    this.#close(undefined);
  }

  #close(reason: Error | undefined): void {
    this.#closed = true;
    this.#inbox = [];
    this.#process('close', () => this.#handlers?.onClose(reason));
  }

  #scheduleRead(delayMs: Millis): void {
    if (this.#reading || this.#readPaused || this.#inbox.length === 0 || this.#closed) return;
    this.#reading = true;
    this.#options.scheduler.after(delayMs, this.owner, 'read', () => {
      this.#reading = false;
      this.#read();
    });
  }

  #read(): void {
    if (this.#closed || this.#readPaused) return;
    const segment = this.#takeSegment();
    if (segment === undefined) return;
    if (segment.kind === 'data') {
      this.#options.scheduler.mix(crc32c(segment.bytes));
      this.#peer?.acknowledged(segment.bytes.length);
      this.#handlers?.onData(segment.bytes);
    } else {
      this.#handlers?.onEnd?.();
    }
    this.#scheduleRead(0);
  }

  /** Removes the next segment from the receive buffer, possibly merged with the following ones. */
  #takeSegment(): Segment | undefined {
    const first = this.#inbox.shift();
    if (first?.kind !== 'data') return first;
    const max = this.#options.links.back.segmentsPerRead(1 + this.#inbox.length);
    if (max === 1) return first;
    const merged = [first.bytes];
    for (let next = this.#inbox[0]; merged.length < max && next?.kind === 'data'; next = this.#inbox[0]) {
      merged.push(next.bytes);
      this.#inbox.shift();
    }
    return { kind: 'data', bytes: Buffer.concat(merged) };
  }

  /** Called when the peer has read this many of the bytes that this socket sent. */
  acknowledged(bytes: number): void {
    if (!this.#closed || this.#ending) this.out.acknowledge(bytes);
  }

  #reset(): void {
    const { scheduler, links } = this.#options;
    const arrive = (): void => {
      if (links.forth.drops(this.packetOf(0))) {
        return links.forth.whenHealed(() => scheduler.after(1, undefined, 'packet', arrive));
      }
      this.#peer?.failed(new Error('ECONNRESET: the connection was reset by the peer'));
    };
    scheduler.after(links.forth.delayMs(0), undefined, 'packet', arrive);
  }

  #process(kind: string, run: () => void): void {
    this.#options.scheduler.after(0, this.owner, kind, run);
  }
}
