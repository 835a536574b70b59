/**
 * A deterministic World for log tests. The disk is in memory, and the test controls the clock and the end of each event
 * loop iteration. All randomness comes from the seed.
 */
import { assert, MemoryDisk, realTime, SeededRandom, type Network, type Timers, type World } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';

const noNetwork: Network = {
  listen: () => {
    throw new Error('TestWorld has no network');
  },
  connect: () => {
    throw new Error('TestWorld has no network');
  },
};

export class TestWorld implements World {
  readonly disk: MemoryDisk;
  readonly random: SeededRandom;
  readonly network: Network = noNetwork;
  readonly wallStart = 1_700_000_000_000;
  readonly time = new VirtualTime({ wallStart: this.wallStart, minDelayMs: 0 });
  readonly clock = this.time.clock;
  timers = this.#createTimers();
  #turn: (() => void)[] = [];
  #defer = (complete: () => void): void => queueMicrotask(complete);

  constructor(seed = 1, { syncsPerDirectory = false }: { readonly syncsPerDirectory?: boolean } = {}) {
    this.random = new SeededRandom(seed);
    this.disk = new MemoryDisk({
      wall: () => this.clock.wall(),
      defer: (complete) => this.#defer(complete),
      syncsPerDirectory,
    });
  }

  /** Runs `begin` and delays the disk operations that it starts by `delayMs`. All others complete instantly. */
  withDiskLatency<T>(delayMs: number, begin: () => T): T {
    const quick = this.#defer;
    this.#defer = (complete) => void this.timers.after(delayMs, complete);
    const begun = begin();
    this.#defer = quick;
    return begun;
  }

  /**
   * Runs `task`, and runs `change` while the disk operation with the index `step` is in flight. That operation
   * completes when the change has ended or waits for it. Returns false, without the change, if there is no such step.
   */
  async interleave(step: number, task: () => Promise<unknown>, change: () => unknown): Promise<boolean> {
    const quick = this.#defer;
    const held: (() => void)[] = [];
    let started = 0;
    this.#defer = (complete) => (started++ === step ? void held.push(complete) : quick(complete));
    const untilIdle = async (): Promise<void> => {
      for (let before = -1; before < started || this.#turn.length > 0;) {
        before = started;
        this.turn();
        await new Promise<void>((resolve) => realTime.setImmediate(resolve));
      }
    };
    const running = [task()];
    await untilIdle();
    const [complete] = held;
    if (complete !== undefined) {
      running.push(Promise.resolve(change()));
      await untilIdle();
      complete();
    }
    await Promise.all([untilIdle(), this.run(Promise.all(running))]);
    this.#defer = quick;
    return complete !== undefined;
  }

  /**
   * Runs `task`, and fails its disk operations from the index `step` on, so that the files stay as a crash at that
   * point would leave them. Reads do not count. Returns false if there is no such step.
   */
  async interrupt(step: number, task: () => Promise<unknown>): Promise<boolean> {
    let started = 0;
    this.disk.fault = (operation) => {
      if (operation !== 'read') started++;
      return started > step ? 'EIO' : undefined;
    };
    try {
      await this.run(task());
    } catch (error) {
      if (started <= step) throw error;
    }
    await this.settle();
    this.disk.fault = undefined;
    return started > step;
  }

  /** Ends the current event loop iteration: runs its deferred callbacks and the timers that are due. */
  turn(): void {
    const callbacks = this.#turn;
    this.#turn = [];
    for (const callback of callbacks) callback();
    this.time.jump(0);
  }

  /** Runs event loop iterations until the promise settles. Throws if it does not settle. */
  async run<T>(promise: Promise<T>): Promise<T> {
    const state = { settled: false };
    const done = promise.finally(() => (state.settled = true));
    done.catch(() => undefined);
    for (let round = 0; !state.settled; round++) {
      if (round > 10_000) throw new Error('the promise did not settle within 10,000 iterations');
      this.turn();
      await this.flushMicrotasks();
    }
    return done;
  }

  /** Runs pending microtasks without ending the event loop iteration. */
  async flushMicrotasks(): Promise<void> {
    for (let i = 0; i < 10; i++) await Promise.resolve();
  }

  /** Runs enough event loop iterations for pending work to finish, without advancing the clock. */
  async settle(): Promise<void> {
    for (let i = 0; i < 20; i++) {
      this.turn();
      await this.flushMicrotasks();
    }
  }

  async advance(ms: number): Promise<void> {
    this.time.work(ms);
    await this.settle();
  }

  /** Discards all callbacks and timers, as a process crash does. */
  forgetSchedule(): void {
    this.#turn = [];
    this.time.cancelTimers();
    // The next process needs its own `Scheduler`, because the previous one may be waiting for a discarded timer.
    this.timers = this.#createTimers();
  }

  #createTimers(): Timers {
    return { ...this.time.timers, endOfTurn: (callback) => void this.#turn.push(callback) };
  }
}

/** Repeats a scenario for each step of `TestWorld.interleave` or `interrupt`. The scenario returns their result. */
export async function atEachStep(scenario: (step: number) => Promise<boolean>): Promise<void> {
  let step = 0;
  try {
    while (await scenario(step)) step++;
  } catch (cause) {
    throw new Error(`the scenario failed at step ${step}`, { cause });
  }
  assert(step > 0, 'the task started no disk operation');
}
