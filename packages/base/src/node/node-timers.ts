/**
 * The clock, timers and random number generator for Node.js.
 *
 * `endOfTurn` callbacks run in the event loop's check phase, after all I/O events of the poll phase have been handled.
 * If a callback adds more callbacks, directly or by settling a promise, those run in a later pass of the same check
 * phase. For example, the first pass writes to the log and the second pass sends the responses that waited for that
 * write, without polling for I/O in between.
 */
import { randomBytes, randomFillSync } from 'node:crypto';
import { realTime } from './node-real-time.ts';
import type { Random } from '../world/random.ts';
import { maxPassesPerTurn, TurnCallbacks } from '../world/turn-callbacks.ts';
import type { Clock, Millis, Timer, Timers } from '../world/world.ts';

const maxTimeoutMs = 2_147_483_647;

export class NodeClock implements Clock {
  monotonic(): Millis {
    return realTime.monotonic();
  }

  wall(): Millis {
    return realTime.wall();
  }
}

export class NodeTimers implements Timers {
  readonly #atEndOfTurn = new TurnCallbacks();
  /** True from the first `endOfTurn()` call until all callbacks have run. */
  #scheduled = false;
  #passes = 0;
  readonly #endTurn = (): void => {
    try {
      for (; this.#passes < maxPassesPerTurn && !this.#atEndOfTurn.isEmpty; this.#passes++) {
        this.#atEndOfTurn.runPass();
      }
    } finally {
      // Continue after all promise continuations: `nextTick` runs only once the microtask queue is empty.
      realTime.queueMicrotask(() => realTime.nextTick(this.#continuePasses));
    }
  };
  readonly #continuePasses = (): void => {
    if (this.#atEndOfTurn.isEmpty) this.#scheduled = false;
    else if (this.#passes < maxPassesPerTurn) this.#endTurn();
    else this.#schedule();
  };

  after(delayMs: Millis, callback: () => void): Timer {
    return realTime.after(Math.min(Math.max(delayMs, 0), maxTimeoutMs), callback);
  }

  endOfTurn(callback: () => void): void {
    this.#atEndOfTurn.add(callback);
    if (!this.#scheduled) this.#schedule();
  }

  #schedule(): void {
    this.#scheduled = true;
    this.#passes = 0;
    realTime.setImmediate(this.#endTurn);
  }
}

/** A cryptographically secure random number generator that reads from the operating system in blocks. */
export class NodeRandom implements Random {
  readonly #pool = new Uint32Array(1024);
  #used = this.#pool.length;

  next(): number {
    return ((this.#next32() >>> 5) * 0x4000000 + (this.#next32() >>> 6)) / 0x20_0000_0000_0000;
  }

  below(limit: number): number {
    return Math.floor(this.next() * limit);
  }

  bytes(length: number): Buffer {
    return randomBytes(length);
  }

  #next32(): number {
    if (this.#used === this.#pool.length) {
      randomFillSync(this.#pool);
      this.#used = 0;
    }
    return this.#pool[this.#used++] as number;
  }
}
