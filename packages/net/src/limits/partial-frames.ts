/**
 * Tracks the size and age of incomplete frames across connections. A connection is closed if its frame arrives too
 * slowly. If the total size exceeds the limit, the connection with the oldest frame is closed. Many connections that
 * each send half a request therefore use a bounded amount of memory.
 *
 * Once a quarter of the limit is in use, large frames take turns, so that honest clients do not reach the limit. From a
 * third, medium frames do too. They have their own queue, so that they never wait for a large frame.
 *
 * The deadline restarts for a connection that the server itself has paused.
 */
import {
  DeadlineQueue,
  must,
  type Clock,
  type Deadline,
  type DeadlineEntry,
  type Deadlines,
  type Millis,
} from '@tidelog/base';
import { FrameReservations, type FrameReceiver } from './frame-reservations.ts';

/** Frames up to this size never wait. */
const smallFrameBytes = 128 * 1024;
/** Twice the producer's default max.request.size. */
const mediumFrameBytes = 2 * 1024 * 1024;
const mediumMaxWaitMs: Millis = 5000;
/** Half of the producer's default request.timeout.ms. */
const largeMaxWaitMs: Millis = 15_000;

export interface PartialFrameHolder extends FrameReceiver {
  /** True if the server has paused reading, so the delay is not the peer's fault. */
  readonly isPaused: boolean;
  dropPartialFrame(reason: 'slow' | 'memory'): void;
}

export interface PartialFrameLimits {
  readonly partialFramesMaxBytes: number;
  readonly partialFrameTimeoutMs: Millis;
  readonly partialFrameMinBytesPerSecond: number;
}

/**
 * The incomplete frame of one connection. The entry and its timer are reused for the next frame. Almost every read from
 * a busy producer ends inside a frame, so each read would otherwise set and clear a timer.
 */
interface Partial {
  bytes: number;
  expiresAt: Millis;
  /** The frame's entry in the queue ordered by start time. Undefined between frames. */
  entry: DeadlineEntry<PartialFrameHolder> | undefined;
  check: Deadline;
}

export class PartialFrames {
  readonly #limits: PartialFrameLimits;
  readonly #clock: Clock;
  readonly #deadlines: Deadlines;
  readonly #byBeginning = new DeadlineQueue<PartialFrameHolder>();
  readonly #partials = new Map<PartialFrameHolder, Partial>();
  readonly #large: FrameReservations;
  readonly #medium: FrameReservations;
  #bytes = 0;

  constructor(limits: PartialFrameLimits, clock: Clock, deadlines: Deadlines) {
    this.#limits = limits;
    this.#clock = clock;
    this.#deadlines = deadlines;
    this.#large = new FrameReservations(largeMaxWaitMs, deadlines, () => this.maxBytes / 2);
    this.#medium = new FrameReservations(mediumMaxWaitMs, deadlines, () => this.maxBytes / 8);
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The total size above which the oldest incomplete frames are dropped. */
  get maxBytes(): number {
    return this.#limits.partialFramesMaxBytes;
  }

  /** Records the size of the holder's incomplete frame. `isNew` means that a frame completed since the last call. */
  update(holder: PartialFrameHolder, bytes: number, isNew: boolean): void {
    let partial = this.#partials.get(holder);
    if (partial !== undefined && (bytes === 0 || isNew)) this.#endFrame(holder, partial);
    if (bytes === 0) return;
    partial ??= this.#watch(holder);
    const now = this.#clock.monotonic();
    const earnedMs = (1000 * (bytes - partial.bytes)) / this.#limits.partialFrameMinBytesPerSecond;
    const earnedUntil = partial.entry === undefined || holder.isPaused ? Infinity : partial.expiresAt + earnedMs;
    partial.expiresAt = Math.min(earnedUntil, now + this.#limits.partialFrameTimeoutMs);
    partial.entry ??= this.#byBeginning.add(holder, now);
    this.#bytes += bytes - partial.bytes;
    partial.bytes = bytes;
    if (this.#bytes > this.maxBytes / 4) {
      const frameBytes = bytes + holder.missingBytes;
      if (frameBytes > mediumFrameBytes) this.#large.request(holder);
      else if (frameBytes > smallFrameBytes && this.#bytes > this.maxBytes / 3) this.#medium.request(holder);
    }
    while (this.#bytes > this.maxBytes) this.#drop(must(this.#byBeginning.popDue(Infinity)), 'memory');
  }

  /** Returns true if the holder must not read more of its frame until its `resumeReading` is called. */
  mustWait(holder: PartialFrameHolder): boolean {
    return this.#large.mustWait(holder) || this.#medium.mustWait(holder);
  }

  /** Stops tracking the holder and releases its bytes. */
  forget(holder: PartialFrameHolder): void {
    const partial = this.#partials.get(holder);
    if (partial === undefined) return;
    this.#endFrame(holder, partial);
    this.#partials.delete(holder);
    this.#deadlines.cancel(partial.check);
  }

  #watch(holder: PartialFrameHolder): Partial {
    const check = this.#deadlines.after(this.#limits.partialFrameTimeoutMs, () => this.#check(holder));
    const partial = { bytes: 0, expiresAt: 0, entry: undefined, check };
    this.#partials.set(holder, partial);
    return partial;
  }

  #endFrame(holder: PartialFrameHolder, partial: Partial): void {
    if (partial.entry === undefined) return;
    this.#large.end(holder);
    this.#medium.end(holder);
    this.#byBeginning.remove(partial.entry);
    this.#bytes -= partial.bytes;
    partial.entry = undefined;
    partial.bytes = 0;
  }

  #drop(holder: PartialFrameHolder, reason: 'slow' | 'memory'): void {
    this.forget(holder);
    holder.dropPartialFrame(reason);
  }

  #check(holder: PartialFrameHolder): void {
    const partial = must(this.#partials.get(holder));
    if (partial.entry === undefined) return this.forget(holder);
    const now = this.#clock.monotonic();
    const remainingMs = holder.isPaused ? this.#limits.partialFrameTimeoutMs : partial.expiresAt - now;
    if (remainingMs <= 0) return this.#drop(holder, 'slow');
    partial.check = this.#deadlines.after(remainingMs, () => this.#check(holder));
  }
}
