import type { World } from '@tidelog/core';

/** Lets everything else that is due have its turn. */
export function yieldToEventLoop(world: World): Promise<void> {
  return new Promise((resolve) => {
    world.timers.after(0, resolve);
  });
}
