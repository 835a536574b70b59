export interface Link {
  readonly roundTripMs: number;
  /** The rate in each direction. Unlimited by default. */
  readonly megabitsPerSecond?: number;
}

/** Like a router, a link drops the packets that would have to wait for longer than this. */
const maxQueueMs = 100;

/** The packets in flight in one direction of a link. */
export class LinkQueue {
  readonly #inFlight: { readonly packet: Buffer; readonly arrivesAt: number }[] = [];
  #busyUntil = 0;

  get nextArrivalAt(): number {
    return this.#inFlight[0]?.arrivesAt ?? Infinity;
  }

  send(packet: Buffer, now: number, { roundTripMs, megabitsPerSecond = Infinity }: Link): void {
    if (this.#busyUntil - now > maxQueueMs) return;
    this.#busyUntil = Math.max(this.#busyUntil, now) + (8 * packet.length) / (1000 * megabitsPerSecond);
    this.#inFlight.push({ packet, arrivesAt: this.#busyUntil + roundTripMs / 2 });
  }

  /** Removes and returns the oldest packet if it has arrived. */
  receive(now: number): Buffer | undefined {
    return this.nextArrivalAt <= now ? this.#inFlight.shift()?.packet : undefined;
  }
}
