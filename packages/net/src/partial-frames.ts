/**
 * All frames that have begun and not ended, over many connections: how many bytes they hold, and how long they have
 * been at it. A frame that comes too slowly is dropped with its connection, and when all together hold too much, the
 * one that began first is: a thousand connections with half a request each cost a bounded amount of memory.
 *
 * A connection that is not being read has an excuse: its time starts again.
 */
import {
  DeadlineQueue,
  must,
  type Clock,
  type Deadline,
  type DeadlineEntry,
  type Deadlines,
  type Millis,
} from '@tidelog/core';

export interface PartialFrameHolder {
  /** We, not the peer, hold the frame up. */
  readonly isPaused: boolean;
  dropPartialFrame(reason: 'slow' | 'memory'): void;
}

export interface PartialFrameLimits {
  readonly partialFramesMaxBytes: number;
  readonly partialFrameTimeoutMs: Millis;
  readonly partialFrameMinBytesPerSecond: number;
}

/**
 * It stays from one frame to the next, with its deadline: nearly every read of a busy producer ends inside a frame, and
 * would set a timer and clear one.
 */
interface Partial {
  bytes: number;
  beganAt: Millis;
  /** Undefined between two frames. */
  place: DeadlineEntry<PartialFrameHolder> | undefined;
  check: Deadline;
}

export class PartialFrames {
  readonly #limits: PartialFrameLimits;
  readonly #clock: Clock;
  readonly #deadlines: Deadlines;
  readonly #byBeginning = new DeadlineQueue<PartialFrameHolder>();
  readonly #partials = new Map<PartialFrameHolder, Partial>();
  #bytes = 0;

  constructor(limits: PartialFrameLimits, clock: Clock, deadlines: Deadlines) {
    this.#limits = limits;
    this.#clock = clock;
    this.#deadlines = deadlines;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Above it frames are dropped. */
  get maxBytes(): number {
    return this.#limits.partialFramesMaxBytes;
  }

  /** The holder's unfinished frame has so many bytes now; `isNew` when an earlier one has ended since the last call. */
  update(holder: PartialFrameHolder, bytes: number, isNew: boolean): void {
    let partial = this.#partials.get(holder);
    if (partial !== undefined && (bytes === 0 || isNew)) this.#endFrame(partial);
    if (bytes === 0) return;
    partial ??= this.#watch(holder);
    if (partial.place === undefined) {
      partial.beganAt = this.#clock.monotonic();
      partial.place = this.#byBeginning.add(holder, partial.beganAt);
    }
    this.#bytes += bytes - partial.bytes;
    partial.bytes = bytes;
    while (this.#bytes > this.maxBytes) this.#drop(must(this.#byBeginning.popDue(Infinity)), 'memory');
  }

  /** No more of the holder's frames count here. */
  forget(holder: PartialFrameHolder): void {
    const partial = this.#partials.get(holder);
    if (partial === undefined) return;
    this.#endFrame(partial);
    this.#partials.delete(holder);
    this.#deadlines.cancel(partial.check);
  }

  #watch(holder: PartialFrameHolder): Partial {
    const check = this.#deadlines.after(this.#limits.partialFrameTimeoutMs, () => this.#check(holder));
    const partial = { bytes: 0, beganAt: 0, place: undefined, check };
    this.#partials.set(holder, partial);
    return partial;
  }

  #endFrame(partial: Partial): void {
    if (partial.place === undefined) return;
    this.#byBeginning.remove(partial.place);
    this.#bytes -= partial.bytes;
    partial.place = undefined;
    partial.bytes = 0;
  }

  #drop(holder: PartialFrameHolder, reason: 'slow' | 'memory'): void {
    this.forget(holder);
    holder.dropPartialFrame(reason);
  }

  #check(holder: PartialFrameHolder): void {
    const partial = must(this.#partials.get(holder));
    if (partial.place === undefined) return this.forget(holder);
    const now = this.#clock.monotonic();
    if (holder.isPaused) partial.beganAt = now;
    const { partialFrameTimeoutMs, partialFrameMinBytesPerSecond } = this.#limits;
    const allowedMs = partialFrameTimeoutMs + (partial.bytes / partialFrameMinBytesPerSecond) * 1000;
    const leftMs = partial.beganAt + allowedMs - now;
    if (leftMs <= 0) return this.#drop(holder, 'slow');
    // The next frame does not inherit the time that this one has earned.
    partial.check = this.#deadlines.after(Math.min(leftMs, partialFrameTimeoutMs), () => this.#check(holder));
  }
}
