/**
 * Virtual time for tests that use real sockets and files in one process. It advances by itself, by one
 * millisecond per event loop iteration, and stops while a file operation is in flight. A timeout of 50 ms therefore
 * leaves about 50 iterations for the work, however slow the machine is and however long the process is paused.
 *
 * It does not wait for other processes, worker threads, zlib or crypto.
 */
import { DeadlineQueue } from '../tasks/deadline-queue.ts';
import type { NodeNetworkOptions } from '../node/node-network.ts';
import { realTime } from '../node/node-real-time.ts';
import { createNodeWorld } from '../node/node-world.ts';
import type { Clock, Millis, Timer, World } from '../world/world.ts';

/** Each reading of the clock takes this long, so that work has a duration and a busy-wait ends. */
const readingMs: Millis = 1 / 1024;

// A test that replaces `realTime.after` must not stop the loop time for the later tests of its process.
const { after: afterRealTime } = realTime;
const pending = new DeadlineQueue<() => void>();
let now: Millis = 0;
let isTicking = false;

/** Returns a world with the real disk and network whose timers and monotonic clock use the loop time. */
export function createLoopWorld(options?: NodeNetworkOptions): World {
  const real = createNodeWorld(options);
  // The wall time is real, so that it agrees with the timestamps of files, records and certificates.
  const clock: Clock = { monotonic: () => (now += readingMs), wall: realTime.wall };
  return { ...real, clock, timers: { after, endOfTurn: (callback) => real.timers.endOfTurn(callback) } };
}

/** Lets the loop time pass. Use it to poll or to show that nothing happens; otherwise, wait for a condition. */
export function pause(ms: Millis): Promise<void> {
  return new Promise((resolve) => void after(ms, resolve));
}

function after(delayMs: Millis, callback: () => void): Timer {
  let isCanceled = false;
  const entry = pending.add(() => void (isCanceled || callback()), now + Math.max(1, delayMs));
  if (!isTicking) scheduleTick();
  return {
    cancel: () => {
      isCanceled = true;
      pending.remove(entry);
    },
  };
}

function scheduleTick(): void {
  isTicking = pending.size > 0;
  if (isTicking) afterRealTime(1, tick);
}

function tick(): void {
  if (!process.getActiveResourcesInfo().some((name) => name.startsWith('FSReq'))) now++;
  // As with real timers, promise continuations run between two callbacks.
  for (let due = pending.popDue(now); due !== undefined; due = pending.popDue(now)) realTime.setImmediate(due);
  scheduleTick();
}
