/**
 * The virtual-time scheduler. All nodes share one event queue, ordered by time. All microtasks run between two events,
 * so promises in production code are as deterministic as callbacks. Virtual time advances as fast as events can be
 * processed.
 *
 *   pop ─▶ owner dead? drop ─▶ paused? park until resumed ─▶ busy? requeue ─▶ run ─▶ microtasks ─▶ pop
 *
 * The trace hash covers the time, owner and kind of every event. Two runs of the same seed must produce the same hash.
 */
import { DeadlineQueue, type DeadlineEntry, type Millis } from '@tidelog/base';

/** The run of a simulated process that an event belongs to. Once the process has died, its events are dropped. */
export interface Owner {
  readonly id: number;
  dead: boolean;
  paused: boolean;
  /** The time until which a synchronous operation, such as a slow write, blocks the process. */
  busyUntil: Millis;
  readonly parked: SimEvent[];
}

export interface SimEvent {
  readonly owner: Owner | undefined;
  readonly kind: string;
  readonly run: () => void;
  isCanceled: boolean;
}

export type ErrorSink = (error: unknown, owner: Owner | undefined) => void;

/**
 * How many simulated events run in one iteration of the real event loop, each in its own `setImmediate` callback.
 * Events are batched because an iteration costs more than most events do.
 */
const eventsPerPass = 256;

export function createOwner(id: number): Owner {
  return { id, dead: false, paused: false, busyUntil: 0, parked: [] };
}

export class Scheduler {
  /** The virtual time since the start of the run, in milliseconds. */
  now: Millis = 0;
  /** Called with any error that an event throws. */
  onError: ErrorSink = (error) => {
    throw error;
  };
  events = 0;
  /** Called for every event that runs. Useful for debugging. */
  onEvent: ((event: SimEvent, now: Millis) => void) | undefined;
  readonly #queue = new DeadlineQueue<SimEvent>();
  readonly #interrupts = new WeakMap<Owner, { remaining: number; readonly run: () => void }>();
  readonly #float = new Float64Array(1);
  readonly #words = new Uint32Array(this.#float.buffer);
  #hash = 0x811c9dc5;
  #hash2 = 0x9e3779b9;
  #current: Owner | undefined;

  /** The owner of the current event, or of the last one if no event is running. */
  get current(): Owner | undefined {
    return this.#current;
  }

  /** The time of the next event, or `Infinity` if there is none. */
  get nextTime(): Millis {
    return this.#queue.nextDeadline();
  }

  get traceHash(): string {
    return [this.#hash, this.#hash2].map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('');
  }

  /**
   * Schedules an event at `time`, or now if that is in the past. Events with equal times run in the order scheduled.
   */
  at(time: Millis, owner: Owner | undefined, kind: string, run: () => void): DeadlineEntry<SimEvent> {
    return this.#queue.add({ owner, kind, run, isCanceled: false }, Math.max(time, this.now));
  }

  after(delayMs: Millis, owner: Owner | undefined, kind: string, run: () => void): DeadlineEntry<SimEvent> {
    return this.at(this.now + delayMs, owner, kind, run);
  }

  /** Like `clearTimeout`, this also cancels an event that is due and waits for its paused or busy process. */
  cancel(entry: DeadlineEntry<SimEvent>): void {
    entry.value.isCanceled = true;
    this.#queue.remove(entry);
  }

  /** Resumes a paused process and delivers its parked events in their original order. */
  resume(owner: Owner): void {
    owner.paused = false;
    const parked = owner.parked.splice(0);
    for (const event of parked) this.#queue.add(event, this.now);
  }

  /** Lets the process handle this many more events, and calls `run` before the next one. */
  interrupt(owner: Owner, events: number, run: () => void): void {
    this.#interrupts.set(owner, { remaining: events, run });
  }

  /** Mixes a value, such as the checksum of received bytes, into the trace hash. */
  mix(word: number): void {
    this.#hash = Math.imul(this.#hash ^ word, 0x01000193);
    this.#hash2 = Math.imul(this.#hash2 ^ word, 0x85ebca6b) + 0x27d4eb2f;
  }

  /** Runs events until `until` returns true or the deadline is reached. Rejects if `onError` throws. */
  run({ until = () => false, deadline = Infinity }: { until?: () => boolean; deadline?: Millis }): Promise<void> {
    return new Promise((resolve, reject) => {
      let finished = false;
      const finish = (settle: () => void): void => {
        finished = true;
        settle();
      };
      const step = (): void => {
        if (finished) return;
        try {
          if (until() || this.#queue.nextDeadline() > deadline) {
            if (deadline !== Infinity && !until()) this.now = Math.max(this.now, deadline);
            return finish(resolve);
          }
          this.runNext();
        } catch (error) {
          finish(() => reject(error instanceof Error ? error : new Error(String(error))));
        }
      };
      const pass = (): void => {
        if (finished) return;
        for (let i = 0; i < eventsPerPass; i++) setImmediate(step);
        setImmediate(pass);
      };
      pass();
    });
  }

  /** Runs the next event. The caller must let all microtasks run before it calls this method again. */
  runNext(): void {
    const time = this.#queue.nextDeadline();
    if (time === Infinity) throw new Error('the event queue is empty');
    const event = this.#queue.popDue(time);
    if (event === undefined) return;
    this.now = time;
    if (event.isCanceled) return;
    const { owner } = event;
    if (owner !== undefined) {
      if (owner.dead) return;
      if (owner.paused) return void owner.parked.push(event);
      if (owner.busyUntil > time) return void this.#queue.add(event, owner.busyUntil);
      this.#countEvent(owner);
      if (owner.dead) return;
    }
    this.#note(event);
    this.#current = owner;
    try {
      event.run();
    } catch (error) {
      this.onError(error, owner);
    }
  }

  #countEvent(owner: Owner): void {
    const interrupt = this.#interrupts.get(owner);
    if (interrupt === undefined || interrupt.remaining-- > 0) return;
    this.#interrupts.delete(owner);
    interrupt.run();
  }

  #note(event: SimEvent): void {
    this.events++;
    this.#float[0] = this.now;
    this.mix(this.#words[0] as number);
    this.mix(this.#words[1] as number);
    this.mix((event.owner?.id ?? 0) * 31 + event.kind.length * 7 + event.kind.charCodeAt(0));
    this.onEvent?.(event, this.now);
  }
}
