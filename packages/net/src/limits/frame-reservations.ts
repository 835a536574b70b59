/**
 * Lets large frames take turns while the memory for incomplete frames is scarce. If all of them were read at once, they
 * would exceed the limit together and their connections would be closed, although each one fits.
 *
 * A frame reserves its missing bytes, in FIFO order, and its connection stays paused until then. Reservations only
 * schedule reads; `PartialFrames` enforces the limit. A frame that stalls therefore simply loses its reservation, and a
 * frame that has waited too long continues without one, so that a hostile client cannot block the others. Neither
 * applies under backpressure, because all frames would then resume together.
 */
import type { Deadline, Deadlines, Millis } from '@tidelog/base';

/** A frame keeps its reservation while it receives `minProgressBytes` in each interval. */
const progressIntervalMs: Millis = 1000;
const minProgressBytes = 64 * 1024;

export interface FrameReceiver {
  /** The number of bytes of the current frame that have not arrived yet. */
  readonly missingBytes: number;
  /** True while the frame is not read because of queued.max.request.bytes. */
  readonly isBackpressured: boolean;
  /** Called when `mustWait` has become false. */
  resumeReading(): void;
}

interface Turn {
  reservedBytes: number;
  timer: Deadline;
}

export class FrameReservations {
  readonly #maxBytes: () => number;
  readonly #maxWaitMs: Millis;
  readonly #deadlines: Deadlines;
  readonly #turns = new Map<FrameReceiver, Turn>();
  /** The turns that have not started, oldest first. */
  readonly #waiting = new Map<FrameReceiver, Turn>();
  #reservedBytes = 0;

  constructor(maxWaitMs: Millis, deadlines: Deadlines, maxBytes: () => number) {
    this.#maxWaitMs = maxWaitMs;
    this.#maxBytes = maxBytes;
    this.#deadlines = deadlines;
  }

  mustWait(receiver: FrameReceiver): boolean {
    return this.#waiting.size > 0 && this.#waiting.has(receiver);
  }

  /** Queues the receiver's current frame. A frame without a reservation is queued again only under backpressure. */
  request(receiver: FrameReceiver): void {
    const known = this.#turns.get(receiver);
    if (known !== undefined && (known.reservedBytes > 0 || this.mustWait(receiver) || !receiver.isBackpressured))
      return;
    const timer = this.#deadlines.after(this.#maxWaitMs, () => {
      this.#waiting.delete(receiver);
      this.#startWaiting();
      receiver.resumeReading();
    });
    const turn = { reservedBytes: 0, timer };
    this.#turns.set(receiver, turn);
    this.#waiting.set(receiver, turn);
    this.#startWaiting();
  }

  /** Reports that the receiver's frame has completed or was dropped. */
  end(receiver: FrameReceiver): void {
    const turn = this.#turns.get(receiver);
    if (turn === undefined) return;
    this.#turns.delete(receiver);
    this.#waiting.delete(receiver);
    this.#deadlines.cancel(turn.timer);
    this.#release(turn);
  }

  #release(turn: Turn): void {
    this.#reservedBytes -= turn.reservedBytes;
    turn.reservedBytes = 0;
    this.#startWaiting();
  }

  #startWaiting(): void {
    for (const [receiver, turn] of this.#waiting) {
      const { missingBytes } = receiver;
      if (this.#reservedBytes > 0 && this.#reservedBytes + missingBytes > this.#maxBytes()) return;
      this.#waiting.delete(receiver);
      this.#reservedBytes += missingBytes;
      turn.reservedBytes = missingBytes;
      this.#deadlines.cancel(turn.timer);
      // Resume from a timer, because the caller may be in the middle of another connection's read.
      turn.timer = this.#deadlines.after(0, () => {
        this.#watchProgress(receiver, turn);
        receiver.resumeReading();
      });
    }
  }

  #watchProgress(receiver: FrameReceiver, turn: Turn): void {
    const { missingBytes } = receiver;
    turn.timer = this.#deadlines.after(progressIntervalMs, () => {
      const hasProgressed = missingBytes - receiver.missingBytes >= minProgressBytes;
      if (hasProgressed || receiver.isBackpressured) this.#watchProgress(receiver, turn);
      else this.#release(turn);
    });
  }
}
