import type { World } from '@tidelog/core';

/** Yields to the event loop so that pending I/O and timers can run. */
export function yieldToEventLoop(world: World): Promise<void> {
  return new Promise((resolve) => {
    world.timers.after(0, resolve);
  });
}
