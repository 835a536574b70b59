/**
 * Timers that are usually postponed before they fire, such as session timeouts. Postponing a timer only updates a
 * field. The timer stays queued under its earlier deadline and is requeued when that deadline passes.
 */
import { DeadlineQueue, type DeadlineEntry, type Millis } from '@tidelog/base';

export interface SoftTimer<T> {
  readonly payload: T;
  /** The monotonic time at which the timer fires, or Infinity if it is not armed. */
  due: Millis;
  entry: DeadlineEntry<SoftTimer<T>> | undefined;
}

export class SoftDeadlines<T> {
  readonly #queue = new DeadlineQueue<SoftTimer<T>>();

  timer(payload: T): SoftTimer<T> {
    return { payload, due: Infinity, entry: undefined };
  }

  arm(timer: SoftTimer<T>, due: Millis): void {
    timer.due = due;
    if (timer.entry !== undefined) {
      if (timer.entry.deadline <= due) return;
      this.#queue.remove(timer.entry);
    }
    timer.entry = this.#queue.add(timer, due);
  }

  cancel(timer: SoftTimer<T>): void {
    timer.due = Infinity;
    if (timer.entry !== undefined) this.#queue.remove(timer.entry);
    timer.entry = undefined;
  }

  /** Returns the next time to call `popDue()`. No timer fires before it. */
  nextDeadline(): Millis {
    return this.#queue.nextDeadline();
  }

  /** Removes one expired timer and returns its payload, or undefined if none has expired. */
  popDue(now: Millis): T | undefined {
    for (let timer = this.#queue.popDue(now); timer !== undefined; timer = this.#queue.popDue(now)) {
      timer.entry = undefined;
      if (timer.due <= now) {
        timer.due = Infinity;
        return timer.payload;
      }
      if (timer.due !== Infinity) timer.entry = this.#queue.add(timer, timer.due);
    }
    return undefined;
  }
}
