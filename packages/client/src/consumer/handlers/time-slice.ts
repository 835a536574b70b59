/**
 * Limits how long the consumer delivers messages without yielding to the event loop. Handlers that never wait for I/O
 * would otherwise process a whole backlog in microtasks, during which no heartbeat, commit or timer runs.
 */
import { maxPassesPerTurn, type Millis, type World } from '@tidelog/base';

const sliceMs: Millis = 4;
/** While this little time passes between two clock reads, the next read is skipped for one more check. */
const cheapMs: Millis = 0.1;
/** The most checks that share one clock read. It bounds the stall if handlers suddenly become slow. */
const maxStride = 8;

export class TimeSlice {
  readonly #world: World;
  #endsAt: Millis = 0;
  #readAt: Millis = 0;
  #stride = 1;
  #checksLeft = 1;
  #isOver = false;
  #next: Promise<void> | undefined;

  constructor(world: World) {
    this.#world = world;
  }

  /** The time of the latest clock read, which is cheaper than another one. */
  get readAt(): Millis {
    return this.#readAt;
  }

  /** True if the caller must await {@link next} before it runs more application code. */
  get isOver(): boolean {
    if (this.#isOver || --this.#checksLeft > 0) return this.#isOver;
    const now = this.#world.clock.monotonic();
    this.#stride = now - this.#readAt < cheapMs ? Math.min(this.#stride + 1, maxStride) : 1;
    this.#checksLeft = this.#stride;
    this.#readAt = now;
    this.#isOver = now >= this.#endsAt;
    return this.#isOver;
  }

  /** Resolves at the start of a new slice, after the event loop has run its timers and polled for I/O. */
  next(): Promise<void> {
    this.#next ??= new Promise((resolve) => {
      // An iteration runs only `maxPassesPerTurn` nested callbacks, so one more is certain to run in a later iteration.
      let passesLeft = maxPassesPerTurn + 1;
      const pass = (): void => {
        if (passesLeft-- > 0) return this.#world.timers.endOfTurn(pass);
        this.#next = undefined;
        this.restart();
        resolve();
      };
      pass();
    });
    return this.#next;
  }

  /** Starts a new slice. Call it only if the event loop has just polled for I/O. */
  restart(): void {
    this.#readAt = this.#world.clock.monotonic();
    this.#endsAt = this.#readAt + sliceMs;
    this.#stride = this.#checksLeft = 1;
    this.#isOver = false;
  }
}
