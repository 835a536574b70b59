/**
 * Reads ahead of those who go through a log in order. Once a reader was sent what it asked for, and is busy with it,
 * what it will ask for next is read: its next request is answered in the turn in which it comes, not after the disk.
 *
 * What was read waits under the place that it is for: a segment and the offset that the reader will ask for. Over all
 * logs it is at most so many bytes; the oldest go first, and what nobody came for in a few seconds.
 *
 * A reader with several requests under way asks for the next part while the last one is still being sent. It has read
 * that part itself by then, and nothing is read ahead.
 */
import type { Millis, Timer, World } from '@tidelog/core';
import type { Segment } from '../segment/segment.ts';

/** Who does not come back in this time does something else. */
const expiryMs: Millis = 5000;
const earlyMax = 64;

/** Bytes of a segment, from the position on that a batch begins at. */
export interface AheadRead {
  readonly position: number;
  /** Undefined when they could not be read: whoever wants them reads them anew, and hears why. */
  readonly bytes: Promise<FileBytes | undefined>;
}

/** What was read, and the buffer that it was read into where that one may be used again. */
export interface FileBytes {
  readonly bytes: Buffer;
  readonly pooled: Buffer | undefined;
}

interface Waiting extends AheadRead {
  readonly segment: Segment;
  readonly offset: number;
  readonly length: number;
  /** How often the log had been truncated: after that the file holds other records. */
  readonly truncations: number;
  readonly since: Millis;
}

export interface AheadOf {
  readonly segment: Segment;
  readonly offset: number;
  readonly truncations: number;
}

/** A reader that came before anything was read for it. */
type Early = Pick<AheadOf, 'segment' | 'offset'>;

export class ReadAhead {
  readonly #world: Pick<World, 'clock' | 'timers'>;
  readonly #maxBytes: number;
  /** The oldest first. */
  #waiting: Waiting[] = [];
  #bytes = 0;
  /** The newest last. One that began in the middle of a log stays until others push it out. */
  readonly #early: Early[] = [];
  #timer: Timer | undefined;

  constructor(world: Pick<World, 'clock' | 'timers'>, maxBytes: number) {
    this.#world = world;
    this.#maxBytes = maxBytes;
  }

  /** What was read for a reader of that offset, which it is given alone. */
  take({ segment, offset, truncations }: AheadOf): AheadRead | undefined {
    const index = this.#waiting.findIndex((one) => one.segment === segment && one.offset === offset);
    const found = this.#waiting[index];
    if (found === undefined) {
      this.#early.push({ segment, offset });
      if (this.#early.length > earlyMax) this.#early.shift();
      return undefined;
    }
    this.#waiting.splice(index, 1);
    this.#bytes -= found.length;
    return found.truncations === truncations ? found : undefined;
  }

  begin(
    of: AheadOf,
    { position, length, read }: { position: number; length: number; read: () => Promise<FileBytes> },
  ): void {
    if (length > this.#maxBytes || this.#cameEarly(of)) return;
    const bytes = read().catch(() => undefined);
    this.#waiting.push({ ...of, position, length, bytes, since: this.#world.clock.monotonic() });
    this.#bytes += length;
    while (this.#bytes > this.#maxBytes) this.#dropOldest();
    this.#timer ??= this.#world.timers.after(expiryMs, () => this.#dropStale());
  }

  close(): void {
    this.#timer?.cancel();
    this.#waiting = [];
    this.#early.length = 0;
    this.#bytes = 0;
  }

  #cameEarly({ segment, offset }: Early): boolean {
    const index = this.#early.findIndex((one) => one.segment === segment && one.offset === offset);
    if (index >= 0) this.#early.splice(index, 1);
    return index >= 0;
  }

  #dropOldest(): void {
    this.#bytes -= this.#waiting.shift()?.length ?? 0;
  }

  #dropStale(): void {
    const staleBefore = this.#world.clock.monotonic() - expiryMs;
    while ((this.#waiting[0]?.since ?? Infinity) <= staleBefore) this.#dropOldest();
    const isIdle = this.#waiting.length === 0;
    this.#timer = isIdle ? undefined : this.#world.timers.after(expiryMs, () => this.#dropStale());
  }
}
