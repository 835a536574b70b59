/**
 * One direction of the network link between two hosts. As in TCP, packets stay in order within a connection but not
 * across connections. Packets sent during a network partition arrive after it heals, which models TCP retransmission.
 */
import type { Millis, Random } from '@tidelog/base';

/** The properties of a packet that a firewall or a faulty middlebox can act on. */
export interface Packet {
  /** The port of the listener that the connection was made to. */
  readonly port: number;
  /** A `request` travels toward the listener. */
  readonly direction: 'request' | 'response';
  /** The API key of the connection's latest request. Undefined before the first request. */
  readonly apiKey: number | undefined;
  readonly bytes: number;
}

export type PacketFilter = (packet: Packet) => boolean;

export interface LinkSettings {
  /** True if no packets pass. */
  cut: boolean;
  latencyMs: Millis;
  jitterMs: Millis;
  bytesPerMs: number;
  /** The probability that a packet is lost and retransmitted after a timeout. */
  loss: number;
  /** True if TCP segments are split and merged at random positions, regardless of the sender's write boundaries. */
  fragments: boolean;
  /** How long the sending host needs to resolve the name of the receiving host, for each new connection. */
  lookupMs: Millis;
}

/** The settings of a link without faults. */
export const healthyLink: Readonly<LinkSettings> = {
  cut: false,
  latencyMs: 0.15,
  jitterMs: 0.2,
  bytesPerMs: 100_000,
  loss: 0,
  fragments: false,
  lookupMs: 0,
};

/** A link of limited capacity. Unlike `LinkSettings.bytesPerMs`, it queues the segments of all its connections. */
export interface Bottleneck {
  readonly bytesPerMs: number;
  /** The unacknowledged bytes that each connection may have, which is also the size of its send buffer. */
  readonly windowBytes: number;
  readonly segmentBytes: number;
}

/** Links that share a network interface share its queue. */
export interface LinkQueue {
  busyUntil: Millis;
}

const retransmissionMs = 200;

export class Link {
  readonly settings: LinkSettings = { ...healthyLink };
  readonly #random: Random;
  readonly #onHealed: (() => void)[] = [];
  #filter: PacketFilter | undefined;
  #bottleneck: Bottleneck | undefined;
  #queue: LinkQueue = { busyUntil: 0 };
  #sentBytes = 0;
  #requests = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  get isCut(): boolean {
    return this.settings.cut;
  }

  get bottleneck(): Bottleneck | undefined {
    return this.#bottleneck;
  }

  /** The payload of all segments so far, including those that are still in transit. */
  get sentBytes(): number {
    return this.#sentBytes;
  }

  /** The number of requests so far. Requests that share a write count as one. */
  get requests(): number {
    return this.#requests;
  }

  countRequest(): void {
    this.#requests++;
  }

  limit(bottleneck: Bottleneck, queue: LinkQueue = this.#queue): void {
    this.#queue = queue;
    this.#bottleneck = bottleneck;
  }

  /** Sends a segment and returns its arrival time. */
  transmit(bytes: number, now: Millis): Millis {
    this.#sentBytes += bytes;
    if (this.#bottleneck === undefined) return now + this.delayMs(bytes);
    this.#queue.busyUntil = Math.max(this.#queue.busyUntil, now) + bytes / this.#bottleneck.bytesPerMs;
    return this.#queue.busyUntil + this.delayMs(0);
  }

  /** Returns true if the packet cannot pass until the link heals. */
  drops(packet: Packet): boolean {
    return this.settings.cut || this.#filter?.(packet) === true;
  }

  /** Returns the delivery time for a packet of this size, including any retransmission. */
  delayMs(bytes: number): Millis {
    const { latencyMs, jitterMs, bytesPerMs, loss } = this.settings;
    const lost = loss > 0 && this.#random.next() < loss ? retransmissionMs * (1 + this.#random.next()) : 0;
    return latencyMs + jitterMs * this.#random.next() ** 2 + bytes / bytesPerMs + lost;
  }

  /** Returns the size of the next TCP segment when `bytes` bytes are ready to send. */
  nextSegmentSize(bytes: number): number {
    return this.settings.fragments ? 1 + Math.floor(this.#random.next() * bytes) : bytes;
  }

  /** Returns how many of the waiting segments the receiver gets in one read. */
  segmentsPerRead(segments: number): number {
    return this.settings.fragments ? 1 + Math.floor(this.#random.next() * segments) : 1;
  }

  /** Calls the callback once, when the partition heals. */
  whenHealed(callback: () => void): void {
    this.#onHealed.push(callback);
  }

  cut(): void {
    this.settings.cut = true;
  }

  /** Drops the matching packets and their retransmissions, which stalls their connections until the link heals. */
  drop(filter: PacketFilter): void {
    this.#filter = filter;
  }

  heal(): void {
    this.#filter = undefined;
    this.settings.cut = false;
    for (const callback of this.#onHealed.splice(0)) callback();
  }

  /** Returns the delay until the sender retransmits after a partition has healed. */
  retryMs(): Millis {
    return 5 + retransmissionMs * this.#random.next() * 3;
  }
}
