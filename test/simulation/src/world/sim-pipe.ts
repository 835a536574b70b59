/**
 * One direction of a simulated TCP connection, with flow control.
 *
 *   write ─▶ send queue ─(window)─▶ in flight, in order ─▶ receive buffer ─▶ onData ─▶ acknowledged
 *
 * The window closes when the receiver does not read or when its acknowledgments cannot get back.
 */
import type { Millis } from '@tidelog/base';
import type { Scheduler } from '../scheduler.ts';
import type { Link, Packet } from './sim-link.ts';

const defaultSizes = { windowBytes: 131_072, segmentBytes: 65_536 };

export type Segment = { readonly kind: 'data'; readonly bytes: Buffer } | { readonly kind: 'end' };

export interface PipeEnds {
  /** Describes a packet of this size that is sent now. */
  packetOf(bytes: number): Packet;
  /** Called when the send queue becomes empty after a write had to wait. */
  onDrained(): void;
  /** Called when a segment reaches the receiver's host. */
  onArrived(segment: Segment): void;
}

interface InFlight {
  readonly segment: Segment;
  readonly packet: Packet;
  readonly at: Millis;
}

export class Pipe {
  readonly #scheduler: Scheduler;
  readonly #forth: Link;
  readonly #back: Link;
  readonly #ends: PipeEnds;
  #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  #sentBytes = 0;
  #inWindow = 0;
  readonly #inFlight: InFlight[] = [];
  #lastArrival: Millis = 0;
  #arriving = false;
  #wantsDrain = false;
  #ending = false;
  #open = false;
  #broken = false;
  #held = false;
  #wantsRelease = false;

  constructor(scheduler: Scheduler, links: { readonly forth: Link; readonly back: Link }, ends: PipeEnds) {
    this.#scheduler = scheduler;
    this.#forth = links.forth;
    this.#back = links.back;
    this.#ends = ends;
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  get sentBytes(): number {
    return this.#sentBytes;
  }

  get isHeld(): boolean {
    return this.#held;
  }

  /** True if a segment has been sent and has not arrived yet. */
  get isInFlight(): boolean {
    return this.#inFlight.length > 0;
  }

  /** Starts sending the queued data once the connection is established. */
  open(): void {
    this.#open = true;
    this.#pump();
  }

  write(pieces: readonly Uint8Array[]): void {
    for (const piece of pieces) {
      if (piece.length === 0) continue;
      this.#queue.push(piece);
      this.#queuedBytes += piece.length;
    }
    this.#pump();
    if (this.#queuedBytes > 0) this.#wantsDrain = true;
  }

  /** Sends the end of the stream after the queued data. */
  end(): void {
    this.#ending = true;
    this.#pump();
  }

  /** Discards the data that has not been sent yet. */
  clear(): void {
    this.#queue = [];
    this.#queuedBytes = 0;
    this.#wantsDrain = false;
  }

  /** Discards all queued and in-flight data and stops sending. */
  break(): void {
    this.clear();
    this.#broken = true;
    this.#inFlight.length = 0;
  }

  /** Delays all current and future in-flight data until `release` is called, even if the sender dies. */
  hold(): void {
    this.#held = true;
  }

  release(): void {
    this.#held = false;
    if (!this.#wantsRelease) return;
    this.#wantsRelease = false;
    this.#later(this.#forth.retryMs(), () => this.#arrive());
  }

  /** Reopens the window by the bytes that the receiver has read, once the acknowledgment can reach the sender. */
  acknowledge(bytes: number): void {
    const free = (): void => {
      if (this.#back.isCut) return this.#back.whenHealed(() => this.#later(this.#back.retryMs(), free));
      this.#inWindow -= bytes;
      this.#pump();
    };
    this.#later(this.#back.delayMs(0), free);
  }

  #pump(): void {
    if (!this.#open || this.#broken) return;
    const { windowBytes, segmentBytes } = this.#forth.bottleneck ?? defaultSizes;
    while (this.#queuedBytes > 0 && this.#inWindow < windowBytes) {
      const capacity = Math.min(segmentBytes, windowBytes - this.#inWindow);
      const bytes = this.#take(this.#forth.nextSegmentSize(Math.min(capacity, this.#queuedBytes)));
      this.#inWindow += bytes.length;
      this.#sentBytes += bytes.length;
      this.#send({ kind: 'data', bytes });
    }
    if (this.#queuedBytes > 0) return;
    if (this.#wantsDrain) {
      this.#wantsDrain = false;
      this.#ends.onDrained();
    }
    if (this.#ending) {
      this.#ending = false;
      this.#send({ kind: 'end' });
    }
  }

  /** Removes up to `maxBytes` from the queue. Returns a copy, because the sender may reuse its buffers. */
  #take(maxBytes: number): Buffer {
    const taken: Uint8Array[] = [];
    let size = 0;
    while (size < maxBytes) {
      const piece = this.#queue[0];
      if (piece === undefined) break;
      const capacity = maxBytes - size;
      if (piece.length > capacity) {
        taken.push(piece.subarray(0, capacity));
        this.#queue[0] = piece.subarray(capacity);
        size += capacity;
      } else {
        taken.push(piece);
        this.#queue.shift();
        size += piece.length;
      }
    }
    this.#queuedBytes -= size;
    return Buffer.concat(taken, size);
  }

  #send(segment: Segment): void {
    const size = segment.kind === 'data' ? segment.bytes.length : 0;
    this.#lastArrival = Math.max(this.#lastArrival, this.#forth.transmit(size, this.#scheduler.now));
    this.#inFlight.push({ segment, packet: this.#ends.packetOf(size), at: this.#lastArrival });
    this.#arm();
  }

  #arm(): void {
    const first = this.#inFlight[0];
    if (this.#arriving || first === undefined) return;
    this.#arriving = true;
    this.#scheduler.at(first.at, undefined, 'packet', () => this.#arrive());
  }

  #arrive(): void {
    this.#arriving = false;
    if (this.#held) {
      this.#arriving = true;
      this.#wantsRelease = true;
      return;
    }
    const next = this.#inFlight[0];
    if (next === undefined ? this.#forth.isCut : this.#forth.drops(next.packet)) {
      this.#arriving = true;
      this.#forth.whenHealed(() => this.#later(this.#forth.retryMs(), () => this.#arrive()));
      return;
    }
    const first = this.#inFlight.shift();
    if (first === undefined) return;
    this.#ends.onArrived(first.segment);
    this.#arm();
  }

  #later(delayMs: Millis, run: () => void): void {
    this.#scheduler.after(delayMs, undefined, 'packet', run);
  }
}
